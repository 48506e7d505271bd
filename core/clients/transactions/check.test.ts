import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { findAnomaly, ISOLATIONS, type Isolation, type Step, type Transaction } from "./index.js";
import { execute } from "./testing/store.js";

/** `x+1` appends, and `x=1,2` reads. `!` aborts, `?` has no reply, and `@2` begins after all of `@1` have ended. */
function historyOf(text: string): Transaction[] {
  return text.split(" | ").map((line, i) => {
    const began = 10 * Number(/@(\d)/.exec(line)?.[1] ?? 1);
    const steps = [...line.matchAll(/(\w)([+=])([\d,]*)/g)].map(
      ([, key = "", op, values = ""]): Step =>
        op === "+"
          ? { op: "append", key, value: Number(values) }
          : { op: "read", key, list: JSON.parse(`[${values}]`) },
    );
    const outcome = line.includes("!") ? "aborted" : line.includes("?") ? "unknown" : "committed";
    return { name: `T${i + 1}`, outcome, steps, began, ended: began + 5 };
  });
}

const kindsOf = (text: string) =>
  ISOLATIONS.map((level) => findAnomaly(historyOf(text), level)?.kind ?? null);

describe("each anomaly is found from the weakest level that forbids it", () => {
  test.each<[string, Isolation, string]>([
    ["garbage-read", "read-committed", "x+1 | y=1"],
    ["duplicate", "read-committed", "x+1 | x=1,1"],
    ["internal", "read-committed", "x+1 x="],
    ["internal", "read-committed", "x=1 x+1"],
    ["G1a", "read-committed", "x+1 ! | x=1"],
    ["G1b", "read-committed", "x+1 x+2 | x=1"],
    ["lost-commit", "read-committed", "x+1 | x+2 @2 | x=2 @3"],
    ["lost-commit", "read-committed", "x+1 | x=1 | x+2 ? @2 | x=2 @3"],
    ["incompatible-order", "read-committed", "x+1 | x+2 | x=1 | x=2"],
    ["G0", "read-committed", "x+1 y+1 | x+2 y+2 | x=1,2 y=2,1"],
    ["G1c", "read-committed", "x+1 y=1 | y+1 x=1"],
    ["P2", "snapshot-isolation", "x+1 | x= x=1"],
    ["P4", "snapshot-isolation", "x= x+1 | x= x+2"],
    ["P4", "snapshot-isolation", "x= x+1 | x+2 | x=2,1"],
    ["G-single", "snapshot-isolation", "x+1 y+1 | x= y=1"],
    ["G-single", "snapshot-isolation", "x+1 y+1 ? | x= y=1"],
    ["G-nonadjacent", "snapshot-isolation", "x+1 | y+1 | x=1 y= | y=1 x="],
    ["G2-item", "serializable", "x= y+1 | y= x+1"],
    ["stale-read", "strict-serializable", "x+1 | y= @2 | x= @3"],
    ["stale-read", "strict-serializable", "x+1 | y= | x= @2"],
    ["realtime", "strict-serializable", "x+1 | x+2 @2 | x=2 @3 | x=2,1 @3"],
  ])("%s at %s: %s", (kind, weakest, text) => {
    const from = ISOLATIONS.indexOf(weakest);
    expect(kindsOf(text)).toEqual(ISOLATIONS.map((_, i) => (i < from ? null : kind)));
  });
});

test.each([
  ["it is never seen", "x+1 ? | x+2 @2 | x=2 @3"],
  ["it is seen", "x+1 ? | x=1 @2"],
  ["it commits long after its client gave up", "x+1 ? | x= @2 | x=1 @3"],
  ["its reads would be a skew", "x= y+1 ? | y= x+1 | x=1 y=1 @2"],
])("an unknown outcome is neither a commit nor an abort if %s", (_, text) => {
  expect(kindsOf(text)).toEqual([null, null, null, null]);
});

