import { MINUTE, type Micros } from "../../../../kernel/index.js";
import type { DenialReason } from "../../../../models/update/index.js";
import type { RolloutOrder, RolloutRules } from "../check.js";
import type { UpdateAccounts } from "./accounts.js";
import { type Contact, Outcomes } from "./outcomes.js";
import { hasOfficeHour, isItsTurn, isOlder, refusalOf } from "./policy.js";

/** What an update group may do: the orders of the operators, and what has come of them. */
export class UpdateGroup {
  readonly name: string;
  readonly outcomes = new Outcomes();
  rules: RolloutRules;
  channel: string;
  /** The release of its channel. */
  #published: string;
  #steering: RolloutOrder["steering"];
  /** The release that it is offered, and since when. */
  offered: string;
  offeredAt: Micros;
  /** All releases that the group's channel has had. */
  readonly #offers = new Set<string>();
  /** Releases that the channel must not offer, each with its channel. */
  readonly #skipped = new Set<string>();
  isEnabled = true;
  /** When safe mode or a failure stopped the rollout. */
  stoppedAt: Micros = -1;
  /** Null if the service may have forgotten hosts, so that the rollout may have ended. */
  isRollingOut: boolean | null = false;
  /** Versions that were granted since the rollout began. */
  readonly started = new Set<string>();
  /** What the service has to record next: the start or the end of a rollout. */
  due: { readonly rollout: "started" | "finished"; readonly isCertain: boolean } | null = null;

  readonly #accounts: UpdateAccounts;
  /** What the service's wall clock shows when the run begins. */
  readonly #epoch: Micros;
  readonly #firstTimeout: Micros;
  readonly #floors: readonly string[];

  constructor(order: RolloutOrder, accounts: UpdateAccounts) {
    this.#accounts = accounts;
    this.#epoch = order.epoch;
    this.#floors = order.floors ?? [];
    this.#firstTimeout = order.policy.updateTimeout;
    this.name = order.group;
    this.rules = order.policy;
    this.channel = order.channel;
    this.#published = order.version;
    this.offered = order.version;
    this.offeredAt = order.since;
    this.order(order, order.since);
  }

  /** Whether a host must not get a version again on which it has failed. */
  get remembersFailures(): boolean {
    return this.#accounts.isFixed || this.rules.remembersFailures === true;
  }

  /** The operators give an order. */
  order({ policy, enabled, channel, version, since, steering }: RolloutOrder, at: Micros): void {
    // The service begins with a minute at least.
    const isFirst = policy.updateTimeout === this.#firstTimeout;
    const updateTimeout = isFirst ? Math.max(policy.updateTimeout, MINUTE) : policy.updateTimeout;
    this.rules = { ...policy, updateTimeout };
    if (channel !== this.channel) {
      this.channel = channel;
      this.#follow(version, since);
    }
    if (steering !== undefined) {
      if (steering.pinned !== (this.#steering?.pinned ?? null))
        this.#offer(steering.pinned ?? this.#published, at);
      this.#steering = steering;
    }
    if (enabled === true && (!this.isEnabled || this.outcomes.isHalted)) this.outcomes.clear();
    this.isEnabled = enabled ?? this.isEnabled;
  }

  /** Whether the group's channel has had this release or a newer one. */
  hasOffered(version: string): boolean {
    return [...this.#offers, this.offered].some((offer) => !isOlder(offer, version));
  }

  /** The release that a host on `version` is to get: the lowest floor before the offered one, or that. */
  nextFor(version: string): string {
    const ahead = this.#floors.filter((floor) => isOlder(version, floor));
    return ahead.reduce((next, floor) => (isOlder(floor, next) ? floor : next), this.offered);
  }

  /** The operators don't want a channel to offer a release. */
  skip(channel: string, version: string): void {
    this.#skipped.add(`${channel} ${version}`);
  }

  /** Whether the release of the channel is one that it must not offer. */
  get isSkipped(): boolean {
    return this.#skipped.has(`${this.channel} ${this.offered}`);
  }

  /** The channel gets a release. */
  publish(version: string, at: Micros): void {
    if (version !== this.#published) this.#follow(version, at);
  }

  #follow(version: string, since: Micros): void {
    this.#published = version;
    this.#steering = undefined;
    this.#offer(version, since);
  }

  #offer(version: string, at: Micros): void {
    this.#offers.add(this.offered);
    this.offered = version;
    this.offeredAt = at;
    this.outcomes.clear();
  }

  /** Whether a halt rule stops the rollout of the offered release. */
  halts(at: Micros, contact: (host: string) => Contact): readonly boolean[] {
    const { halt, updateTimeout } = this.rules;
    return this.outcomes.halts(halt, this.offered, updateTimeout, at, contact);
  }

  /**
   * Returns the rule that refuses a host the offered release now, or null if none does. There are several results if
   * something is not known.
   */
  refusals(
    host: string,
    at: Micros,
    contact: (host: string) => Contact,
  ): readonly (DenialReason | null)[] {
    const { offered, rules } = this;
    const isOffice = hasOfficeHour(rules, this.#epoch + at);
    const hasFailed = this.remembersFailures && this.#accounts.hasFailed(host, offered);
    const turn = isItsTurn(rules, host, offered, at - (this.#steering?.since ?? this.offeredAt));
    const cases = this.halts(at, contact).flatMap((isHalted) =>
      (turn === null ? [true, false] : [turn]).map((isTurn) => ({
        hasFailed,
        isHalted,
        isPaused: this.#steering?.isPaused === true,
        isItsTurn: isTurn,
      })),
    );
    return this.#accounts
      .counts(this.name, rules, offered, host, at)
      .flatMap((counts) =>
        cases.map((each) => refusalOf(rules, this.isEnabled, isOffice, counts, each)),
      );
  }
}
