/** What the client does for pods: it begins when all are ready, and ends only when they are ready again. */
import { MINUTE, type Micros, SECOND } from "../../core/kernel/index.js";
import type { Pods } from "../../sim/programs/pods/index.js";
import type { AuditAfterFaults, AuditResult } from "../../sim/runs/index.js";
import type { Client } from "./client.js";
import { SETTLED } from "./lives.js";

/** The members of a StatefulSet start one after the other, and each may wait a minute for its probe. */
export const PODS_PATIENCE: Micros = 6 * MINUTE;

export const unready = (pods: Pods): AuditAfterFaults => ({
  outcome: "unready",
  detail: pods.whyUnready().join("\n"),
  fixes: pods.causes.fixes,
});

/** Returns null when all pods have been ready for a while, and all nodes know it. A container without a probe counts as ready until it crashes. */
export async function awaitPods(client: Client, pods: Pods): Promise<AuditResult | null> {
  const { scenario, plan } = client.process.run.simulation;
  const { faults } = plan;
  const settled = Math.max(SETTLED, scenario.pods?.endpointsDelay?.high ?? 0);
  const faultsEnd = Math.max(0, ...faults.map(({ at, duration }) => at + duration));
  for (let unreadyAt = 0; client.now < unreadyAt + settled; await client.sleep(SECOND / 2)) {
    if (pods.areReady) continue;
    unreadyAt = client.now;
    if (client.now < faultsEnd + (pods.isHopeless ? 0 : PODS_PATIENCE)) continue;
    if (faults.length > 0) return unready(pods);
    const [first, ...others] = pods.whyUnready();
    return {
      outcome: "unfit",
      detail: [`Even without faults, ${first}`, ...others].join("\n"),
    };
  }
  client.startTime = client.now;
  return null;
}
