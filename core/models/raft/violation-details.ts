import { wording } from "../../text/words/index.js";

/** The details of violations of Raft's invariants that name a term or an entry. A log stores only their words. */
export const RAFT_DETAILS = {
  twoLeaders: wording("two leaders in term {term}"),
  shortLog: wording(
    "the leader of term {term} ends at {last} and lacks entry {index} of term {entryTerm}",
  ),
  appliedTerms: wording(
    "entries of terms {entryTerm} and {otherTerm} were applied at index {index}",
  ),
} as const;

type Part = "term" | "index" | "entryTerm" | "otherTerm";

/** The numbers in the detail of a violation; none if it has other words. */
export function raftDetailOf(detail: string): Readonly<Partial<Record<Part, string>>> {
  for (const { read } of Object.values(RAFT_DETAILS)) {
    const parts = read(detail);
    if (parts !== null) return parts;
  }
  return {};
}
