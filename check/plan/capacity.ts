import type { JudgedProperty } from "../../core/kernel/index.js";
import { canGrow } from "../../core/models/kubernetes/index.js";
import {
  type CapacityForecast,
  type CapacityLimit,
  doubtAboutFit,
  type Fit,
  type Inventory,
  type JudgedLimit,
  judgeLimit,
  judgeRoom,
} from "../../core/operate/capacity/index.js";
import { counted, namesText, plural } from "../../core/view/index.js";
import { lostVolumesText } from "../../viz/plan/index.js";
import { growthProperty } from "./growth.js";
import { CLAIMS, property } from "./property.js";
import { STARTS_HELP } from "./starts.js";

export const CAPACITY_PROPERTIES_HELP = `
Properties, besides the limits. A limit replaces the property of its name:
  unplaced      as unplaced=0, but a replica may wait for a lost node if its own rules allow no other
  stays-down    as stays-down=0, in Kubernetes with --lose or --without
  update        with --down
  quorum        with --lose or --down, if the inventory names members
  pending       in Kubernetes, no pod lacks a place today
${STARTS_HELP}
  volumes       no volume loses its last replica
  fit           with --fit: the replicas of a manifest have room, and nothing puts the count in doubt
  growth        with --growth: no pool runs out until the horizon`;

/** Judges a cluster by the default properties, and by the limits of `--require`. */
export function capacityProperties(
  forecast: CapacityForecast,
  inventory: Inventory,
): JudgedProperty[] {
  const { fit, limits: required = [] } = forecast;
  const isRequired = (kind: CapacityLimit["kind"]): boolean =>
    required.some(({ limit }) => limit.kind === kind);
  const defaults = defaultLimits(forecast, inventory).filter(({ kind }) => !isRequired(kind));
  const isKubernetes = inventory.kubernetes !== undefined;
  const properties = defaults.map((limit) =>
    limit.kind === "unplaced" && isKubernetes
      ? roomProperty(forecast)
      : limitProperty(judgeLimit(forecast, limit, isKubernetes)),
  );
  if (fit !== null && !isRequired("fit")) properties.push(fitProperty(forecast, fit, isKubernetes));
  return [
    ...(forecast.growth ? [growthProperty(forecast.growth)] : []),
    ...properties,
    ...required.map(limitProperty),
    ...volumeProperty(forecast),
    ...pendingProperty(forecast, inventory),
  ];
}

/** The limits that need no `--require`, for the questions that were asked. The one whose harm explains the others comes first. */
function defaultLimits(
  { fit, losses, pods, resize, rolling }: CapacityForecast,
  { hosts, kubernetes }: Inventory,
): CapacityLimit[] {
  const limits: CapacityLimit[] = [];
  const takesHosts = losses.length > 0 || rolling !== null || resize?.lostQuorum === true;
  if (takesHosts && hosts.some(({ isMember }) => isMember)) limits.push({ kind: "quorum" });
  // A table of hosts answers a question about room or the quorum. A dump without pods has lost them.
  if (pods === 0 && kubernetes === undefined && (fit !== null || limits.length > 0)) return limits;
  if (rolling !== null) limits.push({ kind: "update" });
  if (kubernetes !== undefined && (losses.length > 0 || (resize?.removed.length ?? 0) > 0))
    limits.push({ kind: "stays-down", workloads: 0 });
  return [...limits, { kind: "unplaced", pods: 0 }];
}

function roomProperty(forecast: CapacityForecast): JudgedProperty {
  const judged = limitProperty(judgeRoom(forecast));
  const { losses, waiting } = forecast;
  const someWait =
    waiting.pods.length > 0 ||
    losses.some((domain) => domain.losses.some(({ unplaced }) => unplaced.pods.length > 0));
  return judged.state === "held" && someWait
    ? { ...judged, detail: "no running pod loses its place for lack of room" }
    : judged;
}

/** A manifest says how many pods need a place. For a size, any count answers the question. */
function fitProperty(forecast: CapacityForecast, fit: Fit, isKubernetes: boolean): JudgedProperty {
  const limit = { kind: "fit", pods: fit.replicas ?? 1 } as const;
  const asked = fit.manifest === undefined ? undefined : judgeLimit(forecast, limit, isKubernetes);
  if (asked !== undefined && !asked.holds) return limitProperty(asked);
  const count = `${fit.isAtLeast ? "at least " : ""}${counted(fit.pods, "more pod")}`;
  return property("fit", { doubt: doubtAboutFit(forecast), claim: `there is room for ${count}` });
}

/** Data can be lost although no pod uses it now. Empty if none is. */
function volumeProperty({ losses, resize }: CapacityForecast): JudgedProperty[] {
  const lost = losses.flatMap((domain) =>
    domain.losses.flatMap(({ lostVolumes = [] }) => lostVolumes),
  );
  const volumes = [...new Set([...(resize?.lostVolumes ?? []), ...lost])];
  if (volumes.length === 0) return [];
  return [{ name: "volumes", state: "broken", detail: lostVolumesText(volumes, 3) }];
}

function limitProperty({ holds, isUnknown, limit, why }: JudgedLimit): JudgedProperty {
  const name = limit.kind;
  if (holds || why === undefined) return { name, state: "held", detail: claimOf(limit) };
  return { name, state: isUnknown ? "open" : "broken", detail: why };
}

function claimOf(limit: CapacityLimit): string {
  switch (limit.kind) {
    case "quorum":
      return CLAIMS.quorum;
    case "update":
      return "the update ends";
    case "fit":
      return `there is room for ${counted(limit.pods, "more pod")}`;
    case "unplaced":
      if (limit.pods === 0) return CLAIMS.unplaced;
      return `at most ${counted(limit.pods, "pod")} without a place`;
    case "stays-down":
      if (limit.workloads === 0) return CLAIMS["stays-down"];
      return `at most ${counted(limit.workloads, "workload")} down for good`;
    case "outages":
      if (limit.workloads === 0) return "every workload keeps a ready pod";
      return `at most ${counted(limit.workloads, "workload")} without a ready pod`;
    default:
      return limit satisfies never;
  }
}

/**
 * In Kubernetes, `unplaced` counts only the pods that lose a place. Those that have none today get a name of their own, so that
 * accepting them hides no loss. Empty if no pod waits.
 */
function pendingProperty(
  { resize, waiting }: CapacityForecast,
  { kubernetes }: Inventory,
): JudgedProperty[] {
  const displaced = new Set(resize?.unplaced);
  const pods = waiting.pods.filter((pod) => !displaced.has(pod));
  if (kubernetes === undefined || pods.length === 0) return [];
  if (kubernetes.pools?.some((pool) => canGrow(kubernetes, pool))) {
    // Where an autoscaler can add a node, pods wait for a few minutes every day.
    if (waiting.reasons.every(({ fitsNewNode }) => fitsNewNode !== false)) return [];
    const detail = `a new node like the present ones would not give a place to all of ${namesText(pods)}`;
    return [{ name: "pending", state: "open", detail }];
  }
  // The scheduler has refused these for a reason that Orrery doesn't model, such as an unbound claim.
  const unexplained = new Set(
    kubernetes.pods.filter(({ isStuck }) => isStuck).map(({ name }) => name),
  );
  const sure = pods.filter((pod) => !unexplained.has(pod));
  const some = sure.length > 0 ? sure : pods;
  const detail = `${namesText(some)} ${plural(some.length, "has", "have")} no place today`;
  if (sure.length > 0) return [{ name: "pending", state: "broken", detail }];
  return [{ name: "pending", state: "open", detail: `${detail}, and may get one later` }];
}
