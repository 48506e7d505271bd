import { raftDetailOf } from "../../../core/models/raft/index.js";
import { type LoggedFact, lastFact, type Timeline } from "../timeline/index.js";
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
