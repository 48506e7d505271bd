import { describe, expect, onTestFinished, test, vi } from "vitest";
import { HOUR, MINUTE, SECOND } from "../../../../core/kernel/index.js";
import type { Lives } from "../../../client/lives.js";
import { flattened } from "../../../client/testing/results.js";
import { A, replyOf, scriptedClient } from "../../../client/testing/scripted.js";
import { StoreError } from "../stores/index.js";
import { NoVerdict } from "../trials/index.js";
import { runRoutes, tryRoutes } from "./run.js";
import { type Application, benchOf, type Handler, listOf } from "./testing/application.js";
import {
  addNote,
  atomicOrder,
  carelessNote,
  mendOrders,
  ORDERS,
  racyCount,
  racySignUp,
  splitOrder,
} from "./testing/handlers.js";

const NOTES = { "POST /notes": addNote, "GET /notes": listOf("notes") };
const SPLIT = { "POST /orders": splitOrder, "GET /orders": ORDERS };
const purpose = (fields: object) => ({ workload: { purpose: { kind: "trials", ...fields } } });
const usedUp: Handler = async (each) => (each.visit > 1 ? "403 used" : atomicOrder(each));

async function tried(application: Application) {
  const { bench, finish, counts } = benchOf(application);
  const result = flattened(await finish(tryRoutes(bench, [A])));
  return { ...result, counts, names: result.failures.map(({ trial }) => trial) };
}

test("a correct route passes two races and two resets, and is never killed", async () => {
  expect(await tried({ routes: NOTES })).toMatchObject({
    outcome: "right",
    trials: 4,
    missed: 0,
    unrepeated: 0,
    gaps: [],
    warnings: [],
    counts: { kills: 0 },
  });
  expect((await tried({ routes: NOTES })).routes).toEqual([
    { name: "POST /notes", position: 0, trials: 4, notes: [] },
  ]);
});

describe("a route fails", () => {
  const stock = { rows: { stock: ["5"] } };
  const cleansUp: Handler = async (each) => {
    await splitOrder(each).catch(async (error) => {
      await each.remove("orders");
      await each.remove("lines");
      throw error;
    });
  };
  const queues: Handler = async ({ insert, later }) => {
    await insert("orders");
    later(5, () => insert("lines"));
  };
  const retries: Handler = ({ insert }) => insert("notes").catch(() => insert("notes"));
  const raises: Handler = async ({ select, update }) =>
    (await select("stock"))[0]?.text === "5" && update("stock", "6");
  const appends: Handler = async ({ select, update }) =>
    update("stock", `${(await select("stock"))[0]?.text}0`);

  test.each<[string, Application, string, string, string]>([
    [
      "if a reset leaves it half done",
      { routes: SPLIT },
      "POST /orders: half-done",
      "failed and was left half done, and a retry does not give the usual result",
      'web lost its connection after db had executed "INSERT orders"',
    ],
    [
      "if only a kill leaves it half done",
      { routes: { ...SPLIT, "POST /orders": cleansUp } },
      "POST /orders: half-done",
      "failed and was left half done, and a retry does not give the usual result",
      'web was killed after db had executed "INSERT orders"',
    ],
    [
      "if it loses an update",
      { ...stock, routes: { "POST /stock": racyCount, "GET /stock": listOf("stock") } },
      "POST /stock: race",
      "and the same request got 200 and 200, with a result that no order of them gives",
      'web was delayed before "UPDATE stock" reached db, while the same request overtook it',
    ],
    [
      "if two requests pass one check, even without a read",
      { routes: { "POST /notes": racySignUp } },
      "POST /notes: race",
      "and the same request were both confirmed, although the second is refused if it comes after the first",
      'web was delayed before "INSERT notes" reached db, while the same request overtook it',
    ],
    [
      "if it undoes the next write",
      {
        ...stock,
        routes: { "PUT /stock": raises, "POST /stock": appends, "GET /stock": listOf("stock") },
        workload: { trial: "PUT /stock" },
      },
      "PUT /stock: race",
      "and POST /stock got 200 and 200, with a result that no order of them gives",
      'web was delayed before "UPDATE stock" reached db, while POST /stock overtook it',
    ],
    [
      "if it confirms without an effect",
      { routes: { ...NOTES, "POST /notes": carelessNote } },
      "POST /notes: wrong-effect",
      "was confirmed, but has no effect",
      'web lost its connection before "INSERT notes" reached db',
    ],
    [
      "if it repeats a statement that has worked",
      { routes: { ...NOTES, "POST /notes": retries } },
      "POST /notes: wrong-effect",
      "was confirmed, but took effect twice",
      'web lost its connection after db had executed "INSERT notes"',
    ],
    [
      "if its worker drops the job",
      {
        routes: { ...SPLIT, "POST /orders": queues },
        workload: { trial: "POST /orders: wrong-effect" },
      },
      "POST /orders: wrong-effect",
      "was confirmed, but has another result than usual",
      'web lost its connection before "INSERT lines" reached db',
    ],
  ])("%s", async (_, application, trial, what, cause) => {
    const route = trial.split(":")[0];
    const { outcome, failures, routes } = await tried(application);
    expect(outcome).toBe("wrong");
    expect(failures).toMatchObject([{ trial, route, what: `${route} ${what}`, cause }]);
    expect(routes?.[0]?.untested).toBeUndefined();
  });

  test("with the reads and the rows that show it, and the story of the fault", async () => {
    const [failure] = (await tried({ routes: SPLIT })).failures;
    expect(failure?.evidence[0]).toContain("GET /orders got");
    expect(failure?.evidence.at(-1)).toBe("unusual: a new row in orders (id=*, text='a')");
    expect(failure?.rows.map(({ text }) => text)).toEqual([
      "! web lost its connection before the reply arrived",
    ]);
  });
});

