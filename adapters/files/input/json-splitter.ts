/** Splits JSON of any size and layout into its documents and the items of their lists, as Kubernetes writes them. */

import { parseJson } from "../../../core/kernel/index.js";

/** Most bytes of one item. etcd stores no object above 1.5 MB. */
const ITEM_BYTES_MAX = 32_000_000;

/** `kubectl cluster-info dump` prints the log of each container between the lists, and this after it. */
const END_OF_LOG = Buffer.from("END logs for container");

const [QUOTE, BACKSLASH, NEWLINE, SPACE, COMMA, EQUALS] = [0x22, 0x5c, 0x0a, 0x20, 0x2c, 0x3d];
const RETURN = 0x0d;
const INDENT_MAX = 16;

/** V8 keeps longer strings in a space that is slower to allocate. */
const BATCH_BYTES = 100_000;

const [OPEN_MAP, CLOSE_MAP, OPEN_LIST, CLOSE_LIST] = [0x7b, 0x7d, 0x5b, 0x5d];

/** The text of an item or document, with the place where it begins. */
export interface JsonPiece {
  readonly text: string;
  readonly line: number;
  readonly column: number;
  /** Undefined if the text is no valid JSON. */
  readonly value: unknown;
}

export interface JsonSink {
  /** True if the rest of the input is of no use. Otherwise the splitter goes on after a mistake. */
  readonly isDone: boolean;
  /** @param kind - of its list, if that comes before the items */
  item(piece: JsonPiece, kind: string): void;
  /** Follows its items, and lacks them. */
  document(piece: JsonPiece): void;
  /** @param lost - the item or document that it has cost, or null for other text between documents */
  mistake(place: Place, found: string, expected: string, lost: JsonPiece | null): void;
}

type Place = Pick<JsonPiece, "line" | "column">;

