import { expect, test } from "vitest";
import { SECOND } from "../../core/kernel/index.js";
import { causeIn, type LinkState } from "./outage-cause.js";

/** The fault lasts from second 10 to 13. */
const TIMES = { firstFault: 10 * SECOND, calmFrom: 13 * SECOND, now: 47 * SECOND };

/** By default it has used one connection up to the fault. Times are in seconds. */
function link({
  started = 1,
  dialled = 1,
  replied = 9.9,
  waits = [] as number[],
  ...fields
}): LinkState {
  return {
    host: "web",
    peer: "db",
    startedAt: started * SECOND,
    dialledAt: dialled * SECOND,
    repliedAt: replied * SECOND,
    connections: 1,
    openedBy: "db.js:4",
    waits: waits.map((since) => ({ since: since * SECOND, sentBy: "db.js:9" })),
    ...fields,
  };
}

test.each([
  [
    {},
    "never-reconnects",
    "web never connected to db again, and opened its only connection at db.js:4",
  ],
  [{ openedBy: "" }, "never-reconnects", "web never connected to db again"],
  [{ connections: 5 }, "never-reconnects", "web no longer connects to db, as it did at db.js:4"],
  [
    { waits: [10.1] },
    "waits",
    "web waits for a reply from db on a dead connection at db.js:9, without a timeout",
  ],
  [
    { waits: [11, 16, 46] },
    "waits",
    "web waits for a reply from db on 2 dead connections at db.js:9, without a timeout",
  ],
  [{ dialled: 12 }, "gave-up", "web stopped trying to reach db after 2.0 s"],
  [
    { started: 11, dialled: 11 },
    "gave-up",
    "web could not reach db when it started, and has stopped trying",
  ],
  [{ started: 11 }, "gave-up", "web could not reach db when it started, and has stopped trying"],
  [{ replied: 46 }, "still-fails", "web reaches db again, but still fails"],
])("a link with %j shows the cause %s", (fields, kind, text) => {
  expect(causeIn([link(fields)], TIMES)).toMatchObject({ kind, text });
});

test("a server that keeps dialling is not blamed", () => {
  expect(causeIn([link({ dialled: 46 })], TIMES)).toBeUndefined();
  expect(causeIn([], TIMES)).toBeUndefined();
});

test("a broken link is blamed before one that works", () => {
  expect(causeIn([link({ replied: 46 }), link({ peer: "redis" })], TIMES)?.text).toMatch(/redis/);
});
