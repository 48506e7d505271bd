import {
  compareNames,
  listNames,
  type UnitVersions,
  type VersionChange,
  Versions,
} from "../../../../core/view/index.js";
import { facts as factsOf, type LoggedFact, type Timeline } from "../../timeline/index.js";
import { type Clause, shortened, whoOf } from "./clause.js";

/** An upgrade or a rollback, with the start that shows it. */
export interface Change extends VersionChange {
  readonly fact: LoggedFact;
}

/** The versions of programs in some facts. Both lists are empty without an upgrade. */
export interface Rollout {
  readonly changes: readonly Change[];
  /** By host. */
  readonly copies: readonly UnitVersions[];
}

/** Most changes in a sentence. */
const TOLD_MAX = 4;

export function rolloutIn(facts: Iterable<LoggedFact>): Rollout {
  const versions = new Versions();
  const changes = [...facts].flatMap((fact) => {
    const change = fact.kind === "program.started" ? versions.started(fact.host, fact.data) : null;
    return change === null ? [] : { ...change, fact };
  });
  return { changes, copies: versions.changed.toSorted((a, b) => compareNames(a.host, b.host)) };
}

/** `was rolled back from v2.js to v1.js`. */
export function changeText({ from, to, isRollback }: VersionChange): string {
  return `was ${isRollback ? "rolled back" : "upgraded"} from ${shortened(from)} to ${shortened(to)}`;
}

/** The changes of the involved copies. If they had none, the last one of another copy may have reached them. */
export function changeClauses({ changes }: Rollout, involved: readonly string[]): Clause[] {
  const own = changes.filter(({ fact }) => involved.includes(whoOf(fact)));
  return (own.length > 0 ? own.slice(-TOLD_MAX) : changes.slice(-1)).map((change) => {
    return { who: whoOf(change.fact), text: changeText(change), facts: [change.fact] };
  });
}

/** `app-1 and app-3 had v1.js, and app-2 had v2.js`; "" without an upgrade. */
export function versionsText({ copies }: Rollout): string {
  const hosts = new Map<string, string[]>();
  for (const { host, programs } of copies) {
    const program = programs.at(-1) ?? "";
    hosts.set(program, [...(hosts.get(program) ?? []), host]);
  }
  return [...hosts]
    .map(([program, names]) => `${listNames(names)} had ${shortened(program)}`)
    .join(", and ");
}

/** A line for each copy of an upgraded program, with the versions that it has run. */
export function versionLines(timeline: Timeline): string[] {
  const { changes, copies } = rolloutIn(factsOf(timeline, ["program.started"]));
  return copies.map(({ host, unit, programs }) => {
    const last = changes.findLast(({ fact }) => fact.host === host && fact.data.unit === unit);
    const history = programs.map((program) => shortened(program)).join(", then ");
    const note = last === undefined ? " (not upgraded)" : last.isRollback ? " (rolled back)" : "";
    return `${host} ran ${history}${note}`;
  });
}
