import { expect, test } from "vitest";
import { createGenerator, DAY, MINUTE, SECOND } from "../../kernel/index.js";
import {
  Cluster,
  ControlPlane,
  PLAIN_SPEC,
  pendingPod,
  type Snapshot,
} from "../kubernetes/index.js";
import {
  CONTROLLERS,
  type ControllerSettings,
  controllerConfig,
  createMaintenance,
  Maintenance,
  ONE_POOL,
} from "./index.js";

/** Nodes a to d. With `isBlocked`, a has a pod whose budget never lets it go. */
function snapshotOf(isBlocked: boolean, cordoned = "", unready = ""): Snapshot {
  const nodes = [..."abcd"].map((name) => ({
    name,
    labels: {},
    taints: [],
    allocatable: { pods: 9 },
    isCordoned: cordoned === name,
    isReady: unready !== name,
  }));
  const pod = { ...pendingPod("db", PLAIN_SPEC, 0), node: 0, isReady: true };
  const limit = { kind: "minAvailable", value: 1, isPercent: false } as const;
  const budget = { name: "db", namespace: "default", selector: [], limit, doubt: null };
  return {
    nodes,
    pods: isBlocked ? [{ ...pod, phase: "Running" }] : [],
    owners: [{ kind: "ReplicaSet", name: "db", scale: null, isOrdered: false }],
    budgets: [{ ...budget, alwaysEvictsUnready: false, expectedPods: null }],
    namespaces: [],
  };
}

/** Lets a day pass, in which a reboot takes two minutes. Node a asks first. */
function run(given: ControllerSettings, snapshot: Snapshot) {
  const settings = given.order === "random" ? { ...given, order: "listed" as const } : given;
  const random = createGenerator(1, "test");
  const cluster = new Cluster(snapshot);
  const times = { startTime: () => SECOND, stopTime: () => SECOND };
  const plane = new ControlPlane(cluster, { choice: "emptiest", random, ...times });
  const away: [at: number, node: number][] = [];
  let [rebooted, most] = ["", 0];
  const state = createMaintenance(controllerConfig(settings, snapshot.nodes, 0, random));
  const maintenance = new Maintenance(state, plane, {
    draw: (min, _max, node) => min + node * SECOND,
    reboot(node, now) {
      rebooted += cluster.node(node).name;
      most = Math.max(most, away.push([now + 2 * MINUTE, node]));
      maintenance.tell({ kind: "down", node }, now);
      maintenance.tell({ kind: "ready", node, isReady: false }, now);
    },
  });
  for (const node of snapshot.nodes.keys()) maintenance.tell({ kind: "needs-reboot", node }, 0);
  for (let now = 0; now < DAY; now = Math.min(maintenance.next, away[0]?.[0] ?? DAY)) {
    const [, node] = (away[0]?.[0] === now && away.shift()) || [];
    if (node !== undefined) maintenance.tell({ kind: "ready", node, isReady: true }, now);
    if (node !== undefined) maintenance.tell({ kind: "back", node }, now);
    maintenance.advance(now);
  }
  const cordoned = cluster.nodes.flatMap((each) => (each.isCordoned ? [each.name] : [])).join("");
  return { rebooted: [...rebooted].sort().join(""), cordoned, most };
}

test.each(Object.values(CONTROLLERS))("$name reboots every node, one at a time", (settings) => {
  expect(run(settings, snapshotOf(false))).toEqual({ rebooted: "abcd", cordoned: "", most: 1 });
});

test.each(Object.values(CONTROLLERS))("$name never skips a blocked node", (settings) => {
  const rebootsAnyway = settings.name === "fluo" || settings.name === "talos-legacy";
  expect(run(settings, snapshotOf(true))).toMatchObject(
    rebootsAnyway ? { rebooted: "abcd", cordoned: "" } : { rebooted: "", cordoned: "a" },
  );
});

test("a policy can skip a blocked node", () => {
  const skipping = { ...CONTROLLERS.rolling, drainTimeout: MINUTE, afterTimeout: "skip" as const };
  expect(run(skipping, snapshotOf(true))).toMatchObject({ rebooted: "bcd", cordoned: "" });
});

test("one cordoned node stops a pool of MCO, and one unready node stops Omni", () => {
  expect(run(CONTROLLERS.mco, snapshotOf(false, "d")).rebooted).toBe("");
  expect(run(CONTROLLERS.omni, snapshotOf(false, "", "d")).rebooted).toBe("");
  expect(run(CONTROLLERS.kured, snapshotOf(false, "d"))).toMatchObject({ cordoned: "d" });
});

test("nodes that return after kured's lock has expired stay cordoned", () => {
  const settings = { ...CONTROLLERS.kured, lockTtl: MINUTE };
  expect(run(settings, snapshotOf(false))).toMatchObject({ rebooted: "abcd", cordoned: "abcd" });
});

test("a percentage of a pool is rounded down", () => {
  const pools = [{ ...ONE_POOL, max: { value: 70, isPercent: true } }];
  expect(run({ ...CONTROLLERS.rolling, pools }, snapshotOf(false)).most).toBe(2);
});