const BEFORE_ITEMS = /"[iI]tems"\s*:\s*\[$/;

/** Where the reader is: between documents, in one, between its items, in an item, in a log, or in a line that it skips. */
type State = "top" | "document" | "list" | "item" | "log" | "line";

/** Has only a few items in memory at a time. */
export class JsonSplitter {
  #state: State = "top";
  #depth = 0;
  #isInString = false;
  #isEscaped = false;
  #line: number;
  /** The bytes of the item or document since `#start`. */
  #held: Uint8Array[] = [];
  #heldBytes = 0;
  #start: Place = { line: 1, column: 1 };
  /** Offsets in the whole input, of the present part and the present line. */
  #offset = 0;
  #lineStart = 0;
  /** The document up to the `[` of its items; "" until then. */
  #head = "";
  #kind = "";
  #matched = 0;
  /** Whether the last thing read is a `[` outside of documents. */
  #followsBracket = false;
  /** The offset of the last part in which `#readIndented` has failed. */
  #failedAt = -1;

  /** @param line - the number of the first one */
  constructor(
    private readonly sink: JsonSink,
    line: number = 1,
  ) {
    this.#line = line;
  }

  read(part: Uint8Array): void {
    const hasMark = this.#offset === 0 && part[0] === 0xef;
    for (let at = hasMark ? 3 : 0; at < part.length && !this.sink.isDone;) {
      const end =
        this.#state === "item" && this.#held.length === 0 ? this.#readIndented(part, at) : 0;
      const isInValue = this.#state === "document" || this.#state === "item";
      at = end || (isInValue ? this.#readValue(part, at) : this.#readBetween(part, at));
    }
    this.#offset += part.length;
  }

  end(): void {
    if (this.#head === "" && (this.#state === "top" || this.#state === "line")) return;
    this.#giveUp({ line: this.#line, column: 1 }, "the end of the file", "the rest of the list");
  }

  /** Reads one byte outside of values. Returns the offset of the next. */
  #readBetween(part: Uint8Array, at: number): number {
    const byte = part[at] as number;
    const state = this.#state;
    if (byte === NEWLINE) {
      this.#line++;
      this.#lineStart = this.#offset + at + 1;
    }
    if (state === "log") {
      this.#matched = byte === END_OF_LOG[this.#matched] ? this.#matched + 1 : 0;
      if (this.#matched === END_OF_LOG.length) this.#state = "line";
    } else if (state === "line") {
      if (byte === NEWLINE) this.#state = this.#head === "" ? "top" : "list";
    } else if ((byte > SPACE && byte !== COMMA) || byte === 0) {
      this.#start = { line: this.#line, column: this.#offset + at - this.#lineStart + 1 };
      const followsBracket = this.#followsBracket;
      this.#followsBracket = byte === OPEN_LIST && state === "top";
      if (byte === EQUALS && state === "top") this.#state = "log";
      else if (this.#followsBracket) this.#beginList("[");
      else if (byte === OPEN_MAP || (byte === CLOSE_LIST && state === "list")) {
        this.#state = byte === OPEN_MAP && state === "list" ? "item" : "document";
        this.#depth = byte === OPEN_MAP ? 0 : this.#head === "[" ? 1 : 2;
        return at;
      } else {
        // A prompt such as `[root@host ~]#` begins no list.
        if (followsBracket) this.#head = "";
        // In a list, it may stand for items that were left out.
        const lost = this.#head !== "" ? { ...this.#start, text: "", value: undefined } : null;
        this.sink.mistake(this.#start, "other text", "an object of JSON", lost);
        this.#state = "line";
      }
    }
    return at + 1;
  }

  /**
   * kubectl closes each item on a line of its own, as far right as it began. If the text up to a later such line is valid
   * JSON in brackets, it has whole items, and no byte has to be looked at here. Returns the offset after them, or 0 if this fails.
   */
  #readIndented(part: Uint8Array, from: number): number {
    const start = this.#start;
    const isBroken = part[from + 1] === NEWLINE || part[from + 1] === RETURN;
    if (!(part instanceof Buffer && isBroken) || start.column > INDENT_MAX) return 0;
    if (this.#failedAt === this.#offset) return 0;
    const closing = `\n${" ".repeat(start.column - 1)}}`;
    const last = part.lastIndexOf(closing, from + BATCH_BYTES);
    if (last < from) return 0;
    const end = last + closing.length;
    const whole = `[${part.toString("utf8", from, end)}]`;
    const values = parseJson(whole);
    const ends: number[] = [];
    for (let at = whole.indexOf(closing); at >= 0; at = whole.indexOf(closing, at + 1))
      ends.push(at + closing.length);
    if (!Array.isArray(values) || values.length !== ends.length) {
      // The list has ended before, or has another layout. Many short lists would each cost such a try.
      this.#failedAt = this.#offset;
      return 0;
    }
    let newline = whole.indexOf("\n");
    const countLines = (to: number): void => {
      for (; newline >= 0 && newline < to; newline = whole.indexOf("\n", newline + 1)) this.#line++;
    };
    values.forEach((value, i) => {
      const begin = whole.indexOf("{", ends[i - 1]);
      countLines(begin);
      this.sink.item(
        { text: whole.slice(begin, ends[i]), line: this.#line, column: start.column, value },
        this.#kind,
      );
    });
    countLines(whole.length);
    this.#lineStart = this.#offset + last + 1;
    this.#state = "list";
    return end;
  }

  /** Reads to the end of an item or document, to a list at the top of a document, or to the end of the part. */
  #readValue(part: Uint8Array, from: number): number {
    const listDepth = this.#state === "document" && this.#head === "" ? 2 : -1;
    let [depth, isInString, isEscaped] = [this.#depth, this.#isInString, this.#isEscaped];
    let [at, lines, lastLine, isStopped] = [from, 0, -1, false];
    while (at < part.length && !isStopped) {
      const byte = part[at++] as number;
      if (byte === SPACE && !isEscaped) continue;
      if (byte === NEWLINE) {
        lines++;
        lastLine = at;
        // No string has a line end, so a line that was cut short spoils only its own item.
        isInString = false;
      } else if (isEscaped) isEscaped = false;
      else if (byte === QUOTE) isInString = !isInString;
      else if (isInString) isEscaped = byte === BACKSLASH;
      else if (byte === OPEN_MAP) depth++;
      else if (byte === OPEN_LIST) isStopped = ++depth === listDepth;
      else if (byte === CLOSE_MAP || byte === CLOSE_LIST) isStopped = --depth === 0;
    }
    [this.#depth, this.#isInString, this.#isEscaped] = [depth, isInString, isEscaped];
    this.#line += lines;
    if (lastLine >= 0) this.#lineStart = this.#offset + lastLine;
    this.#held.push(part.subarray(from, at));
    this.#heldBytes += at - from;
    if (this.#heldBytes > ITEM_BYTES_MAX)
      this.#giveUp(this.#start, "an object that doesn't end", `at most ${ITEM_BYTES_MAX / 1e6} MB`);
    else if (isStopped && depth === 0) this.#finish();
    else if (isStopped) this.#enterItems(part.subarray(from, at));
    return at;
  }

  #enterItems(last: Uint8Array): void {
    // The key may begin in an earlier part.
    const tail = Buffer.concat([this.#held.at(-2)?.subarray(-100) ?? last, last.subarray(-100)]);
    if (!BEFORE_ITEMS.test(tail.toString()) && this.#heldBytes > 1_000) return;
    if (BEFORE_ITEMS.test(Buffer.concat(this.#held).toString())) this.#beginList(this.#take());
  }

  #beginList(head: string): void {
    this.#head = head;
    this.#kind = /"kind"\s*:\s*"(\w*)"/.exec(head)?.[1] ?? "";
    this.#state = "list";
  }

  #take(): string {
    const [only] = this.#held;
    const isOne = only instanceof Buffer && this.#held.length === 1;
    const text = (isOne ? only : Buffer.concat(this.#held)).toString();
    this.#held = [];
    this.#heldBytes = 0;
    return text;
  }

  #finish(): void {
    const isItem = this.#state === "item";
    const text = isItem ? this.#take() : this.#head + this.#take();
    const piece = { ...this.#start, text, value: parseJson(text) };
    this.#state = isItem ? "list" : "top";
    if (isItem) this.sink.item(piece, this.#kind);
    else {
      this.#head = "";
      this.sink.document(piece);
    }
  }

  #giveUp(place: Place, found: string, expected: string): void {
    this.sink.mistake(place, found, expected, {
      ...this.#start,
      text: this.#take(),
      value: undefined,
    });
    this.#isInString = false;
    this.#state = "line";
  }
}
