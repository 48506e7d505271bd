import { expect, test } from "vitest";
import type { HostReading } from "../../core/operate/status/index.js";
import { raucHost } from "../../sim/twin/testing.js";
import { migrateLook } from "./former-looks.js";

const migrated = (reading: HostReading) =>
  migrateLook({ kind: "looked", reading, claim: null, note: null });

test("the sentences of an old look become the reasons of its parts", () => {
  const unknown = [
    "running services: no bus: gone",
    "other clusters of etcd: two",
    "etcd: needs a login",
  ];
  const status = { ...raucHost(1), unknown };
  const unread = { baseline: "no bus: gone", otherMembers: "two", etcd: "needs a login" };
  expect(migrated({ name: "a", status })).toHaveProperty("reading.status", {
    ...raucHost(1),
    unread,
  });
});

test("only a refused login of an old look becomes a login error", () => {
  const silent = (error: string) => migrated({ name: "a", status: null, error });
  expect(silent("core@a accepted none of the keys")).toHaveProperty("reading.isLoginError", true);
  expect(silent("cannot resolve a")).not.toHaveProperty("reading.isLoginError");
});
