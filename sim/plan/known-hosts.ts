import { createGenerator, type Micros, nextBelow, TimeHeap } from "../../core/kernel/index.js";
import { fitWaves, type NebraskaPolicy, turnOf } from "../../core/models/update/index.js";
import { Crowd } from "./crowd.js";
import type { Engine, Family } from "./family.js";
import { drawFrom, type HostTimes } from "./host-times.js";
import type { Durations, InitialHosts } from "./initial-hosts.js";
import { PUBLISHED_AT, type RolloutPlan } from "./rollout-plan.js";

/** Draws for a time that has not passed yet. If all have, the host is overdue. */
const DRAWS_MAX = 50;

/** The sum of so many delays stands for that of any larger number. */
const DELAYS = 4;

/** The part of a future that depends on `InitialHosts`. Times are those of the plan's clock. `clear` begins each future. */
export class KnownHosts {
  /** All hosts draw from one engine, because nobody knows their real random numbers. */
  engine!: Engine;
  crowd!: Crowd;
  /** What decides the hosts' places in the waves. */
  version: string;
  /** The policy, with its waves fitted to the hosts as in the service. */
  pace: Pick<NebraskaPolicy, "waves" | "throttle">;
  /** Updates that each host has yet to end. */
  readonly hops: Uint16Array;
  /** When the updates under way are reported. */
  readonly reports: TimeHeap;
  readonly #initial: InitialHosts;
  readonly #policy: NebraskaPolicy;
  readonly #family: Family;
  #turns: Float64Array | null = null;
  /** How long the operator takes to publish. It only shifts the checks, which come in bunches after a rollout. */
  #delay: Micros = 0;

  constructor({ groups, version }: RolloutPlan, initial: InitialHosts, family: Family) {
    this.#initial = initial;
    this.#policy = groups[0]?.policy as NebraskaPolicy;
    this.version = version;
    this.pace = this.#policy;
    this.#family = family;
    this.hops = initial.hops.slice();
    this.reports = new TimeHeap(initial.ids.length);
  }

  /** Draws the hosts' durations into `times`. Of an update under way, `started` is when it is reported. */
  clear(seed: number, times: HostTimes, check: (host: number, at: Micros) => void): void {
    const { granted, hops, ids, isVersionKnown, seated, updating, wavesSince } = this.#initial;
    this.engine = this.#family.start(0, seed);
    this.hops.set(hops);
    this.reports.clear();
    const { generator } = this.engine;
    this.#delay = this.#initial.isPublished ? 0 : drawFrom([0, this.#family.interval], generator);
    this.crowd = new Crowd(this.#policy, ids.length, this.#family.interval, generator, check);
    if (this.#turns === null || !isVersionKnown) {
      if (!isVersionKnown) this.version = String(seed);
      const { waves } = this.#policy;
      this.pace = waves && seated ? { waves: fitWaves(waves, seated, this.version) } : this.#policy;
      this.#turns = Float64Array.from(ids, (id) =>
        Math.max(0, wavesSince + (turnOf(this.pace, id, this.version) ?? Number.POSITIVE_INFINITY)),
      );
    }
    const install = drawerOf(this.#initial.install, seed, "plan/install");
    const reboot = drawerOf(this.#initial.reboot, seed, "plan/reboot");
    for (let host = 0; host < ids.length; host++) {
      times.install[host] = install();
      times.away[host] = reboot();
      if (updating[host] === 0) continue;
      times.started[host] = this.#after(granted[host] as number, () => install() + reboot());
    }
  }

  /** Returns how long after the start a host may have the release; null for never. */
  turnOf(host: number): Micros | null {
    const turn = this.#turns?.[host] as number;
    return Number.isFinite(turn) ? turn : null;
  }

  /** Returns a host's first check after the start. */
  firstCheck(host: number): Micros {
    const last = this.#initial.checked[host] as number;
    const next = (): Micros => this.#family.nextCheck(this.engine);
    let at = this.#after(last, next) - this.#delay;
    while (at < PUBLISHED_AT) at += Math.max(1, next());
    return at;
  }

  /** Skips from a host's check to one shortly before `until`, with the mean and the variance of the delays in between. */
  skip(at: Micros, until: Micros): Micros {
    const { interval } = this.#family;
    const rounds = (until - at) / interval;
    const checks = Math.floor(rounds - Math.sqrt(rounds) / 4);
    if (!(checks > DELAYS)) return at;
    let deviation = 0;
    for (let i = 0; i < DELAYS; i++) deviation += this.#family.nextCheck(this.engine) - interval;
    return Math.round(at + checks * interval + deviation * Math.sqrt(checks / DELAYS));
  }

  /** Draws the end of something that began before the start and has not ended. */
  #after(since: Micros, draw: () => Micros): Micros {
    for (let i = 0; i < DRAWS_MAX; i++) {
      const end = since + draw();
      if (end >= 0) return PUBLISHED_AT + end;
    }
    return PUBLISHED_AT + drawFrom([0, draw()], this.engine.generator);
  }
}

/** Each future draws from its own resample (a bootstrap), so few measurements give a wide band. */
function drawerOf({ samples, span }: Durations, seed: number, stream: string): () => Micros {
  const generator = createGenerator(seed, stream);
  if (samples.length === 0) return () => drawFrom(span, generator);
  const pick = (from: readonly Micros[]) => from[nextBelow(generator, from.length)] as Micros;
  const resample = samples.map(() => pick(samples));
  return () => pick(resample);
}
