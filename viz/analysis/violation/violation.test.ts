import { expect, test } from "vitest";
import type { LogHeader, LogRecord } from "../../../core/kernel/index.js";
import { Timeline } from "../timeline/index.js";
import { storyOfViolation } from "./index.js";

const HOSTS = ["voter-1", "voter-2", "voter-3"];
const HEADER: LogHeader = {
  orrery: 1,
  kind: "run",
  origin: { scenario: { name: "t", hosts: HOSTS.map((name) => ({ name })) } },
};

/** Raft knows members by the first 13 hex digits of their IDs. */
const ids = HOSTS.map((_, i) => `000000000000${i + 1}000`);

type Fact = readonly [host: string, kind: string, data: object];

/** The story of the last of these facts, which come a second apart. */
function storyOf(...facts: readonly Fact[]) {
  const started = HOSTS.map((host, i): Fact => [host, "etcd.started", { member: ids[i] }]);
  const records = [...started, ...facts].map(
    ([host, kind, data], i): LogRecord => ({
      seq: i,
      at: i * 1_000_000,
      host,
      type: "fact",
      kind,
      data,
      cause: i === 0 ? null : i - 1,
    }),
  );
  return storyOfViolation(Timeline.of(HEADER, records), records.length - 1);
}

const stands = (host: string, term: number): Fact => [host, "raft.became-candidate", { term }];
const leads = (host: string, term: number): Fact => [host, "raft.became-leader", { term }];
const counts = (host: string, from: number, term: number): Fact => {
  return [host, "raft.vote-received", { response: "MsgVoteResp", from, granted: true, term }];
};
const votes = (host: string, from: number, term: number): Fact => {
  return [host, "raft.vote-cast", { request: "MsgVote", from, term, vote: 0 }];
};
const violated = (invariant: string, detail: string, ...hosts: readonly string[]): Fact => {
  return ["", "invariant.violated", { invariant, detail, hosts }];
};

test("two leaders: the histories of both sides meet in the voter that forgot its vote", () => {
  const story = storyOf(
    stands("voter-1", 2),
    counts("voter-1", 1, 2),
    votes("voter-2", 1, 2),
    counts("voter-1", 2, 2),
    leads("voter-1", 2),
    ["voter-2", "host.down", { reason: "power-loss" }],
    ["voter-2", "raft.started", { term: 1 }],
    stands("voter-3", 2),
    counts("voter-3", 3, 2),
    votes("voter-2", 3, 2),
    counts("voter-3", 2, 2),
    leads("voter-3", 2),
    violated("raft-election-safety", "two leaders in term 2", "voter-1", "voter-3"),
  );
  expect(story?.sentence).toBe(
    "two leaders in term 2: voter-2 voted for voter-1, lost power before the vote was synced, " +
      "then voted for voter-3",
  );
  expect(story?.moments.map(({ host, text }) => [host, text])).toEqual([
    ["voter-1", "voter-1 stood for election in term 2, and voted for itself"],
    ["voter-2", "voter-2 voted in term 2, for voter-1"],
    ["voter-1", "voter-1 became leader of term 2, with the votes of itself and voter-2"],
    ["voter-2", "voter-2 lost power"],
    ["voter-2", "etcd started again on voter-2 without its vote in term 2"],
    ["voter-3", "voter-3 stood for election in term 2, and voted for itself"],
    ["voter-2", "voter-2 voted again in term 2, for voter-3"],
    ["voter-3", "voter-3 became leader of term 2 too, with the votes of itself and voter-2"],
  ]);
});

