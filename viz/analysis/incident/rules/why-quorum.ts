import { rebootCauseOf } from "../../../../core/host/index.js";
import { SECOND } from "../../../../core/kernel/index.js";
import {
  formatDuration,
  isTerminated,
  listNames,
  numberOf,
  ofOne,
  says,
  WAS,
} from "../../../../core/view/index.js";
import {
  facts,
  factsBack,
  isRebootOfDaemon,
  type LoggedFact,
  lastFact,
  type Timeline,
} from "../../timeline/index.js";
import {
  type Disturbance,
  disturbances,
  disturbancesWithin,
  isTotal,
  separates,
} from "../disturbances.js";
import { membersAt, runsEtcd } from "../members.js";
import { leaderOutages, overlap, quorumOutages } from "../problems/outages.js";
import { slowWrites } from "../problems/writes.js";
import { electionTimeout, roundTrip, scenarioOf } from "../settings.js";
import type { Asked, Rule } from "./question.js";
import { clause, did, ETCD_ON, joinReasons, type Reason } from "./reason.js";
import { isRefuted } from "./refuted.js";
import { rootCause } from "./root-cause.js";
import { handshakeFailed } from "./troubles.js";
import { reasonOf } from "./why-apart.js";
import { actionOn, lastOn } from "./why-down.js";

/** A member that does not run, or something that keeps members apart. */
interface Obstacle {
  readonly reason: Reason;
  /** Obstacles with the same origin come and go together. */
  readonly origin: LoggedFact | null;
  readonly away?: string;
  readonly cut?: Disturbance;
}

const originOf = ({ cause }: Reason): LoggedFact | null =>
  cause?.facts.find(({ kind }) => kind === "fault.begin" || kind === "operator.action") ??
  cause?.facts[0] ??
  null;

function whyAway(timeline: Timeline, question: Asked, host: string, index: number): Reason {
  const listed = lastFact(
    timeline,
    ["etcd.member-added"],
    index,
    ({ data }) => data.member === host,
  );
  if (listed !== null) {
    const cause = rootCause("member-added-not-started", [], listed);
    return {
      lead: "no host runs the member at",
      who: listed.fields.peerUrls,
      text: "",
      facts: [listed],
      cause,
    };
  }
  const reason = question.explain("ended", { hosts: [host], index });
  if (reason.text === "") return { ...reason, who: [host], text: "did not run etcd" };
  const isReplaced =
    originOf(reason)?.data.do === "replace-host" && reason.cause?.kind === "switched-off";
  const text = says`${WAS} replaced, but never removed from the member list`;
  return isReplaced ? did(host, text, "member-not-removed", ...reason.facts) : reason;
}

/**
 * The reasons for which there was no quorum at a record, without those that were not needed for that.
 *
 * @param isKept - origins that are named in any case
 */
function missingAt(
  timeline: Timeline,
  question: Asked,
  index: number,
  isKept: (origin: LoggedFact) => boolean,
): Reason[] {
  const { voters, alive, needed } = membersAt(timeline, question.name, index);
  const at = timeline.store.at(index);
  const cuts = disturbancesWithin(timeline, at, at).filter(
    (one) =>
      isTotal(one) && alive.some((host) => alive.some((other) => separates(one, host, other))),
  );
  let obstacles: readonly Obstacle[] = [
    ...voters
      .filter((name) => !alive.includes(name))
      .map((away) => ({ away, reason: whyAway(timeline, question, away, index) })),
    ...cuts.map((cut) => ({ cut, reason: reasonOf(timeline, cut, voters) })),
  ]
    .filter(({ reason }) => !isRefuted(reason, question))
    .map((one) => ({ ...one, origin: originOf(one.reason) }));
  const isLost = (some: readonly Obstacle[]) => {
    const running = voters.filter((name) => !some.some(({ away }) => away === name));
    const reached = (host: string) =>
      running.filter(
        (other) => !some.some(({ cut }) => cut !== undefined && separates(cut, host, other)),
      );
    return running.every(
      (host) =>
        reached(host).length < needed ||
        some.some(({ cut }) => cut?.kind === "pause" && cut.hosts.includes(host)),
    );
  };
  const origins = obstacles.flatMap(({ origin }) => origin ?? []).sort((a, b) => a.index - b.index);
  for (const origin of origins.filter((one) => !isKept(one))) {
    const rest = obstacles.filter((one) => one.origin?.index !== origin.index);
    if (isLost(rest)) obstacles = rest;
  }
  const reasons = obstacles.map(({ reason }) => reason);
  // A member that stays away for another reason than its reboot would do so under any lock.
  const together = whyTogether(
    timeline,
    obstacles.flatMap(({ away, reason }) =>
      reason.cause?.kind === "reboot-by-update" ? (away ?? []) : [],
    ),
    index,
    "etcd.ready",
  );
  return [
    ...reasons,
    ...(together.length > 0 ? together : unlockedTooEarly(timeline, reasons, index)),
  ];
}

