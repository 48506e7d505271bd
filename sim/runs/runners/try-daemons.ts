import { type LogRecord, SECOND } from "../../../core/kernel/index.js";
import { daemonStepOf, fieldsOf, formatTime, snapshotOf } from "../../../core/view/index.js";
import { DaemonWorld, needsNoOs } from "../../daemons/index.js";
import { drawFaultPlan } from "../../faults/index.js";
import type { ProgramDoubts } from "../counts/tested.js";
import { createSimulation, type RunOrigin } from "../run.js";

/** So many steps of a run are compared. */
const STEPS_MAX = 20_000;

/** Facts and effects are compared at each step, and states at these. A prime does not fall into step with a protocol. */
const STATES = { first: 100, every: 17 } as const;

type Step = Pick<LogRecord, "at" | "host" | "data">;

/** Thrown to leave a simulation, whose clock may stand still. */
class EnoughSteps extends Error {}

/** What to say about a daemon whose step differs between two runs of one seed. */
export const impurityText = ({ at, host, data }: Step): string =>
  `The daemon ${daemonStepOf(fieldsOf(data)).program} is not deterministic: two runs of one seed differ at ${formatTime(at).trim()} on ${host}. ` +
  "So no run can be trusted or repeated. Replace Math.random() by the seed that create gets, " +
  "Date.now() by the argument now, and variables of the module by the state.";

/** A log has the changes of each state, which cost more than the step. So only whole hosts are logged. */
function firstSteps(origin: RunOrigin, onProgress: () => void): Step[] {
  const steps: Step[] = [];
  const add = (step: Step): void => {
    if (steps.push(step) === STEPS_MAX) throw new EnoughSteps();
  };
  const record = (each: LogRecord): void => {
    if (each.kind === "host.daemon-stepped" || each.kind === "host.daemon-said") add(each);
  };
  const plan = origin.plan ?? drawFaultPlan(origin.scenario, origin.seed);
  try {
    const run = createSimulation(origin, needsNoOs(origin.scenario, plan) ? undefined : { record });
    if (run instanceof DaemonWorld)
      run.onStep = ({ name, place, process }, facts, effects) => {
        const hasState = steps.length < STATES.first || steps.length % STATES.every === 0;
        const text = JSON.stringify([facts, effects]) + (hasState ? stateText(process?.state) : "");
        add({ at: run.at, host: name, data: { program: place.program, text } });
      };
    while (run.advance(run.at + SECOND)) onProgress();
  } catch (cause) {
    if (!(cause instanceof EnoughSteps)) throw cause;
  }
  return steps;
}

/** Empty for a state that is no plain data, which the guard reports. */
function stateText(state: unknown): string {
  try {
    return JSON.stringify(snapshotOf(state));
  } catch {
    return "";
  }
}

/**
 * Runs one seed twice, and returns null if the daemons take the same steps. All copies of a daemon share the variables of its
 * module, and these survive a crash, so an impure daemon may pass where real ones fail.
 */
export function tryDaemons(origin: RunOrigin, onProgress: () => void): ProgramDoubts | null {
  const first = firstSteps(origin, onProgress);
  const second = firstSteps(origin, onProgress);
  const keyOf = (step?: Step): string => JSON.stringify([step?.at, step?.host, step?.data]);
  const odd = first.find((step, i) => keyOf(step) !== keyOf(second[i]));
  return odd === undefined ? null : { difference: impurityText(odd), untested: [] };
}