test("a lost entry: the voters had longer logs than the leader that they elected", () => {
  const voteOf = (host: string, lastIndex: number): Fact => {
    const logs = { candidateTerm: 2, candidateIndex: 7, lastTerm: 2, lastIndex };
    return [host, "raft.vote-cast", { request: "MsgVote", from: 3, term: 3, ...logs }];
  };
  const story = storyOf(
    leads("voter-1", 2),
    stands("voter-3", 3),
    voteOf("voter-2", 9),
    counts("voter-3", 2, 3),
    leads("voter-3", 3),
    violated(
      "raft-leader-completeness",
      "the leader of term 3 ends at 7 and lacks entry 9 of term 2",
      "voter-3",
    ),
  );
  expect(story?.sentence).toBe(
    "committed entry 9 of term 2 was lost: voter-3 became leader of term 3 without it, " +
      "as voter-2 voted for it although its log was longer",
  );
});

test("a stale read: somebody knew of a later revision before it began", () => {
  const asks = (host: string, call: number, request: object): Fact => {
    return [host, "client.invoked", { call, member: "voter-2", request }];
  };
  const gets = (host: string, call: number, revision: number): Fact => {
    return [host, "client.returned", { call, response: { header: { revision } } }];
  };
  const story = storyOf(
    asks("app", 1, { op: "kv-put", key: "/k", value: "new" }),
    gets("app", 1, 5),
    asks("reader", 1, { op: "kv-range", key: "/k" }),
    gets("reader", 1, 4),
    violated(
      "etcd-linearizability",
      'no order explains the 2 operations: get("/k") from 5.000 s to 6.000 s returned "old" at ' +
        'revision 4, but after the 1 operations that fit, "new" at revision 5 was possible',
    ),
  );
  expect(story?.sentence).toBe(
    'a stale read: voter-2 answered reader\'s get("/k") with "old" at revision 4, although app ' +
      'had received revision 5 for put("/k", "new") before',
  );
});

test("a reboot lock with too many holders, and a unit that runs twice", () => {
  const lock = (host: string, ...holders: readonly string[]): Fact => {
    return [host, "lock.semaphore", { semaphore: 0, max: 1, holders }];
  };
  const locked = storyOf(
    lock("voter-1", "voter-1"),
    lock("voter-2", "voter-1", "voter-2"),
    violated("reboot-lock-bound", "2 hosts hold the reboot lock, whose maximum is 1", "voter-2"),
  );
  expect(locked?.sentence).toBe(
    "voter-1 and voter-2 hold the reboot lock, which 1 may hold: voter-2 took it while voter-1 had it",
  );
  const runs = (host: string): Fact => {
    return [host, "systemd.unit", { unit: "web.service", active: "active", sub: "running" }];
  };
  const twice = storyOf(
    runs("voter-1"),
    ["", "fleet.unscheduled", { unit: "web.service", machine: "voter-1", reason: "gone" }],
    ["", "fleet.scheduled", { unit: "web.service", machine: "voter-2", reason: "" }],
    runs("voter-2"),
    violated("fleet-single-copy", "2 copies of web.service", "voter-1", "voter-2"),
  );
  expect(twice?.sentence).toBe(
    "web.service runs on voter-1 and voter-2: fleet moved it to voter-2 (gone), " +
      "but voter-1 never stopped it",
  );
});

test("an invariant without a story of its own names hosts instead of raft's IDs", () => {
  const story = storyOf(
    ["voter-1", "host.up", { version: "1.0.0" }],
    ["voter-2", "host.up", { version: "1.0.0" }],
    violated("raft-read-rules", "1 asked 3 twice, before \u001b[2J", "voter-1"),
  );
  expect(story?.sentence).toBe("voter-1: 1 asked 3 twice, before ·[2J");
  expect(story?.moments.map(({ host }) => host)).toEqual(["voter-1"]);
});

test("other records have no story", () => {
  expect(storyOf(stands("voter-1", 2))).toBeNull();
});

test("a large value in the detail of a violation is shortened", () => {
  const story = storyOf(violated("etcd-v3-replies", `got "${"x".repeat(80_000)}"`));
  expect(story?.sentence).toBe(`got "${"x".repeat(20)}… (80000 characters)"`);
});
