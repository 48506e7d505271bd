import { DAY, MILLISECOND, MINUTE, type Micros, SECOND } from "../../core/kernel/index.js";
import {
  afterRebuilds,
  membersDown,
  withReleasedBudgets,
} from "../../core/models/kubernetes/index.js";
import { UTC_TABLE, type ZoneTable } from "../../core/models/update/index.js";
import type { Inventory } from "../../core/operate/capacity/index.js";
import { type PolicyTimes, protectedGroups, servicePolicy, zoneTable } from "../scenario/index.js";
import { cautionsOf } from "./cautions.js";
import { downtimesOf } from "./downtime.js";
import { HORIZON } from "./forecast.js";
import type { MeasuredTimes } from "./measured.js";
import { nodesOf, settingsOf, withPlatformPools } from "./plan-drains.js";
import type { PlannedRollout, RolloutRequest } from "./request.js";
import type { PlannedDrains, PlannedSpan, PlannedTimes, RolloutPlan } from "./rollout-plan.js";
import { osOfRelease } from "./versions.js";

/** A plan sends no requests, so it has no use for the delay of endpoints. */
type PlannedTime = Exclude<keyof PolicyTimes, "endpoints">;

/** How long things take if nobody says otherwise. */
export const TIMES: Readonly<Record<PlannedTime, PlannedSpan>> = {
  download: [MINUTE, 3 * MINUTE],
  install: [20 * SECOND, MINUTE],
  drain: [0, 0],
  reboot: [2 * MINUTE, 5 * MINUTE],
  pod_start: [10 * SECOND, MINUTE],
  pod_stop: [SECOND, 30 * SECOND],
  warm_up: [0, 0],
};

/** From stopping k3s, RKE2 or a kubelet until it works again. */
const RESTART: PlannedSpan = [20 * SECOND, MINUTE];

/** Makes a plan for the hosts of an inventory. */
export function planRollout(request: RolloutRequest): PlannedRollout {
  const { inventory, policy, start, version } = request;
  const names = Object.keys(policy.groups);
  const policies = [policy.policy, ...names.map((name) => policy.groups[name] ?? policy.policy)];
  const { reboot } = policy;
  const zones = new Set([reboot.timezone, ...policies.map(({ timezone }) => timezone ?? "UTC")]);
  const tables = [...zones].map((name) => {
    return { name, table: zoneTable(name, start, HORIZON) ?? UTC_TABLE };
  });
  const zone = tables.find(({ name }) => name === reboot.timezone)?.table ?? UTC_TABLE;
  const drains = drainsOf(request, zone);
  const budgets = drains === null ? budgetsByHost(inventory) : new Map<number, number[]>();
  const share = Math.floor((inventory.hosts.length * (reboot.maxPpm ?? 0)) / 1_000_000);
  const warmUp = spanOf(request, "warm_up");
  const downtime = downtimesOf(reboot.method, spanOf(request, "reboot"), warmUp);
  const away = downtime.find(({ isPlanned }) => isPlanned);
  // The driver tries each host of its inventory.
  const os = policy.driver === undefined ? osOfRelease(request) : undefined;
  const measured = measuredOf(request);
  const down = inventory.kubernetes === undefined ? [] : membersDown(inventory.kubernetes);
  const plan: RolloutPlan = {
    hosts: inventory.hosts.map((host, number) => ({
      name: host.name,
      // The first group is for hosts whose own group has no policy.
      group: names.indexOf(host.group) + 1,
      version: host.version,
      ...(os !== undefined && (host.os ?? os) !== os && { hasOtherOs: true }),
      ...(request.due?.has(host.name) && { isDue: request.due.get(host.name) === true }),
      zone: host.zone,
      isMember: host.isMember,
      ...(down.includes(number) && { isMemberDown: true }),
      isDown: host.isDown === true || inventory.kubernetes?.nodes[number]?.isReady === false,
      // Only update operators read that annotation.
      isPaused: host.isPaused === true && policy.driver === undefined,
      budgets: budgets.get(number) ?? [],
    })),
    family: policy.family,
    groups: policies.map((each, i) => ({ name: names[i - 1] ?? "", policy: servicePolicy(each) })),
    version,
    start,
    staged: request.staged || version === "",
    profile: "faithful",
    reboots: {
      strategy: drains === null ? reboot.strategy : "rolling",
      max: reboot.maxPpm === undefined ? reboot.max : Math.max(1, share),
      windowStart: reboot.windowStart,
      windowLength: reboot.windowLength,
      zone,
    },
    times: { ...timesOf(request), ...(away && { reboot: [away.low, away.high] }) },
    zones: tables,
    budgets: inventory.budgets.map(({ allowed, name }) => ({ name, allowed })),
    horizon: HORIZON,
    ...(drains && { drains }),
    ...(policy.driver && { driver: policy.driver }),
    protectedGroups: groupsToKeep(request, drains),
    ...(policy.fails && { fails: policy.fails }),
  };
  return {
    plan,
    ...cautionsOf(request, plan),
    pods: inventory.pods.length,
    ...(request.waits && { waits: request.waits }),
    ...(measured && { measured }),
    ...((reboot.method !== undefined || warmUp[1] > 0) && { downtime }),
    timezone: reboot.timezone,
    ...(policy.impliedDriver && { impliedDriver: policy.impliedDriver }),
  };
}

