import { SECOND } from "../../../../../core/kernel/index.js";
import { formatDuration, listNames } from "../../../../../core/view/index.js";
import { cached, type LoggedFact, type Span } from "../../../timeline/index.js";
import type { Problem, ProblemKind } from "../../problems/problem.js";
import { lengthOf, spanned } from "../../problems/spanned.js";
import type { Why } from "../../rules/question.js";
import { isImported } from "../imported.js";
import {
  type Downtime,
  distinct,
  grouped,
  History,
  type Outage,
  PROBE_MAX,
  touch,
} from "../member-history.js";
import { type MemberRule, rulesOf } from "./blame.js";
import {
  alarmFacts,
  badCertificate,
  clockReports,
  clockSkew,
  corruption,
  forced,
  forcedStarts,
  OF_CLIENTS,
  quota,
  removedAttempts,
  removedMember,
  slowDisk,
  wrongCluster,
} from "./faults.js";
import {
  type Episode,
  episodesOf,
  handshakesIn,
  isAmongMembers,
  isOfAnyCaller,
  unplannedDowntimes,
} from "./symptoms.js";

const WHOLE: Span = { from: 0, to: null };

/** The problems of etcd that its members' own reports show. */
export const memberProblems = cached((timeline): readonly Problem[] =>
  isImported(timeline) ? MEASURES.flatMap((measure) => measure(History.of(timeline))) : [],
);

const MEASURES = [
  outages,
  downtimes,
  episodes,
  refusedWrites,
  refusedClients,
  slowWrites,
  warnings,
];

/** Like `spanned`, but an open end is a lower bound, a few lines have no duration, and a time that lasts is the one to explain. */
function problem(
  history: History,
  kind: ProblemKind,
  names: readonly string[],
  text: string,
  spans: readonly Span[],
  ...asks: Parameters<typeof spanned>[5][]
): Problem[] {
  const { timeline, downtimes } = history;
  // The last line before a power cut may be long before it, and an end that nobody saw long before the next start.
  const marked = (mark: string) =>
    downtimes.some(
      ({ from, fact }) => fact.data[mark] === true && spans.some((span) => span.from === from),
    );
  const isLonger = spans.at(-1)?.to === null || marked("orEarlier");
  const bound = marked("orLater") ? "up to " : isLonger ? "at least " : "";
  const total = lengthOf({ spans }, timeline.duration);
  const length = `for ${bound}${formatDuration(total)}`;
  const count = `${spans.length} times`;
  const [once, often] =
    total < SECOND ? ["", ` ${count}`] : [` ${length}`, ` ${length} in total (${count})`];
  const whole = `${text}${spans.length > 1 ? often : once}`;
  const ask = (times: readonly Span[]) => spanned(timeline, kind, names, text, times, ...asks);
  const [open] = ask(spans.filter(({ to }) => to === null));
  const [over] = ask(spans.filter(({ to }) => to !== null));
  const otherTimes = [over?.asks ?? [], ...(over?.otherTimes ?? [])];
  const main = open && over ? { index: open.index, asks: open.asks ?? [], otherTimes } : {};
  // No line says that a quorum is lost, or that a member takes no part.
  const isOwnEnd = ({ from, fact }: Downtime) =>
    from === spans[0]?.from && fact.data.isInferred !== true;
  const isSeen =
    kind === "member" ? downtimes.some(isOwnEnd) : kind === "writes" || kind === "error";
  const basis = isSeen ? "seen" : "inferred";
  return ask(spans).map((found) => ({
    ...found,
    ...main,
    text: whole,
    hasOtherSubject: true,
    basis,
  }));
}

/** etcd 2 does not hand its leadership over, and no version does when the leader is removed. Such a planned end costs an election. */
function isPlanned(history: History, outage: Outage): boolean {
  const unplanned = unplannedDowntimes(history);
  const removals = history.within(outage, SECOND, "etcd.member-removed");
  if (removals.some(({ data }) => data.name === outage.fact.data.leader)) return true;
  return history.downtimes.some((down) => {
    return (
      down.host === outage.fact.data.leader &&
      touch(down, outage, SECOND) &&
      !unplanned.includes(down)
    );
  });
}

/** A member that is started right after it was added costs at most this time. */
const JOIN_OUTAGE_MAX = 10 * SECOND;

/** A cluster that grows from one member elects that one, and then has no quorum from the addition of the second until that runs. */
function isGrowth(history: History, { fact, from, to, isElection }: Outage): boolean {
  const { length } = fact.fields.members;
  if (length === 1) return isElection;
  if (length !== 2 || to === null || to - from > JOIN_OUTAGE_MAX) return false;
  const added = history.within({ from: to - JOIN_OUTAGE_MAX, to: from }, 0, "etcd.member-added");
  return added.some(({ data }) => data.initial !== true);
}