/** A host whose release crashes etcd has let the next one reboot. */
function unlockedTooEarly(timeline: Timeline, reasons: readonly Reason[], index: number): Reason[] {
  const next = reasons.find(({ cause }) => cause?.kind === "reboot-by-update");
  const broken =
    reasons.find(({ cause, lead }) => cause?.kind === "bad-release" && lead === ETCD_ON)?.who[0] ??
    "";
  const released = lastOn(timeline, broken, index, "lock.released", "host.up");
  if (next === undefined || released?.kind !== "lock.released") return [];
  return [clause(`${broken} had released the reboot lock all the same`, released)];
}

/** The share of an outage after which it is asked again what kept the quorum lost. */
const LATE = 0.75;

/** What took the quorum, and what kept it lost in the end. */
const tooFewMembers: Rule = (timeline, question) => {
  const { index, from, to } = question;
  const first = missingAt(timeline, question, index, ({ at }) => at === from);
  // What comes in the way only at the very end hardly made the outage longer.
  const late = timeline.seekTime(from + LATE * ((to ?? timeline.duration) - from));
  const known = new Set(first.map((reason) => originOf(reason)?.index));
  const isKnown = (origin: LoggedFact | null) => origin === null || known.has(origin.index);
  const isNew = (reason: Reason) =>
    !isKnown(originOf(reason)) &&
    !first.some(
      ({ text, cause }) => ofOne(text) === ofOne(reason.text) && cause?.kind === "bad-release",
    );
  const later = late > index ? missingAt(timeline, question, late, isKnown).filter(isNew) : [];
  const reasons = [...first, ...later, ...whyBackoff(timeline, question)];
  if (reasons.length === 0) return null;
  const joined = joinReasons(reasons);
  const { voters, alive, needed } = membersAt(timeline, question.name, index);
  // Members without a host are easily overlooked, so they are counted.
  const views = new Map(timeline.at(index).hosts.map((host) => [host.name, host]));
  const isHostless = (name: string) => {
    const view = views.get(name);
    return view === undefined || view.boots === 0 || isTerminated(view);
  };
  if (alive.length >= needed || !voters.some(isHostless)) return joined;
  return {
    ...joined,
    text: `${joined.text}: ${alive.length} of ${voters.length} members ran, and ${needed} are needed`,
  };
};

const BACKOFF_MIN = 2 * SECOND;

/** Says how long the quorum stayed lost after the network had healed, if that was long. */
function whyBackoff(timeline: Timeline, { from, to }: Asked): Reason[] {
  if (to === null) return [];
  const resumed = lastFact(timeline, ["network.resumed"], timeline.seekTime(to), () => true);
  const ends = disturbancesWithin(timeline, from, to).flatMap((one) =>
    one.to !== null && one.to <= to ? one.to : [],
  );
  const healed = Math.max(...ends);
  if (resumed?.at !== to || ends.length === 0 || to - healed < BACKOFF_MIN) return [];
  return [
    clause(
      `TCP's backoff kept the members apart for ${formatDuration(to - healed)} after that`,
      resumed,
    ),
  ];
}

/**
 * Says why hosts could be away for an update at the same time; nothing unless several were.
 *
 * @param back - the kind of fact with which a host is back
 */