describe("a difference", () => {
  test("that no read shows is only a note", async () => {
    const { outcome, routes } = await tried({ routes: { "POST /notes": carelessNote } });
    expect([outcome, routes]).toMatchObject([
      "right",
      [{ isUnseen: true, notes: ["was confirmed, but has no effect"] }],
    ]);
  });

  test("that does not repeat is no finding", async () => {
    let faults = 0;
    const once: Handler = ({ insert }) =>
      insert("notes").catch((error) => faults++ === 0 || Promise.reject(error));
    expect(await tried({ routes: { ...NOTES, "POST /notes": once } })).toMatchObject({
      outcome: "right",
      unrepeated: 1,
      routes: [{ gaps: ["a finding (wrong-effect) did not repeat"] }],
    });
  });

  test("that heals within seconds is only a note", async () => {
    const { outcome, routes, warnings } = await tried({ routes: SPLIT, timer: [30, mendOrders] });
    expect([outcome, warnings]).toEqual(["right", []]);
    expect(routes?.[0]?.notes).toEqual([expect.stringMatching(/, for some seconds$/)]);
  });

  test("that heals within 15 minutes is a warning", async () => {
    const { outcome, warnings } = await tried({ routes: SPLIT, timer: [600, mendOrders] });
    expect(outcome).toBe("right");
    expect(warnings).toMatchObject([
      { trial: "POST /orders: half-done", what: expect.stringMatching(/, for up to 8 min /) },
    ]);
  });

  test("that a job hides from the reads is a warning", async () => {
    const hide: Handler = async (each) => {
      await each.remove("orders");
      await each.insert("orders", "hidden");
      await each.insert("orders");
    };
    const shown: Handler = async ({ select }) => {
      const orders = (await select("orders")).filter(({ text }) => text !== "hidden");
      return `200 ${JSON.stringify({ orders, lines: await select("lines") })}`;
    };
    const { outcome, warnings } = await tried({
      routes: { ...SPLIT, "GET /orders": shown },
      timer: [600, hide],
    });
    expect([outcome, warnings.length]).toEqual(["right", 1]);
  });

  test("that a job changes without mending it fails", async () => {
    const { failures } = await tried({
      routes: SPLIT,
      timer: [600, ({ insert }) => insert("orders")],
    });
    expect(failures).toHaveLength(1);
  });

  test("that heals later fails, unless keys expire", async () => {
    const application = { routes: SPLIT, timer: [1800, mendOrders] } as const;
    const [failure] = (await tried(application)).failures;
    expect(Math.floor((failure?.lasted ?? 0) / MINUTE)).toBe(15);
    const { bench, finish, run } = benchOf(application);
    void bench.client.sleep(MINUTE / 2).then(() => Object.assign(bench.wire, { mayExpire: true }));
    expect(flattened(await finish(tryRoutes(bench, [A]))).warnings).toHaveLength(1);
    expect(run.at).toBeLessThan(HOUR);
  });

  test("is not awaited in a run that skips healing", async () => {
    const { failures } = await tried({
      routes: SPLIT,
      timer: [600, mendOrders],
      ...purpose({ skipsHealing: true }),
    });
    expect(failures.map(({ lasted }) => lasted)).toEqual([undefined]);
  });

  test.each<[string, Partial<Application>, boolean]>([
    ["is not awaited after a wait in which the servers were silent", {}, false],
    [
      "is awaited again if the servers have a job",
      { timer: [60, ({ select }) => select("jobs")] },
      true,
    ],
    ["is awaited again if statements cannot be seen", { stores: { hasFiles: true } }, true],
  ])("%s", async (_, more, waits) => {
    const { failures } = await tried({
      routes: { ...SPLIT, ...NOTES, "POST /notes": carelessNote },
      ...more,
    });
    expect(failures.map(({ lasted }) => lasted !== undefined)).toEqual([true, waits]);
  });
});

