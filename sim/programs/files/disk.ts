import fs from "node:fs";
import { basename, resolve } from "node:path";
import {
  chance,
  type Generator,
  type Micros,
  type NodeIndex,
  nextBelow,
} from "../../../core/kernel/index.js";
import { type Fault, fileSystemChoiceOf, fileSystemOf, type Span } from "../../scenario/index.js";
import { NO_SITE, type Process, type ProgramRun, type Site } from "../runtime/index.js";
import { integerOf, writes } from "./arguments.js";
import { type Content, Draft } from "./content.js";
import { DiskTap } from "./disk-tap.js";
import { DroppedPages } from "./dropped-pages.js";
import { Errno, fileError, unless } from "./errors.js";
import type { FileData } from "./file-data.js";
import type { FileNode } from "./file-node.js";
import { rulesOf } from "./file-systems.js";
import {
  type Commit,
  type DataSync,
  Journal,
  type LossPattern,
  type NameChange,
  type SyncCall,
} from "./journal.js";
import { type LastChange, LastChanges } from "./last-changes.js";
import { OpenFile } from "./open-file.js";
import { Overlay, type Place, realContent } from "./overlay.js";
import { assertDisk, type Range, WHOLE_FILE } from "./pages.js";
import { isWorthTelling } from "./scratch.js";
import { SdkFile } from "./sdk-device.js";
import { SharedMappings } from "./shared-mapping.js";

/** Above the descriptors that a shared package may have opened for real while it loaded. */
const FIRST_DESCRIPTOR = 10_000;

/** The time of a call in Node's pool of threads, µs. */
const CALL: Span = { low: 30, high: 300 };

/** That of ext4 with blocks of 4 kB (`ext4_max_size`). XFS allows more. */
const FILE_BYTES_MAX = 2 ** 44 - 4_096;

export const CERTAIN_PPM = 1_000_000;

const { O_CREAT, O_DIRECTORY, O_DSYNC, O_EXCL, O_NOFOLLOW, O_SYNC, O_TRUNC, S_IFREG } =
  fs.constants;

/** Gives a name to a node, or with null removes the name and all below it. */
export type SetName = (place: Place, node: FileNode | null) => void;

/** What a power loss has done to a file. */
export interface Loss {
  readonly path: string;
  readonly how: "missing" | "returned" | "empty" | "older" | "torn" | "zeros";
  /** The last change of its name or data. */
  readonly last: LastChange | undefined;
}

/** A sync that a program has asked for. */
export class Sync {
  /** What it covers, as of its start. */
  data: DataSync | null = null;
  names: Commit | null = null;

  constructor(
    readonly file: OpenFile,
    readonly call: SyncCall,
    readonly range: Range,
  ) {}
}

/** A power loss or a fault of the disk gets a fact for so many files. */
export const REPORTED_MAX = 5;

/** The disk of one host. Every change goes through here, so that the journal knows of it. */
export class Disk {
  /** The unit that changed it last. */
  writer = "";
  readonly #run: ProgramRun;
  readonly #node: NodeIndex;
  readonly #random: Generator;
  readonly #extraRandom: Generator;
  readonly #journal: Journal;
  readonly #overlay: Overlay;
  readonly mapped: SharedMappings;
  readonly #tap: DiskTap | null;
  #dropped: DroppedPages[] = [];
  readonly #open = new Map<number, OpenFile>();
  readonly #lastChanges = new LastChanges();
  /** The files whose failure the log has, by the ID of the fault. */
  readonly #failed = new Map<number, Set<string>>();
  /** The files that programs have opened for writing, each with its place in that order. */
  readonly #written = new WeakMap<FileNode, number>();
  #writtenCount = 0;
  #descriptors = FIRST_DESCRIPTOR;
  #hasLostPower = false;
  /** Of the call that is under way. */
  #site: Site = NO_SITE;

