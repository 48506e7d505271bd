import type { HostView, Report, SeenJob, Step } from "./step.js";
import { hasJob, isUp } from "./step.js";

/** What systemd.unit(5) promises about the jobs that follow from a job. */
export const JOB_INVARIANTS = {
  "systemd-pulled-in": "a unit that starts brings the units that it requires or wants",
  "systemd-stops-along": "a unit that stops or restarts takes along those that depend on it",
  "systemd-conflicts-stop": "a unit that starts stops those that conflict with it",
  "systemd-reloads-along": "a reload is passed on by PropagatesReloadTo=",
  "systemd-job-order": "a job runs only after the jobs that its unit's order puts first",
  "systemd-start-fails-along": "a unit doesn't start if one that it requires could not",
} as const;

type Invariant = keyof typeof JOB_INVARIANTS;

/** Checks the jobs that a step has queued, run and ended. `asked` has the units of the operators' commands. */
export function checkJobs(
  view: HostView,
  step: Step,
  asked: ReadonlySet<string>,
  report: Report<Invariant>,
): void {
  for (const { unit, type } of step.isLoose ? [] : beginnings(step)) {
    if (type === "start" || type === "restart") {
      checkPulledIn(view, step, unit, report);
      checkConflicts(view, step, unit, report);
    }
    if (type === "stop" || type === "restart") checkDependents(view, step, unit, type, report);
    if (type === "reload") checkReload(view, step, unit, report);
  }
  for (const job of step.after.values()) {
    const old = step.before.get(job.id);
    const isNew = old?.state !== "running" || old.type !== job.type;
    if (job.state === "running" && isNew) checkOrder(view, step, job, report);
  }
  for (const { unit, type, result } of step.ended) {
    // This job has begun and ended within the step.
    const id = [...step.before.values()].find((each) => each.unit === unit)?.id ?? 0;
    const job = { id, unit, type: "start", state: "running", ignoreOrder: false } as const;
    const isQuick = type === "start" && result === "done" && step.started.has(unit);
    if (isQuick && !step.isLoose) checkOrder(view, step, job, report);
    if (type === "start" && FAILURES.has(result)) checkFailure(view, step, unit, asked, report);
  }
}

const FAILURES: ReadonlySet<string> = new Set(["failed", "timeout", "dependency"]);

/** The jobs that were queued since the last step, including those that have already ended. */
export function beginnings(step: Step): { readonly unit: string; readonly type: string }[] {
  const before = new Set([...step.before.values()].map(({ unit }) => unit));
  const begun: { unit: string; type: string }[] = [];
  for (const job of step.after.values()) {
    const old = step.before.get(job.id);
    if (job.ignoreOrder || job.type === "nop") continue;
    if (old === undefined || (old.type !== job.type && job.type === "restart")) begun.push(job);
  }
  for (const { unit, type, result } of step.ended) {
    const ran = result === "done" || result === "failed";
    if (ran && !before.has(unit)) begun.push({ unit, type });
  }
  return begun;
}

function checkPulledIn(view: HostView, step: Step, unit: string, report: Report<Invariant>): void {
  const { graph, systemd } = view;
  for (const kind of ["Requires", "BindsTo", "Wants"]) {
    for (const other of graph.named(systemd, unit, kind)) {
      if (kind !== "Wants" && goesOnStopping(step, other)) {
        report("systemd-pulled-in", `${unit} started, but the stop of ${other} goes on`);
      }
      if (isUp(view, other) || hasJob(step, other) || step.touched.has(other)) continue;
      // An optional unit is left out if it can't start together with the others.
      if (kind === "Wants" && !isSimple(view, other)) continue;
      report("systemd-pulled-in", `${unit} started without ${other}`);
    }
  }
}

/** Whether a unit has the same stop job before and after a step. The start of a unit that requires it cancels that job. */
function goesOnStopping({ before, after }: Step, unit: string): boolean {
  const job = [...after.values()].find((each) => each.unit === unit);
  return job?.type === "stop" && before.get(job.id)?.type === "stop";
}

/** Whether a unit can start along with any others. */
function isSimple({ graph, systemd }: HostView, unit: string): boolean {
  const { names } = graph.settings(systemd, unit);
  const hard = ["Requires", "BindsTo", "Requisite", "PartOf", "Conflicts"];
  if (hard.some((kind) => (names.get(kind) ?? []).length > 0)) return false;
  const stops = ["Conflicts", "PropagatesStopTo"];
  return stops.every((kind) => [...graph.naming(systemd, unit, kind)].length === 0);
}

