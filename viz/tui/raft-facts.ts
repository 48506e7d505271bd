import { type Fields, fieldsOf, numberOf, textOf } from "../../core/view/index.js";
import type { Timeline } from "../analysis/timeline/index.js";

/** An attempt of a member to become leader. */
export interface Election {
  readonly term: number;
  readonly candidate: string;
  /** Members that voted for the candidate, with itself. */
  readonly yes: Set<string>;
  readonly no: Set<string>;
  won: boolean;
  /** True if it only asked whether it would win (pre-vote). */
  onlyAsked: boolean;
}

/** What the log says about raft beyond roles and terms. */
export interface RaftFacts {
  /** By host: the last candidate that it voted for, and the term. */
  readonly votes: ReadonlyMap<string, { readonly term: number; readonly candidate: string }>;
  /** By host: the last entry of its log, when that was last recorded. */
  readonly logs: ReadonlyMap<string, { readonly index: number; readonly term: number }>;
  /** The latest first. */
  readonly elections: readonly Election[];
}

/** Records that are searched back from the cursor, and how many of them are read. */
const SEARCHED_MAX = 20_000;
const READ_MAX = 600;

let last: {
  readonly timeline: Timeline;
  readonly index: number;
  readonly facts: RaftFacts;
} | null = null;

/** Reads the facts of raft before a record. The last answer is kept, because a paused screen is drawn again. */
export function raftFactsAt(timeline: Timeline, index: number): RaftFacts {
  if (last?.timeline === timeline && last.index === index) return last.facts;
  const facts = read(timeline, index);
  last = { timeline, index, facts };
  return facts;
}

function read(timeline: Timeline, from: number): RaftFacts {
  const { store } = timeline;
  const votes = new Map<string, { term: number; candidate: string }>();
  const logs = new Map<string, { index: number; term: number }>();
  const elections = new Map<string, Election>();
  const electionOf = (candidate: string, term: number): Election => {
    const key = `${term} ${candidate}`;
    const yes = new Set([candidate]);
    const known = { term, candidate, yes, no: new Set<string>(), won: false, onlyAsked: true };
    return elections.getOrInsert(key, known);
  };
  const isRaft = store.kinds.map((kind) => READ.has(kind));
  let left = READ_MAX;
  for (let i = from; i >= 0 && i > from - SEARCHED_MAX && left > 0; i--) {
    if (isRaft[store.kindIdAt(i)] !== true) continue;
    left--;
    const host = store.host(i);
    const data = fieldsOf(store.data(i));
    const term = numberOf(data, "term");
    if (!logs.has(host) && typeof data.lastIndex === "number") {
      logs.set(host, { index: data.lastIndex, term: numberOf(data, "lastTerm") });
    }
    const candidate = timeline.memberName(textOf(data, "from"));
    switch (store.kind(i)) {
      case "raft.became-candidate":
      case "raft.became-leader": {
        const election = electionOf(host, term);
        election.onlyAsked = false;
        if (store.kind(i) === "raft.became-leader") election.won = true;
        if (!votes.has(host)) votes.set(host, { term, candidate: host });
        break;
      }
      case "raft.vote-cast":
        electionOf(candidate, term).yes.add(host);
        if (isVote(data) && !votes.has(host)) votes.set(host, { term, candidate });
        break;
      case "raft.vote-rejected":
      case "raft.vote-ignored-in-lease":
        if (candidate !== "") electionOf(candidate, term).no.add(host);
        break;
    }
  }
  const sorted = [...elections.values()].sort((a, b) => b.term - a.term);
  return { votes, logs, elections: sorted };
}

const READ: ReadonlySet<string> = new Set([
  "raft.started",
  "raft.became-candidate",
  "raft.became-leader",
  "raft.vote-requested",
  "raft.vote-cast",
  "raft.vote-rejected",
  "raft.vote-ignored-in-lease",
]);

function isVote(data: Fields): boolean {
  return textOf(data, "request") !== "MsgPreVote";
}
