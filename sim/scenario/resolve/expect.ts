import { RETIRED_CHECKS } from "../../../core/checks/cluster/index.js";
import { FACT_KINDS } from "../../../core/view/index.js";
import type { RawExpectation } from "../schema/timeline.js";
import type { Expectation, ExpectationKind, Moment } from "../spec/expectation.js";
import { readDuration, readSpan, writeDuration } from "../values/quantity.js";
import type { Span } from "../values/span.js";
import type { Path, SourceDocument } from "../yaml/document.js";
import type { Names } from "./names.js";

const SUBJECTS = [
  "leader",
  "unit",
  "hosts_on",
  "hosts_down",
  "members",
  "lock_holders",
  "quorum",
  "terms",
  "led",
  "outage",
  "errors",
  "requests",
  "containers",
  "facts",
  "keys",
  "invariant",
] as const;

/** Subjects that are measured over an interval. */
const MEASURES = ["terms", "led", "outage", "errors", "requests"] as const;

/** Keys for `unit`, of which an expectation has one. */
const OF_UNITS = ["active", "copies", "spread", "states", "jobs"] as const;

/** Other keys that a subject allows, besides those of time. */
const COMPANIONS: Readonly<Record<(typeof SUBJECTS)[number], readonly string[]>> = {
  leader: [],
  unit: [...OF_UNITS, "on"],
  hosts_on: ["count"],
  hosts_down: [],
  members: [],
  lock_holders: [],
  quorum: [],
  terms: [],
  led: [],
  outage: [],
  errors: [],
  requests: [],
  containers: ["count", "on"],
  facts: ["count", "of"],
  keys: ["count", "value"],
  invariant: ["is"],
};
const TIMES = ["by", "at", "during", "within"] as const;

/** Facts about the scenario that expectations depend on. */
export interface ExpectationContext {
  readonly names: Names;
  /** Length of the run, in µs. */
  readonly duration: number;
  /** Whether the scenario has a probe. */
  readonly probed: boolean;
  /** Whether the scenario has users. */
  readonly used: boolean;
  /** Names of all invariants; undefined to accept any name. */
  readonly invariants: readonly string[] | undefined;
  /** Plugins may add kinds of facts. */
  readonly hasPlugins: boolean;
}

/** Resolves a list of expectations. */
export function resolveExpectations(
  source: SourceDocument,
  at: Path,
  raw: readonly RawExpectation[],
  context: ExpectationContext,
): Expectation[] {
  return raw.flatMap((entry, i): Expectation[] => {
    const path: Path = [...at, i];
    const kind = resolveKind(source, path, entry, context);
    if (kind === null) return [];
    const when = resolveMoment(source, path, entry, kind, context.duration);
    return [{ ...kind, when, line: source.position(path).line }];
  });
}

