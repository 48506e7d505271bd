/**
 * What a file system with a journal has made durable. Changes of names and truncations are committed in order: after a time, or
 * as far as a sync needs. Data is written within 30 s or at its own sync, page by page.
 */
import { type Generator, type Micros, nextBelow, SECOND } from "../../../core/kernel/index.js";
import type { Content } from "./content.js";
import { CutPages, type PageVersion, pageAround } from "./cut-pages.js";
import { endOf, type Writeback } from "./dirty-pages.js";
import type { FileData } from "./file-data.js";
import type { Rules } from "./file-systems.js";
import { Interim } from "./interim.js";
import { assertDisk, endOfPage, PAGE_BYTES, type Range, startOfPage, WHOLE_FILE } from "./pages.js";
import {
  cutAtPage,
  inOldBlocks,
  partlyWritten,
  seldomAtOldSize,
  seldomWithOldEnd,
  withLatestPages,
} from "./torn-writes.js";

/** The longest tick of the kernel. A write within it leaves the times of its inode as they are, and so logs nothing. */
const TICK: Micros = 10_000;

/** How many writes to a file in flight can each leave a state of their own. */
const OVERWRITES_MAX = 4;

const DIRTY_EXPIRES: Micros = 30 * SECOND;

/** The changes that a sync must commit, as they were counted at its start. */
export interface Commit {
  readonly needed: number;
  /** The number of all changes. */
  readonly added: number;
}

/** A sync of a file's data that has begun. */
export interface DataSync extends Commit {
  readonly inode: FileData;
  readonly writeback: Writeback;
}

/** An entry of a directory on the disk. */
export interface DurableName<Node> {
  readonly node: Node | null;
  /** Older names have lower numbers. Losses are reported in this order. */
  readonly order: number;
}

/** Sets a name, or removes it if `node` is null. */
export interface NameChange {
  readonly directory: Map<string, DurableName<object>>;
  readonly name: string;
  readonly node: { readonly data: FileData | null } | null;
  /** Whether a removed name must stay, to hide a real file. */
  readonly hides: boolean;
}

interface Truncation {
  readonly kind: "truncate";
  readonly inode: FileData;
  readonly size: number;
  /** What it has left of the data, if the disk may get that without a sync. */
  readonly rest?: Content;
  /** The data before it, if that has overwritten durable pages without a sync. */
  readonly before?: Content;
  readonly cut: Cut;
}

/** Where a truncation has begun to zero a file. */
interface Cut {
  /** The smaller of the two sizes. */
  readonly end: number;
  /** If that is within a page, the unsynced versions of that page that the kernel may have written before. */
  readonly uncut: readonly PageVersion[];
}

/** A change that reaches the disk whole or not at all. */
export type Change =
  | { readonly kind: "names"; readonly names: readonly NameChange[] }
  | Truncation
  /** The data of a file that replaces another one, or its own contents. */
  | { readonly kind: "allocate"; readonly inode: FileData; readonly data: Content };

/** What the journal knows of one file or folder. */
interface InodeState {
  /** How many changes each sync must commit, as ext4's `i_sync_tid` and `i_datasync_tid`. */
  fsync: number;
  fdatasync: number;
  /** When a write last changed its times. */
  stampedAt: Micros;
  /** Its size at a commit, which has that size if it needs no new block. Null if a write has come since that may have changed it. */
  committedSize: number | null;
  /** Its last replacement, and its data after each write that came while that was in flight. */
  flight: { readonly at: Micros; readonly data: Content; readonly later: Content[] } | null;
  /** The syncs whose pages have not reached the disk. */
  readonly syncs: Set<DataSync>;
}

interface Pending {
  readonly at: Micros;
  readonly change: Change;
  /** Of a replacement: whether a sync has written newer data since. */
  isOvertaken: boolean;
}

/** The data that a close or a rename has sent to the disk. */
interface Sent {
  readonly at: Micros;
  readonly data: Content;
  /** The number of changes before it. */
  readonly added: number;
}

