import { describe, expect, test } from "vitest";
import { SECOND } from "../../core/kernel/index.js";
import type { NoLoss } from "../../sim/runs/index.js";
import { Audit } from "./audit.js";
import type { Entry, Exchange, Server } from "./exchange.js";
import type { Lives } from "./lives.js";
import { A, B, type ClientScript, scriptedClient, writeOf } from "./testing/scripted.js";

interface Script extends ClientScript {
  /** By default, `a` has confirmed k1 and k2. */
  readonly writes?: readonly Exchange[];
  readonly seconds?: number;
  readonly listening?: number;
  readonly damaged?: string;
  readonly removed?: string;
  /** A host whose job has completed. */
  readonly done?: string;
}

async function audited(script: Script) {
  const { writes = [writeOf(1), writeOf(2)], seconds = 20, damaged, removed, done } = script;
  const { client, finish } = scriptedClient(script);
  if (damaged) client.excuses.damaged.add(damaged);
  if (removed) client.excuses.removed.add(removed);
  const lives = { isDone: (host: string) => host === done } as Lives;
  const audit = new Audit(client, writes, script.listening ?? client.servers.length, lives);
  return { audit, result: await finish(audit.run(seconds * SECOND)) };
}

const resultOf = async (script: Script) => (await audited(script)).result;

const NOT_FOUND = "404 not found";
const servers = [A, B];
/** A read of k1 gets this reply, from one server or from all. */
const firstGets = (reply: string, from?: Server): Script => ({
  read: (server, { key }) => (key === "k1" && server === (from ?? server) ? reply : undefined),
});
/** One of two servers gives this reply to every request. */
function always(failing: Server, reply: string): Script {
  const answer = (server: Server) => (server === failing ? reply : undefined);
  return { servers, write: answer, read: answer };
}
const asShard = (server: Server, entry: Entry) =>
  (entry as Exchange).server === server ? undefined : NOT_FOUND;
const DELETE: Exchange = { ...writeOf(1), kind: "delete" };
const MAYBE_UPDATED: Exchange = { ...writeOf(1), possibleUpdate: { ...writeOf(9), key: "k1" } };
const LIST = { read: "GET /all" };

test("writes that are read back are kept, without any doubt", async () => {
  expect(await resultOf({ servers })).toEqual({
    outcome: "kept",
    detail: "2 of 2 confirmed writes were read back",
    servers: [],
  });
});

test("a loss names the write, the server that confirmed it, and the one that lacks it", async () => {
  const read = (server: Server, { key }: Entry) =>
    server === B && /^k[12]$/.test(key) ? NOT_FOUND : undefined;
  const { result, audit } = await audited({
    servers,
    read,
    writes: [1, 2, 3].map((n) => writeOf(n)),
  });
  expect(result).toEqual({
    outcome: "lost",
    detail: expect.stringMatching(/^the write "PUT \/k1", which a confirmed at .*, was lost$/),
    evidence:
      '"GET /k1" at b:80 got "404 not found", although the write got "200 stored"; 1 more of 3 were not found',
    servers: ["a", "b"],
    request: "PUT /k1",
  });
  expect(audit.lastMissing?.key).toBe("k2");
});

test.each([
  [NOT_FOUND, "lost"],
  ["200 another value", "lost"],
  ["500 oops", "lost"],
  ["503 later", "unknown"],
  ["silent", "unknown"],
  ["closed", "unknown"],
  ["200 rate limit exceeded", "unknown"],
])("a write whose read gets %j is %s", async (reply, outcome) => {
  expect(await resultOf(firstGets(reply))).toMatchObject({ outcome });
});

