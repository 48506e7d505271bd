import { expect, test } from "vitest";
import { MINUTE } from "../../../../core/kernel/index.js";
import { pointOf } from "../../../client/testing/points.js";
import { replyOf, scriptedClient } from "../../../client/testing/scripted.js";
import { Driver } from "./driver.js";
import type { Problem } from "./judge.js";
import type { Fault } from "./kinds.js";
import type { Usual } from "./learn.js";
import { Series } from "./series.js";
import { Comparer, lookOf, type State } from "./views/index.js";
import type { Wire } from "./wire.js";

const WRONG: Problem = { what: "wrong" };
const WARNING: Problem = { ...WRONG, isWarning: true };
const OUTAGE: Problem = { ...WRONG, isOutage: true };

const stateOf = (copies: number): State => ({
  before: [],
  after: [lookOf("GET /", replyOf(`200 ${"vq000101\n".repeat(copies)}`), 1)],
});

/** Runs one trial of a step with late work. `problems` has the judge's result for each attempt. */
async function seriesAfter({
  problems = [WRONG, WRONG] as readonly Problem[],
  recovery = null as Problem | null,
  fault = "reset" as Fault,
  healsAfterMinutes = Infinity,
  laterCopies = 1,
  isAlone = false,
  areChosen = true,
  mayExpire = false,
  skipsHealing = false,
  reachesPoint = true,
}) {
  const { client, finish } = scriptedClient({
    workload: { purpose: { kind: "trials", skipsHealing } },
  });
  const wire = { trace: () => {}, statementCount: 0, mayExpire } as unknown as Wire;
  const point = pointOf("reply", "COMMIT", {
    caller: { host: "web", run: { schedule: () => {} } },
  });
  const driver = new Driver(client, wire, {
    steps: ["POST /"],
    views: [],
    ignore: [],
    uncompared: [],
    areChosen,
  });
  driver.begin = async () => driver.newExecution();
  driver.look = async () => stateOf(client.now < MINUTE ? 1 : laterCopies);
  driver.send = async () => {
    if (reachesPoint) wire.onPoint?.(point);
    return { ...replyOf("200 ok"), isConfirmed: true };
  };
  const serials = new Map([
    ["", { state: stateOf(0), confirmed: "" }],
    ["A", { state: stateOf(1), confirmed: "A" }],
  ] as const);
  const usual: Usual = {
    points: [],
    viewPoints: [],
    isLate: true,
    serials,
    hastySerials: new Map(),
  };
  const series = new Series(driver, { comparer: new Comparer(), usuals: [usual], watch: 0 });
  const hasHealed = async () => client.now >= healsAfterMinutes * MINUTE;
  const left = problems.map((problem) => ({ ...problem, hasHealed }));
  series.judge.judge = async () => left.shift() ?? null;
  series.judge.judgeRecovery = async () => recovery;
  await finish(
    series.run({ number: 1, step: 0, kind: { fault, points: () => [] }, point }, isAlone),
  );
  await finish(series.lookAgain());
  return series;
}

test.each<[string, Parameters<typeof seriesAfter>[0], object]>([
  ["a right trial leaves nothing", { problems: [] }, {}],
  ["a trial that misses its point is not judged", { reachesPoint: false }, { missed: 1 }],
  ["a problem that repeats is a failure", {}, { failures: 1 }],
  ["a problem that does not repeat is only counted", { problems: [WRONG] }, { unrepeated: 1 }],
  [
    "a problem that repeats as a warning is only counted",
    { problems: [WRONG, WARNING] },
    { unrepeated: 1 },
  ],
  ["a single trial need not repeat", { problems: [WRONG], isAlone: true }, { failures: 1 }],
  ["a warning need not repeat", { problems: [WARNING] }, { warnings: 1 }],
  ["a view that nobody has chosen fails as well", { areChosen: false }, { failures: 1 }],
  [
    "an outage fails with any view, even if it heals",
    { problems: [OUTAGE, OUTAGE], areChosen: false, healsAfterMinutes: 1 },
    { failures: 1 },
  ],
  ["a state that heals in 15 minutes is a warning", { healsAfterMinutes: 15 }, { warnings: 1 }],
  ["a state that heals later is a failure", { healsAfterMinutes: 16 }, { failures: 1 }],
  ["a cache gets an hour", { healsAfterMinutes: 60, mayExpire: true }, { warnings: 1 }],
  ["a cache gets no more", { healsAfterMinutes: 61, mayExpire: true }, { failures: 1 }],
  [
    "a wait for a reply gets no time to heal",
    { healsAfterMinutes: 1, fault: "silence" },
    { failures: 1 },
  ],
  [
    "a refusal of a request that nobody has chosen is a warning",
    { areChosen: false, problems: [], recovery: { ...WRONG, isFinal: true, isRefusal: true } },
    { warnings: 1, isBroken: true },
  ],
  [
    "a run may skip the time to heal",
    { healsAfterMinutes: 1, skipsHealing: true },
    { failures: 1 },
  ],
  [
    "a service that does not recover ends the series",
    { problems: [], recovery: { ...WRONG, isFinal: true } },
    { failures: 1, isBroken: true },
  ],
  [
    "a recovery that is only slow hides no failure",
    { recovery: { what: "slow", isFinal: true, hasHealed: async () => true } },
    { failures: 1, warnings: 1 },
  ],
  [
    "a slow recovery alone is a warning",
    { problems: [], recovery: { what: "slow", isFinal: true, hasHealed: async () => true } },
    { warnings: 1 },
  ],
  [
    "a request must not take effect again minutes later",
    { problems: [], laterCopies: 2 },
    { failures: 1 },
  ],
  ["its effect may expire", { problems: [], laterCopies: 0 }, {}],
])("%s", async (_, script, expected) => {
  const { counts, failures, warnings, isBroken } = await seriesAfter(script);
  expect({ ...counts, failures: failures.length, warnings: warnings.length, isBroken }).toEqual({
    trials: 1,
    missed: 0,
    unrepeated: 0,
    failures: 0,
    warnings: 0,
    isBroken: false,
    ...expected,
  });
});

test.each<[Fault, true | undefined]>([
  ["reset", undefined],
  ["SIGKILL", true],
])("an outage after %s says whether it has spared the connections", async (fault, spares) => {
  const recovery = { ...OUTAGE, isFinal: true } as const;
  const [failure] = (await seriesAfter({ problems: [], recovery, fault })).failures;
  expect([failure?.staysDown, failure?.sparesConnections]).toEqual([true, spares]);
});