function outages(history: History): Problem[] {
  const clusters = [...new Set(history.outages.map(({ fact }) => fact.fields.cluster))];
  return clusters.flatMap((name) => {
    const own = history.outages.filter(
      (one) => one.fact.data.cluster === name && !isGrowth(history, one),
    );
    const members = distinct(own.flatMap(({ fact }) => fact.fields.members));
    // The etcd of a single host is down whenever its member is.
    if (members.length < 2) return [];
    const isForced = forcedStarts(history).length > 0;
    const lost = own.filter(({ isElection }) => isForced || !isElection);
    const elections = own.filter(
      (outage) => !isForced && outage.isElection && !isPlanned(history, outage),
    );
    const etcd = clusters.length > 1 ? `etcd of ${listNames(members)}` : "etcd";
    const spansOf = (list: readonly Span[]) => list.map(({ from, to }) => ({ from, to }));
    return [
      ...problem(history, "quorum", members, `${etcd} had no quorum`, spansOf(lost), {
        why: "quorum",
        name,
      }),
      ...problem(history, "leader", members, `${etcd} had no leader`, spansOf(elections), {
        why: "leader",
        name,
      }),
    ];
  });
}

/** One problem for each set of members, with all its times. It tells of the elections that they caused too. */
function byMembers(
  history: History,
  times: readonly (Span & { readonly hosts: readonly string[]; readonly text: string })[],
  why: Why,
): Problem[] {
  return distinct(times.map(({ text }) => text)).flatMap((text) => {
    const own = times.filter((time) => time.text === text);
    const hosts = own[0]?.hosts ?? [];
    const spans = own.map(({ from, to }) => ({ from, to }));

    const elections = history.outages.filter(
      (outage) => outage.isElection && spans.some((span) => touch(span, outage, history.timeout)),
    );
    const total = elections.reduce((sum, { from, to }) => sum + (to ?? from) - from, 0);
    const also = total === 0 ? "" : `, and the cluster had no leader for ${formatDuration(total)}`;
    return problem(history, "member", hosts, text, spans, { why }).map((found) => ({
      ...found,
      text: found.text + also,
    }));
  });
}

/** The lock of the data is held by the member itself if nothing stopped it, and no peer misses it. */
const isSecondProcess = (history: History, down: Downtime): boolean =>
  down.failures[0]?.fields.failure === "locked" &&
  down.fact.data.reason !== "stopped" &&
  history.members.some((other) => other !== down.host && history.logOf(other) !== null) &&
  !history.within(down, 0, "etcd.peer-unreachable").some(({ data }) => data.peer === down.host);

/** Downtimes that overlap are one, unless a member was down for less than a tenth of it. */
function together(
  history: History,
  downs: readonly Downtime[],
): ReturnType<typeof grouped<Downtime>> {
  const length = ({ from, to }: Span) => (to ?? history.timeline.duration) - from;
  return grouped(downs, 0).flatMap((group) => {
    const brief = group.items.filter((down) => length(down) < length(group) / 10);
    const long = group.items.filter((down) => !brief.includes(down));
    if (brief.length === 0 || long.length === 0) return [group];
    return [...grouped(long, 0), ...grouped(brief, 0)];
  });
}

function downtimes(history: History): Problem[] {
  const times = together(history, unplannedDowntimes(history)).map(({ from, to, items }) => {
    const hosts = distinct(items.map(({ host }) => host));
    const isAll = (is: (down: Downtime) => boolean) => items.every(is);
    const what = isAll((down) => isSecondProcess(history, down))
      ? "a second etcd could not start"
      : `etcd was ${isAll(({ fact }) => fact.data.reason === "not-running") ? "unreachable" : "down"}`;
    return { from, to, hosts, text: `${what} on ${listNames(hosts)}` };
  });
  return byMembers(history, times, "ended");
}

const SYMPTOMS: Readonly<Record<Episode["sort"], (hosts: string) => string>> = {
  stall: (hosts) => `etcd did not respond on ${hosts}`,
  leaderless: (hosts) => `etcd could not serve on ${hosts}`,
  unreached: (hosts) => `etcd was unreachable on ${hosts}`,
  stuck: (hosts) => `requests to etcd on ${hosts} were slow or failed`,
};

function episodes(history: History): Problem[] {
  const all = episodesOf(history).map((episode) => ({
    ...episode,
    text: SYMPTOMS[episode.sort](listNames(episode.hosts)),
  }));
  // Slow requests are an effect of everything else.
  const downs = unplannedDowntimes(history);
  const own = all.filter(
    (episode) => episode.sort !== "stuck" || !downs.some((down) => touch(down, episode)),
  );
  return byMembers(history, own, "apart");
}

function refusedWrites(history: History): Problem[] {
  return (["CORRUPT", "NOSPACE"] as const).flatMap((name) => {
    const spans: Span[] = [];
    for (const { data, at } of alarmFacts(history, WHOLE, name)) {
      const last = spans.at(-1);
      if (last?.to === null && data.raised === false) last.to = at;
      // Each member reports the same alarm.
      else if (
        data.raised !== false &&
        (last === undefined || (last.to !== null && at - last.to > SECOND))
      )
        spans.push({ from: at, to: null });
    }
    const members = distinct(history.members);
    return problem(history, "writes", members, "etcd refused writes", spans, {
      why: "writes",
      name,
    });
  });
}

