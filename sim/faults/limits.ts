import type { Micros, NodeIndex } from "../../core/kernel/index.js";
import {
  type Fault,
  type FaultBudget,
  faultRow,
  isAimed,
  type Scenario,
} from "../scenario/index.js";

/** The hosts that a fault makes unavailable, and for how long, including their recovery. */
export interface Outage {
  readonly hosts: readonly NodeIndex[];
  readonly from: Micros;
  readonly until: Micros;
  /** True: the fault finds its hosts when it begins, so it may be this many others. */
  readonly anywhere?: true;
}

/**
 * Returns the outage that a fault causes, or null if all hosts stay available.
 *
 * A crashed host is unavailable until it has booted; if it lost its disk, for the rest of the run. After
 * any outage a member needs up to two election timeouts until it follows a leader again. Reboots for
 * updates are not counted, so a budget should leave room for them.
 */
export function outageOf(scenario: Scenario, fault: Fault): Outage | null {
  const { halts, downUntil } = faultRow(fault);
  const end = fault.at + fault.duration + 2 * scenario.etcd.election;
  const until = downUntil === undefined ? (halts ? end : null) : downUntil(fault, scenario, end);
  if (until === null) return null;
  const outage = { hosts: hostsAway(scenario, fault), from: fault.at, until };
  return isAimed(fault) ? { ...outage, anywhere: true } : outage;
}

/** The hosts that a fault stops, or the smaller side of its cut. */
export function hostsAway({ hosts }: Scenario, fault: Fault): readonly NodeIndex[] {
  if ("host" in fault) return [fault.host];
  if (!("from" in fault)) return hosts.map(({ index }) => index);
  const left = fault.from.filter((node) => node < hosts.length);
  const right = fault.to.filter((node) => node < hosts.length);
  // A cut between hosts and services isolates no host from its peers.
  return left.length <= right.length ? left : right;
}

/** Returns how many initial etcd members may be unavailable without losing the quorum. */
export function minorityOf(scenario: Scenario): number {
  const members = scenario.hosts.filter((host) => host.member).length;
  return Math.max(0, Math.floor((members - 1) / 2));
}

type Limits = Pick<FaultBudget, "hostsAtOnce" | "keep">;

/** Builds a fault plan within the limits of a budget. */
export class FaultLimiter {
  readonly #scenario: Scenario;
  readonly #budget: Limits;
  readonly #minority: number;
  readonly #faults: Fault[] = [];
  readonly #outages = new Map<Fault, Outage>();

  constructor(scenario: Scenario, budget: Limits) {
    this.#scenario = scenario;
    this.#budget = budget;
    this.#minority = minorityOf(scenario);
  }

  /** Adds a fault if the limits allow it together with those already added. Returns whether it did. */
  admit(fault: Fault): boolean {
    if (this.#faults.some((other) => collide(fault, other))) return false;
    const outage = outageOf(this.#scenario, fault);
    if (outage !== null && !this.#survivable(fault, outage)) return false;
    this.#faults.push(fault);
    if (outage !== null) this.#outages.set(fault, outage);
    return true;
  }

  /** A moving outage counts as taking all hosts, which would leave no room for the damage that it is meant to follow. */
  #mayOverlap(one: Fault, other: Fault): boolean {
    const kinds = [one.kind, other.kind];
    return kinds.includes("moving-outage") && kinds.includes("damage-file");
  }

  /** Checks only the start of each outage, because the number of unavailable hosts peaks there. */
  #survivable(fault: Fault, added: Outage): boolean {
    const beside = [...this.#outages]
      .filter(([other]) => !this.#mayOverlap(fault, other))
      .map(([, outage]) => outage)
      .filter((o) => o.from < added.until && added.from < o.until);
    const moments = [added.from, ...beside.map((o) => o.from).filter((at) => at > added.from)];
    return moments.every((moment) => {
      const away = new Set<NodeIndex>();
      let anywhere = 0;
      for (const outage of [added, ...beside]) {
        if (outage.from > moment || moment >= outage.until) continue;
        if (outage.anywhere === true) anywhere += outage.hosts.length;
        else for (const host of outage.hosts) away.add(host);
      }
      if (away.size + anywhere > this.#budget.hostsAtOnce) return false;
      if (this.#budget.keep === "nothing") return true;
      let members = anywhere;
      for (const host of away) if (this.#scenario.hosts[host]?.member === true) members++;
      return members <= this.#minority;
    });
  }
}

/** Whether two faults exclude each other: a host cannot crash while it is down. */
function collide(left: Fault, right: Fault): boolean {
  const together = left.at < right.at + right.duration && right.at < left.at + left.duration;
  if (!together) return false;
  const [one, other] = [faultRow(left), faultRow(right)];
  // Operators change one member at a time.
  if (one.replacesMember && other.replacesMember) return true;
  const halt = one.halts && other.halts;
  if (!halt && one !== other) return false;
  if (halt && (isAimed(left) || isAimed(right))) return true;
  if ("host" in left && "host" in right) return left.host === right.host;
  if ("from" in left && "from" in right) return left.from.join() === right.from.join();
  return true;
}
