import { readHead } from "./head.js";
import { readLogger } from "./logger.js";
import { isGeneralName } from "./place.js";
import { readPrefix } from "./prefix.js";
import type { Stamp } from "./stamp.js";

/** One of the containers, pods, files or hosts whose lines a tool has merged, and what its lines have shown so far. */
export interface Label {
  /** As a path; "" if the label names nothing but a program. */
  readonly origin: string;
  host: string;
  boot: string;
  /** The last time that it wrote. Before that, its first. */
  stamp: Stamp | null;
}

/** A form of the text that such a tool puts before each line. */
interface Form {
  readonly pattern: RegExp;
  readonly origin: (found: RegExpExecArray) => string;
  /** Whether other text has this form too. A label then counts only if a line with a time follows it, and the user is told. */
  readonly isGuess: boolean;
}

const ofPod = ([, pod, container]: RegExpExecArray): string => `pods/${pod}/${container}/0.log`;
const ofName = ([, name = ""]: RegExpExecArray): string => name;

/** The first that fits is used. */
const FORMS: readonly Form[] = [
  // kubectl logs --prefix.
  { pattern: /^\[pod\/([\w.-]{1,253})\/([\w.-]{1,253})\] ?/, origin: ofPod, isGuess: false },
  // docker compose, and docker service with its `TASK@NODE`. `W | ` is a level of capnslog.
  {
    pattern: /^(?![A-Z] )(?:[\w.-]{1,253}@)?(\w[\w.-]{0,252}) {1,99}\|(?: |$)/,
    origin: ofName,
    isGuess: false,
  },
  // talosctl.
  {
    pattern: /^(\d{1,3}(?:\.\d{1,3}){3}|[\da-f]{1,4}:[\da-f]{0,4}:[\da-f:]{1,34}):(?: |$)/,
    origin: ofName,
    isGuess: false,
  },
  // grep -H, also with -n, and with the dashes of the lines around a match.
  {
    pattern:
      /^([\w./@-]{1,999}?(?:\.(?:log|txt|json)|syslog|messages)(?:\.\d+|\.[gx]z)*)([:-])(?:\d{1,9}\2(?!\d\d[:-]))?(?! [^ \d])/,
    origin: ofName,
    isGuess: false,
  },
  // stern, also with the namespace and with --timestamps=short.
  {
    pattern:
      /^(?:[a-z][a-z\d-]{0,62} )??([a-z][a-z\d.]*-[a-z\d.-]{1,253}) ([a-z][a-z\d-]{0,62})(?: \d\d-\d\d [\d:]{8})?(?: |$)/,
    origin: ofPod,
    isGuess: true,
  },
];

