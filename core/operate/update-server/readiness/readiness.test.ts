import { expect, test } from "vitest";
import { MINUTE } from "../../../kernel/index.js";
import type { NebraskaPolicy } from "../../../models/update/index.js";
import { agentsOn } from "../../rollout/testing/residents.js";
import { FCOS, FLATCAR, fleetLock, graph } from "../testing/questions.js";
import { Service } from "../testing/service.js";
import { dueResidents, listingChanges } from "./index.js";

const NAMES = ["a", "b", "c", "d"];

/** A service with a rollout of 2.0.0, whose hosts have the names of their nodes. */
class Watching extends Service {
  names = NAMES;
  unready: readonly string[] = [];
  answers = true;
  /** The nodes whose network agents are not ready; null while pods cannot be listed. */
  broken: readonly string[] | null = null;
  readonly booted = new Set<string>();

  constructor(rules: Partial<NebraskaPolicy> = {}, app = FLATCAR) {
    super(app.policy(rules), app.release("2.0.0"), app.publish("2.0.0"));
    this.watch(1);
  }

  /** Lists the nodes each minute, and returns why the rollout is halted then. */
  watch(minutes: number, unready = this.unready) {
    this.unready = unready;
    const nodes = this.names.map((name) => ({
      name,
      ids: [name],
      isReady: !unready.includes(name),
      bootId: String(this.booted.has(name)),
    }));
    for (let minute = 0; minute < minutes; minute++) {
      const listing = this.answers ? listingChanges(this.state, nodes) : null;
      const looks = (this.broken ? dueResidents(this.state) : []).map(({ node }) => ({
        node,
        residents: agentsOn(node, this.broken?.includes(node) ? ["network"] : []),
      }));
      this.ask({ kind: "nodes", listing, looks, timeout: 10 * MINUTE });
      this.wait(MINUTE);
    }
    return this.rollout?.haltReason;
  }

  watchAgents(minutes: number, broken: readonly string[] | null) {
    this.broken = broken;
    return this.watch(minutes);
  }

  install(host: string): this {
    expect(this.check(host)).not.toBeNull();
    this.send(host, "1.0.0", { type: 3, result: 1 });
    return this;
  }

  boot(host: string, version = "2.0.0"): this {
    this.booted.add(host);
    this.send(host, version, { type: 3, result: 2, previousVersion: "1.0.0" }, "second");
    return this;
  }

  upgrade(...hosts: string[]): this {
    for (const host of hosts) this.install(host).boot(host).watch(1);
    return this;
  }
}

test("the first node halts its release after ten minutes, and no other gets it meanwhile", () => {
  const service = new Watching().install("a").boot("a");
  expect([service.watch(10, ["a"]), service.rollout?.status]).toEqual([null, "running"]);
  expect([service.check("b"), service.watch(1)]).toEqual([null, "nodes"]);
  expect(service.state.activity.at(-1)?.text).toContain("the node a is not ready after its update");
});

test("a slow boot has twice the time, and then its kubelet has its own", () => {
  const service = new Watching().install("a");
  expect([service.watch(20, ["a"]), service.boot("a").watch(10)]).toEqual([null, null]);
  expect(new Watching().install("a").watch(21, ["a"])).toBe("nodes");
});

test.each([
  ["may reboot", [], "nodes"],
  ["waits for a slot", ["other"], null],
])("the node of a Zincati that %s fails", (_, holders, reason) => {
  const service = new Watching({}, FCOS);
  service.ask(graph("a", "1.0.0"));
  for (const host of [...holders, "a"]) service.ask(fleetLock("pre-reboot", host));
  expect(service.watch(21, ["a"])).toBe(reason);
});

test.each<[string, (service: Watching) => unknown]>([
  ["was not ready before", (s) => [s.watch(1, ["a"]), s.upgrade("a")]],
  ["fails before its installation", (s) => [s.check("a"), s.watch(1, ["a"])]],
  [
    "fails while its host waits for the reboot",
    (s) => [s.install("a").watch(2, ["a"]), s.send("a", "1.0.0", { type: 3, result: 1 })],
  ],
  ["fails an hour later", (s) => [s.upgrade("a").watch(60), s.watch(1, ["a"])]],
  ["fails with its zone", (s) => s.upgrade("a").watch(1, ["a", "b"])],
  ["fails with a cluster that has just updated", (s) => s.upgrade(...NAMES).watch(1, NAMES)],
  ["is removed", (s) => [s.upgrade("a").watch(5, ["a"]), Object.assign(s, { names: ["b"] })]],
])("a node that %s halts nothing", (_, happen) => {
  const service = new Watching();
  happen(service);
  expect(service.watch(45)).toBeNull();
});

test("neither an outage that is over nor nodes that were down before excuse a node", () => {
  const service = new Watching();
  service.watch(10, ["c", "d"]);
  service.upgrade("a").watch(30, NAMES);
  expect([service.watch(9, ["a", "c", "d"]), service.watch(1)]).toEqual([null, "nodes"]);
});

test("a silent API is no loss, and keeps the release only from nodes", () => {
  const service = new Watching({ halt: { silent: 1 } }).upgrade("a", "b");
  service.watch(9, ["b"]);
  service.answers = false;
  expect([service.watch(30), service.check("c"), service.check("x")]).toEqual([
    null,
    null,
    "2.0.0",
  ]);
  service.answers = true;
  expect([service.watch(10), service.watch(1)]).toEqual([null, "nodes"]);
});

