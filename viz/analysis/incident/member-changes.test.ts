import { expect, test } from "vitest";
import { type LogRecord, SECOND } from "../../../core/kernel/index.js";
import { fakeLog } from "../../testing/fake-log.js";
import { Timeline } from "../timeline/index.js";
import { memberChanges } from "./index.js";
import { membersAt } from "./members.js";

test("one pass over a log counts members as membersAt does at each moment", () => {
  const { header } = fakeLog({ hosts: 3 });
  const fact = (seq: number, host: string, kind: string, data = {}): LogRecord => {
    return { seq, at: seq * SECOND, host, type: "fact", kind, data, cause: null };
  };
  const hosts = ["a1", "a2", "a3"];
  const records = [
    ...hosts.map((host, i) => fact(i + 1, host, "host.up", { boot: 1, version: "1", slot: "A" })),
    ...hosts.map((host, i) => fact(i + 4, host, "etcd.started", { member: `m${i}`, cluster: "c" })),
    fact(7, "a2", "etcd.stopped", { reason: "crashed" }),
    fact(8, "a3", "host.down", { reason: "power-loss" }),
    fact(9, "a1", "etcd.member-removed", { member: "m2" }),
  ];
  const timeline = Timeline.of(header, records);
  const changes = memberChanges(timeline, "");
  expect(changes.map(({ alive, needed, voters }) => [alive, needed, voters])).toEqual([
    [1, 1, 1],
    [2, 2, 2],
    [3, 2, 3],
    [2, 2, 3],
    [1, 2, 3],
    [1, 2, 2],
  ]);
  for (const { alive, at, needed, voters } of changes) {
    const members = membersAt(timeline, "", timeline.seekTime(at));
    const counted = [members.alive.length, members.needed, members.voters.length];
    expect(counted).toEqual([alive, needed, voters]);
  }
});
