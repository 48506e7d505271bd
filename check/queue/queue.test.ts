import { expect, test } from "vitest";
import {
  DatabaseError,
  explain,
  isPassing,
  withoutPassword,
} from "../../adapters/clients/postgres/index.js";
import { chunkSize, chunksAhead } from "./chunk.js";

test("a machine needs about ten seconds for a chunk, whatever a seed costs", () => {
  expect(chunkSize(50, 100_000, 4)).toBe(200);
  expect(chunkSize(60_000, 100_000, 4)).toBe(1);
  expect(chunkSize(0.01, 100_000, 4)).toBe(5_000);
});

test("the first chunks are small, because nobody knows yet what a seed costs", () => {
  expect(chunkSize(null, 10_000, 8)).toBe(10);
});

test("the last chunks are small, so that all workers have some", () => {
  expect(chunkSize(10, 80, 10)).toBe(4);
  expect(chunkSize(10, 1, 10)).toBe(1);
});

test("there are always chunks for workers that finish theirs or join", () => {
  for (const workers of [0, 1, 10, 1_000]) {
    expect(chunksAhead(workers)).toBeGreaterThan(2 * workers);
  }
});

const SECRET = "s3cret";

test("messages show the server, and never a password", () => {
  const url = `postgres://me:${SECRET}@db:5433/orrery?password=${SECRET}`;
  expect(withoutPassword(url)).toBe("postgres://me@db:5433/orrery");
  for (const wrong of [
    `postgres:/me:${SECRET}@db/orrery`,
    `mysql://me:${SECRET}@db/orrery`,
    SECRET,
  ]) {
    expect(() => withoutPassword(wrong)).toThrow(DatabaseError);
    expect(() => withoutPassword(wrong)).not.toThrow(SECRET);
  }
});

/** An error as `pg` throws it. */
const failure = (code: string, message: string) => Object.assign(new Error(message), { code });

test("a restart of the server passes, a wrong password does not", () => {
  expect(isPassing(failure("ECONNREFUSED", "connect ECONNREFUSED 127.0.0.1:5432"))).toBe(true);
  expect(isPassing(failure("57P01", "terminating connection"))).toBe(true);
  expect(isPassing(new Error("Connection terminated unexpectedly"))).toBe(true);
  expect(isPassing(failure("28P01", "password authentication failed"))).toBe(false);
});

test("a name with several addresses is refused with the reason of the first", () => {
  const refused = failure("ECONNREFUSED", "connect ECONNREFUSED ::1:5432");
  const all = Object.assign(new AggregateError([refused]), { code: "ECONNREFUSED" });
  expect(explain(all, "postgres://localhost").found).toBe(refused.message);
});
