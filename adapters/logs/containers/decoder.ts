import { type Blocks, blocksFor } from "./blocks.js";
import { type Collected, collected } from "./collected.js";
import { EventTable } from "./events.js";
import { readPrefix } from "./prefix.js";
import { inZone, isoStamp, type Stamp } from "./stamp.js";

/** Longer messages are cut. */
const MESSAGE_MAX = 65_536;

// biome-ignore lint/suspicious/noControlCharactersInRegex: the escape sequences of terminals
const COLOUR = /\x1b\[[\d;?]{0,32}[A-Za-z]/g;

/** A byte order mark, or the NULs that a power cut leaves where lines were. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: see above
const LEADING = /^[\x00\ufeff]+/;

const HEADER_TIME = /(\d{4}-\d\d-\d\d \d\d:\d\d:\d\d) ([A-Z]{1,5}|[+-]\d{2,4})\b/g;

/** What a decoder finds in a file. */
export interface Decoded {
  message(message: Collected): void;
  /** A line that is no message has a date, such as the header of journalctl. */
  date(stamp: Stamp): void;
}

/** Joins the lines of one file into messages, and removes the layer of their collector. Each line may have another form. */
export class Decoder {
  readonly #out: Decoded;
  #pending: Collected | null = null;
  #line = 0;
  #blocks: Blocks | null = null;
  readonly #events = new EventTable();
  /** Whether there was nothing yet but empty lines and marks. */
  isEmpty = true;
  #boot = "";
  #origin = "";

  constructor(out: Decoded) {
    this.#out = out;
  }

  /** Takes the next line, without its end. */
  push(raw: string): void {
    this.#line++;
    const text = plain(raw.charCodeAt(0) % 0xfeff === 0 ? raw.replace(LEADING, "") : raw);
    if (this.isEmpty) {
      // A comment, or the command whose output follows.
      if (/^(?:#|\/\/|\$) /.test(text)) return;
      this.#blocks = blocksFor(text, (message) => this.#add(message));
      if (this.#blocks === null && this.#mark(text)) return;
      this.isEmpty = false;
    }
    if (this.#blocks !== null) {
      // In an export, the length of a field can begin with 0.
      this.#blocks.push(raw.startsWith("\0") ? raw : text, this.#line);
      return;
    }
    const message = readPrefix(text) ?? this.#events.read(text);
    if (message !== null) this.#add(message);
    else if (this.#mark(text)) return;
    else if (this.#pending !== null && /^[ \t]/.test(text))
      this.#extend(this.#pending, `\n${text.trim()}`);
    else this.#add(collected(text));
  }

  end(): void {
    this.#blocks?.end();
    this.#flush();
  }

  #add(message: Collected): void {
    const pending = this.#pending;
    if (pending?.isPart === true) {
      pending.isPart = message.isPart;
      this.#extend(pending, message.text);
    } else if (pending !== null && continuesValue(pending, message)) {
      this.#extend(pending, `\n${message.text.trim()}`);
    } else {
      this.#flush();
      message.line ||= this.#line;
      message.boot ||= this.#boot;
      message.origin ||= this.#origin;
      this.#pending = message;
    }
  }

  #extend(message: Collected, text: string): void {
    message.lines++;
    if (message.text.length < MESSAGE_MAX) message.text += text;
  }

  #flush(): void {
    const message = this.#pending;
    if (message === null) return;
    this.#pending = null;
    if (message.text.length > MESSAGE_MAX) message.text = message.text.slice(0, MESSAGE_MAX);
    // JSON hides colours from the check of the line.
    message.text = plain(message.text).trimEnd();
    this.#out.message(message);
  }

  /** Reads a line that journalctl, systemctl or tail writes between the messages. */
  #mark(text: string): boolean {
    if (text.trim() === "") return true;
    const file = /^==> (.{1,999}) <==$/.exec(text)?.[1];
    if (file !== undefined) this.#origin = file;
    if (/^-- (?:Logs begin|Journal begins) at |^ {1,8}Active: /.test(text)) {
      const [, time = "", zone = ""] = [...text.slice(0, 200).matchAll(HEADER_TIME)].at(-1) ?? [];
      const stamp = inZone(isoStamp(time), zone);
      if (stamp !== null) this.#out.date(stamp);
    }
    const boot = /^-- (?:Boot ([0-9a-f]{32})|Reboot) --/.exec(text);
    if (boot !== null) this.#boot = boot[1] ?? `after line ${this.#line}`;
    return file !== undefined || /^(?:--(?: |$)|░░|lines \d+-\d+|Hint: |```)/.test(text);
  }
}

/** Removes colours, and replaces the no-break spaces of text that was copied from a web page. */
function plain(text: string): string {
  const spaced = text.includes("\u00a0") ? text.replaceAll("\u00a0", " ") : text;
  return spaced.includes("\x1b") ? spaced.replace(COLOUR, "") : spaced;
}

/** klog writes a value of several lines as `key=<`, indented lines and ` >`. The journal makes an entry of each. */
function continuesValue(pending: Collected, next: Collected): boolean {
  const first = next.text.charCodeAt(0);
  if ((first !== 9 && first !== 32) || next.pid !== pending.pid || next.host !== pending.host)
    return false;
  const { text } = pending;
  return (
    text.endsWith("=<") ||
    (pending.lines > 1 && pending.lines < 200 && text.includes("=<\n") && !text.endsWith("\n>"))
  );
}