function resolveKind(
  source: SourceDocument,
  path: Path,
  entry: RawExpectation,
  { names, probed, used, invariants, hasPlugins }: ExpectationContext,
): ExpectationKind | null {
  const subjects = SUBJECTS.filter((subject) => entry[subject] !== undefined);
  const [subject] = subjects;
  if (subject === undefined || subjects.length > 1) {
    source.report(
      path,
      subject === undefined ? "E_SCENARIO_MISSING_KEY" : "E_SCENARIO_VALUE",
      subject === undefined ? "an expectation without a subject" : subjects.join(" and "),
      `one of ${SUBJECTS.join(", ")}`,
      "Write one expectation for each subject.",
    );
    return null;
  }
  for (const key of [...OF_UNITS, "on", "count", "value", "of", "is"] as const) {
    if (entry[key] === undefined || COMPANIONS[subject].includes(key)) continue;
    const found = `${key} with ${subject}`;
    const expected = allowedWith(subject);
    const advice = `Remove ${key}.`;
    source.report([...path, key], "E_SCENARIO_UNKNOWN_KEY", found, expected, advice, "key");
  }
  if (entry.leader !== undefined) {
    if (entry.leader === "exactly-one") return { kind: "leaders", count: { low: 1, high: 1 } };
    if (entry.leader === "none") return { kind: "leaders", count: { low: 0, high: 0 } };
    const host = names.hosts.findIndex(({ name }) => name === entry.leader);
    if (host >= 0) return { kind: "leads", host };
    const known = ["exactly-one", "none", ...names.hosts.map(({ name }) => name)];
    names.unknown([...path, "leader"], "leader", entry.leader, known);
    return null;
  }
  if (entry.unit !== undefined) return resolveUnit(source, path, entry, entry.unit, names);
  if (entry.containers !== undefined) {
    const { containers } = entry;
    const count = counted(source, path, entry);
    const on = entry.on === undefined ? null : names.hostList([...path, "on"], entry.on);
    return count && { kind: "containers", containers, count, on };
  }
  if (entry.keys !== undefined) {
    const count = counted(source, path, entry);
    return count && { kind: "keys", keys: entry.keys, holding: entry.value ?? null, count };
  }
  if (entry.facts !== undefined) {
    if (entry.during === undefined) {
      return missing(source, path, "during", "an interval, such as during: 2m..7m");
    }
    if (!hasPlugins && !FACT_KINDS.includes(entry.facts)) {
      const [machine] = entry.facts.split(".");
      const alike = FACT_KINDS.filter((kind) => kind.startsWith(`${machine}.`));
      names.unknown([...path, "facts"], "kind of fact", entry.facts, [
        ...alike,
        ...FACT_KINDS.filter((kind) => !alike.includes(kind)),
      ]);
    }
    const value = counted(source, path, entry);
    return value && { kind: "facts", fact: entry.facts, of: entry.of ?? null, value };
  }
  if (entry.hosts_on !== undefined) {
    const version = names.release([...path, "hosts_on"], entry.hosts_on);
    return { kind: "hosts-on", version, count: entry.count ?? "all" };
  }
  if (entry.hosts_down !== undefined) return { kind: "hosts-down", count: entry.hosts_down };
  if (entry.members !== undefined) return { kind: "members", count: entry.members };
  if (entry.lock_holders !== undefined) return { kind: "lock-holders", count: entry.lock_holders };
  if (entry.quorum !== undefined) return { kind: "quorum", is: entry.quorum };
  for (const measure of MEASURES) {
    const value = entry[measure];
    if (value === undefined) continue;
    if (entry.during === undefined) {
      return missing(source, path, "during", "an interval, such as during: 2m..7m");
    }
    if (measure === "outage" && !probed) {
      const found = "an outage without a probe";
      const advice = "Add `probe: { every: 250ms }` to the scenario.";
      source.report([...path, measure], "E_SCENARIO_REFERENCE", found, "a probe", advice, "key");
    }
    if (measure === "errors" && !used) {
      const found = "errors without users";
      const advice = "Add `users: { through: HOSTS }` to the scenario.";
      source.report([...path, measure], "E_SCENARIO_REFERENCE", found, "users", advice, "key");
    }
    return { kind: measure, value };
  }
  const name = entry.invariant ?? "";
  if (RETIRED_CHECKS.has(name)) {
    source.warnOfRetired([...path, "invariant"], name);
  } else if (invariants !== undefined && !invariants.includes(name)) {
    names.unknown([...path, "invariant"], "invariant", name, invariants);
  }
  if (entry.is === undefined) return missing(source, path, "is", "held or violated");
  return { kind: "invariant", name, is: entry.is };
}

