import fs from "node:fs";
import { outside } from "../../runtime/index.js";
import { callNumber, fail, PAGE_BYTES, setWord, textOfName, wordAt } from "../abi/index.js";
import { realCall, SCRATCH_BYTES, scratch } from "./libc.js";

const [READ, WRITE] = [callNumber("process_vm_readv"), callNumber("process_vm_writev")];
/** The parts of the scratch memory: two `iovec`, and the data. */
const [LOCAL, REMOTE, DATA] = [0, 16, 32];
/** Most paths are shorter. */
const TEXT_PIECE_BYTES = 256;

const MAP_LINES = {
  all: /^(\w{1,12})-(\w+) (\S+) (\w+) (\S+ \d+) *(.*)$/gm,
  shared: /^(\w{1,12})-(\w+) (...s) (\w+) (\S+ \d+) *(.*)$/gm,
} as const;

/** A line of /proc/PID/maps. */
export interface Area {
  readonly from: number;
  readonly to: number;
  /** Such as `r-xp`. */
  readonly permissions: string;
  readonly offset: number;
  /** Its device and inode, which differ from run to run. */
  readonly identity: string;
  readonly name: string;
}

/** The memory of a stopped thread. A wrong address ends the present call with EFAULT. */
export class Memory {
  constructor(private readonly tid: number) {}

  read(at: number, size: number): Buffer {
    if (size < 0) fail("EINVAL");
    const bytes = Buffer.allocUnsafe(size);
    for (let done = 0; done < size;) {
      const count = this.#transfer(READ, at + done, size - done);
      done += scratch.bytes.copy(bytes, done, DATA, DATA + count);
    }
    return bytes;
  }

  write(at: number, bytes: Buffer): void {
    for (let done = 0; done < bytes.length;)
      done += this.#transfer(WRITE, at + done, bytes.copy(scratch.bytes, DATA, done));
  }

  /** Writes a result, unless the caller has passed NULL for it. */
  offer(at: number, bytes: Buffer): void {
    if (at !== 0) this.write(at, bytes);
  }

  word(at: number): number {
    return wordAt(this.read(at, 8), 0);
  }

  int(at: number): number {
    return this.read(at, 4).readInt32LE();
  }

  text(at: number): string {
    return textOfName(this.bytesOfText(at));
  }

  /** Without the zero at its end. */
  bytesOfText(at: number): Buffer {
    const pieces: Buffer[] = [];
    for (let from = at; ;) {
      const piece = this.read(
        from,
        Math.min(TEXT_PIECE_BYTES, PAGE_BYTES - (from & (PAGE_BYTES - 1))),
      );
      const end = piece.indexOf(0);
      pieces.push(end < 0 ? piece : piece.subarray(0, end));
      if (end >= 0) return Buffer.concat(pieces);
      from += piece.length;
    }
  }

  /** Linux keeps the mappings, because most changes of them don't stop. */
  areas(kind: keyof typeof MAP_LINES = "all"): Area[] {
    const lines = this.#proc("maps").matchAll(MAP_LINES[kind]);
    return [...lines].map(([, from, to, permissions = "", offset, identity = "", name = ""]) => ({
      from: Number(`0x${from}`),
      to: Number(`0x${to}`),
      permissions,
      offset: Number(`0x${offset}`),
      identity,
      name,
    }));
  }

  /** Returns those of the files that it does not map. That is much faster than `areas`. */
  unmapped(names: readonly string[]): readonly string[] {
    const maps = names.length === 0 ? "" : this.#proc("maps");
    return names.filter((name) => !maps.includes(name));
  }

  /** @param counting - `share` divides each page among the processes that have it, which is much slower */
  residentBytes(counting: "whole" | "share"): number {
    if (counting === "whole") return Number(this.#proc("statm").split(" ")[1]) * PAGE_BYTES;
    return Number(/^Pss: +(\d+)/m.exec(this.#proc("smaps_rollup"))?.[1] ?? 0) * 1024;
  }

  #proc(file: string): string {
    return outside(() => fs.readFileSync(`/proc/${this.tid}/${file}`, "utf8"));
  }

  #transfer(call: number, at: number, wanted: number): number {
    const size = Math.min(wanted, SCRATCH_BYTES - DATA);
    setWord(scratch.bytes, LOCAL, scratch.at + DATA);
    setWord(scratch.bytes, LOCAL + 8, size);
    setWord(scratch.bytes, REMOTE, at);
    setWord(scratch.bytes, REMOTE + 8, size);
    const count = realCall(call, this.tid, scratch.at + LOCAL, 1, scratch.at + REMOTE, 1);
    return count > 0 ? count : fail("EFAULT");
  }
}
