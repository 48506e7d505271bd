import { StringDecoder } from "node:string_decoder";

/** Longer lines are cut. The first may be a whole list of events in JSON. */
const LINE_MAX = 1_000_000;
const FIRST_LINE_MAX = 30_000_000;
/** So much of an unfinished line is offered as a part. */
const PART = 60_000;

type Encoding = "utf8" | "latin1" | "utf16le" | "utf16be";

/** The encoding of a file by its first bytes; null if it is no text. */
export function encodingOf(head: Buffer): Encoding | null {
  const start = head.toString("hex", 0, 2);
  if (start === "fffe" || isWide(head, 1)) return "utf16le";
  if (start === "feff" || isWide(head, 0)) return "utf16be";
  // A power cut leaves a run of NULs in a log, and so does logrotate's copytruncate.
  const text = head.toString("utf8", 0, 4_096).replace(/\0{16,}/g, "");
  // biome-ignore lint/suspicious/noControlCharactersInRegex: they show that it is no text
  const strange = text.match(/[\0-\x08\x0e-\x1a\ufffd]/g)?.length ?? 0;
  if (strange > 8 && strange > text.length / 8) return null;
  const isLatin = text.slice(0, -1).includes("\ufffd") && !/[\x80-\ufffc]/.test(text);
  return isLatin ? "latin1" : "utf8";
}

/** Whether every other byte is 0: UTF-16 without its mark. */
function isWide(bytes: Buffer, from: 0 | 1): boolean {
  if (bytes.length < 8) return false;
  for (let i = from; i < 8; i += 2) if (bytes[i] !== 0 || bytes[i ^ 1] === 0) return false;
  return true;
}

/** Splits bytes into lines, whatever their ends. */
export class LineSplitter {
  readonly #decoder: StringDecoder;
  readonly #isSwapped: boolean;
  readonly #line: (text: string) => void;
  #odd = Buffer.alloc(0);
  #end: "\n" | "\r" | null = null;
  #rest = "";
  #max = FIRST_LINE_MAX;
  /** Whether the present line is not wanted in parts. */
  #isHeld = false;

  constructor(
    encoding: Encoding,
    line: (text: string) => void,
    private readonly takesPart?: (text: string) => boolean,
  ) {
    this.#isSwapped = encoding === "utf16be";
    this.#decoder = new StringDecoder(encoding === "utf16be" ? "utf16le" : encoding);
    this.#line = line;
  }

  push(bytes: Buffer): void {
    const text = this.#decoder.write(this.#isSwapped ? this.#swapped(bytes) : bytes);
    this.#end ??= !text.includes("\n") && /\r./.test(text) ? "\r" : "\n";
    let from = 0;
    for (let to = text.indexOf(this.#end); to >= 0; to = text.indexOf(this.#end, from)) {
      const line = text.slice(from, to);
      this.#emit(from === 0 ? this.#rest + line : line);
      from = to + 1;
    }
    if (from > 0) this.#rest = text.slice(from);
    else if (this.#rest.length < this.#max)
      this.#rest += this.#rest === "" ? text.replace(/^\0+/, "") : text;
    if (from > 0) this.#isHeld = false;
    if (this.#rest.length < PART || this.#isHeld) return;
    if (this.takesPart?.(this.#rest)) this.#rest = "";
    else this.#isHeld = true;
  }

  end(): void {
    const rest = this.#rest + this.#decoder.end();
    if (rest !== "") this.#emit(rest);
  }

  #emit(line: string): void {
    this.#max = LINE_MAX;
    this.#line(line.charCodeAt(line.length - 1) === 13 ? line.slice(0, -1) : line);
  }

  #swapped(bytes: Buffer): Buffer {
    const all = Buffer.concat([this.#odd, bytes]);
    this.#odd = all.subarray(all.length & ~1);
    return all.subarray(0, all.length & ~1).swap16();
  }
}
