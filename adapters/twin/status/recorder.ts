import { MINUTE, type Micros } from "../../../core/kernel/index.js";
import {
  type ClusterFact,
  type ClusterStimulus,
  type ClusterWatcherState,
  clusterWatcher,
  type HostReading,
  type HostStatus,
  type HostWatcherState,
  hostWatcher,
  isSameReading,
  type Looked,
  type StatusFact,
  witnessOf,
} from "../../../core/operate/status/index.js";
import type { LiveWorld, Rederiver, RunningMachine } from "../../live/index.js";

/** How often a recording in which nothing changes shows that it goes on. */
const ALIVE_EVERY: Micros = 5 * MINUTE;

export interface HostRecorderOptions {
  /** The recording that is continued. */
  readonly past?: Rederiver | undefined;
  /** A longer time without any look is recorded as a gap, as after a suspend of this computer. */
  readonly gapFrom: Micros;
  heard?(host: string, fact: StatusFact | ClusterFact): void;
}

interface Watched {
  readonly machine: RunningMachine<Looked>;
  reading: HostReading | null;
  last: HostStatus | null;
  /** When the last look began. */
  began: Micros | null;
}

/** Records the readings of hosts in a live world. A reading that shows nothing new is dropped before it reaches the log. */
export class HostRecorder {
  readonly #world: LiveWorld;
  readonly #gapFrom: Micros;
  readonly #hosts = new Map<string, Watched>();
  readonly #cluster: RunningMachine<ClusterStimulus>;
  #lookedAt: Micros;
  #recordedAt: Micros;

  constructor(world: LiveWorld, names: readonly string[], options: HostRecorderOptions) {
    const { past, heard = () => {} } = options;
    this.#world = world;
    this.#gapFrom = options.gapFrom;
    this.#lookedAt = this.#recordedAt = world.clock.now();
    const before = past?.state("", clusterWatcher.name) as ClusterWatcherState | undefined;
    const config = { lost: [...(before?.lost ?? [])] };
    this.#cluster = world.run("", clusterWatcher, config, NO_EFFECTS, (fact) => heard("", fact));
    if (past !== undefined) this.#cluster.deliver({ kind: "resumed", since: past.at }, null);
    for (const name of names) {
      const known = past?.state(name, hostWatcher.name) as HostWatcherState | undefined;
      const { last = null, boots = 0 } = known ?? {};
      const tell = (fact: StatusFact) => heard(name, fact);
      const machine = world.run(name, hostWatcher, { last, boots }, NO_EFFECTS, tell);
      this.#hosts.set(name, { machine, reading: null, last, began: null });
    }
  }

  /** The last status that a host gave. */
  lastOf(name: string): HostStatus | null {
    return this.#hosts.get(name)?.last ?? null;
  }

  /** Takes the result of a look that has just ended. */
  saw(reading: HostReading, began: Micros): void {
    const host = this.#hosts.get(reading.name);
    if (host === undefined) throw new Error(`${reading.name} is not recorded`);
    const now = this.#world.clock.now();
    if (now - this.#lookedAt > this.#gapFrom) {
      this.#cluster.deliver({ kind: "resumed", since: this.#lookedAt }, null);
    }
    this.#lookedAt = now;
    const before = host.reading;
    const within = host.began === null ? null : now - host.began;
    host.reading = reading;
    host.last = reading.status ?? host.last;
    host.began = began;
    if (before !== null && isSameReading(before, reading)) {
      if (now - this.#recordedAt < ALIVE_EVERY) return;
      this.#cluster.deliver({ kind: "alive" }, null);
    } else {
      host.machine.deliver({ kind: "looked", reading, within }, null);
      const witness = witnessOf(reading);
      if (before === null || JSON.stringify(witnessOf(before)) !== JSON.stringify(witness)) {
        this.#cluster.deliver({ kind: "heard", ...witness, within }, null);
      }
    }
    this.#recordedAt = now;
  }
}

const NO_EFFECTS = (): void => {};
