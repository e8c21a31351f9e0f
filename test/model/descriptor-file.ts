import { splitTableName } from '../../workflows/contract/names.ts';
import type { ClusterState, TableState } from './state.ts';

/** Each change writes the file again, with the next number. */
export function writeDescriptor(state: ClusterState, { name }: TableState): void {
  const { fileSystem, clock } = state;
  const number = removeDescriptor(state, name) + 1;
  const path = `${descriptorFolder(state, name)}.tableinfo.${String(number).padStart(10, '0')}`;
  fileSystem.nodes.set(path, { content: '', bytes: 1, modifiedMs: clock.nowMs() });
}

/** @returns the number of the file that was there, 0 for none. */
export function removeDescriptor(state: ClusterState, name: string): number {
  const { nodes } = state.fileSystem;
  const found = [...nodes.keys()].find((path) => path.startsWith(descriptorFolder(state, name)));
  if (found === undefined) return 0;
  nodes.delete(found);
  return Number(found.slice(-10));
}

export function readDescriptorNumber(state: ClusterState, name: string): number | undefined {
  const found = [...state.fileSystem.nodes.keys()].find((path) => path.startsWith(descriptorFolder(state, name)));
  return found === undefined ? undefined : Number(found.slice(-10));
}

function descriptorFolder({ rootDir, fileSystem }: ClusterState, name: string): string {
  const { namespace, qualifier } = splitTableName(name);
  return `${rootDir.slice(fileSystem.uri.length)}/data/${namespace}/${qualifier}/.tabledesc/`;
}
