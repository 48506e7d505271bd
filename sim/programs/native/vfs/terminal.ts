/** The streams of a visitor, with the part of the line discipline that shells and REPLs need. See termios(3). */

import type { TerminalSize } from "../../../simulation/index.js";
import { ints, NO_BYTES, O, POLL, S, SIG, shorts } from "../abi/index.js";
import { Description, type Thread } from "../kernel/index.js";

const TC = { GETS: 0x5401, SETS: 0x5402, SETSW: 0x5403, SETSF: 0x5404 } as const;
const TIOC = { GPGRP: 0x540f, SPGRP: 0x5410, GWINSZ: 0x5413, SWINSZ: 0x5414 } as const;
/** `tcdrain`, `tcflow` and `tcflush` have nothing to do here. */
const IDLE_REQUESTS: readonly number[] = [0x5409, 0x540a, 0x540b, TIOC.SWINSZ];
/** The kernel's `struct termios` after `stty sane`. */
const SANE = "0005000005000000bf0000003b8a000000031c7f150400010011131a00120f1716000000";
const OFFSET = { iflag: 0, lflag: 12 } as const;
const ICRNL = 0x100;
const LFLAG = { ISIG: 1, ICANON: 2, ECHO: 8 } as const;
const KEY = { interrupt: "\x03", end: "\x04", suspend: "\x1a" } as const;
/** What each key takes from the end of the line. */
const ERASES: Readonly<Record<string, RegExp>> = {
  "\x7f": /.$/u,
  "\x15": /.*$/,
  "\x17": /\S*\s*$/,
};
/** A writer waits once so much output has not been taken. */
const UNSHOWN_BYTES_MAX = 1 << 20;

type Show = (stream: "out" | "err", bytes: Buffer) => void;

/** Standard input. With a size it is a terminal and the output too, and without one it is a pipe. */
export class Terminal extends Description {
  override readonly isOfHost = true;
  override mode: number;
  /** The foreground process group. */
  group = 0;
  /** Sends a signal to that group. */
  signal: (signal: number) => void = () => {};
  readonly streams: readonly Description[];
  /** One read takes from one of these. An empty one is Ctrl-D. */
  readonly #ready: Buffer[] = [];
  #line = "";
  #hasEnded = false;
  #unshownBytes = 0;
  #termios: Buffer = Buffer.from(SANE, "hex");

  constructor(
    private size: TerminalSize | null,
    private readonly show: Show,
  ) {
    super();
    this.mode = size === null ? S.IFIFO | 0o600 : S.IFCHR | 0o620;
    this.streams =
      size === null
        ? [this, new OutputPipe(this, "out"), new OutputPipe(this, "err")]
        : [this, this, this];
  }

  get isTerminal(): boolean {
    return this.size !== null;
  }

  get isFull(): boolean {
    return this.#unshownBytes >= UNSHOWN_BYTES_MAX;
  }

  override get unreadBytes(): number {
    return this.#ready.reduce((sum, { length }) => sum + length, 0);
  }

  /** The user has got all output so far, and the window has this size now. */
  refresh(size: TerminalSize | null): void {
    if (this.isFull) for (const stream of this.streams) stream.changed();
    this.#unshownBytes = 0;
    if (size?.rows !== this.size?.rows || size?.columns !== this.size?.columns)
      this.signal(SIG.SIGWINCH);
    this.size = size;
  }

  /** @param bytes - null at the end of the input */
  type(bytes: Buffer | null): void {
    if (bytes === null) this.#hasEnded = true;
    else if (!this.isTerminal) this.#ready.push(bytes);
    else for (const key of bytes.toString()) this.#press(key);
    this.changed();
  }

  #has(flag: number): boolean {
    return (this.#termios.readUInt32LE(OFFSET.lflag) & flag) !== 0;
  }

  #echo(text: string): void {
    if (this.#has(LFLAG.ECHO)) this.show("out", Buffer.from(text));
  }

  #submit(): void {
    this.#ready.push(Buffer.from(this.#line));
    this.#line = "";
  }

  #press(given: string): void {
    const key = given === "\r" && this.#termios.readUInt32LE(OFFSET.iflag) & ICRNL ? "\n" : given;
    // No simulated process can be stopped.
    if (this.#has(LFLAG.ISIG) && key === KEY.suspend) return;
    const erased = ERASES[key]?.exec(this.#line)?.[0];
    if (this.#has(LFLAG.ISIG) && key === KEY.interrupt) {
      this.#line = "";
      this.#ready.length = 0;
      this.#echo("^C");
      this.signal(SIG.SIGINT);
    } else if (this.#has(LFLAG.ICANON) && key === KEY.end) this.#submit();
    else if (this.#has(LFLAG.ICANON) && key in ERASES) {
      this.#line = this.#line.slice(0, this.#line.length - (erased?.length ?? 0));
      this.#echo("\b \b".repeat([...(erased ?? "")].length));
    } else {
      this.#line += key;
      this.#echo(key);
      if (key === "\n" || !this.#has(LFLAG.ICANON)) this.#submit();
    }
  }

  override poll(): number {
    const isReadable = this.#ready.length > 0 || this.#hasEnded;
    return (isReadable ? POLL.IN : 0) | (this.isFull ? 0 : POLL.OUT);
  }

  override read(size: number): Buffer | null {
    // Without lines, the bytes of an arrow key must come together.
    if (this.#ready.length > 1 && !this.#has(LFLAG.ICANON))
      this.#ready.push(Buffer.concat(this.#ready.splice(0)));
    const first = this.#ready.shift();
    if (first === undefined) return this.#hasEnded ? NO_BYTES : null;
    if (first.length > size) this.#ready.unshift(first.subarray(size));
    return first.subarray(0, size);
  }

  override write(bytes: Buffer, stream: "out" | "err" = "out"): number | null {
    if (this.isFull) return null;
    this.#unshownBytes += bytes.length;
    this.show(stream, bytes);
    return bytes.length;
  }

  /** Serves an `ioctl`. Returns false if it is not one of terminals. */
  control({ memory }: Thread, request: number, at: number): boolean {
    if (this.size === null) return false;
    if (request === TC.GETS) memory.write(at, this.#termios);
    else if (request === TC.SETS || request === TC.SETSW || request === TC.SETSF) {
      this.#termios = Buffer.from(memory.read(at, this.#termios.length));
      if (!this.#has(LFLAG.ICANON) && this.#line !== "") this.#submit();
    } else if (request === TIOC.GWINSZ)
      memory.write(at, shorts(this.size.rows, this.size.columns, 0, 0));
    else if (request === TIOC.GPGRP) memory.write(at, ints(this.group));
    else if (request === TIOC.SPGRP) this.group = memory.int(at);
    else return IDLE_REQUESTS.includes(request);
    return true;
  }
}

/** Without a terminal, output and errors stay apart. */
class OutputPipe extends Description {
  override readonly isOfHost = true;
  override mode = S.IFIFO | 0o600;
  override flags: number = O.WRONLY;

  constructor(
    private readonly terminal: Terminal,
    private readonly stream: "out" | "err",
  ) {
    super();
  }

  override poll(): number {
    return this.terminal.poll() & POLL.OUT;
  }

  override write(bytes: Buffer): number | null {
    return this.terminal.write(bytes, this.stream);
  }
}
