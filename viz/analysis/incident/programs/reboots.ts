import { type Micros, SECOND } from "../../../../core/kernel/index.js";
import { formatTime, textOf } from "../../../../core/view/index.js";
import { facts as factsOf, type LoggedFact, type Timeline } from "../../timeline/index.js";
import type { Clause } from "./clause.js";

/** Enough for a start and a failover. */
const AFTER_BOOT: Micros = 5 * SECOND;

/** The reboots of a rollout that a story tells, and the time that they took. */
export interface Reboots {
  readonly clauses: readonly Clause[];
  readonly from: Micros;
  readonly until: Micros;
}

/** Null if the run has no rollout, or none of its reboots is near the blamed facts. */
export function rebootsBehind(timeline: Timeline, blamed: readonly LoggedFact[]): Reboots | null {
  if ([...factsOf(timeline, ["rollout.started"])].length === 0) return null;
  const all: LoggedFact[] = [...factsOf(timeline, ["host.rebooting"])];
  const upAfter = ({ host, index }: LoggedFact): Micros =>
    [...factsOf(timeline, ["host.up"], index, { host })][0]?.at ?? timeline.duration;
  const named = blamed.filter(({ kind }) => kind === "host.rebooting" || kind === "rollout.node");
  const main = mainReboot(all, blamed);
  const told =
    named.length > 0 || main === undefined
      ? named
      : all.filter((each) => each.at <= upAfter(main) && upAfter(each) >= main.at);
  const [first] = told;
  if (first === undefined) return null;
  return {
    clauses: told.map((fact) => ({
      who: fact.host,
      text: `${fact.kind === "rollout.node" ? "was cordoned" : "rebooted"} at ${formatTime(fact.at).trim()}`,
      facts: [fact],
    })),
    from: first.at,
    until:
      Math.max(
        ...told.map(upAfter),
        ...blamed.flatMap(({ kind, at }) => (kind === "program.audited" ? [] : at)),
      ) + AFTER_BOOT,
  };
}

/** The next one of the server that has confirmed a lost write, or else the last one before the failure. */
function mainReboot(
  all: readonly LoggedFact[],
  [first]: readonly LoggedFact[],
): LoggedFact | undefined {
  if (first === undefined) return all.at(-1);
  // A failed request is blamed together with its reboot, so this one came before all.
  if (first.kind === "program.unserved") return undefined;
  if (first.kind === "rollout.ended") return all.find(({ host }) => host === first.data.host);
  const next = all.find(
    ({ host, at }) => host === textOf(first.data, "server") && at >= Number(first.data.sent),
  );
  return next ?? all.findLast(({ at }) => at <= first.at);
}
