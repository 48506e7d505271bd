import { expect, test } from "vitest";
import { notices } from "../testing/notices.js";
import { tryRaft } from "./trial.js";

test.each(["raft-commit-earlier-term", "raft-two-changes"] as const)(
  "a trial notices %s",
  (bug) => {
    const trial = (seed: number) => tryRaft(seed, { [bug]: true });
    expect(notices(trial, 10, /^in trial \d+ of \d members, after Msg/m)).toBe(true);
  },
);
