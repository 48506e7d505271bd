import { describe, expect, test } from "vitest";
import { SECOND } from "../../../../core/kernel/index.js";
import { replyOf, scriptedClient } from "../../../client/testing/scripted.js";
import { Driver, type Execution, type Sent } from "./driver.js";
import { Judge } from "./judge.js";
import type { Kind } from "./kinds.js";
import type { Order, Serial, Usual } from "./learn.js";
import { Comparer, lookOf, type State } from "./views/index.js";
import type { Wire } from "./wire.js";

/** The reply of each view; null for a view that lacks its id. */
type Views = readonly (string | null)[];
/** What the views show after each order, and the twins that were confirmed if not all were. */
type Orders = Partial<Record<Order, readonly [Views, confirmed?: string]>>;

const shop = (orders: number, charges: number, status = "open"): Views => [
  `200 ${JSON.stringify({ orders, charges, status })}`,
];
const NONE = shop(0, 0);
const ONCE = shop(1, 1);
const TWICE = shop(2, 2);
const HALF = shop(0, 1);
const DECLINED = shop(1, 0, "declined");
const SHIPPED = shop(1, 1, "shipped");
const CLOSED = shop(1, 1, "closed");
const OK = "200 ok";
const ERROR = "500 oops";

const ADDING: Orders = { "": [NONE], A: [ONCE], AA: [TWICE] };
const IDEMPOTENT: Orders = { ...ADDING, AA: [ONCE] };
const REFUSING: Orders = { ...ADDING, AA: [ONCE, "A"] };

interface Script {
  /** What is usual for each step. */
  readonly steps?: readonly Orders[];
  readonly hasty?: Orders;
  readonly kind?: Omit<Kind, "points">;
  /** The replies to the first step, and to its rival. */
  readonly replies?: readonly string[];
  readonly shows: Views | ((seconds: number, execution: Execution) => Views);
  /** The reply to each request of the judge, and the views after it. The last entry repeats. */
  readonly later?: readonly (readonly [reply: string | null, Views])[];
  readonly areChosen?: boolean;
  readonly hasSoughtId?: boolean;
}

const sentOf = (text: string): Sent => ({ ...replyOf(text), isConfirmed: text.startsWith("2") });

const stateOf = (views: Views): State => ({
  before: [],
  after: views.map((text) => (text === null ? null : lookOf("GET /", replyOf(text), 1))),
});

function serialsIn(orders: Orders): Map<Order, Serial> {
  return new Map(
    Object.entries(orders).map(([order, [views, confirmed = [...order].sort().join("")]]) => [
      order as Order,
      { state: stateOf(views), confirmed },
    ]),
  );
}

function scriptedJudge(script: Script) {
  const {
    steps = [ADDING],
    hasty = {},
    later = [],
    areChosen = true,
    hasSoughtId = false,
  } = script;
  const { client, finish } = scriptedClient();
  const replies = (script.replies ?? [OK]).map(sentOf);
  const execution = { number: 1, replies, foundIds: new Map(), before: [], hasSoughtId };
  const requests = {
    steps: ["POST /pay", "POST /ship", "POST /close"],
    views: [],
    ignore: [],
    uncompared: [],
    areChosen,
  };
  const sentSteps: number[] = [];
  let { shows } = script;
  const driver = new Driver(client, {} as Wire, requests);
  driver.begin = async () => execution;
  driver.look = async (of) =>
    stateOf(typeof shows === "function" ? shows(client.now / SECOND, of) : shows);
  driver.send = async (_, step) => {
    const next = later[sentSteps.length] ?? later.at(-1);
    if (next === undefined) throw new Error("the script expects no request");
    const [reply, views] = next;
    sentSteps.push(step);
    shows = views;
    return reply === null ? null : sentOf(reply);
  };
  const usuals = steps.map(
    (orders): Usual => ({
      points: [],
      viewPoints: [],
      isLate: false,
      serials: serialsIn(orders),
      hastySerials: serialsIn(hasty),
    }),
  );
  const judge = new Judge(driver, { comparer: new Comparer(), usuals, watch: 12 * SECOND });
  return { judge, finish, sentSteps, strike: { execution, replies, cause: "a fault" } };
}

async function judged(script: Script) {
  const { judge, finish, sentSteps, strike } = scriptedJudge(script);
  const kind: Kind = { ...(script.kind ?? { fault: "reset" }), points: () => [] };
  const problem = await finish(judge.judge({ number: 1, step: 0, kind, point: null }, strike));
  const verdict =
    problem === null ? "right" : `${problem.isWarning ? "warning" : "wrong"}: ${problem.what}`;
  return { verdict, problem, sentSteps, skipped: [...judge.skipped] };
}

