import { fieldsOf } from "../../../core/view/index.js";
import type { RunOrigin } from "../../../sim/runs/index.js";
import type { Action, TimelineEntry } from "../../../sim/scenario/index.js";
import { defectSuspect, suspectOf } from "../../../viz/analysis/incident/index.js";
import { facts, type LoggedFact, type Timeline } from "../../../viz/analysis/timeline/index.js";
import type { Removable, Role } from "./removable.js";
import { changedSettings } from "./settings.js";

/** Actions that don't harm. Null for those that only repair, or start what should run: a run without them proves nothing. */
const ROLES: Partial<Record<Action["kind"], Role | null>> = {
  "add-host": "enables",
  "attempt-update": "enables",
  publish: "enables",
  rollout: "enables",
  "move-leader": "prepares",
  "etcd-snapshot": null,
  "fleet-load": null,
  "fleet-start": null,
  "fleet-submit": null,
  heal: null,
  logout: null,
  mark: null,
  "power-on": null,
};

function roleOf(action: Action): Role | null {
  if (action.kind === "systemctl" && action.verb === "start") return "prepares";
  const role = ROLES[action.kind];
  return role === undefined ? "harms" : role;
}

/** Repairs that would do harm of their own without the action that they undo, so they are left out with it. */
const REPAIRS: Partial<Record<Action["kind"], Action["kind"]>> = {
  "etcd-wipe": "etcd-rejoin",
  lock: "unlock",
  "member-remove": "member-add",
};

/** The faults and actions that a log shows, the defects of its releases and its changed settings, in order of time. */
export function suspectsOf(
  { scenario, plan }: Required<RunOrigin>,
  timeline: Timeline,
): Removable[] {
  const faults = [...facts(timeline, ["fault.begin"])].flatMap((fact): Removable[] => {
    const parts = plan.faults.filter(({ id }) => String(id) === String(fact.data.id));
    return parts.length === 0 ? [] : [{ ...suspectOf(timeline, fact), parts, role: "harms" }];
  });
  const defects = scenario.releases.flatMap(({ version, defects }) =>
    defects.map(
      (defect): Removable => ({
        ...defectSuspect(timeline, version, fieldsOf(defect)),
        parts: [defect],
        role: "harms",
      }),
    ),
  );
  const settings = changedSettings(scenario, timeline);
  return [...settings, ...faults, ...actionsOf(scenario.timeline, timeline), ...defects].sort(
    (a, b) => a.at - b.at,
  );
}

function actionsOf(entries: readonly TimelineEntry[], timeline: Timeline): Removable[] {
  const open = [...entries];
  // Operators also act without an entry, when a lock expires.
  const done = [...facts(timeline, ["operator.action"])].flatMap((fact) => {
    const i = open.findIndex(({ at, action }) => at === fact.at && action.kind === fact.data.do);
    return i < 0 ? [] : open.splice(i, 1).map((entry) => ({ entry, fact }));
  });
  const hostsOf = ({ fields }: LoggedFact<"operator.action">) => fields.host + fields.hosts.join();
  const paired = new Set<TimelineEntry>();
  return done.flatMap(({ entry, fact }, i): Removable[] => {
    const role = roleOf(entry.action);
    if (role === null || paired.has(entry)) return [];
    const repairs = done
      .slice(i + 1)
      .filter((later) => later.entry.action.kind === REPAIRS[entry.action.kind])
      .filter((later) => hostsOf(later.fact) === hostsOf(fact) && !paired.has(later.entry))
      .slice(0, 1);
    for (const repair of repairs) paired.add(repair.entry);
    const suspect = suspectOf(
      timeline,
      fact,
      repairs.map((one) => one.fact),
    );
    return [
      { ...suspect, parts: [entry, ...repairs.map((one) => one.entry)], role, isAction: true },
    ];
  });
}

/** The same run without some suspects. Each fault has its own random numbers, so all before the first stays as it was. */
export function without(
  origin: Required<RunOrigin>,
  suspects: readonly Removable[],
): Required<RunOrigin> {
  const gone = new Set(suspects.flatMap(({ parts }) => parts));
  const rest = <Part extends Removable["parts"][number]>(parts: readonly Part[]) =>
    parts.filter((part) => !gone.has(part));
  const scenario = suspects.reduce((one, { reset }) => reset?.(one) ?? one, origin.scenario);
  const releases = scenario.releases.map((one) => ({ ...one, defects: rest(one.defects) }));
  return {
    ...origin,
    scenario: { ...scenario, releases, timeline: rest(scenario.timeline) },
    plan: { faults: rest(origin.plan.faults) },
  };
}