function whyTogether(
  timeline: Timeline,
  hosts: readonly string[],
  index: number,
  back: "host.up" | "etcd.ready",
): Reason[] {
  const reboots = hosts
    .flatMap((host) => lastOn(timeline, host, index, "host.rebooting", back) ?? [])
    .filter((fact) => fact.kind === "host.rebooting")
    .filter(
      (fact) =>
        rebootCauseOf(fact.fields.reason).by === "updater" && !isRebootOfDaemon(timeline, fact),
    )
    .sort((a, b) => a.index - b.index);
  const [first] = reboots;
  if (first === undefined || reboots.length < 2) return [];
  const say = (text: string, ...shown: readonly (LoggedFact | null)[]): Reason[] => {
    const cause = rootCause(
      "reboots-not-coordinated",
      reboots.map(({ host }) => host),
      ...shown,
      ...reboots,
    );
    return [{ ...clause(text, ...shown), cause }];
  };
  const isByLocksmith = ({ host, index, at }: LoggedFact) =>
    lastOn(timeline, host, index, "locksmith.state")?.at === at;
  if (scenarioOf(timeline).kubernetes !== undefined && reboots.some(isByLocksmith)) {
    const text = "locksmithd rebooted them without a drain, past the controller and its lock";
    const next = "mask locksmithd.service, so that only the controller reboots the nodes";
    return say(text).map((one) => ({ ...one, cause: one.cause && { ...one.cause, next } }));
  }
  const locks = reboots.flatMap(({ host, at, index }) => {
    const lock = lastOn(timeline, host, index, "lock.semaphore");
    return lock !== null && at - lock.at < LOCKED_MAX ? lock : [];
  });
  if (locks.length < reboots.length) {
    // Other OS families are let through by a server or an operator, whose limit is a setting.
    const permit = lastFact(
      timeline,
      ["fleetlock.granted", "brupop.step", "kubernetes.lock-taken"],
      index,
      () => true,
    );
    if (permit !== null) return say("the rollout lets several hosts reboot at the same time");
    const without = reboots
      .filter(({ host }) => !locks.some((lock) => lock.host === host))
      .map(({ host }) => host);
    return say(
      locks.length === 0
        ? "no lock kept them from rebooting at the same time"
        : `${listNames(without)} took no reboot lock`,
    );
  }
  const max = Math.max(...locks.map(({ data }) => numberOf(data, "max")));
  if (max > 1) {
    const set = lastFact(
      timeline,
      ["operator.action"],
      index,
      ({ fields }) => fields.do === "set-max",
    );
    return say(`the reboot lock lets ${max} hosts reboot at the same time`, set);
  }
  const unlocked = actionOn(timeline, first.host, index, /^unlock$/);
  if (unlocked !== null && unlocked.index > first.index) {
    return say(`the reboot lock of ${first.host} was released before it was back`, unlocked);
  }
  const released = lastOn(timeline, first.host, index, "lock.released");
  if (released !== null && released.index > first.index) {
    return say(`${first.host} released the reboot lock before its etcd worked again`, released);
  }
  const expired = lastFact(
    timeline,
    ["operator.done"],
    index,
    ({ fields, index }) => index > first.index && /unlock/.test(fields.what),
  );
  if (expired !== null)
    return say(`the reboot lock of ${first.host} expired before it was back`, expired);
  return say("each of them keeps a reboot lock of its own", ...locks);
}

/** Longest time from taking the lock to the reboot: locksmithd waits five minutes for users who are logged in. */
const LOCKED_MAX = 330 * SECOND;

export const rebootedTogether: Rule = (timeline, { hosts, index }) =>
  whyTogether(timeline, hosts, index, "host.up")[0] ?? null;

export const QUORUM: readonly Rule[] = [tooFewMembers];

/** The host that led last before a time. */
const ledBefore = ({ chronicle }: Timeline, at: number) =>
  chronicle.reigns.findLast(({ from }) => from < at)?.host;

/** The question names the members that had no leader while the others had one. */
const outsiders: Rule = (timeline, question) => {
  const { hosts, from, index, host } = question;
  if (hosts.length === 0) return null;
  const removed = actionOn(timeline, host, index, /^member-remove$/);
  if (removed !== null && !membersAt(timeline, "", index).voters.includes(host)) {
    return did(
      host,
      says`${WAS} removed from the cluster by an operator`,
      "removed-member-restarted",
      removed,
    );
  }
  const before = from - electionTimeout(timeline);
  return (
    question.ask("apart", { name: "", from: before, to: from }) ??
    question.ask("apart", { name: "", from: before })
  );
};

const leaderEnded: Rule = (timeline, question) => {
  const led = ledBefore(timeline, question.from);
  if (led === undefined || question.hosts.length > 0) return null;
  const view = timeline.at(question.index).hosts.find(({ name }) => name === led);
  const handover = lastOn(timeline, led, question.index, "etcd.handover");
  const isStopping = handover !== null && question.from - handover.at < electionTimeout(timeline);
  if (runsEtcd(view) && !isStopping) return null;
  const why = question.ask("ended", { hosts: [led] });
  return why === null || why.who.length === 0
    ? why
    : { ...why, lead: `${why.lead ?? ""} the leader`.trim() };
};

