/** Gives most seeds of servers that replicate a moving outage. Their bugs need several leaders in a row, which independent faults seldom bring about. */
import {
  type Fault,
  type FaultBudget,
  type FaultPlan,
  type Scenario,
  whyNoStagedFaults,
} from "../scenario/index.js";

/** The name with which `--accept` keeps a moving outage from ending processes, because it ends several at once. */
export const ALL_AT_ONCE = "all-at-once";

/** The first of so many seeds keeps the usual faults. The number is odd, because the file systems take turns. */
const USUAL_EVERY = 5;

/** Null if most seeds have a moving outage. @param peers - the servers that replicate */
export function whyNoMovingOutage(
  scenario: Scenario,
  peers: readonly string[] = [],
): string | null {
  const reason = whyNoStagedFaults(scenario);
  if (reason !== null) return reason;
  if (scenario.allowUntested?.includes("moving-outage")) return "accept names it";
  if (peers.length < 2) return "no servers replicate";
  return scenario.workload?.maxWrites === undefined ? null : "the client has too few writes";
}

/** Returns the scenario with its peers, if it gets a moving outage. */
export function withPeers(scenario: Scenario, names: readonly string[] = []): Scenario {
  const { faults, hosts } = scenario;
  if (faults.kind !== "budget" || whyNoMovingOutage(scenario, names) !== null) return scenario;
  const peers = hosts.filter(({ name }) => names.includes(name)).map(({ index }) => index);
  return { ...scenario, faults: { ...faults, budget: { ...faults.budget, peers } } };
}

/** The only fault of a seed; null if it has the usual ones. */
export function movingOutageOf(
  { workload, allowUntested = [] }: Scenario,
  { from, until, peers }: FaultBudget,
  seed: number,
): Fault | null {
  if (peers === undefined || seed % USUAL_EVERY === 1) return null;
  // Such a client spends its writes around the faults that the plan lists.
  if (workload?.maxWrites !== undefined) return null;
  const keepsRunning = allowUntested.includes(ALL_AT_ONCE);
  const when = { id: 0, at: from, duration: until - from };
  return {
    ...when,
    kind: "moving-outage",
    hosts: peers,
    draw: seed,
    skip: 0,
    moves: 0,
    keepsRunning,
  };
}

export const hasMovingOutage = ({ faults }: FaultPlan): boolean =>
  faults.some(({ kind }) => kind === "moving-outage");
