import { expect, test } from "vitest";
import { merged as mergedTrials } from "./routes.js";
import type { Trials } from "./state.js";

const merged = (shares: object[]) => mergedTrials(shares as Trials[]) as Trials;

const share = (
  position: number,
  { fails, untested, limit }: { fails?: true; untested?: string; limit?: string } = {},
) => ({
  verdict: { failed: fails },
  limit,
  result: {
    routes: [{ name: `POST /${position}`, position, untested }],
    failures: fails ? [{ route: `POST /${position}` }] : [],
    warnings: [],
    trials: 2,
    missed: 0,
    unrepeated: 0,
  },
});

test("a failure in any share fails, and the routes keep their order", () => {
  const { verdict, result } = merged([
    share(2),
    share(1, { fails: true }),
    share(0, { fails: true }),
  ]);
  expect([verdict.failed, result?.trials, result?.failures.map(({ route }) => route)]).toEqual([
    true,
    6,
    ["POST /0", "POST /1"],
  ]);
  expect(result?.routes?.map(({ position }) => position)).toEqual([0, 1, 2]);
});

test("there is no verdict if a share has none, or if no share has tried a route", () => {
  const untested = { untested: "it was refused" };
  expect(merged([share(0, untested), share(1)]).limit).toBeUndefined();
  expect(merged([share(0), share(1, { limit: "db is gone" })]).limit).toBe("db is gone");
  expect(merged([share(0, untested), share(1, untested)]).limit).toMatch(
    /^no route could be tried/,
  );
  expect(merged([share(0), { verdict: { failed: true } }]).verdict.failed).toBe(true);
});
