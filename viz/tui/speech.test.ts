import { expect, test } from "vitest";
import { Timeline } from "../analysis/timeline/index.js";
import { fakeLog } from "../testing/fake-log.js";
import { Player } from "./player.js";
import { greeting, spoken } from "./speech.js";
import { type Action, initialUi } from "./state.js";

const log = fakeLog({});
const timeline = Timeline.of(log.header, log.records);

function heard(player: Player, action: Action): string[] {
  const before = player.ui;
  player.dispatch(action);
  return spoken(before, player.ui, timeline, player.matches);
}

test("the first lines name the log, its worst problem and the keys", () => {
  const player = new Player(timeline, initialUi());
  player.dispatch({ kind: "worst-problem", stay: false });
  const lines = greeting(timeline, player.ui, player.matches);
  expect(lines[0]).toContain("first light, seed 42");
  expect(lines[1]).toMatch(/^Problem 1 of \d+: .*one-engine-leader/);
  expect(lines.at(-1)).toContain("q quit");
});

test("a step reads the event, and the state only if it changed", () => {
  const player = new Player(timeline, initialUi());
  player.dispatch({ kind: "landmark", of: "leader", direction: 1 });
  player.dispatch({ kind: "step", by: -1 });
  const lines = heard(player, { kind: "step", by: 1 });
  expect(lines).toEqual([
    expect.stringContaining("a1 became leader"),
    expect.stringContaining("leader a1"),
  ]);
  expect(heard(player, { kind: "step", by: 1 })).toHaveLength(1);
});

test("a view is read host by host, without lines and padding", () => {
  const player = new Player(timeline, initialUi());
  player.dispatch({ kind: "go", to: "50%" });
  const lines = heard(player, { kind: "view", view: "updates" });
  expect(lines[0]).toMatch(/^a1, up up, group core, slot a ▸1235/);
  expect(lines.join("\n")).not.toMatch(/[─│]| {2}/);
});
