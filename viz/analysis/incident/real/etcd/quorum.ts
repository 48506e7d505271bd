import { SECOND } from "../../../../../core/kernel/index.js";
import { says, WAS } from "../../../../../core/view/index.js";
import type { LoggedFact } from "../../../timeline/index.js";
import type { Asked } from "../../rules/question.js";
import { joinReasons, type Reason } from "../../rules/reason.js";
import { jointCause, rootCause } from "../../rules/root-cause.js";
import {
  type Downtime,
  endOf,
  type History,
  type Outage,
  PROBE_MAX,
  peerOf,
  touch,
} from "../member-history.js";
import { heardFrom } from "./apart.js";
import { blame, firstOfEach, logOf, type MemberRule, rulesOf } from "./blame.js";
import { forced, LINK_RULES, slowDisk } from "./faults.js";
import { rejectedAlike } from "./rejected.js";
import { episodesOf, isTimeout } from "./symptoms.js";

/** An outage with the state of its voters. */
interface Loss {
  readonly outage: Outage;
  readonly voters: readonly string[];
  /** The first downtime of each voter that was down at some time of the outage. */
  readonly downs: readonly Downtime[];
}

type LossRule = (history: History, loss: Loss, question: Asked) => Reason | null;

const whyEnded = (question: Asked, { host, from, to }: Downtime): Reason =>
  question.explain("ended", { hosts: [host], from, to });

/** Causes that say no more than that a member was down. Of several members, that is the cause of the outage. */
const PLAIN = ["member-down", "member-killed", "stopped-from-outside", "unclean-reboot"];

/** Too few voters ran. */
const tooFewRan: LossRule = (history, { outage, voters, downs }, question) => {
  const downAt = (at: number) => downs.filter((down) => down.from <= at && at < endOf(down));
  const counts = downs.map(({ from }) => downAt(Math.max(from, outage.from)).length);
  const away = Math.max(0, ...counts);
  if (2 * away < voters.length) return null;
  const reasons = downs.map((down) => whyEnded(question, down));
  // The others close their connections to a member that they remove, which looks like their end.
  const removed = reasons.find(
    ({ cause, facts }) => cause === undefined && facts[0]?.data.failure === "removed",
  );
  if (removed !== undefined) return removed;
  const hosts = downs.map(({ host }) => host);
  const ends = joinReasons(reasons);
  const isPartial = history.all("etcd.member-added").some(({ data }) => data.isWhole === false);
  const more = isPartial ? ["whether etcd has more members: see `etcdctl member list`"] : [];
  const joined = { ...ends, missing: [...(ends.missing ?? []), ...more] };
  const left = voters.length - away;
  const needed = Math.floor(voters.length / 2) + 1;
  const text =
    left === 0
      ? joined.text
      : `${joined.text}: ${left} of ${voters.length} members ran, and ${needed} are needed`;
  const causes = reasons.flatMap(({ cause }) => cause ?? []);
  const specific = jointCause(causes.filter(({ kind }) => !PLAIN.includes(kind)));
  if (specific !== undefined || downs.length === 1)
    return { ...joined, text, cause: specific ?? joined.cause };
  const isOrderly = downs.every(({ fact, to }) => fact.data.reason === "stopped" && to !== null);
  const times = downs.map(({ from }) => from);
  const isRolling = isOrderly && Math.max(...times) - Math.min(...times) > SECOND;
  const isAll = left === 0 && (!isPartial || voters.length > 2);
  const kind = isRolling ? "rolling-restart-too-fast" : isAll ? "all-down" : "majority-down";
  const cause = rootCause(kind, history.hostsAmong(hosts), ...joined.facts);
  if (!isRolling) return { ...joined, text, cause };
  return {
    who: hosts,
    text: says`${WAS} restarted in turn, without waiting until each was back`,
    facts: joined.facts,
    cause,
  };
};

/** An election follows the end of the leader. */
const leaderEnded: LossRule = (_, { outage, downs }, question) => {
  const down = downs.find(
    ({ host, from }) => host === outage.fact.data.leader && from <= endOf(outage),
  );
  if (down === undefined || !outage.isElection) return null;
  const reason = whyEnded(question, down);
  return reason.who.length === 1 ? { ...reason, lead: "the leader" } : reason;
};

/** Without pre-vote, a member that was cut off comes back with a higher term, and the leader has to give up. */
const deposed: LossRule = (history, { outage }, question) => {
  const higher = history
    .within({ from: outage.from, to: outage.from }, SECOND, "raft.higher-term-received")
    .find(({ host }) => {
      return host === outage.fact.data.leader;
    });
  const host = higher === undefined ? "" : peerOf(higher);
  const episode = episodesOf(history).find(
    (each) => each.hosts.includes(host) && each.from < outage.from && touch(each, outage),
  );
  if (higher === undefined || episode === undefined) return null;
  const reason = joinReasons([question.explain("apart", episode)]);
  const back = `came back with a higher term, which deposed the leader`;
  return {
    ...reason,
    text: reason.text === "" ? `${host} ${back}` : `${reason.text}, and ${back}`,
    facts: [...reason.facts, higher],
  };
};

