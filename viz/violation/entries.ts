import { numberOf } from "../../core/view/index.js";
import { compareNames } from "../timeline/index.js";
import type { Past, PastFact } from "./past.js";
import {
  moment,
  story,
  type Violation,
  type ViolationMoment,
  type ViolationStory,
} from "./story.js";
import { type CountedVote, votesFor } from "./votes.js";
import { listed, phraseOf } from "./words.js";

const LACKS = /\bentry (\d+) of term (\d+)/;
const BOTH = /\bterms? (\d+) and (?:in term )?(\d+)/;
const INDEX = /\bat index (\d+)/;

/** A leader whose log lacks an entry that was committed before its term. */
export function lostEntry(past: Past, violation: Violation): ViolationStory | null {
  const [, index, of] = LACKS.exec(violation.detail) ?? [];
  const leader = past.last(["raft.became-leader"], past.end, ({ host }) => {
    return host === violation.hosts[0];
  });
  if (index === undefined || of === undefined || leader === null) return null;
  const election = howElected(past, leader, Number(index));
  const what = `committed entry ${index} of term ${of} was lost`;
  const { host, data } = leader;
  return story(
    `${what}: ${host} became leader of term ${numberOf(data, "term")} without it${election.text}`,
    [earlierLeader(past, leader), ...election.moments],
  );
}

/** Members that applied different entries at one index. */
export function replacedEntry(past: Past, violation: Violation): ViolationStory | null {
  const { detail, hosts } = violation;
  const [, one, other] = BOTH.exec(detail) ?? [];
  const [, index] = INDEX.exec(detail) ?? [];
  if (one === undefined || other === undefined) return null;
  const latest = Math.max(Number(one), Number(other));
  const leader = past.last(["raft.became-leader"], past.end, ({ data }) => {
    return numberOf(data, "term") === latest;
  });
  const where = index === undefined ? "a committed entry" : `committed entry ${index}`;
  const [first, second] = hosts;
  const sides =
    first === second
      ? `${first} applied the one of term ${one}, and later the one of term ${other}`
      : `${first} applied the one of term ${one}, ${second} the one of term ${other}`;
  if (leader === null) return story(`${where} was replaced: ${sides}`, []);
  const election = howElected(past, leader, Number(index ?? 0));
  const why = `${leader.host} became leader of term ${latest} without the first one`;
  return story(`${where} was replaced: ${sides}, because ${why}${election.text}`, [
    earlierLeader(past, leader),
    ...election.moments,
  ]);
}

/** Who led before, in whose term the entry was committed. */
function earlierLeader(past: Past, { index, data }: PastFact): ViolationMoment | null {
  const before = past.last(["raft.became-leader"], index - 1, (fact) => {
    return numberOf(fact.data, "term") < numberOf(data, "term");
  });
  if (before === null) return null;
  return moment(before, `${before.host} became leader of term ${numberOf(before.data, "term")}`);
}

/** Tells how a member without an entry was elected: who voted for it, and what the voters had. */
function howElected(
  past: Past,
  leader: PastFact,
  index: number,
): { readonly text: string; readonly moments: readonly (ViolationMoment | null)[] } {
  const term = numberOf(leader.data, "term");
  const votes = votesFor(past, leader.host, term, leader.index).filter(
    ({ voter }) => voter !== leader.host,
  );
  const restarts = [leader.host, ...votes.map(({ voter }) => voter)]
    .map((host) => shorterRestart(past, host, leader.index, index))
    .filter((fact) => fact !== null);
  const longer = votes.filter(({ cast }) => cast !== null && isLonger(cast));
  const won = `${leader.host} became leader of term ${term}`;
  const moments = [
    ...restarts.flatMap((restart) => lossMoments(past, restart)),
    ...votes.map(voteWithLogs),
    moment(leader, won),
  ];
  if (longer.length > 0) {
    const voters = listed(longer.map(({ voter }) => voter).sort(compareNames));
    const theirs = longer.length === 1 ? "its log was" : "their logs were";
    return { text: `, as ${voters} voted for it although ${theirs} longer`, moments };
  }
  if (restarts.length > 0) {
    const who = [...new Set(restarts.map(({ host }) => host))].sort(compareNames);
    const subject = who.join() === leader.host ? "it" : listed(who);
    return { text: `, after ${subject} had started again with a shorter log`, moments };
  }
  return { text: "", moments };
}

/** The last start of a member with a log that ends before an entry, if it ran before. */
function shorterRestart(past: Past, host: string, end: number, index: number): PastFact | null {
  const start = past.last(["raft.started"], end, (fact) => fact.host === host);
  if (start === null || numberOf(start.data, "lastIndex") >= index) return null;
  const before = past.last(["raft.started"], start.index - 1, (fact) => fact.host === host);
  return before === null ? null : start;
}

function lossMoments(past: Past, restart: PastFact): readonly (ViolationMoment | null)[] {
  const { host, index, data } = restart;
  const down = past.last(["host.down", "etcd.stopped"], index, (fact) => fact.host === host);
  return [
    down === null ? null : moment(down, phraseOf(past, down) ?? `etcd stopped on ${host}`),
    moment(
      restart,
      `etcd started again on ${host}, with a log that ends at ${numberOf(data, "lastIndex")}`,
    ),
  ];
}

function isLonger({ data }: PastFact): boolean {
  const [mine, theirs] = [numberOf(data, "lastTerm"), numberOf(data, "candidateTerm")];
  return (
    mine > theirs ||
    (mine === theirs && numberOf(data, "lastIndex") > numberOf(data, "candidateIndex"))
  );
}

function voteWithLogs({ voter, candidate, cast }: CountedVote): ViolationMoment | null {
  if (cast === null) return null;
  const [own, other] = [numberOf(cast.data, "lastIndex"), numberOf(cast.data, "candidateIndex")];
  const logs = `whose log ends at ${other}; its own ends at ${own}`;
  return moment(cast, `${voter} voted for ${candidate}, ${logs}`);
}
