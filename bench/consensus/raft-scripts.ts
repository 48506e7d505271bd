/** How each mistake of raft.mjs does harm. The names of the functions say what the faults bring about. */
import type { Heal, Script } from "./script.js";

async function electA(script: Script): Promise<void> {
  // All hosts have booted by then.
  script.waitUntil(2500);
  script.campaign("a");
  await script.untilConfirmed("a");
}

/** `c` has a write of the new leader `b`, and then hears only from `a`, which has collected a longer log of its old term. */
async function oldLeaderMeetsFollower(script: Script): Promise<void> {
  await electA(script);
  const fromA = script.isolate("a");
  script.wait(2000);
  script.campaign("b");
  await script.untilConfirmed("b");
  script.isolate("b");
  fromA.c();
  script.wait(1000);
  script.campaign("a");
  script.wait(1500);
}

async function staleMemberCampaigns(script: Script): Promise<void> {
  await electA(script);
  script.cut("a", "c");
  await script.untilConfirmed("a");
  script.cut("a", "b");
  script.wait(1000);
  script.campaign("c");
  script.wait(500);
}

async function onlyCopyLosesPower(script: Script): Promise<void> {
  await electA(script);
  const healDisk = script.slowDisk("b");
  script.wait(10);
  script.cut("a", "c");
  await script.untilConfirmed("a");
  script.cut("a", "b");
  healDisk();
  script.losePower("b");
  script.campaign("c");
  script.wait(500);
}

/** A member shows no new write until the leader's log has passed its own snapshot, and the audit needs that to prove a loss. */
async function electCAndPassSnapshot(script: Script): Promise<void> {
  script.campaign("c");
  await script.untilPrinted("c", "leads");
  script.healAll();
  await script.untilPrinted("c", "took a snapshot");
  script.wait(3500);
}

async function voterHasOnlySnapshot(script: Script): Promise<void> {
  await electA(script);
  script.cut("a", "c");
  await script.untilConfirmed("a", 32);
  // `b` gets the rest of the 40 entries at once, and no more follow. So its snapshot covers its whole log.
  const heal = script.cut("a", "b");
  script.wait(2500);
  script.cutWithBackoff("a", "client");
  heal();
  await script.untilPrinted("b", "took a snapshot");
  script.cut("a", "b");
  script.wait(1000);
  await electCAndPassSnapshot(script);
}

/** `b` votes for `a` and then for `c` in the same term. None of the entries of `a` may reach it, or it would refuse `c` anyway. */
async function voterForgets(script: Script, forget: () => void): Promise<void> {
  script.cut("a", "c");
  script.campaign("a");
  await script.untilPrinted("a", "leads");
  script.cut("a", "b");
  forget();
  script.campaign("c");
  script.wait(3000);
}

function voterRestarts(script: Script): Promise<void> {
  script.waitUntil(2500);
  return voterForgets(script, () => script.restart("b"));
}

function voterLosesPower(script: Script): Promise<void> {
  script.waitUntil(2500);
  const healDisk = script.slowDisk("b");
  return voterForgets(script, () => {
    healDisk();
    script.losePower("b");
  });
}

/** Figure 8 of the Raft paper. */
async function oldEntriesAreOverwritten(script: Script): Promise<void> {
  await electA(script);
  const fromA = script.isolate("a");
  script.wait(2500);
  script.campaign("b");
  await script.untilPrinted("b", "leads");
  const fromB = script.isolate("b");
  fromA.c();
  script.wait(300);
  script.delay("a", "c", 20);
  script.campaign("a");
  // `c` has the first batch of old entries, but not yet the entry of the new term.
  await script.untilConfirmed("a", 1, 0);
  script.cut("a", "c");
  fromB.c();
  script.wait(1000);
  script.campaign("b");
  script.wait(500);
}

/**
 * `a` gives up its connection to `b` and dials again. What it had sent on the old one arrives just after it has confirmed a write with
 * the help of `b`. Then `b` is elected.
 */
async function oldConnectionDelivers(script: Script): Promise<void> {
  script.cut("a", "c");
  // The store dials again after 3 s, and TCP retransmits after 3 s and 6.2 s.
  const heal = script.cutWithBackoff("a", "b");
  const resume = script.pause("client");
  script.wait(3600);
  heal();
  script.wait(800);
  resume();
  await script.untilConfirmed("a");
  // The end of this cut brings the retransmission forward.
  const release = script.cut("a", "b");
  release();
  script.wait(1);
  script.cut("a", "b");
  script.wait(1000);
  script.campaign("b");
  script.wait(500);
}

async function appendComesLate(script: Script): Promise<void> {
  await electA(script);
  await oldConnectionDelivers(script);
}