const verdictOf = async (script: Script) => (await judged(script)).verdict;

describe("a confirmed request", () => {
  const WRONG = 'wrong: "POST /pay" was confirmed, but';

  test.each<[string, Script["shows"], string]>([
    ["takes effect once", ONCE, "right"],
    ["must not take effect twice", TWICE, `${WRONG} took effect twice`],
    ["must not be lost", NONE, `${WRONG} shows no effect`],
    ["must not be half done", HALF, `${WRONG} has another result than usual`],
    ["must not charge twice for one order", shop(1, 2), `${WRONG} has another result than usual`],
    ["may fail if the application says so", DECLINED, "right"],
    ["may take two minutes to show", (seconds) => (seconds < 120 ? NONE : ONCE), "right"],
    [
      "must not take longer",
      (seconds) => (seconds < 121 ? NONE : ONCE),
      `${WRONG} shows no effect`,
    ],
  ])("%s", async (_, shows, verdict) => {
    expect(await verdictOf({ shows })).toBe(verdict);
  });

  test.each([
    [ERROR, true],
    ["silent", true],
    ["400 bad", false],
    ["404 none", false],
    ["200 {}", false],
  ])("whose view gets %j is an outage: %s", async (view, isOutage) => {
    expect((await judged({ shows: [view] })).problem).toMatchObject({ isOutage });
  });

  test("is no outage if only the usual state has a server error", async () => {
    const { problem } = await judged({ steps: [{ ...ADDING, A: [[ERROR]] }], shows: ONCE });
    expect(problem).toMatchObject({ isOutage: false });
  });
});

describe("a failed request", () => {
  const RETRY = "and a retry does not give the usual result";
  const WRONG = `wrong: "POST /pay" failed, ${RETRY}`;

  test.each<[string, Script, string, retries: number]>([
    ["that had all its effects is not retried", { shows: ONCE }, "right", 0],
    ["that the application has declined is not retried", { shows: DECLINED }, "right", 0],
    [
      "that had no effect is retried until it is confirmed",
      {
        shows: NONE,
        later: [
          [ERROR, NONE],
          ["409 busy", NONE],
          [OK, ONCE],
        ],
      },
      "right",
      3,
    ],
    [
      "is not retried after a retry without a reply",
      { shows: NONE, later: [["silent", ONCE]] },
      "right",
      1,
    ],
    [
      "may count beside its retry if two requests usually do",
      { shows: NONE, later: [[OK, TWICE]] },
      "right",
      1,
    ],
    [
      "must not count beside its retry if it is idempotent",
      { steps: [IDEMPOTENT], shows: NONE, later: [[OK, TWICE]] },
      WRONG,
      1,
    ],
    ["must take effect at its retry", { shows: NONE, later: [[OK, NONE]] }, WRONG, 1],
    ["must not be refused for good", { shows: NONE, later: [["409 locked", NONE]] }, WRONG, 9],
    [
      "must not charge again at its retry",
      { shows: HALF, later: [[OK, shop(1, 2)]] },
      `wrong: "POST /pay" failed and was left half done, ${RETRY}`,
      1,
    ],
    [
      "must not take effect twice by itself",
      { shows: TWICE, later: [[OK, shop(3, 3)]] },
      `wrong: "POST /pay" failed and was left half done, ${RETRY}`,
      1,
    ],
    [
      "that only a retry completes gets a warning",
      { shows: HALF, later: [[OK, ONCE]] },
      'warning: "POST /pay" stays half done unless its client retries',
      1,
    ],
    [
      "whose id is unknown may be refused at its retry",
      { shows: [null], later: [["409 exists", [null]]] },
      "right",
      1,
    ],
    [
      "gets a minute to finish after a timeout",
      { replies: ["silent"], shows: (seconds) => (seconds < 60 ? NONE : ONCE) },
      "right",
      0,
    ],
    [
      "gets no such time after an error",
      { shows: (seconds) => (seconds < 1 ? NONE : ONCE), later: [[OK, ONCE]] },
      "right",
      1,
    ],
  ])("%s", async (_, script, verdict, retries) => {
    expect(await judged({ replies: [ERROR], ...script })).toMatchObject({
      verdict,
      sentSteps: Array(retries).fill(0),
    });
  });

  test("whose retry repairs a broken view is no outage", async () => {
    const { problem } = await judged({ replies: [ERROR], shows: [ERROR], later: [[OK, ONCE]] });
    expect(problem).toMatchObject({ isWarning: true, isOutage: false });
  });

  test("is retried once more to see whether it has healed", async () => {
    const later = [...Array(9).fill(["409 locked", NONE]), [OK, ONCE]];
    const { problem } = await judged({ replies: [ERROR], shows: NONE, later });
    expect(await problem?.hasHealed?.()).toBe(true);
  });

  test.each([
    ["counts as skipped", NONE, false, [[1, 1]]],
    ["does not count if its id was sought", NONE, true, []],
    ["does not count if a list shows that nothing was made", ONCE, false, []],
  ])("leaves a view unread, which %s", async (_, list, hasSoughtId, skipped) => {
    const shows = [...NONE, null];
    const once = [...list, ...ONCE];
    const steps: Orders[] = [{ "": [shows], A: [once] }];
    expect(
      await judged({ steps, replies: [ERROR], shows, later: [[OK, once]], hasSoughtId }),
    ).toMatchObject({ verdict: "right", skipped });
  });
});

