import { expect, test } from "vitest";
import { PingPolicy } from "./keepalive.js";

const [HEADERS, PING] = [1, 6];

/** Sends pings with these pauses between them, ms; the number of pings until the connection is closed, or null. */
async function pingsUntilClosed(
  pauses: readonly number[],
  isCalling: boolean,
): Promise<number | null> {
  let now = 0;
  let goaway: Buffer | null = null;
  const policy = new PingPolicy(
    (frame) => {
      goaway = frame;
    },
    () => now,
  );
  if (isCalling) policy.received({ type: HEADERS, flags: 4, stream: 1 });
  for (const [index, pause] of pauses.entries()) {
    now += pause;
    policy.received({ type: PING, flags: 0, stream: 0 });
    await new Promise((resolve) => setImmediate(resolve));
    if (goaway !== null) {
      expect(String(goaway)).toContain("too_many_pings");
      return index + 1;
    }
  }
  return null;
}

test("a client may ping every 5 s during a call, and is disconnected if it pings more often", async () => {
  const every = (ms: number): number[] => Array.from({ length: 10 }, () => ms);
  expect(await pingsUntilClosed(every(5_000), true)).toBeNull();
  expect(await pingsUntilClosed(every(4_999), true)).toBe(4);
  expect(await pingsUntilClosed(every(10_000), false)).toBe(4);
  expect(await pingsUntilClosed(every(7_200_000), false)).toBeNull();
});

test("a connection is closed only between two frames of the server", () => {
  let closed = false;
  let now = 0;
  const policy = new PingPolicy(
    () => {
      closed = true;
    },
    () => now++,
  );
  const settings = Buffer.from([0, 0, 6, 4, 0, 0, 0, 0, 0, 1, 2, 3, 4, 5, 6]);
  policy.sent(settings.subarray(0, 12));
  for (let i = 0; i < 5; i++) policy.received({ type: PING, flags: 0, stream: 0 });
  expect(closed).toBe(false);
  policy.sent(settings.subarray(12));
  expect(closed).toBe(true);
});
