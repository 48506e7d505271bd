import { raftDetailOf } from "../../../core/models/raft/index.js";
import { type LoggedKind, numberOf } from "../../../core/view/index.js";
import { factOfKind, type LoggedFact, lastFact, type Timeline } from "../timeline/index.js";
import {
  moment,
  story,
  type Violation,
  type ViolationMoment,
  type ViolationStory,
} from "./story.js";
import { type CountedVote, secondVote, voteMoment, votesFor } from "./votes.js";

/** The term that the words of a violation name, or null. */
function termIn({ detail }: Violation): number | null {
  const { term } = raftDetailOf(detail);
  return term === undefined ? null : Number(term);
}

/** Two leaders in one term. */
export function twoLeaders(timeline: Timeline, violation: Violation): ViolationStory | null {
  const term = termIn(violation);
  if (term === null) return null;
  const [first, second] = violation.hosts
    .map((host) =>
      lastFact(timeline, ["raft.became-leader"], violation.fact.index, (fact) =>
        leads(fact, host, term),
      ),
    )
    .filter((fact) => fact !== null)
    .sort((left, right) => left.seq - right.seq);
  if (first === undefined || second === undefined) return null;
  const elections = [first, second].map((leader) => ({
    leader,
    votes: votesFor(timeline, leader.host, term, leader.index),
  }));
  const [before = [], after = []] = elections.map(({ votes }) => votes);
  const what = `two leaders in term ${term}`;
  const led = elections.map(({ leader, votes }, i) => [
    stood(timeline, leader, term),
    moment(
      leader,
      `${leader.host} became leader of term ${term}${i === 0 ? "" : " too"}${by(votes)}`,
    ),
  ]);
  const twice = before.find(({ voter }) => after.some((vote) => vote.voter === voter));
  const again = after.find(({ voter }) => voter === twice?.voter);
  if (twice === undefined || again === undefined) {
    const sides = elections.map(({ leader, votes }) => `${leader.host} was elected${by(votes)}`);
    const votes = [...before, ...after].map((vote) => voteMoment(vote, term));
    return story(`${what}: ${sides.join(", ")}`, [...led.flat(), ...votes]);
  }
  const { text, moments } = secondVote(timeline, twice, again, term);
  return story(`${what}: ${text}`, [...led.flat(), ...moments]);
}

function leads(
  { host, fields }: LoggedFact<"raft.became-leader" | "raft.became-candidate">,
  candidate: string,
  term: number,
): boolean {
  return host === candidate && fields.term === term;
}

function stood(timeline: Timeline, leader: LoggedFact, term: number): ViolationMoment | null {
  const fact = lastFact(timeline, ["raft.became-candidate"], leader.index, (each) => {
    return leads(each, leader.host, term);
  });
  if (fact === null) return null;
  return moment(fact, `${fact.host} stood for election in term ${term}, and voted for itself`);
}

function by(votes: readonly CountedVote[]): string {
  const voters = votes.map(({ voter, candidate }) => (voter === candidate ? "itself" : voter));
  return voters.length === 0 ? "" : `, with the votes of ${voters.join(" and ")}`;
}

/** A member that voted for two candidates in one term, of which one was perhaps never elected. */
export function votedTwice(timeline: Timeline, violation: Violation): ViolationStory | null {
  const term = termIn(violation);
  const counted = causeOf(timeline, violation, "raft.vote-received");
  if (term === null || counted === null) return null;
  const voter = timeline.memberName(counted.fields.from);
  const mine = votesFor(timeline, counted.host, term, counted.index).find((v) => v.voter === voter);
  const other = lastFact(timeline, ["raft.vote-received"], counted.index, ({ host, fields }) => {
    const isSame = fields.term === term && fields.granted;
    return isSame && host !== counted.host && timeline.memberName(fields.from) === voter;
  });
  if (mine === undefined || other === null) return null;
  const theirs = votesFor(timeline, other.host, term, other.index).find((v) => v.voter === voter);
  if (theirs === undefined) return null;
  const { text, moments } = secondVote(timeline, theirs, mine, term);
  return story(`two votes in term ${term}: ${text}`, [
    stood(timeline, other, term),
    moment(other, `${other.host} counted the vote of ${voter}`),
    ...moments,
    stood(timeline, counted, term),
    moment(counted, `${counted.host} counted the vote of ${voter}`),
  ]);
}

/** A vote that counted although its voter would forget it in a crash. */
export function unsavedVote(timeline: Timeline, violation: Violation): ViolationStory | null {
  const counted = causeOf(timeline, violation, "raft.vote-received");
  if (counted === null) return null;
  const { term } = counted.fields;
  const { host } = counted;
  const voter = timeline.memberName(counted.fields.from);
  const vote = votesFor(timeline, host, term, counted.index).find((each) => each.voter === voter);
  const sentence =
    `${voter} voted for ${host} in term ${term}, and ${host} counted the vote before it was on ` +
    `${voter}'s disk: without power, ${voter} would forget it and could vote again`;
  return story(sentence, [
    stood(timeline, counted, term),
    vote === undefined ? null : voteMoment(vote, term),
    moment(counted, `${host} counted the vote of ${voter}, which was not on disk yet`),
  ]);
}

/** A vote for a candidate whose log is not as complete as the voter's. */
export function voteForShorterLog(timeline: Timeline, violation: Violation): ViolationStory | null {
  const vote = causeOf(timeline, violation, "raft.vote-cast");
  if (vote === null) return null;
  const { host, data, fields } = vote;
  const candidate = timeline.memberName(fields.from);
  const isRequest = fields.request === "MsgVote";
  const { term } = fields;
  const end = (index: string, of: string) =>
    `entry ${numberOf(data, index)} of term ${numberOf(data, of)}`;
  const sentence =
    `${host} ${isRequest ? "voted" : "promised its vote"} for ${candidate} in term ${term}, although ` +
    `the candidate's log ends with ${end("candidateIndex", "candidateTerm")}, and its own with ` +
    `${end("lastIndex", "lastTerm")}, which may be committed`;
  const leader = lastFact(timeline, ["raft.became-leader"], vote.index, () => true);
  return story(sentence, [
    leader === null ? null : moment(leader, `${leader.host} became leader`),
    stood(timeline, { ...vote, host: candidate }, term),
    moment(vote, `${host} ${isRequest ? "voted" : "promised its vote"} for ${candidate}`),
  ]);
}

/** A leader without the votes of a majority. */
export function electedByFew(timeline: Timeline, violation: Violation): ViolationStory | null {
  const term = termIn(violation);
  const leader = causeOf(timeline, violation, "raft.became-leader");
  if (term === null || leader === null) return null;
  const votes = votesFor(timeline, leader.host, term, leader.index);
  const detail = raftDetailOf(violation.detail);
  const few = `${detail.votes} of ${detail.voters} voters`;
  return story(`${leader.host} became leader of term ${term} with the votes of only ${few}`, [
    stood(timeline, leader, term),
    ...votes.map((vote) => voteMoment(vote, term)),
    moment(leader, `${leader.host} became leader of term ${term}`),
  ]);
}

/** The fact at which a violation was found, if it is of a kind. */
function causeOf<Kind extends LoggedKind>(
  timeline: Timeline,
  { fact }: Violation,
  kind: Kind,
): LoggedFact<Kind> | null {
  const { store } = timeline;
  const index = store.indexOfSeq(store.cause(fact.index) ?? -1);
  return index < 0 ? null : factOfKind(timeline, index, kind);
}
