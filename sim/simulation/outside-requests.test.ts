import { expect, test } from "vitest";
import type { LogRecord } from "../../core/kernel/index.js";
import type { ClientRequest } from "../../core/models/etcd/index.js";
import { NO_FAULTS } from "../scenario/index.js";
import { scenarioOf } from "../scenario/testing.js";
import { interventionFromJson, Simulation } from "./index.js";

const SECOND = 1_000_000;

const scenario = scenarioOf(`orrery: 1
name: served
duration: 10m
hosts:
  - group: n
    count: 2
    os: {version: 1000.0.0}
    boot: 1s
    cloud_config: |
      #cloud-config
      coreos:
        etcd2:
          initial-cluster: n-1=http://10.0.0.10:2380,n-2=http://10.0.0.11:2380
          initial-advertise-peer-urls: http://$private_ipv4:2380
        units:
          - {name: etcd2.service, command: start}
`);

/** A running cluster with what its log holds. */
function serve() {
  const records: LogRecord[] = [];
  const observer = {
    record: (record: LogRecord) => records.push(JSON.parse(JSON.stringify(record))),
  };
  const simulation = new Simulation({ scenario, seed: 1, plan: NO_FAULTS, observer });
  simulation.advance(20 * SECOND);
  let call = 0;
  return {
    simulation,
    records,
    ask(request: ClientRequest, client = "127.0.0.1:5000 app"): number {
      const packet = { kind: "etcd-request", call: ++call, request, client } as const;
      simulation.intervene({ kind: "packet", host: 0, packet });
      return call;
    },
    giveUp: (of: number) =>
      simulation.intervene({ kind: "packet", host: 0, packet: { kind: "etcd-cancel", call: of } }),
    run: (seconds: number) => simulation.advance(simulation.at + seconds * SECOND),
    crash: (host: number, seconds: number) => {
      const { at } = simulation;
      const loss = { loseUnsyncedPpm: 0, loseDisk: false };
      const fault = {
        id: at,
        kind: "crash",
        host,
        at,
        duration: seconds * SECOND,
        ...loss,
      } as const;
      simulation.intervene({ kind: "fault", fault });
      simulation.advance(at);
    },
    facts: () => records.filter(({ kind }) => kind.startsWith("request.")),
  };
}

const put = (key: string): ClientRequest => ({ op: "kv-put", key, value: "v" });

test("a request without a quorum is recorded when its client gives up, a successful one never", () => {
  const served = serve();
  served.ask(put("/a"));
  served.run(1);
  served.crash(1, 20);
  const hung = served.ask(put("/b"));
  served.run(3);
  served.giveUp(hung);
  const data = { client: "127.0.0.1:5000 app", op: "kv-put", key: "/b", error: "no reply" };
  expect(served.facts()).toMatchObject([
    { host: "n-1", kind: "request.failed", data: { ...data, took: 3 * SECOND } },
  ]);
});

test("equal failures in a row are counted, and different ones are not mixed", () => {
  const served = serve();
  const unknown = { op: "lease-revoke", id: "00000000000000ff" } as const;
  const hidden = { op: "kv-range", key: "a", revision: 99 } as const;
  for (let i = 0; i < 50; i++) {
    served.ask(i % 5 === 0 ? hidden : unknown);
    served.run(1);
  }
  served.run(30);
  const short = served.facts().map(({ kind, data }) => [kind, data]);
  const notFound = "etcdserver: requested lease not found";
  const future = "etcdserver: mvcc: required revision is a future revision";
  expect(short).toMatchObject([
    ["request.failed", { error: future }],
    ["request.failed", { error: notFound, key: "lease 00000000000000ff" }],
    ["request.repeated", { error: future, times: 10 }],
    ["request.repeated", { error: notFound, times: 40 }],
  ]);
});

test("requests that a crash interrupts are recorded, but not watches", () => {
  const served = serve();
  served.ask({ op: "watch-stream" });
  served.crash(1, 60);
  served.ask(put("/a"));
  served.run(0.5);
  served.crash(0, 60);
  served.run(1);
  expect(served.facts()).toMatchObject([{ data: { key: "/a", error: "connection closed" } }]);
});

test("a served run gives the same facts about requests and leases when its log is run again", () => {
  const served = serve();
  served.ask({ op: "lease-grant", ttl: 5, id: "0000000000000007" });
  served.run(1);
  served.ask({ op: "kv-put", key: "/leader", value: "me", lease: "0000000000000007" });
  served.run(1);
  served.crash(1, 5);
  served.ask(put("/late"));
  served.run(30);
  served.simulation.finish();
  const kinds = served.records.map(({ kind }) => kind);
  expect(kinds).toEqual(expect.arrayContaining(["request.failed", "etcd.lease-expired"]));

  const again = serve();
  for (const { type, at, data } of served.records) {
    if (type !== "stimulus") continue;
    again.simulation.advance(at);
    const what = interventionFromJson(data, scenario);
    if (what !== null) again.simulation.intervene(what);
  }
  again.simulation.advance(served.simulation.at);
  again.simulation.finish();
  expect(again.records).toEqual(served.records);
});
