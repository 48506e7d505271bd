import { crc32 } from "../../../../text/go/index.js";
import { readGuid, writeGuid } from "./guid.js";

const BLOCK = 512;
const ENTRY = 128;
const ENTRIES = 128;
const ENTRY_BLOCKS = (ENTRY * ENTRIES) / BLOCK;
const HEADER = 92;
/** "EFI PART" */
const SIGNATURE = 0x5452_4150_2049_4645n;
const REVISION = 0x0001_0000;
const NAME_MAX = 36;

/** A partition. Its number is its place in the table. */
export interface Partition {
  /** GUID of the kind of its content. */
  readonly type: string;
  /** Its own GUID. */
  readonly id: string;
  readonly firstBlock: number;
  /** Belongs to the partition. */
  readonly lastBlock: number;
  /** 64 bits, with the slot flags in bits 48 to 56. */
  readonly attributes: bigint;
  /** At most 36 UTF-16 units. */
  readonly name: string;
}

/** The partitions of a disk. `partitions[0]` is partition 1; null is a free entry. */
export interface PartitionTable {
  readonly diskId: string;
  /** Size of the disk in blocks of 512 bytes. */
  readonly blocks: number;
  readonly partitions: readonly (Partition | null)[];
}

/** What a disk has: its table, and which of the two copies are intact. */
export interface TableCopies {
  /** From the primary copy if that is intact, else from the backup; null if neither is. */
  readonly table: PartitionTable | null;
  readonly primary: boolean;
  readonly backup: boolean;
}

/** One block to write. A disk writes a block wholly or not at all. */
export interface BlockWrite {
  readonly block: number;
  readonly bytes: Uint8Array;
}

/** An empty table. @throws RangeError if the disk is too small */
export function createTable(blocks: number, diskId: string): PartitionTable {
  if (blocks < 2 * ENTRY_BLOCKS + 4) throw new RangeError(`no room for a table: ${blocks} blocks`);
  return { diskId, blocks, partitions: [] };
}

/** Reads the table of a disk image. */
export function readTable(image: Uint8Array): TableCopies {
  const blocks = Math.floor(image.length / BLOCK);
  const primary = readCopy(image, 1, blocks);
  const backup = readCopy(image, blocks - 1, blocks);
  return { table: primary ?? backup, primary: primary !== null, backup: backup !== null };
}

function readCopy(image: Uint8Array, at: number, blocks: number): PartitionTable | null {
  const start = at * BLOCK;
  if (at < 1 || start + BLOCK > image.length) return null;
  const header = image.slice(start, start + BLOCK);
  const view = new DataView(header.buffer);
  const size = view.getUint32(12, true);
  if (view.getBigUint64(0, true) !== SIGNATURE || size < HEADER || size > BLOCK) return null;
  const sum = view.getUint32(16, true);
  view.setUint32(16, 0, true);
  if (crc32(header.subarray(0, size)) !== sum || view.getBigUint64(24, true) !== BigInt(at)) {
    return null;
  }
  const count = view.getUint32(80, true);
  const length = view.getUint32(84, true);
  const from = Number(view.getBigUint64(72, true)) * BLOCK;
  if (length < ENTRY || count > 1_024 || from + count * length > image.length) return null;
  const entries = image.subarray(from, from + count * length);
  if (crc32(entries) !== view.getUint32(88, true)) return null;
  const partitions = Array.from({ length: count }, (_, i) => {
    return readEntry(entries.subarray(i * length, (i + 1) * length));
  });
  while (partitions.at(-1) === null) partitions.pop();
  return { diskId: readGuid(header, 56), blocks, partitions };
}

function readEntry(entry: Uint8Array): Partition | null {
  if (entry.subarray(0, 16).every((byte) => byte === 0)) return null;
  const view = new DataView(entry.buffer, entry.byteOffset, entry.length);
  let name = "";
  for (let i = 0; i < NAME_MAX; i++) {
    const unit = view.getUint16(56 + 2 * i, true);
    if (unit === 0) break;
    name += String.fromCharCode(unit);
  }
  return {
    type: readGuid(entry, 0),
    id: readGuid(entry, 16),
    firstBlock: Number(view.getBigUint64(32, true)),
    lastBlock: Number(view.getBigUint64(40, true)),
    attributes: view.getBigUint64(48, true),
    name,
  };
}