describe("the later steps", () => {
  const rest: Orders[] = [{ A: [SHIPPED] }, { A: [CLOSED] }];
  const wrongAt = (path: string) =>
    `wrong: after a fault in "POST /pay", "POST ${path}" has another result than usual`;

  test.each<[string, Script, unknown, sentSteps: number[]]>([
    [
      "are all sent",
      {
        shows: ONCE,
        later: [
          [OK, SHIPPED],
          [OK, CLOSED],
        ],
      },
      "right",
      [1, 2],
    ],
    ["show damage in the next step", { shows: ONCE, later: [[OK, ONCE]] }, wrongAt("/ship"), [1]],
    [
      "show damage in the last step",
      { shows: ONCE, later: [[OK, SHIPPED]] },
      wrongAt("/close"),
      [1, 2],
    ],
    [
      "follow a failed request that took effect",
      { replies: [ERROR], shows: ONCE, later: [[OK, ONCE]] },
      wrongAt("/ship"),
      [1],
    ],
    [
      "follow a retry",
      { replies: [ERROR], shows: NONE, later: [[OK, ONCE]] },
      wrongAt("/ship"),
      [0, 1],
    ],
    [
      "outweigh a warning",
      { replies: [ERROR], shows: HALF, later: [[OK, ONCE]] },
      wrongAt("/ship"),
      [0, 1],
    ],
    ["end at a step that lacks its id", { shows: ONCE, later: [[null, ONCE]] }, "right", [1]],
    ["do not follow a wrong state", { shows: NONE }, expect.stringMatching(/no effect/), []],
    ["do not follow a declined request", { shows: DECLINED }, "right", []],
    [
      "do not follow a retry that counted too",
      { replies: [ERROR], shows: NONE, later: [[OK, TWICE]] },
      "right",
      [0],
    ],
    [
      "do not follow the retry of a step that no view shows",
      {
        steps: [{ "": [NONE], A: [NONE] }, ...rest],
        replies: [ERROR],
        shows: NONE,
        later: [[OK, NONE]],
      },
      "right",
      [0],
    ],
  ])("%s", async (_, script, verdict, sentSteps) => {
    expect(await judged({ steps: [ADDING, ...rest], ...script })).toMatchObject({
      verdict,
      sentSteps,
    });
  });
});

