import {
  type Generator,
  MILLISECOND,
  nextBelow,
  nextBetween,
  pick,
  SECOND,
} from "../../../../kernel/index.js";
import type { LeaseId, V3Response } from "../../../../models/etcd/index.js";
import { Difference } from "../difference.js";
import { idOf, LOG_LENGTH_MAX, type Stage, TICK } from "./stage.js";

const LEASE: LeaseId = "0000000000000001";

/** Clients renew a lease at all members while the lead moves. No reply may say that it has expired. */
export function renewInHandover(stage: Stage, g: Generator): void {
  const { members } = stage;
  stage.ask(stage.awaitLeader(), { op: "lease-grant", id: LEASE, ttl: 60 });
  for (let round = 0; round < 3; round++) {
    stage.moveLeader(g);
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
export function renewLate(stage: Stage, g: Generator): void {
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

/** With checkpoints every two seconds, a lease expires although the lead moves all the time, but a renewal still counts. */
export function expireInHandovers(stage: Stage, g: Generator): void {
  const ttl = 8;
  const exists = (): boolean => {
    const { result } = stage.ask(stage.awaitLeader(), { op: "lease-list" });
    return result.op === "lease-list" && result.leases.includes(LEASE);
  };
  const handOver = (): void => {
    stage.moveLeader(g);
    stage.wait(3.5 * SECOND);
  };
  stage.ask(stage.awaitLeader(), { op: "lease-grant", id: LEASE, ttl });
  stage.wait(6 * SECOND);
  stage.ask(pick(g, stage.members), { op: "lease-keep-alive", id: LEASE });
  for (let i = 0; i < 2; i++) handOver();
  if (!exists())
    throw new Difference("after a checkpoint, a new leader forgets that a lease was renewed");
  for (let i = 0; i < 8; i++) {
    handOver();
    if (!exists()) return;
  }
  throw new Difference("in spite of checkpoints, a lease never expires while the lead moves");
}

/** A new leader spreads out the ends of more leases than it can revoke in a second. None ends early, and all end. */
export function expireMany(stage: Stage, g: Generator): void {
  const [leases, ttl] = [1_100, 4];
  const count = (): number => {
    const { result } = stage.ask(stage.awaitLeader(), { op: "lease-list" });
    return result.op === "lease-list" ? result.leases.length : 0;
  };
  const leader = stage.awaitLeader();
  for (let i = 0; i < leases; i++) stage.send(leader, { op: "lease-grant", ttl }, () => {});
  stage.wait(SECOND);
  stage.moveLeader(g);
  stage.wait(ttl * SECOND);
  if (count() < leases) throw new Difference("one of many leases expires early at a new leader");
  stage.wait(6 * SECOND);
  if (count() > 0) throw new Difference("one of many leases doesn't expire at a new leader");
}

/** A lease expires while the leader drops proposals, because it hands over to a member that never answers. It must retry. */
export function expireInFailedHandover(stage: Stage, g: Generator): void {
  const ttl = 3;
  const leader = stage.awaitLeader();
  const follower = stage.follower(g);
  stage.ask(leader, { op: "lease-grant", id: LEASE, ttl });
  stage.wait(ttl * SECOND - nextBetween(g, 1, 3) * TICK);
  follower.isCutOff = true;
  stage.send(leader, { op: "move-leader", to: idOf(follower) }, () => {});
  stage.wait(12 * SECOND);
  const { result } = stage.ask(leader, { op: "lease-list" });
  if (result.op === "lease-list" && result.leases.length === 0) return;
  throw new Difference("a lease stays because the leader dropped its first revocation");
}

/** A lease is renewed shortly before its end, and all members restart from snapshots. The old checkpoint must not count. */
export function renewBeforeRestart(stage: Stage, g: Generator): void {
  const ttl = 12;
  const leader = stage.awaitLeader();
  stage.ask(leader, { op: "lease-grant", id: LEASE, ttl });
  stage.wait((ttl - 1) * SECOND);
  stage.ask(pick(g, stage.members), { op: "lease-keep-alive", id: LEASE });
  for (let i = 0; i < LOG_LENGTH_MAX; i++)
    stage.ask(leader, { op: "kv-put", key: "k", value: "v" });
  for (const member of stage.members) stage.cluster.stop(member, "stop");
  for (const member of stage.members) stage.cluster.start(member);
  stage.awaitService();
  stage.wait((ttl / 2) * SECOND);
  if (ttlIn(stage.ask(stage.awaitLeader(), { op: "lease-keep-alive", id: LEASE })) === ttl) return;
  throw new Difference("after a restart, a lease expires as if it had not been renewed");
}
