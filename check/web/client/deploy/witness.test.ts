import { describe, expect, test } from "vitest";
import { SECOND } from "../../../../core/kernel/index.js";
import { A, B } from "../../../client/testing/scripted.js";
import { loses, only, type ServiceScript, scriptedService } from "./testing/hosts.js";
import { Witness } from "./witness.js";

const ONLY_READS = { write: "write {key} {value}", onlyReads: true, read: "GET /health" };
const NO_REQUESTS = { write: "write {key} {value}" };

const closesB: NonNullable<ServiceScript["write"]> = (stage, server) =>
  stage === "new" && server === B ? "closed" : undefined;

function witnessOf(script: ServiceScript = {}) {
  const service = scriptedService(script);
  return { ...service, witness: new Witness(service.client, service.lives) };
}

/** The old version has passed its audit, and the new one has replaced it. */
async function upgraded(script: ServiceScript = {}) {
  const service = witnessOf(script);
  const { witness, finish, state } = service;
  await witness.writeSome();
  expect(await finish(witness.audit())).toBeUndefined();
  witness.keepSession();
  state.stage = "new";
  return { ...service, audit: () => finish(witness.audit()) };
}

describe("the audit after a deploy", () => {
  test.each<[string, ServiceScript, string | undefined, RegExp]>([
    [
      "a confirmed write that is missing is lost",
      { read: loses("new") },
      "lost",
      /^the write "PUT \/k101", .* was lost$/,
    ],
    [
      "a write that gets 4xx is refused",
      { write: only("new", "422 no title") },
      "refused",
      /^no new write could be made and read back \(.*"422 no title"\)$/,
    ],
    ["a write that gets 5xx fails", { write: only("new", "500 oops") }, undefined, /"500 oops"/],
    [
      "a server that does not listen fails",
      { write: only("new", "closed") },
      undefined,
      /ECONNREFUSED/,
    ],
    [
      "one of two servers that does not listen fails",
      { servers: [A, B], write: closesB, read: (stage, { server }) => closesB(stage, server) },
      undefined,
      /^a server did not listen again/,
    ],
    [
      "a rate limit leaves no verdict",
      { write: only("new", "429 slow down") },
      "unknown",
      /^the client hit a rate limit/,
    ],
    [
      "old writes that get no reply leave no verdict",
      { read: (stage, { writtenIn }) => (stage === writtenIn ? undefined : "silent") },
      "unknown",
      /^0 of 3 confirmed writes were read back$/,
    ],
    [
      "an old session that gets 5xx fails",
      { visit: () => "500 bad cookie" },
      undefined,
      /^a user whose session began before the deploy gets "500 bad cookie"$/,
    ],
    [
      "a lost write says more than a broken session",
      { visit: () => "500 bad cookie", read: loses("new") },
      "lost",
      /was lost$/,
    ],
    [
      "a lone read that gets 5xx fails",
      { workload: ONLY_READS, ask: only("new", "500 oops") },
      undefined,
      /^"GET \/health" at a:80 got "500 oops"$/,
    ],
    [
      "a lone read that gets 4xx is refused",
      { workload: ONLY_READS, ask: only("new", "404 gone") },
      "refused",
      /"404 gone"$/,
    ],
    [
      "without requests, a proxy that finds no server fails",
      { workload: NO_REQUESTS, ask: only("new", "502 bad gateway") },
      undefined,
      /^"GET \/" at a:80 got "502/,
    ],
  ])("%s", async (_, script, kind, what) => {
    const problem = await (await upgraded(script)).audit();
    expect(problem?.what).toMatch(what);
    expect(problem?.kind).toBe(kind);
  });

  test.each<[string, ServiceScript, string]>([
    ["all writes are read back", {}, "3 writes kept"],
    ["an old session is asked to log in", { visit: () => "401 log in" }, "3 writes kept"],
    ["a page has room for few writes", { workload: { maxWrites: 5 } }, "1 write kept"],
    ["a lone read is served", { workload: ONLY_READS }, "the read is served"],
    [
      "a server without requests replies at all",
      { workload: NO_REQUESTS, ask: () => "404 no" },
      "the read is served",
    ],
  ])("passes if %s", async (_, script, summary) => {
    const { audit, witness } = await upgraded(script);
    expect(await audit()).toBeUndefined();
    expect(witness.summary).toBe(summary);
  });

  test("gives the read that proves a loss", async () => {
    const problem = await (await upgraded({ read: loses("new") })).audit();
    expect(problem?.evidence).toMatch(/^"GET \/k101" at a:80 got "404 not found"/);
  });

  test("finds a write lost whose confirmation looks unlike those of the new version", async () => {
    const { audit } = await upgraded({ write: only("new", '200 {"id":1}'), read: loses("new") });
    expect((await audit())?.kind).toBe("lost");
  });

  test("also looks for the writes since the previous audit", async () => {
    const { audit, witness, state } = await upgraded({ read: loses("old", "new") });
    await witness.writeSome();
    state.stage = "old";
    expect((await audit())?.kind).toBe("lost");
  });

  test("does not look for forgotten writes", async () => {
    const { witness, finish, state } = witnessOf({ read: loses("new") });
    await witness.writeSome();
    witness.forget();
    state.stage = "new";
    await witness.writeSome();
    expect(await finish(witness.audit())).toBeUndefined();
  });

  test("fails if no server listens for a lone read", async () => {
    const { witness, finish } = witnessOf({ workload: ONLY_READS, servers: [] });
    expect(await finish(witness.audit())).toEqual({ what: "no server listens" });
  });

  test.each([
    [5, undefined],
    [15, { what: "broken" }],
  ])(
    "gives a recorded read ten seconds, so one that fails for %i s gives %j",
    async (seconds, problem) => {
      const { audit, witness, run } = await upgraded();
      const end = run.at + seconds * SECOND;
      witness.visits = [
        async () => ({ kind: "served" }),
        async () => (run.at < end ? { kind: "broken", what: "broken" } : { kind: "served" }),
      ];
      expect(await audit()).toEqual(problem);
      expect(witness.summary).toBe(
        `3 writes kept, ${problem ? "1 of " : ""}2 recorded reads served`,
      );
    },
  );
});

