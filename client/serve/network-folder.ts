import { existsSync } from 'node:fs';
import { statfs } from 'node:fs/promises';
import path from 'node:path';

/** The keys are Linux's numbers of the file systems, as `statfs` returns them. */
const NETWORK_FILE_SYSTEMS = new Map([
  [0x69_69, 'NFS'],
  [0x51_7b, 'SMB'],
  [0xfe_53_4d_42, 'SMB'],
  [0xff_53_4d_42, 'CIFS'],
  [0x53_46_41_4f, 'AFS'],
  [0x00_c3_64_00, 'CephFS'],
  [0x0b_d0_0b_d0, 'Lustre'],
  [0x47_50_46_53, 'GPFS'],
]);

/** @param folder is absolute, and need not exist yet. */
export async function findNetworkFileSystem(folder: string): Promise<string | undefined> {
  if (!existsSync(folder)) return findNetworkFileSystem(path.dirname(folder));
  const { type } = await statfs(folder, { bigint: true });
  return NETWORK_FILE_SYSTEMS.get(Number(BigInt.asUintN(32, type)));
}
