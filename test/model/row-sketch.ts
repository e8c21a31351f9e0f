/** What `RowSketch.java` tells of these rows, each a key and a digest in hex. */
export function toSketch(rows: Iterable<readonly [key: string, digest: string]>, partSlots = 32): string {
  const slots = Array.from({ length: 4 * partSlots }, () => Buffer.alloc(0));
  for (const [key, digest] of rows) {
    const rest = Buffer.from(`${digest.slice(0, 32)}${toShort(key.length / 2)}${key}`, 'hex');
    const row = Buffer.concat([Buffer.alloc(4), rest]);
    row.writeInt32BE(rest.reduce((hash, byte) => Math.imul(hash ^ byte, 16_777_619), 2_166_136_261));
    for (let part = 0; part < 4; part += 1) {
      const at = part * partSlots + (rest.readUInt32BE(4 * part) % partSlots);
      const slot = Buffer.concat([slots[at]], Math.max(slots[at].length, row.length));
      slots[at] = Buffer.from(slot.map((byte, index) => byte ^ (row[index] ?? 0)));
    }
  }
  return Buffer.from(slots.map((slot) => toShort(slot.length) + slot.toString('hex')).join(''), 'hex').toString(
    'base64',
  );
}

const toShort = (count: number): string => count.toString(16).padStart(4, '0');
