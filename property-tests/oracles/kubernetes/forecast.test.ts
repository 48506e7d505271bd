import * as fc from "fast-check";
import { expect, test } from "vitest";
import { behindService, excusesOf } from "./admission.js";
import { item } from "./api.js";
import { judge, judgeDrain } from "./forecast.js";
import { type RunningCluster, runningClusters, type Workload } from "./workloads.js";

const HELD = "shop/web-0: it stays until its finalizer lab.example/hold is removed";

const [cluster] = (await fc.sample(runningClusters, { seed: 1, numRuns: 1 })) as [RunningCluster];

/** A cluster without holds and doubts, but for these fields of its workloads. */
function clusterWith(fields: Partial<Workload>): RunningCluster {
  const plain = { change: undefined, crashes: undefined, isHeld: undefined, ...fields };
  const workloads = cluster.workloads.map((each) => ({ ...each, ...plain }));
  return { ...cluster, workloads, quota: undefined, webhook: undefined };
}

test("a false green and a false alarm are both wrong", () => {
  expect(judgeDrain({ verdict: "drains", doubts: [] }, true, [])).toBe("drains");
  expect(judgeDrain({ verdict: "drains", doubts: [] }, false, [])).toBeNull();
  expect(judgeDrain({ verdict: "blocked", doubts: [] }, false, [])).toBe("blocked");
  expect(judgeDrain({ verdict: "blocked", doubts: [] }, true, [])).toBeNull();
  const hang = { node: "n1", pods: [["shop/web-0"]] };
  expect(judge({ verdict: "done", hangs: [], unknown: [] }, hang, [])).toBeNull();
  expect(judge({ verdict: "hangs", hangs: [], unknown: [] }, null, [])).toBeNull();
});

test("a hang on another node is right only on a pod that was named as held", () => {
  const said = { verdict: "hangs", hangs: [], unknown: [HELD] } as const;
  expect(judge(said, { node: "n1", pods: [["shop/web-0"]] }, [/finalizer/])).toMatch(/as held/);
  expect(judge(said, { node: "n1", pods: [["shop/web-1"]] }, [/finalizer/])).toBeNull();
});

test.each([
  [{ isHeld: true }, "unknown, and ended"],
  [{ crashes: true }, null],
  [{}, null],
] as const)("unknown is right only for a reason that was generated: %o", (fields, answer) => {
  const excuses = excusesOf(clusterWith(fields));
  expect(judgeDrain({ verdict: "unknown", doubts: [HELD] }, true, excuses)).toBe(answer);
  expect(judge({ verdict: "unknown", hangs: [], unknown: [HELD] }, null, excuses)).toBe(answer);
});

test("Orrery gets a Service in place of a webhook's URL", () => {
  const webhooks = [{ name: "gate", clientConfig: { url: "https://127.0.0.1:1/web" } }];
  const real = item("ValidatingWebhookConfiguration", { name: "web" }, { webhooks });
  const service = { name: "web", namespace: "shop" };
  expect(behindService(real)).toEqual([
    { ...real, webhooks: [{ name: "gate", clientConfig: { service } }] },
    item("Service", service, { spec: { selector: { owner: "web" } } }),
  ]);
});
