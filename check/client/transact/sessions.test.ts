import { afterEach, expect, test, vi } from "vitest";
import { Sessions } from "./sessions.js";

const SERVER = { host: "db", port: 1 };
const READ = [{ op: "read", key: 1 }] as const;

afterEach(() => void vi.useRealTimers());

test("a session is kept after an outcome, and closed after a timeout, because it may hold locks", async () => {
  vi.useFakeTimers();
  const connections: { destroy: () => void }[] = [];
  const replies: unknown[] = [[["7"]], null, new Promise(() => {}), [[]]];
  const sessions = new Sessions((_, { session }: { session?: { db?: unknown } }) => {
    if (session && !session.db)
      session.db = connections[connections.push({ destroy: vi.fn() }) - 1];
    return replies.shift();
  }, expect.unreachable);
  expect(await sessions.transact(SERVER, READ)).toEqual({ outcome: "committed", lists: [[7]] });
  expect(await sessions.transact(SERVER, READ)).toEqual({ outcome: "aborted" });
  const hanging = sessions.transact(SERVER, READ);
  await vi.runAllTimersAsync();
  expect(await hanging).toMatchObject({ outcome: "unknown" });
  expect(connections).toHaveLength(1);
  expect(connections[0]?.destroy).toHaveBeenCalled();
  await sessions.transact(SERVER, READ);
  expect(connections).toHaveLength(2);
});
