import { findCycle } from "./cycles.js";
import { committedOf, type Edge, edgesOfList, edgesOfTime } from "./dependencies.js";
import {
  type Anomaly,
  type AnomalyKind,
  anomaly,
  ISOLATIONS,
  type Isolation,
  type Transaction,
} from "./history.js";
import { dirtyRead, incompatibleOrder, listsOf, lostCommit, lostUpdate } from "./lists.js";

/** The kinds of edges of which each level allows no cycle. */
const EDGES: Readonly<Record<Isolation, readonly Edge["kind"][]>> = {
  "read-committed": ["ww", "wr"],
  "snapshot-isolation": ["ww", "wr", "rw"],
  serializable: ["ww", "wr", "rw"],
  "strict-serializable": ["ww", "wr", "rw", "time"],
};

/**
 * Returns an anomaly that the level forbids, or null. Of several, it is one that the weakest level forbids. The time is linear in
 * the size of the history if the lists stay short.
 *
 * @throws {RangeError} for an unknown level, a value that is appended to a list twice, or a committed read without a list
 */
export function findAnomaly(history: readonly Transaction[], isolation: Isolation): Anomaly | null {
  if (!ISOLATIONS.includes(isolation))
    throw new RangeError(`the level is "${isolation}"; expected one of ${ISOLATIONS.join(", ")}`);
  const lists = listsOf(history);
  if (!Array.isArray(lists)) return lists;
  const rules = [dirtyRead, lostCommit, incompatibleOrder];
  if (isolation !== "read-committed") rules.push(lostUpdate);
  for (const rule of rules)
    for (const list of lists) {
      const found = rule(list);
      if (found !== null) return found;
    }
  const committed = committedOf(history, lists);
  const edges = [
    ...lists.flatMap((list) => edgesOfList(list, committed)),
    ...(EDGES[isolation].includes("time") ? edgesOfTime(committed) : []),
  ];
  const cycleAt = (level: Isolation): Edge[] | null =>
    findCycle(
      edges.filter(({ kind }) => EDGES[level].includes(kind)),
      level === "snapshot-isolation",
    );
  // Most histories have no cycle, and need only this one search.
  const cycle = cycleAt(isolation);
  if (cycle === null) return null;
  const weaker = ISOLATIONS.slice(0, ISOLATIONS.indexOf(isolation)).map(cycleAt);
  const told = forTelling(weaker.find((each) => each !== null) ?? cycle);
  const transactions = told.map(({ from }) => from);
  return anomaly(kindOf(told), told.map(reasonOf), transactions);
}

/** Begins with what a transaction did not see, and leaves out the transactions that only pass on the order of time. */
function forTelling(cycle: readonly Edge[]): Edge[] {
  const missed = cycle.findIndex(({ kind }) => kind === "rw");
  const first = missed >= 0 ? missed : cycle.findIndex(({ kind }) => kind !== "time");
  const joined: Edge[] = [];
  for (const edge of [...cycle.slice(first), ...cycle.slice(0, first)]) {
    const last = joined.at(-1);
    if (last?.kind === "time" && edge.kind === "time")
      joined[joined.length - 1] = { ...last, to: edge.to };
    else joined.push(edge);
  }
  return joined;
}

function kindOf(cycle: readonly Edge[]): AnomalyKind {
  const count = (kind: Edge["kind"]): number => cycle.filter((edge) => edge.kind === kind).length;
  if (count("time") > 0) return count("rw") > 0 ? "stale-read" : "realtime";
  if (count("rw") === 0) return count("wr") > 0 ? "G1c" : "G0";
  if (count("rw") === 1) {
    if (new Set(cycle.map(({ key }) => key)).size > 1) return "G-single";
    return count("wr") > 0 ? "P2" : "P4";
  }
  const isSkew = cycle.some(({ kind }, i) => kind === "rw" && cycle.at(i - 1)?.kind === "rw");
  return isSkew ? "G2-item" : "G-nonadjacent";
}

function reasonOf({ from, to, kind, key, value }: Edge): string {
  switch (kind) {
    case "ww":
      return `${to.name} appended ${value} to list ${key} after ${from.name}`;
    case "wr":
      return `${to.name} saw the ${value} that ${from.name} appended to list ${key}`;
    case "rw":
      return `${from.name} did not see the ${value} that ${to.name} appended to list ${key}`;
    case "time":
      return `${from.name} ended before ${to.name} began`;
  }
}
