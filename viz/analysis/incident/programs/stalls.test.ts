import { expect, test } from "vitest";
import type { TraceNote } from "../../../../core/view/index.js";
import type { StoryStep } from "../problems/problem.js";
import { overtakenStalls, stallRows, withStalls } from "./stalls.js";

const stall = (text: string, at: number, until: number, host = "db"): TraceNote => ({
  id: 0,
  kind: "stall",
  host,
  text,
  at,
  until,
});

const textsOf = (rows: readonly { text: string }[]): string[] => rows.map(({ text }) => text);

const overtaken = (...trace: TraceNote[]): string[] =>
  textsOf(overtakenStalls({ trace }, { host: "db", arrivedAt: 100, answeredAt: 200 }));

test("a request has overtaken only the stalls of its server that were under way at its arrival", () => {
  expect(
    overtaken(
      stall("over", 10, 100),
      stall("elsewhere", 10, 300, "web"),
      stall("later", 100, 300),
      stall("short", 90, 110),
      stall("longer", 95, 150),
    ),
  ).toEqual(["longer", "short"]);
});

test("a stall that outlasts the reply hides one that may be of the thread that replied", () => {
  expect(overtaken(stall("reader", 50, 200), stall("writer", 90, 201))).toEqual(["writer"]);
});

test("a span gets the three stalls that cover most of it, in the order of time and with their lines", () => {
  const trace = [
    stall("a", 0, 105),
    { ...stall("b", 110, 130), frames: ["store.c:30"] },
    stall("c", 120, 190),
    stall("d", 150, 900, "web"),
    stall("e", 201, 900),
  ];
  expect(textsOf(stallRows({ trace }, { from: 100, until: 200 }))).toEqual([
    "b at store.c:30",
    "c",
    "d",
  ]);
});

test.each([
  ["its last words", 99_000, "at the words"],
  ["its end, if its last line is old", 1_000, "at the end"],
])("the story of a crash names the stall at %s", (_, printedAt, expected) => {
  const crash = { at: 100_000, host: "db", index: 7, seq: 7 };
  const trace: TraceNote[] = [
    stall("at the words", printedAt - 10, printedAt + 10),
    { id: 1, kind: "printed", host: "db", text: "assertion failed", at: printedAt },
    { ...stall("of the thread that printed", printedAt, printedAt + 10), id: 2 },
    stall("at the end", 99_990, 100_010),
  ];
  const step = (text: string, at: number): StoryStep => ({
    ...crash,
    at,
    text,
    role: "step",
    basis: "seen",
  });
  const steps = [step("started", 0), step("crashed", crash.at), step("verdict", crash.at)];
  expect(textsOf(withStalls({ trace }, steps, crash))).toEqual([
    "started",
    expected,
    "crashed",
    "verdict",
  ]);
});
