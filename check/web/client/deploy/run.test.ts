import { setImmediate } from "node:timers/promises";
import { describe, expect, test } from "vitest";
import { SECOND } from "../../../../core/kernel/index.js";
import { DEPLOY, START_KILLS_MAX } from "../../../../sim/scenario/index.js";
import { callOf, listening, scriptedCommand } from "../../../client/testing/http.js";
import { flattened } from "../../../client/testing/results.js";
import { replyOf } from "../../../client/testing/scripted.js";
import { PATIENCE } from "../../../client/unfit.js";
import { Deploy } from "./run.js";
import { loses, only, type ServiceScript, type Stage, scriptedService } from "./testing/hosts.js";
import { type Fates, scriptedPods, workloadOf } from "./testing/pods.js";
import { execute } from "./testing/sql.js";

interface Script extends ServiceScript {
  /** By stage, the statements of each start, and those of each write. */
  readonly starts?: Partial<Record<Stage, string[]>>;
  readonly inserts?: Partial<Record<Stage, string[]>>;
  /** What the start of the new version reports. */
  readonly fact?: object;
}

async function resultOf(service: ReturnType<typeof scriptedService>, deploy: Deploy) {
  const result = flattened(await service.finish(deploy.run()));
  const rows = result.deploy ?? [];
  const marks = rows.map(({ outcome, isWarning }) => (isWarning ? "warned" : outcome)).join(" ");
  return { ...result, rows, marks, events: service.events };
}

/** A start that is killed goes on behind its last statement, as a tool of migrations does. */
function drill(script: Script = {}) {
  const service: ReturnType<typeof scriptedService> = scriptedService({
    ...script,
    start(stage, host) {
      for (const line of script.starts?.[stage] ?? []) execute(service.client, [line]);
      if (stage === "new" && script.fact) deploy.fact(Object(script.fact));
      return script.start?.(stage, host);
    },
    write(stage, server) {
      const lines = script.inserts?.[stage];
      if (lines) execute(service.client, lines, Infinity);
      return script.write?.(stage, server);
    },
  });
  const deploy = new Deploy(service.client, service.lives);
  if (script.starts?.first) execute(service.client, script.starts.first);
  return resultOf(service, deploy);
}

const item = (price: (stage: Stage) => number): Script => ({
  read: (stage, { value }) => `200 ${JSON.stringify({ value, price: price(stage) })}`,
});
const REPRICED = item((stage) => (stage === "first" ? 1 : 100));
const INSERT = "INSERT INTO notes VALUES (1)";
const ALTER = "ALTER TABLE notes ADD tag text";

test("a correct upgrade passes three drills, and each keeps the writes of the earlier ones", async () => {
  const { outcome, rows, trials, warnings, gaps, writesAtStart } = await drill();
  expect([outcome, trials, warnings, gaps, writesAtStart]).toEqual(["right", 3, [], [], undefined]);
  expect(rows).toEqual([
    { name: "new replaces old", outcome: "passed", text: "4 writes kept" },
    { name: "new starts again", outcome: "passed", text: "7 writes kept" },
    { name: "old comes back", outcome: "passed", text: "10 writes kept" },
  ]);
});

test("the workers stop first, and three more writes fill their queue", async () => {
  const hosts = ["a", "worker"];
  const { rows, events } = await drill({
    procfile: { hosts },
    next: { hosts, units: { a: "a", worker: "w" } },
  });
  expect([events[0], rows[0]?.text]).toEqual(["stop worker", "7 writes kept"]);
});

