import { DAY, HOUR, MINUTE, SECOND } from "../core/kernel/index.js";
import { UTC_TABLE } from "../core/models/update/index.js";
import { digestsOf, type RolloutPlan } from "../sim/plan/index.js";
import { measureOpenb } from "./openb.js";
import { measureDrain, measureDrainingRollouts, measureLosses } from "./plan-drain.js";
import { figure, print } from "./report.js";
import { runAlone } from "./simulation.js";

/** Answers of `orrery plan`, in CPU time. Each process runs one, as the command does. */
export const PLANS: Readonly<Record<string, () => void>> = {
  "plan-month": () => measure("10,000 hosts for 30 days", planOf(10_000, 14), 1),
  "plan-futures": () => measure("1,000 rollouts of 1,000 hosts", planOf(1_000, 20), 1_000),
  "plan-large": () => measure("100,000 hosts", planOf(100_000, 140, 50), 1),
  "plan-pods": measureDrainingRollouts,
  "plan-capacity": measureOpenb,
  "plan-drain": () => measureDrain(1_000),
  "plan-losses": () => measureLosses(1_000),
  "plan-drain-large": () => measureDrain(10_000),
};

export function benchPlan(): void {
  console.log("plan: rollouts without whole hosts, and capacity; CPU time");
  for (const name of Object.keys(PLANS)) runAlone(name);
}

/** @param cap - updates an hour */
function planOf(hosts: number, cap: number, reboots = 5): RolloutPlan {
  return {
    hosts: Array.from({ length: hosts }, (_, i) => ({
      name: `host-${i}`,
      group: 0,
      version: "1.0.0",
      zone: `zone-${i % 3}`,
      isMember: i < 5,
      budgets: [],
    })),
    family: "coreos",
    groups: [
      {
        name: "",
        policy: {
          updatesEnabled: true,
          safeMode: false,
          officeHours: false,
          timezone: "UTC",
          maxUpdatesPerPeriod: cap,
          periodInterval: HOUR,
          updateTimeout: HOUR,
        },
      },
    ],
    version: "2.0.0",
    start: 1_700_000_000 * SECOND,
    staged: false,
    profile: "faithful",
    reboots: {
      strategy: "etcd-lock",
      max: reboots,
      windowStart: "",
      windowLength: "",
      zone: UTC_TABLE,
    },
    times: {
      message: 50_000,
      etcd: [2_000, 30_000],
      download: [MINUTE, 3 * MINUTE],
      install: [20 * SECOND, MINUTE],
      drain: [0, 0],
      reboot: [2 * MINUTE, 5 * MINUTE],
      settle: 5 * SECOND,
    },
    zones: [],
    budgets: [],
    horizon: 60 * DAY,
  };
}

function measure(name: string, plan: RolloutPlan, futures: number): void {
  const before = process.cpuUsage();
  const digests = digestsOf(plan, { foundAfter: 5 * HOUR, failures: null }, 1, futures);
  const { system, user } = process.cpuUsage(before);
  const days = Math.round((digests[0]?.all ?? 0) / DAY);
  const memory = Math.round(process.resourceUsage().maxRSS / 1_024);
  print(`  ${name}`, `${figure((user + system) / 1e6)} s, ${memory} MB, done after ${days} days`);
}
