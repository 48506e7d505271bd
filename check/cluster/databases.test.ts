import { expect, test } from "vitest";
import { dependenciesOf } from "../../sim/scenario/index.js";
import { dependenciesIn } from "./databases.js";
import { cluster } from "./index.js";

const WORKER = new URL("testing/worker.mjs", import.meta.url);
const redis = { unit: "redis.service", path: "/usr/bin/redis-server", copies: 1 };
const own = { unit: "app.service", path: "app.mjs" };

test("a known database is a dependency only in one copy, and beside a program of the user's", () => {
  expect(dependenciesIn([redis, own])).toEqual(["redis-1"]);
  expect(dependenciesIn([redis])).toEqual([]);
  expect(dependenciesIn([{ ...redis, copies: 3 }, own])).toEqual([]);
});

test("a cluster can name its dependencies", () => {
  const of = (dependencies: string[]) =>
    cluster({ etcd: false, dependencies }).program("worker.service", WORKER).scenario;
  expect(dependenciesOf(of(["worker-2"]))).toEqual(["worker-2"]);
  expect(dependenciesOf(of([]))).toEqual([]);
  expect(() => of(["wroker-2"])).toThrow(/worker-2/);
});

test("a database that does not fit is refused with the reason", () => {
  const app = cluster({ etcd: false }).program("worker.service", WORKER);
  expect(() => app.database("oracle").scenario).toThrow(
    /found the database oracle, expected postgres/,
  );
  expect(() => app.database("redis").database("redis").scenario).toThrow(/one of each kind/);
  expect(() => cluster().database("redis").scenario).toThrow(/add a program/);
});
