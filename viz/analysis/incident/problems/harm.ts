import { MINUTE, type Micros, SECOND } from "../../../../core/kernel/index.js";
import type { Span, Timeline } from "../../timeline/index.js";
import { isImported } from "../real/imported.js";
import type { Problem, ProblemKind } from "./problem.js";
import { lengthOf } from "./spanned.js";

/**
 * How much a second of a problem costs, for each host or copy that has it. Only the ratios matter: users come before etcd, etcd
 * before one service, and a service before the spare capacity that stands behind it.
 */
const COSTS: Readonly<Record<ProblemKind, number>> = {
  property: Number.POSITIVE_INFINITY,
  invariant: Number.POSITIVE_INFINITY,
  requests: 50_000,
  clients: 50_000,
  lease: 50_000,
  quorum: 20_000,
  writes: 2_000,
  unit: 200,
  member: 100,
  node: 100,
  copies: 100,
  release: 80,
  leader: 60,
  rollout: 50,
  hosts: 30,
  error: 5,
  host: 4,
  elections: 3,
  update: 3,
  setup: 1,
  expectation: 1,
};

/** A unit costs this much more if no other copy does its work. */
const TOTAL_FACTOR = 5;

/** Kinds that etcd has as a whole. Their names are its members, and more members lose no more. */
const OF_ETCD: ReadonlySet<ProblemKind> = new Set(["quorum", "clients", "lease", "error"]);

/** Kinds whose times are those of their records, and do not say how long anything was lost. */
const MOMENTS: ReadonlySet<ProblemKind> = new Set([
  "property",
  "invariant",
  "lease",
  "error",
  "expectation",
]);

/** Real logs show when a host complained of these, but not how long it had them. */
const MOMENTS_OF_REAL_LOGS: ReadonlySet<ProblemKind> = new Set(["update", "setup"]);

/** What is assumed of a length that the log does not show: that of a moment, and the rest of a problem that outlasts the log. */
const UNKNOWN_LENGTH: Micros = MINUTE;

const ELECTION_MAX = 10 * SECOND;

/** The times of a problem, once for each host or copy that had it. */
export function partsOf({ kind, names, spans, parts }: Problem): readonly Span[] {
  return parts ?? (OF_ETCD.has(kind) || names.length === 0 ? spans : names.flatMap(() => spans));
}

/** Whether a problem has no length of its own. A promise is broken once and for all. */
export const isMoment = ({ kind }: Problem): boolean => MOMENTS.has(kind);

/** How much was lost, by how many, for how long. */
export function harmOf(timeline: Timeline, problem: Problem): number {
  const { kind, to, isTotal } = problem;
  const cost = COSTS[kind] * (isTotal === true ? TOTAL_FACTOR : 1);
  // Of the minor units of a real host, one that failed again and again for long matters more than one that never worked there.
  if (kind === "setup" && isImported(timeline) && (problem.parts?.length ?? 0) > 1)
    return cost * (UNKNOWN_LENGTH + Math.min(lengthOf(problem, timeline.duration) / 100, MINUTE));
  if (isMoment(problem) || (isImported(timeline) && MOMENTS_OF_REAL_LOGS.has(kind)))
    return cost * UNKNOWN_LENGTH;
  const spans = partsOf(problem);
  const length = lengthOf({ spans }, timeline.duration);
  // A log may end during an election by chance.
  const isOpen = to === null && (kind !== "leader" || length > ELECTION_MAX);
  const open = isOpen ? Math.max(1, spans.filter((span) => span.to === null).length) : 0;
  // A single panic, or a failure in a real log with whole seconds, has no length either.
  const isOnce = length === 0 && (kind === "release" || (kind === "unit" && isImported(timeline)));
  return cost * (length + (isOnce ? Math.max(1, open) : open) * UNKNOWN_LENGTH);
}
