import * as fc from "fast-check";
import { expect, test } from "vitest";
import { MINUTE } from "../../../kernel/index.js";
import type { NodeRequest } from "../../rollout/index.js";
import { agentsOn } from "../../rollout/testing/residents.js";
import { Nodes } from "../testing/fleet/nodes.js";
import { FCOS, fleetLock, graph } from "../testing/questions.js";
import { Service } from "../testing/service.js";
import { dueLook } from "./index.js";

/** A service whose hosts have the names of their nodes. */
class Draining extends Service {
  nodes = new Nodes(["a", "b"]);

  window: { closedUntil?: string } = {};

  /** Returns "" for a grant. */
  lock(host: string, node = host): string {
    return this.reply(
      this.nodes.withLook(this.state, node, { ...fleetLock("pre-reboot", host), ...this.window }),
    );
  }

  reply(question: ReturnType<typeof fleetLock>): string {
    return this.ask<"fleet-lock">(question).body;
  }

  /** Works for some minutes, and returns the cordoned nodes and the holders of slots. */
  work(minutes: number): string[][] {
    for (let minute = 0; minute < minutes; minute++) {
      this.nodes.plane.advance(this.now);
      for (const [host, drain] of this.state.drains ?? []) {
        for (let next: NodeRequest | null = dueLook(drain); next !== null;) {
          const reply = this.nodes.perform(drain.node, next);
          next = this.ask<"node">({
            kind: "node",
            host,
            reply,
            timeout: 10 * MINUTE,
            readyTimeout: 10 * MINUTE,
          }).next;
        }
      }
      this.wait(MINUTE);
    }
    return [
      this.nodes.cordoned,
      [...(this.state.rebootGroups.get("default")?.holders.keys() ?? [])],
    ];
  }
}

const AWAY = [["a"], ["a"]];
const BACK = [[], []];

function drained(): Draining {
  const service = new Draining();
  expect(service.lock("a")).toContain("its node a is being drained");
  expect(service.work(2)).toEqual(AWAY);
  return service;
}

test.each([
  ["ready in a new boot", true, "second", BACK, BACK],
  ["ready in the old boot", true, "first", AWAY, BACK],
  ["not ready", false, "second", AWAY, AWAY],
])(
  "after its grant, a node returns only once it has proved ready (%s)",
  (_, isReady, boot, soon, later) => {
    const service = drained();
    expect(service.lock("a")).toBe("");
    service.nodes.report("a", isReady, boot);
    service.reply(fleetLock("steady-state", "a"));
    expect([service.work(1), service.work(5)]).toEqual([soon, later]);
  },
);

/** The node a after its reboot. Its pod of `logs` was broken before. */
function rebootedWith(...broken: string[]): Draining {
  const service = new Draining();
  service.nodes.residents.set("a", agentsOn("a", ["logs"]));
  service.lock("a");
  service.work(2);
  expect(service.lock("a")).toBe("");
  service.nodes.report("a", true, "second");
  service.nodes.residents.set("a", agentsOn("a", ["logs", ...broken]));
  service.reply(fleetLock("steady-state", "a"));
  return service;
}

test("a node is back when two looks in a row show the pods that were ready before", () => {
  const service = rebootedWith();
  const seen = [[], ["network"], [], []].map((broken) => {
    service.nodes.residents.set("a", agentsOn("a", ["logs", ...broken]));
    return service.work(1);
  });
  expect(seen).toEqual([AWAY, AWAY, AWAY, BACK]);
});

test("a node with a broken pod is uncordoned once, keeps its slot, and raises an alarm", () => {
  const service = rebootedWith("network");
  expect([service.work(10), service.work(1)]).toEqual([AWAY, [[], ["a"]]]);
  service.nodes.plane.setCordoned(0, true);
  expect(service.work(10)).toEqual(AWAY);
  service.ask({ kind: "reboots", timeout: 10 * MINUTE });
  expect(service.state.activity.at(-1)?.text).toContain("the pod network-a was ready before");
});

test("an API that fails for 20 minutes of a drain raises an alarm with its error", () => {
  const service = drained();
  const alarmsAfter = (minutes: number, error: string) => {
    service.nodes.error = error;
    service.reply(fleetLock("pre-reboot", "a"));
    service.work(minutes);
    service.ask({ kind: "reboots", timeout: 10 * MINUTE, watchesAll: true });
    return [...(service.state.rebootWatch?.alarms.values() ?? [])].map(({ text }) => text);
  };
  for (const error of ["", "connection refused", "", "Unauthorized"])
    expect(alarmsAfter(error === "" ? 1 : 19, error)).toEqual([]);
  expect(alarmsAfter(1, "Unauthorized")).toEqual([expect.stringMatching(/node a .*Unauthorized/)]);
  expect(alarmsAfter(1, "")).toEqual([]);
});