test.each<[string, Script, string, string, RegExp]>([
  [
    "--no-rollback leaves the old version out",
    { next: { rollback: false }, write: only("old", "500 oops") },
    "right",
    "passed passed",
    /done/,
  ],
  [
    "a write that the new version loses fails, and ends the run",
    { read: loses("new") },
    "wrong",
    "failed",
    /was lost$/,
  ],
  [
    "a write that the second start loses fails",
    { read: loses("again", "new") },
    "wrong",
    "passed failed",
    /was lost$/,
  ],
  [
    "a write that the old version cannot find fails",
    { read: loses("old", "again") },
    "wrong",
    "passed passed failed",
    /was lost$/,
  ],
  [
    "a server that does not start fails",
    { start: only("new", "stuck") },
    "wrong",
    "failed",
    /^a does not stay up$/,
  ],
  [
    "a write that gets 5xx fails",
    { write: only("new", "500 oops") },
    "wrong",
    "failed",
    /^no new write/,
  ],
  [
    "a session that gets 5xx fails",
    { visit: () => "500 oops" },
    "wrong",
    "failed",
    /^a user whose session/,
  ],
  [
    "a session that gets no reply fails",
    { visit: () => "silent" },
    "wrong",
    "failed",
    /^a user whose session/,
  ],
  [
    "a write that the new version refuses leaves no verdict",
    { write: only("new", "422 no") },
    "unknown",
    "unknown",
    /^the new version refuses the requests, so its API may have changed: no new write/,
  ],
  [
    "a write that the returned old version refuses fails",
    { write: only("old", "422 no") },
    "wrong",
    "passed passed failed",
    /^no new write/,
  ],
  [
    "a rate limit leaves no verdict",
    { write: only("again", "429 slow") },
    "unknown",
    "passed unknown",
    /^the client hit a rate limit/,
  ],
  [
    "equal versions leave no verdict",
    { next: { units: {} } },
    "unknown",
    "",
    /^the versions do not differ/,
  ],
  [
    "an old version that shows no write leaves no verdict",
    { read: () => "404 no" },
    "unknown",
    "",
    /^even before the upgrade, no new write/,
  ],
  [
    "an old version that takes no write is unfit",
    { write: () => "500 oops" },
    "unfit",
    "",
    /^Even without faults, the old version serves no request.*\n.*"500 oops"/,
  ],
  [
    "an old version that does not start is unfit",
    { lives: { problem: "a has ended" } },
    "unfit",
    "",
    /^Even without faults, a has ended\.$/,
  ],
  [
    "a server that was started again warns",
    { lives: { aftermath: { exit: "a ended" } } },
    "right",
    "warned warned warned",
    /done/,
  ],
  ["a changed field warns once", REPRICED, "right", "warned passed passed", /done/],
  [
    "an ignored field may change",
    { ...REPRICED, workload: { ignore: ["price"] } },
    "right",
    "passed passed passed",
    /done/,
  ],
])("%s", async (_, script, outcome, marks, detail) => {
  const result = await drill(script);
  expect(result).toMatchObject({ outcome, marks, detail: expect.stringMatching(detail) });
  expect(result.failures).toHaveLength(Number(outcome === "wrong"));
  expect(result.warnings).toHaveLength(marks.split("warned").length - 1);
});

test("a warning names its drill, and what was replaced", async () => {
  const what = "the field price of an old item was 1, and is now 100";
  const { warnings, rows } = await drill(REPRICED);
  expect(warnings).toMatchObject([
    { trial: "deploy", row: "new replaces old", what, cause: "a was replaced" },
  ]);
  expect(rows[0]).toEqual({
    name: "new replaces old",
    outcome: "passed",
    text: what,
    isWarning: true,
  });
});

test("the control deploys only the old version, and tells whether a step has failed", async () => {
  const workload = { trial: DEPLOY.control };
  expect((await drill({ workload })).rows).toMatchObject([
    { name: "old starts again", outcome: "passed" },
  ]);
  const { failures } = await drill({ workload, start: only("old", "stuck") });
  expect(failures).toMatchObject([{ trial: DEPLOY.control, isOfStep: true }]);
});

test("a command of --tests that fails is a gap", async () => {
  const shell = scriptedCommand([], async () => null, 3);
  const { outcome, gaps } = await drill({ workload: { tests: "./smoke" }, run: { shell } });
  expect([outcome, gaps]).toEqual(["right", ["the command of --tests has ended with status 3"]]);
});

