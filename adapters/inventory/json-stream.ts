import { Field, isObject, type Path } from "./field.js";
import { offsetOf } from "./json.js";
import { findJsonMistake } from "./json-mistake.js";
import { type Place, type Problems, placeOf } from "./problems.js";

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

/** Whether a file that begins with these bytes is JSON of Kubernetes in UTF-8, which `streamObjects` reads. */
export function isStreamed(start: Uint8Array): boolean {
  const text = new TextDecoder().decode(start.subarray(0, 1_000));
  return /^\s*\{\s*"(?:apiVersion|items|kind)"\s*:\s*(?:"[\w./]+"|\[\s*\{)/.test(text);
}

/**
 * Reads JSON documents of any size, and has only a few of their `items` in memory at a time. Stops at the first mistake.
 *
 * @param visit - gets each item with the `kind` of its list, and then each document, less its items, with ""
 */
export function streamObjects(
  parts: Iterable<Uint8Array>,
  problems: Problems,
  visit: (object: Field, list: string) => void,
): void {
  const splitter = new Splitter(problems, visit);
  for (const part of parts) {
    if (!splitter.read(part) || problems.isFull) return;
  }
  splitter.end();
}

/** The place of a character in a text that begins at `start`. */
function placeIn(text: string, start: Place, offset: number): Place {
  const { column, line } = placeOf(text, offset)();
  return { line: start.line + line - 1, column: column + (line > 1 ? 0 : start.column - 1) };
}

/** Where the reader is: between documents, in one, between its items, in an item, in a log, or in the line that ends a log. */
type State = "top" | "document" | "list" | "item" | "log" | "line";

class Splitter {
  readonly #problems: Problems;
  readonly #visit: (object: Field, list: string) => void;
  #state: State = "top";
  #depth = 0;
  #isInString = false;
  #isEscaped = false;
  #line = 1;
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
  #items = 0;
  /** Items without a kind, of a list that names its own only at the end. */
  #unnamed: Field[] = [];
  #matched = 0;
  /** The offset of the last part in which `#readIndented` has failed. */
  #failedAt = -1;

  constructor(problems: Problems, visit: (object: Field, list: string) => void) {
    this.#problems = problems;
    this.#visit = visit;
  }

  /** Returns false after a mistake. */
  read(part: Uint8Array): boolean {
    const hasMark = this.#offset === 0 && part[0] === 0xef;
    for (let at = hasMark ? 3 : 0; at < part.length; ) {
      const end =
        this.#state === "item" && this.#held.length === 0 ? this.#readIndented(part, at) : 0;
      if (end > 0) {
        at = end;
        continue;
      }
      const isInValue = this.#state === "document" || this.#state === "item";
      at = isInValue ? this.#readValue(part, at) : this.#readBetween(part, at);
      if (at < 0) return false;
    }
    this.#offset += part.length;
    return true;
  }

  end(): void {
    if (this.#state === "top" || this.#state === "line") return;
    this.#refuse({ line: this.#line, column: 1 }, "the end of the file", "the rest of the list");
  }

  /** Reads one byte outside of values. Returns the offset of the next, or -1. */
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
      if (byte === NEWLINE) this.#state = "top";
    } else if ((byte > SPACE && byte !== COMMA) || byte === 0) {
      this.#start = { line: this.#line, column: this.#offset + at - this.#lineStart + 1 };
      if (byte === EQUALS && state === "top") this.#state = "log";
      else if (byte === OPEN_MAP || (byte === CLOSE_LIST && state === "list")) {
        this.#state = byte === OPEN_MAP && state === "list" ? "item" : "document";
        this.#depth = byte === OPEN_MAP ? 0 : 2;
        return at;
      } else return this.#refuse(this.#start, "other text", "an object of JSON");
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
    const text = `[${part.toString("utf8", from, end)}]`;
    let values: unknown[];
    try {
      values = JSON.parse(text);
    } catch {
      // The list has ended before. Many short lists would each cost such a try.
      this.#failedAt = this.#offset;
      return 0;
    }
    values.forEach((value, i) => {
      const find = (within: Path): Place =>
        placeIn(text.slice(1), start, offsetOf(text, 0, [i, ...within]) - 1);
      const path = ["items", this.#items];
      this.#addItem(new Field({ problems: this.#problems, find, path }, value));
    });
    for (let at = text.indexOf("\n"); at >= 0; at = text.indexOf("\n", at + 1)) this.#line++;
    this.#lineStart = this.#offset + last + 1;
    return end;
  }

  #addItem(object: Field): void {
    const hasKind = this.#kind !== "" || (isObject(object.value) && "kind" in object.value);
    if (hasKind) this.#visit(object, this.#kind || "List");
    else this.#unnamed.push(object);
    this.#items++;
    this.#state = "list";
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
    if (this.#heldBytes > ITEM_BYTES_MAX) {
      const expected = `at most ${ITEM_BYTES_MAX / 1e6} MB`;
      return this.#refuse(this.#start, "an object that doesn't end", expected);
    }
    if (!isStopped) return at;
    if (depth === 0) return this.#finish() ? at : -1;
    this.#enterItems(part.subarray(from, at));
    return at;
  }

  #enterItems(last: Uint8Array): void {
    // The key may begin in an earlier part.
    const tail = Buffer.concat([this.#held.at(-2)?.subarray(-100) ?? last, last.subarray(-100)]);
    if (!/"items"\s*:\s*\[$/.test(tail.toString()) && this.#heldBytes > 1_000) return;
    const head = Buffer.concat(this.#held).toString();
    if (!/"items"\s*:\s*\[$/.test(head)) return;
    this.#head = this.#take();
    this.#kind = /"kind"\s*:\s*"(\w*)"/.exec(head)?.[1] ?? "";
    this.#items = 0;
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

  #finish(): boolean {
    const isItem = this.#state === "item";
    const text = this.#take();
    const object = isItem
      ? this.#parse(text, ["items", this.#items])
      : this.#parse(this.#head + text, []);
    if (object === null) return false;
    if (isItem) {
      this.#addItem(object);
      return true;
    }
    this.#state = "top";
    for (const item of this.#unnamed.splice(0))
      this.#visit(item, object.get("kind").text() || "List");
    this.#visit(object, "");
    this.#head = "";
    return true;
  }

  #parse(text: string, path: Path): Field | null {
    const start = this.#start;
    const placeAt = (offset: number): Place => placeIn(text, start, offset);
    try {
      const find = (within: Path): Place => placeAt(offsetOf(text, 0, within));
      return new Field({ problems: this.#problems, find, path }, JSON.parse(text));
    } catch {
      const { expected, found, offset } = findJsonMistake(text);
      this.#refuse(path.length === 0 ? start : placeAt(offset), found, expected);
      return null;
    }
  }

  #refuse(place: Place, found: string, expected: string): -1 {
    const advice = "Save the output of the command again, without changes.";
    this.#problems.refuse(() => place, "E_INVENTORY_FORMAT", found, expected, advice);
    return -1;
  }
}
