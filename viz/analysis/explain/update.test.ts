import { expect, test } from "vitest";
import type { LogRecord } from "../../../core/kernel/index.js";
import { fakeLog } from "../../testing/fake-log.js";
import { Timeline } from "../timeline/index.js";
import { explainStuckHosts } from "./index.js";

test.each([
  ["1", [], []],
  ["2", ["the other slot didn't boot and it went back"], []],
  [
    "2",
    ["no login"],
    [["rollout.failed", { host: "core-1", cause: "unhealthy", detail: "no login" }]],
  ],
])(
  "a host on 2 is sent to a slot of unknown version, and boots %s: %j",
  (version, causes, more) => {
    const { header } = fakeLog({ duration: 1 });
    const host = "core-1";
    const records = [
      ["host.up", { version: "2", boot: 1 }],
      ["update.status", { status: "UPDATED_NEED_REBOOT", version: "" }],
      ["host.down", { reason: "reboot" }],
      ["host.up", { version, boot: 2 }],
      ["update.status", { status: "IDLE", version: "" }],
      ...more,
    ].map(
      ([kind, data], seq) =>
        ({ seq, at: seq * 1e6, host, type: "fact", kind, data, cause: null }) as LogRecord,
    );
    const timeline = Timeline.of(header, records);
    const stuck = explainStuckHosts(timeline, timeline.duration).filter((one) => one.host === host);
    expect(stuck.map(({ cause }) => cause)).toEqual(causes);
  },
);
