import type { HostState } from "../../core/host/index.js";
import type { Micros, NodeIndex } from "../../core/kernel/index.js";
import type { SparedKey, SparedKeys } from "../../core/models/etcd/index.js";
import { renewalsOf } from "../../core/models/fleet/index.js";
import { type HeldTimer, Stopwatch } from "./stopwatch.js";

/** The fleetd of one host. */
interface Sleeper {
  readonly watch: Stopwatch;
  /** When each of its timers is due, by `watch`. */
  readonly timers: Map<string, Micros>;
  /** What its own clock has shown since it fell asleep. */
  shows: Micros;
  /** Its keys in etcd, while it sleeps and until it has renewed them. */
  keys: readonly (readonly [string, SparedKey])[];
}

/**
 * Stops the fleetd of single hosts, so that a reboot costs the same in a cluster of any size. Their keys stand still with
 * them: each keeps the time to live that it had, until its host wakes. etcd's leader names these keys in the entries that
 * expire the others.
 *
 * `now` is the time that stands still while the whole cluster sleeps. `etcdNow` is what a member's clock shows.
 */
export class LoneSleepers {
  readonly #hosts: readonly HostState[];
  readonly #sleepers: readonly Sleeper[];
  /** Null if it is outdated. */
  #spared: SparedKeys | null = null;

  constructor(hosts: readonly HostState[]) {
    this.#hosts = hosts;
    this.#sleepers = hosts.map(() => ({
      watch: new Stopwatch(),
      timers: new Map(),
      shows: 0,
      keys: [],
    }));
  }

  watchOf(node: NodeIndex): Stopwatch {
    return (this.#sleepers[node] as Sleeper).watch;
  }

  noteTimer(node: NodeIndex, timer: string, due: Micros): void {
    this.#sleepers[node]?.timers.set(timer, due);
  }

  /** Stops a fleetd. `clock` is the time of its host's member, if it had one. */
  stop(node: NodeIndex, now: Micros, clock: Micros): void {
    const { fleet, sleptAlone = 0 } = this.#hosts[node] as HostState;
    const sleeper = this.#sleepers[node] as Sleeper;
    const { watch, timers } = sleeper;
    watch.stop(now);
    sleeper.shows = clock - sleptAlone;
    sleeper.keys = (fleet === null ? [] : renewalsOf(fleet)).flatMap(({ timer, margin, keys }) => {
      const wait = Math.max(0, (timers.get(timer) ?? 0) - watch.read(now));
      const spared = { ttl: wait + margin, until: null };
      return keys.map((key) => [key, spared] as const);
    });
    this.#spared = null;
  }

  /** Lets the clock of a sleeping fleetd show the same as before. */
  setClock(node: NodeIndex, clock: Micros): void {
    const { watch, shows } = this.#sleepers[node] as Sleeper;
    if (watch.isStopped) (this.#hosts[node] as HostState).sleptAlone = clock - shows;
  }

  /** Starts a fleetd again, and returns its timers. The times to live of its keys begin to run. */
  start(node: NodeIndex, now: Micros, clock: Micros, etcdNow: Micros): readonly HeldTimer[] {
    const sleeper = this.#sleepers[node] as Sleeper;
    this.setClock(node, clock);
    sleeper.keys = sleeper.keys.map(([key, { ttl }]) => [key, { ttl, until: etcdNow + ttl }]);
    this.#spared = null;
    return sleeper.watch.start(now);
  }

  /** Forgets the keys of a host that is awake, once their times to live are over. */
  prune(node: NodeIndex, etcdNow: Micros): void {
    const sleeper = this.#sleepers[node] as Sleeper;
    if (
      sleeper.keys.length === 0 ||
      sleeper.keys.some(([, { until }]) => (until ?? etcdNow) >= etcdNow)
    )
      return;
    sleeper.keys = [];
    this.#spared = null;
  }

  /** The keys that must not expire yet. Entries of the log refer to the map, so it never changes. */
  get spared(): SparedKeys {
    if (this.#spared !== null) return this.#spared;
    const spared = new Map<string, SparedKey>();
    const end = ({ until }: SparedKey) => until ?? Number.POSITIVE_INFINITY;
    for (const { keys } of this.#sleepers) {
      for (const [key, life] of keys) {
        // All hosts of a global unit write some of its keys.
        const other = spared.get(key);
        if (other === undefined || end(other) < end(life)) spared.set(key, life);
      }
    }
    this.#spared = spared;
    return spared;
  }
}
