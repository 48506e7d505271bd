import { setImmediate } from "node:timers/promises";
import { expect, test } from "vitest";
import { LOG_VERSION } from "../../core/kernel/index.js";
import { Timeline } from "../analysis/timeline/index.js";
import { actionOf, pressesOf } from "./keys.js";
import type { LogFiles } from "./log-files.js";
import { Player } from "./player.js";
import { screenLines } from "./screen.js";
import { serveFiles } from "./serve-files.js";
import { spoken } from "./speech.js";
import { initialUi } from "./state.js";

const TEXTS = new Map([
  ["a.log", ["before", "disk failed", "sshd[8] in", "fan failed"]],
  ["b.log", ["other", "sshd[8] out"]],
]);
const FILES: LogFiles = {
  count: () => Promise.reject(new Error("not counted")),
  async read({ file }) {
    const lines = (TEXTS.get(file) ?? []).map((text) => ({ text, row: text }));
    return { file, first: 1, lines, reachesEnd: true, warning: "" };
  },
  async merge() {
    const lines = [...TEXTS].flatMap(([file, texts]) =>
      texts.map((text, i) => ({
        file,
        line: i + 1,
        at: 0,
        host: file.charAt(0),
        program: "app",
        message: text,
        isTrouble: false,
        text,
      })),
    );
    return { lines, index: 0, untimed: 3, hasMore: { before: false, after: false } };
  },
  async search(pattern) {
    const hitsIn = (lines: string[]) =>
      lines.flatMap((text, i) => (pattern.test(text) ? [i + 1] : []));
    return {
      byFile: new Map([...TEXTS].map(([file, lines]) => [file, hitsIn(lines)])),
      skipped: 1,
    };
  },
};
const timeline = Timeline.of(
  {
    orrery: LOG_VERSION,
    kind: "recording",
    origin: { program: "import", hosts: ["a"], started: "2024-01-01T00:00:00Z" },
  },
  [2, 4].map((line, seq) => {
    const data = {
      program: "app",
      source: { file: "a.log", line, text: TEXTS.get("a.log")?.[line - 1] },
    };
    return {
      seq,
      at: seq,
      host: "a",
      type: "fact" as const,
      kind: "log.complaint",
      data,
      cause: null,
    };
  }),
);

function replay(files = FILES, filesProblem: string | null = null) {
  const player = new Player(timeline, { ...initialUi(), cursor: 0, filesProblem });
  serveFiles(player, files);
  const type = async (keys: string): Promise<string> => {
    for (const [input, key] of pressesOf(keys, { return: keys === "\r" })) {
      const action = actionOf(input, key, player.ui);
      if (action !== null) player.dispatch(action);
    }
    await setImmediate();
    return screenLines(player, { columns: 80, rows: 23 }, false).join("\n");
  };
  return { player, type };
}

test("enter opens the file at the event's line, and returns to the nearest event", async () => {
  const { player, type } = replay();
  const before = player.ui;
  expect(await type("\r")).toMatch(/a\.log:2.*1 before/s);
  expect(spoken(before, player.ui, timeline, player.matches)).toEqual(["a.log:2 disk failed"]);
  expect(await type("g99\r")).toContain("a.log:4");
  expect(await type("\r")).toContain("a │ app: fan failed");
  expect(player.ui.cursor).toBe(1);
});

test("a text that no event has is found in all files, in both directions", async () => {
  const { type } = replay();
  expect(await type("/SSHD[8]\r")).toMatch(/a\.log:3.*match 1 of 2 in 2 files/s);
  expect(await type("n")).toMatch(/b\.log:2.*sshd\[8\] out.*match 2 of 2/s);
  expect(await type("n")).toContain("a.log:3");
  expect(await type("N")).toContain("b.log:2");
  expect(await type("/(\r")).toContain("no line matches in 2 files; skipped 1");
});

test("a text that an event has filters the events, and the screen says so", async () => {
  expect(await replay().type("/fan\r")).toContain("only events are filtered");
});

test("the result of a cancelled search is dropped", async () => {
  expect(await replay().type("/other\rq/before\r")).toContain("a.log:1");
});

test("the screen says why a file cannot be opened", async () => {
  expect(await replay(FILES, "a pipe").type("\r")).toContain("a pipe");
  const read = () => Promise.reject(new Error("it is gone"));
  expect(await replay({ ...FILES, read }).type("\r")).toContain("it is gone");
});

test("m shows all files at the event's line, and enter opens the file of another", async () => {
  const { type } = replay();
  expect(await type("m")).toMatch(
    /all files {2}a\.log:2.*a app: before.*b app: other.*3 lines without a time/s,
  );
  expect(await type("g6\r")).toContain("all files  b.log:2");
  expect(await type("\r")).toMatch(/b\.log:2.*1 other/s);
  expect(await replay(FILES, "a pipe").type("m")).toContain("a pipe");
});

test("a line is listed once, and a member has no role that its log does not show", () => {
  const source = { file: "a.log", line: 1, text: "disk failed" };
  const records = ["etcd.started", "log.complaint"].map((kind, seq) => ({
    seq,
    at: 0,
    host: "a",
    type: "fact" as const,
    kind,
    data: { running: true, source },
    cause: null,
  }));
  const log = Timeline.of(timeline.header, records);
  const screen = screenLines(
    new Player(log, { ...initialUi(), cursor: 0 }),
    { columns: 80, rows: 40 },
    false,
  ).join("\n");
  expect(screen.match(/│ disk failed/g)).toHaveLength(1);
  expect(log.latest.hosts[0]?.etcd).toMatchObject({ running: true, role: "" });
});