test.each<[string, string, Script]>([
  ["a write that was absent for 4 s", "unknown", { ...firstGets(NOT_FOUND), seconds: 4.5 }],
  ["a write that was absent for 5 s", "lost", { ...firstGets(NOT_FOUND), seconds: 5.5 }],
  [
    "a write that returns late",
    "kept",
    { read: (_, { key }, at) => (key === "k1" && at < 18 ? NOT_FOUND : undefined) },
  ],
  [
    "a write that returns late in a short run",
    "kept",
    {
      workload: { auditAt: 0 },
      read: (_, { key }, at) => (key === "k1" && at < 18 ? NOT_FOUND : undefined),
    },
  ],
  ["an absent write in a short run", "lost", { ...firstGets(NOT_FOUND), workload: { auditAt: 0 } }],
  [
    "a loss behind many kept writes",
    "lost",
    { ...firstGets(NOT_FOUND), writes: Array.from({ length: 20 }, (_, i) => writeOf(20 - i)) },
  ],
  [
    "a server that has lost the new write too",
    "unknown",
    { read: (_, { key }, at) => (key === "k1" || at > 2 ? NOT_FOUND : undefined) },
  ],
  ["a run without writes", "unknown", { writes: [] }],
  ["a write that only another shard lacks", "kept", { servers, read: asShard }],
  ["a write that only its own replica lacks", "lost", { servers, ...firstGets(NOT_FOUND, A) }],
  [
    "a write that one replica does not answer for",
    "unknown",
    { servers, ...firstGets("503 later", B) },
  ],
  ["a write that a successor has", "kept", always(A, "503 standby")],
  [
    "a write that a successor lacks",
    "lost",
    {
      ...always(A, "503 standby"),
      read: (server, { key }) => (server === A || key === "k1" ? NOT_FOUND : undefined),
    },
  ],
  [
    "a write that only a silent server may have",
    "unavailable",
    {
      ...always(A, "silent"),
      read: (server, entry) => (server === A ? "silent" : asShard(server, entry)),
    },
  ],
  [
    "a damaged replica that replies with an error",
    "kept",
    { servers, damaged: "b", ...firstGets("500 checksum", B) },
  ],
  [
    "a damaged replica that denies a write",
    "lost",
    { servers, damaged: "b", ...firstGets(NOT_FOUND, B) },
  ],
  ["a damaged record without a replica", "unknown", { damaged: "a", ...firstGets("500 checksum") }],
  ["a deleted key that is gone", "kept", { writes: [DELETE], ...firstGets(NOT_FOUND) }],
  ["a deleted key that is back", "lost", { writes: [DELETE] }],
  [
    "a deleted key that one replica still has",
    "lost",
    { servers, writes: [DELETE], ...firstGets(NOT_FOUND, A) },
  ],
  [
    "a deleted key that a successor still has",
    "lost",
    { writes: [DELETE], ...always(A, NOT_FOUND) },
  ],
  ["a deleted key that cannot be read", "unknown", { writes: [DELETE], ...firstGets("500 oops") }],
  [
    "the old value after an unconfirmed update",
    "kept",
    { writes: [MAYBE_UPDATED], ...firstGets("200 vq000001") },
  ],
  [
    "the new value after an unconfirmed update",
    "kept",
    {
      writes: [MAYBE_UPDATED],
      read: (_, { value }) => (value === "vq000001" ? NOT_FOUND : undefined),
    },
  ],
  [
    "neither value after an unconfirmed update",
    "lost",
    { writes: [MAYBE_UPDATED], ...firstGets(NOT_FOUND) },
  ],
  [
    "a list with all writes",
    "kept",
    { workload: LIST, read: () => "200 vq000001 vq000002 vq000101" },
  ],
  [
    "a list that has room for an absent write",
    "lost",
    { workload: { ...LIST, maxWrites: 3 }, read: () => "200 vq000002 vq000101" },
  ],
  [
    "a full list without a write",
    "unknown",
    { workload: { ...LIST, maxWrites: 2 }, read: () => "200 vq000002 vq000101" },
  ],
  ["a server that takes no write", "unavailable", { write: () => "500 oops" }],
  ["a server that shows no new write", "unavailable", { read: () => NOT_FOUND }],
  ["a service without an open port", "unavailable", { servers: [] }],
  ["a server that does not listen again", "unavailable", always(B, "closed")],
  ["a standby that did not listen before either", "kept", { ...always(B, "closed"), listening: 1 }],
  ["a damaged server that does not listen again", "kept", { ...always(B, "closed"), damaged: "b" }],
  ["a removed server that does not listen again", "kept", { ...always(B, "closed"), removed: "b" }],
  ["a service whose only server was removed", "unknown", { removed: "a" }],
])("%s gives the outcome %j", async (_, outcome, script) => {
  expect(await resultOf(script)).toMatchObject({ outcome });
});

test.each([
  ["200 error", undefined],
  ["200 full", '"PUT /k1" at a:80 got "200 full"'],
])("an absent write that got %j was not confirmed", async (reply, unclear) => {
  expect(
    await resultOf({ ...firstGets(NOT_FOUND), writes: [writeOf(1, A, reply), writeOf(2)] }),
  ).toEqual({
    outcome: "kept",
    detail: "1 of 1 confirmed writes were read back",
    servers: [],
    unconfirmed: 1,
    unclear,
  });
});

test.each<Script>([{ write: () => "429 slow" }, { read: () => "429 slow" }, firstGets("429 slow")])(
  "a rate limit blames nobody, and asks for fewer writes (%#)",
  async (script) => {
    expect(await resultOf(script)).toMatchObject({
      outcome: "unknown",
      limit: expect.stringMatching(/rate limit/),
      room: { maxWrites: 3 },
    });
  },
);

