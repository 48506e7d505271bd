import { expect, test } from "vitest";
import { ROLLING, workloadOf } from "./testing/pods.js";
import { causeInUpdate } from "./update-cause.js";

const SERVICES = [Object({ name: "shop", namespace: "ns", selector: { app: "web" } })];
const EMPTY = "the Service shop had no ready pod";
const IN_DRAIN = { cause: `${EMPTY}, and web has no disruption budget (old.yaml:2)` };
const RECREATE = { strategy: { kind: "Recreate" } };
const ONE_BY_ONE = { strategy: { kind: "OneByOne" } };

const updated = (name: string, fields: object, staysUp = false) => [
  {
    workload: workloadOf(name, { labels: { app: "web" }, place: "new.yaml:2", ...fields }),
    staysUp,
  },
];

test.each([
  [RECREATE, "web has the strategy Recreate, which stops all old pods before it starts a new one"],
  [
    { strategy: { ...ROLLING, maxUnavailable: 1 } },
    "the maxUnavailable of web lets all its pods stop before a new one is ready",
  ],
  [ONE_BY_ONE, "the only pod of web stops before the new one starts"],
])("a Service without a pod is blamed on %j, and not on a budget", (fields, why) => {
  expect(causeInUpdate(IN_DRAIN, SERVICES, updated("web", fields))).toBe(
    `${EMPTY}, and ${why} (new.yaml:2)`,
  );
});

test.each([
  ["that keeps a pod ready", updated("web", {}, true)],
  ["of pods that the Service does not select", updated("db", { ...RECREATE, labels: {} })],
  ["that replaces one of two pods", updated("web", { ...ONE_BY_ONE, pods: ["a", "b"] })],
])("a strategy %s is not blamed", (_, workloads) => {
  expect(causeInUpdate(IN_DRAIN, SERVICES, workloads)).toBe(EMPTY);
});

test("only a Job that does not listen is blamed on the Service's selector", () => {
  const fix = { kind: "readinessProbe", workload: "migrate", port: 80 } as const;
  const causeFor = (kind: string): string =>
    causeInUpdate({ cause: "it does not listen", fix }, SERVICES, updated("migrate", { kind }));
  expect([causeFor("Job"), causeFor("Deployment")]).toEqual([
    "the Service shop selects the pod of the Job migrate, which does not listen on port 80 (new.yaml:2)",
    "it does not listen",
  ]);
});