/** What a power loss takes of the changes that are not durable: some by chance, only data, or all. */
export type LossPattern = "drawn" | "data" | "all";

export type SyncCall = "fsync" | "fdatasync";

export class Journal {
  #names = 0;
  #pending: Pending[] = [];
  /** Since when each file has had data that is not durable, the oldest first. */
  readonly #dirty = new Map<FileData, Micros>();

  /** The number of all changes, including those that are committed. */
  #added = 0;
  /** That number at the last sync of any file. */
  #addedAtSync = 0;
  /** By the data of a file, or the node of a directory. */
  readonly #states = new WeakMap<object, InodeState>();
  readonly #interims = new Map<FileData, Interim>();
  /** Data that a close has sent to the disk, and whose size is not committed. */
  readonly #rewrites = new Map<FileData, Sent>();
  readonly #cutPages: CutPages;
  #now: Micros = 0;

  constructor(private readonly rules: Rules) {
    this.#cutPages = new CutPages(rules.commitsCutPage);
  }

  add(at: Micros, change: Change): void {
    this.#pending.push({ at, change, isOvertaken: false });
    this.#added++;
    if (change.kind === "allocate")
      this.#stateOf(change.inode).flight = { at, data: change.data, later: [] };
  }

  truncate(at: Micros, inode: FileData, size: number): void {
    this.awaitSyncs(inode);
    const { durable } = inode;
    const isDirty = this.#dirty.has(inode);
    const before =
      isDirty && durable.size > 0
        ? inode.latest.copy(Math.min(inode.size, endOfPage(durable.size - 1)))
        : undefined;
    const cut = this.#cutOf(inode, size);
    inode.truncate(size);
    const hasRest = size > 0 && (isDirty || size < durable.size);
    this.add(at, {
      kind: "truncate",
      inode,
      size,
      ...(hasRest && { rest: inode.latest.copy() }),
      ...(before && { before }),
      cut,
    });
    this.logged(inode, false);
    this.#stateOf(inode).flight = null;
    this.#rewrites.delete(inode);
  }

