import { DAY } from "../../../../core/kernel/index.js";
import type { Fields } from "../../../../core/view/index.js";
import { ContinuedSecrets, MASK, replaceSpans } from "../../../../sim/secrets/index.js";
import { type Blocks, beginsAsJson, blocksFor, warningsBeforeList } from "./blocks.js";
import { type Collected, collected } from "./collected.js";
import { EventTable } from "./events.js";
import { originAfter } from "./heading.js";
import { type Label, Labels } from "./labels.js";
import { readLogger } from "./logger.js";
import { marginOf, Quotation, withoutMargin } from "./margin.js";
import { asWritten, plain } from "./pasted.js";
import { readPrefix } from "./prefix.js";
import { inZone, isoStamp, type Stamp } from "./stamp.js";

/** Longer messages are cut. */
const MESSAGE_MAX = 65_536;

/** So many lines are looked at together, to find their labels. */
const WINDOW = 256;

/** No terminal is narrower. */
const WIDTH_MIN = 72;

/** A byte order mark, or the NULs that a power cut leaves where lines were. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: NUL is what it looks for
const LEADING = /^[\x00\ufeff]+/;

const HEADER_TIME = /(\d{4}-\d\d-\d\d \d\d:\d\d:\d\d) ([A-Z]{1,5}|[+-]\d{2,4})\b/g;

/** `kubectl cluster-info dump` puts the logs of containers between its lists of objects. */
const DUMPED = /^==== (START|END) logs for container ([\w.-]+) of pod [\w.-]+\/([\w.-]+) ====$/;

/** What a decoder finds in a file. */
export interface Decoded {
  message(message: Collected): void;
  /** A line that is no message has a date, such as the header of journalctl. */
  date(stamp: Stamp): void;
  /** An object of JSON or YAML that is no message begins at this line. */
  readonly object: (item: Fields, line: number) => void;
}

/** Joins the lines of one file into messages, and removes the layer of their collector. Each line may have another form. */
export class Decoder {
  readonly #out: Decoded;
  #window: string[] = [];
  #pending: Collected | null = null;
  /** The parts of a long line that the other stream has interrupted. */
  #interrupted: Collected | null = null;
  #line = 0;
  #blocks: Blocks | null = null;
  /** The reader of a dump's objects, which goes on after the log of each container. */
  #objects: Blocks | null = null;
  readonly #events = new EventTable();
  readonly #secrets = new ContinuedSecrets();
  readonly #labels = new Labels();
  /** The indentation of the whole file. */
  #margin = "";
  readonly #quotation = new Quotation();
  /** Whether there was nothing yet but empty lines and marks. */
  isEmpty = true;
  /** Whose lines these are. A line without a label belongs to the one before it. */
  #label: Label = unlabelled("");
  #isHeaded = false;
  /** Whether journalctl has said that it lacks the right to show the lines of the system. */
  lacksSystem: boolean = false;
  /** In Markdown, whether this is outside the fences of code. */
  #isProse: boolean | null;
  #followsProse = false;
  /** The width at which a terminal seems to have broken the lines, and whether the last line reached it. */
  #width = -1;
  #isBroken = false;

  /** @param isMarkdown - whether the lines are pasted into a text, which is no part of them */
  constructor(out: Decoded, isMarkdown = false) {
    this.#out = out;
    this.#isProse = isMarkdown ? true : null;
  }

