import { createHash } from "node:crypto";
import type { BackendBucket, BackendRow } from "../../../core/models/etcd/index.js";

/**
 * Reads and writes database files of bbolt, which etcd stores its data and snapshots in. A file has pages of
 * 4 KiB that form a B+tree of buckets; each bucket is a B+tree of rows. A file is always read or written as a
 * whole. Source: bbolt 1.3 page.go, bucket.go, db.go.
 */
export const PAGE_BYTES = 4096;
export const PAGE_HEADER_BYTES = 16;
export const ELEMENT_BYTES = 16;
export const BUCKET_HEADER_BYTES = 16;
export const META_BYTES = 64;

export const BRANCH_PAGE = 0x01;
export const LEAF_PAGE = 0x02;
const META_PAGE = 0x04;
const FREE_LIST_PAGE = 0x10;

/** Marks a row of the root that is a bucket. */
export const BUCKET_ROW = 0x01;

export const MAGIC = 0xed0cdaed;
export const VERSION = 2;

/** A row of a page. In the root tree each row is a bucket. */
export interface Element {
  readonly flags: number;
  readonly key: Buffer;
  readonly value: Buffer;
}

/** A tree that was written, by its root page. */
interface Tree {
  readonly root: number;
}

/** Encodes buckets as a snapshot file: a bbolt database and the checksum that `etcdctl snapshot restore` verifies. */
export function writeSnapshotFile(buckets: readonly BackendBucket[]): Uint8Array {
  const database = writeDatabase(buckets);
  return Buffer.concat([database, createHash("sha256").update(database).digest()]);
}

/** Encodes buckets as a bbolt database file, without a checksum: the form of `member/snap/db`. */
export function writeDatabase(buckets: readonly BackendBucket[]): Uint8Array {
  const pages = new PageWriter();
  const roots = buckets
    .toSorted((left, right) => (left.name < right.name ? -1 : 1))
    .map(({ name, rows }): Element => {
      const tree = pages.tree(rows.map(rowElement));
      const header = Buffer.alloc(BUCKET_HEADER_BYTES);
      header.writeBigUInt64LE(BigInt(tree.root));
      return { flags: BUCKET_ROW, key: Buffer.from(name, "latin1"), value: header };
    });
  return pages.finish(pages.tree(roots).root);
}

function rowElement([key, value]: BackendRow): Element {
  return { flags: 0, key: Buffer.from(key, "latin1"), value: Buffer.from(value, "latin1") };
}

/** Appends pages. Pages 0 and 1 are the meta pages, page 2 is the free list. */
class PageWriter {
  readonly #pages: Buffer[] = [];
  #next = 3;

  /** Writes a tree of rows from the leaves up. */
  tree(elements: readonly Element[]): Tree {
    let level = this.#leaves(elements);
    while (level.length > 1) level = this.#branches(level);
    return { root: level[0]?.page ?? 0 };
  }

