import type { LogRecord, Micros, NodeIndex, Parsed } from "../../../core/kernel/index.js";
import type { TraceEvent } from "../../../core/models/raft/index.js";
import { printable } from "../../../core/view/index.js";
import { createSimulation, type RunOrigin, simulateHosts } from "../../../sim/runs/index.js";
import {
  errorIn,
  faultPlanFromJson,
  retiredIn,
  retiredWarning,
  scenarioFromJson,
} from "../../../sim/scenario/index.js";
import {
  interventionFromJson,
  latestEndOf,
  type Run,
  type RunObserver,
  Simulation,
} from "../../../sim/simulation/index.js";
import { InputError, SEED_MAX } from "../../files/input/index.js";
import {
  describeProgram,
  isSameBuild,
  type LogReader,
  thisProgram,
} from "../../files/orlog/index.js";

/** Callbacks for executing a run again. */
export interface RerunOptions extends Pick<RunObserver, "stimulus"> {
  /** Called with each event for raft's TLA+ specification. */
  readonly trace?: (simulation: Simulation, node: NodeIndex, event: TraceEvent) => void;
  /** Called with each record that is the same as in the log. */
  readonly same?: (record: LogRecord) => void;
  /** Stop at this time instead of the end of the run. */
  readonly until?: Micros;
  /** Asked now and then: true ends the rerun. */
  readonly isDone?: () => boolean;
}

/** The first difference between a log and its rerun. */
export interface Divergence {
  readonly recorded: LogRecord;
  readonly executed: LogRecord;
}

/** Result of comparing a log with its rerun. */
export interface Rerun {
  /** Records that are the same. */
  readonly same: number;
  /** Null if all compared records are the same. */
  readonly divergence: Divergence | null;
  /** A record that the log holds beyond the end of the rerun. */
  readonly left: LogRecord | null;
  readonly simulation: Run;
}

/** Simulated time between two calls of `isDone`, in µs. */
const SLICE: Micros = 1_000_000;

/**
 * Executes the run of a log again, with what came from outside at the time it came, and compares each
 * record. Stops at the first difference, because everything after it belongs to another run.
 *
 * @param origin - what `originOf` has read from the log
 * @throws InputError if a record is not one of a run
 */
export function rerun(
  reader: LogReader,
  path: string,
  origin: Required<RunOrigin>,
  options: RerunOptions = {},
): Rerun {
  // Another build may describe the causes of an event in other words.
  const causes = reader.createdBy !== null && !isOfOtherVersion(reader);
  const expected = reader.records();
  const { trace } = options;
  let next = expected.next();
  let same = 0;
  let divergence: Divergence | null = null;
  let exhausted = false;
  // A warm-up writes records while the simulation is constructed.
  let stop = (): void => {};
  const isServed = reader.header.origin.program === "serve";
  const simulation: Run = (isServed ? simulateHosts : createSimulation)(origin, {
    causes,
    ...(options.stimulus === undefined ? {} : { stimulus: options.stimulus }),
    ...(trace && {
      trace(node, event) {
        if (simulation instanceof Simulation) trace(simulation, node, event);
      },
    }),
    record(executed) {
      if (divergence !== null || exhausted) return;
      if (next.done === true) {
        exhausted = true;
        stop();
      } else if (textOf(executed, causes) === textOf(next.value, causes)) {
        same++;
        next = expected.next();
        options.same?.(executed);
      } else {
        divergence = { recorded: next.value, executed };
        stop();
      }
    },
  });
  stop = () => simulation.stop();
  if (divergence !== null || exhausted) stop();
  const until = Math.min(options.until ?? Number.POSITIVE_INFINITY, latestEndOf(origin.scenario));
  const advance = (to: Micros): boolean => {
    while (simulation.at < to) {
      if (options.isDone?.() === true) simulation.stop();
      const before = simulation.at;
      if (!simulation.advance(Math.min(before + SLICE, to)) || simulation.at === before) break;
    }
    return divergence === null && !exhausted;
  };
  if (isServed && simulation instanceof Simulation)
    intervene(simulation, reader, path, until, advance);
  else advance(until);
  const hasEnded = !isServed && !simulation.isStopped && simulation.at >= simulation.endsAt;
  if (hasEnded && next.done !== true && next.value.at > simulation.at) {
    // The run has gone on for the `within` of a property. A log has no properties, so only its records tell for how long.
    const end = Math.min(lastTimeIn(reader), options.until ?? Infinity, simulation.latestEnd);
    simulation.prolong(end);
    advance(end);
  }
  const isWhole = options.until === undefined && options.isDone?.() !== true;
  if (isWhole) simulation.finish();
  const left = !isWhole || divergence !== null || next.done === true ? null : next.value;
  return { same, divergence, left, simulation };
}

