import type { Draft } from "./draft.js";
import { type Fields, textOf } from "./fields.js";
import type { MemberView } from "./view.js";

/** Applies a fact that says who belongs to an etcd cluster. Members repeat these facts with each start. */
export function memberFact(draft: Draft, host: string, kind: string, fields: Fields): void {
  const id = textOf(fields, "member");
  if (id === "") return;
  const { members } = draft.cluster;
  const place = members.findIndex((member) => member.id === id);
  const before = members[place] ?? NEW;
  const after = memberAfter(before, host, kind, fields, members);
  if (place >= 0 && isSame(before, after)) return;
  draft.cluster.members =
    place < 0 ? [...members, { ...after, id }] : members.with(place, { ...after, id });
}

const NEW: MemberView = { id: "", host: "", cluster: "", votes: false, removed: false };

function memberAfter(
  before: MemberView,
  host: string,
  kind: string,
  fields: Fields,
  members: readonly MemberView[],
): MemberView {
  switch (kind) {
    case "etcd.started":
      return { ...before, host, cluster: textOf(fields, "cluster") };
    case "etcd.member-removed":
      return { ...before, removed: true };
    default: {
      // The cluster is that of the member that reports it.
      const reporter = members.findLast((member) => member.host === host);
      const cluster = before.cluster || (reporter?.cluster ?? "");
      return { ...before, cluster, votes: before.votes || fields.learner !== true };
    }
  }
}

function isSame(a: MemberView, b: MemberView): boolean {
  return (
    a.host === b.host && a.cluster === b.cluster && a.votes === b.votes && a.removed === b.removed
  );
}