/**
 * The blocks of a disk that must change to have this table, in the order in which they must be written. The backup comes
 * first and the primary copy begins only when it is complete, so one of them is intact after a power cut at any write.
 */
export function writesOf(table: PartitionTable, image: Uint8Array): BlockWrite[] {
  const { blocks } = table;
  const entries = entriesOf(table);
  const last = blocks - 1;
  const writes = [
    ...split(last - ENTRY_BLOCKS, entries),
    { block: last, bytes: headerOf(table, entries, last, 1, last - ENTRY_BLOCKS) },
    ...split(2, entries),
    { block: 1, bytes: headerOf(table, entries, 1, last, 2) },
    { block: 0, bytes: protectiveRecord(image.subarray(0, BLOCK), blocks) },
  ];
  return writes.filter(({ block, bytes }) => {
    return bytes.some((byte, i) => image[block * BLOCK + i] !== byte);
  });
}

/** Carries out writes on an image. */
export function writeBlocks(image: Uint8Array, writes: readonly BlockWrite[]): void {
  for (const { block, bytes } of writes) image.set(bytes, block * BLOCK);
}

function split(block: number, bytes: Uint8Array): BlockWrite[] {
  return Array.from({ length: bytes.length / BLOCK }, (_, i) => {
    return { block: block + i, bytes: bytes.subarray(i * BLOCK, (i + 1) * BLOCK) };
  });
}

function entriesOf({ partitions }: PartitionTable): Uint8Array {
  if (partitions.length > ENTRIES) throw new RangeError(`more than ${ENTRIES} partitions`);
  const bytes = new Uint8Array(ENTRY * ENTRIES);
  partitions.forEach((partition, i) => {
    if (partition !== null) writeEntry(bytes, i * ENTRY, partition);
  });
  return bytes;
}

function writeEntry(bytes: Uint8Array, offset: number, partition: Partition): void {
  const { type, id, firstBlock, lastBlock, attributes, name } = partition;
  if (name.length > NAME_MAX) throw new RangeError(`a name has at most ${NAME_MAX} letters`);
  const view = new DataView(bytes.buffer, offset, ENTRY);
  writeGuid(bytes, offset, type);
  writeGuid(bytes, offset + 16, id);
  view.setBigUint64(32, BigInt(firstBlock), true);
  view.setBigUint64(40, BigInt(lastBlock), true);
  view.setBigUint64(48, BigInt.asUintN(64, attributes), true);
  for (let i = 0; i < name.length; i++) view.setUint16(56 + 2 * i, name.charCodeAt(i), true);
}

function headerOf(
  { diskId, blocks }: PartitionTable,
  entries: Uint8Array,
  at: number,
  other: number,
  entriesAt: number,
): Uint8Array {
  const bytes = new Uint8Array(BLOCK);
  const view = new DataView(bytes.buffer);
  view.setBigUint64(0, SIGNATURE, true);
  view.setUint32(8, REVISION, true);
  view.setUint32(12, HEADER, true);
  view.setBigUint64(24, BigInt(at), true);
  view.setBigUint64(32, BigInt(other), true);
  view.setBigUint64(40, BigInt(2 + ENTRY_BLOCKS), true);
  view.setBigUint64(48, BigInt(blocks - 2 - ENTRY_BLOCKS), true);
  writeGuid(bytes, 56, diskId);
  view.setBigUint64(72, BigInt(entriesAt), true);
  view.setUint32(80, ENTRIES, true);
  view.setUint32(84, ENTRY, true);
  view.setUint32(88, crc32(entries), true);
  view.setUint32(16, crc32(bytes.subarray(0, HEADER)), true);
  return bytes;
}

/**
 * The old partition record in block 0, which tells old programs that the disk is in use. Boot code before it is kept, and
 * so is a record that protects the disk already.
 */
function protectiveRecord(old: Uint8Array, blocks: number): Uint8Array {
  const bytes = new Uint8Array(BLOCK);
  bytes.set(old);
  if (old[450] === 0xee && old[510] === 0x55 && old[511] === 0xaa) return bytes;
  bytes.fill(0, 446);
  const view = new DataView(bytes.buffer);
  bytes.set([0, 0, 2, 0, 0xee, 0xff, 0xff, 0xff], 446);
  view.setUint32(454, 1, true);
  view.setUint32(458, Math.min(blocks - 1, 0xffff_ffff), true);
  bytes.set([0x55, 0xaa], 510);
  return bytes;
}
