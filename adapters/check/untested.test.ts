import { expect, test } from "vitest";
import { Tally } from "../../sim/campaign/tally.js";
import { scenarioOf } from "../../sim/scenario/testing.js";
import { warningsOf } from "./untested.js";

test("a word that nobody says is a warning only if a similar one was said", () => {
  const scenario = scenarioOf(`orrery: 1
name: any
duration: 1s
hosts: [{ name: h, member: false, os: { version: 1.0.0 } }]`);
  const tally = new Tally({ scenario });
  tally.words.add("issued");
  for (const word of ["issued", "isued", "panic"]) tally.askedWords.add(word);
  expect(warningsOf(tally)).toEqual([expect.stringContaining('said("isued")')]);
});
