import type { Story } from "../../../viz/analysis/incident/index.js";
import { laterBy, type Truth } from "./cases.js";

/** Only `false` misleads an operator. */
export type AnswerGrade = "right" | "false" | "unknown" | "other hosts" | "no evidence";

const same = (a: readonly string[], b: readonly string[]): boolean =>
  a.toSorted().join() === b.toSorted().join();

/** An answer is right if it has the kind and the hosts of the true cause, and cites a line. */
export function judgeCause(
  truth: Truth,
  { kind, hosts, evidence }: Story["rootCause"],
): AnswerGrade {
  if (truth.fault === false || truth.cause === "none")
    return ["none", truth.cause].includes(kind) ? "right" : "false";
  if (kind === "unknown") return truth.derivable === "no" ? "right" : "unknown";
  if (kind === "none") return truth.derivable === "no" ? "unknown" : "false";
  if (![truth.cause, ...(truth.alsoAccept ?? [])].includes(kind)) return "false";
  const concernsAll = truth.members !== undefined && truth.hosts.length >= truth.members.length;
  if (truth.hosts.length > 0 && !concernsAll && !same(truth.hosts, hosts)) {
    return hosts.length > 0 && !hosts.some((host) => truth.hosts.includes(host))
      ? "false"
      : "other hosts";
  }
  return evidence.length > 0 && evidence.every(({ line }) => line !== undefined)
    ? "right"
    : "no evidence";
}

/** A time without a quorum, in ms since 1970. */
export interface Period {
  readonly from: number;
  readonly to: number | null;
}

const END_MAX_MS = 1_000;

/** The client reports only longer periods. */
const PERIOD_MIN_MS = 2_000;

/**
 * Compares the derived periods with those that the client saw. Returns what is wrong with each of the client's ("" if nothing),
 * and the derived ones that it did not see.
 */
export function judgePeriods(
  truth: Truth,
  derived: readonly Period[],
): { faults: string[]; invented: Period[] } {
  const seen = (truth.client?.noQuorum ?? []).map(({ from, to }) => ({
    from: Date.parse(from),
    to: to === null ? null : Date.parse(to),
  }));
  const overlap = (a: Period, b: Period) =>
    (b.to === null || laterBy(a.from, b.to) <= 0) && (a.to === null || laterBy(b.from, a.to) <= 0);
  const distance = (a: Period, b: Period) =>
    a.to === null || b.to === null
      ? a.to === b.to
        ? 0
        : Number.POSITIVE_INFINITY
      : laterBy(a.to, b.to);
  const faults = seen.map((period) => {
    const [match] = derived
      .filter((each) => overlap(each, period))
      .sort((a, b) => Math.abs(distance(a, period)) - Math.abs(distance(b, period)));
    if (match === undefined) return "missed";
    const [begin, end] = [laterBy(match.from, period.from), distance(match, period)];
    const isRight =
      Math.abs(begin) <= 2 * (truth.electionTimeoutMs ?? 0) && Math.abs(end) <= END_MAX_MS;
    return isRight
      ? ""
      : `begin ${(begin / 1_000).toFixed(1)} s, end ${(end / 1_000).toFixed(1)} s late`;
  });
  const invented = derived.filter((each) => {
    return (
      (each.to === null || each.to - each.from > PERIOD_MIN_MS) &&
      !seen.some((period) => overlap(each, period))
    );
  });
  return { faults, invented };
}
