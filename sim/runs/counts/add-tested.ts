/** Adds up what several runs have tested. */

import {
  failureOf,
  harmKeyOf,
  INPUTS_MAX,
  type Tested,
  type TestedCommands,
  type TestedCrashLoop,
  type TestedEnding,
  type TestedFault,
  type TestedProgram,
  type TestedProperty,
  type TestedRequests,
  type TestedRollouts,
  type TestedTime,
  type TestedWorkload,
} from "./tested.js";
import { addTransactions } from "./transactions.js";

/** Programs may compute their messages, so that each run has new ones. */
const ASSERTIONS_MAX = 10_000;

/** Adds the counts of later runs, which have the same properties. */
export function addTested(earlier: Tested, later: Tested): Tested {
  const [one, other] = [earlier.histories, later.histories];
  return {
    ...earlier,
    runs: earlier.runs + later.runs,
    faults: merge(earlier.faults, later.faults, ({ kind }) => kind, addFaults),
    ...(later.moves && {
      moves: earlier.moves ? sum(earlier.moves, later.moves, ["runs", "count"]) : later.moves,
    }),
    ...(later.steps && {
      steps: merge(
        earlier.steps ?? [],
        later.steps,
        ({ fact }) => fact,
        (a, b) => sum(a, b, ["struck"]),
      ),
    }),
    programs: merge(earlier.programs, later.programs, ({ name }) => name, addPrograms),
    // By position, because two properties may have the same name.
    properties: merge(earlier.properties, later.properties, (_, i) => i, addProperties),
    histories:
      one === null || other === null
        ? (one ?? other)
        : sum(one, other, ["decided", "undecided", "requests", "succeeded", "reads"]),
    ...(later.tests && {
      tests: merge(
        earlier.tests ?? [],
        later.tests,
        ({ name }) => name,
        (a, b) => ({ ...b, ...sum(a, b, ["passed", "failed"]) }),
      ),
    }),
    ...((earlier.leaks ?? later.leaks) && {
      leaks: merge(
        earlier.leaks ?? [],
        later.leaks ?? [],
        (text) => text.replace(/ .*/s, ""),
        (first) => first,
      ),
    }),
    ...(later.workload && { workload: addWorkloads(earlier.workload, later.workload) }),
    ...(later.rollouts && { rollouts: addRollouts(earlier.rollouts, later.rollouts) }),
    ...(later.pods && {
      pods: {
        ...earlier.pods,
        ...later.pods,
        ...(earlier.pods?.operators && { operators: earlier.pods.operators }),
        harms: merge(earlier.pods?.harms ?? [], later.pods.harms, harmKeyOf, (first) => first),
        fixes: merge(
          earlier.pods?.fixes ?? [],
          later.pods.fixes,
          (fix) => JSON.stringify(fix),
          (first) => first,
        ),
        ...(later.pods.untested && {
          untested: [...new Set([...(earlier.pods?.untested ?? []), ...later.pods.untested])],
        }),
      },
    }),
    ...(later.assertions && {
      assertions: merge(
        earlier.assertions ?? [],
        later.assertions,
        ({ type, message }) => `${type} ${message}`,
        (a, b) => sum(a, b, ["reached", "satisfied"]),
      ).slice(0, ASSERTIONS_MAX),
    }),
    ...(later.releases && {
      releases: merge(
        earlier.releases ?? [],
        later.releases,
        ({ version }) => version,
        (a, b) => ({
          ...sum(a, b, ["booted"]),
          hosts: [...new Set([...a.hosts, ...b.hosts])].sort(),
        }),
      ),
    }),
    ...(later.agentExpiries && {
      agentExpiries: (earlier.agentExpiries ?? 0) + later.agentExpiries,
    }),
    ...(later.daemons && {
      daemons: merge(
        earlier.daemons ?? [],
        later.daemons,
        ({ program }) => program,
        (a, b) => sum(a, b, ["worked"]),
      ),
    }),
    ...(later.recoveries && { recoveries: (earlier.recoveries ?? 0) + later.recoveries }),
    ...(later.idleRuns && { idleRuns: (earlier.idleRuns ?? 0) + later.idleRuns }),
    ...(later.unreadAssertion && {
      unreadAssertion: earlier.unreadAssertion ?? later.unreadAssertion,
    }),
    ...(later.untestedGates && {
      untestedGates: addCalls(earlier.untestedGates, later.untestedGates),
    }),
  };
}

function addRollouts(one: TestedRollouts | undefined, other: TestedRollouts): TestedRollouts {
  if (one === undefined) return other;
  const longestFirst = (key: "outage" | "leastOutage" | "stop"): TestedTime[] =>
    [one, other].flatMap((each) => each[key] ?? []).sort((a, b) => b.time - a.time);
  return {
    ...sum(one, other, ["done", "halted"]),
    outage: longestFirst("outage")[0] ?? null,
    leastOutage: longestFirst("leastOutage").at(-1) ?? null,
    stop: longestFirst("stop")[0] ?? null,
    killed: merge(
      one.killed,
      other.killed,
      ({ hosts }) => hosts.join(),
      (first) => first,
    ),
    ...(other.requests && { requests: addRequests(one.requests, other.requests) }),
  };
}

function addRequests(one: TestedRequests | undefined, other: TestedRequests): TestedRequests {
  if (one === undefined) return other;
  const { worst } = other.worst.failed > one.worst.failed ? other : one;
  return { ...sum(one, other, ["sent", "failed"]), worst };
}

