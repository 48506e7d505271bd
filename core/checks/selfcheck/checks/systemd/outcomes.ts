import { type Micros, SECOND } from "../../../../kernel/index.js";
import type { HostView, Report, SeenJob, Status, Step } from "./step.js";
import { hasJob, isUp } from "./step.js";
import { isYes, timeSpan } from "./unit-file.js";

/** What systemd.unit(5) promises about the end of jobs and units, and about units that nothing changes. */
export const OUTCOME_INVARIANTS = {
  "systemd-job-result": "a job ends when its unit is as wanted, or can't be",
  "systemd-requisite": "a unit doesn't start if one in its Requisite= is not active",
  "systemd-on-end": "OnFailure= and OnSuccess= start units when a unit ends",
  "systemd-upheld": "a unit runs as long as one that upholds it",
  "systemd-path-exists": "a path unit starts its unit if the path exists",
  "systemd-unneeded": "a unit with StopWhenUnneeded= stops when no other one needs it",
} as const;

type Invariant = keyof typeof OUTCOME_INVARIANTS;

const isRunning = (active: string): boolean => active === "active" || active === "reloading";
const stemOf = (unit: string): string => unit.slice(0, unit.lastIndexOf("."));
const isDown = (active: string): boolean => active === "inactive" || active === "failed";

/** Checks a job's result against the state of its unit at that moment. */
export function checkJobResult(
  { graph, systemd }: HostView,
  unit: string,
  type: string,
  result: string,
  { active, result: reason }: Status,
  report: Report<Invariant>,
): void {
  const text = `the ${type} of ${unit} ended as ${result}, but the unit is ${active}`;
  if (type === "stop" && result === "done" && !isDown(active)) report("systemd-job-result", text);
  const changes = type === "start" || type === "stop" || type === "restart";
  if (changes && result === "failed" && isRunning(active)) report("systemd-job-result", text);
  if (type !== "start") return;
  // A socket refuses to start while its service runs, and nothing can be started for a missing unit.
  const triggered = graph.settings(systemd, unit).values.get("Unit") ?? `${stemOf(unit)}.service`;
  const isSure = !/\.(socket|mount)$/.test(unit) && systemd.units.get(triggered)?.load === "loaded";
  const isUntouched = isSure && active === "inactive" && reason === "success";
  if (result === "failed" && isUntouched) report("systemd-job-result", text);
  if (result !== "done" || isRunning(active)) return;
  // A program may have ended before its start is over, and a unit whose conditions don't hold stays as it is.
  const { values, commands } = graph.settings(systemd, unit);
  const hasConditions = [...values.keys()].some((key) => key.startsWith("Condition"));
  const isLong = /^(oneshot|forking)$/.test(values.get("Type") ?? "") || !commands.has("ExecStart");
  if (isLong || hasConditions) return;
  if (commands.has("ExecCondition") || commands.has("ExecStartPost")) return;
  report("systemd-job-result", text);
}

/** Checks that no job goes on although its unit is where the job should bring it. */
export function checkRunningJobs(
  { statuses, graph, systemd }: HostView,
  jobs: Iterable<SeenJob>,
  at: Micros,
  report: Report<Invariant>,
): void {
  for (const { id, unit, type, state } of jobs) {
    const { values } = graph.settings(systemd, unit);
    const limit = timeSpan(values.get("JobTimeoutSec") ?? "infinity");
    const begun = systemd.jobs.get(id)?.begun ?? at;
    if (limit !== null && limit > 0 && at - begun > limit * 1.01 + SECOND) {
      report("systemd-job-result", `the ${type} of ${unit} goes on after its JobTimeoutSec=`);
    }
    if (state !== "running" || !/^(start|stop)$/.test(type)) continue;
    const active = statuses.get(unit)?.active ?? "inactive";
    if (type === "start" ? isRunning(active) : isDown(active)) {
      report("systemd-job-result", `the ${type} of ${unit} goes on, but the unit is ${active}`);
    }
  }
}