describe("a route is named as not tested", () => {
  const drifts: Handler = async (each) => each.insert(each.visit > 8 ? "lines" : "orders");
  const expires: Handler = async (each) => (each.visit > 6 ? "401 expired" : atomicOrder(each));

  test.each<[string, Application["routes"], RegExp]>([
    [
      "if it was only refused",
      { "POST /orders": async () => "403 no" },
      /^it was refused with "403 no"$/,
    ],
    ["if its reply stays open", { "GET /events": async () => {} }, /^its reply stays open$/],
    [
      "if it cannot be repeated",
      { "POST /orders": usedUp },
      /^it got "403 used" after its rows were put back/,
    ],
    [
      "if its login expires during the trials",
      { "POST /orders": expires },
      /^it no longer has its usual effect after 4 trials, and got "401 expired"$/,
    ],
    [
      "if its effect drifts during the trials, whatever those have found",
      { "POST /orders": drifts, "GET /orders": ORDERS },
      /^it no longer has its usual effect/,
    ],
    [
      "if most trials miss their statement",
      {
        "POST /orders": (each) =>
          each.visit > 6 ? each.insert(["lines", "orders"]) : atomicOrder(each),
      },
      /^it does not repeat its statements$/,
    ],
  ])("%s", async (_, routes, untested) => {
    const result = await tried({ routes: { ...routes, ...NOTES } });
    expect(result.outcome).toBe("right");
    expect(result.routes?.map((route) => route.untested)).toEqual([
      expect.stringMatching(untested),
      undefined,
    ]);
  });

  test("if the time runs out", async () => {
    const { routes } = await tried({ routes: NOTES, ...purpose({ deadlineMs: 0 }) });
    expect(routes).toMatchObject([{ untested: "the time ran out", isLeft: true, trials: 0 }]);
  });
});

test("a trial that misses its statement is tried once more, and does not count if it misses again", async () => {
  const missing = (visits: number[]): Application => ({
    routes: {
      "POST /orders": (each) =>
        visits.includes(each.visit) ? each.insert(["lines", "orders"]) : atomicOrder(each),
    },
  });
  expect(await tried(missing([7]))).toMatchObject({ trials: 4, missed: 0 });
  expect(await tried(missing([7, 8]))).toMatchObject({
    outcome: "right",
    trials: 4,
    missed: 1,
    routes: [{ trials: 3 }],
  });
});

