import { createHash } from 'node:crypto';
import { mkdtemp, readdir, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, test } from 'vitest';
import { JRUBY } from '../../activities/hbase/jruby.ts';
import { walCopy, type WalCopy } from '../../activities/hbase/backup-verbs.ts';
import { installHBase } from '../../sandbox/hbase/install.ts';
import { JVM_LIGHT, JVM_OPENS } from '../../sandbox/hbase/jvm.ts';
import { runProgramOrFail } from '../../sandbox/host/run-program.ts';
import { writeAgent } from '../support/write-agent.ts';

const SCRIPT = new URL('./copy-wals.rb', import.meta.url).pathname;

interface Told {
  name: string;
  first: WalCopy;
  /** When the copy was there. */
  again: WalCopy;
  slowly: Pick<WalCopy, 'entries' | 'tables'>;
  /** What HBase's reader finds in the copy. */
  copied: Told['slowly'];
}

/** Each line has a reader and classes of its own. */
test.each(['1.7.1', '2.4.17', '2.6.1'] as const)(
  "WALs of HBase %s are copied and summarised in one pass, and the summary matches what HBase's reader finds",
  async (line) => {
    const { java, jruby, jars } = await installHBase(line);
    const folder = await mkdtemp(path.join(tmpdir(), 'thb-copy-wals-'));
    try {
      const classPath = [jruby, ...jars].join(':');
      const script = [...JRUBY, SCRIPT, await writeAgent(folder), folder];
      const argv = [java.java, ...JVM_LIGHT, ...JVM_OPENS, '-cp', classPath, ...script] as const;
      const printed = await runProgramOrFail(argv, { timeoutMs: 240_000 });
      const told = [...printed.matchAll(/^\{"name".*$/gm)].map(([text]): Told => JSON.parse(text));
      expect(told.map(({ name }) => name)).toEqual(['every.1', 'none.1', 'long.1', 'torn.1', 'header.1', 'empty.1']);
      for (const { name, first, again, slowly, copied } of told) {
        const copy = await readFile(path.join(folder, 'root', name));
        expect(copied).toEqual(slowly);
        const sha256 = createHash('sha256').update(copy).digest('hex');
        expect(walCopy.parse(first)).toMatchObject({ bytes: copy.length, sha256, created: true, ...slowly });
        expect(again).toEqual({ ...first, created: false });
      }
      const [every, none, long, torn, header, empty] = told.map(({ first }) => first);
      const region = '0123456789abcdef0123456789abcdef';
      const silent = { bulkLoadFiles: 0, opened: [], closed: [] };
      const loads = { firstLoadMs: 1_700_000_000_040, lastLoadMs: 1_700_000_000_040 };
      expect(every).toMatchObject({ entries: 8, firstMs: 1_700_000_000_010, lastMs: 1_700_000_000_080 });
      expect(every!.tables).toMatchObject([
        { table: 'shop:a', edits: 2, bulkLoadFiles: 3, ...loads, opened: [region], closed: [] },
        { table: 'b', edits: 1, ...silent },
        { table: 'shop:c', edits: 0, bulkLoadFiles: 0, opened: [region], closed: [region] },
      ]);
      expect(long).toMatchObject({ entries: 12_000 });
      expect(torn!.entries).toBeGreaterThan(1_000);
      expect(torn!.entries).toBeLessThan(12_000);
      for (const nothing of [none, header, empty]) expect(nothing).toMatchObject({ entries: 0, tables: [] });
      expect(printed.match(/^(grows|moved|broken): .*$/gm)).toEqual([
        'grows: 3 files of shop:a',
        'moved: 12000',
        'broken: copy: Java::OrgApacheHadoopFs::ChecksumException',
        'broken: rows: Java::OrgApacheHadoopFs::ChecksumException',
        'broken: bulk loads: Java::OrgApacheHadoopFs::ChecksumException',
      ]);
      const markers: unknown = JSON.parse(/^markers: (.*)$/m.exec(printed)![1]!);
      const fileEvents = ['opened', 'written', 'written', 'replaced'].map((kind) => ({ kind }));
      expect(markers).toMatchObject({ entries: 6, tables: [{ table: 'shop:a', rows: [], fileEvents }] });
      const copies = [...told.map(({ name }) => name), 'moved.1'].toSorted();
      expect((await readdir(path.join(folder, 'root'))).filter((name) => !name.startsWith('.'))).toEqual(copies);
    } finally {
      await rm(folder, { recursive: true, force: true });
    }
  },
);