  /** What was guessed, with `FILES` for the name of the file. */
  get assumed(): string[] {
    if (this.#blocks !== null) return [];
    const headed = "the lines of FILES are from the host in the prompt or heading above them";
    return [this.#labels.assumed, this.#isHeaded ? headed : ""].filter((text) => text !== "");
  }

  /** Whether a list of nodes or pods is cut or damaged. */
  get lacksItems(): boolean {
    return this.#objects?.lacksItems === true;
  }

  /** Takes the next line, without its end. */
  push(raw: string): void {
    if (this.#window.push(raw) >= WINDOW) this.#readWindow();
  }

  /** Takes a part of a very long line, if that is JSON. `push` then gets only the rest. */
  pushPart(text: string): boolean {
    if (this.#blocks !== null) this.#readWindow();
    const isJson = this.isEmpty
      ? beginsAsJson([...this.#window, text])
      : this.#blocks?.pushPart !== undefined;
    if (!isJson) return false;
    this.#window.push(text);
    this.#readWindow(true);
    return true;
  }

  end(): void {
    this.#readWindow();
    this.#blocks?.end();
    this.#flush();
  }

  #readWindow(endsInLine: boolean = false): void {
    const raws = this.#window;
    this.#window = [];
    const indented = raws.map((raw) =>
      asWritten(raw.charCodeAt(0) % 0xfeff === 0 ? raw.replace(LEADING, "") : raw),
    );
    if (this.#line === 0) this.#margin = marginOf(indented);
    const lines =
      this.#margin === "" ? indented : indented.map((line) => withoutMargin(line, this.#margin));
    if (this.#objects === null) this.#labels.survey(lines);
    if (this.#line === 0)
      this.#width = widthOf(lines.map((line) => this.#labels.split(line)?.[1] ?? line));
    const warnings = this.#line === 0 ? warningsBeforeList(lines) : 0;
    for (let i = 0; i < lines.length; i++) {
      const line = lines[i] as string;
      const raw = raws[i] as string;
      if (++this.#line <= warnings) continue;
      if (this.isEmpty)
        this.#blocks = blocksFor(line, (message) => this.#add(message), this.#out.object);
      this.isEmpty &&= this.#blocks === null;
      if (this.#turnsInDump(line)) continue;
      if (this.#blocks === null) this.#read(line);
      else if (endsInLine && i === lines.length - 1) this.#blocks.pushPart?.(raw, this.#line--);
      // In an export, the length of a field can begin with 0.
      else this.#blocks.push(raw.startsWith("\0") ? raw : line, this.#line);
    }
  }

  #turnsInDump(line: string): boolean {
    this.#objects ??= this.#blocks;
    const found = this.#objects && DUMPED.exec(line);
    if (found === null) return false;
    const [, edge, container, pod] = found;
    this.#blocks?.end();
    this.#blocks = edge === "END" ? this.#objects : null;
    this.#turnTo(unlabelled(edge === "END" ? "" : `pods/${pod}/${container}/0.log`));
    return true;
  }

  #read(labelled: string): void {
    const split = this.#labels.split(labelled);
    const label = split?.[0] ?? null;
    const line = split?.[1] ?? labelled;
    const wasBroken = this.#isBroken;
    this.#isBroken = line.length === this.#width;
    if (label !== null && label !== this.#label) this.#turnTo(label);
    // Markdown's prose is dropped, so the message before it is still pending.
    const text = this.#quotation.unindent(line, this.#followsProse ? null : this.#pending);
    const message = readPrefix(text) ?? this.#events.read(text);
    if (message === null) {
      // A comment precedes the lines.
      if (this.#mark(text) || (this.isEmpty && /^(?:#|\/\/) /.test(text))) return;
      const pending = this.#pending;
      if (pending !== null) pending.stamp ??= timeOfFailure(text);
      if (pending !== null && (wasBroken || /^[ \t]/.test(text))) {
        this.#extend(pending, wasBroken ? text : `\n${text.trim()}`);
        return;
      }
    }
    this.isEmpty = false;
    this.#followsProse = message === null && this.#isProse === true && readLogger(text) === null;
    if (this.#followsProse) return;
    const read = message ?? collected(text);
    if (label !== null || this.#label.origin !== "") complete(read, this.#label);
    this.#add(read);
  }

  #turnTo(label: Label): void {
    this.#flush();
    this.#label = label;
  }

  #add(message: Collected): void {
    const isOtherStream = this.#pending?.isOfStderr !== message.isOfStderr;
    if (isOtherStream && (this.#pending?.isPart || this.#interrupted !== null)) {
      const resumed = this.#interrupted;
      this.#interrupted = null;
      if (this.#pending?.isPart) this.#interrupted = this.#pending;
      else this.#emit();
      this.#pending = resumed;
    }
    const pending = this.#pending;
    if (pending?.isPart === true) {
      pending.isPart = message.isPart;
      this.#extend(pending, message.text);
    } else if (pending !== null && continuesValue(pending, message)) {
      this.#extend(pending, `\n${message.text.trim()}`);
    } else {
      this.#emit();
      message.line ||= this.#line;
      message.boot ||= this.#label.boot;
      message.origin ||= this.#label.origin;
      this.#pending = message;
    }
  }

  #extend(message: Collected, text: string): void {
    message.lines++;
    if (message.text.length < MESSAGE_MAX) message.text += text;
  }

  #flush(): void {
    this.#emit();
    [this.#pending, this.#interrupted] = [this.#interrupted, null];
    this.#emit();
  }

  #emit(): void {
    const message = this.#pending;
    if (message === null) return;
    this.#pending = null;
    if (message.text.length > MESSAGE_MAX) message.text = message.text.slice(0, MESSAGE_MAX);
    // JSON hides colours from the check of the line.
    message.text = plain(message.text).trimEnd();
    // Other secrets are masked when a message is quoted. These can be recognised only here, where the messages are in order.
    const spans = this.#secrets.find(message.text, message.pid || message.program);
    if (spans.length > 0) message.text = replaceSpans(message.text, spans, () => MASK);
    this.#out.message(message);
  }

  /** Reads a line that a tool, such as journalctl or tail, or a person writes between the messages. */
  #mark(text: string): boolean {
    if (text.trim() === "") return true;
    const file = /^==> (.{1,999}) <==$/.exec(text)?.[1];
    const origin = file ?? originAfter(text);
    if (origin !== null) {
      if (origin !== "") this.#turnTo(unlabelled(origin));
      this.#isHeaded ||= origin !== "" && file === undefined;
      return true;
    }
    if (this.#isProse !== null && text.startsWith("```")) this.#isProse = !this.#isProse;
    if (/^-- (?:Logs begin|Journal begins) at |^ {1,8}Active: /.test(text)) {
      const [, time = "", zone = ""] = [...text.slice(0, 200).matchAll(HEADER_TIME)].at(-1) ?? [];
      const stamp = inZone(isoStamp(time), zone);
      // With -f the header has only the beginning, which the lines follow within a year.
      const ahead = /^-- (?!.* ends? at )/.test(text) ? 360 * DAY : 0;
      if (stamp !== null) this.#out.date({ ...stamp, clock: stamp.clock + ahead });
    }
    this.lacksSystem ||= text.startsWith("Hint: You are currently not seeing messages from");
    const boot = /^-- (?:Boot ([0-9a-f]{32})|Reboot) --/.exec(text);
    if (boot !== null) this.#label.boot = boot[1] ?? `after line ${this.#line}`;
    return /^(?:--(?: |$)|░░|lines \d+-\d+|Hint: |```|Attaching to \S|[+-] .{1,400} › )/.test(text);
  }
}

/** When a unit failed, if this is that line in the head of `systemctl status`. It lacks its zone, as the journal's lines below it do. */
function timeOfFailure(text: string): Stamp | null {
  const time = /^ {1,8}Active: .{1,40} \(Result: [\w-]+\) since \S+ ([\d-]{10} [\d:]{8}) /.exec(
    text,
  )?.[1];
  return time === undefined ? null : isoStamp(time);
}

const unlabelled = (origin: string): Label => ({ origin, host: "", boot: "", stamp: null });

/** Gives a line the host and the time that it lacks from its own origin, because the line before it may be of another. */
function complete(message: Collected, label: Label): void {
  if (/^(?:localhost(?:\.|$)|$)/.test(message.host)) message.host = label.host;
  else label.host = message.host;
  const stamp = message.stamp ?? readLogger(message.text)?.stamp ?? null;
  if (stamp === null) message.stamp = label.stamp;
  else label.stamp = stamp;
}

/** The length of the longest lines, if several have it and go on in a line without a prefix; otherwise -1. */
function widthOf(lines: readonly string[]): number {
  const width = Math.max(...lines.map(({ length }) => length));
  const rests = lines.filter((_, i) => lines[i - 1]?.length === width);
  const isFormed = (line: string): boolean => (readPrefix(line) ?? readLogger(line)) !== null;
  const isBroken = rests.length > 1 && rests.filter(isFormed).length <= rests.length / 10;
  return width >= WIDTH_MIN && isBroken && lines.some(isFormed) ? width : -1;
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
