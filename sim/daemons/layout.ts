import type { AnyDaemon } from "../../core/host/index.js";
import type { NodeIndex } from "../../core/kernel/index.js";
import {
  type Action,
  type DaemonUnit,
  type FaultPlan,
  faultRow,
  type HostSpec,
  readOnlyUnit,
  type Scenario,
} from "../scenario/index.js";
import { pluginsOf } from "../simulation/index.js";

/** A host with its one daemon. */
export interface Place extends DaemonUnit {
  readonly host: HostSpec;
  readonly unit: string;
}

/** What all runs of a scenario of daemons alone share. */
export interface Layout {
  readonly places: readonly Place[];
  readonly nodes: ReadonlyMap<string, NodeIndex>;
}

/** The keys of a scenario that a `DaemonWorld` follows, or that change no run of daemons. Any other must be empty. */
const KNOWN_KEYS: ReadonlySet<string> = new Set<keyof Scenario>([
  "orrery",
  "name",
  "about",
  "source",
  "assumptions",
  "duration",
  "date",
  "etcd",
  "fleet",
  "zones",
  "hosts",
  "releases",
  "network",
  "processes",
  "timeline",
  "script",
  "faults",
  "safeguards",
  "bugs",
  "plugins",
  "skipInvariants",
  "allowUntested",
  "variants",
  "counterfactual",
  "withoutEtcd",
]);

/** What a `DaemonWorld` follows of a timeline, and of systemctl. */
const ACTIONS: readonly Action["kind"][] = [
  "request",
  "mark",
  "partition",
  "heal",
  "power-off",
  "power-on",
  "terminate",
  "reboot",
];
const VERBS: readonly string[] = ["start", "stop", "restart"];

const layouts = new WeakMap<Scenario, Layout | null>();

/** Null if the scenario has anything that needs the model of a whole host. Its faults do not count. */
export function layoutOf(scenario: Scenario): Layout | null {
  if (scenario.withoutEtcd !== true || scenario.plugins === undefined) return null;
  const layout = layouts.has(scenario) ? layouts.get(scenario) : readLayout(scenario);
  layouts.set(scenario, layout ?? null);
  return layout ?? null;
}

function readLayout(scenario: Scenario): Layout | null {
  const isEmpty = (value: unknown): boolean =>
    value == null || (Array.isArray(value) && value.length === 0);
  const isPlain =
    Object.entries(scenario).every(([key, value]) => KNOWN_KEYS.has(key) || isEmpty(value)) &&
    scenario.releases.every(({ defects }) => defects.length === 0);
  const places = scenario.hosts.flatMap((host) => placeOf(host) ?? []);
  if (!isPlain || places.length < scenario.hosts.length) return null;
  if (scenario.timeline.some(({ action }) => needsOs(action, places))) return null;
  return { places, nodes: new Map(places.map(({ host }) => [host.name, host.index])) };
}

export function needsOs(action: Action, places: readonly Place[]): boolean {
  if (action.kind !== "systemctl") return !ACTIONS.includes(action.kind);
  const isOwnUnit = action.hosts.every((node) => places[node]?.unit === action.unit);
  return !isOwnUnit || !VERBS.includes(action.verb);
}

function placeOf(host: HostSpec): Place | null {
  const { onlyUnit, present, clock, reboot } = host;
  if (onlyUnit === undefined || !present || (clock.sync ?? reboot) !== undefined) return null;
  const unit = readOnlyUnit(onlyUnit.content);
  return unit && { ...unit, host, unit: onlyUnit.name };
}

/** Whether a `DaemonWorld` can execute this run. */
export function needsNoOs(scenario: Scenario, { faults }: FaultPlan): boolean {
  const layout = layoutOf(scenario);
  if (layout === null) return false;
  const daemons = pluginsOf(scenario).flatMap(({ daemons = [] }) => daemons as AnyDaemon[]);
  return (
    layout.places.every((place) => daemons.some(({ program }) => program === place.program)) &&
    faults.every(
      (fault) =>
        fault.kind === "nemesis" ||
        fault.kind === "at-step" ||
        ((fault.aim ?? fault.when) === undefined && faultRow(fault).beginWithoutOs !== undefined),
    )
  );
}