test("an uncordoned node keeps its slot until the workloads that it had are whole", () => {
  const service = new Draining();
  service.nodes = new Nodes(["a", "b"], { replicas: [0, 1, 2], startTime: 30 * MINUTE });
  service.lock("a");
  service.work(2);
  expect(service.lock("a")).toBe("");
  service.nodes.report("a", true, "second");
  service.reply(fleetLock("steady-state", "a"));
  expect(service.work(20)).toEqual([[], ["a"]]);
  service.ask({ kind: "reboots", timeout: 10 * MINUTE });
  expect(service.state.activity.at(-1)?.text).toContain("api has 2 ready pods, and had 3");
  expect(service.work(10)).toEqual(BACK);
});

test("a volume delays the grant by two minutes at most, and cancels no drain", () => {
  const service = new Draining();
  service.lock("a");
  const node = { name: "a", isReady: true, isCordoned: true, machineId: "a", bootId: "first" };
  const sight = { node, error: "", pods: [], volumes: ["disk"] };
  const phases = [0, 1, 2].map(() => {
    service.ask({
      kind: "node",
      host: "a",
      reply: { kind: "node-looked", host: "a", sight },
      timeout: MINUTE,
    });
    service.wait(MINUTE);
    return service.state.drains?.get("a")?.phase;
  });
  expect(phases).toEqual(["draining", "draining", "drained"]);
});

test("freeing the slot ends the wait for a pod", () => {
  const service = rebootedWith("network");
  service.work(2);
  service.change({ kind: "free-slot", name: "default", host: "a" });
  expect([service.work(1), service.state.drains]).toEqual([BACK, undefined]);
});

test("a closed window lets no drain begin, but lets one finish", () => {
  const [idle, begun] = [new Draining(), drained()];
  for (const service of [idle, begun]) service.window = { closedUntil: "Sunday" };
  expect(idle.lock("a")).toContain("closed until Sunday");
  expect([idle.work(1), begun.lock("a")]).toEqual([BACK, ""]);
});

test("a drained node gets no reboot from a silent API, or from a process without a cluster", () => {
  const service = drained();
  service.nodes.error = "refused";
  expect(service.lock("a")).toContain("the state of its node is unknown: refused");
  expect(service.reply(fleetLock("pre-reboot", "a"))).toContain("unknown");
  service.nodes.error = "";
  expect(service.lock("a")).toBe("");
});

test.each<[string, (service: Draining) => unknown]>([
  ["its host stops asking", (service) => service.wait(20 * MINUTE)],
  ["its host gives the slot back", (service) => service.reply(fleetLock("steady-state", "a"))],
  [
    "its slot is freed",
    (service) => service.change({ kind: "free-slot", name: "default", host: "a" }),
  ],
  [
    "somebody uncordons it",
    (service) => {
      service.nodes.plane.setCordoned(0, false);
      expect(service.lock("a")).toContain("has to return");
    },
  ],
])("a node returns without a reboot if %s", (_, happen) => {
  const service = drained();
  happen(service);
  expect([service.work(1), service.state.drains]).toEqual([BACK, undefined]);
});

test("a budget that blocks after the forecast is named, and the drain times out", () => {
  const service = new Draining();
  service.lock("a");
  service.nodes.setBlocking(true);
  expect(service.work(10)).toEqual(AWAY);
  expect(service.lock("a")).toMatch(/waits: .* is kept by budget web/);
  expect(service.work(1)).toEqual(BACK);
  expect(service.lock("a")).toContain("its drain would hang");
  expect(service.work(1)).toEqual(BACK);
});

test("an old forecast allows no cordon, and a cordon that arrives late is undone", () => {
  const service = new Draining();
  service.lock("a");
  service.wait(2 * MINUTE);
  expect(service.work(1)).toEqual([[], ["a"]]);
  service.nodes.plane.setCordoned(0, true);
  expect(service.work(1)).toEqual(BACK);
});

test("a stranger, a second id of a node, and a forecast that missed a drain get no slot", () => {
  const group = { name: "default", slots: 3, gates: [], etcd: [] };
  const service = new Draining({ kind: "put-reboot-group", group });
  const early = service.nodes.withLook(service.state, "b", fleetLock("pre-reboot", "b"));
  service.lock("a");
  expect(service.lock("stranger")).toContain("no node of the cluster");
  expect(service.lock("alias", "a")).toContain("under another id");
  expect(service.reply(early)).toContain("no fresh look");
  expect(service.work(2)).toEqual(AWAY);
});

