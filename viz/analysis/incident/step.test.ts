import { expect, test } from "vitest";
import { SECOND } from "../../../core/kernel/index.js";
import type { StoryStep } from "./problems/problem.js";
import { joinSteps } from "./step.js";

function joined(reboots: readonly [host: string, seconds: number][], alone: number[] = []) {
  const steps = reboots.map(([host, seconds], index): StoryStep => {
    const text = `${host} rebooted`;
    return { index, seq: index, at: seconds * SECOND, host, text, role: "step", basis: "seen" };
  });
  return joinSteps(steps, new Set(alone)).map(({ at, text }) => `${at / SECOND} ${text}`);
}

test("hosts that do the same within a second share a line", () => {
  expect(
    joined([
      ["a", 10],
      ["b", 10.5],
    ]),
  ).toEqual(["10 a and b rebooted"]);
});

test("a joined line says how long it took", () => {
  expect(
    joined([
      ["a", 10],
      ["b", 30],
    ]),
  ).toEqual(["10 a and b rebooted (over 20.0 s)"]);
});

test("a fact that must stand alone is neither joined nor dropped as a repetition", () => {
  expect(
    joined(
      [
        ["a", 10],
        ["a", 11],
        ["b", 11],
      ],
      [1],
    ),
  ).toEqual(["10 a and b rebooted (over 1.0 s)", "11 a rebooted"]);
  expect(
    joined(
      [
        ["a", 10],
        ["a", 90],
      ],
      [1],
    ),
  ).toEqual(["10 a rebooted", "90 a rebooted"]);
});
