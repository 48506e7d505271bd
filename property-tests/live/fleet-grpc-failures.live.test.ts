import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from "vitest";
import { EtcdV2Client } from "../../adapters/clients/etcd/index.js";
import { SECOND } from "../../core/kernel/index.js";
import type { V2Request } from "../../core/models/etcd/index.js";
import type { RpcRequest } from "../../core/models/fleet/index.js";
import {
  parseUnit,
  schedule,
  unitFromOptions,
  writeMachine,
} from "../../core/models/fleet/index.js";
import { createUnit, deleteMachine } from "../../core/models/fleet/registry/index.js";
import { PREFIX } from "../../core/models/fleet/testing/registry.js";
import { EtcdProxy, type Fate, type Fates } from "./etcd-proxy.js";
import { EtcdServer } from "./etcd-server.js";
import { answered, commandOf, contents, freeAddress, READ_ALL, RealMux } from "./fleet-grpc.js";
import { ModelMux, modelAnswer } from "./fleet-grpc-model.js";
import { hasGo } from "./fleetctl.js";
import { whyNot } from "./needs.js";
import { until } from "./program.js";

const SELF = "m1";
const UNIT = "a.service";

/** A scheduled unit, and a machine that takes part in gRPC. */
function beginning(): V2Request[] {
  const parsed = parseUnit("[Service]\nExecStart=/bin/true\n");
  if (!parsed.ok) throw new Error(parsed.error);
  const capabilities = { disableEngine: false, grpc: true };
  return [
    ...createUnit(PREFIX, UNIT, parsed.unit, "launched"),
    schedule(PREFIX, UNIT, SELF),
    writeMachine(PREFIX, { id: SELF, publicIp: "", metadata: {}, capabilities }, 600, false),
  ];
}

/** Lets the nth request of a method fail, optionally only requests for one key. All others are answered. */
function nth(n: number, method: string, fate: Fate, key?: string): Fates {
  let seen = 0;
  return (asked, of) => {
    if (asked !== method || (key !== undefined && of !== `${PREFIX}/${key}`)) return "answered";
    seen++;
    return seen === n ? fate : "answered";
  };
}

const READS: readonly RpcRequest[] = [
  { rpc: "GetUnits" },
  { rpc: "GetScheduledUnits" },
  { rpc: "GetUnitStates" },
];

const skipped = whyNot("etcd") ?? (hasGo() ? null : "no Go");

