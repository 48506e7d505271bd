import { SECOND } from "../../../../../core/kernel/index.js";
import {
  CERTIFICATE_PROBLEMS,
  formatDuration,
  ITS,
  isClockDifference,
  type LoggedKind,
  listNames,
  numberOf,
  says,
  textOf,
  WAS,
} from "../../../../../core/view/index.js";
import type { LoggedFact, Span } from "../../../timeline/index.js";
import type { Asked } from "../../rules/question.js";
import type { Reason } from "../../rules/reason.js";
import { causeIn, complaintsNear, WITH_ETCD } from "../complaints.js";
import { distinct, type History, peerOf } from "../member-history.js";
import { blame, firstOfEach, type MemberRule, seen } from "./blame.js";
import { failedLookupsIn, handshakesIn, isAmongMembers, isOfAnyCaller } from "./symptoms.js";

/** Faults that members name in their logs. The loudest member is often not the one that has the fault. */

const near = <Kind extends LoggedKind>(
  history: History,
  span: Span,
  ...kinds: readonly Kind[]
): LoggedFact<Kind>[] => history.within(span, 2 * history.timeout, ...kinds);

/** The keys with the highest count. */
function most(keys: readonly string[], count: (key: string) => number): string[] {
  const highest = Math.max(...keys.map(count));
  return keys.filter((key) => count(key) === highest);
}

/** The member that is at one end of all links that failed; none if there is only one link, or no such member. */
function commonEnd(reports: readonly LoggedFact[]): string[] {
  const links = reports.map((fact) => [fact.host, peerOf(fact) || textOf(fact.data, "address")]);
  const common = distinct(links.flat()).filter((end) => links.every((link) => link.includes(end)));
  return common.length === 1 ? common : [];
}

/** Forcing a new cluster is how one recovers from the loss of a majority. It does harm while the others still run. */
export function forcedStarts(history: History): LoggedFact<"etcd.started">[] {
  return history.all("etcd.started").filter(({ host, fields, at }) => {
    if (!fields.forced) return false;
    const isLost = history.outages.some(
      ({ from, to }) => from < at - history.timeout && (to === null || to > at),
    );
    return (
      !isLost &&
      history.members.some(
        (other) => other !== host && !history.isDown(other, { from: at, to: at }),
      )
    );
  });
}

export const forced: MemberRule = (history, { from, to }) => {
  const start = forcedStarts(history).find(({ at }) => at > from - 60 * SECOND && at <= (to ?? at));
  if (start === undefined) return null;
  const reason = seen(
    history,
    "force-new-cluster",
    [start.host],
    says`${WAS} started with --force-new-cluster while the others ran`,
    start,
  );
  const ends = history.within({ from: start.at, to: start.at + 60 * SECOND }, 0, "etcd.failed");
  return { ...reason, facts: [start, ...firstOfEach(ends, ({ host }) => host)] };
};

/** Both sides complain. The odd ones are those whose cluster has the fewest members. */
export const wrongCluster: MemberRule = (history, question) => {
  const reports = near(history, question, "etcd.cluster-mismatch");
  const [first] = reports;
  if (first === undefined) return null;
  const clusters = new Map<string, string>();
  for (const fact of reports)
    if (peerOf(fact) !== "") clusters.set(peerOf(fact), fact.fields.cluster);
  for (const { host, fields } of reports) clusters.set(host, fields.own);
  // A member that nobody complains about is in the cluster of those who would.
  const quiet = history.members.filter((member) => !clusters.has(member));
  const size = (id: string) =>
    [...clusters.values()].filter((each) => each === id).length +
    (id === first.data.own ? quiet.length : 0);
  const ids = distinct(reports.flatMap(({ fields }) => [fields.own, fields.cluster]));
  const smallest = most(ids, (id) => -size(id));
  const odd =
    smallest.length > 1
      ? []
      : [...clusters].flatMap(([host, id]) => (id === smallest[0] ? host : []));
  const shown = firstOfEach(
    reports.filter((fact) => peerOf(fact) !== ""),
    ({ host }) => host,
  );
  const text =
    odd.length > 0 ? "had another cluster ID than the others" : "they had different cluster IDs";
  // Each cluster has its own IDs, so a member may also appear under an ID that no log has as its own.
  const logged = odd.filter((host) => history.logOf(host) !== null);
  const who = logged.length > 0 ? logged : odd;
  return seen(
    history,
    "cluster-id-mismatch",
    who,
    text,
    ...(shown.length > 0 ? shown.slice(0, 2) : [first]),
  );
};

