import fs from "node:fs";
import { constants } from "node:os";
import { basename, dirname } from "node:path";
import type { Volume } from "memfs";
import {
  chance,
  type Generator,
  type Micros,
  type NodeIndex,
  nextBelow,
} from "../../../../core/kernel/index.js";
import type { Span } from "../../../../sim/scenario/index.js";
import { outside, type Process, type ProgramRun } from "../runtime/index.js";
import { type Entry, type Inode, Journal } from "./journal.js";
import { Overlay } from "./overlay.js";
import { areEqual } from "./sparse.js";

/** Above the descriptors that a shared package may have opened for real while it loaded. */
const FIRST_DESCRIPTOR = 10_000;

/** The time of a call in Node's pool of threads, µs. */
const CALL: Span = { low: 30, high: 300 };

export const CERTAIN_PPM = 1_000_000;

const { O_CREAT, O_DSYNC, O_RDWR, O_TRUNC, O_WRONLY } = fs.constants;

/** An open file. */
export interface OpenFile {
  readonly owner: Process;
  /** The volume, or the real files if it only reads one of those. */
  readonly on: Volume | typeof fs;
  readonly fd: number;
  /** The name under which it was opened. */
  readonly path: string;
  /** Null unless it is a file of the volume. */
  readonly inode: Inode | null;
  readonly access: { readonly canRead: boolean; readonly canWrite: boolean };
  /** `O_SYNC` or `O_DSYNC`. */
  readonly syncs: boolean;
  /** Whether its opening has emptied a file that existed. */
  readonly replaces: boolean;
}

/** What a power loss has done to a file. */
export interface Loss {
  readonly path: string;
  readonly how: "missing" | "returned" | "empty" | "older" | "torn";
  /** The last change of its name or data. */
  readonly last: LastChange | undefined;
}

interface LastChange {
  readonly call: string;
  readonly at: Micros;
}

/** A power loss or a fault of the disk gets a fact for so many files. */
export const REPORTED_MAX = 5;

/** An error as Node reports it for a system call. */
export function fileError(code: "EBADF" | "EIO" | "EISDIR" | "ENOSPC", syscall: string): Error {
  const text = {
    EBADF: "bad file descriptor",
    EIO: "i/o error",
    EISDIR: "illegal operation on a directory",
    ENOSPC: "no space left on device",
  };
  const error = new Error(`${code}: ${text[code]}, ${syscall}`);
  return Object.assign(error, { errno: -constants.errno[code], code, syscall });
}

/** Reads the flags of `open`, such as `a+`, as far as the disk needs them. */
export function modeOf(
  flags: unknown,
): { writes: boolean; truncates: boolean } & Pick<OpenFile, "syncs" | "access"> {
  const has = (bits: number, letters: RegExp): boolean =>
    typeof flags === "number" ? (flags & bits) !== 0 : letters.test(String(flags ?? "r"));
  return {
    writes: has(O_WRONLY | O_RDWR | O_CREAT, /[wa+]/),
    truncates: has(O_TRUNC, /w/),
    access: { canRead: !has(O_WRONLY, /^[^r+]*$/), canWrite: has(O_WRONLY | O_RDWR, /[wa+]/) },
    syncs: has(O_DSYNC, /s/),
  };
}

/** The disk of one host. Every change goes through here, so that the journal knows of it. */
export class Disk {
  /** The unit that changed it last. */
  writer = "";
  readonly #run: ProgramRun;
  readonly #node: NodeIndex;
  readonly #random: Generator;
  readonly #journal = new Journal();
  readonly #overlay = new Overlay(this.#journal.names);
  readonly #open = new Map<number, OpenFile>();
  /** Of names by their paths, and of data by its inode. A change of the name replaces that of the data. */
  readonly #lastChanges = new Map<string | Inode, LastChange>();
  /** The files whose failure the log has, by the ID of the fault. */
  readonly #failed = new Map<number, Set<string>>();
  #descriptors = FIRST_DESCRIPTOR;
  #hasLostPower = false;

  constructor(run: ProgramRun, node: NodeIndex) {
    this.#run = run;
    this.#node = node;
    this.#random = run.generator(`files ${node}`);
  }

