import { fieldsOf, numberOf, textOf } from "../../core/view/index.js";
import type { Past, PastFact } from "./past.js";
import { moment, type ViolationMoment } from "./story.js";

/** A vote that a candidate counted. */
export interface CountedVote {
  /** Host of the voter. */
  readonly voter: string;
  readonly candidate: string;
  /** When the voter decided: it voted, or for itself, it stood for election. Null if it never did. */
  readonly cast: PastFact | null;
  /** When the candidate counted it. */
  readonly counted: PastFact;
}

/** The votes that a candidate counted in a term before the record at `end`, in order. */
export function votesFor(past: Past, candidate: string, term: number, end: number): CountedVote[] {
  const stood = past.last(["raft.became-candidate"], end, (fact) => {
    return fact.host === candidate && numberOf(fact.data, "term") === term;
  });
  if (stood === null) return [];
  const votes: CountedVote[] = [];
  for (const counted of past.facts(["raft.vote-received"], stood.index)) {
    if (counted.index > end) break;
    const { host, data } = counted;
    if (host !== candidate || data.granted !== true || numberOf(data, "term") !== term) continue;
    if (textOf(data, "response") !== "MsgVoteResp") continue;
    const voter = past.memberName(textOf(data, "from"));
    if (votes.some((vote) => vote.voter === voter)) continue;
    const cast = voter === candidate ? stood : castIn(past, voter, candidate, term, counted.index);
    votes.push({ voter, candidate, cast, counted });
  }
  return votes;
}

function castIn(
  past: Past,
  voter: string,
  candidate: string,
  term: number,
  before: number,
): PastFact | null {
  return past.last(["raft.vote-cast"], before, ({ host, data }) => {
    if (host !== voter || textOf(data, "request") !== "MsgVote") return false;
    return numberOf(data, "term") === term && past.memberName(textOf(data, "from")) === candidate;
  });
}

/** How a voter came to vote twice. */
export interface SecondVote {
  /** Such as `voter-2 voted for voter-1, lost power before the vote was synced, then voted for voter-3`. */
  readonly text: string;
  readonly moments: readonly (ViolationMoment | null)[];
}

/** Tells how a member voted for two candidates in one term. */
export function secondVote(
  past: Past,
  first: CountedVote,
  second: CountedVote,
  term: number,
): SecondVote {
  const { voter } = first;
  const from = first.cast ?? first.counted;
  const to = second.cast ?? second.counted;
  const between = (fact: PastFact) => fact.host === voter && fact.index < to.index;
  const object = (candidate: string) => (candidate === voter ? "itself" : candidate);
  const [one, other] = [object(first.candidate), object(second.candidate)];
  const restart = past.first(["raft.started"], from.index, between);
  if (restart === null) {
    const text = `${voter} voted for ${one} and then for ${other}`;
    return { text, moments: [voteMoment(first, term), voteMoment(second, term)] };
  }
  const down = past.first(["host.down"], from.index, (fact) => {
    return between(fact) && fact.index < restart.index;
  });
  const end = down ?? past.first(["etcd.stopped"], from.index, between);
  const lost = down === null ? "stopped" : howItEnded(past, down);
  const isForgotten =
    numberOf(restart.data, "term") < term || (to.kind === "raft.vote-cast" && to.data.vote === 0);
  const when = isForgotten && lost !== LOST_DISK ? " before the vote was synced" : "";
  const without = isForgotten ? ` without its vote in term ${term}` : "";
  return {
    text: `${voter} voted for ${one}, ${lost}${when}, then voted for ${other}`,
    moments: [
      voteMoment(first, term),
      end === null ? null : moment(end, `${voter} ${lost}`),
      moment(restart, `etcd started again on ${voter}${without}`),
      voteMoment(second, term, " again"),
    ],
  };
}

const LOST_DISK = "lost its disk";

function howItEnded(past: Past, down: PastFact): string {
  if (textOf(down.data, "reason") !== "power-loss") return "went down";
  const fault = past.last(["fault.begin"], down.index, ({ at, data }) => {
    const { kind, host } = fieldsOf(data.fault);
    const isIt = typeof host === "number" && past.timeline.names.ofNode(host) === down.host;
    return kind === "crash" && isIt && at === down.at;
  });
  return fieldsOf(fault?.data.fault).loseDisk === true ? LOST_DISK : "lost power";
}

/** A vote as a moment; null for a vote for oneself, which is the same moment as standing for election. */
export function voteMoment(
  { voter, candidate, cast }: CountedVote,
  term: number,
  again = "",
): ViolationMoment | null {
  if (cast === null || voter === candidate) return null;
  return moment(cast, `${voter} voted${again} in term ${term}, for ${candidate}`);
}
