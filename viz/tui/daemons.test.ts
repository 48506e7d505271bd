import { expect, test, vi } from "vitest";
import type { LogHeader, LogRecord } from "../../core/kernel/index.js";
import { daemonHistoryOf, Timeline } from "../analysis/timeline/index.js";
import { formatReport, reportOf } from "../report/index.js";
import { withoutColour } from "../testing/ansi.js";
import { actionOf, type KeyPress } from "./keys.js";
import { Player } from "./player.js";
import { screenLines } from "./screen.js";
import { initialUi } from "./state.js";

type Fact = readonly [host: string, kind: string, data: unknown];

const step = (host: string, stimulus: object, changes: object[], effects: object[] = []): Fact => [
  host,
  "host.daemon-stepped",
  { program: "kv", stimulus, changes, effects },
];
const start = (host: string, value: unknown, ...effects: object[]): Fact =>
  step(host, { kind: "start" }, [{ path: [], value }], effects);
const send = (to: string, message: unknown) => ({ kind: "send", to, message });
const got = (host: string, from: string, message: unknown, ...changes: object[]): Fact =>
  step(host, { kind: "message", from, message }, changes);
const tick = (host: string, ...effects: object[]): Fact =>
  step(host, { kind: "timer", timer: "t" }, [], effects);

/** A recording without causes, with one fact in each second. */
function recordingOf(facts: readonly Fact[]): Timeline {
  const header = {
    orrery: 2,
    kind: "recording",
    origin: { program: "kv" },
  } as unknown as LogHeader;
  const records = facts.map(
    ([host, kind, data], seq): LogRecord => ({
      seq,
      at: seq * 1e6,
      host,
      type: "fact",
      kind,
      data,
      cause: null,
    }),
  );
  return Timeline.of(header, records);
}

function open(timeline: Timeline, seq: number) {
  const player = new Player(timeline, initialUi());
  player.dispatch({ kind: "view", view: "daemons" });
  player.dispatch({ kind: "go", to: `#${seq}` });
  return {
    player,
    press(input: string, key: KeyPress = {}) {
      const action = actionOf(input, key, player.ui);
      if (action !== null) player.dispatch(action);
    },
    screen: (columns = 80, rows = 23) =>
      withoutColour(screenLines(player, { columns, rows }, false).join("\n")),
  };
}

const talk = recordingOf([
  start("a", { name: "a", n: 0, m: 0 }, { kind: "arm-timer", timer: "t", delay: 1 }),
  start("b", { name: "b", n: 0, m: 0 }),
  tick("a", send("b", "lost"), send("b", "twice"), send("c", "far")),
  got("b", "a", "twice", { path: ["n"], value: 1 }),
  got("b", "a", "twice", { path: ["m"], value: 1 }),
  got("a", "c", "hello"),
  ["b", "host.daemon-ended", { program: "kv" }],
]);

test("the screen marks what the step changed, and leaves out fields that never change", () => {
  const screen = open(talk, 3).screen();
  expect(screen).toMatch(/^ a {2}n: 0 {2}m: 0 *\n›b \*n: 1 {2}m: 0 *$/m);
  expect(open(talk, 6).screen()).toMatch(/^ b {2}NOT RUNNING/m);
  expect(open(talk, 0).screen()).toMatch(/^ b {2}NOT STARTED/m);
});

test("a recording without boots does not call its hosts down", () => {
  expect(open(talk, 5).screen()).toContain("recorded copies 2/2");
  expect(formatReport(reportOf(talk, {}), { colour: false })).not.toContain("down");
});

test("each message has its fate, and one to a host that was not recorded is not called lost", () => {
  expect(open(talk, 2).screen()).toMatch(/a → b +on its way +"twice"/);
  const screen = open(talk, 5).screen();
  expect(screen).toMatch(/a → b +never arrived +"lost"/);
  expect(screen).toMatch(/a → b +arrived twice +"twice"/);
  expect(screen).toMatch(/a → c +not recorded +"far"/);
  expect(screen).toMatch(/›.* c → a +arrived +"hello"/);
});

test("c goes from a message to its sender and from a timer to the step that set it, and e goes back", () => {
  const { player, press } = open(talk, 4);
  const cursors = [..."ccee"].map((key) => {
    press(key);
    return player.ui.cursor;
  });
  expect(cursors).toEqual([2, 0, 2, 3]);
  const stranger = open(talk, 5);
  stranger.press("c");
  expect(stranger.screen()).toContain("the step that sent this message is not in this log");
});

test("without causes, the sender of one of two equal messages is called a guess", () => {
  const beat = tick("a", send("b", "beat"));
  const log = recordingOf([start("a", 0), start("b", 0), beat, beat, got("b", "a", "beat")]);
  const { press, screen } = open(log, 4);
  press("", { return: true });
  expect(screen()).toContain("probably sent in #3");
});

test("a long state leaves room for the changed field, and the details have its end", () => {
  const fields = Array.from({ length: 30 }, (_, i) => [`field${i}`, `${"x".repeat(90)}  end${i}`]);
  const changes = fields.map(([key, value]) => ({ path: [key], value }));
  const log = recordingOf([
    start("a", {}),
    step("a", { kind: "request" }, changes),
    step("a", { kind: "request" }, [{ path: ["last"], value: 7 }]),
  ]);
  const { press, screen } = open(log, 2);
  expect(screen()).toMatch(/›a \*last: 7 .*\+\d+ more/s);
  press("", { return: true });
  for (let i = 0; i < 20; i++) press("", { pageDown: true });
  expect(screen()).toContain('x  end29"');
});

test.each([
  [60, 16],
  [80, 23],
  [170, 50],
])("control characters of a daemon stay text on a screen of %i × %i", (columns, rows) => {
  const bad = "\u001b[2J\u009b1m\n\u0007日本";
  const log = recordingOf([
    start(`a${bad}`, { [bad]: bad }, send(bad, { [bad]: bad }), { kind: bad }),
    got(`a${bad}`, bad, bad, { path: [bad], value: `${bad}!` }),
  ]);
  for (const seq of [0, 1]) {
    const { press, screen } = open(log, seq);
    for (let i = 0; i < 4; i++) {
      const lines = screen(columns, rows).split("\n");
      expect(lines).toHaveLength(rows);
      expect(lines.join("")).not.toMatch(/\p{Cc}/u);
      press("", { tab: true });
    }
  }
});

test("the state at any step of a long log is right, and takes few records to find", () => {
  const appends = Array.from({ length: 5_000 }, (_, i) =>
    step("a", { kind: "request" }, [{ path: ["log", i], value: i }]),
  );
  const log = recordingOf([start("a", { log: [] }), ...appends]);
  const history = daemonHistoryOf(log);
  const reads = vi.spyOn(log.store, "data");
  for (const index of [4_999, 255, 256, 0, 3_000, 254]) {
    reads.mockClear();
    const state = { log: Array.from({ length: index }, (_, i) => i) };
    expect(history.copiesAt(index)[0]?.state).toEqual(state);
    expect(reads.mock.calls.length).toBeLessThanOrEqual(256);
  }
});
