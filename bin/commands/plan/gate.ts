/** `plan drain --gate` answers for the controller that drains the cluster, and not for a person with kubectl. */
import { NO_CONFIG_MAPS, type WholeInventory } from "../../../adapters/inventory/index.js";
import type { JudgedProperty } from "../../../core/kernel/index.js";
import { CONTROLLERS, type Procedure } from "../../../core/models/drain-controller/index.js";
import {
  type DrainForecast,
  possibleRebuildsFrom,
  type Snapshot,
  volumesStoppedBy,
} from "../../../core/models/kubernetes/index.js";
import type { Doubt } from "../../../core/operate/capacity/index.js";
import { namesText } from "../../../core/view/index.js";
import type { DrainFlags } from "./drain-flags.js";

/** A controller, and the flags of its drain together with those that the user has typed. */
interface Gate {
  /** Such as "TalosUpgrade talos". */
  readonly controller: string;
  readonly flags: DrainFlags;
  /** The keys of its objects that aren't read, and so could change its drain. */
  readonly doubts: readonly Doubt[];
}

/** The gate doesn't know which controller or pool comes next, so it has only the flags that all of their drains have. */
export function gateOf({ controllers = [], upgrades }: WholeInventory, typed: DrainFlags): Gate {
  const all = controllers.flatMap(({ settings }): Procedure[] =>
    settings.pools.map(({ procedure }) => ({ ...settings, ...procedure })),
  );
  if (all.length === 0 && !upgrades?.isTalos)
    return { controller: "kubectl, because no controller was found", flags: typed, doubts: [] };
  // Omni runs outside the cluster, and so does a person with talosctl.
  const draining = (all.length > 0 ? all : [CONTROLLERS.omni]).filter(
    ({ drain }) => drain !== null,
  );
  const have = (
    flag: "force" | "deleteEmptyDirData" | "disableEviction" | "skipsStuckPods",
  ): boolean => draining.every(({ drain }) => drain?.[flag]);
  const selectors = new Set(draining.map(({ drain }) => JSON.stringify(drain?.podSelector)));
  const podSelector = selectors.size === 1 ? draining[0]?.drain?.podSelector : undefined;
  const timeouts = draining.flatMap(({ drainTimeout, afterTimeout }) =>
    drainTimeout === null || afterTimeout === "retry" ? [] : drainTimeout,
  );
  // Without any drain, pods stop as if they were deleted, which all these flags together describe.
  const flags: DrainFlags = {
    ...(have("force") && { force: true }),
    ...(have("deleteEmptyDirData") && { deleteEmptydirData: true }),
    ...(have("disableEviction") && { disableEviction: true }),
    ...(have("skipsStuckPods") && { skipWaitForDelete: true }),
    ...(draining.some(({ drain }) => drain?.daemonSets === "refused") && {
      refusesDaemonSets: true,
    }),
    ...(podSelector && { podSelector }),
    ...(timeouts.length > 0 && { timeout: Math.min(...timeouts) }),
    ...typed,
  };
  const doubts = controllers.flatMap(({ unread = [] }) =>
    unread.map((reason): Doubt => ({ about: "policy", reason })),
  );
  return {
    controller: controllers.map(({ source }) => source).join(", ") || "Talos",
    flags,
    doubts,
  };
}

/**
 * A gate must not open on a cluster of which it sees only a part. Usage can only make a limit unknown. A role may leave out an
 * optional kind that only limits the places of pods, such as quotas.
 */
export function shutsGate({ about, isOptional, kind = "" }: Doubt, flags: DrainFlags): boolean {
  // A gate doesn't judge whether pods start again.
  if (kind === NO_CONFIG_MAPS.kind) return false;
  if (flags.require) return true;
  return !kind.endsWith("metrics") && !(isOptional && about === "placement");
}

/** Adds what storage says, unless all is well. A drain that evicts nothing asks none of the budgets that would protect the data. */
export function withStorage(
  properties: readonly JudgedProperty[],
  snapshot: Snapshot,
  { drains }: DrainForecast,
): JudgedProperty[] {
  const all = [...properties];
  const [doubt] = drains.flatMap(({ nodes }) =>
    nodes.flatMap((node) => possibleRebuildsFrom(snapshot, node)),
  );
  if (doubt !== undefined && !all.some(({ name }) => name === "spare"))
    all.push({ name: "spare", state: "open", detail: doubt });
  const [loss] = drains.flatMap(({ nodes }) =>
    volumesStoppedBy(snapshot, nodes).map(
      ({ name }) =>
        `the attached volume ${name} has no healthy replica without ${namesText(nodes)}`,
    ),
  );
  if (loss !== undefined) all.push({ name: "storage", state: "broken", detail: loss });
  else if (snapshot.volumeDoubt !== undefined)
    all.push({ name: "storage", state: "open", detail: snapshot.volumeDoubt });
  return all;
}

/** The pod of deploy/kubernetes/gate.yaml is ready only while the gate is open, so it must not count for the answer. */
export const withoutGatePods = (snapshot: Snapshot): Snapshot => ({
  ...snapshot,
  pods: snapshot.pods.filter(({ spec }) => spec.labels["app.kubernetes.io/name"] !== "orrery-gate"),
});
