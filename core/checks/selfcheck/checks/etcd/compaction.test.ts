import { expect, test } from "vitest";
import { HOUR, MINUTE, SECOND } from "../../../../kernel/index.js";
import { RetainedHistory } from "./compaction.js";

/** A store that gets a revision every second, for an hour. */
function busy(history: RetainedHistory): RetainedHistory {
  for (let second = 0; second <= 3600; second++) history.record(second + 1, second * SECOND);
  return history;
}

test("periodic compaction keeps the changes of the retention, and soon removes older ones", () => {
  const history = busy(new RetainedHistory({ mode: "periodic", retention: 10 * MINUTE }));
  expect(history.tooMuch(3000, HOUR)).toBeNull();
  expect(history.tooMuch(3600, HOUR)).toContain("compacted at 3600");
  expect(history.tooLittle(2500, 0, HOUR)).toBeNull();
  expect(history.tooLittle(1000, 0, HOUR)).toContain("compacted at 1000");
  // A new leader may begin to count the time again.
  expect(history.tooLittle(1000, HOUR - MINUTE, HOUR)).toBeNull();
});

test("compaction by revision keeps as many revisions as the retention says", () => {
  const history = busy(new RetainedHistory({ mode: "revision", retention: 100 }));
  expect(history.tooMuch(3501, HOUR)).toBeNull();
  expect(history.tooMuch(3502, HOUR)).toContain("only allows 3501");
  expect(history.tooLittle(3201, 0, HOUR)).toBeNull();
  expect(history.tooLittle(-1, 0, HOUR)).toContain("its retention ended");
});

test("a store without writes has nothing to compact", () => {
  const history = new RetainedHistory({ mode: "periodic", retention: MINUTE });
  history.record(1, 0);
  expect(history.tooLittle(-1, 0, HOUR)).toBeNull();
});
