import { EventEmitter } from "node:events";
import { cleanup, render } from "ink-testing-library";
import { createElement } from "react";
import { afterEach, expect, test } from "vitest";
import { importTexts } from "../../adapters/explain/import/testing/import-texts.js";
import { Timeline } from "../analysis/timeline/index.js";
import { PLACED_ROW, withoutColour } from "../testing/ansi.js";
import { fakeLog } from "../testing/fake-log.js";
import { parseAddress } from "./address.js";
import { Findings } from "./findings.js";
import { frameWriter, modesOnly } from "./frame-writer.js";
import { Keyboard } from "./keyboard.js";
import { actionOf } from "./keys.js";
import { openReplay } from "./open-replay.js";
import { Player } from "./player.js";
import { screenLines } from "./screen.js";
import { initialUi } from "./state.js";
import { wantsColour } from "./wishes.js";

afterEach(cleanup);

const log = fakeLog({});
const timeline = Timeline.of(log.header, log.records);

function playerAtViolation(): Player {
  const player = new Player(timeline, initialUi());
  player.dispatch({ kind: "landmark", of: "violation", direction: 1 });
  return player;
}

test("the violation on a screen of 80 × 24", () => {
  const lines = screenLines(playerAtViolation(), { columns: 80, rows: 23 }, false);
  const frame = withoutColour(lines.join("\n"));
  expect(frame).toContain("invariant.violated");
  expect(lines.length).toBe(23);
  expect(frame).toMatchSnapshot();
});

test("the violation on a screen of 200 × 50", () => {
  const lines = screenLines(playerAtViolation(), { columns: 200, rows: 49 }, false);
  const frame = withoutColour(lines.join("\n"));
  expect(frame).toContain("invariant.violated");
  expect(lines.length).toBe(49);
  expect(frame).toMatchSnapshot();
});

test("the axis of the picture is in the time zone of the log", () => {
  const { header, records } = importTexts({
    "h1.log": [
      "2027-01-04T09:01:00+0100 h1 systemd[1]: Started shop.service - Shop.",
      "2027-01-04T09:04:00+0100 h1 systemd[1]: Started cron.service - Cron.",
    ].join("\n"),
  });
  const origin = { ...header.origin, zoneMinutes: 60 };
  const player = new Player(Timeline.of({ ...header, origin }, records), initialUi());
  const picture = actionOf("0", {}, player.ui);
  if (picture !== null) player.dispatch(picture);
  const frame = withoutColour(screenLines(player, { columns: 80, rows: 23 }, false).join("\n"));
  expect(frame).toContain("┬09:02:00");
});

test("keys reach the player: n, then help, then q leaves", async () => {
  const player = new Player(timeline, initialUi());
  const { stdin } = render(createElement(Keyboard, { player }));
  await new Promise((resolve) => setImmediate(resolve));
  stdin.write("n");
  expect(timeline.store.kind(player.ui.cursor)).toBe("invariant.violated");
  stdin.write("?");
  const help = screenLines(player, { columns: 80, rows: 23 }, false).join("\n");
  expect(help).toContain("next, previous violation");
  stdin.write("q");
  expect(player.ui.done).toBe(true);
});

/** A terminal of the least kind: it can place a line, erase a line and erase everything. */
class Terminal extends EventEmitter {
  readonly rows: string[] = [];
  readonly isTTY: boolean = false;
  writableLength = 0;
  written = "";

  write(data: string): boolean {
    this.written += data;
    if (data.includes("\u001b[2J")) this.rows.length = 0;
    for (const [, row, line] of data.matchAll(PLACED_ROW)) {
      this.rows[Number(row) - 1] = line ?? "";
    }
    return true;
  }
}

function stream(terminal: Terminal): NodeJS.WriteStream {
  return terminal as unknown as NodeJS.WriteStream;
}

