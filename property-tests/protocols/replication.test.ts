/** Protocols that the search was not tuned on. docs/internals/figures.md has their score. */
import { describe, expect, test } from "vitest";
import { runs, sampled } from "../../core/kernel/testing/sample.js";
import { chain } from "./chain.js";
import { viewstamped } from "./viewstamped.js";

describe("Viewstamped Replication", { timeout: 300_000 }, () => {
  test("passes", () => viewstamped(null).check({ seeds: runs(1_000) }));

  test.each(
    sampled([
      "forgets its clients in a view change",
      "takes the longest log",
      "truncates its log before a state transfer",
      "starts a view twice",
    ] as const),
  )("fails with the defaults if it %s", (mistake) =>
    expect(viewstamped(mistake).check()).rejects.toThrow('"linearizable" was false'),
  );
});

describe("chain replication", { timeout: 300_000 }, () => {
  test("passes", () => chain(null).check({ seeds: runs(1_000) }));

  test.each(sampled(["answers reads without a lease", "counts its lease from the reply"] as const))(
    "fails with the defaults if it %s",
    (mistake) => expect(chain(mistake).check()).rejects.toThrow('"linearizable" was false'),
  );
});
