import { MINUTE, type Micros } from "../../../../kernel/index.js";
import type { HaltRules } from "../../../../models/update/index.js";

/** When a host was last heard of, as far as a check can know. */
export interface Contact {
  /** The service certainly received a request at this time. */
  readonly last: Micros;
  /** Since when the host is down, so that it can't have sent another one; null if it is up. */
  readonly downSince: Micros | null;
}

/** What became of the updates of one group to one release. */
class Outcome {
  readonly open = new Set<string>();
  readonly ended = new Set<string>();
  readonly failed = new Set<string>();
  /** The service has recorded that a rule stops the rollout. */
  isHalted = false;
}

/** What became of the updates of one group, by release. The halt rules ask for it. */
export class Outcomes {
  readonly #outcomes = new Map<string, Outcome>();

  /** The group may try all releases again. */
  clear(): void {
    this.#outcomes.clear();
  }

  begin(host: string, version: string): void {
    for (const outcome of this.#outcomes.values()) outcome.open.delete(host);
    this.#of(version).open.add(host);
  }

  /** An update has ended. `isGood` is null if that says nothing about the release. */
  end(host: string, version: string, isGood: boolean | null): void {
    const outcome = this.#of(version);
    if (!outcome.open.delete(host) || isGood === null) return;
    outcome.ended.add(host);
    if (isGood) outcome.failed.delete(host);
    else outcome.failed.add(host);
  }

  /** The service has recorded that a rule stops the rollout. */
  halt(version: string): void {
    this.#of(version).isHalted = true;
  }

  get isHalted(): boolean {
    return [...this.#outcomes.values()].some(({ isHalted }) => isHalted);
  }

  /** Whether the rules stop the rollout of a release. There are two readings if a host may be silent or not. */
  halts(
    rules: HaltRules | undefined,
    version: string,
    timeout: Micros,
    at: Micros,
    contact: (host: string) => Contact,
  ): readonly boolean[] {
    if (rules === undefined) return [false];
    const { ended, failed, isHalted, open } = this.#of(version);
    const { failures, rate, silent } = rules;
    const isRate = failed.size > 1 && failed.size / ended.size >= (rate ?? 2_000_000) / 1_000_000;
    if (isHalted || isRate || failed.size >= (failures ?? Number.POSITIVE_INFINITY)) return [true];
    if (silent === undefined) return [false];
    let certain = 0;
    let possible = 0;
    for (const host of open) {
      const { last, downSince } = contact(host);
      if (at - last > timeout) possible += 1;
      // Its last request may still have been under way.
      if (downSince !== null && at - downSince > timeout + MINUTE) certain += 1;
    }
    if (possible < silent) return [false];
    return certain < silent ? [false, true] : [true];
  }

  #of(version: string): Outcome {
    let outcome = this.#outcomes.get(version);
    if (outcome === undefined) {
      outcome = new Outcome();
      this.#outcomes.set(version, outcome);
    }
    return outcome;
  }
}
