import type { HostFact } from "../../core/host/index.js";
import type { Micros, NodeIndex } from "../../core/kernel/index.js";
import {
  type Defect,
  defectsOf,
  dependenciesOf,
  eachLink,
  type Fault,
  faultRow,
  hostsOn,
  type LinkDisturbance,
} from "../scenario/index.js";
import { takeAim } from "./aim.js";
import { agentTtlOf } from "./hostconfig.js";
import type { World } from "./world.js";

/** Delay of a fleet heartbeat that is possible without any fault. */
const SLACK: Micros = 5_000_000;

/** An aimed fault waits for its host for at most this part of its duration. */
const AIMING_PART = 4;

/**
 * Begins and ends the faults of a plan. Each fault has a random stream of its own, so dropping one does not
 * change the others.
 */
export class FaultInjector {
  readonly #world: World;
  /** What ends each fault that has begun, by ID. */
  readonly #ends = new Map<number, () => void>();
  /** Aimed faults that wait for a host that matches, by ID. */
  readonly #waiting = new Map<number, { readonly fault: Fault; begin(fault: Fault): void }>();
  readonly #badReleases = new Map<number, LinkDisturbance>();

  constructor(world: World) {
    this.#world = world;
  }

  /** Whether a fault waits for a host that matches its aim. */
  get isAiming(): boolean {
    return this.#waiting.size > 0;
  }

  #takeAim(fault: Fault): Fault | null {
    const { hosts, scenario } = this.#world;
    const spared = scenario.hosts.filter(({ name }) => dependenciesOf(scenario).includes(name));
    return takeAim(
      fault,
      hosts,
      spared.map(({ index }) => index),
    );
  }

  /** Calls `begin` with the hosts that the fault affects, as soon as they match its aim. */
  aim(fault: Fault, begin: (fault: Fault) => void): void {
    const aimed = this.#takeAim(fault);
    if (aimed !== null) {
      begin(aimed);
      return;
    }
    this.#waiting.set(fault.id, { fault, begin });
    const latest = this.#world.at + Math.floor(fault.duration / AIMING_PART);
    this.#world.schedule(latest, () => {
      if (this.#waiting.delete(fault.id)) begin(fault);
    });
  }

  /** Begins the faults for which there is a host now. Call it after a step of a host. */
  aimAgain(): void {
    for (const [id, { fault, begin }] of this.#waiting) {
      const aimed = this.#takeAim(fault);
      if (aimed === null) continue;
      this.#waiting.delete(id);
      // Not at once, because a step of a host is still under way.
      this.#world.schedule(this.#world.at, () => begin(aimed));
    }
  }

  /** Stops waiting for a host. */
  giveUp(id: number): void {
    this.#waiting.delete(id);
  }

  /** Begins a fault. */
  begin(fault: Fault): void {
    const world = this.#world;
    for (const node of this.#cutOff(fault)) world.invariants.beginExcuse(node);
    this.#ends.set(fault.id, faultRow(fault).begin(fault, world));
  }

  /** Ends a fault and reverts its effect. */
  end(fault: Fault): void {
    const world = this.#world;
    for (const node of this.#cutOff(fault)) world.invariants.endExcuse(node, world.at);
    this.#ends.get(fault.id)?.();
    this.#ends.delete(fault.id);
  }

  /**
   * Returns the hosts whose presence in fleet may expire during this fault although they run. Presence is
   * renewed every half TTL, so a shorter fault cannot make it expire.
   */
  #cutOff(fault: Fault): readonly NodeIndex[] {
    const { scenario } = this.#world;
    if (!faultRow(fault).silences || fault.duration < agentTtlOf(scenario) / 2 - SLACK) return [];
    if ("host" in fault) return [fault.host];
    return "from" in fault
      ? hostsOn(fault, scenario.hosts.length)
      : scenario.hosts.map(({ index }) => index);
  }

  /** Cuts or restores the links from one set to the other, and unless `oneWay` also back. */
  cut(from: readonly NodeIndex[], to: readonly NodeIndex[], oneWay: boolean, by: 1 | -1): void {
    eachLink({ from, to, oneWay }, (a, b) => this.#world.network.cut(a, b, by));
  }

  /**
   * Disturbs the links of hosts that run a release with a network defect. Packets stay in order, because a
   * driver that delays or loses frames still carries TCP streams. As during a `link` fault, any host may
   * lose its presence in fleet.
   */
  observe(node: NodeIndex, fact: HostFact): void {
    if (fact.kind !== "host.up" && fact.kind !== "host.down") return;
    const before = this.#badReleases.get(node);
    if (before !== undefined) {
      this.#badReleases.delete(node);
      this.#around(node, (from, to) => this.#world.network.calm(from, to, before));
      for (let host = 0; host < this.#world.hosts.length; host++) {
        this.#world.invariants.endExcuse(host, this.#world.at);
      }
    }
    if (fact.kind !== "host.up") return;
    const release = this.#world.scenario.releases.find((r) => r.version === fact.version);
    for (const defect of defectsOf(release, node)) {
      if (defect.kind !== "network") continue;
      const wait = (defect.from ?? 0) - this.#world.at;
      if (wait <= 0) this.#worsenLinks(node, defect);
      else this.#world.whileAlive(node, wait, () => this.#worsenLinks(node, defect));
      return;
    }
  }

  #worsenLinks(node: NodeIndex, defect: Extract<Defect, { readonly kind: "network" }>): void {
    const disturbance = {
      delayLow: defect.delay.low,
      delayHigh: defect.delay.high,
      lossPpm: defect.lossPpm,
      duplicatePpm: 0,
      ordered: true,
    };
    this.#badReleases.set(node, disturbance);
    for (let host = 0; host < this.#world.hosts.length; host++) {
      this.#world.invariants.beginExcuse(host);
    }
    this.#around(node, (from, to) => this.#world.network.disturb(from, to, disturbance));
  }

  #around(node: NodeIndex, change: (from: NodeIndex, to: NodeIndex) => void): void {
    for (let other = 0; other < this.#world.nodeCount; other++) {
      if (other === node) continue;
      change(node, other);
      change(other, node);
    }
  }
}
