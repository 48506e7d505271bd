import type { LeaseId, V3Request, V3Response } from "../../../../etcd/index.js";
import {
  createGenerator,
  type Generator,
  MILLISECOND,
  nextBelow,
  nextBetween,
  pick,
  SECOND,
} from "../../../../kernel/index.js";
import { Difference, differenceIn } from "../../difference.js";
import { inconsistencyOf } from "../consistency.js";
import type { TrialMember } from "./cluster.js";
import { LOG_LENGTH_MAX, type Mistakes, Stage, TICK } from "./stage.js";

/** Number of trials. All of them hold with an etcd without mistakes. */
export const RACE_TRIALS = 200;

const RACES = [crashAfterWrite, renewInHandover, renewLate, removeLeader, watchAcrossSnapshot];

const LEASE: LeaseId = "0000000000000001";
const ALL_KEYS = { key: "\0", rangeEnd: "\0" } as const;

/**
 * Runs trial `seed`, from 0 to `RACE_TRIALS - 1`: aims a failure or a request at a moment that lasts only milliseconds,
 * so that random ones rarely hit it. Returns the first difference from what etcd promises; null if there is none.
 */
export function tryRace(seed: number, mistakes: Mistakes = {}): string | null {
  const g = createGenerator(seed, "etcd-race");
  const race = RACES[seed % RACES.length] ?? crashAfterWrite;
  // etcd 3.4 has known bugs in watches and leases.
  const version = race === crashAfterWrite ? pick(g, ["3.4.23", "3.6.16"]) : "3.6.16";
  return differenceIn(() => {
    const stage = new Stage(g, version, mistakes);
    race(stage, g);
    for (const { name, state } of stage.members) {
      const detail = state.run === null ? null : inconsistencyOf(state, state.run);
      if (detail !== null) throw new Difference(`${name}: ${detail}`);
    }
  });
}

/** Members crash before their database has committed an acknowledged write. Nothing that clients can read may change. */
function crashAfterWrite(stage: Stage, g: Generator): void {
  const { cluster, members } = stage;
  for (let round = 1; round <= 4; round++) {
    const member = pick(g, members);
    const last = writeSome(stage, g, member, round);
    const before = contentsOf(stage, member);
    stage.wait(nextBelow(g, 60 * MILLISECOND));
    const crashed = nextBelow(g, 2) === 0 ? members : [pick(g, members)];
    for (const each of crashed) cluster.stop(each, "crash");
    for (const each of crashed) cluster.start(each);
    stage.awaitService();
    for (const each of members) {
      const after = contentsOf(stage, each);
      if (after === before) continue;
      throw new Difference(
        `after ${last} and a crash, ${each.name} has ${after} instead of ${before}`,
      );
    }
  }
}

/** Writes keys with and without a lease, and may remove them again. Returns the name of the last request. */
function writeSome(stage: Stage, g: Generator, member: TrialMember, round: number): string {
  const lease = String(round).padStart(LEASE.length, "0");
  stage.ask(member, { op: "lease-grant", id: lease, ttl: 1_000 });
  stage.ask(member, { op: "kv-put", key: `leased/${round}`, value: "1", lease });
  const write = pick<V3Request>(g, [
    { op: "kv-put", key: "key", value: String(round) },
    { op: "kv-delete-range", ...ALL_KEYS },
    { op: "lease-revoke", id: lease },
  ]);
  const { revision } = stage.ask(member, write).header;
  const upkeep = pick<V3Request | null>(g, [
    { op: "kv-compact", revision },
    { op: "defragment" },
    null,
  ]);
  if (upkeep !== null) stage.ask(member, upkeep);
  return (upkeep ?? write).op;
}

/** The revision, keys and leases of a member, as text. */
function contentsOf(stage: Stage, member: TrialMember): string {
  const keys = stage.ask(member, { op: "kv-range", ...ALL_KEYS });
  const leases = stage.ask(member, { op: "lease-list" }).result;
  const ids = leases.op === "lease-list" ? [...leases.leases].sort() : [];
  const kvs = keys.result.op === "kv-range" ? keys.result.kvs : [];
  const rows = kvs.map(({ key, value, modRevision }) => `${key}=${value} of ${modRevision}`);
  return `revision ${keys.header.revision}, keys [${rows.join(", ")}] and leases [${ids.join(", ")}]`;
}

