import { basename } from "node:path";
import type { Holding, TraceNote } from "../../../core/view/index.js";
import { NO_SITE, OVERLAP_BYTES, type Site, type Tap, tellingFrames } from "../runtime/index.js";
import type { Content } from "./content.js";
import type { FileData } from "./file-data.js";
import type { FileNode } from "./file-node.js";
import type { Overlay } from "./overlay.js";
import type { Range } from "./pages.js";
import { isScratch } from "./scratch.js";

/** A file that has got the followed value. */
interface Copy {
  /** Where it was last found; -1 if it is gone. */
  offset: number;
  /** Of the write that has put it there. Null until that call is noted. */
  site: Site | null;
  isSynced: boolean;
  /** Why the latest sync of its file has not covered it. */
  missed?: "made during a sync" | "outside the synced range";
}

/** Notes the file calls of one host, and what each does to the followed value. It searches only what has changed. */
export class DiskTap {
  readonly #watched = new WeakSet<FileData>();
  readonly #names = new WeakMap<
    FileNode,
    { readonly name: string; readonly call: string; readonly site: Site }
  >();
  readonly #copies = new Map<FileNode, Copy>();
  #holders: FileNode[] = [];
  #holding: Holding = "gone";
  #files = "";

  constructor(
    private readonly tap: Tap,
    private readonly host: string,
    private readonly overlay: Overlay,
  ) {}

