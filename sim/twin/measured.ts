import { durationsIn } from "../../core/checks/compare/index.js";
import type { LogHeader, LogRecord, Micros } from "../../core/kernel/index.js";
import { type Fields, fieldsOf, numberOf, textOf } from "../../core/view/index.js";
import type { MeasuredSpan, MeasuredTimes } from "../plan/index.js";

/**
 * Measures the times that a plan needs: by the driver's own figures, or else by what was observed of the hosts. A rehearsal
 * simulates each command of the driver. A plan doesn't, so it gets their sum.
 *
 * @param file - the name of the log, for the answer
 */
export function measureTimes(
  file: string,
  header: LogHeader,
  records: () => Iterable<LogRecord>,
): MeasuredTimes {
  const source = header.kind === "run" ? `${file}, a simulated run` : file;
  const updates = updatesIn(records());
  if (updates !== null) {
    const of = (key: keyof Update) => spanOf(updates.flatMap((update) => update[key] ?? []));
    return {
      source,
      install: of("install"),
      reboot: of("reboot"),
      drain: of("drain"),
      steps: of("steps"),
    };
  }
  const seen = durationsIn(header, records());
  // An observer knows a time only to its polling interval, so the middle is the best guess.
  const of = (wanted: string): Micros[] =>
    seen.flatMap(({ kind, min, max }) => (kind === wanted && max !== null ? (min + max) / 2 : []));
  const boots = of("boot");
  const rejoin = sum(of("rejoin")) / Math.max(boots.length, of("rejoin").length);
  return {
    source,
    install: spanOf(of("install")),
    reboot: spanOf(boots.map((boot) => boot + rejoin)),
  };
}

const sum = (times: readonly Micros[]): Micros => times.reduce((total, time) => total + time, 0);

/**
 * The widest range within the samples that has their mean in its middle. Plans draw evenly, so with the whole range one slow host
 * would slow down all.
 */
function spanOf(samples: readonly Micros[]): MeasuredSpan | undefined {
  if (samples.length === 0) return undefined;
  const mean = sum(samples) / samples.length;
  const sorted = samples.toSorted((left, right) => left - right);
  const reach = Math.max(0, Math.min(mean - (sorted[0] ?? 0), (sorted.at(-1) ?? 0) - mean));
  return { low: Math.round(mean - reach), high: Math.round(mean + reach), samples: samples.length };
}

type Update = Record<Exclude<keyof MeasuredTimes, "source">, Micros | undefined>;

/** A fact of the driver about one host. */
interface Mark {
  readonly at: Micros;
  /** Its step, or else its kind without `rollout.`. */
  readonly name: string;
  readonly fields: Fields;
}

/** The updates that succeeded. Null if the log has no rollout. */
function updatesIn(records: Iterable<LogRecord>): Update[] | null {
  let updates: Update[] | null = null;
  const open = new Map<string, Mark[]>();
  /** When the driver turned to the next host; null if unknown. */
  let freeAt: Micros | null = null;
  const ended = new Set<string>();
  for (const { at, type, kind, data } of records) {
    if (type !== "fact" || !kind.startsWith("rollout.")) continue;
    const fields = fieldsOf(data);
    const host = textOf(fields, "host");
    const mark = { at, fields, name: textOf(fields, "step") || kind.slice("rollout.".length) };
    const marks = open.get(host);
    if (kind === "rollout.started") {
      // The time without a driver belongs to no update.
      open.clear();
      ended.clear();
      updates ??= [];
      freeAt = at;
    } else if (host === "") {
      // A pause ends, or the next host is told how long it has to wait for its turn.
      freeAt = Math.max(freeAt ?? 0, at + numberOf(fields, "delay", 0));
    } else if (kind === "rollout.failed") {
      ended.add(host);
      freeAt = null;
    } else if (ended.has(host)) {
      // Its last hooks delay the next host, and count for that one.
      if (kind === "rollout.waiting") freeAt = null;
    } else if (kind === "rollout.updated") {
      updates?.push(...updateOf([...(marks ?? []), mark]));
      ended.add(host);
      freeAt = Math.max(freeAt ?? 0, at);
    } else if (marks !== undefined) marks.push(mark);
    else {
      const survey = { at: Math.min(freeAt ?? at, at), name: "survey", fields: {} };
      open.set(host, [survey, mark]);
      freeAt = null;
    }
  }
  return updates;
}

/** After these marks the driver is at work. After the others it waits for the host, or for a rule that plans have themselves. */
const WORK = new Set(["survey", "mark-good", "note", "installed", "hook", "drained", "uncordoned"]);

/** Empty unless this driver has timed the reboot. */
function updateOf(marks: readonly Mark[]): Update[] {
  const last = (wanted: string) => marks.findLast(({ name }) => name === wanted);
  const took = (name: string): Micros | undefined => {
    const time = numberOf(last(name)?.fields ?? {}, "took", -1);
    return time < 0 ? undefined : time;
  };
  const [boot, health = 0, bootedAt = 0] = [took("booted"), took("updated"), last("booted")?.at];
  if (boot === undefined) return [];
  const work = marks.map(({ at, name }, i) => {
    const isInReboot = at >= bootedAt && at < bootedAt + health;
    return WORK.has(name) && !isInReboot ? (marks[i + 1]?.at ?? at) - at : 0;
  });
  const [cordoned, drained] = [last("cordoned"), last("drained")];
  const drain = cordoned && drained && Math.max(0, drained.at - cordoned.at);
  return [{ install: took("installed"), reboot: boot + health, drain, steps: sum(work) }];
}