  constructor(run: ProgramRun, node: NodeIndex) {
    this.#run = run;
    this.#node = node;
    this.#random = run.generator(`files ${node}`);
    this.#extraRandom = run.generator(`writeback ${node}`);
    const { scenario, plan } = run.simulation;
    this.#journal = new Journal(
      rulesOf(fileSystemOf(fileSystemChoiceOf(scenario), run.seed, plan)),
    );
    this.#overlay = new Overlay(this.#journal);
    this.#tap = run.tap && new DiskTap(run.tap, run.simulation.name(node), this.#overlay);
    this.mapped = new SharedMappings(this.#journal, (inode) => {
      this.#journal.advance(run.at);
      this.#journal.wrote(run.at, inode);
      this.#lastChanges.changed(inode, { call: "store to its mapping", at: run.at, site: NO_SITE });
    });
  }

  get overlay(): Overlay {
    if (this.#hasLostPower) this.#overlay.restore();
    this.#hasLostPower = false;
    return this.#overlay;
  }

  /** Draws how long an asynchronous call takes. */
  latency(isSync: boolean): Micros {
    const draw = ({ low, high }: Span): Micros => low + nextBelow(this.#random, high - low + 1);
    if (!isSync) return draw(CALL);
    const { scenario, activeFaults } = this.#run.simulation;
    let time = draw(scenario.hosts[this.#node]?.disk.fsync ?? CALL);
    for (const fault of activeFaults.values())
      if (fault.kind === "slow-disk" && fault.host === this.#node) time += draw(fault.delay);
    return Math.max(1, time);
  }

  /** Undefined for a descriptor that is not the simulation's. @throws EBADF */
  file(owner: Process, fd: number, syscall: string): OpenFile | undefined {
    const file = this.#open.get(integerOf("fd", fd));
    if (fd < FIRST_DESCRIPTOR || file?.owner === owner) return file;
    throw fileError("EBADF", syscall);
  }

  /** @throws Errno */
  open(owner: Process, path: string, flags: number, mode: number): OpenFile {
    const device = SdkFile.open(owner, path, flags);
    if (device !== null) return device;
    const { overlay } = this;
    if (writes(flags)) {
      // The error of a fault comes first, even where the path is wrong too.
      const old = unless(() => overlay.find(path).node);
      if (old === undefined || old.isFile || old.isDirectory)
        this.#begin(owner, "open", resolve(path), old === undefined);
    }
    const place = this.#placeToOpen(path, flags);
    const node = place.node ?? overlay.create(S_IFREG | (mode & ~owner.umask));
    if (writes(flags)) this.#noteInherited(owner, place);
    if (node.isFile && writes(flags)) overlay.ownData(node);
    if (node.isFile && writes(flags) && !this.#written.has(node))
      this.#written.set(node, this.#writtenCount++);
    if (writes(flags)) this.#tap?.watch(node, place.path);
    if (place.node === null) this.changeNames(owner, "open", place.path, (set) => set(place, node));
    else if (flags & O_CREAT && flags & O_EXCL) throw new Errno("EEXIST");
    if (flags & O_DIRECTORY && !node.isDirectory) throw new Errno("ENOTDIR");
    if (node.isLink) throw new Errno("ELOOP");
    if (node.isDirectory && writes(flags)) throw new Errno("EISDIR");
    const file = new OpenFile(owner, place.path, node, flags);
    file.replaces = place.node !== null && node.isFile && (flags & O_TRUNC) !== 0;
    file.replacesData = file.replaces && node.size > 0;
    if (file.replaces) this.#resize(node, 0);
    if (file.replaces) this.#tap?.called("open and empty", path, this.#site);
    return file;
  }

  /** Gives an open file a descriptor. */
  add(file: OpenFile): number {
    this.#open.set(this.#descriptors, file);
    return this.#descriptors++;
  }

  /** Returns how many bytes it has written. */
  write(file: OpenFile, given: Buffer, position: number | null): number {
    const { owner, path, inode } = file;
    if (!file.canWrite) throw fileError("EBADF", "write");
    if (file instanceof SdkFile) file.write(given);
    // A device, such as /dev/null.
    if (inode === null) return given.length;
    if (file.placeOf(position) + given.length > FILE_BYTES_MAX) throw fileError("EFBIG", "write");
    // A disk that fills up still takes what fits into the last page, and only the next write fails.
    const room = owner.failsCall ? file.roomFor(given, position) : null;
    owner.failsCall = file.isFull || (owner.failsCall && room === null);
    file.isFull = room !== null;
    const bytes = room === null ? given : given.subarray(0, room);
    this.#begin(owner, "write", path, true);
    const at = file.write(bytes, position);
    this.#journal.wrote(this.#run.at, inode);
    this.#lastChanges.changed(inode, this.#change("write"));
    if (file.flags & O_DSYNC) {
      const call = (file.flags & O_SYNC) === O_SYNC ? "fsync" : "fdatasync";
      const range = [at, at + bytes.length] as const;
      this.#journal.endSync(this.#journal.beginSync(inode, call, range));
      this.#tap?.synced(file.node, range);
    }
    this.#tap?.called("write", path, this.#site);
    return bytes.length;
  }

  truncate(file: OpenFile, size: number): void {
    if (file instanceof SdkFile) return;
    const { owner, path, node, canWrite } = file;
    if (!node.isFile || !canWrite) throw fileError("EINVAL", "ftruncate");
    if (size > FILE_BYTES_MAX) throw fileError("EFBIG", "ftruncate");
    this.#begin(owner, "ftruncate", path, false);
    this.#resize(node, size);
    this.#tap?.called("truncate", path, this.#site);
  }

  /** Makes a range of a file a hole. Harsher than ext4 and XFS, which commit that by themselves: it is as durable as a write. */
  punch(file: OpenFile, range: Range): void {
    const { owner, path, node } = file;
    assertDisk(node.isFile && file.canWrite, "a hole in a regular file that is open for writing");
    this.#begin(owner, "write", path, false);
    const inode = this.overlay.ownData(node);
    this.mapped.collect(inode, range);
    inode.punch(range);
    node.touch();
    this.#journal.wrote(this.#run.at, inode);
    this.#lastChanges.changed(inode, this.#change("write"));
    this.#tap?.called("punch a hole in", path, this.#site);
  }

  /** The memory that the pages of all its files take, with the older versions that a power loss could bring back. It visits each. */
  bytesInUse(): number {
    const nodes = [
      ...[...this.overlay.tree(), ...this.overlay.durableTree()].map(([, node]) => node),
      ...[...this.#open.values()].map(({ node }) => node),
    ];
    const files = new Set([...nodes.flatMap(({ data }) => data ?? []), ...this.#journal.files()]);
    const versions = [...files].flatMap(({ latest, durable }) => [latest, durable]);
    return Draft.bytesInUse([...versions, ...this.#journal.contents()]);
  }

  /** Call it when a program asks for a sync, and give the result to `endSync` when the disk is done. */
  beginSync(file: OpenFile, call: SyncCall, range: Range = WHOLE_FILE): Sync {
    const sync = new Sync(file, call, range);
    this.#run.reportActivity({ kind: "sync", node: this.#node, unit: file.owner.unit });
    const { node } = file;
    this.#journal.advance(this.#run.at);
    this.mapped.beforeSync(node.data, range);
    sync.data = node.data && this.#journal.beginSync(node.data, call, range);
    sync.names = this.#namesOf(sync);
    return sync;
  }

  endSync(sync: Sync): void {
    const { file, call, range, data } = sync;
    const { owner, path, node } = file;
    if (!node.isFile && !node.isDirectory) throw fileError("EINVAL", "fsync");
    if (owner.failsCall && node.data !== null && this.#hasFault("crash-after-call")) {
      this.#journal.advance(this.#run.at);
      const isDropped = (at: number): boolean =>
        data?.inode.dirty.cleans(data.writeback, at) ?? false;
      this.#dropped.push(new DroppedPages(owner, node.data, isDropped));
    }
    try {
      this.#begin(owner, "fsync", path, false);
    } catch (error) {
      if (data !== null) this.#journal.cancelSync(data);
      throw error;
    }
    if (data !== null) this.#journal.endSync(data);
    this.#tap?.synced(node, range);
    if (sync.names !== null) this.#journal.commit(sync.names);
    this.#tap?.called(call, node.isDirectory ? "folder" : path, this.#site);
  }

  #namesOf({ file: { node }, call }: Sync): Commit | null {
    // A real file that the host has not copied may still have got a new name.
    const isNameOnly = node.data === null || node.real !== null;
    return isNameOnly ? this.#journal.commitFor(node, node.isDirectory, call) : null;
  }

  /** Tells the trace that the files of a container are gone. */
  removedContainer(): void {
    this.#tap?.removedContainer();
  }

  /** The files that programs have opened for writing and that still have a name, the earliest first. Paths differ between machines. */
  writtenFiles(): [path: string, node: FileNode][] {
    const orderOf = (node: FileNode): number => this.#written.get(node) ?? -1;
    return [...this.overlay.tree()]
      .filter(([, node]) => orderOf(node) >= 0)
      .sort(([, a], [, b]) => orderOf(a) - orderOf(b));
  }

  /**
   * Changes a file that no process has open. Milder than a real disk in one way: the rest of the file becomes durable too.
   *
   * @param bit - the one to flip in the byte at `offset`; null cuts the file off there
   */
  damage(node: FileNode, offset: number, bit: number | null): void {
    const { at } = this.#run;
    const inode = this.overlay.ownData(node);
    this.#journal.advance(at);
    this.#journal.awaitSyncs(inode);
    if (bit === null) this.#journal.truncate(at, inode, offset);
    else
      inode.write(
        Buffer.of(inode.latest.bytes(offset, offset + 1).readUInt8() ^ (1 << bit)),
        offset,
      );
    this.#journal.wrote(at, inode);
    this.#journal.sync(inode);
    this.#tap?.damaged(node);
  }

  /** Makes all changes durable, as enough time would. */
  writeBack(): void {
    this.#journal.advance(Number.POSITIVE_INFINITY);
    this.#journal.advance(this.#run.at);
  }

  /** As a sync of a folder does, in no time. The data of its files may still be lost. */
  commitNames(folder: FileNode): void {
    this.#journal.commit(this.#journal.commitFor(folder, true, "fsync"));
  }

  close(fd: number): void {
    const file = this.#open.get(fd);
    this.#open.delete(fd);
    file?.close();
    if (file?.replaces) this.#allocate(file.inode);
    if (file?.replacesData && file.inode) this.#journal.rewritten(this.#run.at, file.inode);
  }

  /** The open files that a process has emptied, and not yet written. */
  emptiedBy(owner: Process): string[] {
    return [...this.#open.values()]
      .filter((file) => file.owner === owner && file.replaces && file.node.size === 0)
      .map(({ path }) => path);
  }

  /** Closes the files of a process that has ended, or all. */
  closeAll(owner?: Process): void {
    // Milder than Linux, where the next process reads such pages too. But to exit after a failed sync is the accepted remedy.
    this.#dropped = this.#dropped.filter((pages) => pages.owner !== owner);
    if (owner !== undefined) this.mapped.remove(({ file }) => file.owner === owner);
    for (const [fd, file] of this.#open)
      if (owner === undefined || (file.owner === owner && !file.outlastsOwner)) this.close(fd);
  }

  /** Calls `change`. The names that it sets reach the disk together. @param path - names the call in a fact */
  changeNames(owner: Process, syscall: string, path: string, change: (set: SetName) => void): void {
    this.#begin(owner, syscall, resolve(path), !/^(?:unlink|rm|rmdir|rename)$/.test(syscall));
    if (this.#site !== NO_SITE && /^(?:rename|unlink)$/.test(syscall))
      this.#lastChanges.followWrites(this.#change(`${syscall} ${basename(path)}`));
    const names: NameChange[] = [];
    const involved: FileNode[] = [];
    let isDone = false;
    try {
      change((place, node) => {
        this.#noteInherited(owner, place);
        names.push(this.#setName(syscall, place, node));
        if (node !== null) this.#tap?.named(node, place.path, syscall, this.#site);
        involved.push(...[place.parent, place.node ?? [], node ?? []].flat());
      });
      isDone = true;
      this.#tap?.called(syscall === "rename" ? "rename to" : syscall, path, this.#site);
    } finally {
      // A recursive mkdir can fail halfway.
      if (isDone || names.length > 0) this.#journal.add(this.#run.at, { kind: "names", names });
      for (const node of involved)
        this.#journal.logged(node.data ?? node, node.isFile && syscall !== "open");
    }
  }

  /**
   * The host goes down. Returns the files that are not as their programs left them.
   *
   * @param losesPpm - the probability that changes which were not synced are at risk; 0 for an orderly shutdown
   */
  shutDown(losesPpm: number, pattern: LossPattern = "drawn"): Loss[] {
    if (this.#hasLostPower) return [];
    this.mapped.remove(() => true);
    const isOrderly = losesPpm < CERTAIN_PPM && !chance(this.#random, losesPpm);
    const journal = this.#journal;
    journal.advance(isOrderly ? Number.POSITIVE_INFINITY : this.#run.at);
    const begun = journal.losePower(pattern, this.#random, this.#extraRandom);
    for (const pages of this.#dropped.splice(0)) pages.lose();
    // The processes end later, and must not close their files in order.
    for (const file of this.#open.values()) file.close();
    this.#open.clear();
    this.#overlay.dropVolatile();
    const [seen, kept] = [new Map(this.#overlay.tree()), this.#overlay.durableTree()];
    this.#hasLostPower = !isOrderly;
    this.#tap?.wentDown(kept);
    return [...new Set([...seen.keys(), ...kept.keys()])].flatMap((path) => {
      if (!isWorthTelling(path)) return [];
      const entry = seen.get(path);
      const how = lossOf(entry, kept.get(path), begun);
      return how === null ? [] : { path, how, last: this.#lastChanges.of(path, entry?.data) };
    });
  }

  /** A native run of a Procfile leaves its data in the checkout, where every host finds it. */
  #noteInherited({ host, unit }: Process, { node, name: file }: Place): void {
    if (node?.real?.origin) return;
    if (this.#run.simulation.scenario.procfile !== undefined && node?.isFile && node.data === null)
      this.#run.record(host, "program.file-inherited", { unit, file });
  }

  #placeToOpen(path: string, flags: number): Place {
    const { overlay } = this;
    if (!(flags & O_CREAT)) return overlay.find(path, !(flags & O_NOFOLLOW));
    if (flags & O_DIRECTORY) throw new Errno("EINVAL");
    const place = overlay.locate(path, !(flags & (O_EXCL | O_NOFOLLOW)) && !path.endsWith("/"));
    if (place.hasSlash) throw new Errno("EISDIR");
    return place;
  }

  #setName(
    call: string,
    { parent, name, path, node: old }: Place,
    node: FileNode | null,
  ): NameChange {
    const { overlay } = this;
    if (old?.isFile && node?.isFile) this.#allocate(overlay.ownData(node));
    for (const [top, links] of [
      [old, -1],
      [node, 1],
    ] as const) {
      if (top === null) continue;
      overlay.ownTree(top);
      top.times.ctime = Date.now();
      for (const [below, each] of overlay.tree(path, top)) {
        each.nlink += links;
        this.#lastChanges.named(below, this.#change(call));
        if (top === node && each.data !== null) this.#lastChanges.forget(each.data);
      }
    }
    const hides = parent.real !== null;
    if (node === null && !hides) parent.entries.delete(name);
    else parent.entries.set(name, node);
    parent.touch();
    return { directory: parent.durableEntries, name, node, hides };
  }

  #resize(node: FileNode, size: number): void {
    const inode = this.overlay.ownData(node);
    this.mapped.collect(inode);
    this.#journal.truncate(this.#run.at, inode, size);
    node.touch();
    this.#lastChanges.changed(inode, this.#change("truncation"));
  }

  #hasFault(kind: Fault["kind"]): boolean {
    return this.#run.simulation.activeFaults
      .values()
      .some((fault) => fault.kind === kind && "host" in fault && fault.host === this.#node);
  }

  #change(call: string): LastChange {
    return { call, at: this.#run.at, site: this.#site };
  }

  #allocate(inode: FileData | null): void {
    if (inode === null) return;
    this.#journal.awaitSyncs(inode);
    this.#journal.add(this.#run.at, { kind: "allocate", inode, data: inode.latest.copy() });
  }

  /** @throws the error of a disk that is broken, or full if the call needs space */
  #begin(
    { host, unit, failsCall, lastSite }: Process,
    syscall: string,
    path: string,
    needsSpace: boolean,
  ): void {
    if (failsCall) throw fileError(needsSpace ? "ENOSPC" : "EIO", syscall);
    for (const { id, kind } of this.#run.simulation.hosts[this.#node]?.troubles ?? []) {
      if (kind !== "disk-error" && !(kind === "disk-full" && needsSpace)) continue;
      const code = kind === "disk-error" ? "EIO" : "ENOSPC";
      // A program may swallow the error, and then only this fact shows it.
      const told = this.#failed.get(id) ?? new Set();
      if (!told.has(path) && told.size < REPORTED_MAX) {
        this.#failed.set(id, told.add(path));
        const file = basename(path);
        this.#run.record(host, "program.file-failed", { unit, file, call: syscall, code });
      }
      throw fileError(code, syscall);
    }
    this.writer = unit;
    this.#site = lastSite;
    this.#journal.advance(this.#run.at);
  }
}

/** @param begun - the files that got some of their new data */
function lossOf(
  seen: FileNode | undefined,
  kept: FileNode | undefined,
  begun: ReadonlySet<FileData>,
): Loss["how"] | null {
  if (!kept?.isFile) return seen?.isFile ? "missing" : null;
  if (!seen?.isFile) return "returned";
  if (seen === kept && seen.data === null) return null;
  const written = seen.data?.latest ?? Draft.of(realContent(seen));
  const durable = kept.data?.durable ?? Draft.of(realContent(kept));
  if (durable.equals(written)) return null;
  if (durable.size === 0) return "empty";
  const lastOf = (content: Content): number | undefined =>
    content.bytes(durable.size - 1, durable.size)[0];
  if (lastOf(durable) === 0 && lastOf(written)) return "zeros";
  return seen === kept && kept.data !== null && begun.has(kept.data) ? "torn" : "older";
}