describe("two overlapping requests", () => {
  const RIGHT = /^right$/;
  const NO_ORDER = /^wrong: .*no order of them gives$/;

  test.each<[string, Orders, string[], Views, RegExp]>([
    ["both count", ADDING, [OK, OK], TWICE, RIGHT],
    ["must not lose an update", ADDING, [OK, OK], ONCE, NO_ORDER],
    ["count once if they are idempotent", IDEMPOTENT, [OK, OK], ONCE, RIGHT],
    ["must not count twice if they are idempotent", IDEMPOTENT, [OK, OK], TWICE, NO_ORDER],
    ["may count once if one has failed", ADDING, [OK, ERROR], ONCE, RIGHT],
    ["may count twice if one has failed", ADDING, [ERROR, OK], TWICE, RIGHT],
    [
      "must count if the first is confirmed",
      ADDING,
      [OK, "silent"],
      NONE,
      /^wrong: .* got 200 and no reply,/,
    ],
    [
      "must count if the second is confirmed",
      ADDING,
      [ERROR, OK],
      NONE,
      /^wrong: .* got 500 and 200,/,
    ],
    ["need not count if both have failed", ADDING, [ERROR, ERROR], NONE, RIGHT],
    ["may be declined by the application", ADDING, [OK, OK], DECLINED, RIGHT],
    [
      "must not both pass a check of uniqueness",
      REFUSING,
      [OK, OK],
      TWICE,
      /^wrong: .*both confirmed/,
    ],
    [
      "get a warning if both pass it with one effect",
      REFUSING,
      [OK, OK],
      ONCE,
      /^warning: .*both confirmed/,
    ],
  ])("that are equal %s", async (_, orders, replies, shows, verdict) => {
    expect(await verdictOf({ kind: { rival: "repeat" }, steps: [orders], replies, shows })).toMatch(
      verdict,
    );
  });

  const list = (names: string): Views => [`200 ${names}`];
  const APPENDING: Orders = {
    "": [NONE],
    A: [list("ann")],
    B: [list("bob")],
    AB: [list("ann bob")],
    BA: [list("bob ann")],
  };
  const ONE_SEAT: Orders = { ...APPENDING, AB: [list("ann"), "A"], BA: [list("bob"), "B"] };

  test.each<[string, Orders, string[], Views, RegExp]>([
    ["may end in their order", APPENDING, [OK, OK], list("ann bob"), RIGHT],
    ["may end in the other order", APPENDING, [OK, OK], list("bob ann"), RIGHT],
    ["must both count", APPENDING, [OK, OK], list("bob"), NO_ORDER],
    [
      "may keep only the first if the second has failed",
      APPENDING,
      [OK, ERROR],
      list("ann"),
      RIGHT,
    ],
    [
      "may keep only the second if the first has failed",
      APPENDING,
      [ERROR, OK],
      list("bob"),
      RIGHT,
    ],
    ["may keep nothing if both have failed", APPENDING, [ERROR, ERROR], NONE, RIGHT],
    ["must not keep only the one that has failed", APPENDING, [ERROR, OK], list("ann"), NO_ORDER],
    [
      "must not both get the only seat",
      ONE_SEAT,
      [OK, OK],
      list("ann"),
      /^wrong: .*both confirmed/,
    ],
  ])("that differ %s", async (_, orders, replies, shows, verdict) => {
    expect(await verdictOf({ kind: { rival: "twin" }, steps: [orders], replies, shows })).toMatch(
      verdict,
    );
  });

  test("may be merged by a queue that also merges them without a race", async () => {
    expect(
      await verdictOf({
        kind: { rival: "repeat" },
        hasty: { AA: [ONCE] },
        replies: [OK, OK],
        shows: ONCE,
      }),
    ).toBe("right");
  });

  test.each([
    ["repeat", RIGHT],
    ["twin", NO_ORDER],
  ] as const)("may swap their ids only if they are equal: %s", async (rival, verdict) => {
    const shows: Script["shows"] = (_, { replies }) =>
      replies[0]?.body === "second" ? TWICE : HALF;
    const steps: Orders[] = [{ AA: [TWICE], AB: [TWICE] }];
    expect(
      await verdictOf({ kind: { rival }, steps, replies: ["200 first", "200 second"], shows }),
    ).toMatch(verdict);
  });
});

test.each<[string, Partial<Script>, RegExp]>([
  ["a request that is dropped at SIGTERM gets a warning", {}, /^warning: .*dropped at SIGTERM/],
  ["a request that is served after SIGTERM gets none", { replies: [OK] }, /^right/],
  ["a request that the user has not chosen gets none", { areChosen: false }, /^right/],
  ["a request that is dropped at SIGKILL gets none", { kind: { fault: "SIGKILL" } }, /^right/],
  [
    "a wrong state after SIGTERM is more than a warning",
    { shows: NONE, later: [[OK, NONE]] },
    /^wrong/,
  ],
  [
    "after many resets, the state is not judged",
    { kind: { fault: "resets" }, shows: HALF },
    /^right/,
  ],
])("%s", async (_, script, verdict) => {
  expect(
    await verdictOf({ kind: { fault: "SIGTERM" }, replies: [ERROR], shows: ONCE, ...script }),
  ).toMatch(verdict);
});

describe("the service", () => {
  function recoveryAfter(...later: NonNullable<Script["later"]>) {
    const { judge, finish } = scriptedJudge({ shows: NONE, later });
    return finish(judge.judgeRecovery(0));
  }

  test("has recovered as soon as a new request has its usual result", async () => {
    expect(await recoveryAfter([ERROR, NONE], [OK, HALF], [OK, ONCE])).toBeNull();
  });

  test.each([
    [ERROR, "fails", true, ONCE],
    ["silent", "fails", true, NONE],
    ["409 sold out", "fails", false, NONE],
    [OK, "has another result than usual", false, NONE],
    [OK, "has another result than usual", false, TWICE],
  ])("has not recovered if a new request gets %j and %s", async (reply, how, isOutage, views) => {
    const what = `the service does not recover: a new "POST /pay" ${how}`;
    expect(await recoveryAfter([reply, views])).toMatchObject({ what, isOutage, isFinal: true });
  });
});