/** The leader ran, but took no part. */
const leaderApart: LossRule = (history, { outage }, question) => {
  if (!outage.isElection) return null;
  const { leader } = outage.fact.fields;
  const episode = episodesOf(history).find(
    (each) => each.hosts.includes(leader) && touch(each, outage, 10 * SECOND),
  );
  const reason = question.ask("apart", episode ?? { hosts: [leader] });
  if (reason !== null)
    return reason.who.join() === leader ? { ...reason, lead: "the leader" } : reason;
  const lost = history.within(outage, 0, "etcd.role").find(({ data }) => "was" in data);
  if (leader === "" || lost === undefined) return null;
  return {
    who: [],
    text: "",
    facts: [lost],
    missing: [`why the leader ${leader} fell silent: see ${logOf(history, leader)}`],
  };
};

/** Enough voters ran and campaigned, but got no votes from each other. */
const runningApart: LossRule = (history, { outage, voters, downs }, question) => {
  const away = downs.filter((down) =>
    touch(down, { from: outage.from, to: outage.from + 2 * history.timeout }),
  );
  const running = voters.filter((host) => !away.some((down) => down.host === host));
  const times = running.flatMap((host) => {
    return history.leaderless
      .filter((time) => time.host === host && touch(time, outage) && time.campaigns.length > 1)
      .slice(0, 1);
  });
  const deaf = times.filter((time) => heardFrom(history, time).length === 0);
  const reasons = away.map((down) => whyEnded(question, down));
  if (deaf.length === 0 || times.length < 2) {
    // Some voters neither campaigned nor ended.
    const quiet = running.filter((host) => !times.some((time) => time.host === host));
    return joinReasons([
      ...reasons.map((reason) => ({ ...reason, cause: undefined })),
      ...quiet.map((host) => question.explain("apart", { hosts: [host] })),
    ]);
  }
  const shown = times.map(({ fact }) => fact);
  if (away.length === 0)
    return {
      ...blame(
        history,
        "partition",
        running,
        "its members ran, but did not reach each other",
        ...shown,
      ),
      who: [],
    };
  const rejected = rejectedAlike(
    history,
    outage,
    away.map(({ host }) => host),
  );
  if (rejected !== null) return rejected;
  const alone =
    deaf.length < times.length
      ? deaf.map(({ host }) => host)
      : isolatedAmong(history, outage, running, away);
  const apart =
    alone.length > 0
      ? { who: alone, text: says`${WAS} cut off` }
      : { who: running, text: "did not reach each other" };
  const joined = joinReasons([...reasons, { ...apart, facts: shown }]);
  const hosts = history.hostsAmong([...away.map(({ host }) => host), ...alone]);
  return { ...joined, cause: rootCause("member-down-and-member-isolated", hosts, ...joined.facts) };
};

/** Of members that don't reach each other, those are connected that the host of an ended member still refuses. */
function isolatedAmong(
  history: History,
  outage: Outage,
  running: readonly string[],
  away: readonly Downtime[],
): string[] {
  const span = { from: outage.from + history.timeout, to: outage.to };
  const reports = history
    .within(span, 0, "etcd.peer-unreachable")
    .filter((fact) => away.some(({ host }) => host === peerOf(fact)));
  const refusals = firstOfEach(
    reports.filter(({ fields }) => fields.how === "refused"),
    ({ host }) => host,
  );
  const [first] = refusals;
  if (first === undefined) return [];
  const isSoon = (fact: LoggedFact) => fact.at - first.at < PROBE_MAX;
  return running.filter((host) => {
    const isTimedOut = reports.some((fact) => fact.host === host && isTimeout(fact));
    return isTimedOut || !refusals.some((fact) => fact.host === host && isSoon(fact));
  });
}

const onOutage =
  (rule: LossRule): MemberRule =>
  (history, question) => {
    const outage =
      history.outages.find(({ from }) => from === question.from) ??
      history.outages.find((each) => touch(each, question));
    if (outage === undefined) return null;
    const voters = outage.fact.fields.members;
    const during = history.downtimes.filter(
      (down) => voters.includes(down.host) && touch(down, outage) && endOf(down) > outage.from,
    );
    const downs = during.filter((down) => during.find(({ host }) => host === down.host) === down);
    const reason = rule(history, { outage, voters, downs }, question);
    // No line says that the quorum is lost. The nearest is that of a member that gave up its leader.
    const loss = history.within(outage, 0, "etcd.role").find(({ data }) => "was" in data);
    const isShown = reason?.facts.some(({ kind }) => kind === "etcd.role");
    if (reason === null || loss === undefined || isShown || outage.isElection) return reason;
    return { ...reason, facts: [...reason.facts, loss] };
  };

/** Why did the cluster have no quorum, or no leader? */
export const QUORUM_RULES = rulesOf(
  forced,
  ...[tooFewRan, leaderEnded].map(onOutage),
  ...LINK_RULES,
  ...[deposed, leaderApart].map(onOutage),
  slowDisk,
  onOutage((history, loss, question) =>
    loss.outage.isElection ? null : runningApart(history, loss, question),
  ),
);
