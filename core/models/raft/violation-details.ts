import { wording } from "../../text/words/index.js";

/** The details of violations of Raft's invariants that name a term or an entry. A log stores only their words. */
export const RAFT_DETAILS = {
  twoLeaders: wording("two leaders in term {term}"),
  bothLead: wording("both lead in term {term}"),
  twoVotes: wording("{voter} voted for {one} and {other} in term {term}"),
  fewVotes: wording("{votes} of {voters} voters elected the leader of term {term}"),
  shortLog: wording(
    "the leader of term {term} ends at {last} and lacks entry {index} of term {entryTerm}",
  ),
  lacksEntry: wording(
    "leader {leader} lacks entry {index} of term {entryTerm}, which {other} has committed",
  ),
  appliedTerms: wording(
    "entries of terms {entryTerm} and {otherTerm} were applied at index {index}",
  ),
  committedTerms: wording("committed in term {entryTerm} and in term {otherTerm}"),
} as const;

type Part = "term" | "index" | "entryTerm" | "otherTerm" | "votes" | "voters";

/** The numbers in the detail of a violation; none if it has other words. */
export function raftDetailOf(detail: string): Readonly<Partial<Record<Part, string>>> {
  for (const { read } of Object.values(RAFT_DETAILS)) {
    const parts = read(detail);
    if (parts !== null) return parts;
  }
  return {};
}
