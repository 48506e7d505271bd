import { expect, test } from "vitest";
import { addTested } from "../counts/add-tested.js";
import { NOTHING_TESTED } from "../counts/tested.js";
import { after, type Fact } from "../testing/facts.js";
import { PodsJudge } from "./pods.js";

const judged = (...facts: Fact[]) => after(new PodsJudge(1), facts);
const STARTED: Fact = [0, "", "rollout.started"];
const event = (pod: string, reason: string, text = reason): Fact => [
  0,
  "n",
  "kubelet.event",
  { pod, reason, text },
];
const audited = (outcome: string, fields = {}): Fact => [
  0,
  "client",
  "program.audited",
  { outcome, ...fields },
];

test("a pod that is not ready fails a complete run, with its latest event", () => {
  const events = [event("web", "exited"), event("web", "killed"), event("db", "killed")];
  const judge = judged(
    STARTED,
    ...events,
    audited("unready", { detail: "web is down\ndb is down" }),
  );
  expect(judge.brokenAt(9, false)).toBeNull();
  expect(judge.brokenAt(9, true)).toEqual({
    kind: "eventually",
    name: "all pods are ready again",
    detail: "web is down",
    cause: "Also, db is down",
    claims: [2, 4],
    at: 9,
  });
  expect(judged(audited("unready")).brokenAt(9, true)).not.toHaveProperty("cause");
});

test.each(["kept", "lost", "unavailable"])("the outcome %s is left to other judges", (outcome) => {
  expect(judged(audited(outcome)).brokenAt(9, true)).toBeNull();
});

test("each harm of the rollout is told once, without failed probes and injected faults", () => {
  const kills = ['killed "a"', 'killed "b"'].map((text) => event("web", "killed", text));
  const { tested } = judged(
    event("web", "exited"),
    STARTED,
    event("web", "probe-failed"),
    event("web", "struck"),
    ...kills,
  );
  expect(tested.pods?.harms).toEqual(['killed "b"']);
});

test.each([
  ["kept", ["sleep", "probe"]],
  ["lost", ["probe"]],
  ["unready", ["probe"]],
])("after a failed request and the outcome %s, the fixes are %j", (outcome, fixes) => {
  const failed: Fact = [0, "client", "program.unserved", { fix: "sleep" }];
  expect(judged(failed, failed, audited(outcome, { fixes: ["probe"] })).tested.pods?.fixes).toEqual(
    fixes,
  );
});

test("what kubelets could not simulate is named once for all runs, also before the rollout", () => {
  const runOf = (...texts: string[]) => {
    const facts = texts.map((text): Fact => [0, "n", "kubelet.untested", { text }]);
    return { ...NOTHING_TESTED, ...judged(...facts).tested };
  };
  expect(runOf().pods).not.toHaveProperty("untested");
  expect(runOf("a", "a").pods?.untested).toEqual(["a"]);
  const all = [runOf("a", "b"), runOf("c", "b"), runOf()].reduce(addTested);
  expect(all.pods?.untested).toEqual(["a", "b", "c"]);
});

const wrote = (write: string, since: number, movesService = false): Fact => [
  since + 1,
  "kube-api",
  "api.wrote",
  { workload: "boss", write, since, movesService },
];
const KILLED: Fact = [0, "kube-api", "api.wrote", { workload: "boss", write: "z", fault: 0 }];

test.each<[string, Fact[], string[] | undefined]>([
  [
    "the first drain that moves the Service",
    [wrote("a", 10), wrote("b", 20, true), wrote("c", 20, true), wrote("d", 30, true)],
    ["b", "c"],
  ],
  ["the first drain, if none moves it", [KILLED, wrote("a", 10), wrote("b", 20)], ["a"]],
  ["no drain, if none has any", [KILLED], undefined],
])("an operator is killed after the writes of %s", (_, facts, writes) => {
  const { operators } = judged(...facts).tested.pods ?? {};
  expect(operators?.writes.map(({ write }) => write)).toEqual(writes);
});

test("of several seeds, the first one with writes of an operator counts", () => {
  const all = [[], [wrote("a", 10)], [wrote("b", 20)]]
    .map((facts, i) => ({ ...NOTHING_TESTED, ...after(new PodsJudge(i + 1), facts).tested }))
    .reduce(addTested);
  expect(all.pods?.operators).toMatchObject({ seed: 2, since: 10, writes: [{ write: "a" }] });
});
