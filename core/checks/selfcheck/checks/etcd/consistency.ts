import {
  type EtcdState,
  permissionsOf,
  type Running,
  rangeAt,
  rowsSince,
  type V2Store,
} from "../../../../models/etcd/index.js";
import { defineCheck } from "../check.js";

/** Compares what each member derives from its data with the data, because requests are served from both. */
export const etcdConsistencyCheck = defineCheck({
  invariants: {
    "etcd-consistent-member":
      "what a member derives from its data agrees with it: keys of leases, deadlines, alarms, space, permissions and watches",
  },
  early: true,
  situations: {},
  create(hosts, { violate }) {
    let hasShrunk = false;
    const compare = (node: number): void => {
      const member = hosts[node]?.member ?? null;
      const run = member?.run ?? null;
      const detail =
        member === null || run === null ? null : inconsistencyOf(member, run, hasShrunk);
      if (detail !== null) violate("etcd-consistent-member", detail, [node]);
    };
    const compareAll = (): void => {
      for (const node of hosts.keys()) compare(node);
    };
    let last = -1;
    return {
      on: {
        // Later changes often hide what a snapshot did not replace.
        "etcd.restored": (_fact, { node }) => compare(node),
        "operator.action"(action) {
          hasShrunk ||= action.do === "defragment" || action.do === "etcd-restore";
        },
      },
      // One member at a time: this reads all that a member stores, and a difference does not go away by itself.
      everySecond() {
        for (let i = 0; i < hosts.length; i++) {
          last = (last + 1) % hosts.length;
          if ((hosts[last]?.member?.run ?? null) === null) continue;
          compare(last);
          return;
        }
      },
      finish: compareAll,
    };
  },
});

/**
 * What a member derives wrongly from its data; null if it is right.
 *
 * @param hasShrunk - an operator may have made its database smaller, which does not end an alarm
 */
export function inconsistencyOf(member: EtcdState, run: Running, hasShrunk = false): string | null {
  return (
    differenceInLeases(run) ??
    differenceInClocks(run) ??
    differenceInAlarms(member, run) ??
    differenceInDeadlines(run.stores.v2) ??
    differenceInPermissions(run) ??
    outdatedRow(member, run) ??
    differenceInSpace(member, run, hasShrunk) ??
    forgottenProposal(run) ??
    forgottenReads(run) ??
    missedChange(member, run)
  );
}

/** The keys of leases are also in the keys themselves. */
function differenceInLeases({ stores: { mvcc, lessor } }: Running): string | null {
  const { kvs } = rangeAt(mvcc, "\0", "\0", mvcc.revision);
  const { count } = rangeAt(mvcc, "\0", "\0", mvcc.revision, 0);
  if (count !== kvs.length) return `it counts ${count} keys, but has ${kvs.length}`;
  let attached = 0;
  for (const { key, lease } of kvs) {
    if (lease !== "") attached++;
    const isKnown = lease === "" || lessor.keys.get(lease)?.has(key) === true;
    if ((lessor.byKey.get(key) ?? "") !== lease || !isKnown) {
      return `${JSON.stringify(key)} has the lease "${lease}", but the lessor says otherwise`;
    }
  }
  if (lessor.byKey.size === attached) return null;
  return `the lessor has ${lessor.byKey.size} keys with a lease, but there are ${attached}`;
}

/** Leases expire only on the leader, and there all of them do. */
function differenceInClocks({ node, saving, stores }: Running): string | null {
  const { lessor, applied } = stores;
  for (const id of lessor.clocks.keys()) {
    if (!lessor.leases.has(id)) return `lease ${id} has ended, but still waits to expire`;
  }
  if (saving !== null) return null;
  if (node.role !== "leader") {
    return lessor.primary ? "it lets leases expire, but does not lead" : null;
  }
  if (applied.term !== node.term) return null;
  if (!lessor.primary) return "it leads, but lets no lease expire";
  const timeless = [...lessor.leases.keys()].find((id) => !lessor.clocks.has(id));
  return timeless === undefined ? null : `lease ${timeless} never expires`;
}

/** Since 3.5 an alarm restricts writes until it is disarmed, and nothing else does. */
function differenceInAlarms({ config }: EtcdState, { applier, stores }: Running): string | null {
  if (config.profile.alarmDropsChecks) return null;
  const types = new Set([...stores.alarms.values()].map(({ alarm }) => alarm));
  const isRight =
    applier.checks &&
    applier.capped === types.has("nospace") &&
    applier.corrupt === types.has("corrupt");
  return isRight ? null : `its alarms are "${[...types].join()}", but it does not act on them`;
}

