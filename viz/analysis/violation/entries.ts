import { raftDetailOf } from "../../../core/models/raft/index.js";
import { compareNames, listNames, plural } from "../../../core/view/index.js";
import { type LoggedFact, lastFact, type Timeline } from "../timeline/index.js";
import {
  moment,
  story,
  type Violation,
  type ViolationMoment,
  type ViolationStory,
} from "./story.js";
import { type CountedVote, votesFor } from "./votes.js";
import { phrased } from "./words.js";

/** A leader whose log lacks an entry that was committed before its term. */
export function lostEntry(timeline: Timeline, violation: Violation): ViolationStory | null {
  const { index, entryTerm: of } = raftDetailOf(violation.detail);
  const leader = lastFact(timeline, ["raft.became-leader"], violation.fact.index, ({ host }) => {
    return host === violation.hosts[0];
  });
  if (index === undefined || of === undefined || leader === null) return null;
  const election = howElected(timeline, leader, Number(index));
  const what = `committed entry ${index} of term ${of} was lost`;
  const { host, fields } = leader;
  return story(`${what}: ${host} became leader of term ${fields.term} without it${election.text}`, [
    earlierLeader(timeline, leader),
    ...election.moments,
  ]);
}

/** Members that applied different entries at one index. */
export function replacedEntry(timeline: Timeline, violation: Violation): ViolationStory | null {
  const { detail, hosts } = violation;
  const { entryTerm: one, otherTerm: other, index } = raftDetailOf(detail);
  if (one === undefined || other === undefined) return null;
  const latest = Math.max(Number(one), Number(other));
  const leader = lastFact(timeline, ["raft.became-leader"], violation.fact.index, ({ fields }) => {
    return fields.term === latest;
  });
  const where = index === undefined ? "a committed entry" : `committed entry ${index}`;
  const [first, second] = hosts;
  const sides =
    first === second
      ? `${first} applied the one of term ${one}, and later the one of term ${other}`
      : `${first} applied the one of term ${one}, ${second} the one of term ${other}`;
  if (leader === null) return story(`${where} was replaced: ${sides}`, []);
  const election = howElected(timeline, leader, Number(index ?? 0));
  const why = `${leader.host} became leader of term ${latest} without the first one`;
  return story(`${where} was replaced: ${sides}, because ${why}${election.text}`, [
    earlierLeader(timeline, leader),
    ...election.moments,
  ]);
}

/** Who led before, in whose term the entry was committed. */
function earlierLeader(
  timeline: Timeline,
  { index, fields }: LoggedFact<"raft.became-leader">,
): ViolationMoment | null {
  const before = lastFact(timeline, ["raft.became-leader"], index - 1, (fact) => {
    return fact.fields.term < fields.term;
  });
  if (before === null) return null;
  return moment(before, `${before.host} became leader of term ${before.fields.term}`);
}

/** Tells how a member without an entry was elected: who voted for it, and what the voters had. */
function howElected(
  timeline: Timeline,
  leader: LoggedFact<"raft.became-leader">,
  index: number,
): { readonly text: string; readonly moments: readonly (ViolationMoment | null)[] } {
  const { term } = leader.fields;
  const votes = votesFor(timeline, leader.host, term, leader.index).filter(
    ({ voter }) => voter !== leader.host,
  );
  const restarts = [leader.host, ...votes.map(({ voter }) => voter)]
    .map((host) => shorterRestart(timeline, host, leader.index, index))
    .filter((fact) => fact !== null);
  const longer = votes.filter(({ cast }) => cast?.kind === "raft.vote-cast" && isLonger(cast));
  const won = `${leader.host} became leader of term ${term}`;
  const moments = [
    ...restarts.flatMap((restart) => lossMoments(timeline, restart)),
    ...votes.map(voteWithLogs),
    moment(leader, won),
  ];
  if (longer.length > 0) {
    const voters = listNames(longer.map(({ voter }) => voter).sort(compareNames));
    const theirs = plural(longer.length, "its log was", "their logs were");
    return { text: `, as ${voters} voted for it although ${theirs} longer`, moments };
  }
  if (restarts.length > 0) {
    const who = [...new Set(restarts.map(({ host }) => host))].sort(compareNames);
    const subject = who.join() === leader.host ? "it" : listNames(who);
    return { text: `, after ${subject} had started again with a shorter log`, moments };
  }
  return { text: "", moments };
}

/** The last start of a member with a log that ends before an entry, if it ran before. */
function shorterRestart(
  timeline: Timeline,
  host: string,
  end: number,
  index: number,
): LoggedFact<"raft.started"> | null {
  const start = lastFact(timeline, ["raft.started"], end, (fact) => fact.host === host);
  if (start === null || start.fields.lastIndex >= index) return null;
  const before = lastFact(
    timeline,
    ["raft.started"],
    start.index - 1,
    (fact) => fact.host === host,
  );
  return before === null ? null : start;
}

function lossMoments(
  timeline: Timeline,
  restart: LoggedFact<"raft.started">,
): readonly (ViolationMoment | null)[] {
  const { host, index, fields } = restart;
  const down = lastFact(
    timeline,
    ["host.down", "etcd.stopped"],
    index,
    (fact) => fact.host === host,
  );
  return [
    down === null ? null : (phrased(timeline, down) ?? moment(down, `etcd stopped on ${host}`)),
    moment(restart, `etcd started again on ${host}, with a log that ends at ${fields.lastIndex}`),
  ];
}

function isLonger({ fields }: LoggedFact<"raft.vote-cast">): boolean {
  const [mine, theirs] = [fields.lastTerm, fields.candidateTerm];
  return mine > theirs || (mine === theirs && fields.lastIndex > fields.candidateIndex);
}

function voteWithLogs({ voter, candidate, cast }: CountedVote): ViolationMoment | null {
  if (cast?.kind !== "raft.vote-cast") return null;
  const [own, other] = [cast.fields.lastIndex, cast.fields.candidateIndex];
  const logs = `whose log ends at ${other}; its own ends at ${own}`;
  return moment(cast, `${voter} voted for ${candidate}, ${logs}`);
}