/** Checks a unit that has begun to start. */
export function checkRequisite(
  view: HostView,
  step: Step,
  unit: string,
  report: Report<Invariant>,
): void {
  const { graph, systemd } = view;
  // That is decided when the job is queued.
  for (const job of step.before.values()) if (job.unit === unit) return;
  for (const other of graph.named(systemd, unit, "Requisite")) {
    if (isUp(view, other) || step.touched.has(other) || hasJob(step, other)) continue;
    report("systemd-requisite", `${unit} started without ${other}`);
  }
}

/** Checks what follows from the end of a unit that doesn't restart. */
export function checkEnd(
  view: HostView,
  step: Step,
  unit: string,
  isFailure: boolean,
  report: Report<Invariant>,
): void {
  const { graph, systemd } = view;
  const kind = isFailure ? "OnFailure" : "OnSuccess";
  // OnSuccess= doesn't cancel the stops of other units.
  if (!isFailure && [...step.after.values()].some(({ type }) => type !== "start")) return;
  for (const other of graph.named(systemd, unit, kind)) {
    if (isUp(view, other) || step.touched.has(other) || hasJob(step, other)) continue;
    report(
      "systemd-on-end",
      `${unit} has ${isFailure ? "failed" : "ended"}, but ${other} didn't start`,
    );
  }
}

/** systemd pauses for 10 s after 16 attempts to correct a unit. */
const PATIENCE: Micros = 12 * SECOND;

/** Checks units that have not changed for a while. `touchedAt` says when each last did. */
export function checkStanding(
  view: HostView,
  jobs: readonly SeenJob[],
  touchedAt: ReadonlyMap<string, Micros>,
  at: Micros,
  report: Report<Invariant>,
): void {
  const { graph, systemd, statuses } = view;
  const rests = (unit: string) =>
    !jobs.some((job) => job.unit === unit) &&
    at - (touchedAt.get(unit) ?? 0) > PATIENCE &&
    !unit.endsWith(".timer");
  for (const [unit, { active, since }] of statuses) {
    if (active !== "active") continue;
    const { names, values } = graph.settings(systemd, unit);
    const path = values.get("PathExists");
    const isForOthers = isYes(values.get("StopWhenUnneeded"));
    // Few units have one of these settings, and this runs every second.
    if (path === undefined && !isForOthers && !names.has("Upholds")) continue;
    if (!rests(unit)) continue;
    for (const other of graph.named(systemd, unit, "Upholds")) {
      if (!isDown(statuses.get(other)?.active ?? "inactive") || !rests(other)) continue;
      // It can't start, or could not when it was tried.
      const required = ["Requires", "BindsTo"].flatMap((kind) => graph.named(systemd, other, kind));
      const isBarred = systemd.units.get(other)?.startLimitHit === true;
      const endedAt = touchedAt.get(other) ?? 0;
      const triedAt = Math.max(since, endedAt);
      const wasUp = (name: string) =>
        isUp(view, name) && (statuses.get(name)?.since ?? 0) <= triedAt;
      if (isBarred || !required.every(wasUp)) continue;
      // The end of a job that changes nothing doesn't start other units.
      if (since < endedAt && endedAt <= (touchedAt.get(unit) ?? 0)) continue;
      report("systemd-upheld", `${unit} is active, but ${other} is not`);
    }
    if (path !== undefined && statuses.get(unit)?.sub === "waiting" && systemd.files.has(path)) {
      report("systemd-path-exists", `${unit} still waits, but ${path} exists`);
    }
    if (!isForOthers) continue;
    const needing = ["Requires", "Requisite", "Wants", "BindsTo", "Upholds"].flatMap((kind) => [
      ...graph.naming(systemd, unit, kind),
    ]);
    if (needing.some((other) => isUp(view, other) || !rests(other))) continue;
    report("systemd-unneeded", `${unit} is active, but nothing needs it`);
  }
}
