import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';

/**
 * The Ruby files that every script is built from. Their order matters only in that `core` defines names that later
 * files use while loading. The script's entry file is appended after all of them.
 */
const SHARED = [
  'json',
  'login',
  'core',
  'older_clients',
  'nameservices',
  'status',
  'verbs',
  'site_files',
  'protocol',
  'guarded_places',
  'storages',
  'files',
  'file_groups',
  'public_bucket',
  'hdfs',
  'marks',
  'procedures',
  'descriptors',
  'hold_descriptors',
  'tables',
  'shared_alter',
  'table_work',
  'fences',
  'holds',
  'looping_snapshots',
  'late_snapshots',
  'snapshots',
  'manifests',
  'storage_classes',
  'snapshot_files',
  'snapshot_pages',
  'snapshot_schemas',
  'snapshot_stores',
  'region_folders',
  'region_servers',
  'store_files',
  'sequence_ids',
  'mob_files',
  'memstores',
  'peers',
  'wal_reading',
  'wals',
  'replayed_wals',
  'loaded_files',
  'target_writes',
  'queues',
  'table_queues',
  'cluster_ids',
  'row_parts',
  'rows',
  'row_pages',
  'digests',
  'snapshot_readings',
  'own_classes',
  'shipped_jars',
  'closed_wal',
  'wal_archive',
  'wal_rows',
  'facts',
  'applications',
  'limits',
  'permissions',
  'surroundings',
  'storage_probes',
  'phoenix',
  'areas',
];

export interface AgentScript {
  /** Includes a hash of the content, so that a gateway never runs the script of another version. */
  fileName: string;
  content: string;
}

/**
 * Builds the script of the resident agent or of a detached process. All share the same Ruby files, except for the
 * entry.
 */
export function loadAgentScript(entry: 'agent' | 'guard' | 'disk_guard' | 'mapper_job'): AgentScript {
  const mappers = entry === 'agent' || entry === 'mapper_job' ? [readJar('mappers')] : [];
  const hold = entry === 'agent' ? [readJar('hold')] : [];
  const content = [...SHARED.map(readPart), ...mappers, ...hold, readPart(entry)].join('\n');
  const hash = createHash('sha256').update(content).digest('hex').slice(0, 16);
  return { fileName: `${entry}-${hash}.rb`, content };
}

/** Embeds a small jar in the script, so that nothing else has to be installed on a gateway. */
function readJar(name: 'mappers' | 'hold'): string {
  const jar = readFileSync(new URL(`./agent/${name}.jar`, import.meta.url));
  return `TemporalHBase::${name.toUpperCase()}_JAR = '${jar.toString('base64')}'\n`;
}

// In the published package the Ruby files lie beside the compiled ones, so this relative path works from the compiled
// `.js` file as well as from the `.ts` file.
function readPart(part: string): string {
  return readFileSync(new URL(`./agent/${part}.rb`, import.meta.url), 'utf8');
}