test.each<[string, Script, silent: string[], idle?: string[] | undefined]>([
  ["that does not reply is named as silent", always(B, "silent"), ["b"], undefined],
  ["that only refuses is named as idle", always(B, "503 alone"), [], ["b"]],
  ["with a rate limit is not idle", always(B, "429 slow"), [], undefined],
  ["with a damaged file is not idle", { ...always(B, "503 alone"), damaged: "b" }, [], undefined],
])("a second server %s", async (_, script, silent, idle) => {
  const result = (await resultOf(script)) as NoLoss;
  expect(result).toMatchObject({ outcome: "kept", servers: silent });
  expect(result.idle?.map(({ host }) => host)).toEqual(idle);
  expect(result.limit).toBeUndefined();
});

test("the service has resumed with the first new write that is read back", async () => {
  const { audit, result } = await audited({ write: (_, at) => (at < 7 ? "503 later" : undefined) });
  expect([result.outcome, audit.resumedAt]).toEqual(["kept", 7 * SECOND]);
});

test.each<[string, Script, object[]]>([
  ["replicas that show each other's writes do not lag", { servers }, []],
  [
    "a server without the new write of another lags",
    always(B, NOT_FOUND),
    [{ server: B, isOnlyWitness: false }],
  ],
  [
    "a laggard is the only witness of the writes that it confirmed",
    always(A, NOT_FOUND),
    [{ server: A, isOnlyWitness: true }],
  ],
  [
    "shards lag, but are up to date",
    { servers, read: asShard },
    [{ isOnlyWitness: false }, { isOnlyWitness: false }],
  ],
])("%s", async (_, script, laggards) => {
  expect((await audited(script)).audit.laggards).toMatchObject(laggards);
});

describe("an audit", () => {
  const young = { run: { processes: [{ host: "a", uptime: 10 * SECOND - 1 }] } };

  test.each<[string, Script, boolean]>([
    ["ends early once all writes are kept", {}, true],
    ["goes on unless it may end early", { workload: {} }, false],
    [
      "ends early in most seeds",
      { workload: { endsWhenKept: "as-seed" }, run: { seed: 10 } },
      true,
    ],
    [
      "goes on in every tenth seed",
      { workload: { endsWhenKept: "as-seed" }, run: { seed: 11 } },
      false,
    ],
    ["goes on while a process is young", young, false],
    ["does not wait for a completed job", { ...young, done: "a" }, true],
    [
      "does not wait for a removed server",
      { servers, removed: "b", run: { processes: [{ host: "a", uptime: 10 * SECOND }] } },
      true,
    ],
    ["goes on after a file was damaged", { damaged: "a" }, false],
    ["goes on while servers show different writes", { servers, read: asShard }, false],
    ["goes on while a write is absent", firstGets(NOT_FOUND), false],
    [
      "goes on while a write is unconfirmed",
      { ...firstGets(NOT_FOUND), writes: [writeOf(1, A, "200 error"), writeOf(2)] },
      false,
    ],
  ])("%s", async (_, script, endsEarly) => {
    const { isFinal = false } = await resultOf({ workload: { endsWhenKept: true }, ...script });
    expect(isFinal).toBe(endsEarly);
  });
});

test("a server gets eight reads at once, and must show the new write again after a miss", async () => {
  const keys: string[] = [];
  const writes = Array.from({ length: 20 }, (_, i) => writeOf(i));
  const read = (_: Server, { key }: Entry) => {
    keys.push(key);
    return key === "k1" ? NOT_FOUND : undefined;
  };
  await audited({ writes, read, seconds: 0.5 });
  expect(keys.slice(0, 11).join(" ")).toBe("k101 k0 k1 k2 k3 k4 k5 k6 k7 k101 k8");
});

test("a server that was not yet asked for a new write does not lag", async () => {
  const { audit } = await audited({
    servers,
    seconds: 3.5,
    writes: [],
    write: (server, at) => (server === B && at === 3 ? undefined : "503 later"),
  });
  expect([audit.resumedAt, audit.laggards]).toEqual([3 * SECOND, []]);
});

test("once a shard is back, it proves nothing that another shard has lacked its write", async () => {
  const result = await resultOf({
    servers,
    write: (server, at) => (server === A && at < 10 ? "503 later" : undefined),
    read: (server, entry) =>
      server === A && entry.key === "k1" ? "503 later" : asShard(server, entry),
  });
  expect(result.outcome).toBe("unknown");
});
