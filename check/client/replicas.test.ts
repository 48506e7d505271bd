import { expect, test } from "vitest";
import { SECOND } from "../../core/kernel/index.js";
import type { NoLoss, WritesAudit } from "../../sim/runs/index.js";
import { Replicas } from "./replicas.js";
import { A, B, type ClientScript, scriptedClient, writeOf } from "./testing/scripted.js";

const NOT_FOUND = "404 not found";
const IDLE = ["b", "c"].map((host) => ({ host, evidence: "" }));

interface Script extends ClientScript {
  /** Whether `b` showed the write k1 of `a` before the faults. */
  readonly wasReplica?: boolean;
  /** What `b` said in the audit about the new write k2. */
  readonly reply?: string;
  readonly isOnlyWitness?: boolean;
  readonly secondAudit?: WritesAudit["outcome"];
}

async function awaited({
  wasReplica = true,
  reply = NOT_FOUND,
  isOnlyWitness = false,
  secondAudit = "lost",
  read = () => NOT_FOUND,
  ...script
}: Script) {
  const { client, finish, facts } = scriptedClient({
    ...script,
    servers: [A, B],
    read: (server, entry, seconds) =>
      entry.key === "k0" || (entry.key === "k1" && wasReplica)
        ? undefined
        : read(server, entry, seconds),
  });
  client.latestWrites.set("b", writeOf(0, B)).set("a", writeOf(1));
  const replicas = new Replicas(client);
  await finish(replicas.watch(2 * SECOND));
  const laggard = { server: B, missed: [writeOf(2)], reply: writeOf(2, B, reply), isOnlyWitness };
  const first: NoLoss = { outcome: "kept", detail: "", servers: [], idle: IDLE };
  const deadlines: number[] = [];
  const auditAgain = async (deadline: number) => {
    deadlines.push(deadline / SECOND);
    return { ...first, outcome: secondAudit } as WritesAudit;
  };
  const result = await finish(replicas.awaitLaggards([laggard], first, auditAgain));
  return { ...result, deadlines, hadOvertime: facts.length > 0 };
}

test("a replica that serves old data to the end of the overtime is stale", async () => {
  expect(await awaited({})).toMatchObject({
    outcome: "stale",
    servers: ["b"],
    detail: expect.stringMatching(/^b never caught up/),
    evidence: expect.stringMatching(/^"GET \/k2" at b:80 got "404 not found", without vq000002/),
  });
});

test.each<[string, Script]>([
  ["a shard", { wasReplica: false }],
  ["a replica that refuses reads", { reply: "503 syncing" }],
  ["a replica that refuses in its body", { reply: '200 {"error":"no leader"}' }],
  ["a replica with a rate limit", { reply: "200 too many requests" }],
  ["a replica that may stay untested", { scenario: { allowUntested: ["b"] } }],
  ["a replica under a lasting fault", { simulation: { activeFaults: new Map([[1, {}]]) } }],
])("%s gets no overtime", async (_, script) => {
  expect(await awaited(script)).toMatchObject({ outcome: "kept", hadOvertime: false, idle: IDLE });
});

test.each<[string, NonNullable<Script["read"]>]>([
  ["shows the missed write", (_, { key }) => (key === "k2" ? undefined : NOT_FOUND)],
  ["shows a newer write", (_, { key }) => (key === "k2" ? NOT_FOUND : undefined)],
  ["catches up after minutes", (_, __, seconds) => (seconds < 280 ? NOT_FOUND : undefined)],
  ["stops serving reads", () => "503 syncing"],
])("a replica that %s is neither stale nor idle", async (_, read) => {
  expect(await awaited({ read })).toMatchObject({
    outcome: "kept",
    hadOvertime: true,
    idle: [{ host: "c" }],
    deadlines: [],
  });
});

test.each<[string, Script]>([
  ["an empty success", { reply: "200 []", read: () => "200 []" }],
  [
    "only writes that were refused",
    { write: () => "500 oops", read: (_, { key }) => (key === "k2" ? NOT_FOUND : undefined) },
  ],
])("a replica that shows %s is stale", async (_, script) => {
  expect(await awaited(script)).toMatchObject({ outcome: "stale" });
});

test.each([
  ["lost", "lost"],
  ["unavailable", "kept"],
  ["kept", "kept"],
] as const)(
  "if the only witness of a write lags, a second audit with %j gives %j within the overtime",
  async (secondAudit, outcome) => {
    expect(await awaited({ wasReplica: false, isOnlyWitness: true, secondAudit })).toMatchObject({
      outcome,
      deadlines: [282],
    });
  },
);
