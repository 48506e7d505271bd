import { afterAll, beforeAll, expect, test } from "vitest";
import { SECOND } from "../../../core/kernel/index.js";
import { clockOf } from "./clock.js";
import { timesMeant } from "./times-meant.js";

const zone = process.env.TZ;
beforeAll(() => {
  process.env.TZ = "Asia/Kolkata";
});
afterAll(() => {
  if (zone === undefined) delete process.env.TZ;
  else process.env.TZ = zone;
});

const started = "2026-03-01T20:15:30.250Z";
const recording = clockOf({ orrery: 1, kind: "recording", origin: { started } });

test("a recording shows the local time of day, a run the time since it began", () => {
  expect(recording.format(90 * SECOND)).toBe("01:47:00.250");
  expect(recording.date(90 * SECOND)).toBe("2026-03-02 UTC+5:30");
  const run = clockOf({ orrery: 1, kind: "run", origin: { started } });
  expect(run.format(90 * SECOND)).toBe("0:01:30.000");
});

test("a time of day goes to the moment that the screen shows with it, @ to the time since the beginning", () => {
  const read = (text: string) =>
    timesMeant({ orrery: 1, kind: "recording", origin: { started } }, text, 0);
  expect(read("01:47:00.25")).toMatchObject({ times: [90 * SECOND] });
  expect(read("@1:30")).toMatchObject({ times: [90 * SECOND] });
  // The log began within this minute.
  expect(read("01:45")).toEqual({ times: [-30.25 * SECOND], unit: 60 * SECOND });
  expect(read("noon")).toHaveProperty("reason");
});
