import { type ByteText, encodeRune, fromBytes, quoteRune } from "./bytes.js";

/**
 * Parsed JSON, as Go's encoding/json reads it. Strings are decoded; numbers keep their text, so that the
 * caller can parse them for the type of the field.
 */
export type GoJson =
  | { readonly type: "null" }
  | { readonly type: "bool"; readonly value: boolean }
  | { readonly type: "number"; readonly text: string }
  | { readonly type: "string"; readonly value: string }
  | { readonly type: "array"; readonly items: readonly GoJson[] }
  /** In order, including repeated keys. */
  | { readonly type: "object"; readonly entries: readonly (readonly [string, GoJson])[] };

export type GoJsonRead =
  { readonly ok: true; readonly value: GoJson } | { readonly ok: false; readonly error: string };

/** Go's limit for nested lists and objects. */
const DEPTH_MAX = 10_000;

/** Characters of a string that stand for themselves. */
const PLAIN = /[^"\\\p{Cc}]+/uy;

const HTML = /[<>&\u2028\u2029]/g;

/** Encodes a value like Go's encoder, which escapes characters that are special in HTML. */
export function goJson(value: unknown): string {
  return JSON.stringify(value).replace(
    HTML,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`,
  );
}

/** Reads the first value of a stream like a Go Decoder, and ignores the rest. */
export function readGoJson(bytes: ByteText): GoJsonRead {
  return attempt(() => new Scanner(bytes).first());
}

/**
 * Reads a complete text like Go's Unmarshal: only white space may follow the value. Null where Go reports an
 * error.
 */
export function readWholeGoJson(bytes: ByteText): GoJson | null {
  const read = unmarshalGoJson(bytes);
  return read.ok ? read.value : null;
}

/** Like `readWholeGoJson`, with Go's error. */
export function unmarshalGoJson(bytes: ByteText): GoJsonRead {
  const read = attempt(() => new Scanner(bytes).only());
  if (read.ok || !read.error.endsWith("EOF")) return read;
  return { ok: false, error: "unexpected end of JSON input" };
}

function attempt(read: () => GoJson): GoJsonRead {
  try {
    return { ok: true, value: read() };
  } catch (error) {
    if (error instanceof Malformed) return { ok: false, error: error.message };
    throw error;
  }
}

class Malformed extends Error {}

/** An unfinished list or object. `key` is that of the value being read. */
type Open =
  { readonly items: GoJson[] } | { readonly entries: (readonly [string, GoJson])[]; key: string };

function closed(open: Open): GoJson {
  return "key" in open
    ? { type: "object", entries: open.entries }
    : { type: "array", items: open.items };
}

class Scanner {
  readonly #bytes: ByteText;
  #at = 0;

  constructor(bytes: ByteText) {
    this.#bytes = bytes;
  }

  first(): GoJson {
    this.#skipSpace();
    if (this.#at >= this.#bytes.length) throw new Malformed("EOF");
    return this.#value();
  }

  only(): GoJson {
    const value = this.first();
    this.#skipSpace();
    if (this.#at < this.#bytes.length) this.#refuse("after top-level value");
    return value;
  }

  #peek(): string {
    const byte = this.#bytes[this.#at];
    if (byte === undefined) throw new Malformed("unexpected EOF");
    return byte;
  }

  #skipSpace(): void {
    while (" \t\r\n".includes(this.#bytes[this.#at] ?? "x")) this.#at++;
  }

  #refuse(context: string): never {
    const shown = quoteRune(this.#peek().charCodeAt(0));
    throw new Malformed(`invalid character ${shown} ${context}`);
  }

  /** Without recursion, because Go allows deeper nesting than the stack here. */
  #value(): GoJson {
    const open: Open[] = [];
    for (;;) {
      let value = this.#begin(open);
      while (value !== null) {
        const inner = open.at(-1);
        if (inner === undefined) return value;
        value = this.#add(inner, value) ? null : closed(open.pop() ?? inner);
      }
    }
  }

  /** Reads a value; null if it is a list or an object with content, which is then open. */
  #begin(open: Open[]): GoJson | null {
    this.#skipSpace();
    switch (this.#peek()) {
      case "{":
        return this.#open(open, { entries: [], key: "" }, "}");
      case "[":
        return this.#open(open, { items: [] }, "]");
      case '"':
        return { type: "string", value: this.#string() };
      case "t":
        this.#literal("true");
        return { type: "bool", value: true };
      case "f":
        this.#literal("false");
        return { type: "bool", value: false };
      case "n":
        this.#literal("null");
        return { type: "null" };
      default:
        if (/[-0-9]/.test(this.#peek())) return { type: "number", text: this.#number() };
        return this.#refuse("looking for beginning of value");
    }
  }

  #open(open: Open[], begun: Open, close: "]" | "}"): GoJson | null {
    if (open.length >= DEPTH_MAX) throw new Malformed("exceeded max depth");
    this.#at++;
    this.#skipSpace();
    if (this.#peek() === close) {
      this.#at++;
      return closed(begun);
    }
    if ("key" in begun) begun.key = this.#key();
    open.push(begun);
    return null;
  }

  /** Adds a value to the list or object it belongs to; returns false if that ends here. */
  #add(inner: Open, value: GoJson): boolean {
    this.#skipSpace();
    const next = this.#peek();
    if ("key" in inner) {
      if (next !== "," && next !== "}") this.#refuse("after object key:value pair");
      this.#at++;
      inner.entries.push([inner.key, value]);
      if (next === ",") inner.key = this.#key();
    } else {
      if (next !== "," && next !== "]") this.#refuse("after array element");
      this.#at++;
      inner.items.push(value);
    }
    return next === ",";
  }

  #key(): string {
    this.#skipSpace();
    if (this.#peek() !== '"') this.#refuse("looking for beginning of object key string");
    const key = this.#string();
    this.#skipSpace();
    if (this.#peek() !== ":") this.#refuse("after object key");
    this.#at++;
    return key;
  }

  #literal(word: string): void {
    for (const [index, letter] of [...word].entries()) {
      if (this.#peek() !== letter && index > 0) {
        this.#refuse(`in literal ${word} (expecting ${quoteRune(letter.charCodeAt(0))})`);
      }
      this.#at++;
    }
  }

  #number(): string {
    const from = this.#at;
    if (this.#peek() === "-") this.#at++;
    if (!this.#digit()) this.#refuse("in numeric literal");
    if (this.#bytes[this.#at] === "0") this.#at++;
    else this.#digits();
    if (this.#bytes[this.#at] === ".") {
      this.#at++;
      if (!this.#digit()) this.#refuse("after decimal point in numeric literal");
      this.#digits();
    }
    if (/[eE]/.test(this.#bytes[this.#at] ?? "")) {
      this.#at++;
      if (/[-+]/.test(this.#peek())) this.#at++;
      if (!this.#digit()) this.#refuse("in exponent of numeric literal");
      this.#digits();
    }
    return this.#bytes.slice(from, this.#at);
  }

  #digit(): boolean {
    return /[0-9]/.test(this.#peek());
  }

  #digits(): void {
    while (/[0-9]/.test(this.#bytes[this.#at] ?? "")) this.#at++;
  }

  #string(): string {
    this.#at++;
    let text: ByteText = "";
    for (;;) {
      PLAIN.lastIndex = this.#at;
      const plain = PLAIN.exec(this.#bytes)?.[0] ?? "";
      text += plain;
      this.#at += plain.length;
      const byte = this.#peek();
      if (byte === '"') {
        this.#at++;
        return fromBytes(text);
      }
      if (byte < " ") this.#refuse("in string literal");
      this.#at++;
      text += byte === "\\" ? this.#escape() : byte;
    }
  }

  #escape(): ByteText {
    const letter = this.#peek();
    if (letter === "u") {
      this.#at++;
      return this.#unicode();
    }
    const plain = ESCAPES[letter];
    if (plain === undefined) return this.#refuse("in string escape code");
    this.#at++;
    return plain;
  }

  /** Decodes a UTF-16 escape with its second half; half a pair becomes U+FFFD. */
  #unicode(): ByteText {
    const unit = this.#hex();
    if (unit < 0xd800 || unit > 0xdfff) return encodeRune(unit);
    const back = this.#at;
    if (unit < 0xdc00 && this.#bytes.startsWith("\\u", this.#at)) {
      this.#at += 2;
      const low = this.#hex();
      if (low >= 0xdc00 && low <= 0xdfff) {
        return encodeRune(0x1_0000 + ((unit - 0xd800) << 10) + (low - 0xdc00));
      }
      this.#at = back;
    }
    return encodeRune(0xfffd);
  }

  #hex(): number {
    const from = this.#at;
    for (let i = 0; i < 4; i++, this.#at++) {
      if (!/[0-9a-fA-F]/.test(this.#peek())) this.#refuse("in \\u hexadecimal character escape");
    }
    return Number.parseInt(this.#bytes.slice(from, this.#at), 16);
  }
}

const ESCAPES: Readonly<Record<string, string>> = {
  '"': '"',
  "\\": "\\",
  "/": "/",
  b: "\b",
  f: "\f",
  n: "\n",
  r: "\r",
  t: "\t",
};

/** Whether an object's key matches a field of a Go struct, ignoring case. */
export function namesField(key: string, field: string): boolean {
  return key === field || fold(key) === fold(field);
}

/** Folds simple case. Long s and the Kelvin sign are the only letters outside ASCII that match one inside. */
function fold(text: string): string {
  return text.replaceAll("\u017f", "s").replaceAll("\u212a", "k").toLowerCase();
}
