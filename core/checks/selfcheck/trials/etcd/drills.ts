import { type Generator, MINUTE, nextBetween, pick, SECOND } from "../../../../kernel/index.js";
import type { V3Request } from "../../../../models/etcd/index.js";
import { backupOf } from "../../../../models/etcd/index.js";
import { Difference } from "../difference.js";
import { idOf, type Stage, TICK } from "./stage.js";

/** Revisions that members keep in `compactByRevision`. */
export const RETAINED_REVISIONS = 5;

/** Writes enough for a few snapshots, or too little for one. Returns the last revision. */
function writeMany(stage: Stage, g: Generator): number {
  const member = pick(g, stage.members);
  const granted = stage.ask(member, { op: "lease-grant", ttl: 1_000 }).result;
  const lease = granted.op === "lease-grant" ? granted.id : "";
  let revision = 0;
  for (let i = nextBetween(g, RETAINED_REVISIONS + 2, 30); i > 0; i--) {
    const put = { op: "kv-put", key: `k${i % 4}`, value: String(i), lease } as const;
    revision = stage.ask(member, put).header.revision;
  }
  return revision;
}

function expectSame(found: unknown, expected: unknown, what: string): void {
  const [left, right] = [JSON.stringify(found), JSON.stringify(expected)];
  if (left !== right) throw new Difference(`${what} ${left} instead of ${right}`);
}

/** Two members are lost for good. With --force-new-cluster, the third goes on alone with all data. */
export function recoverAlone(stage: Stage, g: Generator): void {
  const survivor = pick(g, stage.members);
  writeMany(stage, g);
  const before = stage.contentsOf(survivor);
  // The commit index reaches the disk only with the next entry, and uncommitted entries are dropped.
  stage.ask(survivor, { op: "alarm", action: "get", member: "", alarm: "none" });
  for (const member of stage.members) stage.cluster.stop(member, "crash");
  stage.startWith(survivor, { forceNewCluster: true });
  stage.wait(30 * TICK);
  expectSame(stage.contentsOf(survivor), before, "after --force-new-cluster, a member has");
  const names = stage.membersKnownTo(survivor).map(({ name }) => name);
  expectSame(names, [survivor.name], "after --force-new-cluster, the members are");
}

/** All disks are lost. A new cluster from a backup has exactly what was there at the backup. */
export function restoreBackup(stage: Stage, g: Generator): void {
  const source = pick(g, stage.members);
  writeMany(stage, g);
  const before = stage.contentsOf(source);
  const { result } = stage.ask(source, { op: "snapshot" });
  if (result.op !== "snapshot") throw new Difference(`a backup is answered with ${result.op}`);
  writeMany(stage, g);
  const restore = backupOf(result.image);
  for (const member of stage.members) stage.cluster.stop(member, "crash");
  for (const member of stage.members) stage.startWith(member, { restore, clusterToken: "new" });
  stage.awaitService();
  for (const member of stage.members) {
    expectSame(stage.contentsOf(member), before, `after a restore, ${member.name} has`);
  }
  writeMany(stage, g);
}

/** A member gets a new peer URL, but not that of another one. All members know it, also after a crash. */
export function changePeerUrl(stage: Stage, g: Generator): void {
  const { cluster, members } = stage;
  const leader = stage.awaitLeader();
  const member = idOf(stage.follower(g));
  const taken = [`http://${leader.name}:2380`];
  if (stage.attempt(leader, { op: "member-update", member, peerUrls: taken }).ok) {
    throw new Difference("a member gets the peer URL of another one");
  }
  const peerUrls = ["http://moved:2380"];
  const expected = stage
    .membersKnownTo(leader)
    .map((each) => (each.id === member ? { ...each, peerUrls } : each));
  stage.ask(pick(g, members), { op: "member-update", member, peerUrls });
  writeMany(stage, g);
  const crashed = pick(g, members);
  cluster.stop(crashed, "crash");
  cluster.start(crashed);
  stage.awaitService();
  for (const each of members) {
    expectSame(stage.membersKnownTo(each), expected, `${each.name} lists the members`);
  }
}

/** Idle members report the same status. A transfer of the lead to one that is cut off fails, and changes nothing. */
export function askForStatus(stage: Stage, g: Generator): void {
  const revision = writeMany(stage, g);
  stage.wait(3 * TICK);
  const leader = stage.awaitLeader();
  const { term, log } = leader.state.run?.node ?? {};
  const hash = stage.ask(leader, { op: "hash-kv", revision }).result;
  for (const member of stage.members) {
    const status = stage.ask(member, { op: "status" }).result;
    if (status.op !== "status") throw new Difference(`a status is answered with ${status.op}`);
    const found = [status.leader, status.raftTerm, status.raftAppliedIndex, status.errors];
    const what = `as its leader, term, index and errors, ${member.name} reports`;
    expectSame(found, [idOf(leader), term, log?.committed, []], what);
    const own = stage.ask(member, { op: "hash-kv", revision }).result;
    expectSame(own, hash, `${member.name} has the hash`);
  }
  const absent = stage.follower(g);
  absent.isCutOff = true;
  stage.ask(leader, { op: "kv-put", key: "key", value: "1" });
  if (stage.attempt(leader, { op: "move-leader", to: idOf(absent) }).ok) {
    throw new Difference("the lead moves to a member that is cut off");
  }
  stage.ask(leader, { op: "kv-put", key: "key", value: "2" });
  const { result } = stage.ask(absent, { op: "status" });
  const errors = result.op === "status" ? result.errors : [];
  expectSame(errors, ["etcdserver: no leader"], "a member that is cut off reports");
}

/** A cluster of etcd 3.6 accepts one downgrade at a time, and only to the version before. */
export function downgrade(stage: Stage, g: Generator): void {
  const expect = (action: "validate" | "enable" | "cancel", version: string, ok: boolean): void => {
    const request: V3Request = { op: "downgrade", action, version };
    if (stage.attempt(pick(g, stage.members), request).ok === ok) return;
    throw new Difference(`downgrade ${action} ${version} ${ok ? "fails" : "succeeds"}`);
  };
  const expectVersion = (version: string): void => {
    stage.wait(5 * SECOND);
    const { result } = stage.ask(pick(g, stage.members), { op: "status" });
    expectSame(result.op === "status" && result.storageVersion, version, "the cluster version is");
  };
  expectVersion("3.6.0");
  expect("enable", pick(g, ["3.4", "3.6", "3.7", "2.5"]), false);
  expect("validate", "3.5", true);
  expect("enable", "3.5", true);
  expect("enable", "3.5", false);
  expectVersion("3.5.0");
  expect("cancel", "", true);
  expectVersion("3.6.0");
}

/** With --auto-compaction-mode=revision, exactly the retained revisions are left after five minutes. */
export function compactByRevision(stage: Stage, g: Generator): void {
  const oldest = writeMany(stage, g) - RETAINED_REVISIONS;
  const member = pick(g, stage.members);
  const has = (revision: number): boolean =>
    stage.attempt(member, { op: "kv-range", key: "k0", revision }).ok;
  stage.wait(5 * MINUTE + 2 * SECOND);
  if (!has(oldest)) throw new Difference("automatic compaction removes a retained revision");
  if (has(oldest - 1)) throw new Difference("automatic compaction keeps too many revisions");
}