  #leaves(elements: readonly Element[]): Child[] {
    const size = ({ key, value }: Element): number => ELEMENT_BYTES + key.length + value.length;
    const groups = elements.length === 0 ? [[]] : packed(elements, size);
    return groups.map((group) => {
      const heads = group.map(({ flags, key, value }) => {
        const head = Buffer.alloc(ELEMENT_BYTES);
        head.writeUInt32LE(flags, 0);
        head.writeUInt32LE(key.length, 8);
        head.writeUInt32LE(value.length, 12);
        return head;
      });
      const bodies = group.map(({ key, value }) => Buffer.concat([key, value]));
      return this.#page(LEAF_PAGE, heads, 4, bodies, group[0]?.key ?? Buffer.alloc(0));
    });
  }

  #branches(children: readonly Child[]): Child[] {
    return packed(children, ({ key }) => ELEMENT_BYTES + key.length).map((group) => {
      const heads = group.map(({ key, page }) => {
        const head = Buffer.alloc(ELEMENT_BYTES);
        head.writeUInt32LE(key.length, 4);
        head.writeBigUInt64LE(BigInt(page), 8);
        return head;
      });
      const bodies = group.map(({ key }) => key);
      return this.#page(BRANCH_PAGE, heads, 0, bodies, group[0]?.key ?? Buffer.alloc(0));
    });
  }

  /** @param position - offset of the field in an element's head that holds the distance to its body */
  #page(
    flags: number,
    heads: readonly Buffer[],
    position: number,
    bodies: readonly Buffer[],
    key: Buffer,
  ): Child {
    let distance = heads.length * ELEMENT_BYTES;
    for (const [i, head] of heads.entries()) {
      head.writeUInt32LE(distance, position);
      distance += (bodies[i]?.length ?? 0) - ELEMENT_BYTES;
    }
    const body = Buffer.concat([...heads, ...bodies]);
    const count = Math.ceil((PAGE_HEADER_BYTES + body.length) / PAGE_BYTES);
    const page = Buffer.alloc(count * PAGE_BYTES);
    writePageHeader(page, this.#next, flags, heads.length, count - 1);
    body.copy(page, PAGE_HEADER_BYTES);
    this.#pages.push(page);
    const child = { page: this.#next, key };
    this.#next += count;
    return child;
  }

  /** Returns the file, given the root page of the tree of buckets. */
  finish(root: number): Buffer {
    const free = Buffer.alloc(PAGE_BYTES);
    writePageHeader(free, 2, FREE_LIST_PAGE, 0, 0);
    const metas = [0, 1].map((id) => metaPage(id, root, this.#next));
    return Buffer.concat([...metas, free, ...this.#pages]);
  }
}

/** A page of a tree and its first key. */
interface Child {
  readonly page: number;
  readonly key: Buffer;
}

/** Splits items into pages. As in bbolt a page has at least two items; if they are large, it continues in overflow pages. */
function packed<T>(items: readonly T[], sizeOf: (item: T) => number): T[][] {
  const groups: T[][] = [];
  let size = 0;
  for (const item of items) {
    const group = groups.at(-1);
    const isFull = group !== undefined && group.length >= 2;
    if (group === undefined || (isFull && PAGE_HEADER_BYTES + size + sizeOf(item) > PAGE_BYTES)) {
      groups.push([item]);
      size = sizeOf(item);
    } else {
      group.push(item);
      size += sizeOf(item);
    }
  }
  return groups;
}

function writePageHeader(
  page: Buffer,
  id: number,
  flags: number,
  count: number,
  overflow: number,
): void {
  page.writeBigUInt64LE(BigInt(id), 0);
  page.writeUInt16LE(flags, 8);
  page.writeUInt16LE(count, 10);
  page.writeUInt32LE(overflow, 12);
}

function metaPage(id: number, root: number, pages: number): Buffer {
  const page = Buffer.alloc(PAGE_BYTES);
  writePageHeader(page, id, META_PAGE, 0, 0);
  const meta = page.subarray(PAGE_HEADER_BYTES);
  meta.writeUInt32LE(MAGIC, 0);
  meta.writeUInt32LE(VERSION, 4);
  meta.writeUInt32LE(PAGE_BYTES, 8);
  meta.writeBigUInt64LE(BigInt(root), 16);
  meta.writeBigUInt64LE(2n, 32);
  meta.writeBigUInt64LE(BigInt(pages), 40);
  meta.writeBigUInt64LE(BigInt(id), 48);
  meta.writeBigUInt64LE(fnv64a(meta.subarray(0, META_BYTES - 8)), 56);
  return page;
}

/** FNV-1a over 64 bits. */
export function fnv64a(bytes: Uint8Array): bigint {
  let hash = 0xcbf2_9ce4_8422_2325n;
  for (const byte of bytes) {
    hash = BigInt.asUintN(64, (hash ^ BigInt(byte)) * 0x100_0000_01b3n);
  }
  return hash;
}
