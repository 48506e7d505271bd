import { expect, test } from "vitest";
import type { LogRecord } from "../../../core/kernel/index.js";
import { Timeline } from "./timeline.js";

test("members are those that were added and not removed, however often their facts are repeated", () => {
  const add = (member: string, learner = false) => ({ member, learner });
  const facts: readonly (readonly [host: string, kind: string, data: object])[] = [
    ["a", "etcd.started", { member: "1a", cluster: "k" }],
    ["a", "etcd.member-added", add("1a")],
    ["a", "etcd.member-added", add("2b", true)],
    ["a", "etcd.member-promoted", { member: "2b" }],
    ["a", "etcd.member-removed", { member: "1a" }],
    // A member that starts reads the whole history again.
    ["b", "etcd.started", { member: "2b", cluster: "k" }],
    ["b", "etcd.member-added", add("1a")],
    ["b", "etcd.member-added", add("2b", true)],
  ];
  const records = facts.map(([host, kind, data], seq): LogRecord => {
    return { seq, at: seq, host, type: "fact", kind, data, cause: null };
  });
  const timeline = Timeline.of({ orrery: 1, kind: "run", origin: {} }, records);
  const voters = (index: number): string[] =>
    timeline.at(index).members.flatMap(({ id, votes, removed }) => (votes && !removed ? [id] : []));
  expect(voters(2)).toEqual(["1a"]);
  expect(voters(3)).toEqual(["1a", "2b"]);
  expect(voters(7)).toEqual(["2b"]);
  expect(timeline.latest.members[1]).toMatchObject({ host: "b", cluster: "k" });
});
