import { SECOND } from "../../../../../core/kernel/index.js";
import {
  ETCD_UNIT,
  formatDuration,
  ITS,
  listNames,
  says,
  WAS,
} from "../../../../../core/view/index.js";
import type { LoggedFact, Span } from "../../../timeline/index.js";
import {
  distinct,
  endOf,
  type History,
  type Leaderless,
  PROBE_MAX,
  peerOf,
  touch,
} from "../member-history.js";
import { blame, firstOfEach, logOf, type MemberRule, rulesOf } from "./blame.js";
import { complained, forced, LINK_RULES, slowDisk } from "./faults.js";
import { lonelyTimes, refusalsIn, stallsIn, stuckTimes, timeoutsIn } from "./symptoms.js";

const VOTES = ["raft.vote-cast", "raft.vote-rejected", "raft.vote-ignored-in-lease"] as const;

/** Facts that a member writes only while it executes. */
const ACTIVITY = [
  "etcd.request-stuck",
  "etcd.role",
  "raft.election-started",
  "etcd.peer-unreachable",
  ...VOTES,
] as const;

/** Whether a member logged its own work in this time. */
export const isActive = (history: History, host: string, span: Span): boolean =>
  history.within(span, -SECOND / 2, ...ACTIVITY).some((fact) => fact.host === host);

const lonely = (history: History, host: string, span: Span): Leaderless[] =>
  lonelyTimes(history).filter((time) => time.host === host && touch(time, span));

/** The requests for votes that arrived while a member was without a leader. Those held up until its return don't count. */
export function heardFrom(
  history: History,
  { host, campaigns }: Leaderless,
): LoggedFact<"raft.vote-cast" | "raft.vote-rejected" | "raft.vote-ignored-in-lease">[] {
  const [first, last] = [campaigns[0], campaigns.at(-1)];
  if (first === undefined || last === undefined || first === last) return [];
  const early = campaigns.slice(0, Math.max(2, campaigns.length / 2));
  const span = {
    from: first.at - SECOND,
    to: Math.min(last.at - SECOND, (early.at(-1) ?? last).at + SECOND),
  };
  return history.within(span, 0, ...VOTES).filter((fact) => peerOf(fact) === host);
}

/** A leader that logs nothing, and then one heartbeat that is late by all that time, did not execute. */
const frozen: MemberRule = (history, question) => {
  const span = { from: question.from, to: question.to === null ? null : question.to + SECOND };
  const late = stallsIn(history, span).find(({ host }) => question.hosts.includes(host));
  if (late === undefined) return null;
  const { by } = late.fields;
  if (isActive(history, late.host, { from: late.at - by + SECOND, to: late.at - SECOND / 2 })) {
    return blame(
      history,
      "member-stalled",
      [late.host],
      `sent no heartbeat for ${formatDuration(by)}`,
      late,
    );
  }
  const reason = blame(
    history,
    "member-frozen",
    [late.host],
    says`${WAS} frozen for ${formatDuration(by)}`,
    late,
  );
  return {
    ...reason,
    missing: [`what froze ${late.host}: see the logs of its kernel and its hypervisor`],
  };
};

/** A member that loses its leader again and again, while the others keep it. */
const flapping: MemberRule = (history, question) => {
  const times = lonely(history, question.host, question);
  if (question.hosts.length > 1 || times.length < 2) return null;
  const text = `lost touch with the others ${times.length} times`;
  const reason = blame(
    history,
    "network",
    question.hosts,
    text,
    ...times.slice(0, 3).map(({ fact }) => fact),
  );
  return {
    ...reason,
    missing: [`whether packets were lost or late: see the interface counters of ${question.host}`],
  };
};

/** The leader at a time, by what the members other than `host` say. */
function leaderAt(history: History, at: number, host: string): string {
  const roles = history.within({ from: 0, to: at }, 0, "etcd.role");
  const role = roles.findLast((fact) => fact.host !== host && fact.data.lead !== "");
  return (
    (role?.fields.lead ?? "") ||
    (roles.findLast((fact) => fact.host === host && "was" in fact.data)?.fields.was ?? "")
  );
}

