import { fieldsOf, type LoggedKind } from "../../../core/view/index.js";
import { facts, type LoggedFact, lastFact, type Timeline } from "../timeline/index.js";
import { moment, type ViolationMoment } from "./story.js";

/** A vote that a candidate counted. */
export interface CountedVote {
  /** Host of the voter. */
  readonly voter: string;
  readonly candidate: string;
  /** When the voter decided: it voted, or for itself, it stood for election. Null if it never did. */
  readonly cast: LoggedFact<"raft.vote-cast" | "raft.became-candidate"> | null;
  /** When the candidate counted it. */
  readonly counted: LoggedFact<"raft.vote-received">;
}

/** The votes that a candidate counted in a term before the record at `end`, in order. */
export function votesFor(
  timeline: Timeline,
  candidate: string,
  term: number,
  end: number,
): CountedVote[] {
  const stood = lastFact(timeline, ["raft.became-candidate"], end, (fact) => {
    return fact.host === candidate && fact.fields.term === term;
  });
  if (stood === null) return [];
  const votes: CountedVote[] = [];
  for (const counted of facts(timeline, ["raft.vote-received"], stood.index, { until: end })) {
    const { host, fields } = counted;
    if (host !== candidate || !fields.granted || fields.term !== term) continue;
    if (fields.response !== "MsgVoteResp") continue;
    const voter = timeline.memberName(fields.from);
    if (votes.some((vote) => vote.voter === voter)) continue;
    const cast =
      voter === candidate ? stood : castIn(timeline, voter, candidate, term, counted.index);
    votes.push({ voter, candidate, cast, counted });
  }
  return votes;
}

function castIn(
  timeline: Timeline,
  voter: string,
  candidate: string,
  term: number,
  before: number,
): LoggedFact<"raft.vote-cast"> | null {
  return lastFact(timeline, ["raft.vote-cast"], before, ({ host, fields }) => {
    if (host !== voter || fields.request !== "MsgVote") return false;
    return fields.term === term && timeline.memberName(fields.from) === candidate;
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
  timeline: Timeline,
  first: CountedVote,
  second: CountedVote,
  term: number,
): SecondVote {
  const { voter } = first;
  const from = first.cast ?? first.counted;
  const to = second.cast ?? second.counted;
  const next = <Kind extends LoggedKind>(kind: Kind, before: LoggedFact) => {
    const [fact = null] = facts(timeline, [kind], from.index, {
      host: voter,
      until: before.index - 1,
    });
    return fact;
  };
  const object = (candidate: string) => (candidate === voter ? "itself" : candidate);
  const [one, other] = [object(first.candidate), object(second.candidate)];
  const restart = next("raft.started", to);
  if (restart === null) {
    const text = `${voter} voted for ${one} and then for ${other}`;
    return { text, moments: [voteMoment(first, term), voteMoment(second, term)] };
  }
  const down = next("host.down", restart);
  const end = down ?? next("etcd.stopped", to);
  const lost = down === null ? "stopped" : howItEnded(timeline, down);
  const isForgotten =
    restart.fields.term < term || (to.kind === "raft.vote-cast" && to.data.vote === 0);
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

function howItEnded(timeline: Timeline, down: LoggedFact<"host.down">): string {
  if (down.fields.reason !== "power-loss") return "went down";
  const fault = lastFact(timeline, ["fault.begin"], down.index, ({ at, fields }) => {
    const { kind, host } = fields.fault;
    const isIt = typeof host === "number" && timeline.names.ofNode(host) === down.host;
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
