import { StringDecoder } from "node:string_decoder";
import { type Encoding, textOfBytes } from "../../../../core/text/words/index.js";
import { copied } from "../series.js";

/** Longer lines are cut. The first may be a whole list of events in JSON. */
const LINE_MAX = 1_000_000;
const FIRST_LINE_MAX = 30_000_000;
/** So much of an unfinished line is offered as a part. */
const PART = 60_000;

/** Whether a file that begins with these bytes is no text. */
export function isBinary(head: Buffer): boolean {
  // A power cut leaves a run of NULs in a log, and so does logrotate's copytruncate.
  const text = textOfBytes(head.subarray(0, 4_096)).replace(/\0{16,}/g, "");
  // biome-ignore lint/suspicious/noControlCharactersInRegex: they show that it is no text
  const strange = text.match(/[\0-\x08\x0e-\x1a\ufffd]/g)?.length ?? 0;
  return strange > 8 && strange > text.length / 8;
}

/** Decodes a stream piece by piece. `StringDecoder` is several times faster on ASCII, which most logs are. */
function decoderOf(encoding: Encoding): Pick<StringDecoder, "write" | "end"> {
  if (encoding === "utf-8") return new StringDecoder();
  const decoder = new TextDecoder(encoding);
  return {
    write: (bytes: Buffer) => decoder.decode(bytes, { stream: true }),
    end: () => decoder.decode(),
  };
}

/** Splits bytes into lines, whatever their ends. */
export class LineSplitter {
  readonly #decoder: ReturnType<typeof decoderOf>;
  readonly #line: (text: string) => void;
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
    this.#decoder = decoderOf(encoding);
    this.#line = line;
  }

  push(bytes: Buffer): void {
    const text = this.#decoder.write(bytes);
    this.#end ??= !text.includes("\n") && /\r./.test(text) ? "\r" : "\n";
    let from = 0;
    for (let to = text.indexOf(this.#end); to >= 0; to = text.indexOf(this.#end, from)) {
      const line = text.slice(from, to);
      // A slice would keep the whole block alive for as long as the reader remembers this line.
      this.#emit(from === 0 ? this.#rest + line : copied(line));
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
}