describe("the evidence of a failure", () => {
  const complains = (complaint: string) => ({ lives: { aftermath: { complaint } } });
  const BREAKS = { write: only("new", "500 oops") };
  const fact = { kind: "program.removed", host: "a", data: { files: 1, folder: "/data" } };

  test.each<[string, Script, unknown[]]>([
    [
      "has the complaint of a server",
      { ...BREAKS, ...complains("a printed KeyError") },
      ["a printed KeyError"],
    ],
    [
      "does not repeat a complaint that the reply has",
      { ...BREAKS, ...complains("a printed oops") },
      [],
    ],
    [
      "has no complaint of others if a server is down",
      { start: only("new", "stuck"), ...complains("b printed KeyError") },
      [],
    ],
    [
      "has the statement that keeps a server down",
      { start: only("new", "stuck"), starts: { new: [`${ALTER} ⇒ locked`] } },
      [`${ALTER} ⇒ locked`],
    ],
    [
      "has no statement that an earlier drill has survived",
      { write: only("again", "500 oops"), starts: { new: [`${ALTER} ⇒ locked`] } },
      [],
    ],
    [
      "names the files outside volumes after a loss",
      { read: loses("new"), fact },
      [expect.stringMatching(/404 not found/), "a kept 1 file in /data, which is no volume"],
    ],
    ["names no files without a loss", { ...BREAKS, fact }, []],
  ])("%s", async (_, script, evidence) => {
    expect((await drill(script)).failures).toMatchObject([{ evidence }]);
  });

  test("of a rollback has the refused statement, the migration before it, and --no-rollback", async () => {
    const { failures, rows } = await drill({
      starts: { new: ["SELECT 1", ALTER] },
      inserts: { old: [`${INSERT} ⇒ no tag`] },
      write: only("old", "500 oops"),
    });
    const evidence = [
      `${INSERT} ⇒ no tag, after ${ALTER}`,
      expect.stringMatching(/--no-rollback$/),
    ];
    expect(failures).toMatchObject([{ row: "old comes back", evidence }]);
    expect(failures[0]?.isOfStep).toBeUndefined();
    expect(failures[0]?.rows.slice(0, 2).map(({ text }) => text)).toEqual([
      "! new replaces old",
      `  a → db #1: ${ALTER} ⇒ OK`,
    ]);
    expect(rows[2]?.text).toBe(`no tag, after ${ALTER}`);
  });
});

describe("a migration", () => {
  const SELECT = "SELECT id FROM notes";

  test.each<[string, Script, RegExp]>([
    [
      "of a table that the writes fill is tested",
      { starts: { new: [ALTER] }, inserts: { first: [INSERT] } },
      /^$/,
    ],
    [
      "of an empty table is named as not tested",
      { starts: { first: [SELECT], new: [ALTER] } },
      /^table notes: not tested, because no request wrote a row before/,
    ],
    [
      "of a table that only the setup fills is not tested by a rollback",
      { starts: { first: [INSERT], new: [ALTER] } },
      /^table notes: not tested, because the old version wrote no row after/,
    ],
    [
      "of such a table is tested if there is no rollback",
      { starts: { first: [INSERT], new: [ALTER] }, next: { rollback: false } },
      /^$/,
    ],
    [
      "whose SQL is not seen is named as not tested",
      { starts: { first: ["PING"] } },
      /^other tables: not tested, because no SQL was seen/,
    ],
  ])("%s", async (_, script, gap) => {
    const { outcome, rows, trials } = await drill(script);
    const untested = rows.filter((row) => row.outcome === "not-run" && row.isUntested);
    expect(untested.map(({ name, text }) => `${name}: ${text}`).join()).toMatch(gap);
    expect([outcome, trials]).toEqual(["right", rows.length - untested.length]);
  });

  test.each<[string, Script, true | undefined]>([
    ["is a write of the new version's start", { starts: { new: [ALTER] } }, true],
    ["is no read", { starts: { new: [SELECT] } }, undefined],
    [
      "is no write that the old version makes too",
      { starts: { first: [INSERT], new: [INSERT] } },
      undefined,
    ],
    ["is no write of a later start", { starts: { again: [ALTER] } }, undefined],
  ])("%s", async (_, script, writesAtStart) => {
    expect((await drill(script)).writesAtStart).toBe(writesAtStart);
  });

  const workload = { trial: DEPLOY.kills };
  const tables = (length: number) =>
    Array.from({ length }, (_, i) => `DROP TABLE t${"x".repeat(i)}`);

  test.each([
    [2, 2],
    [START_KILLS_MAX + 1, START_KILLS_MAX],
  ])("with %i writes is killed %i times", async (writes, kills) => {
    const { rows, gaps } = await drill({
      workload,
      starts: { new: tables(writes) },
      inserts: { new: [INSERT] },
    });
    expect(gaps).toEqual(writes > kills ? ["1 further write of the migration got no kill"] : []);
    expect(rows).toEqual([
      {
        name: "the migration is killed",
        outcome: "passed",
        text: `it goes on after ${kills} kills`,
      },
    ]);
  });

  test.each<[string, Script, string, string, RegExp]>([
    ["that writes nothing", {}, "unknown", "unknown", /wrote nothing to interrupt/],
    [
      "that fails without a kill",
      { start: only("new", "stuck") },
      "unknown",
      "unknown",
      /^even without a kill, a does not/,
    ],
    [
      "behind a rate limit",
      { starts: { new: [ALTER] }, write: only("new", "429 slow") },
      "unknown",
      "unknown",
      /rate limit/,
    ],
    [
      "that loses a write",
      { starts: { new: [ALTER] }, read: loses("new") },
      "wrong",
      "failed",
      /was lost$/,
    ],
  ])("%s is no warning of the kills", async (_, script, outcome, marks, detail) => {
    const result = await drill({ workload, ...script });
    expect(result).toMatchObject({
      outcome,
      marks,
      detail: expect.stringMatching(detail),
      warnings: [],
    });
  });

  test("of an empty table is a gap, also if the rollback fails", async () => {
    const { gaps } = await drill({
      starts: { first: [SELECT], new: [ALTER] },
      write: only("old", "500 oops"),
    });
    expect(gaps).toEqual(["the migration of the table notes met no row; fill it with --tests"]);
  });

  test.each<[string, Script, string]>([
    ["stays down", { starts: { new: [ALTER] }, start: only("new", "stuck") }, "a does not stay up"],
    [
      "cannot repeat a statement",
      { starts: { new: [ALTER, "SELECT 1 ⇒ dirty"] }, write: only("new", "500 oops") },
      "dirty",
    ],
  ])("that is killed fails if the service then %s", async (_, script, why) => {
    const { outcome, marks, failures } = await drill({ workload, ...script });
    expect([outcome, marks]).toEqual(["wrong", "failed"]);
    expect(failures).toMatchObject([{ cause: `a was killed after db had executed "${ALTER}"` }]);
    expect(JSON.stringify(failures)).toContain(why);
  });
});

