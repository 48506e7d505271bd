import type { Micros } from "../../../kernel/index.js";
import type { Revision, V2Request } from "../../etcd/index.js";
import type { SystemdRequest } from "../../systemd/index.js";
import type { ApiRun } from "../api/index.js";
import { FLEET_FIXES } from "../profile.js";
import type { Lease, MachineState, RegistryCall, UnitReport } from "../registry/index.js";
import type { AgentTask, EngineTask } from "../schedule/index.js";
import type { Requirements } from "../unit/index.js";
import type { CallOwner, TimerName } from "./calls.js";
import type { FleetConfig } from "./config.js";
import type { FleetHttpClient } from "./events.js";
import { createGrpc, type GrpcState } from "./grpc-state.js";
import { type EngineCounts, noCounts } from "./metrics.js";
import type { Order } from "./order.js";

/** The state of one fleetd process. Plain data; its fields are internal to fleetd. */
export interface FleetState {
  readonly config: FleetConfig;
  phase: FleetPhase;
  /** The next call id. Ids are never reused, so that late replies are ignored. */
  nextId: number;
  /** The owner of each outstanding call. Heartbeats have none. */
  calls: Map<number, CallOwner>;
  /** API requests that wait for the registry, by the id of their call. */
  api: Map<number, ApiRequest>;
  /** Armed timers. */
  timers: Set<TimerName>;
  server: ServerState;
  agent: AgentLoop;
  engine: EngineLoop;
  generator: GeneratorState;
  publisher: PublisherState;
  /** Whether the last event of the watch concerns agents and engines. */
  watchTriggered: boolean;
  /** Profile `fixed`: the first index that the watch must report. Null until it is known. */
  watchFrom: Revision | null;
  /** Null if the registry is etcd. */
  grpc: GrpcState | null;
  cache: RegistryCache;
}

/** A client's request to the API. */
export interface ApiRequest {
  readonly client: FleetHttpClient;
  readonly run: ApiRun;
}

/**
 * The phase of the process. `stopping`: the monitor has given up; the running pass ends, then the
 * process registers again. `purging`: SIGTERM; everything is removed.
 */
export type FleetPhase = "down" | "starting" | "registering" | "running" | "stopping" | "purging";

/** State of the server: registration, presence and signals. */
export interface ServerState {
  /** The monitor has given up once, so presence is updated instead of created. */
  restarted: boolean;
  /** Wait before the next registration. */
  backoff: Micros;
  /** When the oldest presence write without a reply was sent. */
  presenceSentAt: Micros;
  /** The time for the current round of heartbeats is over. */
  beatLimitPassed: boolean;
  /** A round of heartbeats is in progress. */
  beating: boolean;
  /** The next round became due in the meantime. */
  beatDue: boolean;
  /** Profile `fixed`: the units are stopped until presence is restored. */
  fenced: boolean;
  /** It has registered once. Before that no signal is handled, and each one ends the process. */
  hearsSignals: boolean;
  /** A second server tries to take over (SIGHUP). */
  reload: Reload | null;
  /** The remaining steps of the purge. */
  purge: PurgeStep[];
}

/** A reload in progress (SIGHUP). */
export interface Reload {
  /** Wait before the next registration. */
  backoff: Micros;
  /** Connections to the API since the reload started. Every other one goes to the second server. */
  asked: number;
  /** The signal that is handled after the reload. */
  waiting: "SIGTERM" | "SIGHUP" | null;
}

/** One step of the purge after SIGTERM. */
export type PurgeStep =
  /** Profile `fixed`: waits for the reply to a write that was sent before the signal. */
  | { readonly kind: "written" }
  | { readonly kind: "etcd"; readonly request: V2Request }
  | { readonly kind: "registry"; readonly call: RegistryCall }
  /** A unit whose stop failed keeps its file. */
  | { readonly kind: "stop"; readonly unit: string }
  | { readonly kind: "remove"; readonly unit: string }
  /** Profile `fixed`: waits until these units have stopped. */
  | { readonly kind: "stopped"; readonly units: readonly string[] };

/** A job as one pass has read it. */
export interface JobEntry {
  readonly name: string;
  readonly hash: string;
  readonly targetState: string;
  /** Set by the second read. */
  machine: string | null;
}

/** The part of a pass that reads units: the jobs, then the unit files that are not cached. */
export interface UnitsRead {
  /** Jobs whose unit file is cached are kept; the others are dropped, as fleet drops them. */
  entries: JobEntry[];
}

/** State of the agent. */
export interface AgentLoop {
  step: "idle" | "look" | "jobs" | "unit-files" | "schedule" | "unit-states" | "machine" | "task";
  /** A tick or a trigger arrived during a pass. */
  due: boolean;
  units: UnitsRead;
  tasks: AgentTask[];
  /** The remaining calls of the first task. After a failed stop they are dropped. */
  calls: TaskCall[];
  /** What the agent has done with its units since the process started. */
  cache: Map<string, "loaded" | "launched">;
  /** Hash of each unit file in the units directory, by name. */
  files: Map<string, string>;
  /** The last reported failure, so that each is reported once. */
  failure: string;
  /**
   * Profile `fixed`: the registry has not changed since the last read, and all its tasks are done.
   */
  upToDate: boolean;
  /** Profile `fixed`: time of the last read. */
  readAt: Micros;
  /** Profile `fixed`: this machine's record at the last read. */
  machine: MachineState | null;
  /** Profile `fixed`: the orders of each unit at the last read. */
  orders: Map<string, Order>;
  /** Profile `fixed`: the order for which each unit was started. */
  startedFor: Map<string, Revision>;
  /** Profile `fixed`: units that were started and have not ended. */
  running: Set<string>;
  /** Profile `fixed`: finished orders that the registry doesn't have yet. */
  endings: Map<string, Revision>;
  /** Profile `fixed`: units whose heartbeat is being renewed, by the id of the call. */
  renewals: Map<number, string>;
}

