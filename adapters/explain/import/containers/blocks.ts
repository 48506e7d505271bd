import { parse } from "yaml";
import { type Fields, fieldsOf } from "../../../../core/view/index.js";
import { type JsonPiece, type JsonSink, JsonSplitter } from "../../../files/input/index.js";
import { type Collected, collected, parseCutObject, parseObject } from "./collected.js";
import { eventOf } from "./events.js";
import { journalEntry } from "./journal.js";
import { prunedYaml } from "./objects.js";
import { inZone, isoStamp } from "./stamp.js";

/** A form in which a message has several lines, none of which can be read alone. It lasts to the end of its file. */
export interface Blocks {
  /** Takes the line with this number. */
  push(text: string, line: number): void;
  /** Takes the beginning of a line that is too long to be held. */
  pushPart?(text: string, line: number): void;
  end(): void;
  /** After the end: whether nodes or pods may be missing, because their list is cut or damaged. */
  readonly lacksItems?: boolean;
}

type Emit = (message: Collected) => void;

/** Receives an object that is no message, with its first line. */
type EmitObject = (item: Fields, line: number) => void;

/** Of a larger field or block only the beginning is kept. The status of a pod comes last, after a spec of any size. */
const FIELD_MAX = 100_000;
const BLOCK_MAX = 2_000_000;

