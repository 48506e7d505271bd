import { type Micros, SECOND } from "../../../../core/kernel/index.js";
import { formatDuration, textOf } from "../../../../core/view/index.js";
import {
  cached,
  facts,
  type LoggedFact,
  lastFact,
  type Span,
  type Timeline,
} from "../../timeline/index.js";
import { type Disturbance, delayOf, disturbances } from "../disturbances.js";
import { membersAt } from "../members.js";
import type { Rule } from "../rules/question.js";
import { clause } from "../rules/reason.js";
import { rootCause } from "../rules/root-cause.js";
import { stepsLeftOut } from "../rules/why-operated.js";
import { merged, overlap, quorumOutages } from "./outages.js";
import type { Problem } from "./problem.js";
import { spanned } from "./spanned.js";

const isOverQuota = ({ data }: LoggedFact<"client.unknown" | "request.failed">): boolean =>
  /database space exceeded/.test(textOf(data, "message") || textOf(data, "error"));

/** Failures with shorter pauses between them are one outage. */
const PAUSE_MAX = 5 * SECOND;

/** Shorter times of failures are what every election causes. */
const FAILING_MIN = 3 * SECOND;

/** The times in which facts follow each other quickly, with their number. One that reaches the end of the log lasts. */
function bursts(timeline: Timeline, all: readonly LoggedFact[]): (Span & { count: number })[] {
  const found: (Span & { count: number })[] = [];
  for (const { at } of all) {
    const last = found.at(-1);
    if (last === undefined || at - (last.to ?? at) > PAUSE_MAX)
      found.push({ from: at, to: at, count: 1 });
    else Object.assign(last, { to: at, count: last.count + 1 });
  }
  const last = found.at(-1);
  if (last !== undefined && timeline.duration - (last.to ?? 0) < SECOND) last.to = null;
  return found;
}

function countReplies(timeline: Timeline, { from, to }: Span): number {
  const end = timeline.seekTime(to ?? timeline.duration);
  const next = (index: number) => timeline.ofKind(index, "client.returned", 1);
  let count = 0;
  for (let i = next(timeline.seekTime(from)); i >= 0 && i <= end; i = next(i)) count++;
  return count;
}

/** Times in which etcd refused the writes of a scenario's clients, failed many of their requests, or was slow. */
export function writeProblems(timeline: Timeline): Problem[] {
  const failures = [...facts(timeline, ["client.unknown"])];
  const refused = bursts(timeline, failures.filter(isOverQuota));
  const lost = quorumOutages(timeline).flatMap(({ spans }) => spans);
  const failing = bursts(
    timeline,
    failures.filter((fact) => !isOverQuota(fact)),
  ).filter((span) => {
    const isLong = (span.to ?? timeline.duration) - span.from >= FAILING_MIN;
    return (
      isLong &&
      !lost.some((other) => overlap(span, other)) &&
      span.count >= countReplies(timeline, span)
    );
  });
  const slow = slowWrites(timeline).filter(
    (span) => !failing.some((other) => overlap(span, other)),
  );
  const least = formatDuration(Math.min(...slow.map(({ delay }) => delay)));
  const times = (spans: readonly Span[]) => spans.map(({ from, to }) => ({ from, to }));
  const hosts = timeline.latest.hosts.flatMap(({ name, etcd }) => (etcd === null ? [] : name));
  const sorts = [
    ["refused", "etcd refused writes", times(refused), hosts],
    ["failed", "most requests to etcd failed", times(failing), hosts],
    ["slow", `writes to etcd took over ${least}`, merged(slow), []],
  ] as const;
  return sorts.flatMap(([what, text, spans, hosts]) =>
    spanned(timeline, "writes", [], text, spans, { why: "writes", hosts }).map((problem) => ({
      ...problem,
      what,
    })),
  );
}

/** etcd warns of requests that take 100 ms. Users notice several times as much. */
const SLOW_MIN = 300_000;

/** The times in which the leader's disk was slow, or so many disks that each majority had a slow one. */
export const slowWrites = cached(
  (
    timeline,
  ): readonly (Span & { readonly disks: readonly Disturbance[]; readonly delay: Micros })[] => {
    const slow = disturbances(timeline).filter(
      (one) => one.kind === "slow-disk" && delayOf(one).low >= SLOW_MIN,
    );
    if (slow.length === 0) return [];
    const edges = [...slow, ...timeline.chronicle.reigns].flatMap(({ from, to }) =>
      to === null ? [from] : [from, to],
    );
    const times = [...new Set(edges)].sort((a, b) => a - b);
    return times.flatMap((from, i) => {
      const index = timeline.seekTime(from);
      const now = slow.filter((one) => one.from <= from && (one.to === null || one.to > from));
      const leader = now.length === 0 ? undefined : timeline.at(index).leader?.host;
      if (leader === undefined) return [];
      const { alive, needed } = membersAt(timeline, "", index);
      const on = (hosts: readonly string[]) =>
        now.filter((one) => hosts.includes(one.hosts[0] ?? ""));
      const fast = alive.filter((host) => on([host]).length === 0);
      const disks = fast.length < needed ? on(alive) : on([leader]);
      const delay = Math.min(...disks.map((one) => delayOf(one).low));
      return disks.length === 0 ? [] : [{ from, to: times[i + 1] ?? null, disks, delay }];
    });
  },
);

/** The error of the refused requests names the quota. */
export const overQuota: Rule = (timeline, { hosts, from, to }) => {
  const kinds = ["client.unknown", "request.failed"] as const;
  const end = timeline.seekTime(Math.min(to ?? timeline.duration, from + PAUSE_MAX));
  const last = lastFact(timeline, kinds, end, () => true);
  if (last === null || last.at < from || !isOverQuota(last)) return null;
  const [first = last] = [
    ...facts(timeline, kinds, timeline.seekTime(from - 1), { until: end }),
  ].filter(isOverQuota);
  const left = stepsLeftOut(timeline, first.index, timeline.seekTime(to ?? timeline.duration));
  const text = `its database had reached its quota (database space exceeded)${left}`;
  return { ...clause(text, first), cause: rootCause("quota-exceeded", hosts, first) };
};
