import { expect, test } from "vitest";
import {
  call,
  crash,
  deliver,
  runFor,
  settleCluster,
  startCluster,
  type TestCluster,
} from "../testing/cluster.js";
import type { ClientRequest } from "./events.js";

const THREE = ["a", "b", "c"];
const SECOND = 1_000_000;

function clusterWith(config: object = {}): TestCluster {
  const cluster = startCluster({ names: THREE, config });
  settleCluster(cluster);
  return cluster;
}

function must(cluster: TestCluster, name: string, request: ClientRequest): void {
  const reply = call(cluster, name, request);
  if (reply?.ok !== true) throw new Error(`refused: ${JSON.stringify(reply)}`);
}

/** What every member holds of a key, in the order of their names. */
function held(cluster: TestCluster, key: string): readonly (string | undefined)[] {
  return THREE.map((name) => {
    const request = { op: "kv-range", key, serializable: true } as const;
    const reply = call(cluster, name, request);
    if (reply?.ok !== true || !("result" in reply) || reply.result.op !== "kv-range") return "?";
    return reply.result.kvs[0]?.value;
  });
}

function restart(cluster: TestCluster, name: string): void {
  crash(cluster, name);
  deliver(cluster, name, { kind: "start" });
  settleCluster(cluster);
  runFor(cluster, 2 * SECOND);
}

function put(cluster: TestCluster, value: string): void {
  must(cluster, "a", { op: "kv-put", key: "k", value });
  runFor(cluster, 20_000);
}

test("a crash loses no acknowledged write, whenever the database was committed", () => {
  const cluster = clusterWith();
  put(cluster, "1");
  put(cluster, "2");
  restart(cluster, "b");
  expect(held(cluster, "k")).toEqual(["2", "2", "2"]);
});

test("in 3.4 an alarm disables a member's checks until it restarts, and a replay of the log repeats both", () => {
  const cluster = startCluster({ names: ["a"], config: { version: "3.4.23" } });
  settleCluster(cluster);
  for (const request of [
    { op: "auth-user-add", name: "root", password: "root's" },
    { op: "auth-user-grant-role", user: "root", role: "root" },
    { op: "auth-enable" },
    { op: "alarm", action: "activate", member: "00000000000000aa", alarm: "nospace" },
  ] as const) {
    must(cluster, "a", request);
  }
  // Nobody has logged in, and yet may delete.
  must(cluster, "a", { op: "kv-delete-range", key: "k" });
  const again = (): void => {
    crash(cluster, "a");
    deliver(cluster, "a", { kind: "start" });
    settleCluster(cluster);
    expect(call(cluster, "a", { op: "kv-delete-range", key: "k" })).toMatchObject({
      message: "etcdserver: user name is empty",
    });
  };
  again();
  again();
});
