import { type Micros, SECOND } from "../../../../core/kernel/index.js";
import { listOf, numberOf } from "../../../../core/view/index.js";
import type { LoggedFact } from "../../timeline/index.js";
import type { Disturbance } from "../disturbances.js";
import type { Problem } from "../problems/problem.js";
import { whoOf } from "./clause.js";
import { victimsOf } from "./faults.js";

/** A plan with more faults was not shrunk, so not all of them matter. */
const FAULTS_MAX = 3;

/** Longest time between the end of a fault and a violation that is told with it, in a plan that was not shrunk. */
export const AFTERMATH: Micros = 15 * SECOND;

/** Enough for a boot and a start. */
const RECOVERY: Micros = 5 * SECOND;

/** The part of a run that a story tells. A violation that is judged at the end has its cause long before. */
export interface Focus {
  readonly faults: readonly Disturbance[];
  readonly until: Micros;
  /** The last sign of work, if the work has stopped for good. */
  readonly lastWork?: LoggedFact;
}

/** The copies that a blamed fact is about. */
export const suspectsOf = (fact: LoggedFact): string[] =>
  fact.kind === "program.audited" || fact.kind === "program.confirmed"
    ? listOf(fact.data, "servers").map(String)
    : [whoOf(fact)];

/** @param all - the faults that have acted */
export function focusOf(
  { names, from: end }: Problem,
  isAtEnd: boolean,
  blamed: readonly LoggedFact[],
  facts: readonly LoggedFact[],
  all: readonly Disturbance[],
): Focus {
  const write = blamed.find(({ kind }) => kind === "program.confirmed");
  if (write !== undefined) return focusOnLoss(write, names, facts, all, end);
  // After the first failed start of a loop, the rest of the run only repeats it.
  const until = blamed.find(({ kind }) => kind === "program.ended")?.at ?? end;
  const lastWork = facts.findLast(
    ({ kind }) => kind === "program.said" || kind === "program.confirmed",
  );
  if (!isAtEnd || until < end || lastWork === undefined || end - lastWork.at < AFTERMATH)
    return { faults: likeliest(all, names, until), until };
  const next = all.find(({ to }) => to === null || to >= lastWork.at)?.from ?? 0;
  const faults =
    all.length <= FAULTS_MAX ? all : likeliest(all, names, Math.max(next, lastWork.at + RECOVERY));
  return { faults, until, lastWork };
}

/** Of many faults, the last ones before a time that affected the blamed copies, or else any host. */
function likeliest(
  faults: readonly Disturbance[],
  names: readonly string[],
  at: Micros,
): Disturbance[] {
  const all = faults.filter(({ from }) => from <= at);
  if (all.length <= FAULTS_MAX) return all;
  const near = all.filter(({ to }) => to === null || at - to < AFTERMATH);
  const own = near.filter((one) => victimsOf(one).some((host) => names.includes(host)));
  return ([own, near].find(({ length }) => length > 0) ?? all).slice(-FAULTS_MAX);
}

/** Of many faults, those around the first harm to a server after it had the write. */
function focusOnLoss(
  write: LoggedFact,
  servers: readonly string[],
  facts: readonly LoggedFact[],
  all: readonly Disturbance[],
  end: Micros,
): Focus {
  // A server can die while its reply is on the way.
  const later = facts.filter(
    ({ at, host }) => at >= numberOf(write.data, "sent") && servers.includes(host),
  );
  const harm =
    later.find(({ kind }) => kind === "program.file-lost" || kind === "program.file-emptied") ??
    later.find(({ kind }) => kind === "program.ended") ??
    write;
  const active = all.filter(({ from, to }) => from <= harm.at && (to ?? end) >= harm.at);
  const isShrunk = all.length <= FAULTS_MAX;
  const faults = isShrunk ? all : likeliest(active.length > 0 ? active : all, servers, harm.at);
  const calmFrom = Math.max(write.at, ...faults.map(({ to }) => to ?? end));
  return { faults, until: faults.length === 0 ? end : (isShrunk ? calmFrom : harm.at) + RECOVERY };
}
