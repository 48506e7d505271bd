/** Reads one small file from the top folder of a SquashFS 4.0, as the kernel's fs/squashfs/squashfs_fs.h lays it out. */
import { inflateSync } from "node:zlib";

/** Returns bytes of the image; fewer at its end. */
export type ReadAt = (position: number, length: number) => Buffer;

const GZIP = 1;
const [FOLDER, FILE, LARGE_FILE] = [1, 2, 9];
const NO_FRAGMENT = 0xffff_ffff;
const BLOCK_MAX = 1 << 20;
const [METADATA_IS_PLAIN, DATA_IS_PLAIN] = [1 << 15, 1 << 24];

export const isSquashfs = (read: ReadAt): boolean => read(0, 4).toString("latin1") === "hsqs";

/** Null if it has no such file. @throws Error if it is damaged, or compressed with anything but gzip */
export function squashedFile(read: ReadAt, name: string): Buffer | null {
  const head = read(0, 96);
  const long = (bytes: Buffer, at: number) => Number(bytes.readBigUInt64LE(at));
  const block = (position: number, size: number, plain: number): Buffer => {
    const bytes = read(position, size % plain);
    if (size & plain) return bytes;
    if (head.readUInt16LE(20) !== GZIP) throw new Error("it is not compressed with gzip");
    return inflateSync(bytes, { maxOutputLength: BLOCK_MAX });
  };
  const metadata = (start: number, offset: number, length: number): Buffer => {
    let bytes = Buffer.alloc(0);
    for (let at = start; bytes.length < offset + Math.min(length, BLOCK_MAX);) {
      const size = read(at, 2).readUInt16LE();
      bytes = Buffer.concat([bytes, block(at + 2, size, METADATA_IS_PLAIN)]);
      at += 2 + (size % METADATA_IS_PLAIN);
    }
    return bytes.subarray(offset, offset + length);
  };
  const inode = (start: number, offset: number) => metadata(long(head, 64) + start, offset, 60);
  const content = (file: Buffer): Buffer | null => {
    const type = file.readUInt16LE();
    if (type !== FILE && type !== LARGE_FILE) return null;
    const int = (at: number) => file.readUInt32LE(at);
    const [start, size, fragment, offset, firstBlock] =
      type === FILE
        ? [int(16), int(28), int(20), int(24), int(32)]
        : [long(file, 16), long(file, 24), int(44), int(48), int(56)];
    if (size >= head.readUInt32LE(12)) throw new Error(`${name} is larger than a block`);
    if (fragment === NO_FRAGMENT) return block(start, firstBlock, DATA_IS_PLAIN);
    const table = long(read(long(head, 80) + 8 * (fragment >> 9), 8), 0);
    const entry = metadata(table, 16 * (fragment % 512), 16);
    return block(long(entry, 0), entry.readUInt32LE(8), DATA_IS_PLAIN).subarray(
      offset,
      offset + size,
    );
  };
  const top = inode(head.readUInt32LE(34), head.readUInt16LE(32));
  const [start, size, offset] =
    top.readUInt16LE() === FOLDER
      ? [top.readUInt32LE(16), top.readUInt16LE(24), top.readUInt16LE(26)]
      : [top.readUInt32LE(24), top.readUInt32LE(20), top.readUInt16LE(34)];
  // The size counts "." and "..", which are not stored. Counts and lengths are stored less one.
  const list = metadata(long(head, 72) + start, offset, size - 3);
  for (let at = 0; at < list.length;) {
    const [count, inodes] = [list.readUInt32LE(at) + 1, list.readUInt32LE(at + 4)];
    at += 12;
    for (let i = 0; i < count; i++) {
      const end = at + 9 + list.readUInt16LE(at + 6);
      if (list.toString("utf8", at + 8, end) === name)
        return content(inode(inodes, list.readUInt16LE(at)));
      at = end;
    }
  }
  return null;
}