describe("with manifests", () => {
  interface Rollout {
    readonly next?: object;
    readonly web?: object;
    /** The state of the pods before the deploy. */
    readonly old?: object;
    readonly fates?: Fates;
    readonly limits?: object;
    /** The reply to each request until the new pod is ready. */
    readonly meanwhile?: string;
  }

  function roll({ next, web, old: state, fates, limits, meanwhile }: Rollout) {
    const [old, workloads] = [[workloadOf("web")], [workloadOf("web", web)]];
    const reply = (): string | undefined => (pods.areReady ? undefined : meanwhile);
    const service = scriptedService({
      scenario: {
        procfile: undefined,
        pods: { workloads: old, next: { workloads, secrets: [], ...next } },
      },
      workload: { limits },
      write: reply,
      read: reply,
    });
    const { pods } = scriptedPods(service.client, old, workloads, fates);
    return resultOf(
      service,
      new Deploy(
        Object.assign(service.client, {
          pods: state ? Object.create(pods, Object.getOwnPropertyDescriptors(state)) : pods,
        }),
        service.lives,
      ),
    );
  }

  test.each<[string, Rollout, string, RegExp]>([
    [
      "a rolling update without a failed request passes",
      { next: { rollback: true } },
      "passed passed passed",
      /writes kept; no request failed$/,
    ],
    [
      "a 500 while pods overlap fails",
      { meanwhile: "500 oops" },
      "failed",
      /^while old and new pods overlap/,
    ],
    [
      "a 500 under Recreate is only counted",
      { meanwhile: "500 oops", web: { strategy: { kind: "Recreate" } } },
      "passed passed",
      /; \d+ of \d+ requests failed/,
    ],
    [
      "refused requests are only counted",
      { meanwhile: "closed" },
      "passed passed",
      /; \d+ of \d+ requests failed/,
    ],
    [
      "refused requests beyond --require fail",
      { meanwhile: "closed", limits: { failuresMax: 1 } },
      "failed",
      /more than --require allows$/,
    ],
    ["a pod that crashes fails", { fates: { web: "hopeless" } }, "failed", /is not ready$/],
    [
      "a pod that fits no invented node leaves no verdict",
      { fates: { web: "pending" } },
      "unknown",
      /^no verdict$/,
    ],
  ])("%s", async (_, rollout, marks, text) => {
    const result = await roll(rollout);
    expect([result.marks, result.rows[0]?.text]).toEqual([marks, expect.stringMatching(text)]);
  });

  test("failed requests get their cause, in a pass and in a failure", async () => {
    const causes = { whyLost: () => undefined, whyFailed: () => ({ cause: "web is deaf" }) };
    const rollout = { meanwhile: "closed", old: { causes } };
    const because = /; \d+ requests failed because web is deaf$/;
    expect((await roll(rollout)).rows[0]?.text).toMatch(because);
    const { failures } = await roll({ ...rollout, limits: { failuresMax: 1 } });
    expect(failures[0]?.cause).toMatch(because);
  });

  test("an immutable field fails before any pod starts", async () => {
    const { outcome, failures } = await roll({ next: { refusals: ["the selector", "the claim"] } });
    expect(outcome).toBe("wrong");
    expect(failures).toMatchObject([
      {
        row: "new replaces old",
        what: "the selector",
        cause: "no pod was changed",
        evidence: ["the claim"],
      },
    ]);
  });

  test("a change that no drill follows is a gap", async () => {
    expect((await roll({ next: { gaps: ["the Ingress"] } })).gaps).toEqual(["the Ingress"]);
  });

  test("old pods that never get ready are unfit", async () => {
    const { outcome, detail } = await roll({ old: { areReady: false, isHopeless: true } });
    expect([outcome, detail]).toEqual(["unfit", expect.stringMatching(/^Even without faults/)]);
  });

  test("a changed Secret is a hint for any failure", async () => {
    const { failures } = await roll({ next: { secrets: ["db"] }, fates: { web: "hopeless" } });
    expect(failures[0]?.evidence).toEqual([expect.stringMatching(/^the Secret db has changed/)]);
  });
});

