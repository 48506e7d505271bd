import type { HostState } from "../../../host/index.js";
import type { NodeIndex } from "../../../kernel/index.js";
import type { HostPast, Past, SituationFact } from "./situation.js";
import { SITUATIONS, type SituationName } from "./table.js";

const NAMES = Object.keys(SITUATIONS) as SituationName[];

/** The situations that show in each kind of fact. */
const NAMES_BY_KIND: ReadonlyMap<string, readonly SituationName[]> = new Map(
  NAMES.map((name) => SITUATIONS[name].kind).map((kind) => [
    kind,
    NAMES.filter((name) => SITUATIONS[name].kind === kind),
  ]),
);

/** Notices the situations that a run reaches. */
export class SituationMonitor implements Past {
  readonly reached = new Set<SituationName>();

  readonly hosts: readonly HostPast[];
  readonly ledClusters = new Set<string>();
  readonly campaigns = new Set<string>();
  engineLeader: string | null = null;
  readonly machineOfUnit = new Map<string, string>();
  readonly grants = new Map<string, string>();
  readonly activeFaults = new Set<number>();

  readonly #states: readonly HostState[];

  /** @param states - they change as the run proceeds */
  constructor(states: readonly HostState[]) {
    this.#states = states;
    this.hosts = states.map(() => ({
      isUp: false,
      version: "",
      cluster: "",
      member: "none",
      voters: 0,
      hasFoundUpdate: false,
      isWriting: false,
      holdsRebootLock: false,
    }));
  }

  /** Takes the next fact of a run. `node` is null for facts of services and clients. */
  observe(fact: SituationFact, node: NodeIndex | null): void {
    const host = node === null ? undefined : this.hosts[node];
    for (const name of NAMES_BY_KIND.get(fact.kind) ?? []) {
      if (this.reached.has(name)) continue;
      const state = node === null ? undefined : this.#states[node];
      if (SITUATIONS[name].shows(fact, { past: this, host, state })) this.reached.add(name);
    }
    if (host === undefined) this.#rememberOfWorld(fact);
    else this.#rememberOfHost(fact, host);
  }

  #rememberOfWorld(fact: SituationFact): void {
    if (fact.kind === "service.granted") this.grants.set(fact.host, fact.version);
    else if (fact.kind === "fault.begin") this.activeFaults.add(fact.id);
    else if (fact.kind === "fault.end") this.activeFaults.delete(fact.id);
  }

  #rememberOfHost(fact: SituationFact, host: HostPast): void {
    switch (fact.kind) {
      case "host.up":
        host.isUp = true;
        host.version = fact.version;
        return;
      case "host.down":
        host.isUp = false;
        host.isWriting = false;
        if (host.member !== "none") host.member = "stopped";
        return;
      case "etcd.started":
        host.cluster = fact.cluster;
        host.member = "follows";
        return;
      case "etcd.stopped":
        host.member = "stopped";
        return;
      case "raft.configuration-switched":
        host.voters = fact.config.voters.length;
        return;
      case "raft.became-follower":
        host.member = "follows";
        return;
      case "raft.became-candidate":
        this.campaigns.add(`${host.cluster} ${fact.term}`);
        return;
      case "raft.became-leader":
        host.member = "leads";
        this.ledClusters.add(host.cluster);
        return;
      case "fleet.engine-leader":
        this.engineLeader = fact.machine;
        return;
      case "fleet.scheduled":
        this.machineOfUnit.set(fact.unit, fact.machine);
        return;
      case "update.checked":
        host.hasFoundUpdate = fact.result === "update";
        return;
      case "update.status":
        host.isWriting = fact.status === "DOWNLOADING" || fact.status === "FINALIZING";
        return;
      case "lock.acquired":
      case "lock.released":
        host.holdsRebootLock = fact.kind === "lock.acquired";
        return;
      default:
        return;
    }
  }
}
