import { expect, test } from "vitest";
import { isWholeTrial, parseTrial, TRIAL, type TrialChoice } from "./trial-choice.js";

const CHOICES: [string, TrialChoice][] = [
  ["all", { kind: "steps", range: { first: 1, last: Infinity } }],
  ["7", { kind: "steps", range: { first: 7, last: 7 } }],
  ["2-17", { kind: "steps", range: { first: 2, last: 17 } }],
  ["start", { kind: "start", range: { first: 1, last: Infinity } }],
  ["start:2-3", { kind: "start", range: { first: 2, last: 3 } }],
  ["routes", { kind: "routes" }],
  ["POST /v2/start", { kind: "routes", route: "POST /v2/start" }],
  ["PUT /a: b: half-done", { kind: "routes", route: "PUT /a: b", finding: "half-done" }],
  ["deploy", { kind: "upgrade", part: "drills" }],
  ["deploy:killed", { kind: "upgrade", part: "kills" }],
  ["deploy:same", { kind: "upgrade", part: "control" }],
];

test.each(CHOICES)("the trial %j chooses %j", (text, choice) => {
  expect(text).toMatch(TRIAL);
  expect(parseTrial(text)).toEqual(choice);
});

test("only all steps and all routes are whole", () => {
  const texts = CHOICES.map(([text]) => text);
  expect(texts.filter((text) => isWholeTrial(parseTrial(text)))).toEqual(["all", "routes"]);
});