const leaderApart: Rule = (timeline, question) => {
  const { from, hosts } = question;
  const led = ledBefore(timeline, from);
  if (led === undefined || hosts.length > 0) return null;
  // Followers give up after at most two timeouts.
  return question.ask("apart", {
    hosts: [led],
    name: "",
    from: from - 2 * electionTimeout(timeline),
    to: from,
  });
};

/** Without pre-vote, a member that was apart comes back with a higher term. */
const deposed: Rule = (timeline, question) => {
  const { from, index, hosts } = question;
  if (hosts.length > 0) return null;
  const since = timeline.chronicle.reigns.findLast((reign) => reign.from < from)?.from ?? 0;
  const until = timeline.seekTime(since);
  const [latest] = factsBack(timeline, ["raft.election-started"], index, { until });
  if (latest === undefined || latest.at < from - 2 * electionTimeout(timeline) - BACKOFF_MAX)
    return null;
  const why = question.ask("apart", {
    hosts: [latest.host],
    name: "",
    from: latest.at - 2 * electionTimeout(timeline),
    to: latest.at,
  });
  if (why === null) return null;
  return {
    ...why,
    text: `${latest.host} deposed the leader with a higher term after ${why.text}`,
    facts: [...why.facts, latest],
  };
};

const BACKOFF_MAX = 2 * SECOND;

/** An operator moved the leadership, or removed the leader. */
const leaderMoved: Rule = (timeline, { from, index, hosts }) => {
  const led = ledBefore(timeline, from) ?? "";
  const isRecent = ({ at }: LoggedFact) =>
    hosts.length === 0 && from - at < 2 * electionTimeout(timeline);
  const action = lastFact(
    timeline,
    ["operator.action"],
    index,
    ({ data, fields }) =>
      fields.do === "move-leader" || (fields.do === "member-remove" && data.host === led),
  );
  const fault = disturbances(timeline).findLast(
    (one) => one.kind === "member-change" && one.hosts.includes(led) && one.from <= from,
  );
  const fact = [action, fault?.fact ?? null].find((one) => one !== null && isRecent(one)) ?? null;
  if (fact === null) return null;
  const text =
    fact.data.do === "move-leader"
      ? says`${WAS} told by an operator to hand over`
      : says`${WAS} removed from the cluster`;
  return { ...did(led, text, "member-replaced", fact), lead: "the leader" };
};

/** A cluster that never had a leader lacks members. */
const neverFormed: Rule = (timeline, question) => {
  if (timeline.chronicle.reigns.length > 0) return null;
  const index = timeline.length - 1;
  const reasons = missingAt(timeline, question, index, () => true);
  if (reasons.length > 0) return joinReasons(reasons);
  const [mismatch] = facts(timeline, ["etcd.cluster-mismatch"]);
  if (mismatch === undefined) return null;
  const cause = rootCause("cluster-id-mismatch", [mismatch.host], mismatch);
  return { ...clause("its members were set up for different clusters", mismatch), cause };
};

/** The first fact of a kind on each host. */
function firstOnEach(
  timeline: Timeline,
  kind: "etcd.not-listening" | "etcd.v2-refused",
): LoggedFact[] {
  const first = new Map<string, LoggedFact>();
  for (const fact of facts(timeline, [kind])) if (!first.has(fact.host)) first.set(fact.host, fact);
  return [...first.values()];
}

function misconfigured(text: string, next: string, shown: readonly LoggedFact[]): Reason {
  const hosts = shown.map(({ host }) => host);
  const cause = { ...rootCause("bad-configuration", hosts, ...shown), next };
  return { ...clause(text, ...shown), cause };
}

/** Two members reach each other unless both listen elsewhere, so one such member explains nothing. */
const notListening: Rule = (timeline, { hosts }) => {
  const shown = firstOnEach(timeline, "etcd.not-listening");
  const isAffected = (name: string) => shown.some(({ host }) => host === name);
  const explains =
    hosts.length > 0 ? hosts.every(isAffected) : timeline.chronicle.reigns.length === 0;
  if (shown.length < 2 || !explains) return null;
  const next =
    "make --listen-peer-urls cover the scheme, address and port of --initial-advertise-peer-urls";
  return misconfigured("its members did not listen at their advertised peer URLs", next, shown);
};