/** The driver's own rule. The nodes of pods serve nobody themselves, and hosts stay in service if they are replaced or only restart a process. */
function groupsToKeep(
  { inventory, policy, restarts }: RolloutRequest,
  drains: PlannedDrains | null,
): NonNullable<RolloutPlan["protectedGroups"]> {
  if (restarts !== undefined || drains?.replaces || inventory.kubernetes !== undefined) return [];
  const numbers = new Map(inventory.hosts.map(({ name }, number) => [name, number]));
  const groups = policy.driver
    ? (policy.driver.groups ?? []).map(({ name, machines }) => [name, machines] as const)
    : [...protectedGroups(groupedHosts(inventory))];
  return groups.map(([name, hosts]) => ({
    name,
    hosts: hosts.flatMap((host) => numbers.get(host) ?? []),
  }));
}

/** The hosts of an inventory, each with all its groups. */
export const groupedHosts = ({ hosts }: Inventory): { name: string; groups: readonly string[] }[] =>
  hosts.map(({ name, group, groups = [] }) => ({
    name,
    groups: group === "" ? groups : [group, ...groups],
  }));

/** Null if no controller reboots the hosts, or if it only has to count them. */
function drainsOf(request: RolloutRequest, zone: ZoneTable): PlannedDrains | null {
  const { controller, inventory, policy } = request;
  const { kubernetes } = inventory;
  const hasPods = kubernetes !== undefined && kubernetes.pods.length > 0;
  const isPlain = !hasPods && policy.reboot.controller === undefined && policy.fails === undefined;
  if (controller === undefined && (policy.reboot.strategy !== "rolling" || isPlain)) return null;
  const { budgets = [], pools = [], replace } = policy.reboot.controller ?? {};
  const released = budgets.map(({ name, released_after }) => ({ name, after: released_after }));
  const settings = controller ?? settingsOf(policy, zone);
  const isByPlatform =
    kubernetes?.pools !== undefined &&
    (replace ?? (settings.name === "rolling" && policy.driver === undefined));
  const { platformPools } = request;
  const nodes = nodesOf(inventory, pools);
  return {
    settings: platformPools ? withPlatformPools(settings, policy, platformPools, nodes) : settings,
    ...(isByPlatform && { isByPlatform }),
    nodes,
    snapshot: hasPods ? withReleasedBudgets(afterRebuilds(kubernetes), released) : null,
    replaces: replace ?? platformPools !== undefined,
    ...(request.restarts && { restarts: request.restarts }),
    podStart: spanOf(request, "pod_start"),
    podStop: spanOf(request, "pod_stop"),
  };
}

function budgetsByHost({ pods }: Inventory): ReadonlyMap<number, readonly number[]> {
  const found = new Map<number, number[]>();
  for (const { budgets, host, isBound } of pods) {
    if (host === null || isBound || budgets.length === 0) continue;
    found.getOrInsert(host, []).push(...budgets);
  }
  return found;
}

/** The measured times that apply to this plan, and that nobody has overruled. */
function measuredOf({ inventory, measured, policy, times }: RolloutRequest): MeasuredTimes | null {
  if (measured === undefined) return null;
  const unlessGiven = (key: "install" | "reboot" | "drain") =>
    (times[key] ?? policy.times[key]) === undefined ? measured[key] : undefined;
  return {
    source: measured.source,
    install: unlessGiven("install"),
    reboot: unlessGiven("reboot"),
    // With pods, the plan simulates the evictions.
    drain: inventory.kubernetes?.pods.length ? undefined : unlessGiven("drain"),
    steps: policy.driver && measured.steps,
  };
}

function spanOf(request: RolloutRequest, key: PlannedTime): PlannedSpan {
  const { install, reboot, drain } = measuredOf(request) ?? {};
  // A measured installation includes its download.
  const measured: PolicyTimes = {
    install,
    reboot,
    drain,
    download: install && { low: 0, high: 0 },
  };
  const given = request.times[key] ?? request.policy.times[key] ?? measured[key];
  if (given !== undefined) return [given.low, given.high];
  return key === "reboot" && request.restarts !== undefined ? RESTART : TIMES[key];
}

function timesOf(request: RolloutRequest): PlannedTimes {
  const span = (key: PlannedTime): PlannedSpan => spanOf(request, key);
  const { settle, strategy } = request.policy.reboot;
  const steps = measuredOf(request)?.steps;
  return {
    message: 50 * MILLISECOND,
    etcd: [2 * MILLISECOND, 30 * MILLISECOND],
    download: span("download"),
    install: span("install"),
    drain: span("drain"),
    reboot: span("reboot"),
    settle: settle ?? (strategy === "etcd-lock" ? 5 * SECOND : 0),
    ...(steps && { steps: Math.round((steps.low + steps.high) / 2) }),
  };
}

/** A day is long enough for every reboot. A host that is away longer would be forgotten by the update service. */
export const TIME_MAX: Micros = DAY;
