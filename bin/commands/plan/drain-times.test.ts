import { expect, test } from "vitest";
import { budget, list, nodes, plan, pods } from "./testing/cluster.js";

const at = (seconds: number): string => new Date(Date.UTC(2027, 0, 1, 0, 0, seconds)).toISOString();
const PROBE = { readinessProbe: { periodSeconds: 5 } };

/** Pods on n1 that leave one by one, and got ready after so many seconds. */
function cluster(seconds: readonly number[], container: object = PROBE, restartCount = 0) {
  const spec = { containers: [{ name: "main", ...container }] };
  const items = pods(
    "web",
    seconds.map(() => 1),
    {},
    spec,
  ).map((pod, i) => ({
    ...pod,
    status: {
      phase: "Running",
      conditions: [
        { type: "PodScheduled", status: "True", lastTransitionTime: at(0) },
        { type: "Ready", status: "True", lastTransitionTime: at(seconds[i] ?? 0) },
      ],
      containerStatuses: [{ name: "main", restartCount, state: { running: { startedAt: at(2) } } }],
    },
  }));
  return { a: list(...nodes(2), ...items, budget("web", { maxUnavailable: 1 })) };
}

const SLOW = [250, 240, 260];

test("a drain says how long it takes, by the fastest pod of a workload", async () => {
  const { code, text } = await plan("drain", cluster(SLOW));
  expect(text).toMatch(/takes +n1: at least 8 min; .*shop.web, whose fastest pod took 4 min to/);
  expect(code).toBe(0);
});

test("probes and hooks are named as the source of a time", async () => {
  const container = {
    readinessProbe: { initialDelaySeconds: 60 },
    lifecycle: { preStop: { sleep: { seconds: 10 } } },
  };
  const { text } = await plan("drain", cluster(SLOW, container, 1));
  expect(text).toMatch(/at least 2 min 10 s; .*probes delay each new pod by 1 min; .*sleeps 10 s/s);
});

test.each([
  ["slow pods", cluster(SLOW), "unknown"],
  [
    "a long startup probe",
    cluster([3000, 3000], { startupProbe: { failureThreshold: 360 } }),
    "unknown",
  ],
  ["one wait that fits", cluster([240, 240]), "drains"],
  ["a single pod", cluster([400]), "drains"],
  ["one fast pod", cluster([240, 5, 240]), "drains"],
  ["pods that have restarted", cluster(SLOW, PROBE, 1), "drains"],
  ["pods that were unready a day later", cluster([86_400, 86_400]), "drains"],
  ["more time than the startup probe allows", cluster(SLOW, { startupProbe: {} }), "drains"],
  ["no probe that explains the time", cluster(SLOW, {}), "drains"],
  ["a clock that is behind", cluster([-400, -400]), "drains"],
])("a drain within 5 minutes with %s", async (_, files, verdict) => {
  const { text } = await plan("drain --node n1 --timeout 5m --json", files);
  expect(JSON.parse(text).drains[0].verdict).toBe(verdict);
});

test("a rollout is in doubt if earlier starts would use up its controller's time", async () => {
  const words = "rollout --policy talos -n 2 -w 1";
  expect((await plan(words, cluster(SLOW))).text).toMatch(/shop.web-2 again take 4 min/);
  expect((await plan(words, cluster([70, 70, 70]))).code).toBe(0);
});