/** Where the line of a collector or a logger may begin. */
const START =
  /(?<=[\s:|\]>)])(?:\{"|(?:\[|raft)?\d{4}[-/]\d\d[-/]\d\d[T ]\d\d:|[IWEF]\d{4,8} \d\d:|(?:time|ts|level)=|[A-Z]{4}\[\d{4}-|[^\s:|\]>)]{2,12} [ \d]?\d \d\d:|\[ *\d+\.\d{6}\]|(?<= )\w{4}: +\w+: \[\d{4}-)/g;
const PREFIX_MAX = 300;

const WORD = /[\w./@+-]+/g;

/** Times, numbers and streams, which differ between the lines of one origin. */
const NO_NAME = /^(?:[\d/TZ+-]*(?:\.\d+[\dZ+-]*)?|std(?:out|err)|[A-Z]{1,7})$/;

/** Further labels of a file are not remembered. */
const LABELS_MAX = 2_000;

/** After the beginning of a file, one line of so many is checked for a new form. */
const SAMPLE_STEP = 32;

/** Finds and removes the labels of a file that has the merged lines of several origins. */
export class Labels {
  /** What was guessed, with `FILES` for the name of the file. */
  assumed = "";
  #form: Form | null = null;
  #isFirst = true;
  readonly #known = new Map<string, Label>();

  /** Learns from the next lines, before they are split. */
  survey(lines: readonly string[]): void {
    const sample = this.#isFirst ? lines : lines.filter((_, i) => i % SAMPLE_STEP === 0);
    this.#isFirst = false;
    const old = this.#form?.pattern;
    const stillFits = old !== undefined && sample.some((line) => old.test(line));
    if (!stillFits && formOf(sample) !== null) this.#form = formOf(lines) ?? this.#form;
    const form = this.#form;
    if (form === null) return;
    for (const line of lines) {
      const found = form.pattern.exec(line);
      if (found === null) continue;
      const origin = form.origin(found);
      const label = this.#known.get(origin);
      if (label?.stamp || this.#known.size >= LABELS_MAX) continue;
      const stamp = timeOf(line.slice(found[0].length));
      if (label !== undefined) label.stamp = stamp;
      else if (stamp !== null || !form.isGuess) this.#known.set(origin, labelOf(origin, stamp));
    }
  }

  /** Returns the label of a line and the rest of it; null if it has none. */
  split(line: string): readonly [Label, string] | null {
    const form = this.#form;
    if (form === null) return null;
    const found = form.pattern.exec(line);
    if (found === null) {
      // docker compose reports the end of a container without a label.
      const label = this.#known.get(/^\s*(\S+) exited with code \d/.exec(line)?.[1] ?? "\n");
      return label === undefined ? null : [label, line.trim()];
    }
    const origin = form.origin(found);
    const label = this.#known.get(origin) ?? (form.isGuess ? null : labelOf(origin, null));
    if (label === null) return null;
    if (form.isGuess && this.assumed === "") {
      const meaning = label.origin === "" ? "is of no use" : "names their host or pod";
      this.assumed = `the text before the lines of FILES, such as "${found[0].trim()}", ${meaning}`;
    }
    return [label, line.slice(found[0].length)];
  }
}

function labelOf(path: string, stamp: Stamp | null): Label {
  const origin = path.split("/").every(isGeneralName) ? "" : structuredClone(path);
  return { origin, host: "", boot: "", stamp };
}

/** The time of a line that a collector or a logger wrote. A time alone is not enough, because messages quote times too. */
function timeOf(line: string): Stamp | null {
  const outer = readPrefix(line);
  const inner = readLogger(outer?.text ?? line);
  if (outer !== null && (outer.program !== "" || inner !== null))
    return outer.stamp ?? inner?.stamp ?? null;
  return inner !== null && (inner.level !== "" || inner.fields !== null) ? inner.stamp : null;
}

/** The form of the labels of these lines; null if they have none. */
function formOf(all: readonly string[]): Form | null {
  const lines = all.filter((line) => line !== "");
  // What follows a tag, or the prefix of a container runtime, is the program's own text.
  const isOwn = (line: string): boolean =>
    /^\{|^[\d-]{10}T\S+ std(?:out|err) [PF] /.test(line) || Boolean(readPrefix(line)?.program);
  // The word that begins a date, such as a weekday, is no label.
  const isDated = (line: string): boolean => /^[A-Z]/.test(line) && Boolean(readHead(line)?.stamp);
  const unread = lines.filter((line) => !isOwn(line) && timeOf(line) === null && !isDated(line));
  const prefixes = unread.map(prefixOf).filter((prefix) => prefix !== "");
  // A prefix repeats, unless there is only one line.
  const least = Math.max(Math.min(2, lines.length), lines.length / 10, 1);
  const fits = ({ pattern, isGuess }: Form): boolean => {
    const timed = prefixes.filter((prefix) => pattern.exec(prefix)?.[0] === prefix).length;
    if (timed >= least) return true;
    return !isGuess && unread.filter((line) => pattern.test(line)).length > lines.length / 2;
  };
  const known = FORMS.find(fits);
  if (known !== undefined || prefixes.length < least) return known ?? null;
  const form = formLike(prefixes);
  return fits(form) ? form : null;
}

/** The text before the line of a collector or a logger; "" if there is no such line. */
function prefixOf(line: string): string {
  for (const { index } of line.slice(0, PREFIX_MAX).matchAll(START))
    if (timeOf(line.slice(index)) !== null) return line.slice(0, index);
  return "";
}

/** A form with the most frequent punctuation of these prefixes, such as `[cp-1] ` or pdsh's `cp-1: `. Its words are the origin. */
function formLike(prefixes: readonly string[]): Form {
  const counts = new Map<string, number>();
  for (const prefix of prefixes) {
    const shape = prefix.replace(/([\w./@+-]+)|(\s+)|./gs, (text, word, space) => {
      if (word !== undefined) return WORD.source;
      return space === undefined ? text.replace(/[$(-*?[-^{-}]/, "\\$&") : String.raw`\s+`;
    });
    counts.set(shape, (counts.get(shape) ?? 0) + 1);
  }
  const [shape] = [...counts].reduce((best, each) => (each[1] > best[1] ? each : best));
  const namesOf = (prefix: string): string =>
    (prefix.match(WORD) ?? []).filter((word) => !NO_NAME.test(word)).join("/");
  // Words that seldom repeat, such as the IDs of requests, name no origin. But pdsh may have only one line of each host.
  const isName =
    new Set(prefixes.map(namesOf)).size <= Math.max(5, prefixes.length / 2) ||
    prefixes.every((prefix) => /^(?!.*[\da-f]{8})[a-z][\w.-]*: +$/.test(prefix));
  return {
    // The indentation after the prefix belongs to the line.
    pattern: new RegExp(`^${shape.replace(/\\s\+$/, String.raw`(?:\s+(?=[{\d])|\s|$$)`)}`),
    origin: ([prefix]) => (isName ? namesOf(prefix) : ""),
    isGuess: true,
  };
}