/** One call of an agent's task. */
export type TaskCall =
  | { readonly kind: "registry"; readonly call: RegistryCall }
  | { readonly kind: "systemd"; readonly request: SystemdRequest };

/** State of the engine. */
export interface EngineLoop {
  step:
    | "idle"
    | "version"
    | "version-swap"
    | "version-create"
    | "lease"
    | "blocked"
    | "registry-ready"
    | "acquire"
    | "steal"
    | "steal-wait"
    | "renew"
    | "engine-state"
    | "jobs"
    | "unit-files"
    | "schedule"
    | "unit-states"
    | "machines"
    | "order"
    | "states"
    | "task"
    | "garbage";
  due: boolean;
  lease: Lease | null;
  /** When this engine last wrote the lease. Profile `fixed` keeps the lead until it expires. */
  leasedAt: Micros;
  /** Profile `fixed`: a renewal had no reply, so the lease must be read. */
  leaseUnsure: boolean;
  /** Profile `fixed`: since when machines that have units are missing. */
  missing: Map<string, Micros>;
  /** Profile `fixed`: when a pass last missed a machine. Absent until one has. */
  missedAt?: Micros;
  /** Profile `fixed`: files that no unit used at the last check, with the index of their write. */
  garbage: Map<string, Revision>;
  sweptAt: Micros;
  /** Remaining seconds of the stolen lease. */
  stolenSeconds: number;
  /** With gRPC: the lease that was found before the registry's status was requested, or null. */
  found: Lease | null;
  /** The machine of the leading engine when the pass started, or "". */
  leader: string;
  passStartedAt: Micros;
  units: UnitsRead;
  machines: readonly MachineState[];
  /** Id of the requested `order`, or 0. */
  orderId: number;
  tasks: EngineTask[];
  counts: EngineCounts;
}

/** State of the unit-state generator. */
export interface GeneratorState {
  /** When the components started. Ticks fall on whole seconds from then on. */
  startedAt: Micros;
  subscribed: Set<string>;
  /** The subscribed units at the last tick. */
  lastSubscribed: Set<string>;
  /** Something may have changed since the last reply. */
  dirty: boolean;
  /** Names that are no longer subscribed. The next reply reports them as gone. */
  left: string[];
}

/** State of the unit-state publisher. */
export interface PublisherState {
  /** The last report of each unit. Null if the unit is gone, until the next republish. */
  cache: Map<string, UnitReport | null>;
  /** Reports to write, in order. `changed` ones are also reported as a fact. */
  queue: Map<string, { readonly report: UnitReport | null; readonly changed: boolean }>;
  workers: PublishWorker[];
}

/** One of the publisher's workers. */
export interface PublishWorker {
  /** The call it waits for, or 0. */
  call: number;
  unit: string;
  report: UnitReport | null;
  changed: boolean;
  requests: (V2Request | RegistryCall)[];
}

/** Immutable data that was read from the registry. */
export interface RegistryCache {
  /** Name and hash, by the value of a job's `object`. */
  objects: Map<string, { readonly name: string; readonly hash: string }>;
  /** Unit files by hash. */
  units: Map<string, CachedUnit>;
  /** The requirements of each unit name, with the hash of the file they come from. */
  requirements: Map<string, { readonly hash: string; readonly requirements: Requirements }>;
}

/** A cached unit file. */
export interface CachedUnit {
  readonly text: string;
  /** Whether the unit is global. Null if that depends on its name. */
  readonly global: boolean | null;
  /** It has an [Install] section, so that loading it also enables it. */
  readonly install: boolean;
}

const PUBLISHERS = 5;

/** The state of a process that has not been started. */
export function createState(config: FleetConfig): FleetState {
  return {
    config,
    phase: "down",
    nextId: 1,
    calls: new Map(),
    api: new Map(),
    timers: new Set(),
    server: {
      restarted: false,
      backoff: 0,
      presenceSentAt: 0,
      beatLimitPassed: false,
      beating: false,
      beatDue: false,
      fenced: false,
      hearsSignals: false,
      reload: null,
      purge: [],
    },
    agent: {
      step: "idle",
      due: false,
      units: { entries: [] },
      tasks: [],
      calls: [],
      cache: new Map(),
      files: new Map(),
      failure: "",
      upToDate: false,
      readAt: 0,
      machine: null,
      orders: new Map(),
      startedFor: new Map(),
      running: new Set(),
      endings: new Map(),
      renewals: new Map(),
    },
    engine: {
      step: "idle",
      due: false,
      lease: null,
      leasedAt: 0,
      leaseUnsure: false,
      missing: new Map(),
      garbage: new Map(),
      sweptAt: 0,
      stolenSeconds: 0,
      found: null,
      leader: "",
      passStartedAt: 0,
      units: { entries: [] },
      machines: [],
      orderId: 0,
      tasks: [],
      counts: noCounts(),
    },
    generator: {
      startedAt: 0,
      subscribed: new Set(),
      lastSubscribed: new Set(),
      dirty: false,
      left: [],
    },
    publisher: {
      cache: new Map(),
      queue: new Map(),
      workers: Array.from({ length: PUBLISHERS }, () => ({
        call: 0,
        unit: "",
        report: null,
        changed: false,
        requests: [],
      })),
    },
    watchTriggered: false,
    watchFrom: null,
    grpc: config.enableGrpc && !FLEET_FIXES[config.profile].registryIsEtcds ? createGrpc() : null,
    cache: { objects: new Map(), units: new Map(), requirements: new Map() },
  };
}
