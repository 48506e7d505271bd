import { expect, test } from "vitest";
import type { Counts, Overview, RolloutSummary, StrayView } from "../../core/dashboard/index.js";
import { FLATCAR } from "../../core/operate/update-server/testing/questions.js";
import { endedText, verdictOf } from "./browser/verdict.js";

function overview(given: Partial<Counts>, ...rollouts: Partial<RolloutSummary>[]): Overview {
  const counts = { done: 0, updating: 0, failed: 0, waiting: 0, silent: 0, ...given };
  const groups = [
    { ...FLATCAR.group, label: "web", version: "2", rollout: null, counts, versions: [] },
  ];
  const app = { id: "", name: "", description: "", productId: null, releases: [], channels: [] };
  const ids = { id: 1, appId: "", groupId: "", group: "web", version: "2", author: "" };
  const rollout = { ...ids, startedAt: 0, statusAt: 0, isStalled: false, sentence: "", counts };
  return {
    mode: "service",
    title: "",
    now: 0,
    changes: [],
    hasForecasts: false,
    problems: [],
    apps: [{ ...app, dialect: "flatcar", groups, stops: [] }],
    rebootGroups: [],
    strays: [],
    rollouts: rollouts.map((more) => ({ ...rollout, status: "running", actions: [], ...more })),
    activity: [],
  };
}

const STRAY: StrayView = {
  appId: "",
  track: "",
  arch: "all",
  host: "",
  at: 0,
  requests: 1,
  hosts: [],
  sentence: "",
  advice: "",
};

test.each([
  ["All 3 hosts are up to date", "good", overview({ done: 3 }, { status: "done" })],
  ["No host has checked for updates yet", "plain", overview({}, {})],
  ["1 host is silent", "warn", overview({ done: 3, silent: 1 }, { status: "done" })],
  ["The update has failed on 1 host", "warn", overview({ done: 3, failed: 1 })],
  ["The last rollout was aborted", "plain", overview({ done: 3 }, { status: "aborted" })],
  ["The server reports 1 problem", "bad", { ...overview({ done: 3 }), problems: ["Disk full."] }],
  ["The rollout of 2 to web is halted", "bad", overview({ waiting: 3 }, {}, { status: "halted" })],
  ["2 is halted in 2 groups", "bad", overview({}, { status: "halted" }, { status: "halted" })],
  [
    "2 rollouts are halted",
    "bad",
    overview({}, { status: "halted" }, { status: "halted", version: "3" }),
  ],
  ["Some hosts are refused", "warn", { ...overview({ done: 3 }), strays: [STRAY] }],
  ["The rollout of 2 to web is stalled", "warn", overview({ waiting: 3 }, {}, { isStalled: true })],
])("the headline names the most urgent thing: %s", (text, tone, given) => {
  expect(verdictOf(given)).toEqual([text, tone]);
});

test("a change names the open rollouts of its groups as ending, and no others", () => {
  const { rollouts } = overview(
    {},
    { id: 1 },
    { id: 2, status: "paused", group: "db" },
    { id: 3, status: "done" },
    { id: 4 },
  );
  const of = (...ids: number[]) =>
    endedText(
      rollouts,
      ids.map((rollout) => ({ rollout })),
    );
  expect(of(1, 2, 3)).toBe(
    "This ends the paused rollout of 2 to db and the running rollout of 2 to web.",
  );
  expect(of(3)).toBe(false);
});
