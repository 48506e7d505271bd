import { expect, test } from "vitest";
import { CAUSES, nextStep, type Situation } from "./causes.js";

const SITUATIONS = ["n1", ""].flatMap((hosts) =>
  ["a.service", ""].flatMap((unit) =>
    [true, false].flatMap((isSeen) =>
      (["remains", "unknown", "impossible"] as const).map(
        (left): Situation => ({ hosts, unit, isSeen, quorum: () => left }),
      ),
    ),
  ),
);

test("only a seen cause on a named host, beside a quorum, gets advice that deletes data", () => {
  const deleting = SITUATIONS.filter((situation) =>
    Object.keys(CAUSES).some((kind) =>
      /member remove|empty (?:its|the) data|force-new-cluster|as (?:a )?new member/.test(
        nextStep(kind, situation),
      ),
    ),
  );
  const found = deleting.map(({ hosts, isSeen, quorum }) => `${hosts} ${isSeen} ${quorum()}`);
  expect(new Set(found)).toEqual(new Set(["n1 true remains"]));
});

test("no advice has a gap where a host or a unit is not known", () => {
  for (const kind of Object.keys(CAUSES))
    for (const situation of SITUATIONS)
      expect(nextStep(kind, situation), kind).not.toMatch(
        /HOST|UNIT|PEERS|[{|}]| [ ,;]|^ | $| `(?: |$)/,
      );
});
