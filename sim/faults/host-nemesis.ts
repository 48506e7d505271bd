/**
 * The nemesis of whole hosts. The risky moments of a host last milliseconds, so a fault at a random time hardly ever meets one. This
 * nemesis follows the steps of hosts, and strikes each kind of step about once in five seeds, however rare it is. It needs no list
 * of steps, so it also strikes those that only come after other faults.
 */
import {
  chance,
  createGenerator,
  type Generator,
  MILLISECOND,
  type Micros,
  type NodeIndex,
  nextBelow,
  nextBetween,
  pick,
  SECOND,
} from "../../core/kernel/index.js";
import {
  drawScaled,
  type Fault,
  type FaultKind,
  type FaultPlan,
  type Scenario,
} from "../scenario/index.js";
import { FaultLimiter, minorityOf } from "./limits.js";

/** Each kind of step is the target of one seed in a round, so a few seeds cover all of them. */
const SEEDS_PER_ROUND = 5;

/** The chance that a visit of a target is struck. Later visits meet other states, such as a lock that is taken. */
const STRIKE_PPM = 600_000;
const HALF_PPM = 500_000;

/** A power loss undoes most. The others leave the process its memory, so that it must handle a request that fails. */
const KINDS = [
  ...Array<"crash">(6).fill("crash"),
  "kill-process",
  "kill-process",
  "partition",
  "partition",
  "pause",
] as const satisfies readonly FaultKind["kind"][];

/** A step of a host. */
export interface HostStep {
  readonly node: NodeIndex;
  readonly at: Micros;
  /** Its kinds of facts, each with its state. */
  readonly facts: readonly string[];
  /** The units that have processes on the host. */
  units(): string[];
}

export class HostNemesis {
  readonly from: Micros;
  readonly until: Micros;

  readonly #scenario: Scenario;
  readonly #seed: number;
  readonly #random: Generator;
  readonly #limiter: FaultLimiter;
  readonly #kinds: readonly (typeof KINDS)[number][];
  /** By kind of step, whether this seed is still to strike it. */
  readonly #targets = new Map<string, boolean>();

  /** @param plan - the faults beside which its own must stay within the limits */
  constructor(
    { at, duration, draw }: Extract<Fault, { readonly kind: "nemesis" }>,
    scenario: Scenario,
    seed: number,
    plan: FaultPlan,
  ) {
    const budget = scenario.faults.kind === "budget" ? scenario.faults.budget : null;
    this.from = at;
    this.until = at + duration;
    this.#scenario = scenario;
    this.#seed = seed;
    this.#random = createGenerator(draw, "nemesis");
    this.#kinds = KINDS.filter((kind) => budget?.except?.includes(kind) !== true);
    const limits = budget ?? { hostsAtOnce: minorityOf(scenario), keep: "quorum" };
    this.#limiter = new FaultLimiter(scenario, limits);
    for (const fault of plan.faults) this.#limiter.admit(fault);
  }

  /** The fault that this step gets, or null. Its `at` is the time of the step. */
  strikeAt(step: HostStep, id: number): Fault | null {
    const random = this.#random;
    const fact = step.facts.find((each) => this.#isTarget(each));
    if (fact === undefined || this.#kinds.length === 0 || !chance(random, STRIKE_PPM)) return null;
    // Many risky moments, such as a request in flight, begin with a step and have no fact of their own.
    const wait = chance(random, HALF_PPM)
      ? 0
      : drawScaled(random, { low: 1, high: 3_000 }) * MILLISECOND;
    const fault = { id, at: step.at, ...this.#drawKind(step, fact), when: { fact, wait } };
    const at = step.at + wait;
    if (at + fault.duration > this.until || !this.#limiter.admit({ ...fault, at })) return null;
    this.#targets.set(fact, false);
    return fault;
  }

  #isTarget(fact: string): boolean {
    return this.#targets.getOrInsertComputed(fact, () => {
      const round = Math.floor((this.#seed - 1) / SEEDS_PER_ROUND);
      const turn = nextBelow(createGenerator(Math.max(0, round), fact), SEEDS_PER_ROUND);
      return turn === this.#seed % SEEDS_PER_ROUND;
    });
  }

  #drawKind({ node: host, units }: HostStep, fact: string): FaultKind & Pick<Fault, "duration"> {
    const random = this.#random;
    // The facts of a daemon begin like its unit, as `lock.acquired` does for locksmithd.service.
    const victim = pick(random, [fact.slice(0, fact.indexOf(".")), "etcd"]);
    const unit = units().find((name) => name.startsWith(victim));
    const others = this.#kinds.filter((kind) => kind !== "kill-process");
    const kind = pick(random, unit === undefined && others.length > 0 ? others : this.#kinds);
    // With the default RestartSec= of 100 ms, a longer kill would use up the unit's start limit.
    if (kind === "kill-process")
      return { kind, host, unit: unit ?? "*", duration: nextBetween(random, 1, 90) * MILLISECOND };
    const duration = drawScaled(random, { low: 1, high: 10 }) * SECOND;
    if (kind === "pause") return { kind, host, duration };
    if (kind === "crash") return { kind, host, loseDisk: false, duration };
    const { hosts, discovery, update, containers } = this.#scenario;
    const nodes = [
      ...hosts.keys(),
      ...[discovery, update, containers].flatMap((s) => s?.node ?? []),
    ];
    return {
      kind,
      from: [host],
      to: nodes.filter((node) => node !== host),
      oneWay: false,
      duration,
    };
  }
}
