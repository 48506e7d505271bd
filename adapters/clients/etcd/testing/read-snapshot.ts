import { createHash } from "node:crypto";
import type { BackendBucket, BackendRow } from "../../../../core/models/etcd/index.js";
import {
  BRANCH_PAGE,
  BUCKET_HEADER_BYTES,
  BUCKET_ROW,
  ELEMENT_BYTES,
  type Element,
  fnv64a,
  LEAF_PAGE,
  MAGIC,
  META_BYTES,
  PAGE_BYTES,
  PAGE_HEADER_BYTES,
  VERSION,
} from "../bbolt.js";

/** Length of the SHA-256 checksum that etcd appends to a snapshot. */
const CHECKSUM_BYTES = 32;

/** A file that is not a valid snapshot or database. The message says what was found and expected. */
export class SnapshotFileError extends Error {
  override readonly name = "SnapshotFileError";
}

/**
 * Reads a snapshot file of etcd, or the database file of a stopped member.
 *
 * @throws SnapshotFileError if the checksum is wrong or the file is not a bbolt database
 */
export function readSnapshotFile(file: Uint8Array): readonly BackendBucket[] {
  const bytes = Buffer.from(file.buffer, file.byteOffset, file.byteLength);
  const hasChecksum = bytes.length % 512 === CHECKSUM_BYTES;
  const database = hasChecksum ? bytes.subarray(0, -CHECKSUM_BYTES) : bytes;
  if (hasChecksum) {
    const found = bytes.subarray(-CHECKSUM_BYTES).toString("hex");
    const expected = createHash("sha256").update(database).digest("hex");
    if (found !== expected) {
      throw new SnapshotFileError(
        `the snapshot's checksum is ${found}, expected ${expected}: the file was modified or truncated; take the snapshot again`,
      );
    }
  }
  return new DatabaseReader(database).buckets();
}

class DatabaseReader {
  readonly #pageBytes: number;
  readonly #root: number;

  constructor(readonly bytes: Buffer) {
    const metas = [0, this.#secondMeta()].flatMap((at) => this.#metaAt(at));
    const [meta] = metas.sort((left, right) => Number(right.txid - left.txid));
    if (meta === undefined) {
      throw new SnapshotFileError(
        `no valid meta page in ${bytes.length} bytes, expected a bbolt database of version ${VERSION}`,
      );
    }
    this.#pageBytes = meta.pageBytes;
    this.#root = meta.root;
  }

  /** The page size is that of the machine that wrote the file; the first meta page stores it. */
  #secondMeta(): number {
    const pageBytes = this.bytes.length < PAGE_HEADER_BYTES + 12 ? 0 : this.bytes.readUInt32LE(24);
    return pageBytes >= 512 && pageBytes <= 65536 ? pageBytes : PAGE_BYTES;
  }

  #metaAt(at: number): { readonly pageBytes: number; readonly root: number; txid: bigint }[] {
    const start = at + PAGE_HEADER_BYTES;
    if (this.bytes.length < start + META_BYTES) return [];
    const meta = this.bytes.subarray(start, start + META_BYTES);
    const isMeta = meta.readUInt32LE(0) === MAGIC && meta.readUInt32LE(4) === VERSION;
    if (!isMeta || meta.readBigUInt64LE(56) !== fnv64a(meta.subarray(0, META_BYTES - 8))) return [];
    const root = Number(meta.readBigUInt64LE(16));
    return [{ pageBytes: meta.readUInt32LE(8), root, txid: meta.readBigUInt64LE(48) }];
  }

  buckets(): BackendBucket[] {
    return this.#rows(this.#root).map(({ flags, key, value }) => {
      const name = key.toString("latin1");
      if ((flags & BUCKET_ROW) === 0) {
        throw new SnapshotFileError(`root entry "${name}" is not a bucket, expected only buckets`);
      }
      const root = Number(value.readBigUInt64LE(0));
      // bbolt stores a small bucket inline, in the value of its row.
      const found = root === 0 ? elementsOf(value.subarray(BUCKET_HEADER_BYTES)) : this.#rows(root);
      const rows = found.map(
        (row): BackendRow => [row.key.toString("latin1"), row.value.toString("latin1")],
      );
      return { name, rows };
    });
  }

  #rows(id: number): Element[] {
    const page = this.#page(id);
    const flags = page.readUInt16LE(8);
    if (flags === LEAF_PAGE) return elementsOf(page);
    if (flags !== BRANCH_PAGE) {
      throw new SnapshotFileError(`page ${id} has flags ${flags}, expected a leaf or a branch`);
    }
    const rows: Element[] = [];
    for (let i = 0; i < page.readUInt16LE(10); i++) {
      const at = PAGE_HEADER_BYTES + i * ELEMENT_BYTES;
      for (const row of this.#rows(Number(page.readBigUInt64LE(at + 8)))) rows.push(row);
    }
    return rows;
  }

  #page(id: number): Buffer {
    const start = id * this.#pageBytes;
    const length = this.bytes.length >= start + PAGE_HEADER_BYTES ? this.#pagesAt(start) : 0;
    if (length === 0 || start + length > this.bytes.length) {
      throw new SnapshotFileError(
        `page ${id} is beyond the end of the file (${this.bytes.length} bytes): the file is truncated`,
      );
    }
    return this.bytes.subarray(start, start + length);
  }

  #pagesAt(start: number): number {
    return (1 + this.bytes.readUInt32LE(start + 12)) * this.#pageBytes;
  }
}

function elementsOf(page: Buffer): Element[] {
  const count = page.readUInt16LE(10);
  return Array.from({ length: count }, (_, i) => {
    const at = PAGE_HEADER_BYTES + i * ELEMENT_BYTES;
    const from = at + page.readUInt32LE(at + 4);
    const middle = from + page.readUInt32LE(at + 8);
    const to = middle + page.readUInt32LE(at + 12);
    if (to > page.length) throw new SnapshotFileError(`row ${i} extends beyond its page`);
    return {
      flags: page.readUInt32LE(at),
      key: page.subarray(from, middle),
      value: page.subarray(middle, to),
    };
  });
}
