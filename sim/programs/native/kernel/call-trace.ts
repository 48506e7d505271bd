import fs from "node:fs";
import { getSystemErrorName } from "node:util";
import { type CallHashes, outside } from "../../runtime/index.js";
import { R } from "../trace/index.js";
import type { Kind } from "./call.js";
import type { Thread } from "./state.js";

/** A file that gets a line for each call. */
const FILE = process.env.ORRERY_NATIVE_TRACE;
const QUOTED_BYTES = 60;
const FNV = { basis: 0x811c9dc5, prime: 0x01000193 } as const;

let fd: number | undefined;

/** Hashes the calls of a line, with their times, threads, arguments and data, in the runs that a check compares. */
export class CallTrace {
  #hash: number = FNV.basis;
  #shown: string[] = [];

  /** @param hashes - null unless this run is compared */
  constructor(private readonly hashes: CallHashes | null) {}

  add(argument: string | Buffer): void {
    if (FILE && typeof argument !== "string")
      this.#shown.push(JSON.stringify(argument.toString("latin1", 0, QUOTED_BYTES)));
    if (this.hashes === null) return;
    const bytes = typeof argument === "string" ? Buffer.from(argument) : argument;
    let hash = this.#hash;
    for (let i = 0; i < bytes.length; i++) hash = Math.imul(hash ^ (bytes[i] as number), FNV.prime);
    this.#hash = hash;
  }

  /** Call it before a call is served, while the memory that its arguments point at still exists. */
  begins(
    thread: Thread,
    name: string,
    parameters: readonly Kind<unknown>[],
    given: readonly number[],
  ): void {
    if (!FILE) return;
    const shown = parameters.map((kind, i) => kind.show(given[i] as number, thread));
    this.#shown = [`${name}(${shown.join(", ")})`];
  }

  /** Call it after the first step of a call, which has read its data. */
  began(thread: Thread, name: string, given: readonly number[]): void {
    const { id, kernel } = thread;
    if (FILE) write(thread, this.#shown.splice(0).join(" "));
    if (this.hashes === null) return;
    for (const value of [id, kernel.now, thread.real.get(R.pc), ...given])
      this.#hash = Math.imul(this.#hash ^ value, FNV.prime);
    this.hashes.add(this.#hash, kernel.owner, name);
  }

  returned(thread: Thread, result: number | string): void {
    if (!FILE) return;
    const isError = typeof result === "number" && result < 0;
    write(thread, `  = ${isError ? getSystemErrorName(result) : result}`);
  }
}

function write({ id, kernel }: Thread, text: string): void {
  outside(() => {
    fd ??= fs.openSync(String(FILE), "a");
    fs.writeSync(fd, `${kernel.owner.host} ${kernel.owner.run.at} ${id} ${text}\n`);
  });
}
