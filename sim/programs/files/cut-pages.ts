import { type Generator, type Micros, nextBelow } from "../../../core/kernel/index.js";
import type { Content } from "./content.js";
import type { FileData } from "./file-data.js";
import { ODDS } from "./interim.js";
import { PAGE_BYTES, type Range, startOfPage } from "./pages.js";

/** The newest ones are kept, of each page. */
const VERSIONS_MAX = 4;

/** What the disk may have in the block of one page. */
export interface PageVersion {
  /** Where the page begins. */
  readonly offset: number;
  /** As far as the file reached. */
  readonly bytes: Buffer;
}

/** The page of a content in which an offset lies. */
export function pageAround(content: Content, at: number): PageVersion {
  const offset = startOfPage(at);
  return { offset, bytes: content.bytes(offset, offset + PAGE_BYTES) };
}

interface Cuts {
  /** The time of the last one. */
  readonly at: Micros;
  /** By the offset of their page. */
  readonly versions: Map<number, PageVersion[]>;
}

/**
 * The pages in which files ended at a truncation, or at a write beyond their end. The kernel zeroes the rest of such a page in its
 * cache, and writes the page apart from the file's other data. So the disk may have a version of it that is neither the durable nor
 * the latest one. Unlike the states of `Interim`, these versions outlast a sync of another range.
 */
export class CutPages {
  /** The oldest first. */
  readonly #files = new Map<FileData, Cuts>();

  /** @param growsFile - whether the file's size follows a version that is written (`mpage_map_and_submit_extent` on ext4) */
  constructor(private readonly growsFile: boolean) {}

  add(at: Micros, inode: FileData, version: PageVersion): void {
    const versions = this.#files.get(inode)?.versions ?? new Map<number, PageVersion[]>();
    this.#files.delete(inode);
    this.#files.set(inode, { at, versions });
    const ofPage = versions.getOrInsert(version.offset, []);
    if (ofPage.some(({ bytes }) => bytes.equals(version.bytes))) return;
    ofPage.push(version);
    if (ofPage.length > VERSIONS_MAX) ofPage.shift();
  }

  /** The pages that begin in this range have been written or freed. */
  forget(inode: FileData, [from, to]: Range): void {
    const versions = this.#files.get(inode)?.versions;
    if (versions === undefined) return;
    for (const offset of versions.keys())
      if (offset >= from && offset < to) versions.delete(offset);
    if (versions.size === 0) this.#files.delete(inode);
  }

  /** The kernel has written the pages that were cut up to this time. */
  expire(time: Micros): void {
    for (const [inode, { at }] of this.#files) {
      if (at > time) break;
      this.#files.delete(inode);
    }
  }

  /** A power loss mostly leaves the durable pages. Returns the files that got another version. */
  draw(random: Generator): Set<FileData> {
    const changed = new Set<FileData>();
    for (const [inode, { versions }] of this.#files) {
      const data = inode.durable.copy();
      for (const ofPage of versions.values()) {
        const version = ofPage[nextBelow(random, ODDS * ofPage.length)];
        if (version === undefined) continue;
        const { offset, bytes } = version;
        const room = this.growsFile ? PAGE_BYTES : Math.max(0, data.size - offset);
        data.write(bytes.subarray(0, room), offset);
      }
      if (data.equals(inode.durable)) continue;
      inode.durable = data;
      changed.add(inode);
    }
    return changed;
  }

  clear(): void {
    this.#files.clear();
  }
}