  #cutOf(inode: FileData, size: number): Cut {
    const sent = this.#rewrites.get(inode)?.data;
    const versions = sent === undefined ? [inode.latest] : [sent, inode.latest];
    const end = Math.min(size, inode.size);
    const isInPage = end % PAGE_BYTES !== 0;
    return { end, uncut: isInPage ? versions.map((data) => pageAround(data, end)) : [] };
  }

  /** A file that was emptied is closed. XFS then begins to write it, but only a later commit has its size. */
  rewritten(at: Micros, inode: FileData): void {
    if (!this.rules.writesReplacement && this.#dirty.has(inode))
      this.#rewrites.set(inode, { at, data: inode.latest.copy(), added: this.#added });
  }

  /** Notes that the latest change involves an inode. */
  logged(inode: object, isOnlyLink: boolean): void {
    const needs = this.#stateOf(inode);
    needs.fsync = this.#added;
    if (!isOnlyLink || this.rules.datasyncCommitsLinks) needs.fdatasync = this.#added;
  }

  /** Makes a name durable at once. */
  keep({ directory, name, node, hides }: NameChange): void {
    const old = directory.get(name);
    if (node === null && !hides) directory.delete(name);
    else directory.set(name, { node, order: old?.node ? old.order : ++this.#names });
  }

  wrote(at: Micros, inode: FileData): void {
    if (!this.#dirty.has(inode)) this.#dirty.set(inode, at);
    const state = this.#stateOf(inode);
    // A committed size stays so if a write does not extend the file, as in `ext4_da_do_write_end`.
    if (inode.size !== state.committedSize) state.committedSize = null;
    const { flight } = state;
    if (flight && at - flight.at < TICK && flight.later.length < OVERWRITES_MAX)
      flight.later.push(inode.latest.copy(flight.data.size));
    if (at - state.stampedAt < TICK) return;
    state.stampedAt = at;
    state.fsync = this.#added;
  }

  /** Does what the kernel has done by itself up to now. Call it before each change. */
  advance(now: Micros): void {
    this.#now = now;
    const due = this.#pending.findIndex(({ at }) => now - at < this.rules.commitInterval);
    this.#commit(due < 0 ? this.#pending.length : due);
    for (const [inode, since] of this.#dirty) {
      if (now - since < DIRTY_EXPIRES) break;
      this.sync(inode);
    }
    this.#cutPages.expire(now - DIRTY_EXPIRES);
  }

  /** What a sync that begins now must commit, of a node that has no data here. */
  commitFor(node: object, isFolder: boolean, call: SyncCall): Commit {
    const isAll = isFolder && this.rules.folderSyncCommitsAll;
    return { needed: isAll ? this.#added : this.#stateOf(node)[call], added: this.#added };
  }

  commit({ needed, added }: Commit): void {
    this.#commitUpTo(needed, added);
  }

  /** A sync of a whole file, which takes no time. */
  sync(inode: FileData, call: SyncCall = "fsync"): void {
    this.#syncWhole(inode, { needed: this.#stateOf(inode)[call], added: this.#added });
    this.#cutPages.forget(inode, WHOLE_FILE);
  }

  /** The sync will cover the pages of its range and the changes of names, both as they are now. */
  beginSync(inode: FileData, call: SyncCall, range: Range): DataSync {
    const writeback = inode.dirty.begin(inode.latest, range);
    const sync = { inode, writeback, needed: this.#stateOf(inode)[call], added: this.#added };
    this.#stateOf(inode).syncs.add(sync);
    return sync;
  }

  endSync(sync: DataSync): void {
    const { inode, writeback } = sync;
    // It may have ended early, and then only its names are left.
    if (!this.#stateOf(inode).syncs.has(sync)) {
      this.commit(sync);
      return;
    }
    if (inode.dirty.cleansAll(writeback)) this.#syncWhole(inode, sync);
    else this.#syncPages(sync);
    this.#cutPages.forget(inode, writeback.range);
  }

  /** A sync has failed. */
  cancelSync(sync: DataSync): void {
    this.#stateOf(sync.inode).syncs.delete(sync);
    sync.inode.dirty.cancel(sync.writeback);
  }

  /** Ends the syncs of a file early. Call it before a truncation or a replacement, so that no older page lands after it. */
  awaitSyncs(inode: FileData): void {
    for (const sync of this.#stateOf(inode).syncs) this.endSync(sync);
  }

  #syncWhole(inode: FileData, commit: Commit): void {
    this.#commitForData(inode, commit, inode.latest);
    for (const sync of this.#stateOf(inode).syncs) this.cancelSync(sync);
    if (this.#dirty.delete(inode)) inode.flush();
  }

  #syncPages(sync: DataSync): void {
    const { inode, writeback } = sync;
    this.#stateOf(inode).syncs.delete(sync);
    inode.dirty.end(writeback);
    const sizes = [...(this.#interims.get(inode)?.sizes ?? []), writeback.content.size];
    const sent = this.#sentOf(inode);
    const end = Math.max(endOf(writeback), sent?.data.size ?? 0);
    this.#commitForData(inode, sync, { size: end, filledBytes: end });
    // Those pages were on their way first, and must not land after these.
    if (sent !== undefined) this.#land(inode, sent.data);
    const oldSize = inode.durable.size;
    inode.flushPages(writeback);
    const { durable, latest, dirty } = inode;
    // A write beyond the last page zeroes the rest of that page, as a truncation does.
    const hasLeftPage = durable.size > endOfPage(oldSize);
    if (this.rules.commitsCutPage && hasLeftPage) this.#writeCutPage(inode, oldSize);
    // A page is written whole, but the size need not follow it beyond the range.
    if (writeback.range[1] <= oldSize && oldSize < durable.size)
      this.#interimOf(inode).written(durable.copy(oldSize));
    // A disk reads a page only when it writes it, so the sync may have taken later writes along.
    const raced = withLatestPages(durable, latest, dirty.within(writeback.range).keys());
    if (raced !== null) this.#interimOf(inode).written(raced);
    // The size of an append outside of the range may be committed, and its page is still not written.
    for (const size of this.rules.commitsEarlySize ? sizes : [])
      if (size > inode.durable.size && size <= writeback.content.size)
        this.#interimOf(inode).grew(size);
  }

  /** Commits what must be on the disk together with the data of a sync. */
  #commitForData(inode: FileData, { needed, added }: Commit, extent: Extent): void {
    const isSized = this.#stateOf(inode).committedSize !== null;
    const addedAtSync = this.#addedAtSync;
    this.#commitUpTo(needed, added);
    const allocates = (isSized ? needsBlocks : hasGrown)(extent, inode.durable);
    // Blocks are allocated only when they are written, and that is a change behind all others.
    if (allocates) {
      const sent = this.#allocationOf(inode, extent, addedAtSync);
      this.#commitUpTo(Math.min(sent?.added ?? added, added), added);
      this.#commitRewrites(sent?.at ?? this.#now);
    }
    this.#rewrites.delete(inode);
    this.#interims.delete(inode);
    // A later commit must not bring older data back.
    for (const each of this.#pending)
      if (each.change.kind === "allocate" && each.change.inode === inode) each.isOvertaken = true;
  }

  /** If a close or a rename has sent data to all blocks that a sync needs, those may be older than the latest changes. */
  #allocationOf(inode: FileData, extent: Extent, addedAtSync: number): Sent | undefined {
    const sent = this.#sentOf(inode);
    if (sent === undefined) return undefined;
    // An overwrite of data that is on its way to the disk uses the blocks of that data.
    if (hasGrown(extent, sent.data) && !sent.data.equals(inode.latest)) return undefined;
    if (!this.rules.writesReplacement) return sent;
    // ext4 commits all or nothing, so it takes an earlier sync that has committed more than it had to.
    return sent.added <= addedAtSync ? { ...sent, added: addedAtSync } : undefined;
  }

  /** What is on its way to the disk without a sync, and not committed. */
  #sentOf(inode: FileData): Sent | undefined {
    if (!this.rules.writesReplacement) return this.#rewrites.get(inode);
    const committed = this.#added - this.#pending.length;
    let sent: Sent | undefined;
    for (const [index, { at, change, isOvertaken }] of this.#pending.entries()) {
      if (change.kind === "names" || change.inode !== inode) continue;
      const isSent = change.kind === "allocate" && !isOvertaken;
      sent = isSent ? { at, data: change.data, added: committed + index + 1 } : undefined;
    }
    return sent;
  }

  /** The versions of files that a commit or a power loss may still need. */
  *contents(): Iterable<Content> {
    for (const { change } of this.#pending) {
      if (change.kind === "allocate") yield change.data;
      else if (change.kind === "truncate") yield* [change.rest ?? [], change.before ?? []].flat();
    }
    for (const { data } of this.#rewrites.values()) yield data;
    for (const interim of this.#interims.values()) yield* interim.contents();
  }

  /** The files that it keeps in memory, even if they have no name any more. */
  *files(): Iterable<FileData> {
    yield* this.#dirty.keys();
    for (const { change } of this.#pending) {
      if (change.kind !== "names") yield change.inode;
      else for (const { node } of change.names) if (node?.data) yield node.data;
    }
  }

  /**
   * Returns the files that got some of their new data.
   *
   * @param extra - for the draws of the rarer outcomes, so that they do not shift the draws of the usual ones
   */
  losePower(pattern: LossPattern, random: Generator, extra: Generator): Set<FileData> {
    const lose = {
      drawn: () => this.#loseSome(random, extra),
      data: () => this.#loseData(),
      all: () => new Set<FileData>(),
    };
    const begun = lose[pattern]();
    this.#pending = [];
    this.#dirty.clear();
    this.#interims.clear();
    this.#rewrites.clear();
    this.#cutPages.clear();
    return begun;
  }

  /** Half of the time the kernel has not begun with the changes. */
  #loseSome(random: Generator, extra: Generator): Set<FileData> {
    const isBegun = (): boolean => nextBelow(random, 2) === 0;
    this.#commit(isBegun() ? nextBelow(random, this.#pending.length + 1) : 0);
    const changed = this.#cutPages.draw(extra);

    this.#leaveDataOfLostChanges();
    for (const [inode, interim] of this.#interims) {
      const old = inode.durable;
      interim.landed(this.#now - this.rules.commitInterval);
      inode.durable = interim.draw(old, extra);
      if (!old.equals(inode.durable)) changed.add(inode);
    }
    // What was written after a truncation went to other blocks.
    for (const { change } of this.#pending)
      if (change.kind === "truncate") this.#dirty.delete(change.inode);
    for (const inode of this.#dirty.keys()) {
      if (!isBegun()) continue;
      const old = inode.durable;
      const data = partlyWritten(old, inode.latest, random);
      inode.durable = seldomWithOldEnd(old, seldomAtOldSize(old, data, extra), extra);
      if (!old.equals(inode.durable)) changed.add(inode);
    }

    return changed;
  }

  /** A truncation or a replacement that is not committed may still have written pages in place. */
  #leaveDataOfLostChanges(): void {
    /** The smallest size that each file was cut to. */
    const truncated = new Map<FileData, number>();
    const leave = (inode: FileData, data: Content): void => {
      // What was written after a truncation went to other blocks.
      if (truncated.has(inode)) return;
      for (const state of inOldBlocks(inode.durable, data, this.#interims.get(inode)?.sizes ?? []))
        this.#interimOf(inode).written(state);
    };
    for (const { change, isOvertaken } of this.#pending) {
      if (change.kind === "allocate" && this.rules.writesReplacement && !isOvertaken)
        leave(change.inode, change.data);
      if (change.kind !== "truncate") continue;
      const { inode, size, before, rest } = change;
      const smallest = Math.min(size, truncated.get(inode) ?? size);
      if (before) leave(inode, before);
      if (rest) this.#interimOf(inode).cutWithin(inode.durable, rest, smallest);
      truncated.set(inode, smallest);
    }
  }

  /** What most often breaks a recovery: all names stay, an append is cut at the end of a page, and other data is lost. */
  #loseData(): Set<FileData> {
    this.#commit(this.#pending.length);
    const torn = new Set<FileData>();
    for (const inode of this.#dirty.keys()) {
      const cut = cutAtPage(inode.durable, inode.latest);
      if (cut === null) continue;
      inode.durable = cut;
      torn.add(inode);
    }

    return torn;
  }

  #stateOf(inode: object): InodeState {
    return this.#states.getOrInsertComputed(inode, () => ({
      fsync: 0,
      fdatasync: 0,
      stampedAt: -Infinity,
      committedSize: null,
      flight: null,
      syncs: new Set(),
    }));
  }

  #interimOf(inode: FileData): Interim {
    return this.#interims.getOrInsertComputed(inode, () => new Interim());
  }

  /** @param latest - the number of all changes when the sync began */
  #commitUpTo(number: number, latest: number): void {
    assertDisk(number <= latest && latest <= this.#added, "a commit of changes that were made");
    this.#addedAtSync = latest;
    const count = number - (this.#added - this.#pending.length);
    this.#commit(count);
    if (number === latest)
      for (const interim of this.#interims.values()) interim.landed(this.#now - TICK);
    if (!this.rules.commitsEarlySize) return;
    for (const inode of this.#dirty.keys()) {
      this.#interimOf(inode).grew(inode.size);
      if (count > 0 || number === latest) this.#stateOf(inode).committedSize = inode.size;
    }
  }

  #commit(count: number): void {
    for (const { at, change, isOvertaken } of this.#pending.splice(0, count)) {
      if (change.kind === "names") for (const name of change.names) this.keep(name);
      else if (change.kind === "truncate") this.#commitSize(at, change);
      else if (!isOvertaken) this.#commitReplacement(at, change.inode, change.data);
    }
  }

  /** A write that has just begun may still be in flight. */
  #commitRewrites(time: Micros): void {
    for (const [inode, { at, data }] of this.#rewrites) {
      if (time - at < TICK) continue;
      this.#land(inode, data);
      this.#interims.delete(inode);
      this.#rewrites.delete(inode);
    }
  }

  #commitSize(at: Micros, { inode, size, rest, cut }: Truncation): void {
    const old = inode.durable;
    inode.durable = old.copy(size);
    this.#interims.get(inode)?.truncated(size);
    if (rest !== undefined && this.#dirty.has(inode))
      this.#interimOf(inode).flushed(old, rest, size);
    if (this.rules.commitsCutPage) this.#writeCutPage(inode, cut.end);
    else this.#leaveCutPage(at, inode, old, cut);
  }

  /** The commit writes the page as it is by now. */
  #writeCutPage(inode: FileData, end: number): void {
    const offset = startOfPage(end);
    this.#cutPages.forget(inode, [offset, Infinity]);
    if (offset === end || inode.dirty.within([offset, end]).size === 0) return;
    // The latest page then belongs to a file that this commit does not have.
    const isCutAgain = this.#pending.some(
      ({ change }) =>
        change.kind === "truncate" && change.inode === inode && change.size < offset + PAGE_BYTES,
    );
    if (!isCutAgain) this.#cutPages.add(this.#now, inode, pageAround(inode.latest, end));
  }

  /** The block keeps its bytes beyond the new size. Only a size beyond the one on the disk writes pages (`xfs_setattr_size`). */
  #leaveCutPage(at: Micros, inode: FileData, old: Content, { end, uncut }: Cut): void {
    const { size } = inode.durable;
    this.#cutPages.forget(inode, [size > old.size ? startOfPage(old.size) : size, Infinity]);
    if (uncut.length === 0) return;
    const durable = size < old.size ? [pageAround(old, end)] : [];
    for (const version of [...durable, ...uncut]) this.#cutPages.add(at, inode, version);
  }

  #commitReplacement(at: Micros, inode: FileData, data: Content): void {
    const { writesReplacement } = this.rules;
    const { flight } = this.#stateOf(inode);
    if (this.#dirty.has(inode)) {
      // A disk reads a page only when it writes it.
      for (const later of flight?.data === data ? flight.later : [])
        if (!later.equals(data)) this.#interimOf(inode).written(later);
      if (!writesReplacement) this.#interimOf(inode).written(data);
      // A rename after a close has nothing more to write, and does not wait either.
      else if (this.#now - at < TICK && !inode.durable.equals(data))
        this.#interimOf(inode).inFlight(inode.durable.copy(data.size), at);
    }
    if (writesReplacement) this.#land(inode, data);
  }

  /** All pages that a close or a rename has sent are on the disk. */
  #land(inode: FileData, data: Content): void {
    inode.durable = data;
    this.#cutPages.forget(inode, WHOLE_FILE);
  }
}

/** How far the data of a sync reaches, and how far without the zeros at its end. */
interface Extent {
  readonly size: number;
  readonly filledBytes: number;
}

const needsBlocks = ({ size, filledBytes }: Extent, durable: Content): boolean =>
  size > endOfPage(durable.size - 1) || filledBytes > endOfPage(durable.filledBytes - 1);

const hasGrown = (extent: Extent, durable: Content): boolean =>
  extent.size > durable.size || needsBlocks(extent, durable);
