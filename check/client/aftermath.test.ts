import { expect, test } from "vitest";
import { SECOND } from "../../core/kernel/index.js";
import { AftermathWatch } from "./aftermath.js";
import { Lives } from "./lives.js";
import { scriptedClient, writeOf } from "./testing/scripted.js";

const HOSTS = ["web", "db", "worker", "redis", "client"];
const WEB = { host: "web", port: 80 };

/** A run whose one fault begins at second 10. Times are in seconds. */
function watching(kind: string, duration: number) {
  const { client, run } = scriptedClient({
    servers: [WEB],
    scenario: { procfile: { hosts: HOSTS.slice(0, -1), dependencies: ["db", "redis"] } },
    simulation: {
      plan: { faults: [{ kind, at: 10 * SECOND, duration: duration * SECOND }] },
      name: (node: number) => HOSTS[node],
    },
  });
  Object.assign(client.process, { node: HOSTS.indexOf("client") });
  const watch = new AftermathWatch(client, new Lives(client));
  const endOf = (host: string, peer: string) => ({
    isClient: true,
    owner: {
      host,
      node: HOSTS.indexOf(host),
      unit: host === "client" ? "" : "server.service",
      run,
    },
    remote: { node: HOSTS.indexOf(peer) },
  });
  /** One message and its reply. `between` happens while the peer works. */
  const ask = (at: number, host: string, peer: string, between = () => {}, text = "") => {
    const end = endOf(host, peer);
    run.at = at * SECOND;
    client.network.watcher?.sent(end as never, Buffer.from(text));
    between();
    run.at += 1_000;
    client.network.watcher?.sent({ isClient: false, peer: end } as never, Buffer.from("ok"));
  };
  const write = (at: number, reply = "200 stored") =>
    watch.noteWrite(at * SECOND, { ...writeOf(at, WEB, reply), at: at * SECOND + 1_000 });
  const result = () => {
    run.at = 50 * SECOND;
    return watch.result;
  };
  return { watch, ask, write, result };
}

test.each<[string, string, [number, string?][], object | undefined]>([
  [
    "after a reset",
    "reset-connections",
    [[5], [14, "500 closed"], [15]],
    { count: 1, kind: "error" },
  ],
  [
    "after a failover",
    "forget-connections",
    [[5], [14, "silent"], [20, "silent"]],
    { count: 2, kind: "hang" },
  ],
  ["with an error in a 200", "reset-connections", [[5], [14, '200 {"error":"db"}']], { count: 1 }],
  ["that was on its way", "reset-connections", [[5], [10, "500 closed"], [15]], undefined],
  ["until the service is back", "kill-process", [[5], [14, "500 closed"], [15]], undefined],
  ["once the service is back", "kill-process", [[5], [14], [15, "500 closed"]], { count: 1 }],
  ["at a rate limit", "reset-connections", [[5], [14, "429 slow down"]], undefined],
  ["as before the fault", "reset-connections", [[5], [6, "503 busy"], [14, "503 busy"]], undefined],
  [
    "after others before the first success",
    "reset-connections",
    [[1, "closed"], [5], [14, "500 x"]],
    { count: 1 },
  ],
])("a write that fails %s", (_, kind, writes, needless) => {
  const { write, result } = watching(kind, 3);
  for (const [at, reply] of writes) write(at, reply);
  if (needless === undefined) expect(result().needless).toBeUndefined();
  else expect(result().needless).toMatchObject(needless);
});

test("the requests use a server if it works while they are open, or gets their values later", () => {
  const { ask, result } = watching("kill-process", 3);
  for (const at of [1, 2, 3]) ask(at, "client", "web", () => ask(at, "web", "db"));
  ask(4, "web", "redis");
  expect(result().unmet).toEqual(["worker", "redis"]);
  ask(5, "worker", "redis", () => {}, "SET k vq000001");
  expect(result().unmet).toBeUndefined();
});

test("a fault at which a write has failed has met the requests", () => {
  const { write, result } = watching("kill-process", 3);
  write(11, "500 closed");
  expect(result().unmet).toBeUndefined();
});

test.each<[string, number[], object]>([
  [
    "polls up to the fault, and never again",
    [7, 8, 9],
    { stopped: [{ host: "worker", dependency: "db" }] },
  ],
  ["polls again afterwards", [7, 8, 9, 20], { workers: ["worker"] }],
  ["has polled in only two seconds", [8, 9, 9.5], {}],
  ["has only worked at its start", [1, 2, 3], {}],
])("a worker that %s", (_, times, expected) => {
  const { watch, ask, result } = watching("kill-process", 3);
  for (const at of times) ask(at, "worker", "db");
  const { stopped, workers } = result();
  expect({ stopped, workers }).toEqual(expected);
  expect(watch.awaitsServer).toBe("stopped" in expected);
});

test("a worker that has moved to another dependency has not stopped", () => {
  const { ask, result } = watching("kill-process", 3);
  for (const at of [7, 8, 9]) ask(at, "worker", "db");
  ask(20, "worker", "redis");
  expect(result().stopped).toBeUndefined();
});
