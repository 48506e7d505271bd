import { SECOND } from "../../core/kernel/index.js";
import {
  formatDuration,
  isForUpdate,
  isTerminated,
  listNames,
  numberOf,
  textOf,
  textsOf,
} from "../../core/view/index.js";
import {
  facts,
  factsBack,
  isRebootOfDaemon,
  type LoggedFact,
  lastFact,
  type Timeline,
} from "../timeline/index.js";
import { disturbances, disturbancesWithin, isTotal, separates } from "./disturbances.js";
import { membersAt, runsEtcd } from "./members.js";
import { leaderOutages, overlap, quorumOutages } from "./outages.js";
import type { Asked, Rule } from "./question.js";
import { clause, did, ETCD_ON, joinReasons, type Reason } from "./reason.js";
import { rootCause } from "./root-cause.js";
import { electionTimeout } from "./settings.js";
import { reasonOf } from "./why-apart.js";
import { actionOn, lastOn } from "./why-down.js";
import { slowWrites } from "./write-problems.js";

/** The members that did not run, and, if the others were enough, what kept those apart. */
function missingAt(timeline: Timeline, question: Asked, index: number): Reason[] {
  const { voters, alive, needed } = membersAt(timeline, question.name, index);
  const away = voters.filter((name) => !alive.includes(name));
  const reasons = away.map((host) => question.explain("ended", { hosts: [host], index }));
  const told = reasons.map((reason, i) => {
    const host = away[i] ?? "";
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
        who: textsOf(listed.data, "peerUrls"),
        text: "",
        facts: [listed],
        cause,
      };
    }
    if (reason.text === "") return { ...reason, who: [host], text: "did not run etcd" };
    const isReplaced =
      reason.cause?.facts[0]?.data.do === "replace-host" && reason.cause.kind === "switched-off";
    const text = "was replaced, but never removed from the member list";
    return isReplaced ? did(host, text, "member-not-removed", ...reason.facts) : reason;
  });
  const together = whyTogether(timeline, away, index, "etcd.ready");
  if (alive.length < needed)
    return [
      ...told,
      ...together,
      ...(together.length > 0 ? [] : unlockedTooEarly(timeline, told, index)),
    ];
  const at = timeline.store.at(index);
  const cuts = disturbancesWithin(timeline, at, at).filter((one) => {
    if (one.kind === "pause") return one.hosts.some((host) => alive.includes(host));
    return isTotal(one) && alive.some((host) => alive.some((other) => separates(one, host, other)));
  });
  // With the members that are away, the quorum may have been lost all the same.
  const wouldHold = voters.some((host) => {
    const reached = voters.filter((other) => !cuts.some((one) => separates(one, host, other)));
    return reached.length >= needed;
  });
  return [
    ...(wouldHold ? [...told, ...together] : []),
    ...cuts.map((one) => reasonOf(timeline, one, voters)),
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

/** What took the quorum, and what kept it lost in the end. */
const tooFewMembers: Rule = (timeline, question) => {
  const { index, to } = question;
  const first = missingAt(timeline, question, index);
  const last = timeline.seekTime((to ?? timeline.duration + 1) - 1);
  const known = new Set(first.flatMap(({ cause }) => cause?.facts.map((fact) => fact.index) ?? []));
  const isNew = ({ cause, text }: Reason) =>
    cause?.facts.some((fact) => !known.has(fact.index)) === true &&
    (cause.kind !== "bad-release" || !first.some((one) => one.text === text));
  const later = last > index ? missingAt(timeline, question, last).filter(isNew) : [];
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
    .filter((fact) => isForUpdate(textOf(fact.data, "reason")) && !isRebootOfDaemon(timeline, fact))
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
  const locks = reboots.flatMap(({ host, at, index }) => {
    const lock = lastOn(timeline, host, index, "lock.semaphore");
    return lock !== null && at - lock.at < LOCKED_MAX ? lock : [];
  });
  if (locks.length < reboots.length) {
    // Other OS families are let through by a server or an operator, whose limit is a setting.
    const permit = lastFact(timeline, ["fleetlock.granted", "brupop.step"], index, () => true);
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
    const set = lastFact(timeline, ["operator.action"], index, ({ data }) => data.do === "set-max");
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
    ({ data, index }) => index > first.index && /unlock/.test(textOf(data, "what")),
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
      "was removed from the cluster by an operator",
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
    ({ data }) => data.do === "move-leader" || (data.do === "member-remove" && data.host === led),
  );
  const fault = disturbances(timeline).findLast(
    (one) => one.kind === "member-change" && one.hosts.includes(led) && one.from <= from,
  );
  const fact = [action, fault?.fact ?? null].find((one) => one !== null && isRecent(one)) ?? null;
  if (fact === null) return null;
  const text =
    fact.data.do === "move-leader"
      ? "was told by an operator to hand over"
      : "was removed from the cluster";
  return { ...did(led, text, "member-replaced", fact), lead: "the leader" };
};

/** A cluster that never had a leader lacks members. */
const neverFormed: Rule = (timeline, question) => {
  if (timeline.chronicle.reigns.length > 0) return null;
  const index = timeline.length - 1;
  const reasons = missingAt(timeline, question, index);
  if (reasons.length > 0) return joinReasons(reasons);
  const [mismatch] = facts(timeline, ["etcd.cluster-mismatch"]);
  if (mismatch === undefined) return null;
  const cause = rootCause("cluster-id-mismatch", [mismatch.host], mismatch);
  return { ...clause("its members were set up for different clusters", mismatch), cause };
};

export const LEADER: readonly Rule[] = [
  neverFormed,
  outsiders,
  leaderMoved,
  leaderEnded,
  leaderApart,
  deposed,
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
  noQuorum,
  hostsApart,
  ownMemberEnded,
  slowDisks,
  noLeader,
  noEtcd,
];
