import { type Micros, type NodeIndex, nameMatches, SECOND } from "../../core/kernel/index.js";
import type { Fault, FaultAllowance, FaultKind, Scenario } from "../scenario/index.js";
import { FaultLimiter } from "./limits.js";

/** Where and when a program made a claim. */
export interface ClaimSite {
  readonly at: Micros;
  readonly host: string;
  readonly unit: string;
}

/** Longer than the request that usually comes before a claim, so the fault begins before that is sent. */
const STEP: Micros = SECOND / 10;

const CERTAIN_PPM = 1_000_000;

/**
 * The likeliest first. Each begins `offset` from the first or second claim. A fault before a claim interrupts the work
 * that it reports, and one after it the work that it announces. The durations outlast usual leases and deadlines.
 */
const ATTEMPTS = [
  { kind: "pause", duration: 5 * SECOND, claim: 0, offset: -STEP },
  { kind: "pause", duration: 12 * SECOND, claim: 1, offset: -STEP },
  { kind: "partition", duration: 12 * SECOND, claim: 0, offset: -STEP },
  { kind: "pause", duration: 12 * SECOND, claim: 0, offset: STEP },
  { kind: "kill-process", duration: SECOND, claim: 0, offset: STEP },
] as const;

/** Most faults that `simpleFaults` returns. */
export const SIMPLE_FAULTS_MAX: number = ATTEMPTS.length;

/**
 * Returns faults of one host, each of which may break a property alone. All are within the scenario's budget, because a
 * program need not survive others. They are as early as possible, which keeps their runs short.
 *
 * @param claims - of a run without faults. A run with one fault is the same until that begins, so the fault finds the
 * program at this work
 */
export function simpleFaults(scenario: Scenario, claims: readonly ClaimSite[]): Fault[] {
  if (scenario.faults.kind === "plan") return [];
  const { budget } = scenario.faults;
  const within = claims.filter(({ at }) => at - STEP >= budget.from && at < budget.until);
  // A leader may say only once that it leads.
  const standing = claims.findLast(({ at }) => at < budget.until);
  return ATTEMPTS.flatMap((attempt) => {
    const claim = within[attempt.claim] ?? standing;
    const allowance = budget.allowances.find(({ kind }) => kind === attempt.kind);
    const host = scenario.hosts.find(({ name }) => name === claim?.host)?.index;
    if (claim === undefined || allowance === undefined || host === undefined) return [];
    const { count, hosts, aims, duration: span } = allowance;
    if (count.high === 0 || !hosts.includes(host) || aims?.includes(null) === false) return [];
    const at = Math.max(budget.from, Math.floor((claim.at + attempt.offset) / STEP) * STEP);
    const duration = Math.min(Math.max(attempt.duration, span.low), span.high, budget.until - at);
    const kind = faultOn(scenario, allowance, host, claim.unit);
    if (kind === null || duration < Math.max(1, span.low)) return [];
    const fault: Fault = { id: 0, at, duration, ...kind };
    return new FaultLimiter(scenario, budget).admit(fault) ? [fault] : [];
  });
}

function faultOn(
  { hosts }: Scenario,
  { kind, units, oneWayPpm }: FaultAllowance,
  host: NodeIndex,
  unit: string,
): FaultKind | null {
  if (kind === "pause") return { kind, host };
  if (kind === "kill-process")
    return units.some((glob) => nameMatches(glob, unit)) ? { kind, host, unit } : null;
  const to = hosts.map(({ index }) => index).filter((index) => index !== host);
  if (to.length === 0) return null;
  return { kind: "partition", from: [host], to, oneWay: oneWayPpm === CERTAIN_PPM };
}