const VERBOSE = /^\S{2,8} (\d{4}-\d\d-\d\d [\d:.]{8,18}) (\S{1,6}) \[s=\w{32};/;

const JSON_START =
  /^(?:(?:\[|\{|\[ ?\{)\s*$|(?:\[ ?)?\{\s*"(?:apiVersion|kind|items|metadata)" ?:)/;
const YAML_START = /^(?:---\s*$|(?:apiVersion|kind): \S+\s*(?:#|$)|items:|- apiVersion: )/;

const OF_NODE_OR_POD = /\bkind"? ?: ?"?(?:Node|Pod)(?:List)?\b|"(?:lastHeartbeatTime|nodeName)"/;

/** What kubectl writes to its standard error before a list. */
const OF_KUBECTL = /^(?:Warning: |[IWE]\d{4} [\d:. ]+(?:memcache|warnings|request)\.go:)/;

/** How many of a file's first lines are warnings of kubectl before a list. */
export function warningsBeforeList(lines: readonly string[]): number {
  const count = lines.findIndex((line) => !OF_KUBECTL.test(line));
  return [JSON_START, YAML_START].some((start) => start.test(lines[count] ?? "")) ? count : 0;
}

/** Whether a file that begins with these lines has objects of JSON. */
export const beginsAsJson = (lines: readonly string[]): boolean =>
  JSON_START.test(
    lines.map((line) => line.trimStart()).find((line) => line !== "" && !OF_KUBECTL.test(line)) ??
      "",
  );

/** Returns the reader of a file that begins with this line; null if its lines can be read one by one. */
export function blocksFor(first: string, emit: Emit, emitObject: EmitObject): Blocks | null {
  if (/^__(?:CURSOR|REALTIME_TIMESTAMP)=/.test(first) || VERBOSE.test(first))
    return new JournalFields(emit);
  if (JSON_START.test(first)) return new JsonItems(emit, emitObject);
  return YAML_START.test(first) ? new YamlItems(emit, emitObject) : null;
}

/** The lines of one message. */
class Block {
  text = "";
  lines = 0;

  constructor(readonly line: number) {}

  add(text: string): void {
    if (this.text.length < BLOCK_MAX) this.text += this.lines === 0 ? text : `\n${text}`;
    this.lines++;
  }

  emit(message: Collected | null, emit: Emit): void {
    if (message !== null) emit(Object.assign(message, { line: this.line, lines: this.lines }));
  }
}

/** journalctl's `export` and `verbose`: a line for each field. */
class JournalFields implements Blocks {
  #block: Block | null = null;
  #fields = new Map<string, string>();
  #name = "";
  #verbose: RegExpExecArray | null = null;

  constructor(readonly emit: Emit) {}

  push(text: string, line: number): void {
    const verbose = VERBOSE.exec(text);
    const [start = "", name, isText] = /^(?: {4})?([A-Z_][A-Z_\d]{0,63})(?:(=)|$)/.exec(text) ?? [];
    if (
      verbose !== null ||
      name === "__CURSOR" ||
      (name === "__REALTIME_TIMESTAMP" && this.#fields.has(name))
    )
      this.end();
    this.#verbose ??= verbose;
    this.#block ??= new Block(line);
    this.#block.lines++;
    const value = this.#fields.get(this.#name);
    if (name !== undefined && !this.#fields.has(name) && this.#fields.size < 200) {
      this.#name = name;
      this.#fields.set(name, isText === undefined ? "" : text.slice(start.length));
    } else if (
      value !== undefined &&
      value.length < FIELD_MAX &&
      text !== "" &&
      name === undefined
    ) {
      // A field with a newline or other control characters begins with its length in 8 bytes, of which the last are 0.
      const after = value.length < 4 ? text.lastIndexOf("\0", 7) : -1;
      this.#fields.set(this.#name, after >= 0 ? text.slice(after + 1) : `${value}\n${text.trim()}`);
    }
  }

  end(): void {
    const entry = journalEntry(Object.fromEntries(this.#fields));
    const [, time = "", zone = ""] = this.#verbose ?? [];
    if (entry !== null) entry.stamp ??= inZone(isoStamp(time), zone);
    this.#block?.emit(entry, this.emit);
    [this.#block, this.#fields, this.#verbose] = [null, new Map(), null];
  }
}

/** An event, an entry of the journal or a structured line, each as an object. */
function messageOf(item: Fields): Collected | null {
  const known = eventOf(item) ?? journalEntry(item);
  if (known !== null || typeof item.msg !== "string") return known;
  const flat = Object.entries(item).filter(([, value]) => typeof value !== "object");
  return collected(JSON.stringify(Object.fromEntries(flat)));
}

/** Lines go to the splitter together, but soon enough for a file not to count as silent. */
const BATCH = { lines: 2_000, characters: 100_000 } as const;

/** JSON in any layout: objects one after the other, or the items of a list. Unlike a plan, it takes what is whole of an excerpt. */
class JsonItems implements Blocks, JsonSink {
  readonly isDone = false;
  #splitter: JsonSplitter | null = null;
  #batch = "";
  #isDamaged = false;
  #hasStates = false;

  constructor(
    readonly emit: Emit,
    readonly emitObject: EmitObject,
  ) {}

  get lacksItems(): boolean {
    return this.#hasStates && this.#isDamaged;
  }

  push(text: string, line: number): void {
    // The decoder has taken the logs out of a dump, so this is only a heading.
    this.pushPart(text.startsWith("==") && !text.includes('"') ? "\n" : `${text}\n`, line);
  }

  pushPart(text: string, line: number): void {
    this.#splitter ??= new JsonSplitter(this, line);
    this.#batch += text;
    if (line % BATCH.lines === 0 || this.#batch.length >= BATCH.characters) this.#flush();
  }

  end(): void {
    this.#flush();
    this.#splitter?.end();
    this.#splitter = null;
  }

  item({ text, value, line }: JsonPiece): void {
    if (value === undefined) this.#salvage(text, line);
    else this.#take(fieldsOf(value), text, line);
  }

  document(piece: JsonPiece): void {
    this.item(piece);
  }

  mistake(_place: unknown, _found: string, _expected: string, lost: JsonPiece | null): void {
    if (lost !== null) this.#salvage(lost.text, lost.line);
  }

  #flush(): void {
    this.#hasStates ||= OF_NODE_OR_POD.test(this.#batch);
    this.#splitter?.read(Buffer.from(this.#batch));
    this.#batch = "";
  }

  /** An object that lacks a bracket swallows the later ones. These begin further left than its first key. */
  #salvage(text: string, first: number): void {
    this.#isDamaged = true;
    const indent = /^\{\n([ \t]+)/.exec(text)?.[1]?.length ?? 1;
    let line = first;
    for (const part of text.split(new RegExp(`\\n(?=[ \\t]{0,${indent - 1}}\\{)`))) {
      const own = new RegExp(`^.*?\\n[ \\t]{0,${indent - 1}}\\}`, "s").exec(part)?.[0] ?? part;
      this.#take(parseObject(own.trim()) ?? parseCutObject(own), own, line);
      line += part.split("\n").length;
    }
  }

  #take(item: Fields, text: string, line: number): void {
    const message = messageOf(item);
    if (message === null) this.emitObject(item, line);
    else this.emit(Object.assign(message, { line, lines: text.trimEnd().split("\n").length }));
  }
}

/** Events, nodes and pods in YAML: documents, or the items of a list. */
class YamlItems implements Blocks {
  #block: Block | null = null;
  /** What begins an item; "" right after `items:`, and null outside a list. */
  #dash: string | null = "";
  #hasItems = false;
  #hasKind = false;
  #hasStates = false;

  constructor(
    readonly emit: Emit,
    readonly emitObject: EmitObject,
  ) {}

  /** kubectl sorts the keys, so the kind of a list follows its items. */
  get lacksItems(): boolean {
    return this.#hasStates && this.#hasItems && !this.#hasKind && this.#dash !== null;
  }

  push(text: string, line: number): void {
    this.#hasStates ||= OF_NODE_OR_POD.test(text);
    this.#hasItems ||= text.startsWith("items:");
    this.#hasKind ||= text.startsWith("kind:");
    if (this.#dash === "") this.#dash = /^ {0,8}- /.exec(text)?.[0] ?? null;
    const dash = this.#dash;
    const isItem = dash !== null && text.startsWith(dash);
    const isOutside =
      /^(?:---|items:)/.test(text) || (dash !== null && !isItem && /^\S/.test(text));
    if (isItem || isOutside) this.end();
    if (isOutside) this.#dash = text.startsWith("items:") ? "" : null;
    else {
      this.#block ??= new Block(line);
      this.#block.add(text.slice(dash?.length ?? 0));
    }
  }

  end(): void {
    const block = this.#block;
    this.#block = null;
    if (block === null) return;
    // Bundles have many other objects, and parsing them would take minutes.
    const isEvent = /^(?:involvedObject|regarding):/m.test(block.text);
    const text = isEvent ? block.text : prunedYaml(block.text);
    if (text === null || text.length > (isEvent ? 20_000 : FIELD_MAX)) return;
    let item: unknown = null;
    try {
      item = parse(text, {
        logLevel: "silent",
        uniqueKeys: false,
        maxAliasCount: 0,
        prettyErrors: false,
      });
    } catch {
      // The other items of the list are read all the same.
    }
    if (isEvent) block.emit(eventOf(fieldsOf(item)), this.emit);
    else this.emitObject(fieldsOf(item), block.line);
  }
}
