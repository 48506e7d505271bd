import fs from "node:fs";
import { type CallHashes, outside } from "../../runtime/index.js";
import { R } from "../trace/index.js";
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
    if (FILE)
      this.#shown.push(
        JSON.stringify(
          typeof argument === "string" ? argument : argument.toString("latin1", 0, QUOTED_BYTES),
        ),
      );
    if (this.hashes === null) return;
    const bytes = typeof argument === "string" ? Buffer.from(argument) : argument;
    let hash = this.#hash;
    for (let i = 0; i < bytes.length; i++) hash = Math.imul(hash ^ (bytes[i] as number), FNV.prime);
    this.#hash = hash;
  }

  /** Call it after the first step of a call, which has read its data. */
  began(thread: Thread, name: string, given: readonly number[]): void {
    const { id, kernel } = thread;
    if (FILE)
      write(
        thread,
        `${name}(${given.map((value) => value.toString(16)).join(", ")}) ${this.#shown.splice(0).join(" ")}`,
      );
    if (this.hashes === null) return;
    for (const value of [id, kernel.now, thread.real.get(R.rip), ...given])
      this.#hash = Math.imul(this.#hash ^ value, FNV.prime);
    this.hashes.add(this.#hash, kernel.owner, name);
  }

  returned(thread: Thread, result: number | string): void {
    if (FILE) write(thread, `  = ${result}`);
  }
}

function write({ id, kernel }: Thread, text: string): void {
  outside(() => {
    fd ??= fs.openSync(String(FILE), "a");
    fs.writeSync(fd, `${kernel.owner.host} ${kernel.owner.run.at} ${id} ${text}\n`);
  });
}
