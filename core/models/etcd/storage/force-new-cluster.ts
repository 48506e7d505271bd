import { confChangeEntry, type Entry, placedEntry } from "../../raft/index.js";
import type { Disk } from "./disk.js";
import { confChangeFor, type LogData } from "./log-data.js";
import type { MemberChange } from "./membership.js";

/**
 * Leaves a member alone in its cluster before it starts: drops uncommitted entries, and appends committed
 * entries that remove all other members. Source: etcd 3.4 etcdserver/raft.go, restartAsStandaloneNode.
 */
export function removeOtherMembers({ durable }: Disk, ownId: string): void {
  const { snapshot, hardState } = durable;
  const entries = durable.entries.filter(({ index }) => index <= hardState.commit);
  const ids = new Set(snapshot?.data?.membership.members.map(({ id }) => id));
  for (const entry of entries) noteChange(ids, entry);
  const changes: MemberChange[] = ids.has(ownId) ? [] : [{ change: "add", member: alone(ownId) }];
  ids.delete(ownId);
  for (const id of [...ids].sort()) changes.push({ change: "remove", id });
  let index = hardState.commit;
  for (const change of changes) {
    const context = { kind: "member-change", origin: { member: 0, request: 0 }, change } as const;
    const entry = confChangeEntry<LogData>(confChangeFor(change, context));
    entries.push(placedEntry(entry, hardState.term, ++index));
  }
  durable.entries = entries;
  durable.hardState = { ...hardState, commit: index };
}

function noteChange(ids: Set<string>, entry: Entry<LogData>): void {
  const context = entry.type === "EntryNormal" ? null : entry.data?.context;
  if (context?.kind !== "member-change") return;
  const { change } = context;
  if (change.change === "add") ids.add(change.member.id);
  if (change.change === "remove") ids.delete(change.id);
}

/** A member whose own addition is not in the log gets etcd's default peer URL. */
function alone(id: string) {
  return { id, name: "", peerUrls: ["http://localhost:2380"], clientUrls: [], learner: false };
}
