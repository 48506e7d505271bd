import { expect, test } from "vitest";
import { type JudgedProperty, judgeProperties } from "./verdict.js";

/** Each property is named after its state. */
const having = (states: readonly JudgedProperty["state"][]): JudgedProperty[] =>
  states.map((state) => ({ name: state, state, detail: "" }));

test.each([
  [["held"], [], "passed"],
  [["held", "open"], [], "unknown"],
  [["open", "broken", "held"], [], "failed"],
  [["open", "broken"], ["open"], "failed"],
  [["open", "broken"], ["broken"], "unknown"],
  [["open", "broken"], ["broken", "open"], "passed"],
  [[], [], "unknown"],
] as const)("the properties %j, of which %j are accepted, give %s", (states, accepted, verdict) => {
  expect(judgeProperties(having(states), accepted).verdict).toBe(verdict);
});

test("an accepted property keeps its state, and a name that excuses nothing is reported once", () => {
  expect(judgeProperties(having(["held", "broken"]), ["broken", "held", "typo", "typo"])).toEqual({
    verdict: "passed",
    properties: [
      { name: "held", state: "held", detail: "" },
      { name: "broken", state: "broken", detail: "", isAccepted: true },
    ],
    unmatched: ["held", "typo"],
  });
});
