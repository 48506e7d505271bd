/** A probe asks a gate once. One that fails is repeated before it counts, because healthy services fail one now and then. */
import { type Micros, SECOND } from "../../kernel/index.js";
import type { DriverPolicy, Gate } from "./config.js";
import type { GateResult } from "./events.js";
import type { Context } from "./state.js";
import type { Tracked } from "./tracked.js";

/** As `failureThreshold` in Kubernetes. */
const TRIES = 3;
const PAUSE: Micros = SECOND;

/** The pause before a gate is asked again, after `tries` probes in a row. Null if the result of the last one counts. */
export function nextProbeAfter(
  { healthyTries = TRIES }: DriverPolicy,
  { problem, isUnknown, isTimedOut }: GateResult,
  tries: number,
): Micros | null {
  return problem === "" || isUnknown || isTimedOut || tries >= healthyTries ? null : PAUSE;
}

/** Whether a failure would be no news. A repeat would only delay the verdict, and date a recovery too early. */
function isKnownToFail({ note, status, trial, health }: Tracked): boolean {
  const isOnProbation = note?.phase === "rebooting" && note.bootId !== status?.bootId;
  return isOnProbation ? trial.healthySince === null : health?.outage?.isOwn === true;
}

/** Asks a gate again if its result doesn't count yet. Returns whether it did. */
export function repeatProbe(
  { state, out }: Context,
  host: Tracked,
  gate: Gate,
  result: GateResult,
): boolean {
  const { repeats = 0 } = host.checkup;
  const delay = isKnownToFail(host)
    ? null
    : nextProbeAfter(state.config.policy, result, repeats + 1);
  if (delay !== null) {
    host.checkup.repeats = repeats + 1;
    host.pending = "check";
    out.effects.push({ kind: "check", host: host.name, gate, delay });
  } else if (repeats > 0) {
    host.checkup.repeats = 0;
    if (result.problem === "") state.repeatedProbes = (state.repeatedProbes ?? 0) + repeats;
  }
  return delay !== null;
}