test("writing only changed rows shows the same as writing whole frames", () => {
  const terminal = new Terminal();
  const writer = frameWriter(stream(terminal));
  for (const frame of ["a\nb\nc", "a\nB\nc", "a\nB", "x\nB\nc\nd"]) {
    const whole = frame.split("\n");
    writer.draw(whole);
    expect(terminal.rows.slice(0, whole.length)).toEqual(whole);
    expect(terminal.rows.slice(whole.length).join("")).toBe("");
  }
  terminal.written = "";
  writer.draw(["x", "B", "c", "d"]);
  expect(terminal.written).toBe("");
  writer.reset();
  writer.draw(["x", "B", "c", "d"]);
  expect(terminal.rows).toEqual(["x", "B", "c", "d"]);
});

test("a terminal that does not keep up is left whole frames behind, never half of one", () => {
  const terminal = new Terminal();
  const writer = frameWriter(stream(terminal));
  writer.draw(["a", "b"]);
  terminal.writableLength = 1 << 20;
  writer.draw(["A", "b"]);
  terminal.writableLength = 0;
  writer.draw(["A", "B"]);
  expect(terminal.rows).toEqual(["A", "B"]);
});

test("ink changes modes of the terminal, and writes nothing else on it", () => {
  const terminal = new Terminal();
  const stdout = modesOnly(stream(terminal));
  stdout.write("\u001b[?2004h");
  stdout.write("a frame");
  expect(terminal.written).toBe("\u001b[?2004h");
});

test("without a terminal the report is printed", async () => {
  const terminal = new Terminal();
  await openReplay({ timeline }, { stdout: stream(terminal), path: "x.orrery" });
  expect(terminal.written).toContain("one-engine-leader");
  expect(terminal.written).not.toContain("\u001b");
});

test("the address of a record is a path and a place", () => {
  expect(parseAddress("runs/a.orlog#1426")).toEqual({ path: "runs/a.orlog", start: "#1426" });
  expect(parseAddress("a#b.orlog#@1m30s")).toEqual({ path: "a#b.orlog", start: "@1m30s" });
  expect(parseAddress("a.orlog#50%")).toEqual({ path: "a.orlog", start: "50%" });
  expect(parseAddress("issue#x")).toEqual({ path: "issue#x" });
});

test("colour is for terminals that want it", () => {
  const tty = { isTTY: true };
  expect(wantsColour(tty, {})).toBe(true);
  expect(wantsColour(tty, { NO_COLOR: "1" })).toBe(false);
  expect(wantsColour(tty, { TERM: "dumb" })).toBe(false);
  expect(wantsColour({}, {})).toBe(false);
  expect(wantsColour({}, { FORCE_COLOR: "1" })).toBe(true);
  expect(wantsColour({}, { FORCE_COLOR: "1", NO_COLOR: "1" })).toBe(false);
});

test("steps skip checkpoints, unless the filter names them", () => {
  const kindsWith = (filter: string) => {
    const player = new Player(timeline, { ...initialUi(), filter });
    return Array.from({ length: 200 }, () => {
      player.dispatch({ kind: "step", by: 1 });
      return timeline.store.kind(player.ui.cursor);
    });
  };
  const found = ["", "a1", "kind:.", "checkp"].map((filter) =>
    kindsWith(filter).includes("checkpoint"),
  );
  expect(found).toEqual([false, false, true, true]);
});

test("a large log gets no all-clear before it is searched, and p asks for the search", () => {
  const records = Array.from({ length: 200_001 }, (_, seq) => {
    return { seq, at: seq, host: "", type: "fact", kind: "x", data: {}, cause: null } as const;
  });
  const large = Timeline.of({ orrery: 2, kind: "run", origin: {} }, records);
  const player = new Player(large, initialUi());
  const screen = () => screenLines(player, { columns: 80, rows: 23 }, false).join("\n");
  player.dispatch({ kind: "worst-problem", stay: false });
  expect(screen()).toContain("has not been searched for problems");
  player.dispatch({ kind: "view", view: "overview" });
  player.pass(1);
  expect(screen()).toContain("p draws it");
  player.dispatch({ kind: "problem", direction: 1 });
  expect(player.ui.leavesFor).toBe("search");
  Findings.of(large).search();
  expect(screen()).toContain("nothing went wrong");
});
