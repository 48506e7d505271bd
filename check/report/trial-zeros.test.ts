import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";
import type { TrialsResult } from "../../sim/runs/index.js";
import { verdictOf } from "../../sim/runs/judges/judge.js";
import { type Scenario, withTrial } from "../../sim/scenario/index.js";
import { cluster } from "../cluster/index.js";
import { Tally } from "../search/phases/tally.js";
import { trialsSentence } from "./trials.js";
import { gapsIn } from "./untested.js";

const PROCFILE = fileURLToPath(new URL("../../samples/shop/Procfile", import.meta.url));
const STEPS = { steps: ["PUT /items/{key} 1"], views: ["GET /items/{key}"] };
const WRITE = { write: "PUT /items/{key} {value}", read: "GET /items/{key}" };
const ALL_RUN: TrialsResult = {
  trials: 7,
  missed: 0,
  unrepeated: 0,
  left: 0,
  statements: 2,
  fileCalls: 0,
  varying: [],
  gaps: [],
  failures: [],
  warnings: [],
};

const shop = (requests: object, options = {}): Scenario =>
  cluster(options)
    .procfile(PROCFILE)
    .workload({ ports: [5000], ...requests }).scenario;

async function untested(scenario: Scenario, result: Partial<TrialsResult> = {}): Promise<string> {
  const subject = { scenario };
  const trials = { subject, verdict: verdictOf(1, null), result: { ...ALL_RUN, ...result } };
  const row = { tally: new Tally(subject), findings: [], doubts: null, trials };
  const gaps = await gapsIn(row, { extent: "complete", howToAllow: (name) => `allow ${name}` });
  return gaps.untested.join("\n");
}

test.each([
  [{ left: 3 }, "3 of 10 trials were not run"],
  [{ start: { kills: 0, left: 1 } }, "the first start was not killed"],
  [{ start: { kills: 1, left: 2 } }, "2 further writes of the first start got no kill"],
])(
  "chosen trials that end with %j have no verdict, and a pass says what is left",
  async (result, text) => {
    expect(await untested(shop(STEPS), result)).toContain(text);
    expect(await untested(shop({ ...STEPS, ...WRITE }), result)).toContain(text);
    expect(await untested(shop(STEPS, { allow_untested: ["trials"] }), result)).toBe("");
    expect(await untested(shop(WRITE), result)).toBe("");
    expect(trialsSentence({ ...ALL_RUN, ...result })).toContain(text);
  },
);

test("a first start with more writes than a run ever kills keeps its verdict", async () => {
  expect(await untested(shop(STEPS), { start: { kills: 40, left: 2 } })).toBe("");
});

test.each([
  { plan: [{ at: "9s", for: "1s", kind: "crash", host: "shop" }] },
  { budget: { crash: { count: 1, for: "1s" } } },
])(
  "the faults %j beside steps alone leave no verdict, except for a single trial",
  async (faults) => {
    const scenario = shop(STEPS, { faults });
    expect(await untested(withTrial(scenario, "all"))).toMatch(/not injected.*allow faults$/);
    expect(await untested(withTrial(scenario, "7"))).toBe("");
    expect(await untested(withTrial(shop({ ...STEPS, ...WRITE }, { faults }), "all"))).toBe("");
  },
);
