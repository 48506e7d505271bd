import type { Message } from "../../program.js";
import { fact, IDENTITY, row, type Says, type Value } from "./row.js";

/** A row for a message of the raft library, which begins with its writer. ID stands for the peer that it is about. */
function raft(match: string, rest: string, says: Says): Message {
  const pattern = String.raw`\b(?<self>[0-9a-f]{1,16}) (?:\[[^\]]*\] )?${rest}`;
  return row(
    match,
    new RegExp(pattern.replace("ID", "(?<peer>[0-9a-f]{1,16})")),
    (value, ...more) => (value("self") === "" ? null : says(value, ...more)),
  );
}

const TERM = String.raw`at term (?<term>\d+)`;

const termOf = (value: Value): number => Number(value("term"));

/** A vote as one side sees it. etcd 2 has no pre-vote, and writes "vote" for the type of the message. */
const vote =
  (kind: string): Says =>
  (value) =>
    fact(kind, {
      request: value("type").includes("Pre") ? "MsgPreVote" : "MsgVote",
      peer: value("peer"),
      term: termOf(value),
    });

const answer = (verb: string): string =>
  String.raw`${verb}(?<type> \w+)? (?:for|from) ID .*?${TERM}`;

/** Messages of the raft library, whose words hardly differ between versions. `followMembers` completes the roles. */
export const RAFT_MESSAGES: readonly Message[] = [
  raft(" became leader at ", `became leader ${TERM}`, (value) =>
    fact("etcd.role", { role: "leader", term: termOf(value), peer: value("self"), elected: true }),
  ),
  raft(" became follower at ", `became follower ${TERM}`, (value) =>
    fact("etcd.role", { role: "follower", term: termOf(value) }),
  ),
  raft("candidate at term ", `became (?<role>(?:pre-)?candidate) ${TERM}`, (value) =>
    fact("etcd.role", { role: value("role"), term: termOf(value), peer: "" }),
  ),
  raft(" elected leader ", `elected leader ID ${TERM}`, (value) =>
    fact("etcd.role", { term: termOf(value), peer: value("peer") }),
  ),
  raft(" changed leader ", String.raw`changed leader from (?<was>\w+) to ID ${TERM}`, (value) =>
    fact("etcd.role", { term: termOf(value), peer: value("peer"), was: value("was") }),
  ),
  raft(" lost leader ", String.raw`lost leader (?<was>\w+) ${TERM}`, (value) =>
    fact("etcd.role", { term: termOf(value), peer: "", was: value("was") }),
  ),
  raft(" is starting a new election", `is starting a new election ${TERM}`, (value) =>
    fact("raft.election-started", { term: termOf(value) }),
  ),
  raft("ote request to ", String.raw`sent (?<type>\w+) request to ID ${TERM}`, (value) =>
    fact(IDENTITY, { peer: value("peer"), isWhole: true }),
  ),
  raft(" stepped down to follower", "stepped down", () => fact("raft.quorum-lost")),
  raft(
    " with higher term from ",
    String.raw`received an? (?<type>\w+) message with higher term from ID \[term: (?<term>\d+)`,
    (value) =>
      fact("raft.higher-term-received", {
        message: value("type"),
        peer: value("peer"),
        messageTerm: termOf(value),
      }),
  ),
  raft("] cast Msg", answer("cast"), vote("raft.vote-cast")),
  raft("] voted for ", answer("voted"), vote("raft.vote-cast")),
  raft("] rejected ", answer("rejected"), vote("raft.vote-rejected")),
  raft(": lease is not expired", answer("ignored"), vote("raft.vote-ignored-in-lease")),
  ...["VoteResp from ", "VoteResp rejection from ", " received vote "].map((match) =>
    raft(match, String.raw`received (?<type>\w+)(?<no> rejection)? from ID ${TERM}`, (value) =>
      value("peer") === value("self")
        ? null
        : fact("raft.vote-received", {
            response: value("type").includes("Pre") ? "MsgPreVoteResp" : "MsgVoteResp",
            peer: value("peer"),
            granted: value("no") === "",
            term: termOf(value),
          }),
    ),
  ),
  raft(" starts to transfer leadership", "starts to transfer leadership to ID", (value) =>
    fact("etcd.handover", { peer: value("peer") }),
  ),
  raft(" received MsgTimeoutNow ", "received MsgTimeoutNow from ID", (value) =>
    fact("raft.timeout-now-received", { peer: value("peer") }),
  ),
  // These IDs are decimal, and beyond 2^53.
  raft(
    " switched to configuration ",
    String.raw`switched to configuration voters=\((?<voters>[\d ]*)\)(?:.*learners=\((?<learners>[\d ]*))?`,
    (value) => {
      const ids = (list: string) => (list.match(/\d+/g) ?? []).map((id) => BigInt(id).toString(16));
      return [
        ...ids(value("voters")).map((peer) => fact(IDENTITY, { peer, isWhole: true })),
        ...ids(value("learners")).map((peer) => fact(IDENTITY, { peer, learner: true })),
      ];
    },
  ),
  {
    match:
      /newRaft |no leader at term|with lower term|has received \d+ |sends MsgTimeoutNow|found conflict at index|the unstable entries|restored? snapshot \[|starts to restore snapshot|rejected msgApp|\] sent snapshot/,
    isTopic: true,
  },
];