test("a pool that hands out a broken connection after the trials gets a second try", async () => {
  const stale: Handler = async (each) => (each.visit === 13 ? "500 stale" : addNote(each));
  expect(await tried({ routes: { "POST /notes": stale } })).toMatchObject({
    outcome: "right",
    counts: { recoveries: 1 },
  });
});

test("a state that a reset has left is not tried again with a kill", async () => {
  expect(await tried({ routes: { "POST /orders": splitOrder } })).toMatchObject({
    outcome: "right",
    trials: 7,
    counts: { kills: 0 },
  });
});

test("with an SQLite that shows no statements, the server is killed between commits, and races are left out", async () => {
  const commits: Handler = async ({ insert, touch }) => {
    await insert("notes");
    for (let i = 0; i < 9; i++) await touch("unlink app.db-journal", { kind: "file call" });
  };
  expect(
    await tried({ routes: { "POST /notes": commits }, stores: { hasFiles: true } }),
  ).toMatchObject({
    counts: { kills: 6 },
    routes: [
      {
        gaps: [
          expect.stringMatching(/^races were not tested, because web has SQLite without/),
          "it was killed after only 6 of its 8 commits",
        ],
      },
    ],
    hasUnseenStatements: true,
  });
});

describe("the check has no verdict", () => {
  test("if no route could be tried", async () => {
    const { outcome, detail } = await tried({ routes: { "POST /orders": usedUp } });
    expect([outcome, detail]).toEqual([
      "unknown",
      expect.stringMatching(/^no route could be tried: POST \/orders was not, because it got/),
    ]);
  });

  const breaking =
    (error: Error): Handler =>
    async (each) =>
      each.visit > 1 ? Promise.reject(error) : addNote(each);

  test.each([new StoreError("db is locked"), new NoVerdict("web has not come back")])(
    "after %s, unless an earlier route has failed",
    async (error) => {
      const routes = { "POST /notes": breaking(error) };
      const untested = error.message;
      expect(await tried({ routes: { ...routes, ...SPLIT } })).toMatchObject({
        outcome: "unknown",
        detail: untested,
        routes: [{ untested }, { untested }],
      });
      expect((await tried({ routes: { ...SPLIT, ...routes } })).outcome).toBe("wrong");
    },
  );

  test("but crashes, after an error of Orrery's own", async () => {
    await expect(
      tried({ routes: { "POST /notes": breaking(new TypeError("bug")) } }),
    ).rejects.toThrow(TypeError);
  });

  test.each<[string, Application, RegExp]>([
    [
      "without a database",
      { routes: NOTES, stores: { isEmpty: true } },
      /^no rows could be put back/,
    ],
    [
      "if the database refuses Orrery",
      { routes: NOTES, stores: { isEmpty: true, refusals: new Map([["db", "denied"]]) } },
      /^db cannot be rewound \(denied\)/,
    ],
    [
      "if the command sends nothing",
      { routes: {} },
      /^the command of --tests has sent no request to localhost:80$/,
    ],
    [
      "if the command fails before its first request",
      { routes: {}, code: 2 },
      /localhost:80, and has ended with status 2$/,
    ],
    [
      "if no request changes a row",
      { routes: { "POST /login": async () => {} } },
      /^no request has changed a row$/,
    ],
    [
      "if the chosen route is not recorded",
      { routes: NOTES, workload: { trial: "POST /tags" } },
      /^no request POST \/tags has changed a row$/,
    ],
  ])("%s", async (_, application, message) => {
    const error = await tried(application).catch((each) => each);
    expect(error).toBeInstanceOf(NoVerdict);
    expect(error.message).toMatch(message);
  });
});

