import { expect, test } from "vitest";
import { tryRaft } from "./trial.js";

test.each(["raft-commit-earlier-term", "raft-two-changes"] as const)(
  "a trial notices %s",
  (bug) => {
    const found = Array.from({ length: 10 }, (_, seed) => tryRaft(seed, { [bug]: true }));
    expect(found.join("\n")).toMatch(/^in trial \d+ of \d members, after Msg/m);
  },
);
