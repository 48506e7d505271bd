/** What a failure says of the daemons of plugins: their last steps, and their states. */
import { DaemonStates, daemonStepOf, factSentence, valueText } from "../../core/view/index.js";
import { facts, type LoggedFact, type Timeline } from "../../viz/analysis/timeline/index.js";
import type { Moment } from "./moments.js";

/** So many steps and claims are told. `orrery replay` has all. */
const STEPS_MAX = 12;
const CLAIMS_MAX = 6;
const LIVES_MAX = 10;

/** A longer state is cut. */
const STATE_LENGTH_MAX = 400;

/** Whether a step has done more than to set timers. */
function isTelling({ data }: LoggedFact): boolean {
  const { stimulus, changes, effects } = daemonStepOf(data);
  const hasActed = effects.some(({ kind }) => kind !== "arm-timer" && kind !== "cancel-timer");
  return stimulus.kind === "request" || changes.length > 0 || hasActed;
}

/**
 * The moments before a violated property of daemons; null if no daemon has taken a step. A restart or a lost store often lies long
 * before the damage, so those are told whenever they were.
 */
export function daemonMoments(timeline: Timeline): Moment[] | null {
  const steps = [...facts(timeline, ["host.daemon-stepped"])];
  if (steps.length === 0) return null;
  const lives = [
    ...facts(timeline, [
      "host.down",
      "host.daemon-started",
      "host.daemon-ended",
      "host.daemon-lost-store",
    ]),
  ];
  const firstEnd = lives.findIndex(({ kind }) => kind !== "host.daemon-started");
  const own = [
    ...facts(timeline, ["host.daemon-said", ...(timeline.plugins.kinds as "(other)"[])]),
  ];
  const told: LoggedFact[] = [
    ...(firstEnd < 0 ? [] : lives.slice(firstEnd).slice(-LIVES_MAX)),
    ...own.slice(-CLAIMS_MAX),
    ...steps.filter(isTelling).slice(-STEPS_MAX),
  ];
  return told
    .sort((one, other) => one.seq - other.seq)
    .map((fact) => {
      const { seq, at, host, kind, data } = fact;
      const text = timeline.plugins.sentence(kind, host, data, timeline.names);
      return { seq, at, host, text: text ?? factSentence(fact, timeline.names) };
    });
}

/** The state of each copy that runs, in a line. */
export function daemonStateLines(timeline: Timeline): string[] {
  const states = new DaemonStates();
  for (const fact of facts(timeline, ["host.daemon-stepped", "host.daemon-ended", "host.down"]))
    states.append(fact);
  const order = timeline.latest.hosts.map(({ name }) => name);
  return states.all
    .toSorted((one, other) => order.indexOf(one.host) - order.indexOf(other.host))
    .map(({ host, state }) => `${host}: ${valueText(state, STATE_LENGTH_MAX)}`);
}
