import { createHash } from 'node:crypto';
import { mkdir, mkdtemp, readFile, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { loadAgentScript } from '../../activities/hbase/agent-script.ts';
import { JRUBY } from '../../activities/hbase/jruby.ts';
import { runProgram } from '../../sandbox/host/run-program.ts';
import { createGatewayHost, type GatewayHost, installJRuby, JRUBY_VERSIONS } from './gateway-host.ts';

describe.each(JRUBY_VERSIONS)('under JRuby %s', (version) => {
  let host: GatewayHost;
  let folder: string;

  beforeAll(async () => {
    host = await createGatewayHost(await installJRuby(version));
  });

  beforeEach(async () => {
    folder = await mkdtemp(path.join(host.folder, 'job-'));
  });

  afterAll(() => host.remove());

  async function runScript(script: string, settings: object) {
    await writeFile(`${folder}/script.rb`, `puts "JRuby #{JRUBY_VERSION}"\n${script}`);
    await writeFile(`${folder}/settings.json`, JSON.stringify(settings));
    const argv = [host.hbase, ...JRUBY, `${folder}/script.rb`, `${folder}/settings.json`] as const;
    const result = await runProgram(argv, { timeoutMs: 240_000 });
    expect(result.stdout, result.stderr).toContain(`JRuby ${version}\n`);
    return result;
  }

  test('the fence guard sets the mark at its deadline', async () => {
    // There is no HBase to connect to.
    const skipWarmUp = 'class TemporalHBase::Tables; def warm_up; end; end\n';
    const script = loadAgentScript('guard').content.replace(/^TemporalHBase\.run_detached/m, `${skipWarmUp}$&`);
    const [markPath, resultPath] = [`${folder}/mark-1.json`, `${folder}/result.json`];
    await writeFile(`${folder}/order`, JSON.stringify({ epoch: 1, deadlineMs: 1, markPath, resultPath }));
    const { exitCode, stdout, stderr } = await runScript(script, { runId: 'r1', tables: [] });
    expect(stdout, stderr).toMatch(/^GUARD WARM\nGUARD READY 1\nGUARD DECISION unfence\nGUARD DONE \d+ ms$/m);
    expect(stdout).not.toContain('TROUBLE');
    expect(exitCode).toBe(3);
    expect(JSON.parse(await readFile(markPath, 'utf8'))).toMatchObject({
      decision: 'unfence',
      by: 'fence guard of run r1',
    });
    expect(JSON.parse(await readFile(resultPath, 'utf8'))).toMatchObject({ subject: 'guard' });
  });

  test('the disk guard ends when its run has ended', async () => {
    const settings = { runId: 'r1', runFolder: `${folder}/removed`, everyMs: 1_000 };
    const { exitCode, stdout, stderr } = await runScript(loadAgentScript('disk_guard').content, settings);
    expect(stdout, stderr).toMatch(/^DISK GUARD READY\n$/m);
    expect(exitCode).toBe(0);
  });

  test('a mapper job digests a store file', async () => {
    const storeFile = `archive/data/shop/orders/${'a'.repeat(32)}/d/${'b'.repeat(32)}`;
    await mkdir(path.dirname(`${folder}/root/${storeFile}`), { recursive: true });
    await writeFile(`${folder}/root/${storeFile}`, 'cells');
    const { exitCode, stdout, stderr } = await runScript(loadAgentScript('mapper_job').content, {
      mapper: 'FileDigests',
      folder: `${folder}/digests`,
      own: { root: `file://${folder}/root` },
      settings: { 'mapreduce.client.completion.pollinterval': '100' },
      tasks: [{ name: 'first', words: [storeFile] }],
    });
    expect(stdout, stderr).toContain('tasks done: 1 of 1');
    expect(exitCode).toBe(0);
    const sha256 = createHash('sha256').update('cells').digest('hex');
    expect(await readFile(`${folder}/digests/first`, 'utf8')).toBe(`5 ${sha256} ${storeFile}\n`);
  });
});
