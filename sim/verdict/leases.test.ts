import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { judge } from "../campaign/index.js";
import { type BugName, parseScenario } from "../scenario/index.js";

const CONFIG = JSON.stringify(readFileSync("scenarios/etcd/three.cloud-config", "utf8"));

/** The broken invariants of a cluster without faults, whose clients give up their leases after 40 s. */
function brokenBy(actions: readonly string[], duration: string, bugs: readonly BugName[] = []) {
  const parsed = parseScenario(
    `orrery: 1
name: late-leader
duration: ${duration}
etcd: { version: "3.6", heartbeat: 500ms, election: 5s }
hosts:
  - { group: etcd, count: 3, address: 10.3.0.1, os: { version: 1000.0.0 }, boot: 100ms, cloud_config: ${CONFIG} }
clients:
  - { group: app, from: 20s, until: 40s, pause: 200ms, timeout: 1s, mix: { session: 1 } }
timeline: [${actions.map((action) => `{ ${action} }`).join(", ")}]
`,
    { file: "late-leader.yaml" },
  );
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.diagnostics));
  return judge({ scenario: { ...parsed.value, bugs }, seed: 1 }).broken;
}

const TRANSFERS = [44, 46, 55].map((at, i) => `at: ${at}s, do: move-leader, to: etcd-${i + 1}`);

test.each(["60s", "67s", "73s"])(
  "leases that new leaders have extended are not overdue at %s",
  (end) => {
    expect(brokenBy(TRANSFERS, end)).toEqual([]);
  },
);

test("leases that a new leader forgets are overdue", () => {
  expect(brokenBy(TRANSFERS, "73s", ["etcd-lease-forgotten-by-new-leader"])).toContain(
    "etcd-lease-expiry",
  );
});

test("leases are not overdue while nobody leads", () => {
  const crashes = [1, 2].map((i) => `at: 41s, do: power-off, hosts: etcd-${i}`);
  expect(brokenBy(crashes, "90s")).toEqual([]);
});
