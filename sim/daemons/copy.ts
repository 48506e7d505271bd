import type { AnyDaemon, AnyEffect, AnyStimulus, HostState } from "../../core/host/index.js";
import type { Micros, NodeIndex } from "../../core/kernel/index.js";
import type { Clock } from "../world/index.js";
import type { Place } from "./layout.js";

/** A named timer. Most are set again long before they fire, so an event that comes too early only queues itself again. */
export interface Timer {
  readonly name: string;
  /** Infinity if it is not armed. */
  dueAt: Micros;
  /** The time of its event; Infinity if it has none. */
  queuedFor: Micros;
  /** An event with another value is stale. */
  generation: number;
  /** `seq` of the step that has last set it. */
  cause: number;
}

export interface Process {
  /** That of the guarded daemon. */
  readonly state: unknown;
  readonly timers: Map<string, Timer>;
  /** The values whose syncs are under way, the oldest first. */
  readonly stores: unknown[];
  /** The IDs of its calls to etcd. */
  readonly calls: Set<number>;
}

/** A message on its way. */
export interface Letter {
  readonly from: NodeIndex;
  readonly to: NodeIndex;
  readonly message: unknown;
  readonly sentAt: Micros;
  /** `seq` of the step that sent it. */
  readonly cause: number;
  /** What a fault adds to its latency; `LOST` if it never arrives. */
  delay: Micros;
  /** Whether it arrives even if its link is cut by then. */
  isPastCuts: boolean;
  /** The letter of which it is a duplicate. */
  readonly original: Letter | null;
  /** How often it has arrived, with its duplicates. */
  arrivals: number;
}

/** A host with its copy of a daemon. */
export class Copy {
  readonly node: NodeIndex;
  readonly name: string;
  power: HostState["power"] = "off";
  process: Process | null = null;
  /** Grows when a process ends or the power fails. An event with an older value is stale. */
  life = 0;
  boots = 0;
  processes = 0;
  /** The faults that cut its power, pause it, and keep its process from starting. They may overlap. */
  outages = 0;
  pauses = 0;
  kills = 0;
  /** Whether its process starts when the last kill ends. */
  awaitsStart = false;
  /** Why its process is being stopped; null if it is not. */
  job: "stop" | "restart" | "reboot" | null = null;
  isSwitchedOff = false;
  /** What has waited for the end of a pause. */
  deferred: (() => void)[] = [];
  /** The durable value. */
  stored: unknown;
  diskFreeAt: Micros = 0;

  /** @param daemon - with its guard */
  constructor(
    readonly place: Place,
    readonly daemon: AnyDaemon,
    readonly clock: Clock,
  ) {
    this.node = place.host.index;
    this.name = place.host.name;
  }
}

/** A step that has just run, and whose messages and stores have not left yet. */
export interface Step {
  readonly copy: Copy;
  readonly stimulus: AnyStimulus;
  readonly effects: readonly AnyEffect[];
  readonly site: number;
  readonly sent: Letter[];
  readonly seq: number;
}