/** The question names the clients' hosts, whose programs use the member there. */
const withoutV2: Rule = (timeline, { hosts }) => {
  const shown = firstOnEach(timeline, "etcd.v2-refused").filter(
    ({ host }) => hosts.length === 0 || hosts.includes(host),
  );
  if (shown.length === 0) return null;
  const next = "start etcd 3.5 or older with --enable-v2, or use clients of the v3 API";
  return misconfigured("etcd did not serve the v2 API", next, shown);
};

/** A candidate starts over if a majority has not replied within its timeout. */
const votesTooLate: Rule = (timeline, { to }) => {
  const { voters, needed } = membersAt(timeline, "", timeline.seekTime(to ?? timeline.duration));
  const timeout = electionTimeout(timeline);
  const canWin = (host: string): boolean =>
    voters.filter((peer) => peer === host || roundTrip(timeline, host, peer) < timeout).length >=
    needed;
  if (voters.length === 0 || voters.some(canWin)) return null;
  const [start = null] = facts(timeline, ["etcd.started"]);
  const next = "raise etcd's election timeout to ten round trips, and its heartbeat to one";
  return {
    ...clause(
      `its election timeout of ${formatDuration(timeout)} was no longer than a round trip between its members`,
    ),
    cause: { ...rootCause("bad-configuration", [], start), next },
  };
};

export const LEADER: readonly Rule[] = [
  neverFormed,
  notListening,
  outsiders,
  leaderMoved,
  leaderEnded,
  leaderApart,
  deposed,
  votesTooLate,
];

/** Says why etcd had no quorum at some time of the question; null if it had one. */
const noQuorum: Rule = (timeline, question) => {
  for (const { cluster, members, spans } of quorumOutages(timeline)) {
    const lost = spans.find((span) => overlap(span, question));
    if (lost === undefined) continue;
    const why = question.explain("quorum", {
      hosts: members,
      name: cluster,
      index: timeline.seekTime(lost.from),
      ...lost,
    });
    return { ...why, who: [], text: ["etcd had no quorum", why.text].filter(Boolean).join(": ") };
  }
  return null;
};

/** Says why etcd had no leader at some time of the question; null if it had one. */
const noLeader: Rule = (timeline, question) => {
  const lost = leaderOutages(timeline)?.find((span) => overlap(span, question));
  if (lost === undefined) return null;
  const why = joinReasons([
    question.explain("leader", {
      hosts: [],
      name: "",
      index: timeline.seekTime(lost.from),
      ...lost,
    }),
  ]);
  return { ...why, text: ["etcd had no leader", why.text].filter(Boolean).join(": ") };
};

const hostsApart: Rule = (_, question) => question.ask("apart", { name: "" });

/** The member on the host itself is the one that its programs use. */
const ownMemberEnded: Rule = (timeline, question) => {
  const index = timeline.seekTime(question.to ?? timeline.duration);
  const down = timeline
    .at(index)
    .hosts.filter(
      (host) => question.hosts.includes(host.name) && host.etcd !== null && !runsEtcd(host),
    );
  const reasons = down.flatMap(({ name }) => question.ask("ended", { hosts: [name], index }) ?? []);
  return reasons.length === 0 ? null : joinReasons(reasons);
};

/** Each write waits for the disks of the leader and of a majority. */
const slowDisks: Rule = (timeline, { from, to }) => {
  const slow = slowWrites(timeline).filter((span) => overlap(span, { from, to }));
  const found = [...new Set(slow.flatMap(({ disks }) => disks))];
  return found.length === 0 ? null : joinReasons(found.map((one) => reasonOf(timeline, one)));
};

const noEtcd: Rule = (timeline) => {
  if (timeline.header.kind !== "run" || facts(timeline, ["etcd.started"]).next().done !== true)
    return null;
  const [boot = null] = facts(timeline, ["host.up"]);
  return { ...clause("no host has started etcd"), cause: rootCause("bad-configuration", [], boot) };
};

/** Why etcd did not serve some hosts, or the clients of some members. */
export const UNSERVED: readonly Rule[] = [
  withoutV2,
  noQuorum,
  hostsApart,
  handshakeFailed,
  ownMemberEnded,
  slowDisks,
  noLeader,
  noEtcd,
];