test("the requests of a command that fails are tried, with a gap", async () => {
  const result = await tried({ routes: { ...NOTES, "POST /login": async () => {} }, code: 1 });
  expect(result).toMatchObject({
    outcome: "right",
    gaps: ["the command of --tests has ended with status 1"],
    rowless: ["POST /login"],
    routes: [{ name: "POST /notes" }],
  });
});

test.each([
  ["routes", ["POST /orders: half-done", "POST /notes: wrong-effect"]],
  ["POST /notes", ["POST /notes: wrong-effect"]],
  ["POST /orders: half-done", ["POST /orders: half-done"]],
  ["POST /orders: wrong-effect", []],
])("--trial %j finds %j", async (trial, names) => {
  const routes = { ...SPLIT, ...NOTES, "POST /notes": carelessNote };
  expect((await tried({ routes, workload: { trial } })).names).toEqual(names);
});

test("a worker tries only its share, and leaves it to the check whether any route was tried", async () => {
  const result = await tried({
    routes: { ...NOTES, "POST /orders": usedUp },
    ...purpose({ share: { index: 1, count: 2 } }),
  });
  expect(result).toMatchObject({
    outcome: "right",
    routes: [{ name: "POST /orders", position: 1 }],
  });
});

describe("before any route is tried", () => {
  /** @param from - the second at which the server begins to listen */
  function started(reply: string, fields: object = {}, from = 0) {
    const { client, finish } = scriptedClient({ scenario: { procfile: { services: [] } } });
    Object.assign(client, {
      send: async () => replyOf(client.now < from * SECOND ? "closed" : reply),
    });
    Object.assign(client.network, { outerPorts: [A] });
    const lives: Lives = Object({
      problem: null,
      refusal: "",
      vainPorts: [],
      evidence: [],
      evidenceOfCause: [],
      ...fields,
    });
    return finish(runRoutes(client, lives)).then(flattened);
  }

  test("a server has a minute to listen", async () => {
    expect((await started("200 ok", {}, 55)).outcome).toBe("unknown");
    expect((await started("200 ok", {}, 65)).outcome).toBe("unfit");
  });

  test.each([
    [
      "a closed port is unfit",
      "closed",
      {},
      "unfit",
      /^Even without faults, no server replies in HTTP on port 80/,
    ],
    [
      "a proxy without its server is unfit",
      "502 bad gateway",
      {},
      "unfit",
      /no server replies in HTTP/,
    ],
    [
      "a server that has ended is unfit",
      "200 ok",
      { problem: "web has ended" },
      "unfit",
      /^Even without faults, web has ended\.$/,
    ],
    [
      "a server without a database leaves no verdict",
      "404 no",
      {},
      "unknown",
      /^no rows could be put back/,
    ],
    [
      "a server that has become hopeless meanwhile is unfit",
      "200 ok",
      { isHopeless: true },
      "unfit",
      /^Even without faults, no rows/,
    ],
  ])("%s", async (_, reply, lives, outcome, detail) => {
    expect(await started(reply, lives)).toMatchObject({
      outcome,
      detail: expect.stringMatching(detail),
    });
  });
});

test("each route gets its first request before any gets a second", async () => {
  const seen: string[] = [];
  const noting: Handler = ({ call, insert }) => {
    seen.push(`${call.url} ${call.body}`);
    return insert(`${call.body}`);
  };
  const recording = ["POST /a notes", "POST /a lines", "POST /b orders", "POST /b stock"];
  await tried({ routes: { "POST /a": noting, "POST /b": noting }, recording });
  expect([...new Set(seen.slice(recording.length))]).toEqual([
    "/a notes",
    "/b orders",
    "/a lines",
    "/b stock",
  ]);
});