async function snapshotComesLate(script: Script): Promise<void> {
  await electA(script);
  const start = script.kill("b");
  await script.untilPrinted("a", "took a snapshot");
  const healDelay = script.delay("a", "b", 200);
  start();
  await script.untilPrinted("b", "follows");
  // `b` dials to refuse that append, which takes one delay. The snapshot is then halfway.
  script.wait(300);
  healDelay();
  await oldConnectionDelivers(script);
}

async function voteComesLate(script: Script): Promise<void> {
  script.waitUntil(2500);
  script.cut("a", "c");
  script.campaign("a");
  await script.untilPrinted("b", "votes for 1");
  const heal = script.cut("a", "b");
  script.wait(1000);
  script.campaign("a");
  script.campaign("b");
  script.wait(1000);
  await script.untilConfirmed("b", 1, 0);
  script.campaign("a");
  script.wait(100);
  heal();
  script.wait(500);
}

async function appendIsOvertaken(script: Script): Promise<void> {
  await electA(script);
  script.cut("a", "c");
  script.delay("a", "b", 600);
  script.wait(1000);
  await script.untilConfirmed("a");
  script.cut("a", "b");
  script.wait(1000);
  script.campaign("b");
  script.wait(500);
}

/** Leaves `a` with entries that nobody else has. After its restart it knows no commit index, so a leader resends entries that it has. */
async function strandEntriesOnA(script: Script): Promise<Record<"b" | "c", Heal>> {
  await electA(script);
  await script.untilConfirmed("a", 8);
  const fromA = script.isolate("a");
  script.wait(2500);
  script.restart("a");
  script.campaign("b");
  return fromA;
}

async function strandedEntriesMeetCommitIndex(script: Script): Promise<void> {
  const fromA = await strandEntriesOnA(script);
  await script.untilConfirmed("b");
  fromA.b();
  script.wait(1000);
}

async function strandedEntriesCountAsCopies(script: Script): Promise<void> {
  const fromA = await strandEntriesOnA(script);
  await script.untilPrinted("b", "leads");
  script.cut("b", "c");
  script.wait(2000);
  script.delay("b", "a", 20);
  fromA.b();
  await script.untilConfirmed("b", 1, 0);
  script.kill("b");
  fromA.c();
  script.wait(1000);
  script.campaign("a");
  script.wait(1500);
}

async function powerFailsAfterSnapshot(script: Script): Promise<void> {
  // ext4 writes the data of a file when it replaces another.
  script.chooseFileSystem("xfs");
  await electA(script);
  script.cut("a", "c");
  await script.untilPrinted("b", "took a snapshot");
  script.cut("a", "b");
  script.losePower("b");
  await electCAndPassSnapshot(script);
}

async function newLeaderCommitsSlowly(script: Script): Promise<void> {
  await electA(script);
  script.cut("a", "c");
  // The client takes a new shared key every 5 s.
  script.waitUntil(5100);
  await script.untilSharedKeyWritten();
  script.cut("a", "b");
  script.wait(1000);
  script.campaign("b");
  await script.untilPrinted("b", "leads");
  // `c` lags, so it refuses some appends before it takes the entry of the new term.
  script.delay("c", "b", 1500);
  script.wait(4500);
}

async function deposedLeaderIsAsked(script: Script): Promise<void> {
  await electA(script);
  script.isolate("a");
  script.wait(1000);
  script.campaign("b");
  await script.untilSharedKeyWritten();
  script.wait(100);
}

export const RAFT_SCRIPTS: Readonly<Record<string, (script: Script) => Promise<void>>> = {
  "longest-log-wins": oldLeaderMeetsFollower,
  "ack-before-sync": onlyCopyLosesPower,
  "vote-ignores-snapshot": voterHasOnlySnapshot,
  "vote-forgotten": voterRestarts,
  "commit-of-old-term": oldEntriesAreOverwritten,
  "append-always-truncates": appendComesLate,
  "vote-before-sync": voterLosesPower,
  "vote-ignores-length": staleMemberCampaigns,
  "old-append-accepted": oldLeaderMeetsFollower,
  "leader-keeps-leading": oldLeaderMeetsFollower,
  "late-vote-counted": voteComesLate,
  "match-from-next": appendIsOvertaken,
  "commit-past-match": strandedEntriesMeetCommitIndex,
  "ack-of-own-end": strandedEntriesCountAsCopies,
  "old-snapshot-installed": snapshotComesLate,
  "snapshot-not-synced": powerFailsAfterSnapshot,
  "read-before-own-commit": newLeaderCommitsSlowly,
  "read-without-quorum": deposedLeaderIsAsked,
};
