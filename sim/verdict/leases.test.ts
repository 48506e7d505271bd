import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { SECOND } from "../../core/kernel/index.js";
import { judge, simulateHosts } from "../runs/index.js";
import { parseScenario, type Scenario } from "../scenario/index.js";

const CONFIG = JSON.stringify(readFileSync("scenarios/etcd/three.cloud-config", "utf8"));

const MEMBERS = "members: [etcd-1, etcd-2, etcd-3]";
const OTHER_CONFIG = CONFIG.replaceAll("etcd-", "other-").replaceAll("10.3.", "10.4.");
const OTHER_CLUSTER = `  - { group: other, count: 3, address: 10.4.0.1, os: { version: 1000.0.0 }, boot: 100ms, cloud_config: ${OTHER_CONFIG} }`;

/** A cluster without faults, whose clients give up their leases after 40 s. */
function clusterWith(
  actions: readonly string[],
  duration: string,
  moreHosts = "",
  does = `${MEMBERS}, mix: { session: 1 }`,
): Scenario {
  const parsed = parseScenario(
    `orrery: 1
name: late-leader
duration: ${duration}
etcd: { version: "3.6", heartbeat: 500ms, election: 5s }
hosts:
  - { group: etcd, count: 3, address: 10.3.0.1, os: { version: 1000.0.0 }, boot: 100ms, cloud_config: ${CONFIG} }
${moreHosts}
clients:
  - { group: app, from: 20s, until: 40s, pause: 200ms, timeout: 1s, ${does} }
timeline: [${actions.map((action) => `{ ${action} }`).join(", ")}]
`,
    { file: "late-leader.yaml" },
  );
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.diagnostics));
  return parsed.value;
}

function brokenBy(...settings: Parameters<typeof clusterWith>): readonly string[] {
  return judge({ scenario: clusterWith(...settings), seed: 1 }).broken;
}

/** The broken invariants if the leaders of the first cluster forget to let leases expire. */
function brokenIfForgotten(...settings: Parameters<typeof clusterWith>): readonly string[] {
  const scenario = clusterWith(...settings);
  const simulation = simulateHosts({ scenario, seed: 1 });
  for (let at = 40 * SECOND; at <= scenario.duration; at += SECOND / 10) {
    simulation.advance(at);
    for (const { member } of simulation.hosts.slice(0, 3)) {
      if (member?.run) member.run.stores.lessor.primary = false;
    }
  }
  return simulation.finish(false).violations.map(({ invariant }) => invariant);
}

const TRANSFERS = [44, 46, 55].map((at, i) => `at: ${at}s, do: move-leader, to: etcd-${i + 1}`);

test.each(["60s", "67s", "73s"])(
  "leases that new leaders have extended are not overdue at %s",
  (end) => {
    expect(brokenBy(TRANSFERS, end)).toEqual([]);
  },
);

test("leases that a new leader forgets are overdue", () => {
  expect(brokenIfForgotten(TRANSFERS, "73s")).toContain("etcd-lease-expiry");
});

const QUORUM_LOSS = [1, 2].map((i) => `at: 41s, do: power-off, hosts: etcd-${i}`);

test("leases are not overdue while nobody leads", () => {
  expect(brokenBy(QUORUM_LOSS, "90s")).toEqual(["eventually: recovery"]);
});

test("a second cluster may hold other data", () => {
  expect(brokenBy([], "60s", OTHER_CLUSTER)).toEqual([]);
});

test("two clusters that the same clients ask must hold the same data", () => {
  expect(brokenBy([], "60s", OTHER_CLUSTER, "members: any")).toContain("etcd-equal-stores");
});

test("the leader of a second cluster makes no lease overdue", () => {
  expect(brokenBy(QUORUM_LOSS, "90s", OTHER_CLUSTER)).toEqual(["eventually: recovery"]);
});

test("a new leader of a second cluster excuses no lease", () => {
  const late = [1, 2].map((i) => `at: ${68 + i}s, do: move-leader, to: other-${i}`);
  expect(brokenIfForgotten([...TRANSFERS, ...late], "73s", OTHER_CLUSTER)).toContain(
    "etcd-lease-expiry",
  );
});
