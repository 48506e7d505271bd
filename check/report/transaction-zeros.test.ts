import { expect, test } from "vitest";
import { NOTHING_TESTED, type TestedTransactions } from "../../sim/runs/index.js";
import { workloadZeros } from "./zeros.js";

const HEALTHY: TestedTransactions = {
  committed: 9,
  aborted: 3,
  unknown: 1,
  servers: ["db1", "db2"],
  committers: ["db1", "db2"],
  audited: 2,
  error: "",
};

test.each<[Partial<TestedTransactions>, [RegExp, boolean][]]>([
  [{}, []],
  [{ committed: 0, error: '"no table"' }, [[/no transaction committed, .*"no table"/, true]]],
  [{ committers: ["db1"] }, [[/no transaction committed at db2/, true]]],
  [{ audited: 1 }, [[/in 1 of 2 runs a lost commit/, false]]],
  [{ audited: 0 }, [[/in 2 of 2 runs a lost commit/, true]]],
])("a pass of transactions is earned: %o", (change, expected) => {
  const workload = {
    confirmed: 5,
    audited: 2,
    silent: [],
    transactions: { ...HEALTHY, ...change },
  };
  expect(workloadZeros({ ...NOTHING_TESTED, runs: 2, workload })).toMatchObject(
    expected.map(([text, isOpen]) => ({ text: expect.stringMatching(text), isOpen })),
  );
});