/** The names of members that ran did not resolve. If only one member says so of all others, its resolver is at fault. */
const unresolved: MemberRule = (history, question) => {
  const reports = failedLookupsIn(history, question);
  if (reports.length === 0) return null;
  const [askers, names] = [
    distinct(reports.map(({ host }) => host)),
    distinct(reports.map(peerOf)),
  ];
  const shown = firstOfEach(reports, ({ host }) => host).slice(0, 3);
  const what = `the name${names.length > 1 ? "s" : ""} of ${listNames(names)}`;
  const isOwn =
    askers.length === 1 && names.length > 1 && names.some((name) => history.logOf(name));
  return isOwn
    ? seen(history, "dns-failure", askers, `could not resolve ${what}`, ...shown)
    : seen(history, "dns-failure", [], `${what} did not resolve`, ...shown);
};

/** The failed handshakes that may explain a problem. Those of clients explain nothing about members. */
function handshakes(history: History, question: Asked): LoggedFact<"etcd.certificate-refused">[] {
  const all = handshakesIn(history, question, 2 * history.timeout);
  if (question.name === OF_CLIENTS) return all.filter((fact) => !isAmongMembers(fact));
  const among = all.filter(isAmongMembers);
  const isAlone = among.length === 0 && question.why === "error";
  return isAlone ? all.filter((fact) => !isOfAnyCaller(fact)) : among;
}

/** The name of a question about the connections of clients. */
export const OF_CLIENTS = "clients";

/** Only one side used TLS. */
const plainText: MemberRule = (history, question) => {
  const all = handshakes(history, question);
  const reports = all.filter(({ fields }) => fields.problem === "not-tls");
  const [first] = reports;
  if (first === undefined) return null;
  const isOfPeers = isAmongMembers(first);
  const odd = isOfPeers ? commonEnd(all) : [];
  const both = isOfPeers
    ? "its members disagreed on whether to use TLS"
    : "the callers did not use TLS";
  const text = odd.length > 0 ? "disagreed with the others on whether to use TLS" : both;
  return seen(history, "tls-mismatch", odd, text, ...firstOfEach(reports, peerOf).slice(0, 2));
};

