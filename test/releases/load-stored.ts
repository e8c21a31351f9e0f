import { readFileSync } from 'node:fs';
import path from 'node:path';
import type { FileNode } from '../model/files.ts';
import { addOtherPeer, setPeerState } from '../model/replication.ts';
import type { ClusterState } from '../model/state.ts';
import { createTable } from '../model/tables.ts';
import type { Release } from '../support/releases.ts';
import { readStored, sha256, type Stored, STORED_FOLDER, type StoredCluster } from './stored-data.ts';

/**
 * Puts the files that a release has stored into today's model, with the tables and peers that its runs had made. The
 * tables are empty: rows come only from the backups.
 */
export async function loadStored(version: Release, source: ClusterState): Promise<Stored> {
  const stored = readStored(version);
  const target = source.findCluster('zk-new:2181:/hbase')!;
  for (const state of [target, source]) {
    const cluster = stored.clusters[state.name as keyof Stored['clusters']];
    for (const [file, node] of Object.entries(cluster.files)) {
      state.fileSystem.nodes.set(file, toNode(version, path.join(state.name, file), node));
    }
    // New regions and HFiles must not get the names of those in the root.
    state.nextId += 1_000;
    for (const namespace of cluster.namespaces) state.namespaces.add(namespace);
    for (const { name, readOnly, attributes, ...table } of cluster.tables) {
      state.tables.delete(name);
      await createTable(state, { ...table, table: name, attributes: { ...attributes, READONLY: String(readOnly) } });
    }
    for (const { enabled, ...peer } of cluster.peers) {
      await addOtherPeer(state, peer);
      if (enabled) await setPeerState(state, peer.id, true);
    }
  }
  return stored;
}

function toNode(version: Release, file: string, node: StoredCluster['files'][string]): FileNode {
  const content = node.content ?? readFileSync(path.join(STORED_FOLDER, version, file), 'utf8');
  const loaded = { bytes: content.length, ...node, content };
  if (version !== '0.1.0' || !file.includes('/wals/')) return loaded;
  // The index of the archive has the digest that the model of 0.1.0 gave this WAL.
  return { ...loaded, sha256: sha256(content + JSON.stringify(node.payload)) };
}
