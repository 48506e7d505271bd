import { expect, test } from "vitest";
import { Look, MARK } from "./look.js";
import { parseNote, traceOf } from "./state-folder.js";

const CONFIRMED = {
  phase: "confirmed",
  version: "2",
  from: "A",
  bootId: "b",
  driver: "d",
  isMember: false,
  oldError: "",
  rolloutAt: 0,
  hostAt: 0,
  failure: null,
};

const traceOfNote = (note: object) =>
  traceOf(new Look(`${MARK} rollout-note\n${JSON.stringify(note)}\n${MARK} 0\n`));

test("a host that failed after it was done shows a failed update", () => {
  const verdict = { state: "failed", detail: "web is down" };
  expect(traceOfNote({ ...CONFIRMED, verdict })?.update).toMatchObject({
    phase: "failed",
    failure: { cause: "failed-late", detail: "web is down" },
  });
});

test.each([
  ["without a verdict", CONFIRMED],
  ["of a host that has recovered", { ...CONFIRMED, verdict: { state: "recovered", at: 5 } }],
])("a note %s is read whole, and shows nothing", (_, note) => {
  expect(parseNote(JSON.stringify(note))).toEqual(note);
  expect(traceOfNote(note)).toBeNull();
});