/** An x509 error is about the certificate of the peer, and an alert of the peer about the writer's own. */
export const badCertificate: MemberRule = (history, question) => {
  const ownerOf = (fact: LoggedFact<"etcd.certificate-refused">) =>
    fact.fields.isOwn ? fact.host : peerOf(fact);
  const judgeOf = (fact: LoggedFact) => (fact.data.isOwn === true ? peerOf(fact) : fact.host);
  const mismatch = plainText(history, question);
  if (mismatch !== null) return mismatch;
  const reports = handshakes(history, question).filter(({ fields }) => fields.problem !== "other");
  const clear = reports.filter(({ fields }) => fields.problem !== "refused");
  const [first] = clear.length > 0 ? clear : reports;
  if (first === undefined) return null;
  if (clear.length === 0) {
    const missing = [
      `what is wrong with the certificate of ${first.host}: see the logs of its peers`,
    ];
    return {
      who: [first.host],
      text: "had a certificate that was refused",
      facts: [first],
      missing,
    };
  }
  const problem = (clear.find(({ data }) => data.problem === "expired") ?? first).fields.problem;
  const alike = clear.filter(({ data }) => data.problem === problem);
  const judges = (owner: string) =>
    new Set(reports.filter((fact) => ownerOf(fact) === owner).map(judgeOf)).size;
  // A member that trusts another authority refuses all others, but they outnumber it.
  const accused = distinct(alike.map(ownerOf));
  const owners = problem === "expired" ? accused : most(accused, judges);
  const what = CERTIFICATE_PROBLEMS[problem] ?? "";
  const shown = alike.filter((fact) => owners.length === 0 || owners.includes(ownerOf(fact)));
  const proof = shown.find(({ data }) => "expiredAt" in data);
  const since = proof === undefined ? "" : ` (valid until ${proof.fields.expiredAt})`;
  const other = question.name === OF_CLIENTS ? "a client" : "the other side";
  const text = `${owners.length > 0 ? "" : `${other} `}had ${what}${since}`;
  if (problem === "not-yet-valid") {
    const missing = [
      `whose clock is wrong: compare \`date -u\` on ${first.host} and at the issuer`,
    ];
    return {
      ...blame(history, "clock-skew", [], text, ...shown.slice(0, 1)),
      who: owners,
      missing,
    };
  }
  const kind = problem === "expired" ? "tls-expired" : "tls-wrong-certificate";
  const lines = firstOfEach(shown, judgeOf).slice(0, 3);
  const strict = distinct(shown.map(judgeOf));
  if (problem !== "expired" && owners.length > 1 && strict.length === 1) {
    const next = `compare the trusted CA and the allowed names on ${strict} with those of the others`;
    const reason = blame(history, kind, strict, "refused the certificates of all others", ...lines);
    return { ...reason, cause: reason.cause && { ...reason.cause, next } };
  }
  return seen(history, kind, owners, text, ...lines);
};

/** Why did members that ran not accept or find each other? */
export const LINK_RULES: readonly MemberRule[] = [wrongCluster, badCertificate, unresolved];

/** The most telling complaint of some members in a time, if it names a cause on their own host. That it did the harm is inferred. */
export function complained(history: History, hosts: readonly string[], span: Span): Reason | null {
  const found = complaintsNear(history.timeline, span).find((one) => {
    const isOwn = hosts.includes(one.host) && WITH_ETCD.test(one.program || "etcd");
    const isLocal = /host|data|settings/.test(one.error?.subject ?? "");
    return (
      isOwn &&
      isLocal &&
      one.to >= span.from &&
      causeIn(one) !== "" &&
      (one.marks.new || one.isFatal)
    );
  });
  if (found?.error == null) return null;
  const { host, error, fact } = found;
  return blame(history, error.cause, [host], `reported that ${error.meaning}`, fact);
}

/** "Likely from slow disk" is etcd's guess, which a frozen leader makes too. Only the time of a sync counts. */
export const slowDisk: MemberRule = (history, question) => {
  const span = { from: question.from, to: question.to === null ? null : question.to + 10 * SECOND };
  const syncs = near(history, span, "etcd.slow-sync").filter(({ host }) =>
    question.hosts.includes(host),
  );
  const took = ({ data }: LoggedFact) => numberOf(data, "took");
  const slowest = firstOfEach(
    syncs.toSorted((a, b) => took(b) - took(a)),
    ({ host }) => host,
  );
  const [worst] = slowest;
  // A short delay does not explain a long absence.
  const total = syncs.reduce((sum, sync) => sum + took(sync), 0);
  if (worst === undefined || (question.why === "apart" && total < history.timeout)) return null;
  const text = `had a slow disk: a sync took ${syncs.length > 1 ? "up to " : ""}${formatDuration(took(worst))}`;
  return seen(
    history,
    "slow-disk",
    distinct(syncs.map(({ host }) => host)),
    text,
    ...firstOfEach(syncs, ({ host }) => host),
    ...slowest.filter((fact) => took(fact) > 1.5 * took(syncs[0] ?? fact)),
  );
};

