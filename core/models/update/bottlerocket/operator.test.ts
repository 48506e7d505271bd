import * as fc from "fast-check";
import { expect, test } from "vitest";
import { DAY, HOUR, type Machine, MINUTE, stepImmutable } from "../../../kernel/index.js";
import { runs } from "../../../kernel/testing/sample.js";
import { bottlerocketUpdater, mayBegin, type OperatorConfig, updateOperator } from "./index.js";
import { Cluster, type Log } from "./testing/cluster.js";

function clusterOf(size: number, config: Partial<OperatorConfig> = {}): Cluster {
  const cluster = new Cluster(config);
  for (let i = 0; i < size; i++) cluster.addHost(`node-${i}`);
  return cluster;
}

function decision(cluster: Cluster, name: string) {
  const node = cluster.operator?.nodes.get(name);
  if (cluster.operator === null || node === undefined) throw new Error(`no node ${name}`);
  return mayBegin(cluster.operator, node, cluster.now);
}

test("nodes are updated one at a time, drained before the reboot and open for work at the end", () => {
  const cluster = clusterOf(4);
  let most = 0;
  cluster.beforeEffect = (host, effect) => {
    most = Math.max(most, cluster.cordoned.size);
    if (effect.kind === "reboot") expect([...cluster.cordoned]).toEqual([host.name]);
  };
  cluster.run(HOUR);
  for (const host of cluster.hosts) expect(host.versionsBooted).toEqual(["1.0.0", "1.1.0"]);
  expect(most).toBe(1);
  expect(cluster.cordoned.size).toBe(0);
  const order = cluster.operatorFacts.flatMap((fact) =>
    fact.kind === "brupop.step" && fact.step === "idle" ? [fact.node] : [],
  );
  expect(order).toEqual(["node-0", "node-1", "node-2", "node-3"]);
});

test("a node whose work cannot be moved stops the rollout, and the others are told why they wait", () => {
  const cluster = clusterOf(3);
  cluster.stuck.add("node-0");
  cluster.run(DAY);
  expect(cluster.hosts.map(({ versionsBooted }) => versionsBooted.length)).toEqual([1, 1, 1]);
  expect(decision(cluster, "node-0")).toMatchObject({ allowed: false, rule: "updating" });
  expect(decision(cluster, "node-1")).toEqual({ allowed: false, rule: "others", earliest: null });
});

test("after a rollback the node is drained again, counts as failed, and others get their turn", () => {
  const cluster = clusterOf(2);
  cluster.broken.add("1.1.0");
  let drains = 0;
  const { add } = cluster.cordoned;
  cluster.cordoned.add = (name) => {
    if (name === "node-0") drains += 1;
    return add.call(cluster.cordoned, name);
  };
  cluster.run(6 * MINUTE);
  expect(drains).toBe(2);
  expect(cluster.operatorFacts).toContainEqual(
    expect.objectContaining({ kind: "brupop.failed", node: "node-0", action: "reboot" }),
  );
  expect(decision(cluster, "node-0")).toMatchObject({ allowed: false });
  cluster.run(DAY);
  // The pauses grow, but the same version is tried forever.
  const tries = cluster.hosts.map(
    ({ versionsBooted }) => versionsBooted.filter((version) => version === "1.1.0").length,
  );
  for (const count of tries) {
    expect(count).toBeGreaterThan(3);
    expect(count).toBeLessThan(20);
  }
});

// Catches an operator that forgets a node whose answer is lost, and one that begins too many.
test("nodes that lose power at any moment are all updated in the end, never too many at once", async () => {
  const cuts = fc.array(fc.record({ host: fc.nat(2), after: fc.nat(60) }), { maxLength: 4 });
  await fc.assert(
    fc.property(cuts, fc.integer({ min: 1, max: 3 }), (losses, maxConcurrent) => {
      const cluster = new Cluster({ maxConcurrent });
      const left = [...losses];
      cluster.beforeEffect = (host) => {
        expect(cluster.cordoned.size).toBeLessThanOrEqual(maxConcurrent);
        const at = left.findIndex(
          (loss) => `node-${loss.host}` === host.name && host.effects >= loss.after,
        );
        if (at < 0) return;
        left.splice(at, 1);
        cluster.reboot(host);
      };
      for (let i = 0; i < 3; i++) cluster.addHost(`node-${i}`);
      cluster.run(6 * HOUR);
      expect(cluster.hosts.map(({ disk, running }) => running && disk[running].version)).toEqual(
        Array(3).fill("1.1.0"),
      );
      expect(cluster.cordoned.size).toBe(0);
    }),
    { numRuns: runs(40) },
  );
});

test("the machines do the same under immer, which keeps earlier states", () => {
  const cluster = clusterOf(2);
  cluster.broken.add("1.1.0");
  cluster.run(HOUR);
  expect(cluster.operator).toEqual(replayed(updateOperator, cluster.operator, cluster.operatorLog));
  for (const { state, log } of cluster.hosts) {
    expect(state).toEqual(replayed(bottlerocketUpdater, state, log));
  }
});

/** Returns the state after the same stimuli, each of which created a new state. */
function replayed<Config, State extends { readonly config: Config }, Stimulus, Fact, Effect>(
  machine: Machine<Config, State, Stimulus, Fact, Effect>,
  final: State | null,
  log: Log<Stimulus>,
): State {
  if (final === null) throw new Error("no state");
  return log.reduce(
    (state, { stimulus, now }) => stepImmutable(machine, state, stimulus, now).state,
    machine.create(final.config),
  );
}

test("a command that finds the updater busy is repeated, and is no failure", () => {
  const cluster = clusterOf(1);
  let isFirst = true;
  cluster.beforeEffect = (host, effect) => {
    if (effect.kind !== "command-result" || !isFirst) return;
    isFirst = false;
    cluster.tellOperator({ kind: "result", node: host.name, id: effect.id, error: "busy" });
  };
  cluster.run(HOUR);
  expect(cluster.hosts[0]?.versionsBooted).toEqual(["1.0.0", "1.1.0"]);
  expect(cluster.operatorFacts.map(({ kind }) => kind)).not.toContain("brupop.failed");
});
