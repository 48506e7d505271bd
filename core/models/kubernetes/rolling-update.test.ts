/** `property-tests/oracles/kubernetes/updates.live.test.ts` compares whole updates with the real controllers. */
import { expect, test } from "vitest";
import { isUpdated, type Strategy, updateStep } from "./rolling-update.js";

/** A letter for each pod: `o` is old and `n` new, a capital is ready, and `t` is an old one that terminates. A digit names it. */
const podsOf = (text: string) =>
  text.split(" ").map(([letter = "", name = ""], id) => ({
    id,
    name,
    isNew: /n/i.test(letter),
    isReady: /[ONt]/.test(letter),
    isTerminating: letter === "t",
  }));
const rolling = (maxSurge: number | string, maxUnavailable: number | string): Strategy => ({
  kind: "RollingUpdate",
  maxSurge,
  maxUnavailable,
});
const ordered = (partition: number): Strategy => ({ kind: "OneByOne", partition, isOrdered: true });
const NAMES = ["0", "1"];

test.each<[Strategy, string, string]>([
  [rolling("25%", "25%"), "O0 O1", "+0"],
  [rolling("25%", "25%"), "O0 O1 n0", ""],
  [rolling("25%", "25%"), "O0 O1 N0", "-0"],
  [rolling(0, "25%"), "O0 O1", "-0"],
  [rolling(0, 1), "O0 o1", "-1"],
  [rolling(1, 0), "t0 O1 N0", "+1"],
  [rolling(1, 0), "N0 N1 N2", "-2"],
  [{ kind: "Recreate" }, "O0 O1", "-0 -1"],
  [{ kind: "Recreate" }, "t0", ""],
  [ordered(0), "O0 O1", "-1"],
  [ordered(0), "O0 t1", ""],
  [ordered(0), "o0 N1", ""],
  [ordered(1), "O0 N1", ""],
])("with %j, the pods %s get the step %j", (strategy, pods, step) => {
  const { create, remove } = updateStep(strategy, NAMES, podsOf(pods));
  expect(
    [...create.map((name) => `+${name}`), ...remove.map(({ name }) => `-${name}`)].join(" "),
  ).toBe(step);
});

test.each<[Strategy, string, boolean]>([
  [rolling(1, 0), "N0 N1", true],
  [rolling(1, 0), "N0 n1", false],
  [rolling(1, 0), "N0 N1 t1", false],
  [ordered(0), "O0 N1", false],
  [ordered(1), "O0 N1", true],
])("with %j, whether the pods %s are the end: %s", (strategy, pods, isEnd) => {
  expect(isUpdated(strategy, NAMES, podsOf(pods))).toBe(isEnd);
});
