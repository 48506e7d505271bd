import { DAY, MINUTE, type Micros } from "../../../../kernel/index.js";
import type { InstanceStatus } from "../../../../models/update/index.js";
import type { RolloutRules } from "../check.js";
import type { RolloutCounts } from "./policy.js";

/** The service writes down a contact only if the last one is older than this. */
const CONTACT_MERGED: Micros = 5 * MINUTE;

/** What the service has said about a host. */
export interface Entry {
  /** The update group of the host's last request. */
  group: string;
  status: InstanceStatus | "none";
  version: string;
  /** The last grant; null before the first one. */
  granted: { readonly version: string; readonly at: Micros } | null;
  isUpdating: boolean;
  /** The last time at which the service certainly received a request of the host. */
  seenAt: Micros;
}

/** The statuses with which an update ends. */
const ENDED: ReadonlySet<string> = new Set(["Complete", "Error", "Undefined", "OnHold"]);

/** The accounts of all updates, kept from the facts of the service. */
export class UpdateAccounts {
  readonly #entries = new Map<string, Entry>();
  /**
   * With the profile `fixed`, an update counts until its result is known, also if the host is silent, and a host that asks
   * again takes its own place.
   */
  isFixed = false;
  /** Hosts and versions that failed on them, which the service must remember. */
  readonly #failures = new Set<string>();

  of(host: string): Entry | undefined {
    return this.#entries.get(host);
  }

  grant(host: string, version: string, at: Micros): void {
    const entry = this.#entry(host, at);
    entry.granted = { version, at };
    entry.isUpdating = true;
    entry.seenAt = at;
  }

  /** Returns whether an update has ended. */
  note(host: string, status: InstanceStatus | "none", version: string, at: Micros): boolean {
    const entry = this.#entry(host, at);
    const hasEnded = entry.isUpdating && ENDED.has(status);
    entry.status = status;
    entry.version = version;
    entry.seenAt = at;
    if (hasEnded) entry.isUpdating = false;
    return hasEnded;
  }

  seen(host: string, at: Micros): void {
    const entry = this.#entries.get(host);
    if (entry !== undefined) entry.seenAt = at;
  }

  /** Whether the service may have forgotten a host that was silent for a day. It then drops the host's reports. */
  mayHaveForgotten({ seenAt, isUpdating }: Entry, at: Micros): boolean {
    return at - seenAt >= DAY - CONTACT_MERGED && !(this.isFixed && isUpdating);
  }

  /** The host has asked as a member of this group. */
  join(host: string, group: string, at: Micros): void {
    this.#entry(host, at).group = group;
  }

  /** A host has returned from a version, and must not get it again. */
  remember(host: string, version: string): void {
    this.#failures.add(`${host} ${version}`);
  }

  hasFailed(host: string, version: string): boolean {
    return this.#failures.has(`${host} ${version}`);
  }

  /**
   * Counts a group's updates at a time, for a host that wants one. The service forgets a host that it has not heard of for
   * a day. Pings are not in the log, so there are two results if a host may have been forgotten: without and with such
   * hosts.
   */
  counts(
    group: string,
    rules: RolloutRules,
    offered: string,
    asking: string,
    at: Micros,
  ): readonly RolloutCounts[] {
    const certain = { recent: 0, updating: 0, late: 0, tried: 0 };
    const possible = { ...certain };
    let isDoubtful = false;
    for (const [host, entry] of this.#entries) {
      const { granted, isUpdating } = entry;
      if (granted === null || entry.group !== group) continue;
      const isCertain = !this.mayHaveForgotten(entry, at);
      if (!isCertain) isDoubtful = true;
      const isOther = !this.isFixed || host !== asking;
      const endsSafeMode =
        granted.version === offered && (!this.isFixed || entry.version === offered);
      for (const counts of isCertain ? [certain, possible] : [possible]) {
        const age = at - granted.at;
        if (age < rules.period && isOther) counts.recent += 1;
        if (!isUpdating) counts.tried += endsSafeMode ? 1 : 0;
        else if (isOther) {
          const isLate = age > rules.updateTimeout;
          if (isLate) counts.late += 1;
          if (!isLate || this.isFixed) counts.updating += 1;
        }
      }
    }
    return isDoubtful ? [certain, possible] : [certain];
  }

  /** Whether every host of a group has the offered version; null if a host may have been forgotten. */
  isFinished(group: string, offered: string, at: Micros): boolean | null {
    let finished = true;
    for (const entry of this.#entries.values()) {
      const { granted, isUpdating, seenAt, version } = entry;
      if (entry.group !== group) continue;
      if (at - seenAt >= DAY - CONTACT_MERGED) return null;
      if (isUpdating || granted?.version !== offered || version !== offered) finished = false;
    }
    return finished;
  }

  #entry(host: string, at: Micros): Entry {
    let entry = this.#entries.get(host);
    if (entry === undefined) {
      const rest = { status: "none", version: "", granted: null, isUpdating: false } as const;
      entry = { group: "", ...rest, seenAt: at };
      this.#entries.set(host, entry);
    }
    return entry;
  }
}
