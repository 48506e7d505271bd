import type { Micros } from "../../../core/kernel/index.js";
import type { Site } from "../runtime/index.js";
import type { FileData } from "./file-data.js";

export interface LastChange {
  readonly call: string;
  readonly at: Micros;
  readonly site: Site;
  /** The first rename or removal after a write. The missing sync mostly belongs just before it. */
  next?: LastChange;
}

/** The last change of each name and of each file's data, for the report of a loss. It keeps no removed file in memory. */
export class LastChanges {
  readonly #ofNames = new Map<string, LastChange>();
  readonly #ofData = new WeakMap<FileData, LastChange>();
  /** The writes that have no `next` yet. */
  readonly #writes = new Set<LastChange>();

  /** A change of a file's name replaces that of its data, so call `forget` too. */
  named(path: string, change: LastChange): void {
    this.#ofNames.set(path, change);
  }

  changed(data: FileData, change: LastChange): void {
    const old = this.#ofData.get(data);
    if (old !== undefined) this.#writes.delete(old);
    this.#ofData.set(data, change);
    if (change.call === "write") this.#writes.add(change);
  }

  forget(data: FileData): void {
    this.#ofData.delete(data);
  }

  /** Notes a rename or removal for all writes before it. */
  followWrites(next: LastChange): void {
    for (const write of this.#writes) write.next = next;
    this.#writes.clear();
  }

  of(path: string, data: FileData | null | undefined): LastChange | undefined {
    return (data && this.#ofData.get(data)) ?? this.#ofNames.get(path);
  }
}
