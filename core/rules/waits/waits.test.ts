import * as fc from "fast-check";
import { expect, expectTypeOf, test } from "vitest";
import { MINUTE } from "../../kernel/index.js";
import type { DenialReason } from "../../models/update/index.js";
import type { WaitReason } from "../../operate/rollout/events.js";
import { formatTime } from "../../text/words/index.js";
import {
  loggedDenial,
  loggedRefusal,
  type Refusal,
  waitAdvice,
  waitCause,
  waitedText,
  waitSentence,
} from "./index.js";
import { type DENIALS, type DRIVEN, REFUSALS, WAITS } from "./table.js";

test("each reason of the update service and of the driver has a row, and each row has words", () => {
  expectTypeOf<keyof typeof DENIALS>().toEqualTypeOf<DenialReason>();
  expectTypeOf<keyof typeof DRIVEN>().toEqualTypeOf<WaitReason>();
  const mute = Object.entries(WAITS).filter(([, { why, does }]) => (why ?? does) === undefined);
  expect(mute).toEqual([]);
});

test("a wait is a cause or a sentence, whichever its row has", () => {
  expect(waitSentence({ rule: "rollout-paused" })).toBe("Waits, because the rollout is paused");
  expect(waitSentence({ rule: "quorum", detail: "2 of 3" })).toBe("Waits for the quorum: 2 of 3");
  expect(waitCause({ rule: "wave" })).toBe("it waits for its wave");
  expect(waitCause({ rule: "lock-held", holders: ["a", "b"] })).toBe(
    "the reboot lock is held by a, b",
  );
  expect(["wave", "constructor"].map(waitedText)).toEqual(["waited for its wave", "waited"]);
});

test("a limit has its figures if the policy is known", () => {
  const rule = "max-updates-per-period";
  const policy = {
    maxUpdatesPerPeriod: 2,
    periodInterval: 90 * MINUTE,
    updateTimeout: MINUTE,
    timezone: "UTC",
    isUntried: false,
  };
  expect(waitCause({ rule, policy })).toBe("the group is at its limit of 2 updates in 1 h 30 min");
  expect(waitCause({ rule, policy: { ...policy, isUntried: true } })).toMatch(
    /^safe mode allows one/,
  );
  expect(waitCause(loggedDenial(rule))).toMatch(/^as many hosts as allowed/);
});

test("advice says when a wait may end, and then what would end it", () => {
  expect(waitAdvice(loggedDenial("max-concurrent", MINUTE), formatTime)).toBe(
    "It may be allowed from 0:01:00.000 on. One of them has to finish.",
  );
  expect(waitAdvice(loggedDenial("not-its-turn"), formatTime)).toBe("");
});

test("a reason that is no denial of this release is quoted", () => {
  for (const reason of ["frozen", "constructor", "wave"])
    expect(waitCause(loggedDenial(reason))).toBe(`the update service said ${reason}`);
});

// These words are in the logs of released versions.
const STORED: readonly (readonly [Refusal, string])[] = [
  [{ rule: "release-aborted", version: "2.0.0" }, "the rollout of 2.0.0 was aborted"],
  [{ rule: "release-halted", version: "2.0.0" }, "the rollout of 2.0.0 has halted"],
  [
    { rule: "release-stopped", version: "2.0.0", status: "paused" },
    "the rollout of 2.0.0 is paused",
  ],
  [{ rule: "no-free-slot", group: "web" }, "the reboot group web has no free slot"],
  [{ rule: "health-unknown" }, "the health of its reboot group is unknown"],
  [{ rule: "gate-fails", gates: "a: 503; b: 500" }, "a health gate fails: a: 503; b: 500"],
  [{ rule: "quorum-unknown" }, "no member of etcd replies, so the quorum is unknown"],
  [
    { rule: "quorum-at-risk", needed: "2", voters: "3", left: "1" },
    "etcd needs 2 of 3 members, and might have only 1",
  ],
  [
    { rule: "no-node" },
    "no node of the cluster has its machine ID, and --skip-drain does not name its group",
  ],
  [{ rule: "node-unknown", error: "EOF" }, "the state of its node is unknown: EOF"],
  [{ rule: "node-taken", node: "a" }, "its node a has a slot under another id or group"],
  [{ rule: "cordon-waits", node: "a", obstacle: "b: c" }, "its node a cannot be drained now: b: c"],
  [{ rule: "node-needed", node: "a", obstacle: "b" }, "its node a cannot be spared now: b"],
  [{ rule: "drain-waits", node: "a", obstacle: "b: c" }, "the drain of its node a waits: b: c"],
  [{ rule: "draining", node: "a" }, "its node a is being drained"],
  [{ rule: "window-closed", opening: "then" }, "the reboot window is closed until then"],
  [{ rule: "no-place" }, "it let other hosts go first, and waits for a place in the rollout"],
  [{ rule: "node-returning", node: "a" }, "its node a has to return to service first"],
];

test("each refusal is read back from the words that logs store", () => {
  expect(STORED.map(([{ rule }]) => rule)).toEqual(Object.keys(REFUSALS));
  for (const [refusal, text] of STORED) {
    expect(waitCause(refusal)).toBe(text);
    expect(loggedRefusal(text)).toEqual(refusal);
  }
});

// Catches a decoder that drops a part of a text that only resembles a known one.
test("any logged refusal is shown as it was logged", async () => {
  const texts = fc.constantFrom("", ...STORED.map(([, text]) => text));
  await fc.assert(
    fc.property(texts, fc.nat(60), fc.nat(9), fc.string(), (text, at, cut, added) => {
      const changed = text.slice(0, at) + added + text.slice(at + cut);
      expect(waitCause(loggedRefusal(changed))).toBe(changed);
    }),
  );
});
