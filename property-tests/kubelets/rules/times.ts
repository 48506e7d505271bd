/** Measures the times that `sim/programs/pods` draws, with one pod after the other. */
import { setTimeout as sleep } from "node:timers/promises";
import { until } from "../../live/until.js";
import { timedPod } from "./pods.js";
import { create, kubectl, notesOf, now, watch, watchPods } from "./real.js";
import type { Observation } from "./timeline.js";

const SAMPLES = 20;

const SERVICE = {
  apiVersion: "v1",
  kind: "Service",
  metadata: { name: "timed" },
  spec: { selector: { app: "timed" }, ports: [{ port: 80 }] },
};

/** Each is the time between two events of a pod, given as `CONTAINER EVENT`. */
const SPANS: Readonly<Record<string, readonly [from: string, to: string]>> = {
  "from the creation to the first process": ["api created", "plain start"],
  "from one container's start to the next": ["plain start", "hooked start"],
  "from the deletion to SIGTERM": ["api deleted", "plain SIGTERM"],
  "from the deletion to a preStop command": ["api deleted", "hooked preStop begins"],
  "from another container's SIGTERM to that command": ["plain SIGTERM", "hooked preStop begins"],
  "from the end of the hook to SIGTERM": ["hooked preStop ends 0", "hooked SIGTERM"],
  "from the last exit until the pod is gone": ["hooked exit 0", "api gone"],
  "from readiness to the EndpointSlice": ["api ready", "slice ready"],
  "from the deletion to the EndpointSlice": ["api deleted", "slice terminating"],
};

interface EndpointSlice {
  readonly endpoints?: readonly {
    readonly targetRef?: { readonly name: string };
    readonly conditions: Readonly<Record<string, boolean>>;
  }[];
}

/** Returns one line for each span, with its least, median and greatest time. */
export async function measureTimes(work: string): Promise<string[]> {
  const seen: Observation[] = [];
  const endWatches = [
    watchPods(seen),
    watch<EndpointSlice>("/apis/discovery.k8s.io/v1/endpointslices", (_, { endpoints }) => {
      for (const { targetRef, conditions } of endpoints ?? [])
        for (const [event, holds] of Object.entries(conditions))
          if (holds)
            seen.push({ at: now(), pod: targetRef?.name ?? "", container: "slice", event });
    }),
  ];
  const timeOf = (pod: string, what: string): number | undefined =>
    seen.find((each) => each.pod === pod && `${each.container} ${each.event}` === what)?.at;
  await create(SERVICE);
  const pods = Array.from({ length: SAMPLES }, (_, i) => `timed-${i}`);
  for (const [i, pod] of pods.entries()) {
    // The kubelet lists its containers once a second, so the samples are spread over that second.
    await sleep((i / SAMPLES) * 1_000);
    await create(timedPod(pod));
    await until(10, `the start of ${pod}`, () => timeOf(pod, "slice ready") !== undefined);
    await sleep(1_000 + (i / SAMPLES) * 1_000);
    await kubectl(`delete pod --wait=false ${pod}`);
    await until(10, `the end of ${pod}`, () => timeOf(pod, "api gone") !== undefined);
  }
  for (const end of endWatches) end();
  seen.push(...notesOf(work));
  return Object.entries(SPANS).map(([name, [from, to]]) => {
    const times = pods
      .map((pod) => Math.round(((timeOf(pod, to) ?? NaN) - (timeOf(pod, from) ?? NaN)) * 1_000))
      .sort((a, b) => a - b);
    return `${name}: ${times[0]} to ${times.at(-1)} ms, median ${times[SAMPLES / 2]}`;
  });
}
