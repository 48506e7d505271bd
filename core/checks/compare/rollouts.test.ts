import { expect, test } from "vitest";
import { LOG_VERSION, type LogRecord, SECOND } from "../../kernel/index.js";
import { compareWithModel } from "./compare.js";

/** Compares a rollout that was rehearsed with 20 to 40 s, in a log that is 100 s old. */
function compared(seconds: number, { caveat = "", outcome = "done", between = "rollout.step" }) {
  const rows = [
    [
      100,
      "stimulus",
      "world.started",
      { rehearsed: { low: 20 * SECOND, high: 40 * SECOND, caveat } },
    ],
    [100, "fact", "rollout.started", {}],
    [101, "fact", between, {}],
    [100 + seconds, "fact", "rollout.ended", { outcome }],
  ] as const;
  const records = rows.map(
    ([at, type, kind, data], seq): LogRecord => ({
      seq,
      at: at * SECOND,
      host: "",
      type,
      kind,
      data,
      cause: null,
    }),
  );
  return compareWithModel(
    { orrery: LOG_VERSION, kind: "recording", origin: {} },
    () => records,
    null,
  );
}

test.each([
  [30, {}, "same"],
  [10, {}, "different"],
  [50, {}, "different"],
  [50, { caveat: "the rehearsal has no drains" }, "unknown"],
  [50, { between: "rollout.steered" }, "unknown"],
  [30, { outcome: "halted" }, "unknown"],
])("a rollout of %i s with %j is %s", (seconds, options, verdict) => {
  expect(compared(seconds, options)).toMatchObject({
    verdict,
    rollouts: [{ took: seconds * SECOND }],
  });
});

test("a difference has both times", () => {
  expect(compared(50, {}).differences[0]?.text).toMatch(
    /took 50.* more than the rehearsed 20.* to 40/,
  );
});
