import { SECOND } from "../../../../core/kernel/index.js";
import type { Fields } from "../../../../core/view/index.js";
import type { Entry } from "../entry.js";
import type { Context, Said } from "../program.js";
import { errorOf, quoted, TROUBLE, withError } from "./said.js";

/** How long before its end a process may have said why. */
const WORDS_MAX = 10 * SECOND;

/** Programs that start the process of a unit under their own name. */
const LAUNCHER = /^(?:(?:ba)?sh|env|docker|podman|rkt|hyperkube|java|node|python[\d.]*|.*\.sh)$/;

/** The tags under which the process of a unit is likely to log: `docker` as `dockerd`, `etcd-member` as `etcd`, `snap.a.b` as `a.b`. */
function tagsOf(unit: string): string[] {
  const name = unit.replace(/^snap\.|@.*|\.\w+$/g, "");
  const parts = name.split("-");
  const heads = parts.map((_, i) => parts.slice(0, parts.length - i).join("-"));
  const others = [`${name}d`, name.replace(/d$/, ""), name.replaceAll("-", "_")];
  return [name, ...others, ...heads].filter((tag) => tag !== "systemd" && tag !== "");
}

/** The last entries of the process of a unit. The text forms of a journal do not say which unit wrote a line. */
function wordsOf(unit: string, { at }: Entry, context: Context): readonly Entry[] {
  for (const program of tagsOf(unit)) {
    const words = context.lastWords({ unit, program });
    if (words.length > 0) return words;
  }
  // Under another name it is a launcher, or a process that has only just begun to write. A daemon that runs on is neither.
  const words = context.lastWords().filter((one) => one.unit === "" && one.program !== "");
  const isYoung = words.every((one) => at - one.at <= WORDS_MAX);
  return words.filter((one) => (isYoung || LAUNCHER.test(one.program)) && at - one.at <= SECOND);
}

const SIGNAL = /\bSIG(?:TERM|INT)\b|\b(?:received|caught|got|on) signal\b|\bsignal received\b/i;

/** Whether the process of a unit said just before its end that it had got a signal. */
export function reportsSignal(unit: string, end: Entry, context: Context): boolean {
  return tagsOf(unit)
    .flatMap((program) => context.lastWords({ unit, program }))
    .some(({ at, message }) => Math.abs(end.at - at) <= WORDS_MAX && SIGNAL.test(message));
}

const LAST_LINES = 3;

/**
 * The last lines of a process before its unit failed, whatever their words. They are only quoted, and supply no cause. `before` is the time
 * from a line to the failure, which stays right when the year or zone of the file is corrected.
 */
export function lastLines(unit: string, failure: Entry, context: Context): Fields[] {
  const [tag] = tagsOf(unit);
  const isOwn = (entry: Entry): boolean =>
    entry.unit === "" ? entry.program === tag : entry.unit === unit;
  const mayBeOwn = (entry: Entry): boolean =>
    entry.unit === "" && Math.abs(failure.at - entry.at) <= WORDS_MAX;
  return wordsOf(unit, failure, context)
    .filter((entry) => entry.boot === failure.boot && (isOwn(entry) || mayBeOwn(entry)))
    .slice(-LAST_LINES)
    .map((entry) => ({
      file: entry.file,
      line: entry.line,
      text: quoted(`${isOwn(entry) ? "" : `${entry.program}: `}${withError(entry)}`),
      before: Math.max(0, Math.round(failure.at - entry.at)) || 0,
    }));
}

/** The last complaint of a process before systemd reported that its unit failed. */
export function lastWords(unit: string, failure: Entry, context: Context): Said[] {
  const isGrave = (entry: Entry) =>
    /^(?:error|fatal)$/.test(entry.level) || /^(?:\w*\W+)?(?:error|panic): /i.test(entry.message);
  const complaints = wordsOf(unit, failure, context).filter((entry) => {
    const isRecent = entry.boot === failure.boot && Math.abs(failure.at - entry.at) <= WORDS_MAX;
    const text = quoted(withError(entry));
    return isRecent && (isGrave(entry) || TROUBLE.test(text) || Boolean(errorOf(entry)?.cause));
  });
  const latest = complaints.filter(({ at }) => failure.at - at <= SECOND);
  // What follows a fatal error, or one that is known, only reports its effects.
  const entry =
    complaints.findLast(({ level }) => level === "fatal") ??
    latest.findLast((one) => !/info|warning/.test(one.level) && errorOf(one)?.cause) ??
    latest.findLast(isGrave) ??
    latest.findLast((one) => errorOf(one)?.cause) ??
    complaints.at(-1);
  if (entry === undefined || context.memory.get(unit) === entry.line) return [];
  context.memory.set(unit, entry.line);
  const isNamed = entry.unit === unit || tagsOf(unit).includes(entry.program);
  const data = {
    unit,
    message: quoted(withError(entry)),
    error: errorOf(entry)?.name ?? "",
    ...(!isNamed && { isInferred: true }),
  };
  return [{ kind: "host.last-words", data, at: Math.min(failure.at, entry.at), entry }];
}