function checkConflicts(view: HostView, step: Step, unit: string, report: Report<Invariant>): void {
  const { graph, systemd } = view;
  const others = [...graph.named(systemd, unit, "Conflicts")];
  // A start that follows from Wants= or Upholds= of a unit that is already active doesn't stop others.
  const wanting = ["Wants", "Upholds"].flatMap((kind) => [...graph.naming(systemd, unit, kind)]);
  if (!wanting.some((other) => isUp(view, other))) {
    others.push(...graph.naming(systemd, unit, "Conflicts"));
  }
  for (const other of others) {
    if (!isUp(view, other) || hasJob(step, other) || step.touched.has(other)) continue;
    report("systemd-conflicts-stop", `${unit} started, but ${other} stays active`);
  }
}

function checkReload(view: HostView, step: Step, unit: string, report: Report<Invariant>): void {
  const { graph, systemd, statuses } = view;
  for (const other of graph.named(systemd, unit, "PropagatesReloadTo")) {
    const canReload = graph.settings(systemd, other).commands.has("ExecReload");
    if (!canReload || statuses.get(other)?.active !== "active") continue;
    if (hasJob(step, other) || step.touched.has(other)) continue;
    report("systemd-reloads-along", `${unit} was reloaded, but ${other} was not`);
  }
}

/** Settings of other units that make them stop along with this one. */
const BOUND = ["Requires", "BindsTo", "PartOf", "Requisite"];

function checkDependents(
  view: HostView,
  step: Step,
  unit: string,
  type: string,
  report: Report<Invariant>,
): void {
  const { graph, systemd } = view;
  const others = BOUND.flatMap((kind) => [...graph.naming(systemd, unit, kind)]);
  if (type === "stop") others.push(...graph.named(systemd, unit, "PropagatesStopTo"));
  for (const other of others) {
    if (!isUp(view, other) || hasJob(step, other) || step.touched.has(other)) continue;
    report("systemd-stops-along", `${unit} had a ${type} job, but ${other} did not`);
  }
}

/** A unit that begins to stop by itself stops those that are bound to it, and that it passes its stop on to. */
export function checkBound(view: HostView, step: Step, report: Report<Invariant>): void {
  const { graph, systemd, statuses } = view;
  for (const unit of step.touched) {
    const status = statuses.get(unit);
    if (status?.active !== "deactivating" || status.since !== step.at || hasJob(step, unit))
      continue;
    const bound = [
      ...graph.naming(systemd, unit, "BindsTo"),
      ...graph.named(systemd, unit, "PropagatesStopTo"),
    ];
    for (const other of bound) {
      if (!isUp(view, other) || hasJob(step, other) || step.touched.has(other)) continue;
      report("systemd-stops-along", `${unit} stops by itself, but ${other} goes on`);
    }
  }
}

/** A running job must not have another one before it. */
function checkOrder(view: HostView, step: Step, job: SeenJob, report: Report<Invariant>): void {
  if (job.ignoreOrder || job.type === "nop") return;
  const { graph, systemd } = view;
  for (const other of step.after.values()) {
    if (other.unit === job.unit || other.ignoreOrder || other.type === "nop") continue;
    const old = step.before.get(other.id);
    // It was tried before, and is tried again.
    if (old === undefined && step.ended.some((ended) => ended.unit === other.unit)) continue;
    // A job that was queued or changed after this one had begun doesn't delay it.
    if (
      old === undefined
        ? other.id > job.id &&
          !(step.before.get(job.id) === undefined && isPulledIn(view, job, other))
        : old.type !== other.type
    )
      continue;
    const stops = other.type === "stop" || other.type === "restart";
    const isAfter = graph.isAfter(systemd, job.unit, other.unit);
    const isBefore = graph.isAfter(systemd, other.unit, job.unit);
    const ownStop = job.type === "stop" || job.type === "restart";
    // Stops come first. Of two stops, that of the later unit comes first.
    if (!(isAfter && !ownStop) && !(isBefore && stops)) continue;
    const detail = `the ${job.type} of ${job.unit} didn't wait for the ${other.type} of ${other.unit}`;
    report("systemd-job-order", detail);
  }
}

/** Whether a start has brought the other one along, so that both were queued at once. */
function isPulledIn({ graph, systemd }: HostView, job: SeenJob, other: SeenJob): boolean {
  if (job.type !== "start" || other.type !== "start") return false;
  const pulls = ["Requires", "BindsTo", "Wants"];
  return pulls.some((kind) => graph.named(systemd, job.unit, kind).includes(other.unit));
}

function checkFailure(
  view: HostView,
  step: Step,
  unit: string,
  asked: ReadonlySet<string>,
  report: Report<Invariant>,
): void {
  const { graph, systemd } = view;
  for (const kind of ["Requires", "BindsTo", "Requisite"]) {
    for (const other of graph.naming(systemd, unit, kind)) {
      const job = [...step.after.values()].find((each) => each.unit === other);
      if (job?.type !== "start" || step.before.get(job.id)?.type !== "start") continue;
      if (asked.has(other)) continue;
      report("systemd-start-fails-along", `${other} goes on, but the start of ${unit} failed`);
    }
  }
}
