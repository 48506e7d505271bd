import { expect, test } from "vitest";
import { NO_TRIALS } from "../../sim/runs/index.js";
import { findingOfTrial } from "../programs/findings.js";
import { findingOf } from "../web/phases/testing/trials.js";
import { deployRows, deploySentence } from "./deploy.js";

test("only the row of a finding is accepted, or gets its command", () => {
  const [first, again, old] = ["new", "again", "old"].map((name) => ({
    name,
    outcome: "failed",
    text: "why",
  }));
  const findings = [
    findingOfTrial("failure", findingOf("deploy", { row: "again" }), "again"),
    {
      ...findingOfTrial("failure", findingOf("deploy", { row: "old" })),
      reproduce: "orrery check",
    },
  ];
  expect(
    deployRows({ deploy: Object({ result: { deploy: [first, again, old] } }) }, findings),
  ).toEqual([first, { ...again, isAccepted: true }, { ...old, reproduce: "orrery check" }]);
});

test.each([
  [[], "The upgrade passed 3 drills."],
  [[findingOf("deploy")], "The upgrade passed 3 drills, with 1 warning."],
])("the sentence of a pass counts its drills and warnings: case %#", (warnings, sentence) => {
  expect(deploySentence({ ...NO_TRIALS, trials: 3, warnings })).toBe(sentence);
});
