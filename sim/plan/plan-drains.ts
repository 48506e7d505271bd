import { DAY, globMatches, HOUR, MINUTE } from "../../core/kernel/index.js";
import {
  CONTROLLERS,
  type ControllerSettings,
  EVERY_DAY,
  ONE_POOL,
  type Pool,
  policyWindow,
  type WeeklyWindow,
  windowOnDays,
} from "../../core/models/drain-controller/index.js";
import { type Node, selectsNode } from "../../core/models/kubernetes/index.js";
import { parseWindow, type ZoneTable } from "../../core/models/update/index.js";
import type { Inventory, InventoryHost } from "../../core/operate/capacity/index.js";
import type { ControllerPolicy, HostsAtOnce, PolicyFile } from "../scenario/index.js";

type PolicyPool = NonNullable<ControllerPolicy["pools"]>[number];

/** The label with the number of a host's pool in the policy. No real label has this key. */
const POOL = " pool";

const AFTER = { retry: "retry", reboot: "reboot", skip: "skip", stop: "fail" } as const;

/** Returns the settings of the policy's controller: its own defaults, unless the policy says otherwise. */
export function settingsOf({ reboot }: PolicyFile, zone: ZoneTable): ControllerSettings {
  const { controller, drain = {}, period, pools = [] } = reboot.controller ?? {};
  const usual = CONTROLLERS[controller ?? "rolling"];
  const settle = reboot.settle ?? 0;
  const own = pools.map(
    ({ max_reboots = 1, name, paused = false }, i): Pool => ({
      name,
      selector: [{ key: POOL, operator: "In", values: [String(i)] }],
      max: maxOf(max_reboots),
      after: [],
      isPaused: paused,
    }),
  );
  const settings: ControllerSettings = {
    ...usual,
    period: period ?? usual.period,
    pools: own.length === 0 ? usual.pools : [...own, { ...ONE_POOL, name: "others" }],
    window: windowOf(reboot, zone),
    drain: usual.drain && {
      ...usual.drain,
      force: drain.force ?? usual.drain.force,
      deleteEmptyDirData: drain.delete_emptydir_data ?? usual.drain.deleteEmptyDirData,
    },
    drainTimeout: drain.timeout ?? usual.drainTimeout,
    afterTimeout: drain.then === undefined ? usual.afterTimeout : AFTER[drain.then],
    afterRefusal: drain.then === undefined ? usual.afterRefusal : AFTER[drain.then],
    returnDelay: { min: usual.returnDelay.min + settle, max: usual.returnDelay.max + settle },
    lockTtl: (controller === undefined ? null : reboot.lockExpires) ?? null,
  };
  return withMax(settings, reboot.maxPpm === undefined ? reboot.max : { ppm: reboot.maxPpm });
}

/** Puts the pools of platforms before those of the policy, which may overrule their pace and their drains. */
export function withPlatformPools(
  settings: ControllerSettings,
  { reboot }: PolicyFile,
  managed: readonly Pool[],
  nodes: readonly Node[],
): ControllerSettings {
  const { drain = {} } = reboot.controller ?? {};
  const written = {
    ...(drain.timeout !== undefined && { drainTimeout: settings.drainTimeout }),
    ...(drain.then !== undefined && { afterTimeout: settings.afterTimeout }),
    ...(settings.window !== null && { window: settings.window }),
  };
  const rest = settings.pools.at(-1) ?? ONE_POOL;
  const pools = managed.map((pool) => ({
    ...pool,
    ...(reboot.hasMax && { max: rest.max }),
    procedure: { ...pool.procedure, ...written },
  }));
  const hasOthers = nodes.some(
    (node) => !selectsNode([managed.map(({ selector }) => selector)], node),
  );
  const others = {
    ...rest,
    name: "others",
    after: pools.filter(({ skipped }) => !skipped).map(({ name }) => name),
  };
  return {
    ...settings,
    pools: [...settings.pools.slice(0, -1), ...pools, ...(hasOthers ? [others] : [])],
  };
}

/** `max_reboots` is the limit of each pool of a platform, and of the last pool, which has the hosts that no other selects. */
export function withMax(settings: ControllerSettings, max: HostsAtOnce): ControllerSettings {
  const last = settings.pools.length - 1;
  const pools = settings.pools.map((pool, i) =>
    i === last || pool.platform ? { ...pool, max: maxOf(max) } : pool,
  );
  return { ...settings, pools };
}

function maxOf(max: HostsAtOnce): Pool["max"] {
  if (typeof max === "number") return { value: max, isPercent: false };
  return { value: max.ppm / 10_000, isPercent: true };
}

function windowOf(reboot: PolicyFile["reboot"], zone: ZoneTable): WeeklyWindow | null {
  const { controller, days } = reboot.controller ?? {};
  const parsed = parseWindow(reboot.windowStart, reboot.windowLength);
  const window = parsed.ok ? parsed.window : null;
  if (window === null) return policyWindow(null, days, zone);
  const length = window.lengthNs / 1_000;
  const testsWeekday = controller === "kured" || controller === "system-upgrade-controller";
  if (testsWeekday && window.dayOfWeek < 0 && length < DAY) {
    const start = window.hour * HOUR + window.minute * MINUTE;
    return windowOnDays(days ?? EVERY_DAY, start, (start + length) % DAY, zone);
  }
  return policyWindow(window, days, zone);
}

/** Returns the hosts as a controller sees them. */
export function nodesOf({ hosts, kubernetes }: Inventory, pools: readonly PolicyPool[]): Node[] {
  return hosts.map((host, i) => {
    const { isDown, isOpen, labels, name, zone } = host;
    const node = kubernetes?.nodes[i] ?? {
      name,
      labels: zone === null ? labels : { "topology.kubernetes.io/zone": zone, ...labels },
      taints: [],
      allocatable: {},
      isCordoned: !isOpen,
      isReady: isDown !== true,
    };
    const pool = pools.findIndex((each) => isInPool(each, host, node));
    return pool < 0 ? node : { ...node, labels: { ...node.labels, [POOL]: String(pool) } };
  });
}

export function isInPool(
  { hosts, labels = {}, members }: PolicyPool,
  host: Pick<InventoryHost, "name" | "group" | "isMember">,
  node: Node,
): boolean {
  return (
    (hosts?.some((each) => globMatches(each, host.name) || each === host.group) ?? true) &&
    Object.entries(labels).every(([key, value]) => node.labels[key] === value) &&
    (members ?? host.isMember) === host.isMember
  );
}

/** Returns the names of the pools that have no host. */
export function emptyPools(nodes: readonly Node[], pools: readonly PolicyPool[]): string[] {
  const used = new Set(nodes.map(({ labels }) => labels[POOL]));
  return pools.flatMap(({ name }, i) => (used.has(String(i)) ? [] : [name]));
}
