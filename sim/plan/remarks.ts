import type { Micros } from "../../core/kernel/index.js";
import { exactDuration, roughDuration } from "../../core/view/index.js";
import type { HostWait } from "./course.js";
import type { Digest } from "./digest.js";
import { bottlerocketTurns } from "./family.js";
import type { Forecast } from "./forecast.js";
import { windowOf } from "./reboots.js";
import type { RolloutPlan } from "./rollout-plan.js";

/** Returns sentences about what the author of a policy may not expect. */
export function remarksOn(
  plan: RolloutPlan,
  digests: readonly Digest[],
  forecast: Forecast,
): readonly string[] {
  const { family, groups, reboots, times } = plan;
  const remarks: string[] = [];
  const window = windowOf(plan);
  if (family === "bottlerocket" && plan.driver === undefined) {
    const [turn, ppm] = largestTurn(plan);
    if (ppm >= 100_000) {
      remarks.push(
        `Bottlerocket's updater lets ${Math.round(ppm / 10_000)} % of all hosts in at the same instant, ${roughDuration(turn)} after the release`,
      );
    }
  }
  if (plan.drains?.restarts !== undefined) {
    remarks.push("no host reboots: Kubernetes restarts, and pods that aren't evicted keep running");
  }
  if (plan.drains?.snapshot?.volumes !== undefined) {
    remarks.push(
      "Longhorn's rebuilds take no time in this plan. A real one holds the drain of a volume's last healthy replica",
    );
  }
  const [policy] = groups.map((group) => group.policy);
  if (policy !== undefined && window !== null && shareOf(digests, "max-concurrent") >= 0.05) {
    const { maxUpdatesPerPeriod: max, periodInterval, updateTimeout } = policy;
    remarks.push(
      `hosts that wait for the window count as updating for ${exactDuration(updateTimeout)}, so they fill the cap: until the window opens ${max} hosts per ${exactDuration(updateTimeout)} move on, not ${max} per ${exactDuration(periodInterval)}`,
    );
  }
  if (window !== null && window.lengthNs / 1_000 < times.drain[0] + times.reboot[0]) {
    remarks.push("the window is shorter than a reboot, so every reboot ends after it");
  }
  if (window !== null && reboots.strategy === "etcd-lock" && forecast.away.most.high > 0) {
    const late = digests.some(({ rebootsOutside }) => rebootsOutside > 0);
    if (late) {
      remarks.push(
        "locksmith looks at the window before it waits for the lock, so some hosts reboot after the window has closed",
      );
    }
  }
  if (window !== null && reboots.strategy === "etcd-lock" && shareOf(digests, "others") >= 0.02) {
    remarks.push(
      `hosts that waited for the window ask for the reboot lock at the same moments, in the end every 5 minutes, so at most ${reboots.max} of them reboot in 5 minutes`,
    );
  }
  for (const { all, rule, running } of forecast.without) {
    const isSame = Math.abs(all - forecast.all.middle) <= forecast.all.middle / 100;
    const { middle } = forecast.bad.running;
    if (!isSame || Math.abs(running - middle) > Math.max(1, middle / 20)) continue;
    if (rule === "waves" || rule === "throttle" || rule === "cap") {
      remarks.push(`without the ${rule} the result is the same`);
    }
  }
  return remarks;
}

/** Returns the instant at which most hosts may have the release at once, and their share. */
function largestTurn(plan: RolloutPlan): readonly [turn: Micros, ppm: number] {
  const turns = bottlerocketTurns(plan);
  const counts = new Map<Micros, number>();
  for (const turn of turns) counts.set(turn, (counts.get(turn) ?? 0) + 1);
  const [turn, count] = [...counts].sort((a, b) => b[1] - a[1])[0] ?? [0, 0];
  return [turn, Math.round((count * 1_000_000) / turns.length)];
}

function shareOf(digests: readonly Digest[], wait: HostWait): number {
  let part = 0;
  let total = 0;
  for (const { waited } of digests) {
    for (const [each, span] of waited) {
      total += span;
      if (each === wait) part += span;
    }
  }
  return total === 0 ? 0 : part / total;
}
