import { EventEmitter } from "node:events";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { liveScreen } from "./live-screen.js";

beforeEach(() => {
  vi.stubEnv("TERM", "xterm");
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "performance"] });
});

afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllEnvs();
});

function open(isTTY = true) {
  const written: string[] = [];
  const write = (text: string) => written.push(text);
  const terminal = Object.assign(new EventEmitter(), { isTTY, columns: 41, rows: 24, write });
  return { screen: liveScreen({ terminal }), terminal, written };
}

const erase = (lines: number): string => `\r\u001b[${lines}A\u001b[J`;

test("a pipe gets nothing, and neither does a terminal for quick work", () => {
  for (const [isTTY, ms] of [
    [false, 9_000],
    [true, 299],
  ] as const) {
    const { screen, written } = open(isTTY);
    screen.show({ title: "working" });
    vi.advanceTimersByTime(ms);
    screen.close();
    screen.show({ title: "late" });
    vi.advanceTimersByTime(9_000);
    expect(written).toEqual([]);
  }
});

test("only the newest view is drawn, as its title until Ink is loaded", async () => {
  const { screen, written } = open();
  const listeners = () => ["SIGINT", "SIGTERM"].map((name) => process.listenerCount(name));
  const before = [listeners(), process.env.NODE_ENV];
  screen.show({ title: "first" });
  screen.show({ title: "second", done: 1, total: 2, rows: ["row"] });
  vi.advanceTimersByTime(300);
  await screen.load();
  expect([listeners(), process.env.NODE_ENV]).toEqual(before);
  screen.close();
  expect(written).toEqual(["second\n", `${erase(1)}█████░░░░░  second\n  row\n`, erase(2)]);
});

test("printed lines stay above the screen", () => {
  const { screen, written } = open();
  screen.show({ title: "working" });
  vi.advanceTimersByTime(300);
  screen.above(() => written.push("event\n"));
  screen.close();
  expect(written).toEqual(["working\n", erase(1), "event\n", "working\n", erase(1)]);
});

test("lines that a narrower terminal has wrapped are erased whole", () => {
  const { screen, terminal, written } = open();
  screen.show({ title: "x".repeat(25) });
  vi.advanceTimersByTime(300);
  terminal.columns = 10;
  terminal.emit("resize");
  screen.close();
  expect(written.slice(1)).toEqual([`${erase(3)}${"x".repeat(9)}\n`, erase(1)]);
});