function lastTimeIn(reader: LogReader): Micros {
  let last = 0;
  for (const { at } of reader.records()) last = at;
  return last;
}

/** The text of a record as far as it is compared. A log keeps only what JSON can hold. */
function textOf(record: LogRecord, withCauses: boolean): string {
  // A judgement depends on properties, which a log lacks.
  return JSON.stringify({
    ...record,
    judgement: undefined,
    ...(!withCauses && { causes: undefined }),
  });
}

/** Repeats what came from outside at its time, and ends the run where it ended. */
function intervene(
  simulation: Simulation,
  reader: LogReader,
  path: string,
  until: Micros,
  advance: (to: Micros) => boolean,
): void {
  let end = 0;
  for (const { type, at, kind, data, seq } of reader.records()) {
    if (at > until) break;
    end = at;
    if (type !== "stimulus") continue;
    if (!advance(at)) return;
    // What is due at this very time comes first.
    simulation.advance(at);
    const what = interventionFromJson(data, simulation.scenario);
    if (what === null)
      throw new InputError(notARun(path, `${kind} with seq ${seq}`, "an event from outside"));
    simulation.intervene(what);
  }
  advance(end);
  simulation.advance(end);
}

/** True if another version or build wrote the log, which may run it differently. */
export function isOfOtherVersion({ header, createdBy }: LogReader): boolean {
  if (createdBy === null) return header.orrery === 1;
  return !isSameBuild(createdBy, thisProgram());
}

/** `written by version 0.1.0 (build 9d41c2f0), and this is version 0.2.0 (build 11aa52c4)` */
export function describeVersions({ createdBy }: LogReader): string {
  return `written by ${describeProgram(createdBy)}, and this is ${describeProgram(thisProgram())}`;
}

/** Reads what a log's run was started with. The checksum proves only that the header is as it was written. */
export function originOf(
  { header }: Pick<LogReader, "header">,
  path: string,
): Parsed<Required<RunOrigin>> {
  const { origin } = header;
  const scenario = scenarioFromJson(origin.scenario, path);
  if (!scenario.ok) return scenario;
  const plan = faultPlanFromJson(origin.plan, scenario.value, path);
  if (!plan.ok) return plan;
  const { seed, invariants } = origin;
  if (typeof seed !== "number" || !Number.isSafeInteger(seed) || seed < 0 || seed > SEED_MAX) {
    const found = `the seed ${JSON.stringify(seed) ?? "missing"}`;
    return invalid(notARun(path, found, `a whole number from 0 to ${SEED_MAX}`));
  }
  const value = { scenario: scenario.value, seed, plan: plan.value };
  // Earlier releases stored how much a run checked. Only `cluster` is what every run checks now.
  const hadSelfChecks = invariants !== undefined && invariants !== "cluster";
  const modes = hadSelfChecks ? [`invariants: ${printable(String(invariants))}`] : [];
  const retired = [...modes, ...retiredIn(scenario.value)];
  return { ok: true, value, warnings: retired.map((name) => retiredWarning(path, name)) };
}

function invalid(diagnostic: ReturnType<typeof notARun>): Parsed<never> {
  return { ok: false, diagnostics: [diagnostic] };
}

function notARun(path: string, found: string, expected: string) {
  const advice = "Another program wrote this log.";
  return errorIn(path, found, expected, advice, "E_LOG_HEADER");
}