describe("the drills wait for an old version", () => {
  test.each([
    ["that starts after 20 s", 20, 20],
    ["that serves only 20 s after its start", 0, 20],
  ])("%s", async (_, startsAt, servesAt) => {
    const service: ReturnType<typeof scriptedService> = scriptedService({
      write: () => (service.run.at < servesAt * SECOND ? "closed" : undefined),
    });
    const problem = () => (service.run.at < startsAt * SECOND ? "a has not started" : null);
    const lives = Object.defineProperty(service.lives, "problem", { get: problem });
    expect((await resultOf(service, new Deploy(service.client, lives))).outcome).toBe("right");
  });

  test("unless that is hopeless", async () => {
    const service = scriptedService({
      lives: { problem: "a has ended", isHopeless: true },
      write: () => "closed",
    });
    expect((await resultOf(service, new Deploy(service.client, service.lives))).outcome).toBe(
      "unfit",
    );
    expect(service.run.at).toBeLessThan(PATIENCE);
  });
});

test.each([
  ["500 oops", { failures: [{ what: '"GET /report" gets "500 oops", but worked before' }] }],
  [
    "404 no",
    {
      failures: [],
      gaps: [],
      deploy: [
        { isWarning: true, text: '"GET /report" gets "404 no", but worked before' },
        { text: expect.stringMatching(/, 0 of 1 recorded read served$/) },
        {},
      ],
    },
  ],
  [
    "401 no",
    {
      warnings: [],
      gaps: [expect.stringMatching(/^the data of 1 recorded read was not compared/)],
    },
  ],
])("a recorded read gets %s from the new version", async (reply, expected) => {
  const service = scriptedService({ workload: { tests: "./smoke" } });
  const server = await listening(() => (service.state.stage === "first" ? "200 ok" : reply));
  const shell = scriptedCommand([callOf("GET /report", server)], async () => replyOf("200 ok"));
  const { client, run, lives } = service;
  // A real socket needs the event loop, so here each sleep takes one of its turns.
  async function sleep(time: number): Promise<void> {
    const end = run.at + time;
    await setImmediate();
    run.at = Math.max(run.at, end);
  }
  Object.assign(run, { shell });
  Object.assign(client, { sleep, servers: [server] });
  expect(flattened(await new Deploy(client, lives).run())).toMatchObject(expected);
});

test("a migration that begins after its server listens is killed too, but no older process is", async () => {
  const service: ReturnType<typeof scriptedService> = scriptedService({
    workload: { trial: DEPLOY.kills },
    start() {
      const { client } = service;
      execute(client, ["DELETE FROM jobs"], client.now);
      void client.sleep(5 * SECOND).then(() => execute(client, [ALTER], 5 * SECOND));
      return undefined;
    },
  });
  const { rows } = await resultOf(service, new Deploy(service.client, service.lives));
  expect(rows).toMatchObject([{ text: "it goes on after 1 kill" }]);
  expect(service.facts).toContainEqual(expect.objectContaining({ text: "a was killed" }));
  expect(execute(service.client, ["DROP TABLE notes"])).toBe(true);
});

test("an error of Orrery's own is no verdict of any kind", async () => {
  const start = (): never => {
    throw new TypeError("bug");
  };
  await expect(drill({ start })).rejects.toThrow(TypeError);
});