/** The others get its requests for votes, but it gets no heartbeats. */
const halfHeard: MemberRule = (history, question) => {
  const { host } = question;
  const [time] = lonely(history, host, question);
  const heard = time === undefined || question.hosts.length > 1 ? [] : heardFrom(history, time);
  const [first] = heard;
  if (time === undefined || first === undefined || heard.length < 2) return null;
  const leader = leaderAt(history, first.at, host);
  const atLeader = heard.find((fact) => fact.host === leader);
  if (atLeader !== undefined) {
    return blame(
      history,
      "one-way-block",
      [host],
      "reached the others, but got nothing from them",
      time.fact,
      atLeader,
    );
  }
  const timeouts = timeoutsIn(history, question).filter((fact) =>
    [fact.host, peerOf(fact)].includes(host),
  );
  if (
    leader === "" ||
    leader === host ||
    (history.logOf(leader) === null && timeouts.length === 0)
  ) {
    return blame(
      history,
      "network",
      [host],
      `reached ${first.host}, but not the leader`,
      time.fact,
      first,
    );
  }
  const text = `the link between ${host} and the leader ${leader} was cut, while ${first.host} reached both`;
  return {
    ...blame(history, "partial-partition", [host, leader], text, time.fact, first, timeouts[0]),
    who: [],
  };
};

/** They campaigned, so they ran, and nobody else answered. */
const cutOff: MemberRule = (history, question) => {
  const times = question.hosts.flatMap((host) => lonely(history, host, question).slice(0, 1));
  const [time] = times;
  if (time === undefined || times.length < question.hosts.length) return null;
  const timeouts = timeoutsIn(history, time);
  const isBrief = (time.to ?? history.timeline.duration) - time.from < SECOND;
  if ((time.campaigns.length < 2 || isBrief) && timeouts.length === 0) return null;
  const others = history.members.filter((member) => !question.hosts.includes(member));
  // Its own log cannot tell whether the others ran, unless it returns to a leader that it did not help to elect.
  const isLed = others.some(
    (member) => history.logOf(member) !== null && !history.isDown(member, time),
  );
  const votes = history
    .within(time, 0, "raft.vote-cast", "raft.vote-received")
    .filter(({ host }) => host === time.host);
  // Heartbeats that were held up come from a leader that may have stepped down long ago.
  const isStale = history.leaderless.some(
    (next) =>
      next.host === time.host &&
      next.from >= endOf(time) &&
      next.from - endOf(time) < 2 * history.timeout,
  );
  const hasFound =
    time.end !== null &&
    !isStale &&
    time.end.data.role !== "leader" &&
    !votes.some(({ data }) => data.term === time.end?.data.term && data.request === "MsgVote");
  const isBack =
    time.end !== null &&
    history.within(time, 0, "etcd.peer-reached").length > 0 &&
    timeouts.length > 0;
  if (!isLed && !hasFound && !isBack) return null;
  const shown = [
    ...times.map(({ fact }) => fact),
    ...firstOfEach(timeouts, ({ host }) => String(question.hosts.includes(host))),
  ];
  // A member without a log that gave its vote had no leader either.
  const voters = votes
    .filter(({ data, at }) => data.granted === true && at < endOf(time) - history.timeout)
    .map(peerOf);
  const side = distinct([...question.hosts, ...voters]);
  // A follower without a log may have heard it.
  const leader = leaderAt(history, time.from, time.host);
  const isWhole = others.every(
    (member) =>
      member === leader ||
      history.logOf(member) !== null ||
      timeouts.some((fact) => peerOf(fact) === member),
  );
  const isAlone = isWhole && (isLed || hasFound);
  const kind = side.length > 1 ? "partition" : isAlone ? "member-isolated" : "network";
  const text = isWhole || side.length > 1 ? "the other members" : "the leader";
  const reason = blame(history, kind, side, says`${WAS} cut off from ${text}`, ...shown);
  return { ...reason, facts: [...reason.facts, ...times.flatMap(({ end }) => end ?? [])] };
};

/** Whether a listener takes connections to an address. Another address that is not local may be behind a translation. */
function takes(listener: string, dialed: string): boolean {
  const [[own = "", port], [other = "", dialedPort]] = [
    listener.split(/:(?=\d+$)/),
    dialed.split(/:(?=\d+$)/),
  ];
  const isLocal = (address: string) => /^(?:127\.|localhost$|\[::1\]$)/.test(address);
  return own === other ? port === dialedPort : !isLocal(own) || isLocal(other);
}

