import fs from "node:fs";
import type { Image, Task, Thread } from "../kernel/index.js";
import type { Area } from "../trace/index.js";
import { Binary } from "./binary.js";
import { covers, tried, triedOnce } from "./lookup.js";
import { Reader } from "./reader.js";

const SAMPLE_BYTES = 1024;

/** Executable memory. */
interface Mapping extends Area {
  /** Null for code that was generated at run time. */
  binary(): Binary | null;
  /** Some of its code. `munmap` does not stop, so only this shows that another library has taken the place. */
  readonly sample: string | null;
}

/** By path, for all runs. */
const binaries = new Map<string, { readonly version: string; readonly binary: Binary }>();
const known = new WeakMap<Task, { readonly image: Image; readonly mappings: readonly Mapping[] }>();

function binaryOf({ kernel, real, task }: Thread, path: string): Binary | null {
  if (!path.startsWith("/")) return null;
  if (path.startsWith("/memfd:")) {
    // The executable may have been written in the simulation.
    const link = `/proc/${real.pid}/exe`;
    return fs.readlinkSync(link) === path ? new Binary(task.image.path, Reader.ofFile(link)) : null;
  }
  const { ino, size, ctimeMs } = fs.statSync(path);
  const name = kernel.container?.mappedNames.get(path) ?? path;
  const [version, cached] = [`${name} ${ino} ${size} ${ctimeMs}`, binaries.get(path)];
  if (cached?.version === version) return cached.binary;
  const binary = new Binary(name, Reader.ofFile(path));
  binaries.set(path, { version, binary });
  return binary;
}

/** Where a function begins in a real file. Null if no symbol says so. */
export const offsetOfFunction = (thread: Thread, path: string, symbol: string): number | null =>
  tried(() => binaryOf(thread, path)?.elf.offsetOfFunction(symbol)) ?? null;

/** Where some functions are in the memory of a thread, once for each mapped file whose symbols name them all. */
export function addressesOfFunctions<Name extends string>(
  thread: Thread,
  names: readonly Name[],
): Record<Name, number>[] {
  const found: Record<Name, number>[] = [];
  for (const area of thread.memory.areas()) {
    if (!area.permissions.includes("x")) continue;
    const elf = tried(() => binaryOf(thread, area.name))?.elf;
    const addresses = new Map<Name, number>();
    for (const name of names) {
      const offset = elf?.offsetOfFunction(name) ?? null;
      if (offset === null || !covers(area, area.from + offset - area.offset)) break;
      addresses.set(name, area.from + offset - area.offset);
    }
    if (addresses.size === names.length)
      found.push(Object.fromEntries(addresses) as Record<Name, number>);
  }
  return found;
}

/** Which file has the code at an address, during one stop of a thread. Asking Linux costs more than a whole stack, so it is rarely done. */
export class CodeMap {
  #mappings: readonly Mapping[];
  #checked = new Set<Mapping>();

  constructor(private readonly thread: Thread) {
    const last = known.get(thread.task);
    this.#mappings = last?.image === thread.task.image ? last.mappings : [];
  }

  at(address: number): Mapping | undefined {
    const mapping = this.#mappings.find((each) => covers(each, address));
    if (mapping && (this.#checked.has(mapping) || mapping.sample === this.#sampleOf(mapping))) {
      this.#checked.add(mapping);
      return mapping;
    }
    this.#refresh();
    return this.#mappings.find((each) => covers(each, address));
  }

  #sampleOf({ from, name }: Area): string | null {
    if (!name.startsWith("/")) return null;
    return tried(() => this.thread.memory.read(from, SAMPLE_BYTES).toString("latin1"));
  }

  #refresh(): void {
    const { thread } = this;
    this.#mappings = thread.memory
      .areas()
      .filter(({ permissions }) => permissions.includes("x"))
      .map((area) => ({
        ...area,
        sample: this.#sampleOf(area),
        binary: triedOnce(() => binaryOf(thread, area.name)),
      }));
    this.#checked = new Set(this.#mappings);
    known.set(thread.task, { image: thread.task.image, mappings: this.#mappings });
  }
}