function differenceInDeadlines({ root, expiry }: V2Store): string | null {
  const { heap } = expiry;
  for (let i = 1; i < heap.length; i++) {
    const deadline = heap[i];
    if (deadline === undefined || deadline.at >= (heap[(i - 1) >> 1]?.at ?? 0)) continue;
    return `the deadline of ${deadline.key} waits behind a later one`;
  }
  const expiring = expiringBelow(root) + (root.expiresAt === null ? 0 : 1);
  if (expiry.live.size === expiring) return null;
  return `it has ${expiry.live.size} deadlines for ${expiring} v2 keys that expire`;
}

/** The number of keys below a directory that expire. */
function expiringBelow({ children }: V2Store["root"]): number {
  let count = 0;
  if (children === null) return count;
  for (const child of children.values()) {
    if (child.expiresAt !== null) count++;
    // Most keys are files, and this runs every second.
    if (child.children !== null) count += expiringBelow(child);
  }
  return count;
}

/** A user may do what the roles allow. */
function differenceInPermissions({ stores: { auth } }: Running): string | null {
  for (const user of auth.users.values()) {
    const allowed = user.roles.flatMap((role) => auth.roles.get(role)?.permissions ?? []);
    const known = permissionsOf(auth, user);
    if (known.length === allowed.length && known.every((each, i) => each === allowed[i])) continue;
    return `it knows ${known.length} permissions of ${user.name}, whose roles have ${allowed.length}`;
  }
  return null;
}

/** A compaction leaves at most one row of each key up to its revision. */
function outdatedRow({ config }: EtcdState, { stores: { mvcc } }: Running): string | null {
  if (mvcc.compactRevision <= 0 || config.bugs.compactionUnfinished) return null;
  const keys = new Set<string>();
  for (const { key, main } of rowsSince(mvcc, 0)) {
    if (main > mvcc.compactRevision) break;
    if (keys.has(key)) {
      return `it has an outdated row of ${JSON.stringify(key)} after compacting revision ${mvcc.compactRevision}`;
    }
    keys.add(key);
  }
  return null;
}

/** Requests wait for a leader only while there is none. */
function forgottenProposal({ node, saving, unsent, requests }: Running): string | null {
  if (node.lead === 0 || saving !== null) return null;
  const isWaiting = unsent.some(({ data }) => requests.has(data.origin.request));
  return isWaiting ? "it knows a leader, but does not send it the requests that waited" : null;
}

/** Reads wait for the next round only while there is a current one. */
function forgottenReads({ reads }: Running): string | null {
  if (reads.current !== null || reads.next.length === 0) return null;
  return `${reads.next.length} reads wait, but it does not ask for a read index`;
}

/** Smaller differences come from how a database fills its pages. */
const SPACE_TOLERANCE = 100_000;

const PAGE_BYTES = 4096;

/** Compares the size of the database with its rows, and the alarm for lack of space with its quota. */
function differenceInSpace(
  { config }: EtcdState,
  { memberId, stores }: Running,
  hasShrunk: boolean,
): string | null {
  const { mvcc, backend, alarms } = stores;
  let least = 0;
  let most = SPACE_TOLERANCE;
  for (const { key, kv } of rowsSince(mvcc, 0)) {
    const bytes = key.length + (kv?.value.length ?? 0);
    least += bytes;
    most += 2 * (bytes + PAGE_BYTES / 16);
  }
  const used = backend.leafPages * PAGE_BYTES + backend.openBytes;
  if (used < least || used > most) {
    return `its database uses ${used} bytes for rows of ${least} bytes`;
  }
  const { quotaBytes } = config;
  const size = backend.filePages * PAGE_BYTES;
  const isFull = alarms.has(`nospace/${memberId}`);
  if (quotaBytes < 0 || quotaBytes < SPACE_TOLERANCE) return null;
  if (!isFull && alarms.size === 0 && size > 1.5 * quotaBytes) {
    return `its database has ${size} bytes, ${quotaBytes} are allowed, and there is no alarm`;
  }
  if (!isFull || hasShrunk || size > quotaBytes / 2) return null;
  return `it has raised an alarm, but its database has only ${size} of ${quotaBytes} bytes`;
}

/** Finds a change that a watch did not receive, although it counts as up to date. */
function missedChange({ config }: EtcdState, { watches, stores }: Running): string | null {
  // Before 3.5 these watches don't say what they have received.
  if (config.profile.watchReplaysAfterRestore) return null;
  for (const number of watches.synced.all) {
    const watcher = watches.watchers.get(number);
    if (watcher === undefined) continue;
    const { key, end, minRevision } = watcher;
    const isWatched = (name: string) =>
      end === "" ? name === key : name >= key && (end === null || name < end);
    const missed = rowsSince(stores.mvcc, minRevision).find((row) => isWatched(row.key));
    if (missed === undefined) continue;
    return `a watch of ${JSON.stringify(key)} counts as up to date, but lacks revision ${missed.main}`;
  }
  return null;
}