test("a service that has no cluster any more forgets its nodes", () => {
  const service = new Watching().install("a").boot("a");
  service.names = [];
  service.watch(1);
  service.wait(10 * MINUTE);
  expect([service.check("b"), service.flatcar?.watches]).toEqual(["2.0.0", undefined]);
});

test("the policy's limit applies once a node has worked, or if it is raised", () => {
  const service = new Watching().upgrade("a", "b", "c");
  expect([service.watch(15, ["b"]), service.watch(15, ["b", "c"])]).toEqual([null, "nodes"]);
  expect(new Watching({ halt: { failures: 3 } }).upgrade("a").watch(15, ["a"])).toBeNull();
});

test.each([
  ["2.0.0", null],
  ["1.0.0", "nodes"],
])("a lost node that returns with %s leaves the halt %s", (version, reason) => {
  const service = new Watching().install("a");
  expect([service.watch(25, ["a"]), service.watch(5, [])]).toEqual(["nodes", "nodes"]);
  expect(service.boot("a", version).watch(1)).toBe(reason);
});

test.each<[string, (service: Watching) => void]>([
  ["a resume", (service) => service.steer("resume")],
  ["a fix", (service) => service.change(FLATCAR.release("3.0.0"), FLATCAR.publish("3.0.0"))],
])("%s is not halted for an earlier loss", (_, act) => {
  const service = new Watching().upgrade("a");
  expect(service.watch(15, ["a"])).toBe("nodes");
  act(service);
  expect(service.watch(30)).toBeNull();
  expect(service.check("b")).not.toBeNull();
});

test("a floor that breaks its node halts the rollout", () => {
  const service = new Watching();
  service.change(FLATCAR.release("1.5.0"), FLATCAR.floor("1.5.0"));
  service.install("a").watch(2, ["a"]);
  expect(service.boot("a", "1.5.0").watch(11)).toBe("nodes");
});

test.each([
  ["2.0.0", null],
  ["1.0.0", "nodes"],
])(
  "a lost node that is ready in another boot waits for its host: with %s the halt is %s",
  (version, reason) => {
    const service = new Watching().install("a").boot("a");
    service.booted.clear();
    expect(service.watch(15, ["a"])).toBe("nodes");
    service.booted.add("a");
    expect(service.watch(20, [])).toBe("nodes");
    expect(service.boot("a", version).watch(1)).toBe(reason);
  },
);

/** The node a has just booted the release. Each list names the nodes with broken agents in one look before that. */
function bootedAfter(...looks: string[][]): Watching {
  const service = new Watching().install("a");
  for (const broken of looks) service.watchAgents(1, broken);
  return service.boot("a");
}

test("a pod that the release breaks halts it, until that pod is ready in two looks", () => {
  const service = bootedAfter([]);
  expect([service.watchAgents(10, ["a"]), service.check("b"), service.watch(1)]).toEqual([
    null,
    null,
    "nodes",
  ]);
  expect(service.state.activity.at(-1)?.text).toContain(
    "on the node a, the pod network-a was ready before this release and is not now",
  );
  expect([service.watchAgents(5, NAMES), service.watchAgents(1, []), service.watch(1)]).toEqual([
    "nodes",
    "nodes",
    null,
  ]);
});

test.each([
  ["was broken at the grant", null, [["a"]], ["a"]],
  ["broke before the reboot", null, [[], ["a"], ["a"]], ["a"]],
  ["was stopped by the shutdown", "nodes", [[], ["a"]], ["a"]],
  ["fails on most other nodes too", null, [[]], ["a", "b", "c"]],
  ["fails on one other node too", "nodes", [["b"]], ["a", "b"]],
])("for a pod that %s, the halt is %s", (_, reason, before, after) => {
  expect(bootedAfter(...before).watchAgents(15, after)).toBe(reason);
});

test("a pod that is ready between its crashes is lost, also beside nodes that were down before", () => {
  const service = new Watching().install("a");
  service.broken = [];
  service.watch(10, ["c", "d"]);
  service.boot("a");
  for (let minute = 0; minute < 14; minute++) service.watchAgents(1, minute % 2 ? ["a"] : []);
  expect(service.rollout?.haltReason).toBe("nodes");
});

test("pods that can no longer be listed are neither lost nor back", () => {
  const service = bootedAfter([]);
  service.watchAgents(2, ["a"]);
  expect([service.watchAgents(30, null), service.check("b")]).toEqual([null, null]);
});

test("pods are listed only on watched nodes, and on others only while one is missed", () => {
  const service = bootedAfter([]);
  const due = [[], ["a"], []].map((broken, index) => {
    service.watchAgents(index < 2 ? 3 : 65, broken);
    return dueResidents(service.state)
      .map(({ node }) => node)
      .sort();
  });
  expect(due).toEqual([["a"], NAMES, []]);
});

test("a node whose pods were not seen before its reboot is neither lost nor a proof", () => {
  const service = bootedAfter();
  expect(service.watchAgents(15, ["a"])).toBeNull();
  service.install("b").watch(1);
  expect(service.boot("b").watchAgents(11, ["a", "b"])).toBe("nodes");
});