describe.skipIf(skipped !== null)("the gRPC registry of fleet 1.0, with failures", () => {
  let store: EtcdServer;
  let client: EtcdV2Client;
  let proxy: EtcdProxy;
  let model: ModelMux;
  let leader: RealMux;

  beforeAll(async () => {
    store = await EtcdServer.create();
    client = new EtcdV2Client({ endpoints: [store.url] });
    proxy = await EtcdProxy.start(store.url);
  });
  afterAll(async () => {
    await proxy?.stop();
    client?.close();
    await store?.remove();
  });

  beforeEach(async () => {
    proxy.fate = () => "answered";
    await client.ask({ op: "delete", key: PREFIX, recursive: true }, 5 * SECOND);
    leader = await RealMux.start(proxy.url, SELF);
    model = new ModelMux(SELF, leader.address);
    for (const request of beginning()) {
      model.etcd(request);
      await client.ask(request, 5 * SECOND);
    }
  });
  afterEach(() => leader.kill());

  async function compare(request: RpcRequest): Promise<unknown> {
    const theirs = answered(request, await leader.call(commandOf(request)));
    expect([request, modelAnswer(request, model.call(request))]).toEqual([request, theirs]);
    return theirs;
  }

  /** Makes both the real engine and the model leader, while one request to etcd fails. */
  async function lead(fates: () => Fates): Promise<void> {
    model.fate = fates();
    model.lead();
    model.fate = () => "answered";
    proxy.fate = fates();
    await leader.lead();
    proxy.fate = () => "answered";
  }

  test.each([
    ["the units", 1, "job", [0, 0]],
    ["the unit files", 1, "unit", [0, 0]],
    ["the schedule", 2, "job", [1, 0]],
    ["the states", 1, "states", [1, 0]],
    ["the units a third time", 3, "job", [1, 1]],
  ] as const)(
    "a new leader that cannot read %s from etcd serves the rest",
    async (_, n, key, counts) => {
      await lead(() => nth(n, "GET", "request-lost", key));
      for (const request of READS) await compare(request);
      const [units, scheduled] = [
        await compare({ rpc: "GetUnits" }),
        await compare({ rpc: "GetScheduledUnits" }),
      ];
      expect([units, scheduled].map((all) => (Array.isArray(all) ? all.length : all))).toEqual(
        counts,
      );
      expect(model.exits).toEqual([]);
    },
  );

  test("a new leader that cannot read the machines from etcd exits", async () => {
    await lead(() => nth(1, "GET", "request-lost", "machines"));
    expect(await leader.exit()).toBe(1);
    expect(model.exits).toEqual([1]);
  });

  test("a new leader exits if a machine in etcd is not valid JSON", async () => {
    const junk: V2Request = { op: "put", key: `${PREFIX}/machines/m2/object`, value: "junk" };
    model.etcd(junk);
    await client.ask(junk, 5 * SECOND);
    await lead(() => () => "answered");
    expect(await leader.exit()).toBe(1);
    expect(model.exits).toEqual([1]);
  });

  test("a new leader exits if etcd does not respond", async () => {
    store.freeze(true);
    await leader.lead();
    store.freeze(false);
    expect(await leader.exit()).toBe(1);
    model.fate = () => "request-lost";
    model.lead();
    expect(model.exits).toEqual([1]);
  });

  test.each<RpcRequest>([
    { rpc: "SetUnitTargetState", unit: UNIT, state: "inactive" },
    { rpc: "UnscheduleUnit", unit: UNIT, machine: SELF },
    { rpc: "DestroyUnit", unit: UNIT },
  ])(
    "the engine keeps its old state after a write whose response from etcd was lost: $rpc",
    async (request) => {
      await lead(() => () => "answered");
      const fates: Fates = (method) => (method === "GET" ? "answered" : "reply-lost");
      model.fate = fates;
      proxy.fate = fates;
      expect(await compare(request)).toBe("error");
      model.fate = proxy.fate = () => "answered";
      for (const read of READS) await compare(read);
      expect(await compare({ rpc: "GetUnit", unit: UNIT })).toMatchObject({ state: "launched" });
      const again = request.rpc === "SetUnitTargetState" ? null : "error";
      expect(await compare(request)).toBe(request.rpc === "UnscheduleUnit" ? null : again);
    },
  );

  const report = { load: "loaded", active: "active", sub: "running", hash: "1".repeat(40) };
  const file = unitFromOptions([{ section: "Service", name: "ExecStart", value: "/bin/false" }]);

  const SEVERAL: readonly (readonly [RpcRequest, "PUT" | "DELETE", number])[] = [
    [{ rpc: "CreateUnit", unit: { name: "b.service", file, state: "launched" } }, "PUT", 3],
    [{ rpc: "SaveUnitState", state: { name: UNIT, machine: SELF, ...report }, ttl: 60 }, "PUT", 2],
    [{ rpc: "RemoveUnitState", unit: UNIT }, "DELETE", 2],
  ];
  test.each(SEVERAL.map(([request, method, writes]) => ({ ...request, request, method, writes })))(
    "the engine behaves as the model if any of several writes, or its response, is lost: $rpc",
    async ({ request, method, writes }) => {
      const other = { id: "m2", publicIp: "", metadata: {} };
      const presence = writeMachine(PREFIX, other, 600, false);
      model.etcd(presence);
      await client.ask(presence, 5 * SECOND);
      await lead(() => () => "answered");
      for (const fate of ["request-lost", "reply-lost"] as const) {
        for (let n = 1; n <= writes; n++) {
          model.fate = nth(n, method, fate);
          proxy.fate = nth(n, method, fate);
          await compare(request);
          model.fate = proxy.fate = () => "answered";
          for (const read of READS) await compare(read);
          const left = await client.ask(READ_ALL, 5 * SECOND);
          expect(contents(model.etcd(READ_ALL))).toEqual(contents(left));
        }
      }
    },
  );

  test("unit states expire after their TTL, but a unit with a heartbeat stays launched", async () => {
    await lead(() => () => "answered");
    const state = { name: UNIT, machine: SELF, ...report };
    const calls: readonly RpcRequest[] = [
      { rpc: "SaveUnitState", state, ttl: 2 },
      { rpc: "GetUnitStates" },
      { rpc: "GetScheduledUnit", unit: UNIT },
      { rpc: "UnitHeartbeat", unit: UNIT, machine: SELF },
    ];
    for (const call of calls) await compare(call);
    await sleep(2_500);
    model.pass(2.5);
    expect(await compare({ rpc: "GetUnitStates" })).toEqual([]);
    expect(await compare({ rpc: "GetUnitState", unit: UNIT })).toMatchObject({ name: "" });
    const scheduled = await compare({ rpc: "GetScheduledUnit", unit: UNIT });
    expect(scheduled).toMatchObject({ state: "launched" });
  });

  describe("between a fleetd and the leading engine", () => {
    let follower: RealMux;
    const GET = { call: "GetUnits" };
    const CLOSING = "rpc error: code = 13 desc = transport is closing";
    const DEADLINE = "rpc error: code = 4 desc = context deadline exceeded";

    beforeEach(async () => {
      follower = await RealMux.start(store.url, "m2");
    });
    afterEach(() => follower.kill());

    const connect = async (): Promise<void> => {
      await leader.lead();
      expect((await follower.engineChanged(SELF, leader.address, true)).error).toBe("");
    };
    const resign = () => leader.engineChanged("other", "", false);

    test("calls wait until the leader listens and the connection is established", async () => {
      const connecting = follower.engineChanged(SELF, leader.address, true);
      await sleep(200);
      const over: string[] = [];
      const held = follower.call(GET).then(({ error }) => over.push(`called ${error}`));
      await sleep(2_000);
      expect(over).toEqual([]);
      await leader.lead();
      expect((await connecting).error).toBe("");
      await held;
      expect(over).toEqual(["called "]);
      expect((await follower.call({ call: "IsRegistryReady" })).value).toBe(true);
    });

    test("a fleetd exits if no leader listens for twelve seconds", async () => {
      await follower.engineChanged(SELF, freeAddress(), true);
      expect(await follower.exit()).toBe(1);
      expect(follower.log).toContain("Unable to dial to registry: grpc: timed out when dialing");
    });

    test.each([
      ["the server stops", () => resign()],
      ["its process ends", () => leader.kill()],
    ])("a pending call fails when %s", async (_, end) => {
      await connect();
      const asked = new Promise<void>((resolve) => {
        proxy.fate = (method) => {
          if (method === "PUT") resolve();
          return method === "PUT" ? "request-lost" : "answered";
        };
      });
      const under = follower.call({ call: "SetUnitTargetState", unit: UNIT, state: "inactive" });
      await asked;
      await end();
      expect((await under).error).toBe(CLOSING);
    });

    test("a call after the server has stopped waits up to five seconds for it to start again", async () => {
      await connect();
      await resign();
      // Until the follower has noticed the stop, a call fails like a pending one.
      let { error } = await follower.call(GET);
      if (error === CLOSING) ({ error } = await follower.call(GET));
      expect(error).toBe(DEADLINE);
      const waiting = follower.call(GET);
      await sleep(2_000);
      await leader.lead();
      expect((await waiting).error).toBe("");
    });

    test("a fleetd connects to a frozen server, but its calls exceed their deadline", async () => {
      await leader.lead();
      leader.freeze(true);
      expect((await follower.engineChanged(SELF, leader.address, true)).error).toBe("");
      expect((await follower.call({ call: "UseEtcdRegistry" })).value).toBe(false);
      expect((await follower.call(GET)).error).toBe(DEADLINE);
    });

    test("a frozen server executes a call when it resumes, even after the deadline", async () => {
      await connect();
      leader.freeze(true);
      const call = { call: "SetUnitTargetState", unit: UNIT, state: "inactive" };
      expect((await follower.call(call)).error).toBe(DEADLINE);
      leader.freeze(false);
      await until(10, "the late write", async () => {
        const { value } = await follower.call({ call: "GetUnit", unit: UNIT });
        return JSON.stringify(value).includes('"state":"inactive"');
      });
    });

    test("an invalid target state becomes loaded, and so does a missing one", async () => {
      await client.ask({ op: "delete", key: `${PREFIX}/job/${UNIT}/target-state` }, 5 * SECOND);
      await connect();
      const state = async () => (await follower.call({ call: "GetUnit", unit: UNIT })).value;
      expect(await state()).toMatchObject({ state: "loaded" });
      await follower.call({ call: "SetUnitTargetState", unit: UNIT, state: "inactive" });
      expect(await state()).toMatchObject({ state: "inactive" });
      await follower.call({ call: "SetUnitTargetState", unit: UNIT, state: "running" });
      expect(await state()).toMatchObject({ state: "loaded" });
    });

    const write = (request: V2Request) => client.ask(request, 5 * SECOND);

    async function present(id: string, publicIp: string, grpc: boolean): Promise<void> {
      const capabilities = { disableEngine: false, grpc };
      await write(deleteMachine(PREFIX, id));
      await write(writeMachine(PREFIX, { id, publicIp, metadata: {}, capabilities }, 600, false));
    }

    /** Writes a lease that names the machine as leader. */
    const elect = (machine: string) =>
      write({
        op: "put",
        key: `${PREFIX}/lease/engine-leader`,
        value: JSON.stringify({ MachineID: machine, Version: 1 }),
      });

    const usesEtcd = async () => (await follower.call({ call: "UseEtcdRegistry" })).value;

    test("a fleetd without an engine uses the leader's registry, until one without gRPC leads; then it stays with etcd", async () => {
      await leader.lead();
      await present(SELF, leader.address, true);
      await present("m3", "", false);
      await elect(SELF);
      void follower.call({ call: "ConnectToRegistry" });
      expect(await usesEtcd()).toBe(true);
      await until(30, "the engine that leads", async () => (await usesEtcd()) === false);
      await elect("m3");
      await until(30, "the registry of etcd", async () => (await usesEtcd()) === true);
      await elect(SELF);
      await sleep(12_000);
      expect(await usesEtcd()).toBe(true);
      // It no longer looks for the leader. Otherwise it would exit here, because the leader's machine is missing.
      await elect("ghost");
      await sleep(6_000);
      expect(await usesEtcd()).toBe(true);
    });

    test("a fleetd without an engine crashes if the leader's machine is missing in etcd", async () => {
      await elect("ghost");
      void follower.call({ call: "ConnectToRegistry" });
      expect(await follower.exit()).toBe(2);
      expect(follower.log).toContain("nil pointer dereference");
    });

    test("an engine that lost its lease prevents others from leading while they can reach it", async () => {
      const lease: V2Request = { op: "get", key: `${PREFIX}/lease/engine-leader` };
      const leads = async (): Promise<string | undefined> => {
        const reply = await write(lease);
        return reply.ok ? reply.node.value : undefined;
      };
      await present(SELF, leader.address, true);
      await present("m2", follower.address, true);
      void leader.call({ call: "RunEngine" });
      await until(30, "an engine that leads", async () => (await leads())?.includes(SELF) === true);
      // The lease outlives a dead machine, because its TTL is 500,000 intervals, of one second here.
      const held = await write(lease);
      expect(held.ok && (held.node.ttl ?? 0) > 400_000).toBe(true);
      void follower.call({ call: "RunEngine" });
      await until(30, "its registry", async () => (await usesEtcd()) === false);
      await write({ op: "delete", key: lease.key });
      await sleep(10_000);
      expect(await leads()).toBeUndefined();
      await leader.kill();
      await until(60, "the other", async () => (await leads())?.includes("m2") === true);
    });
  });
});