/** gRPC waits up to two minutes before it connects again. */
const RETRY_MAX = 150 * SECOND;

/** A client that fails a few handshakes was someone's mistake. */
const HANDSHAKES_MIN = 5;

function refusedClients(history: History): Problem[] {
  const refusals = history
    .all("etcd.certificate-refused")
    .filter((fact) => !isAmongMembers(fact))
    .map(({ host, at }) => ({ host, from: at, to: at }));
  const times = grouped(refusals, RETRY_MAX).filter(
    ({ items }) =>
      new Set(items.map(({ from }) => Math.floor(from / SECOND))).size >= HANDSHAKES_MIN,
  );
  const hosts = distinct(times.flatMap(({ items }) => items.map(({ host }) => host)));
  const spans = times.map((time) => history.lasting(time));
  // A stray client that has always failed matters less than one that begins to.
  const kind = times.some(({ from }) => from > PROBE_MAX) ? "writes" : "error";
  const text = `TLS connections to etcd on ${listNames(hosts)} failed`;
  return problem(history, kind, hosts, text, spans, { why: "writes", name: OF_CLIENTS });
}

/** Fewer slow syncs are a warning. */
const SYNCS_MIN = 3;

function slowWrites(history: History): Problem[] {
  const syncs = history.all("etcd.slow-sync").map(({ host, at, fields }) => ({
    host,
    from: Math.max(0, at - fields.took),
    to: at,
  }));
  const times = grouped(syncs, 30 * SECOND);
  const long = times.filter(({ items }) => items.length >= SYNCS_MIN);
  const shown = long.length > 0 ? long : times;
  const hosts = distinct(shown.flatMap(({ items }) => items.map(({ host }) => host)));
  const spans = shown.map(({ from, to }) => ({ from, to }));
  return problem(
    history,
    long.length > 0 ? "writes" : "error",
    hosts,
    `etcd wrote slowly on ${listNames(hosts)}`,
    spans,
    { why: "writes" },
  );
}

/** Reports that are a problem even if no member was out of service, the most harmful first. */
const WARNINGS: readonly {
  readonly text: string;
  readonly find: (history: History) => readonly LoggedFact[];
  readonly rule?: MemberRule;
}[] = [
  { text: "etcd's cluster was split", find: forcedStarts, rule: forced },
  {
    text: "etcd's members refused each other",
    find: (history) => history.all("etcd.cluster-mismatch"),
    rule: wrongCluster,
  },
  {
    text: "TLS connections of etcd failed",
    find: (history) => {
      const told = refusedClients(history).flatMap(({ spans }) => spans);
      const isTold = ({ at }: LoggedFact) => told.some((span) => touch(span, { from: at, to: at }));
      return handshakesIn(history, WHOLE).filter(
        (fact) => isAmongMembers(fact) || !(isOfAnyCaller(fact) || isTold(fact)),
      );
    },
    rule: badCertificate,
  },
  {
    text: "etcd refused a former member",
    find: (history) => removedAttempts(history, WHOLE),
    rule: removedMember,
  },
  {
    text: "the clocks of etcd's members differed",
    find: (history) => clockReports(history, WHOLE),
    rule: clockSkew,
  },
  { text: "etcd's leader sent heartbeats late", find: lateHeartbeats },
];

/** A busy machine makes a heartbeat late now and then. */
function lateHeartbeats(history: History): LoggedFact<"etcd.heartbeat-late">[] {
  const late = history
    .all("etcd.heartbeat-late")
    .map((fact) => ({ from: fact.at, to: fact.at, fact }));
  const bursts = grouped(late, 60 * SECOND).filter(
    ({ items }) => grouped(items, SECOND / 2).length >= 3,
  );
  return bursts.flatMap(({ items }) => items.map(({ fact }) => fact));
}

function warnings(history: History): Problem[] {
  return WARNINGS.flatMap(({ text, find, rule }) => {
    const found = find(history);
    const [first, last] = [found[0], found.at(-1)];
    if (first === undefined || last === undefined) return [];
    const names = distinct(found.map(({ host }) => host));
    const time = { from: first.at, to: last.at };
    // Without a cause, it must not lead for being the latest.
    const span = rule === undefined ? time : history.lasting(time);
    const asks = [{ why: "error" as const, hosts: names, name: text, index: first.index, ...span }];
    return [
      { kind: "error" as const, names, ...span, index: first.index, spans: [span], text, asks },
    ];
  });
}

/** Why did a warning appear? */
export const WARNING_RULES = rulesOf(
  (history, question) =>
    WARNINGS.find(({ text }) => text === question.name)?.rule?.(history, question) ?? null,
);

const REFUSALS: Readonly<Record<string, MemberRule>> = {
  NOSPACE: quota,
  CORRUPT: corruption,
  [OF_CLIENTS]: badCertificate,
};

/** Why did members refuse writes, or serve them slowly? */
export const WRITES_RULES = rulesOf((history, question) =>
  (REFUSALS[question.name] ?? slowDisk)(history, question),
);
