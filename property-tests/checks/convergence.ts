import type { HostState } from "../../core/host/index.js";
import type { LogRecord } from "../../core/kernel/index.js";
import { type FaultPlan, type Scenario, Simulation } from "../../sim/index.js";
import type { Finding } from "./finding.js";

/** A reason why a cluster may stay broken after all faults have ended. */
export type Excuse =
  /** Too many members lost their disks, so that no quorum has the data. Only an operator can repair that. */
  | { readonly kind: "quorum-lost"; readonly members: number; readonly lost: number }
  /** The operator partitioned the network and did not heal it. */
  | { readonly kind: "still-partitioned" }
  /** The operator terminated hosts or powered them off. */
  | { readonly kind: "hosts-taken-away" }
  /**
   * A member crashed, or missed the response, after it had registered with the discovery service and before it started.
   * etcd doesn't register the same ID twice.
   */
  | { readonly kind: "registered-twice"; readonly host: string };

/** Finds the reasons, known before the run, why a cluster may stay broken. Most runs have none. */
export function excusesOf(scenario: Scenario, plan: FaultPlan): readonly Excuse[] {
  const excuses: Excuse[] = [];
  const lost = new Set(
    plan.faults.flatMap((f) => (f.kind === "crash" && f.loseDisk ? [f.host] : [])),
  );
  const members = scenario.hosts.filter((host) => host.member).length;
  if (lost.size * 2 >= members) excuses.push({ kind: "quorum-lost", members, lost: lost.size });
  const actions = scenario.timeline.map((entry) => entry.action.kind);
  if (actions.lastIndexOf("partition") > actions.lastIndexOf("heal")) {
    excuses.push({ kind: "still-partitioned" });
  }
  if (actions.includes("terminate") || actions.includes("power-off")) {
    excuses.push({ kind: "hosts-taken-away" });
  }
  return excuses;
}

/** Simulated time between two checks, in µs. */
const LOOK_EVERY = 500_000;

/**
 * Checks that the cluster recovers after the last fault and the last action of an operator: before the run ends, every host
 * is up, every member serves clients, and exactly one leads. Runs with an `Excuse` pass.
 */
export function converges(scenario: Scenario, seed: number, plan: FaultPlan): Finding {
  if (excusesOf(scenario, plan).length > 0) return null;
  const quietFrom = Math.max(
    0,
    ...plan.faults.map((fault) => fault.at + fault.duration),
    ...scenario.timeline.map((entry) => entry.at),
  );
  const excuses: Excuse[] = [];
  const observer = {
    record({ kind, host, data }: LogRecord) {
      if (kind !== "discovery.failed") return;
      const { error } = data as { readonly error: string };
      if (error === "duplicate-id") excuses.push({ kind: "registered-twice", host });
    },
  };
  const simulation = new Simulation({ scenario, seed, plan, observer });
  simulation.advance(quietFrom);
  let missing = "the run ends with the last fault";
  for (let more = true; more;) {
    more = simulation.advance(simulation.at + LOOK_EVERY);
    const found = missingOf(simulation.hosts, scenario);
    if (found === null || excuses.length > 0) return null;
    missing = found;
  }
  return `${missing}, ${(scenario.duration - quietFrom) / 1_000_000} s after the last fault`;
}

/** Says what is missing. With discovery, the first hosts to register become members, so only their number is known. */
function missingOf(hosts: readonly HostState[], scenario: Scenario): Finding {
  const leaders: string[] = [];
  let serving = 0;
  for (const { index, name, present } of scenario.hosts) {
    const host = hosts[index];
    if (!present || host === undefined) continue;
    if (host.power !== "up") return `${name} is ${host.power}`;
    if (host.etcd?.serving === true) serving++;
    else if (host.etcd === null || host.etcd.proxyFor === null) return `${name} has no etcd`;
    const node = host.etcd.serving ? (host.member?.run?.node ?? null) : null;
    if (node?.role === "leader") leaders.push(name);
  }
  const members = scenario.hosts.filter((host) => host.member).length;
  if (serving !== members) return `${serving} of ${members} members serve`;
  return leaders.length === 1 ? null : `${leaders.length} leaders (${leaders.join(", ")})`;
}
