import type { JobCounts } from "../schedule/index.js";
import { type EngineTask, goneReason, INACTIVE_REASON } from "../schedule/index.js";

/** Counters of a fleetd's engine since the process started (fleet 1.0, metrics/metrics.go). */
export interface EngineCounts {
  /** When it became leader, in seconds since 1970. fleet adds up the times of all leads. */
  leaderStart: number;
  /** Finished passes. fleet's reconciler and its caller each count them. */
  passes: number;
  scheduleTasks: number;
  unscheduleTasks: number;
  /** Failed writes that unschedule a unit. fleet doesn't count failures to schedule. */
  unscheduleFailures: number;
  /** Units whose machine is gone. */
  machineAway: number;
  /** Units that their machine cannot run, or that are replaced by another. */
  unableToRun: number;
  /** Units that were not scheduled; see `passFailures`. */
  notScheduled: number;
}

/** The counters of a new process. */
export function noCounts(): EngineCounts {
  return {
    leaderStart: 0,
    passes: 0,
    scheduleTasks: 0,
    unscheduleTasks: 0,
    unscheduleFailures: 0,
    machineAway: 0,
    unableToRun: 0,
    notScheduled: 0,
  };
}

/** Counts a written task or its failure. A unit that is already unscheduled is no failure. */
export function countTask(counts: EngineCounts, { type }: EngineTask, done: boolean): void {
  if (type === "AttemptScheduleUnit") counts.scheduleTasks++;
  else {
    counts.unscheduleTasks++;
    if (!done) counts.unscheduleFailures++;
  }
}

/** Adds the failures that a pass counted. */
export function countFailures(counts: EngineCounts, failures: Failures): void {
  counts.machineAway += failures.machineAway;
  counts.unableToRun += failures.unableToRun;
  counts.notScheduled += failures.notScheduled;
}

type Failures = Pick<EngineCounts, "machineAway" | "unableToRun" | "notScheduled">;

/**
 * The failures that one pass counts (engine/reconciler.go), from its jobs and tasks.
 *
 * @param faithful - as fleet counts: each scheduled unit that stays in place counts as not
 *   scheduled, and one without room for the unit it replaces counts twice. Otherwise only units
 *   without a suitable machine count.
 */
export function passFailures(
  { scheduled, waiting }: JobCounts,
  tasks: readonly EngineTask[],
  faithful: boolean,
): Failures {
  let [inactive, machineAway, unable, makeRoom, moved, placed] = [0, 0, 0, 0, 0, 0];
  for (const { type, machine, reason } of tasks) {
    const replaces = REPLACE.test(reason);
    if (type === "AttemptScheduleUnit") {
      if (replaces) moved++;
      else if (reason.startsWith("target state ")) placed++;
    } else if (replaces) makeRoom++;
    else if (reason === INACTIVE_REASON) inactive++;
    else if (reason === goneReason(machine)) machineAway++;
    else if (reason.startsWith("target Machine")) unable++;
  }
  const leaving = machineAway + unable;
  const homeless = waiting + leaving - placed;
  const stuck = makeRoom - moved;
  const staying = scheduled - inactive - leaving - makeRoom;
  return {
    machineAway,
    unableToRun: unable + makeRoom,
    notScheduled: homeless + (faithful ? staying + 2 * stuck : stuck),
  };
}

/** Matches the reason of a task that makes room for a replacing unit. */
const REPLACE = /: found replace with /;

/**
 * fleet's part of `/metrics`. Metrics that Prometheus' Go client adds for the process and HTTP are
 * missing, and so are families that fleet defines but never registers. A family with labels appears
 * with its first sample.
 */
export function metricsText(counts: EngineCounts): string {
  const byType = (schedule: number, unschedule: number): Samples => [
    ['type="attemptscheduleunit"', schedule],
    ['type="unscheduleunit"', unschedule],
  ];
  return [
    family(
      "leader_start_time",
      "gauge",
      "Start time of becoming an engine leader since epoch in seconds.",
      [["", counts.leaderStart]],
    ),
    family("reconcile_count_total", "counter", "Counter of reconcile rounds.", [
      ["", counts.passes],
    ]),
    family("reconcile_failure_count_total", "counter", "Counter of scheduling failures.", [
      ['type="machine_away"', counts.machineAway],
      ['type="run"', counts.unableToRun],
      ['type="schedule"', counts.notScheduled],
    ]),
    family(
      "task_count_total",
      "counter",
      "Counter of engine schedule tasks.",
      byType(counts.scheduleTasks, counts.unscheduleTasks),
    ),
    family(
      "task_failure_count_total",
      "counter",
      "Counter of engine schedule task failures.",
      byType(0, counts.unscheduleFailures),
    ),
  ].join("");
}

/** Labels and value of each sample. */
type Samples = readonly (readonly [labels: string, value: number])[];

function family(name: string, type: "gauge" | "counter", help: string, samples: Samples): string {
  const full = `fleet_engine_${name}`;
  const lines = samples
    .filter(([labels, value]) => labels === "" || value > 0)
    .map(([labels, value]) => `${full}${labels === "" ? "" : `{${labels}}`} ${goFloat(value)}\n`);
  if (lines.length === 0) return "";
  return `# HELP ${full} ${help}\n# TYPE ${full} ${type}\n${lines.join("")}`;
}

/** Formats an integer as Go prints the equal float: with an exponent from one million on. */
function goFloat(value: number): string {
  if (value < 1_000_000) return String(value);
  const [digits = "", power = ""] = value.toExponential().split("e+");
  return `${digits}e+${power.padStart(2, "0")}`;
}
