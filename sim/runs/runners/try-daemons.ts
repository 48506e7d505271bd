import { type LogRecord, SECOND } from "../../../core/kernel/index.js";
import { daemonStepOf, fieldsOf, formatTime } from "../../../core/view/index.js";
import type { ProgramDoubts } from "../counts/tested.js";
import { createSimulation, type RunOrigin } from "../run.js";

/** So many steps of a run are compared. A fact that a daemon says counts as a step. */
const STEPS_MAX = 20_000;

/** Thrown to leave a simulation, whose clock may stand still. */
class EnoughSteps extends Error {}

/** What to say about a daemon whose step differs between two runs of one seed. */
export const impurityText = ({ at, host, data }: Pick<LogRecord, "at" | "host" | "data">): string =>
  `The daemon ${daemonStepOf(fieldsOf(data)).program} is not deterministic: two runs of one seed differ at ${formatTime(at).trim()} on ${host}. ` +
  "So no run can be trusted or repeated. Replace Math.random() by the seed that create gets, " +
  "Date.now() by the argument now, and variables of the module by the state.";

function firstSteps(origin: RunOrigin, onProgress: () => void): LogRecord[] {
  const steps: LogRecord[] = [];
  const record = (each: LogRecord): void => {
    if (each.kind === "host.daemon-stepped" || each.kind === "host.daemon-said") steps.push(each);
    if (steps.length === STEPS_MAX) throw new EnoughSteps();
  };
  try {
    const simulation = createSimulation(origin, { record });
    while (simulation.advance(simulation.at + SECOND)) onProgress();
  } catch (cause) {
    if (!(cause instanceof EnoughSteps)) throw cause;
  }
  return steps;
}

/**
 * Runs one seed twice, and returns null if the daemons take the same steps. All copies of a daemon share the variables of its
 * module, and these survive a crash, so an impure daemon may pass where real ones fail.
 */
export function tryDaemons(origin: RunOrigin, onProgress: () => void): ProgramDoubts | null {
  const first = firstSteps(origin, onProgress);
  const second = firstSteps(origin, onProgress);
  const keyOf = (step?: LogRecord): string => JSON.stringify([step?.at, step?.host, step?.data]);
  const odd = first.find((step, i) => keyOf(step) !== keyOf(second[i]));
  return odd === undefined ? null : { difference: impurityText(odd), untested: [] };
}