/** Its port refused the others. That shows no end, but its log may show why. */
const refusing: MemberRule = (history, question) => {
  const { host, hosts } = question;
  const reports = refusalsIn(history, question).filter((fact) => hosts.includes(peerOf(fact)));
  const [first] = reports;
  if (first === undefined) return null;
  const shown = firstOfEach(reports, (fact) => fact.host);
  const own = history
    .within({ from: 0, to: first.at }, 0, "etcd.started", "etcd.listening")
    .filter((fact) => fact.host === host);
  const listeners = own
    .slice(own.findLastIndex(({ kind }) => kind === "etcd.started") + 1)
    .filter((fact) => fact.kind === "etcd.listening");
  const dialed = reports.find(({ fields }) => fields.dialed !== "")?.fields.dialed ?? "";
  const [listener] = listeners;
  if (listener && dialed !== "" && !listeners.some(({ fields }) => takes(fields.address, dialed))) {
    const text = `listened for peers on ${listener.fields.address}, but the others called ${dialed}`;
    const reason = blame(history, "bad-configuration", [host], text, listener, ...shown);
    const next = `make --listen-peer-urls on ${host} match its peer URL in \`etcdctl member list\``;
    return { ...reason, cause: reason.cause && { ...reason.cause, next } };
  }
  const unit = history
    .within({ from: 0, to: question.to }, 0, "systemd.unit")
    .findLast((fact) => fact.host === host && ETCD_UNIT.test(fact.fields.unit));
  const isWatched = unit?.fields.active === "active" && (history.logOf(host)?.to ?? 0) > first.at;
  if (isWatched || isActive(history, host, { from: first.at + SECOND, to: question.to })) {
    const reason = blame(history, "network", hosts, "ran, but refused the others", ...shown);
    const oneOf = ["a firewall that rejects", "a listener on another address"];
    return { ...reason, cause: reason.cause && { ...reason.cause, oneOf } };
  }
  const missing = [
    `whether etcd ran on ${host}, and where it listened: see ${logOf(history, host)}`,
  ];
  return { who: hosts, text: "refused all connections", facts: shown, missing };
};

/** Nobody lost the leader, so only the links that timed out tell. */
const unreached: MemberRule = (history, question) => {
  const { host, hosts } = question;
  if (lonely(history, host, question).length > 0) return null;
  const reports = timeoutsIn(history, question).filter((fact) => hosts.includes(peerOf(fact)));
  const [first] = reports;
  if (first === undefined) return null;
  const shown = firstOfEach(reports, (fact) => fact.host);
  if (hosts.length === 2 && reports.every((fact) => hosts.includes(fact.host))) {
    return {
      ...blame(
        history,
        "partial-partition",
        hosts,
        `the link between ${listNames(hosts)} was cut`,
        ...shown,
      ),
      who: [],
    };
  }
  const log = history.logOf(host);
  const missing = [`whether ${host} was frozen, off or cut off: see ${logOf(history, host)}`];
  if (hosts.length > 1 || log === null)
    return { who: hosts, text: "did not reply", facts: shown, missing };
  // The kernel of a frozen process still accepts connections.
  const dial = reports.find(({ fields }) => fields.how === "no-route");
  const during = {
    from: first.at - 3 * SECOND,
    to: Math.min(endOf(question), (reports.at(-1) ?? first).at) - SECOND,
  };
  if (isActive(history, host, during)) {
    if (dial === undefined)
      return blame(
        history,
        "network",
        hosts,
        says`ran, but ${ITS} replies did not arrive`,
        ...shown,
      );
    const stuck = stuckTimes(history, question).find((time) => time.host === host)?.fact;
    const text = says`took no connections from the others, although ${ITS} own worked`;
    return blame(
      history,
      "one-way-block",
      hosts,
      text,
      dial,
      ...shown.filter((fact) => fact.host !== dial.host),
      stuck,
    );
  }
  if (dial === undefined)
    return {
      ...blame(history, "member-stalled", hosts, "neither replied nor logged anything", ...shown),
      missing,
    };
  return { who: hosts, text: "could not be reached, and logged nothing", facts: shown, missing };
};

/** No cause, but what was seen. */
const unanswered: MemberRule = (history, question) => {
  const times = question.hosts.flatMap((host) => lonely(history, host, question).slice(0, 1));
  const [time] = times;
  if (time === undefined) return null;
  const absent = distinct(history.members.filter((member) => history.logOf(member) === null));
  const where =
    absent.length > 0
      ? `the logs of ${listNames(absent)}, which are missing`
      : "the logs of their disks and networks";
  const missing = [`whether the other members were down, slow or cut off: see ${where}`];
  return { who: [], text: "", facts: [time.fact, ...time.campaigns.slice(-1)], missing };
};

/** Why did these running members take no part in their cluster? */
export const APART_RULES = rulesOf(
  forced,
  ...LINK_RULES,
  slowDisk,
  (history, { hosts, from, to }) => complained(history, hosts, { from: from - PROBE_MAX, to }),
  frozen,
  flapping,
  halfHeard,
  cutOff,
  refusing,
  unreached,
  unanswered,
);
