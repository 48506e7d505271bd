import { expect, test } from "vitest";
import { type LogRecord, SECOND } from "../../core/kernel/index.js";
import { Timeline } from "../analysis/timeline/index.js";
import { healthOf } from "./health.js";

const CONNECTED = { endpoint: "http://127.0.0.1:2379", cluster: "7362", revision: 1 };
const LOST = { failure: "unreachable", message: "etcdserver: no leader", revision: 1 };

/** A minute of `orrery observe`, whose connection comes and goes at these seconds. */
function healthWith(...seconds: number[]) {
  const facts = [1, ...seconds].map((at, i) =>
    i % 2 === 0
      ? ([at, "observe.connected", CONNECTED] as const)
      : ([at, "observe.lost", LOST] as const),
  );
  const records = [...facts, [60, "observe.stopped", {}] as const].map(
    ([at, kind, data], seq): LogRecord => ({
      seq,
      at: at * SECOND,
      host: "",
      type: "fact",
      kind,
      data,
      cause: null,
    }),
  );
  return healthOf(
    Timeline.of({ orrery: 2, kind: "recording", origin: { program: "orrery observe" } }, records),
  );
}

test("a recording in which etcd did not answer names that outage", () => {
  expect(healthWith(20, 46)).toMatchObject({
    state: "recovered",
    losses: [
      { text: 'the observer had no connection to etcd for 26.0 s, after "etcdserver: no leader"' },
    ],
  });
  expect(healthWith(20).state).toBe("unhealthy");
});

test("a quick change to another member is no outage, and a recording without hosts is not called healthy", () => {
  expect(healthWith(20, 21)).toMatchObject({ state: "unknown", losses: [] });
});
