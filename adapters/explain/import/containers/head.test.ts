import { expect, test } from "vitest";
import { readLogger } from "./logger.js";

const NOON = Date.UTC(2026, 2, 2, 12) * 1_000;

test.each([
  "[41] 2026/03/02 12:00:00.000000 [WRN] disk is slow",
  "WARN  [main] 2026-03-02 12:00:00,000 disk is slow",
  "[warning] 2026-03-02T12:00:00Z disk is slow",
  "2026.03.02 12:00:00.000 [ 41 ] {} <Warning> disk is slow",
  "2026-03-02T12:00:00.000Z|00007|raft|WARN|disk is slow",
  "02-Mar-2026 12:00:00.000 WARNING disk is slow",
  "W20260302 12:00:00.000000 disk.go:28 disk is slow",
  "Mon Mar  2 12:00:00 2026 [warn] disk is slow",
  "[2026-03-02 13:00:00.000000 +0100] W [disk] disk is slow",
  '{"t":{"$date":"2026-03-02T12:00:00.000+00:00"},"s":"W","msg":"disk is slow"}',
])("the time and the level of `%s` are read", (line) => {
  const logged = readLogger(line);
  expect(logged).toMatchObject({ stamp: { clock: NOON }, level: "warning" });
  expect(logged?.message).toMatch(/^(?:\[disk\] )?disk is slow$/);
});

test("a level in small letters is read after a process and a name", () => {
  expect(readLogger("[41] db-1 ring warning [NET ] no link")?.level).toBe("warning");
});

test.each(["expires 2026-03-02 12:00:00 UTC", "[41] got an error from the disk"])(
  "the prose `%s` has no head",
  (line) => expect(readLogger(line)).toBeNull(),
);