/** Joins two values of `workload`. */
export function addWorkloads(
  one: TestedWorkload | undefined,
  other: TestedWorkload,
): TestedWorkload {
  if (one === undefined) return other;
  return {
    ...other,
    ...sum(one, other, ["confirmed", "audited"]),
    silent: addCalls(one.silent, other.silent),
    ...(other.commands && { commands: addCommands(one.commands, other.commands) }),
    ...((one.transactions ?? other.transactions) && {
      transactions: addTransactions(one.transactions, other.transactions),
    }),
    ...(other.idle && {
      idle: merge(
        one.idle ?? [],
        other.idle,
        ({ host }) => host,
        (a, b) => ({ ...sum(a, b, ["runs"]), inFirstRun: a.inFirstRun || b.inFirstRun }),
      ),
    }),
  };
}

function addFaults(one: TestedFault, other: TestedFault): TestedFault {
  const { unknownUnits: earlier = [], ...counts } = sum(one, other, [
    "wanted",
    "planned",
    "struck",
  ]);
  const unknownUnits = earlier.filter((unit) => other.unknownUnits?.includes(unit));
  return unknownUnits.length === 0 ? counts : { ...counts, unknownUnits };
}

/** Joins two lists of `crashLoops`. */
export function addCrashLoops(
  one: readonly TestedCrashLoop[] | undefined,
  other: readonly TestedCrashLoop[],
): TestedCrashLoop[] {
  return merge(
    one ?? [],
    other,
    ({ ending, isTotal }) => `${isTotal} ${failureOf(ending)}`,
    (a, b) => ({ ...a, needsNoFault: a.needsNoFault || b.needsNoFault }),
  );
}

/** A call may name a random address, so there can be any number of them. */
const CALLS_MAX = 10;

/** Joins two lists such as `ioAtLoad`. */
export function addCalls(one: readonly string[] | undefined, other: readonly string[]): string[] {
  return [...new Set([...(one ?? []), ...other])].sort().slice(0, CALLS_MAX);
}

/** One run names a loop with all its copies, and none may be dropped. */
export function addSpins(one: readonly string[] | undefined, other: readonly string[]): string[] {
  return [...new Set([...(one ?? []), ...other])].sort();
}

/** The names of files may be random, so that each run has new points. */
const POINTS_MAX = 1000;

type Points = NonNullable<TestedProgram["points"]>;

/** Joins two lists of `points`. */
export function addPoints(one: Points | undefined, other: Points): Points {
  return merge(
    one ?? [],
    other,
    ({ name }) => name,
    (a, b) => sum(a, b, ["struck"]),
  ).slice(0, POINTS_MAX);
}

const NAME_LISTS = [
  "ioAtLoad",
  "diskErrors",
  "refused",
  "lacked",
  "addons",
  "fileAddons",
  "stoppedAddons",
  "realFiles",
  "shellHosts",
] as const;

function addPrograms(one: TestedProgram, other: TestedProgram): TestedProgram {
  const endings = addEndings(one.endings, other.endings);
  return {
    ...other,
    ...sum(one, other, ["started", "said", "requests", "communicated"]),
    ...(other.upgrades && { upgrades: (one.upgrades ?? 0) + other.upgrades }),
    ...(other.rollbacks && { rollbacks: (one.rollbacks ?? 0) + other.rollbacks }),
    ...Object.fromEntries(
      NAME_LISTS.flatMap((list) => (other[list] ? [[list, addCalls(one[list], other[list])]] : [])),
    ),
    ...(other.spins && { spins: addSpins(one.spins, other.spins) }),
    ...(other.outputLimit && { outputLimit: other.outputLimit }),
    ...(other.points && { points: addPoints(one.points, other.points) }),
    ...(other.crashLoops && { crashLoops: addCrashLoops(one.crashLoops, other.crashLoops) }),
    endings,
  };
}

/** Errors of one class and place count together, because their messages often have values in them. */
export function addEndings(
  earlier: readonly TestedEnding[],
  later: readonly TestedEnding[],
): TestedEnding[] {
  return merge(
    earlier,
    later,
    ({ reason, detail, place }) => `${reason} ${detail} ${place}`,
    (one, other) => sum(one, other, ["count"]),
  );
}

function addProperties(one: TestedProperty, other: TestedProperty): TestedProperty {
  const inputs = merge(
    one.inputs,
    other.inputs,
    ({ kind, name }) => `${kind} ${name}`,
    (a, b) => ({ ...sum(a, b, ["found", "foundFor"]), most: Math.max(a.most, b.most) }),
  ).slice(0, INPUTS_MAX);
  const [a, b] = [one.late, other.late];
  const late = a && b ? { runs: a.runs + b.runs, by: Math.max(a.by, b.by) } : (a ?? b);
  return { ...sum(one, other, ["judged", "satisfied", "pending"]), ...(late && { late }), inputs };
}

/** Adds the rows that have the same key, and keeps the order in which keys first appear. */
function merge<Row>(
  earlier: readonly Row[],
  later: readonly Row[],
  keyOf: (row: Row, position: number) => string | number,
  add: (one: Row, other: Row) => Row,
): Row[] {
  const rows = new Map(earlier.map((row, i) => [keyOf(row, i), row]));
  for (const [i, row] of later.entries()) {
    const key = keyOf(row, i);
    const known = rows.get(key);
    rows.set(key, known === undefined ? row : add(known, row));
  }
  return [...rows.values()];
}

function sum<Field extends string, Row extends Readonly<Record<Field, number>>>(
  one: Row,
  other: Row,
  fields: readonly Field[],
): Row {
  const sums = fields.map((field) => [field, one[field] + other[field]]);
  return { ...one, ...Object.fromEntries(sums) };
}

/** Joins two values of `commands`. */
export function addCommands(
  one: TestedCommands | undefined,
  other: TestedCommands,
): TestedCommands {
  if (one === undefined) return other;
  return { ...sum(one, other, ["calls", "succeeded"]), error: one.error || other.error };
}
