import { DAY, MINUTE, type Micros, SECOND } from "../../../core/kernel/index.js";
import { type NebraskaPolicy, UTC_TABLE } from "../../../core/models/update/index.js";
import type { RolloutPlan } from "../../../sim/plan/index.js";

const POLICY: NebraskaPolicy = {
  updatesEnabled: true,
  safeMode: false,
  officeHours: false,
  timezone: "UTC",
  maxUpdatesPerPeriod: 999_999,
  periodInterval: MINUTE,
  updateTimeout: DAY,
};

/** A plan in which nothing holds the hosts back, and a reboot always takes the same time. */
export function openPlan(
  hosts: number,
  reboot: Micros,
  more: Partial<Omit<RolloutPlan, "reboots">> & {
    readonly policy?: Partial<NebraskaPolicy>;
    readonly reboots?: Partial<RolloutPlan["reboots"]>;
  } = {},
): RolloutPlan {
  const { policy, reboots, ...rest } = more;
  return {
    hosts: Array.from({ length: hosts }, (_, i) => ({
      name: `host-${i + 1}`,
      group: 0,
      version: "1.0.0",
      zone: null,
      isMember: false,
      budgets: [],
    })),
    family: "coreos",
    groups: [{ name: "", policy: { ...POLICY, ...policy } }],
    version: "2.0.0",
    start: 1_700_000_000 * SECOND,
    staged: false,
    profile: "faithful",
    reboots: {
      strategy: "reboot",
      max: 1,
      windowStart: "",
      windowLength: "",
      zone: UTC_TABLE,
      ...reboots,
    },
    times: {
      message: 1,
      etcd: [1, 1],
      download: [0, 0],
      install: [0, 0],
      drain: [0, 0],
      reboot: [reboot, reboot],
      settle: 0,
    },
    zones: [],
    budgets: [],
    horizon: 365 * DAY,
    ...rest,
  };
}
