import { type Generator, MILLISECOND, nextBelow, pick, SECOND } from "../../../../kernel/index.js";
import type { V3Request } from "../../../../models/etcd/index.js";
import { Difference } from "../difference.js";
import type { TrialMember } from "./cluster.js";
import { ALL_KEYS, idOf, LOG_LENGTH_MAX, type Stage, TICK } from "./stage.js";

/** Members crash before their database has committed an acknowledged write. Nothing that clients can read may change. */
export function crashAfterWrite(stage: Stage, g: Generator): void {
  const { cluster, members } = stage;
  for (let round = 1; round <= 4; round++) {
    const member = pick(g, members);
    const last = writeSome(stage, g, member, round);
    const before = stage.contentsOf(member);
    stage.wait(nextBelow(g, 60 * MILLISECOND));
    const crashed = nextBelow(g, 2) === 0 ? members : [pick(g, members)];
    for (const each of crashed) cluster.stop(each, "crash");
    for (const each of crashed) cluster.start(each);
    stage.awaitService();
    for (const each of members) {
      const after = stage.contentsOf(each);
      if (after === before) continue;
      throw new Difference(
        `after ${last} and a crash, ${each.name} has ${after} instead of ${before}`,
      );
    }
  }
}

/** Writes keys with and without a lease, and may remove them again. Returns the name of the last request. */
function writeSome(stage: Stage, g: Generator, member: TrialMember, round: number): string {
  const lease = String(round).padStart(16, "0");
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

/** A follower crashes while it saves the leader's snapshot. It must start from any part of that, and catch up. */
export function crashInSnapshot(stage: Stage, g: Generator): void {
  const { cluster } = stage;
  for (let round = 0; round < 3; round++) {
    const leader = stage.awaitLeader();
    const follower = stage.follower(g);
    follower.isCutOff = true;
    for (let i = 0; i < 2 * LOG_LENGTH_MAX; i++) {
      stage.ask(leader, { op: "kv-put", key: "key", value: String(i) });
    }
    follower.isCutOff = false;
    const deadline = cluster.now + 10 * TICK;
    const isSaving = (): boolean =>
      follower.state.disk.pending.some(({ kind }) => kind === "snapshot");
    cluster.runUntil(() => isSaving() || cluster.now > deadline);
    cluster.stop(follower, "crash");
    cluster.start(follower);
    stage.awaitService();
    if (stage.contentsOf(follower) === stage.contentsOf(leader)) continue;
    throw new Difference(`${follower.name} has other keys after a crash during a snapshot`);
  }
}

/** The leader removes itself, and is cut off before the others can tell it to stop. */
export function removeLeader(stage: Stage): void {
  // etcd refuses changes of the membership until its members have been connected for five seconds.
  stage.wait(6 * SECOND);
  const leader = stage.awaitLeader();
  stage.ask(leader, { op: "member-remove", member: idOf(leader) });
  leader.isCutOff = true;
  stage.wait(20 * TICK);
  if (leader.state.run !== null)
    throw new Difference(`${leader.name} has removed itself, but runs`);
  stage.ask(stage.awaitLeader(), { op: "kv-put", key: "key", value: "1" });
}

/** A member crashes while an alarm forbids all writes. They are refused until it is disarmed, and no longer. */
export function crashInAlarm(stage: Stage, g: Generator): void {
  const { cluster, members } = stage;
  const alarm = {
    op: "alarm",
    member: "00000000000000aa",
    alarm: pick(g, ["corrupt", "nospace"] as const),
  } as const;
  const put = { op: "kv-put", key: "key", value: "1" } as const;
  stage.ask(pick(g, members), { ...alarm, action: "activate" });
  const crashed = pick(g, members);
  cluster.stop(crashed, "crash");
  cluster.start(crashed);
  stage.awaitService();
  for (const member of members) {
    if (!stage.attempt(member, put).ok) continue;
    throw new Difference(`${member.name} accepts a write in spite of the alarm ${alarm.alarm}`);
  }
  stage.ask(pick(g, members), { ...alarm, action: "deactivate" });
  for (const member of members) stage.ask(member, put);
}
