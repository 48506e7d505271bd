import { expect, test } from "vitest";
import { defineDaemon } from "../../core/host/index.js";
import { SECOND } from "../../core/kernel/index.js";
import { earlyEndOf } from "../search/early-end.js";
import { cluster } from "./index.js";

const idle = defineDaemon<null, never, never, number>({
  program: "idle",
  create: () => null,
  step() {},
});
const alone = cluster({ etcd: false }).daemon(idle);

test("the first seeds and each eighth one run to their end", () => {
  const ends = [0, 19, 24, 25].map((position) => earlyEndOf(alone.subject(), position));
  expect(ends).toEqual([null, null, null, 43 * SECOND]);
});

test("a seed waits for its last request, and for the exception that a property allows", () => {
  const requests = [{ at: "50s", to: "idle-1", request: 1 }];
  const asked = cluster({ etcd: false }).daemon(idle, { requests });
  expect(earlyEndOf(asked.subject(), 101)).toBe(53 * SECOND);
  expect(earlyEndOf(alone.always("a", () => true, { within: "10s" }).subject(), 101)).toBe(
    53 * SECOND,
  );
  expect(earlyEndOf(alone.always("a", () => true, { within: "30s" }).subject(), 101)).toBeNull();
});

test("a seed without a nemesis runs to its end", () => {
  expect(earlyEndOf(cluster().daemon(idle).subject(), 101)).toBeNull();
});

test("a seed of whole hosts runs to its end, although it has a nemesis", () => {
  const hosts = cluster();
  expect(String(hosts)).toContain("nemesis");
  expect(earlyEndOf(hosts.subject(), 101)).toBeNull();
});