/** Clients renew a lease at all members while the lead moves. No reply may say that it has expired. */
function renewInHandover(stage: Stage, g: Generator): void {
  const { members } = stage;
  stage.ask(stage.awaitLeader(), { op: "lease-grant", id: LEASE, ttl: 60 });
  for (let round = 0; round < 3; round++) {
    const leader = stage.awaitLeader();
    const others = members.filter((member) => member !== leader);
    const to = pick(g, others).state.run?.memberId ?? "";
    stage.send(leader, { op: "move-leader", to }, () => {});
    for (let i = 0; i < 20; i++) {
      const member = pick(g, members);
      stage.send(member, { op: "lease-keep-alive", id: LEASE }, (reply) => {
        if (ttlIn(reply) !== 0) return;
        throw new Difference(`while the lead moves, ${member.name} calls a live lease expired`);
      });
      stage.wait(nextBelow(g, 2 * MILLISECOND));
    }
    stage.wait(3 * TICK);
  }
}

/** A client renews a lease that has expired, before the leader has revoked it. */
function renewLate(stage: Stage, g: Generator): void {
  const ttl = nextBetween(g, 2, 4);
  stage.ask(stage.awaitLeader(), { op: "lease-grant", id: LEASE, ttl });
  const late = nextBetween(g, 1, 100);
  stage.wait(ttl * SECOND + late * MILLISECOND);
  const member = pick(g, stage.members);
  if (ttlIn(stage.ask(member, { op: "lease-keep-alive", id: LEASE })) === 0) return;
  throw new Difference(`${member.name} renews a lease ${late} ms after it has expired`);
}

function ttlIn(reply: V3Response): number | null {
  return reply.ok && reply.result.op === "lease-keep-alive" ? reply.result.ttl : null;
}

/** The leader removes itself, and is cut off before the others can tell it to stop. */
function removeLeader(stage: Stage): void {
  // etcd refuses changes of the membership until its members have been connected for five seconds.
  stage.wait(6 * SECOND);
  const leader = stage.awaitLeader();
  stage.ask(leader, { op: "member-remove", member: leader.state.run?.memberId ?? "" });
  leader.isCutOff = true;
  stage.wait(20 * TICK);
  if (leader.state.run !== null)
    throw new Difference(`${leader.name} has removed itself, but runs`);
  stage.ask(stage.awaitLeader(), { op: "kv-put", key: "key", value: "1" });
}

/** A follower catches up from a snapshot. Its watch must receive every change in it, once and in order. */
function watchAcrossSnapshot(stage: Stage, g: Generator): void {
  const leader = stage.awaitLeader();
  const followers = stage.members.filter((member) => member !== leader);
  const follower = pick(g, followers);
  const received: number[] = [];
  const stream = stage.send(follower, { op: "watch-stream" }, (reply) => {
    if (!reply.ok || reply.result.op !== "watch-response") return;
    received.push(...reply.result.events.map(({ kv }) => kv.modRevision));
  });
  stage.write(follower, stream, { type: "create", ...ALL_KEYS });
  const written: number[] = [];
  const put = (count: number): void => {
    for (let i = 0; i < count; i++) {
      written.push(
        stage.ask(leader, { op: "kv-put", key: `k${i % 3}`, value: "1" }).header.revision,
      );
    }
  };
  put(nextBelow(g, 3));
  follower.isCutOff = true;
  put(2 * LOG_LENGTH_MAX);
  follower.isCutOff = false;
  stage.wait(nextBelow(g, 3 * TICK));
  put(nextBelow(g, 3));
  stage.wait(2 * SECOND);
  if (received.join() === written.join()) return;
  throw new Difference(
    `after a snapshot, a watch of ${follower.name} has received the revisions [${received.join(", ")}], not ${written[0]} to ${written.at(-1)}`,
  );
}