test("a member that fails during the drain of another cancels that drain", () => {
  const service = new Draining();
  service.nodes = new Nodes(["a", "b", "c"], { members: 3 });
  service.lock("a");
  expect(service.work(2)).toEqual(AWAY);
  service.nodes.report("c", false, "first");
  expect(service.lock("a")).toContain("etcd needs 2 of 3 members for its quorum, and c is down");
  expect(service.work(1)).toEqual(BACK);
});

const fleets = fc.integer({ min: 1, max: 6 }).chain((size) => {
  const node = fc.nat(size - 1);
  return fc.record({
    names: fc.constant([..."abcdef"].slice(0, size)),
    slots: fc.integer({ min: 1, max: 3 }),
    members: fc.nat(size),
    replicas: fc.array(node, { minLength: 1, maxLength: 3 }),
    startTime: fc.integer({ min: 1, max: 9 }).map((minutes) => minutes * MINUTE),
    outages: fc.array(fc.record({ node, from: fc.nat(20), minutes: fc.nat(15) }), { maxLength: 2 }),
  });
});

test("every fleet reboots, and loses neither its quorum nor a last replica that a wait would save", async () => {
  const promises = fc.property(fleets, ({ names, slots, outages, ...layout }) => {
    const group = { name: "default", slots, gates: [], etcd: [] };
    const service = new Draining({ kind: "put-reboot-group", group });
    service.nodes = new Nodes(names, layout);
    const { plane } = service.nodes;
    plane.advance(service.now);
    plane.listener = (event, id) => {
      const { isReady, node, owner } = plane.cluster.pod(id);
      if (event !== "evicted" || !isReady) return;
      const peers = plane.cluster.pods.filter((pod) => pod.owner === owner && !pod.isTerminating);
      const isLast = !peers.some((pod) => pod.isReady);
      const isAwaited = peers.some(
        (pod) => pod.node !== null && pod.node !== node && plane.cluster.node(pod.node).isReady,
      );
      expect(isLast && isAwaited, "the last ready replica is evicted").toBe(false);
    };
    const members = names.slice(0, layout.members);
    const backAt = new Map<string, number>();
    for (let minute = 0; minute < 180 && backAt.size < names.length; minute++) {
      const isUp = (name: string): boolean =>
        minute >= (backAt.get(name) ?? 0) &&
        !outages.some(
          ({ node, from, minutes }) =>
            names[node] === name && minute >= from && minute < from + minutes,
        );
      plane.advance(service.now);
      for (const name of names)
        service.nodes.report(name, isUp(name), backAt.has(name) ? "second" : "first");
      for (const name of names.filter(isUp)) {
        if (backAt.has(name)) service.reply(fleetLock("steady-state", name));
        else if (service.lock(name) === "") {
          backAt.set(name, minute + 3);
          const down = members.filter((member) => !isUp(member)).length;
          const isLost = members.includes(name) && down > 1 && 2 * down >= members.length;
          expect(isLost, "a reboot costs the quorum").toBe(false);
        }
      }
      service.work(1);
    }
    expect([...backAt.keys()].sort()).toEqual(names);
  });
  await fc.assert(promises, { numRuns: 100 });
});

test("a canary that cannot be drained lets one other host go first, and then needs a place again", () => {
  const [old, next] = ["41.1.3.0", "41.2.3.0"];
  const service = new Draining(
    FCOS.policy({ safeMode: true, periodInterval: MINUTE }),
    FCOS.release(next),
    FCOS.publish(next),
  );
  const isOffered = (host: string, version = old): boolean => {
    service.wait(2 * MINUTE);
    const reply = service.ask<"graph">(graph(host, version));
    return reply.ok && reply.graph.edges.length > 0;
  };
  expect([isOffered("a"), isOffered("b")]).toEqual([true, false]);
  service.nodes.report("a", false, "first");
  expect(service.lock("a")).toContain("cannot be drained");
  expect([isOffered("b"), isOffered("c")]).toEqual([true, false]);
  service.nodes = new Nodes(["a", "b"]);
  expect(service.lock("a")).toContain("waits for a place");
  isOffered("b", next);
  expect(service.lock("a")).toContain("is being drained");
});

test("a gate decides only before the cordon", () => {
  const group = { name: "default", slots: 1, gates: ["http://127.0.0.1/"], etcd: [] };
  const service = new Draining({ kind: "put-reboot-group", group });
  const lock = (...failing: string[]): string =>
    service.reply(
      service.nodes.withLook(
        service.state,
        "a",
        fleetLock("pre-reboot", "a", { failing, etcd: null }),
      ),
    );
  expect(lock("store")).toContain("gate fails");
  lock();
  service.work(2);
  expect(lock("store")).toBe("");
});