test.each([
  ["no request is repeated after the deadline", 1, 1],
  ["no trial begins after the deadline", 2, 6],
])("%s", async (_, lateAt, visits) => {
  vi.setSystemTime(0);
  onTestFinished(() => void vi.useRealTimers());
  let count = 0;
  const slow: Handler = (each) => {
    if (++count === lateAt) vi.setSystemTime(2000);
    return addNote(each);
  };
  const { routes } = await tried({
    routes: { "POST /notes": slow },
    ...purpose({ deadlineMs: 1000 }),
  });
  expect([routes?.[0]?.isLeft, count]).toEqual([true, visits]);
});

test("a route with a finding is not called untested if the time then runs out", async () => {
  vi.setSystemTime(0);
  onTestFinished(() => void vi.useRealTimers());
  const timer = [40, async () => vi.setSystemTime(2000)] as const;
  const { names, routes } = await tried({
    routes: { "POST /notes": racySignUp },
    timer,
    ...purpose({ deadlineMs: 1000 }),
  });
  expect([names, routes?.[0]?.untested]).toEqual([["POST /notes: race"], undefined]);
});

test("a chosen kind of finding gets only its own trials", async () => {
  expect(await tried({ routes: NOTES, workload: { trial: "POST /notes: race" } })).toMatchObject({
    trials: 2,
    counts: { recoveries: 0 },
  });
});

test("a read without statements judges a route only if SQLite hides them", async () => {
  for (const hasFiles of [true, false]) {
    let reads = 0;
    await tried({
      routes: { "POST /notes": addNote, "GET /notes": async () => reads++ },
      stores: { hasFiles },
    });
    expect(reads > 1).toBe(hasFiles);
  }
});

test("a worker that retries a failed job gets the time for that", async () => {
  const queues: Handler = async ({ insert, later, select }) => {
    await insert("orders");
    const mend = async () => (await select("lines")).length === 0 && insert("lines");
    later(5, () => insert("lines").catch(() => later(15, mend)));
  };
  const { routes } = await tried({
    routes: { "POST /orders": queues },
    workload: { trial: "POST /orders: wrong-effect" },
  });
  expect(routes).toEqual([
    { name: "POST /orders", position: 0, trials: 4, notes: [], isUnseen: true },
  ]);
});

test("two requests at the same moment are judged only after their workers", async () => {
  const queues: Handler = async ({ insert, later }) => {
    await insert("orders");
    later(5, () => insert("lines"));
  };
  expect(
    await tried({ routes: { "POST /orders": queues }, workload: { trial: "POST /orders: race" } }),
  ).toMatchObject({ outcome: "right", routes: [{ notes: [] }] });
});

test("a race tells which statement was delayed, and its rows stand beside the nearest order", async () => {
  const { failures } = await tried({
    routes: { "POST /stock": racyCount, "GET /stock": listOf("stock") },
    rows: { stock: ["5"] },
  });
  expect(failures[0]?.rows.map(({ text }) => text)).toEqual(['! "UPDATE stock" is delayed']);
  expect(failures[0]?.evidence.at(-1)).toBe("missing: a new row in stock (id=1, text='7')");
});

test("a database that is locked while a finding may heal has not healed", async () => {
  const { bench, finish, run } = benchOf({ routes: SPLIT });
  const { read } = bench.stores;
  bench.stores.read = () =>
    run.at > 5 * MINUTE ? Promise.reject(new StoreError("locked")) : read();
  expect(flattened(await finish(tryRoutes(bench, [A]))).outcome).toBe("wrong");
});

test("a finding that has not had its time to heal is a gap in the row for an interruption", async () => {
  const channel = new BroadcastChannel("routes of a test");
  onTestFinished(() => channel.close());
  const messages: unknown[] = [];
  channel.onmessage = (event) => messages.push((event as MessageEvent).data);
  await tried({ routes: SPLIT, ...purpose({ progressChannel: channel.name }) });
  await expect
    .poll(() => messages)
    .toMatchObject([
      [{ hasEnded: false, row: { untested: "the check was interrupted" } }],
      [
        {
          hasEnded: true,
          found: ["half-done"],
          row: { gaps: [expect.stringMatching(/whether that heals/)] },
        },
      ],
    ]);
});