  /** Use it only in a turn. */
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
    const file = this.#open.get(fd);
    if (fd < FIRST_DESCRIPTOR || file?.owner === owner) return file;
    throw fileError("EBADF", syscall);
  }

  open(owner: Process, path: string, flags: unknown, mode: unknown): number {
    const { overlay } = this;
    const { writes, truncates, syncs, access } = modeOf(flags);
    if (!writes && overlay.isReal(path)) {
      const fd = outside(() => fs.openSync(path, flags as string));
      return this.#add({ owner, on: fs, fd, path, inode: null, access, syncs, replaces: false });
    }
    const { volume } = overlay;
    const own = overlay.own(path);
    const existed = volume.existsSync(own);
    const open = (): number => volume.openSync(own, (flags ?? "r") as string, mode as number);
    if (writes) this.#begin(owner, "open", own, !existed);
    const fd = existed ? open() : this.changeNames(owner, "open", [own], open);
    const inode = volume.fstatSync(fd).isFile() ? overlay.inodeOf(fd) : null;
    const replaces = existed && truncates;
    if (replaces && inode !== null) this.#truncated(inode, 0);
    return this.#add({ owner, on: volume, fd, path: own, inode, access, syncs, replaces });
  }

  /** Calls `write`, which changes the data of an open file. */
  write<T>({ owner, path, inode, access, syncs }: OpenFile, write: () => T): T {
    if (inode === null || !access.canWrite) throw fileError("EBADF", "write");
    this.#begin(owner, "write", path, true);
    const result = write();
    this.#journal.wrote(this.#run.at, inode);
    this.#lastChanges.set(inode, { call: "write", at: this.#run.at });
    if (syncs) this.#journal.sync(inode);
    return result;
  }

  truncate({ owner, path, inode, fd }: OpenFile, size: number): void {
    if (inode === null) throw fileError("EBADF", "ftruncate");
    this.#begin(owner, "ftruncate", path, false);
    this.overlay.volume.ftruncateSync(fd, size);
    this.#truncated(inode, size);
  }

  sync({ owner, path, inode }: OpenFile): void {
    this.#begin(owner, "fsync", path, false);
    this.#journal.sync(inode);
  }

  close(fd: number): void {
    const file = this.#open.get(fd);
    this.#open.delete(fd);
    if (file === undefined) return;
    outside(() => file.on.closeSync(file.fd));
    if (file.replaces) this.#allocate(file.inode);
  }

  /** The open files that a process has emptied, and not yet written. */
  emptiedBy(owner: Process): string[] {
    return [...this.#open.values()]
      .filter((file) => file.owner === owner && file.replaces && file.inode?.read().length === 0)
      .map(({ path }) => path);
  }

  /** Closes the files of a process that has ended, or all. */
  closeAll(owner?: Process): void {
    for (const [fd, file] of this.#open) if (file.owner === (owner ?? file.owner)) this.close(fd);
  }

  /** Calls `change`, which adds, moves or removes names at and below some paths of the volume, or adds directories above them. */
  changeNames<T>(owner: Process, syscall: string, paths: readonly string[], change: () => T): T {
    const { overlay } = this;
    this.#begin(owner, syscall, paths.at(-1) ?? "", !/^(?:unlink|rm|rmdir|rename)$/.test(syscall));
    const roots = paths.map((path) => highestMissing(overlay.volume, path));
    const list = () => new Map(roots.flatMap((root) => [...overlay.tree(root)]));
    const before = list();
    const result = change();
    const names = new Map<string, Entry | null>([...before.keys()].map((path) => [path, null]));
    for (const [path, entry] of list()) {
      names.set(path, entry);
      const old = before.get(path);
      if (entry.kind === "file" && old?.kind === "file" && old.inode !== entry.inode)
        this.#allocate(entry.inode);
    }
    this.#journal.add(this.#run.at, { kind: "names", names });
    for (const [path, entry] of names) {
      this.#lastChanges.set(path, { call: syscall, at: this.#run.at });
      if (entry?.kind === "file") this.#lastChanges.delete(entry.inode);
    }
    return result;
  }

  /**
   * The host goes down. Returns the files that are not as their programs left them.
   *
   * @param losesPpm - the probability that changes which were not synced are at risk; 0 for an orderly shutdown
   */
  shutDown(losesPpm: number): Loss[] {
    if (this.#hasLostPower) return [];
    const isOrderly = losesPpm < CERTAIN_PPM && !chance(this.#random, losesPpm);
    const seen = new Map(this.#overlay.tree("/"));
    const journal = this.#journal;
    journal.advance(isOrderly ? Number.POSITIVE_INFINITY : this.#run.at);
    const begun = journal.losePower(this.#random);
    // The processes end later, and must not close their files in order.
    for (const [fd, { on }] of this.#open) if (on !== fs) this.#open.delete(fd);
    this.#hasLostPower = !isOrderly;
    return [...new Set([...seen.keys(), ...journal.names.keys()])].flatMap((path) => {
      const entry = seen.get(path);
      const how = lossOf(entry, journal.names.get(path), begun);
      const ofData = entry?.kind === "file" ? this.#lastChanges.get(entry.inode) : undefined;
      return how === null ? [] : { path, how, last: ofData ?? this.#lastChanges.get(path) };
    });
  }

  #add(file: OpenFile): number {
    this.#open.set(this.#descriptors, file);
    return this.#descriptors++;
  }

  #truncated(inode: Inode, size: number): void {
    this.#journal.add(this.#run.at, { kind: "truncate", inode, size });
    this.#lastChanges.set(inode, { call: "truncation", at: this.#run.at });
  }

  #allocate(inode: Inode | null): void {
    if (inode !== null)
      this.#journal.add(this.#run.at, { kind: "allocate", inode, data: inode.read() });
  }

  /** @throws the error of a disk that is broken, or full if the call needs space */
  #begin({ host, unit }: Process, syscall: string, path: string, needsSpace: boolean): void {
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
    this.#journal.advance(this.#run.at);
  }
}

/** The first directory on the way to a path that does not exist, or else the path. */
export function highestMissing(volume: Volume, path: string): string {
  return volume.existsSync(dirname(path)) ? path : highestMissing(volume, dirname(path));
}

/** @param begun - the files that got some of their new data */
function lossOf(
  seen: Entry | undefined,
  kept: Entry | undefined,
  begun: ReadonlySet<Inode>,
): Loss["how"] | null {
  if (kept?.kind !== "file") return seen?.kind === "file" ? "missing" : null;
  if (seen?.kind !== "file") return "returned";
  const [written, { durable }] = [seen.inode.read(), kept.inode];
  if (areEqual(durable, written)) return null;
  if (durable.length === 0) return "empty";
  return seen.inode === kept.inode && begun.has(kept.inode) ? "torn" : "older";
}
