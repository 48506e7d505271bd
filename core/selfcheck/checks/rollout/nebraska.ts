import { DAY, MINUTE, type Micros } from "../../../kernel/index.js";
import type { DenialReason, InstanceStatus, OmahaRequest } from "../../../update/index.js";
import type { RolloutRules } from "../check.js";
import { isOfficeHour, refusalOf } from "./policy.js";

/** What the operators have set for the only group. Versions are given by their place in the order of all versions. */
export interface Orders {
  /** The version of the channel; null if it has none. */
  target: number | null;
  /** Versions that no host may skip. */
  floors: readonly number[];
  /** Versions that the channel must not offer. */
  readonly banned: readonly number[];
  policy: RolloutRules;
  isEnabled: boolean;
  /** Local time minus UTC at a time. */
  readonly offset: (utc: Micros) => Micros;
  readonly epoch: Micros;
}

/** What the service knows of a host. */
interface Instance {
  status: InstanceStatus | null;
  version: number;
  seenAt: Micros;
  granted: number | null;
  grantedAt: Micros;
  isUpdating: boolean;
}

/** The reply to a check: a version, nothing, or a refusal. */
export type Reply = number | "noupdate" | DenialReason;

/** Statuses after which a host is not updating any more. */
const ENDED: readonly InstanceStatus[] = ["Complete", "Error", "Undefined", "OnHold"];

/**
 * What Nebraska replies, from the description of its rules: events, then the ping, then the check. It serves one group
 * of hosts, whose requests arrive once and in order.
 */
export class Nebraska {
  readonly #orders: Orders;
  /** All versions, the oldest first. */
  readonly #versions: readonly string[];
  /** For each version the first one with the same numbers, because floors are compared without prerelease parts. */
  readonly #numbers: readonly number[];
  readonly #hosts = new Map<string, Instance>();

  constructor(orders: Orders, versions: readonly string[]) {
    this.#orders = orders;
    this.#versions = versions;
    const numbers = versions.map((version) => version.split("-")[0]);
    this.#numbers = numbers.map((each) => numbers.indexOf(each));
  }

  /** Returns the reply; null if the request contains no check. */
  answer(request: OmahaRequest, at: Micros): Reply | null {
    const known = this.#hosts.get(request.machineId);
    if (known !== undefined) this.#readEvents(known, request, at);
    // The check alone doesn't find a host that was silent for a day. A ping makes it known again.
    const isFound = request.ping || known === undefined || at - known.seenAt < DAY;
    if (request.ping || request.updateCheck) this.#register(request, at);
    const host = this.#hosts.get(request.machineId);
    return request.updateCheck && host !== undefined ? this.#check(host, isFound, at) : null;
  }

  #register(request: OmahaRequest, at: Micros): void {
    const version = this.#versions.indexOf(request.version);
    const host = this.#hosts.get(request.machineId);
    if (host === undefined) {
      const rest = { status: null, granted: null, grantedAt: 0, isUpdating: false };
      this.#hosts.set(request.machineId, { ...rest, version, seenAt: at });
    } else if (host.version !== version || at - host.seenAt > 5 * MINUTE) {
      host.version = version;
      host.seenAt = at;
    }
  }

  /** Events count only while the host is updating, and if it was not silent for a day. */
  #readEvents(host: Instance, { events }: OmahaRequest, at: Micros): void {
    for (const { type, result, previousVersion = "" } of events) {
      if (!host.isUpdating || at - host.seenAt >= DAY) return;
      const isFresh = previousVersion === "" || previousVersion === "0.0.0.0";
      const key = `${type}/${result}`;
      if (key === "3/2") this.#enter(host, isFresh ? "Undefined" : "Complete");
      else if (key === "3/0") this.#enter(host, "Error");
      else if (key === "13/1") this.#enter(host, "Downloading");
      else if (key === "14/1") this.#enter(host, "Downloaded");
      else if (key === "800/1") this.#enter(host, "Installed");
    }
  }

  #enter(host: Instance, status: InstanceStatus): void {
    host.status = status;
    if (ENDED.includes(status)) host.isUpdating = false;
    if (status === "Complete") host.version = host.granted ?? host.version;
  }

  #check(host: Instance, isFound: boolean, at: Micros): Reply {
    const { target, banned, policy, isEnabled, offset, epoch } = this.#orders;
    const { version } = host;
    const status = isFound ? host.status : null;
    if (status === "Downloading" || status === "Downloaded" || status === "Installed") {
      return "update-in-progress";
    }
    if (target === null) return "no-package";
    const next = this.#next(version, target);
    if (status === "UpdateGranted") {
      if (!banned.includes(target) && version < (host.granted ?? 0)) return next;
      this.#enter(host, "Complete");
      return "noupdate";
    }
    if (version >= target || banned.includes(next)) return "noupdate";
    const utc = epoch + at;
    const refusal = refusalOf(policy, isEnabled, isOfficeHour(utc + offset(utc)), this.#count(at));
    if (refusal === null && !isFound) return "noupdate";
    if (refusal === null) {
      Object.assign(host, {
        status: "UpdateGranted",
        granted: next,
        grantedAt: at,
        isUpdating: true,
      });
      return next;
    }
    if (refusal === "max-timed-out") this.#orders.isEnabled = false;
    if (refusal.startsWith("max-") && isFound) this.#enter(host, "OnHold");
    return refusal;
  }

  /** The lowest floor on the way to the target, or the target. */
  #next(version: number, target: number): number {
    const numbers = (each: number) => this.#numbers[each] ?? 0;
    const floor = this.#orders.floors.find(
      (each) => numbers(each) > numbers(version) && numbers(each) <= numbers(target),
    );
    return floor ?? target;
  }

  /** Counts the hosts that were seen within a day. */
  #count(at: Micros) {
    const { policy, target } = this.#orders;
    const hosts = [...this.#hosts.values()].filter(
      ({ seenAt, granted }) => at - seenAt < DAY && granted !== null,
    );
    const updating = hosts.filter(({ isUpdating }) => isUpdating);
    const late = updating.filter(({ grantedAt }) => at - grantedAt > policy.updateTimeout);
    return {
      recent: hosts.filter(({ grantedAt }) => at - grantedAt < policy.period).length,
      updating: updating.length - late.length,
      late: late.length,
      tried: hosts.filter(({ isUpdating, granted }) => !isUpdating && granted === target).length,
    };
  }
}
