import { beginnings } from "./jobs.js";
import { type HostView, hasJob, isUp, type Report, type Step } from "./step.js";

export const REASON_INVARIANTS = {
  "systemd-job-reason": "a unit starts or stops only if something asks for it",
} as const;

/** Settings that start the units they name. */
const STARTS = ["Requires", "BindsTo", "Wants", "Requisite", "Upholds", "OnFailure", "OnSuccess"];
/** Settings that stop or restart a unit along with those that they name. */
const FOLLOWS = ["Requires", "BindsTo", "PartOf", "Requisite"];
/** Units that nearly all others require by default. */
const IMPLIED: ReadonlySet<string> = new Set(["sysinit.target", "basic.target"]);

/**
 * Checks that each new job has a reason: an operator's command, a dependency, a timer or similar unit, or the
 * unit's own settings. `asked` has the units of the operators' commands.
 */
export function checkReasons(
  view: HostView,
  step: Step,
  asked: ReadonlySet<string>,
  report: Report<keyof typeof REASON_INVARIANTS>,
): void {
  const { graph, systemd } = view;
  const begun = beginnings(step);
  const active = new Set([...asked, ...step.touched, ...begun.map(({ unit }) => unit)]);
  // A job that was there before may have been asked for again, and brings others along once more.
  const busy = new Set([...step.after.values()].map((job) => job.unit));
  // Restart= doesn't apply to a unit that is to stop.
  const cancelsStop = (unit: string) =>
    step.ended.some((job) => job.unit === unit && job.type === "stop" && job.result === "canceled");
  for (const { unit, type } of begun) {
    if (asked.has(unit) || IMPLIED.has(unit)) continue;
    const moves = (name: string) => name !== unit && (active.has(name) || busy.has(name));
    const namedBy = (kinds: readonly string[]) =>
      reaches(
        unit,
        (name) => kinds.flatMap((kind) => [...graph.naming(systemd, name, kind)]),
        moves,
      );
    const names = (kinds: readonly string[]) =>
      reaches(unit, (name) => kinds.flatMap((kind) => graph.named(systemd, name, kind)), moves);
    const { values } = graph.settings(systemd, unit);
    // A start that was queued before may have been repeated.
    const rivals = [
      ...graph.named(systemd, unit, "Conflicts"),
      ...graph.naming(systemd, unit, "Conflicts"),
    ];
    let explained: boolean;
    if (type === "stop") {
      explained =
        names([...FOLLOWS, "Conflicts"]) ||
        namedBy(["Conflicts", "PropagatesStopTo"]) ||
        rivals.some((other) => hasJob(step, other)) ||
        graph.named(systemd, unit, "BindsTo").some((other) => !isUp(view, other)) ||
        values.has("StopWhenUnneeded");
    } else if (type === "reload") {
      explained = namedBy(["PropagatesReloadTo"]) || values.has("ReloadPropagatedFrom");
    } else {
      explained =
        namedBy(STARTS) ||
        names(FOLLOWS) ||
        isTriggered(view, unit) ||
        ((values.get("Restart") ?? "no") !== "no" && !cancelsStop(unit)) ||
        values.has("RestartForceExitStatus") ||
        [...graph.naming(systemd, unit, "Upholds")].length > 0;
    }
    if (!explained) report("systemd-job-reason", `nothing asked for the ${type} of ${unit}`);
  }
}

/**
 * Whether a chain of dependencies leads from the unit to one that moves. Those in between may have no job, because they
 * are in the right state already.
 */
function reaches(
  unit: string,
  next: (name: string) => readonly string[],
  moves: (name: string) => boolean,
): boolean {
  const seen = new Set([unit]);
  for (const name of seen) {
    for (const other of next(name)) {
      if (moves(other)) return true;
      seen.add(other);
    }
  }
  return false;
}

/** Whether a timer, path or socket unit may start the unit. */
function isTriggered({ systemd, graph }: HostView, unit: string): boolean {
  const stem = unit.slice(0, unit.lastIndexOf("."));
  for (const name of systemd.units.keys()) {
    if (!/\.(timer|path|socket)$/.test(name)) continue;
    const { values } = graph.settings(systemd, name);
    const target = values.get("Unit") ?? values.get("Service");
    if (target === undefined ? name.startsWith(`${stem}.`) : target === unit) return true;
  }
  return false;
}
