/** What a report says about the pods of manifests. */
import { formatDuration, printable } from "../../../core/view/index.js";
import type { Tested } from "../../../sim/campaign/index.js";
import { ENDPOINTS_DELAY, type Scenario } from "../../../sim/scenario/index.js";

const HARMS_MAX = 6;

/** What went wrong with containers, what the runs assume, and what they lack. */
export function podLines({ pods }: Scenario, tested: Pick<Tested, "pods">): string[] {
  if (pods === undefined) return [];
  const { harms = [] } = tested.pods ?? {};
  const { low, high } = pods.endpointsDelay ?? ENDPOINTS_DELAY;
  const delay = `${formatDuration(low)} to ${formatDuration(high)}`;
  return [
    ...harms.slice(0, HARMS_MAX).map((harm) => `during a rollout, ${harm}`),
    ...(pods.endpointsDelay
      ? []
      : [
          `nodes learnt of changed endpoints after ${delay}; an ingress can take 30 s, so add your own times.endpoints to the policy`,
        ]),
    ...(pods.untested.length === 0
      ? []
      : [`not simulated, and so untested: ${pods.untested.join(", ")}`]),
  ].map(printable);
}