  /** Call it before a file can change, also through a mapping. */
  watch(node: FileNode, path: string): void {
    const { data } = node;
    if (data === null || this.#watched.has(data) || isScratch(path)) return;
    if (!this.#names.has(node)) this.named(node, path, "open", NO_SITE);
    this.#watched.add(data);
    data.watchers.add((from, to) => this.#changed(node, data, from, to));
  }

  named(node: FileNode, path: string, call: string, site: Site): void {
    this.#names.set(node, { name: basename(path), call, site });
  }

  /** Call it after each call that changes or syncs. */
  called(call: string, path: string, site: Site): void {
    const holders = [...this.#copies].filter(([{ nlink }, { offset }]) => nlink > 0 && offset >= 0);
    for (const [, copy] of holders) copy.site ??= site;
    const nodes = holders.map(([node]) => node);
    const stays =
      this.#holding === "durable" && this.#holders.every((node) => nodes.includes(node));
    for (const [{ data }, copy] of stays ? [] : holders)
      copy.isSynced = data !== null && this.#isAt(data.durable, copy.offset);
    const synced = holders.flatMap(([node, { isSynced }]) => (isSynced ? node : []));
    const isDurable =
      stays ||
      (synced.length > 0 &&
        this.overlay
          .durableTree()
          .values()
          .some((node) => synced.includes(node)));
    this.tap.add({
      kind: "file",
      host: this.host,
      text: `${call} ${basename(path)}`,
      frames: tellingFrames(site),
      ...this.#hold(nodes, isDurable),
    });
  }

  /** Call it after a sync of a file's range, before `called`. */
  synced(node: FileNode, [from, to]: Range): void {
    const copy = this.#copies.get(node);
    if (copy === undefined || node.data === null || this.#isAt(node.data.durable, copy.offset))
      return;
    const isInRange = copy.offset >= from && copy.offset < to;
    // Later syncs of other ranges say nothing new.
    if (isInRange) copy.missed = "made during a sync";
    else copy.missed ??= "outside the synced range";
  }

  /** Call it after a container's files were detached, which no call of a program does. */
  removedContainer(): void {
    const left = new Set([...this.overlay.tree()].map(([, node]) => node));
    for (const node of this.#copies.keys()) if (!left.has(node)) this.#copies.delete(node);
    const change = this.#hold(
      this.#holders.filter((node) => left.has(node)),
      this.#holding === "durable",
    );
    const text = `the container on ${this.host} was removed with it, because it was on no named volume`;
    if (change.holding) this.tap.add({ kind: "event", host: this.host, text, ...change });
  }

  /** Call it after a fault has damaged a file. */
  damaged(node: FileNode): void {
    const isLost = (this.#copies.get(node)?.offset ?? -1) < 0;
    const left = this.#holders.filter((each) => each !== node || !isLost);
    const change = this.#hold(left, this.#holding === "durable");
    const text = `the damage of ${this.#names.get(node)?.name} on ${this.host} destroyed it`;
    if (change.holding) this.tap.add({ kind: "event", host: this.host, text, ...change });
  }

  /** @param kept - the files that have survived, by path */
  wentDown(kept: ReadonlyMap<string, FileNode>): void {
    const [lost] = [...this.#copies].filter(([{ nlink }, { offset }]) => nlink > 0 && offset >= 0);
    const unsynced = lost && this.#unsynced(...lost);
    const left = [...kept].flatMap(([path, node]) => {
      const copy = this.#copies.get(node);
      if (copy === undefined || node.data === null) return [];
      this.named(node, path, "open", NO_SITE);
      return [
        [
          node,
          {
            site: copy.site,
            isSynced: copy.isSynced,
            offset: this.#find(node.data.durable),
          },
        ] as const,
      ];
    });
    this.#copies.clear();
    for (const [node, copy] of left) if (copy.offset >= 0) this.#copies.set(node, copy);
    const change = this.#hold([...this.#copies.keys()], true);
    if (unsynced && this.#holding === "gone")
      this.tap.add({
        kind: "power-loss",
        host: this.host,
        ...unsynced,
        holding: "gone",
        files: [],
      });
    else if (change.holding)
      this.tap.add({ kind: "file", host: this.host, text: "the kernel's writeback", ...change });
  }

  /** Call it after the power loss, which has taken either the data or the name. */
  #unsynced(
    node: FileNode,
    { isSynced, site, offset, missed }: Copy,
  ): Pick<TraceNote, "text" | "frames"> {
    const { name = "", call = "", site: ofName = NO_SITE } = this.#names.get(node) ?? {};
    // ext4 sends the data with a rename, and may still lose it.
    const hasData = isSynced && node.data !== null && this.#isAt(node.data.durable, offset);
    const why = missed === undefined ? "" : ` (${missed})`;
    return hasData && call !== "open"
      ? { text: `the folder after its ${call} to ${name}`, frames: tellingFrames(ofName) }
      : { text: `its write to ${name}${why}`, frames: tellingFrames(site ?? NO_SITE) };
  }

  /** Returns what has changed. */
  #hold(nodes: FileNode[], isDurable: boolean): Pick<TraceNote, "holding" | "files"> {
    const holding = nodes.length === 0 ? "gone" : isDurable ? "durable" : "written";
    const files = nodes.map((node) => this.#names.get(node)?.name ?? "");
    const isSame = holding === this.#holding && files.join() === this.#files;
    this.#holders = nodes;
    this.#holding = holding;
    this.#files = files.join();
    return isSame ? {} : { holding, files };
  }

  #changed(node: FileNode, { latest }: FileData, from: number, to: number): void {
    if (!this.tap.hasValue) return;
    const copy = this.#copies.get(node);
    if (copy !== undefined && copy.offset >= 0) {
      if (!this.#isAt(latest, copy.offset)) copy.offset = this.#find(latest);
      return;
    }
    const start = Math.max(0, from - OVERLAP_BYTES);
    const index = this.tap.find(latest.bytes(start, to + OVERLAP_BYTES));
    if (index >= 0) this.#copies.set(node, { offset: start + index, site: null, isSynced: false });
  }

  /** Where the value begins; -1 if it is not there. Some of its forms begin or end with zeros, which may be in a hole. */
  #find(content: Content): number {
    for (const [from, to] of content.extents()) {
      const start = Math.max(0, from - OVERLAP_BYTES);
      const end = Math.min(to + OVERLAP_BYTES, content.filledBytes);
      const index = this.tap.find(content.bytes(start, end));
      if (index >= 0) return start + index;
    }
    return -1;
  }

  #isAt(content: Content, offset: number): boolean {
    return offset >= 0 && this.tap.find(content.bytes(offset, offset + OVERLAP_BYTES)) === 0;
  }
}
