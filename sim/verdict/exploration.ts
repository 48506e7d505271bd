import { checkExploration } from "../../core/clients/workload/index.js";
import { type Micros, SECOND } from "../../core/kernel/index.js";
import { type ConcludedRun, clockErrorOf } from "./concluded-run.js";
import { leasesRunSince } from "./leases.js";

/** Compares what explorers received with the models of etcd's APIs. Does nothing without explorers. */
export function concludeExploration(run: ConcludedRun): void {
  const { clients, invariants, scenario, at } = run;
  const { committed, trials } = clients;
  if (committed === null) return;
  // Every client has an exact clock.
  const clock = run.clocks[scenario.clients[0]?.node ?? 0];
  const read = (time: number): number => clock?.read(time) ?? time;
  const explorers = scenario.clients.filter(({ does }) => does.kind === "explores");
  const { cluster, entries } = committed.of(explorers.flatMap(({ members }) => members));
  const found = checkExploration({
    trials: trials.all,
    log: entries.map(({ entry, at }) => ({ entry, at: read(at) })),
    restores: committed.restores.map(({ node, at }) => ({ member: run.name(node), at: read(at) })),
    calm: isCalm(run),
    clockError: errorOfHosts(run),
    quietFrom: read(leasesRunSince(run, cluster)),
    end: read(at),
    electionTimeout: shortestElectionTimeout(run),
    ttlMin: Math.ceil((1.5 * scenario.etcd.election) / SECOND),
  });
  for (const { check, detail, member } of found) {
    invariants.report(check, detail, member === "" ? [] : [run.nodeNamed(member)], at, -1);
  }
}

/** Cloud-configs can give members other timeouts than the scenario has. */
function shortestElectionTimeout({ hosts, scenario }: ConcludedRun): Micros {
  const configs = hosts.flatMap(({ member }) => member?.config ?? []);
  return Math.min(
    scenario.etcd.election,
    ...configs.map(({ electionTicks, tick }) => electionTicks * tick),
  );
}

/** Whether nothing disturbs members and links. */
function isCalm({ plan, scenario }: ConcludedRun): boolean {
  const { network, timeline } = scenario;
  return plan.faults.length === 0 && timeline.length === 0 && network.clients.lossPpm === 0;
}

/** How wrong the clock of any host was at most: by the scenario, or by faults. */
function errorOfHosts({ plan, scenario, at }: ConcludedRun): number {
  const { drift, jumps } = clockErrorOf(plan, 0);
  const errors = scenario.hosts.map(({ clock: { offset, driftPpm } }) => {
    const offsets = Math.max(Math.abs(offset.low), Math.abs(offset.high));
    const drifts = Math.max(Math.abs(driftPpm.low), Math.abs(driftPpm.high));
    return offsets + (drifts / 1_000_000) * at;
  });
  return Math.ceil(Math.max(0, ...errors) + drift * at + jumps);
}