/** The member that raises the alarm is not at fault: all have the same database. */
export const quota: MemberRule = (history, question) => {
  const shown = firstOfEach(
    alarmFacts(history, question, "NOSPACE").filter(({ data }) => data.raised !== false),
    ({ kind }) => kind,
  );
  if (shown.length === 0) return null;
  const bytes = history
    .all("etcd.started")
    .map(({ fields }) => fields.quotaBytes)
    .findLast((each) => each > 0);
  const text = `its database had reached its quota${bytes === undefined ? "" : ` of ${Math.round(bytes / 2 ** 20)} MiB`}`;
  return { ...seen(history, "quota-exceeded", history.members, text, ...shown), who: [] };
};

/** The reason with which members refuse writes during each alarm. */
const ALARMS = { NOSPACE: "quota", CORRUPT: "corrupt" } as const;

export const alarmFacts = (
  history: History,
  span: Span,
  alarm: keyof typeof ALARMS,
): LoggedFact<"etcd.alarm" | "etcd.write-refused">[] =>
  history
    .within(span, 0, "etcd.alarm", "etcd.write-refused")
    .filter(({ data }) => data.alarm === alarm || data.reason === ALARMS[alarm]);

/** The leader compares each follower with itself. If several differ, its own data may be the damaged one. */
export const corruption: MemberRule = (history, question) => {
  const raised = alarmFacts(history, question, "CORRUPT").filter(
    ({ data }) => data.raised !== false,
  );
  const named = firstOfEach(
    raised.filter((fact) => peerOf(fact) !== ""),
    peerOf,
  );
  const [first = raised[0], second] = named;
  if (first === undefined) return null;
  if (named.length === 1)
    return seen(history, "data-corrupt", [peerOf(first)], "had other data than the leader", first);
  return {
    ...seen(history, "data-corrupt", [], "the data of its members differed", first, second),
    missing: ["whose data is damaged: compare `etcdctl endpoint hashkv --cluster`"],
  };
};

export const clockReports = (history: History, span: Span): LoggedFact<"etcd.clock-ahead">[] =>
  history.within(span, 0, "etcd.clock-ahead").filter(({ data }) => isClockDifference(data));

/** Only the member that is ahead reports. The odd clock is the one that differs from most others. */
export const clockSkew: MemberRule = (history, question) => {
  const reports = firstOfEach(
    clockReports(history, question),
    (fact) => `${fact.host} ${peerOf(fact)}`,
  );
  const [first] = reports;
  if (first === undefined) return null;
  const ends = reports.flatMap((fact) => [fact.host, peerOf(fact)]);
  const odd = most(distinct(ends), (host) => ends.filter((end) => end === host).length);
  // A member whose own clock is off reports all its peers.
  const hosts = reports.length === 1 && history.members.length > 2 ? [peerOf(first)] : odd;
  const by = formatDuration(numberOf(first.data, "by"));
  const [only = "", other] = hosts;
  const isAhead = reports.some(({ host }) => host === only);
  const text =
    other === undefined
      ? `had a clock that was ${by} ${isAhead ? "ahead" : "behind"}`
      : `had clocks that were ${by} apart`;
  return seen(history, "clock-skew", hosts, text, ...reports.slice(0, 2));
};

/** The others refuse a removed member for a moment as it ends. Later, it must have been started again. */
export function removedAttempts(
  history: History,
  span: Span,
): LoggedFact<"etcd.removed-member-refused">[] {
  const removals = history.all("etcd.member-removed");
  return history.within(span, 0, "etcd.removed-member-refused").filter(({ at }) => {
    return !removals.some((removal) => Math.abs(at - removal.at) < 3 * SECOND);
  });
}

export const removedMember: MemberRule = (history, question) => {
  const [attempt] = removedAttempts(history, question);
  if (attempt === undefined) return null;
  const removal = history
    .all("etcd.member-removed")
    .find(({ data }) => data.name === peerOf(attempt));
  const text = says`ran with ${ITS} old data after ${ITS} removal`;
  const reason = seen(
    history,
    "removed-member-restarted",
    history.members.filter((name) => name === peerOf(attempt)),
    text,
    removal,
    attempt,
  );
  return { ...reason, who: [peerOf(attempt)] };
};