/** Resolves an expectation about units, which has one of `active`, `copies` and `spread`. */
function resolveUnit(
  source: SourceDocument,
  path: Path,
  entry: RawExpectation,
  unit: string,
  names: Names,
): ExpectationKind | null {
  const asked = OF_UNITS.filter((key) => entry[key] !== undefined);
  if (asked.length > 1) {
    const found = asked.join(" and ");
    source.report(path, "E_SCENARIO_VALUE", found, `one of ${OF_UNITS.join(", ")}`, "Keep one.");
    return null;
  }
  const [what] = asked;
  if (what === "states" || what === "jobs") {
    if (entry.during === undefined) {
      return missing(source, path, "during", "an interval, such as during: 2m..7m");
    }
    const on = entry.on === undefined ? null : names.hostList([...path, "on"], entry.on);
    return { kind: "unit-steps", unit, what, steps: entry[what] ?? [], on };
  }
  if (entry.on !== undefined && entry.active === undefined) {
    return missing(source, path, "active", "a count, such as active: 1");
  }
  if (entry.copies !== undefined) return { kind: "unit-copies", unit, count: entry.copies };
  if (entry.spread !== undefined) return { kind: "unit-spread", unit, count: entry.spread };
  if (entry.active === undefined)
    return missing(source, path, "active", "a count, such as active: 3");
  const on = entry.on === undefined ? null : names.hostList([...path, "on"], entry.on);
  return { kind: "unit-active", unit, count: entry.active, on };
}

/** Returns `count`, which must not be `all`. */
function counted(source: SourceDocument, path: Path, entry: RawExpectation): Span | null {
  if (entry.count === undefined) return missing(source, path, "count", "a count, such as count: 3");
  if (entry.count !== "all") return entry.count;
  source.report(
    [...path, "count"],
    "E_SCENARIO_VALUE",
    "all",
    "a count such as 3 or 1..",
    "Write a number.",
  );
  return null;
}

/** The keys that an expectation about this subject may have, as a message lists them. */
function allowedWith(subject: (typeof SUBJECTS)[number]): string {
  return `only ${[...COMPANIONS[subject], ...TIMES].join(", ")}`;
}

function missing(source: SourceDocument, path: Path, key: string, expected: string): null {
  source.report(path, "E_SCENARIO_MISSING_KEY", `no "${key}"`, expected, "Add it.");
  return null;
}

function resolveMoment(
  source: SourceDocument,
  path: Path,
  entry: RawExpectation,
  kind: ExpectationKind,
  duration: number,
): Moment {
  const given = TIMES.filter((key) => entry[key] !== undefined);
  if (given.length > 1) {
    const found = given.join(" and ");
    source.report(path, "E_SCENARIO_VALUE", found, `one of ${TIMES.join(", ")}`, "Keep one.");
  }
  const [key] = given;
  const within = (time: number): number => {
    if (key !== undefined && time > duration) {
      source.report(
        [...path, key],
        "E_SCENARIO_VALUE",
        writeDuration(time),
        `a time within the run, which lasts ${writeDuration(duration)}`,
        "Use an earlier time, or make the run longer.",
      );
    }
    return time;
  };
  if (entry.by !== undefined) return { kind: "by", time: within(entry.by) };
  if (entry.at !== undefined) return { kind: "at", time: within(entry.at) };
  const interval = entry.during ?? entry.within;
  if (key === undefined || interval === undefined) return defaultTime(kind, duration);
  const written = interval.endsWith("..") ? interval + writeDuration(duration) : interval;
  const span = written.includes("..") ? readSpan(written, readDuration) : null;
  if (span === null || span.low < 0) {
    const expected = "an interval such as 5m..10m, or 5m.. for the rest of the run";
    source.report(
      [...path, key],
      "E_SCENARIO_VALUE",
      `"${interval}"`,
      expected,
      "Correct the interval.",
    );
    return { kind: "end" };
  }
  const from = span.low;
  const until = within(span.high);
  if ("value" in kind && from >= until) {
    const found = `"${interval}"`;
    source.report(
      [...path, key],
      "E_SCENARIO_VALUE",
      found,
      "an interval longer than 0",
      "Use a later end.",
    );
  }
  return entry.during === undefined
    ? { kind: "sometime", from, until }
    : { kind: "throughout", from, until };
}

/** The time of an expectation without one: the end of the run; for violations, the whole run. */
function defaultTime(kind: ExpectationKind, duration: number): Moment {
  const whole = { from: 0, until: duration };
  if (kind.kind === "quorum" && kind.is === "lost") return { kind: "sometime", ...whole };
  if (kind.kind !== "invariant") return { kind: "end" };
  return { kind: kind.is === "held" ? "throughout" : "sometime", ...whole };
}