describe("a single request", () => {
  test.each(["500 oops", '200 {"error":"full"}'])(
    "goes on to the next server after %s",
    async (reply) => {
      const { witness } = witnessOf({
        servers: [A, B],
        write: (_, to) => (to === A ? reply : undefined),
      });
      expect(witness.server).toBe(A);
      expect(await witness.ask()).toBeNull();
      expect(witness.server).toBe(B);
    },
  );

  test("ends at the first server that takes it", async () => {
    const { witness, writes } = witnessOf({ servers: [A, B] });
    await witness.ask();
    expect(writes).toHaveLength(1);
  });

  test("gives the last refusal if no server takes it", async () => {
    const { witness } = witnessOf({ servers: [A, B], write: () => "500 oops" });
    expect(await witness.ask()).toMatchObject({ server: B, outcome: "error" });
  });

  test("is a write as long as nothing could be read", async () => {
    const { witness, writes } = witnessOf();
    await witness.ask(false);
    expect(writes).toHaveLength(1);
  });

  test("fails as a read if the reply lacks the first write", async () => {
    const { witness } = await upgraded({ read: only("new", "200 []") });
    expect(await witness.askInTurn(1)).toMatchObject({ request: "GET /k101" });
  });
});

test.each([
  ["each fourth request during a deploy is a write", {}, 9, 3],
  ["the writes during a deploy end at a hundred in all", {}, 800, 97],
  ["no request during a deploy is a write if a page limits the writes", { maxWrites: 5 }, 9, 0],
])("%s", async (_, workload, turns, count) => {
  const { witness, writes } = await upgraded({ workload });
  for (let turn = 0; turn < turns; turn++) expect(await witness.askInTurn(turn)).toBeNull();
  expect(writes.filter(({ stage }) => stage === "new")).toHaveLength(count);
});