test("the reasons go round the cycle, and leave out who only passes the time on", () => {
  const found = findAnomaly(historyOf("x+1 | y= @2 | x= @3"), "strict-serializable");
  expect(found?.reasons).toEqual([
    "T3 did not see the 1 that T1 appended to list x",
    "T1 ended before T3 began",
  ]);
  expect(found?.transactions.map(({ name }) => name)).toEqual(["T3", "T1"]);
});

test("a history that cannot be judged is refused", () => {
  expect(() => findAnomaly(historyOf("x+1 | x+1"), "serializable")).toThrow(/use unique values/);
  expect(() => findAnomaly([], "repeatable-read" as Isolation)).toThrow(/expected one of/);
  const blind: Transaction = {
    name: "T1",
    outcome: "committed",
    steps: [{ op: "read", key: 1 }],
    began: 0,
  };
  expect(() => findAnomaly([blind], "serializable")).toThrow(/has no list/);
});

const often = fc.integer({ min: 0, max: 7 }).map((n) => n > 0);
const step = fc.record({ op: fc.constantFrom("append", "read"), key: fc.nat(2) });
const plans = (length: number) =>
  fc.array(
    fc.record({
      steps: fc.array(step, { minLength: 1, maxLength: 4 }),
      commits: often,
      isSilent: often.map((is) => !is),
      lag: fc.nat(2),
    }),
    { minLength: 2, maxLength: length, size: "max" },
  );
const turns = fc.array(fc.nat(11), { minLength: 1, maxLength: 200, size: "max" });

test.each(ISOLATIONS)(
  "a plain store with %s raises no alarm, also at weaker levels",
  async (level) => {
    await fc.assert(
      fc.property(plans(30), turns, (planned, order) => {
        const history = execute(level, planned, order);
        for (const each of ISOLATIONS.slice(0, ISOLATIONS.indexOf(level) + 1))
          expect(findAnomaly(history, each)).toBeNull();
      }),
      { numRuns: 300 },
    );
  },
);

test.each<[Isolation, Isolation, string[]]>([
  ["read-committed", "snapshot-isolation", ["P2", "P4", "G-single"]],
  ["snapshot-isolation", "serializable", ["G2-item"]],
  ["serializable", "strict-serializable", ["stale-read"]],
])("a plain store with %s is caught at %s", async (level, stronger, kinds) => {
  const cases = await fc.sample(fc.tuple(plans(12), turns), { numRuns: 1_000, seed: 1 });
  const found = cases.map(
    ([planned, order]) => findAnomaly(execute(level, planned, order), stronger)?.kind,
  );
  expect(found).toEqual(expect.arrayContaining(kinds));
});

/** Tries each order of the committed transactions. */
function hasSerialOrder(left: Transaction[], lists: Record<string, number[]> = {}): boolean {
  if (left.length === 0) return true;
  return left.some((first) => {
    const next = { ...lists };
    const fits = first.steps.every((each) => {
      const list = next[each.key] ?? [];
      if (each.op === "read") return `${list}` === `${each.list}`;
      next[each.key] = [...list, each.value];
      return true;
    });
    const others = left.filter((each) => each !== first);
    return fits && hasSerialOrder(others, next);
  });
}

test("if a last read shows all lists, it finds exactly the histories that have no serial order", async () => {
  const level = fc.constantFrom<Isolation>("read-committed", "snapshot-isolation");
  await fc.assert(
    fc.property(level, plans(5), turns, (weak, planned, order) => {
      const sure = planned.map((plan) => ({ ...plan, isSilent: false }));
      const steps = [0, 1, 2].map((key) => ({ op: "read", key }) as const);
      const reader = { steps, commits: true, isSilent: false, lag: 0 };
      const all = execute(weak, sure, order, reader);
      const history = all.filter(({ outcome }) => outcome === "committed");
      expect(findAnomaly(history, "serializable") === null).toBe(hasSerialOrder(history));
    }),
    { numRuns: 500 },
  );
});
