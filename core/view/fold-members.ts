import type { Draft } from "./draft.js";
import type { TypedFact } from "./facts/index.js";
import type { MemberView } from "./view.js";

const KINDS = [
  "etcd.started",
  "etcd.member-added",
  "etcd.member-promoted",
  "etcd.member-removed",
] as const;

type MemberFact = TypedFact<(typeof KINDS)[number]>;

const isAboutMember = (fact: TypedFact): fact is MemberFact =>
  KINDS.some((kind) => kind === fact.kind);

/** Applies a fact if it says who belongs to an etcd cluster. Members repeat these facts with each start. */
export function memberFact(draft: Draft, host: string, fact: TypedFact): void {
  if (!isAboutMember(fact)) return;
  const id = fact.fields.member;
  if (id === "") return;
  const { members } = draft.cluster;
  const place = members.findIndex((member) => member.id === id);
  const before = members[place] ?? NEW;
  const after = memberAfter(before, host, fact, members);
  if (place >= 0 && isSame(before, after)) return;
  draft.cluster.members =
    place < 0 ? [...members, { ...after, id }] : members.with(place, { ...after, id });
}

const NEW: MemberView = { id: "", host: "", cluster: "", votes: false, removed: false };

function memberAfter(
  before: MemberView,
  host: string,
  { kind, fields }: MemberFact,
  members: readonly MemberView[],
): MemberView {
  switch (kind) {
    case "etcd.started":
      return { ...before, host, cluster: fields.cluster };
    case "etcd.member-removed":
      return { ...before, removed: true };
    default: {
      // The cluster is that of the member that reports it.
      const reporter = members.findLast((member) => member.host === host);
      const cluster = before.cluster || (reporter?.cluster ?? "");
      return {
        ...before,
        cluster,
        votes: before.votes || kind === "etcd.member-promoted" || !fields.learner,
      };
    }
  }
}

function isSame(a: MemberView, b: MemberView): boolean {
  return (
    a.host === b.host && a.cluster === b.cluster && a.votes === b.votes && a.removed === b.removed
  );
}
