import type { InvariantMonitor } from "../../core/checks/cluster/index.js";
import type { CertificateFlaw, HostState, HostStimulus, Packet } from "../../core/host/index.js";
import type { Bytes, Micros, NodeIndex } from "../../core/kernel/index.js";
import type { PolicyChange } from "./policy/rollout-policy.js";
import type { ServiceSpec } from "./schema/servers.js";
import type { Safeguards } from "./spec/catalogue.js";
import type { HostSpec } from "./spec/host.js";
import type { Span } from "./values/span.js";

/** The parts of a `Scenario` that faults and actions read. They cannot import it, because it contains them. */
export interface Setup {
  readonly duration: Micros;
  readonly hosts: readonly HostSpec[];
  readonly etcd: { readonly election: Micros };
  readonly fleet: { readonly enableGrpc: boolean };
  readonly safeguards: Safeguards;
  readonly units: readonly { readonly name: string; readonly text: string }[];
  readonly discovery: { readonly node: NodeIndex } | null;
  readonly update: { readonly node: NodeIndex } | null;
  readonly containers?: { readonly node: NodeIndex } | undefined;
  readonly clients: readonly { readonly node: NodeIndex }[];
  readonly workload?: { readonly host: string } | undefined;
  readonly procfile?: { readonly services?: readonly ServiceSpec[] | undefined } | undefined;
}

/** A run, as faults and actions see it. The simulator's `World` extends it. */
export interface Stage {
  readonly scenario: Setup;
  /** Simulated time, in µs from the start of the run. */
  readonly at: Micros;
  readonly hosts: readonly HostState[];
  readonly network: {
    disturb(from: NodeIndex, to: NodeIndex, disturbance: LinkDisturbance): void;
    calm(from: NodeIndex, to: NodeIndex, disturbance: LinkDisturbance): void;
  };
  readonly connections: {
    readonly certificates: {
      /** Gives the member of a host a bad certificate for its peers. Returns the function that renews it. */
      spoil(host: NodeIndex, problem: CertificateFlaw): () => void;
    };
    /** Resets the connections of a host to etcd's members, and those to its own member. */
    reset(host: NodeIndex): void;
    /** Lets the open connections of a host's programs go silent for ever. Null in a run without programs. */
    readonly forgetPrograms: ((host: NodeIndex) => void) | null;
    /** Lets users' programs send at once what waits for a retransmission on a link. Null in a run without programs. */
    readonly resendPrograms: ((from: NodeIndex, to: NodeIndex) => void) | null;
    /** Lets `interceptor` decide on the requests of users' programs from and to a host. Returns the function that ends this. */
    intercept(host: NodeIndex, interceptor: Interceptor): () => void;
  };
  readonly disks: {
    /** Adds `delay()` to each sync of a host. Returns the function that ends this. */
    slow(node: NodeIndex, delay: () => Micros): () => void;
  };
  readonly clocks: readonly {
    step(at: Micros, by: Micros): void;
    addDrift(at: Micros, ppm: number): void;
  }[];
  readonly activity: {
    /** Calls `listener` with each `Activity` of users' programs. Returns the function that ends this. */
    listen(listener: (activity: Activity) => void): () => void;
  };
  /** Begins a fault that the plan does not list, and records it like any other. Returns the function that ends it. */
  makeFault(fault: MadeFault, longest: Micros): () => void;
  readonly invariants: InvariantMonitor;
  readonly services: ServicePort;
  readonly operator: OperatorPort;
  /** Null if the scenario has no containers. */
  readonly registry: { setUp(up: boolean): void } | null;
  /** Number of nodes: hosts, services, clients and the operator. */
  readonly nodeCount: number;
  /** Returns the name of a node, as in logs. */
  name(node: NodeIndex): string;
  /** Runs `task` at a simulated time. */
  schedule(at: Micros, task: () => void): void;
  /** Sends a packet. `cause` is the `seq` of the record that caused it, or -1. */
  send(from: NodeIndex, to: NodeIndex, packet: Packet, bytes: Bytes, cause: number): void;
  /** Delivers a stimulus to a host after `delay`, unless the host loses power first. */
  answer(node: NodeIndex, delay: Micros, stimulus: HostStimulus, cause: number): void;
  /** Runs `task` after `delay`, unless the host loses power first. */
  whileAlive(node: NodeIndex, delay: Micros, task: () => void): void;
  /** Delivers a stimulus immediately, also to a host without power. A paused host receives it when it resumes. */
  deliver(node: NodeIndex, stimulus: HostStimulus, cause: number): void;
  /** Records a fact of the simulator, a service or a client. Returns its `seq`. */
  record(host: string, kind: string, data: unknown, cause: number | null): number;
  /** Calls `listener` with each fact of `record`. Returns the function that ends this. */
  listen(listener: (host: string, kind: string, data: unknown) => void): () => void;
  powerOn(node: NodeIndex): void;
  powerOff(node: NodeIndex, loseUnsyncedPpm: number | undefined, diskLost: boolean): void;
  /** Removes a host for good, with its data. */
  terminate(node: NodeIndex): void;
  /** Cuts the power of a host until `endOutage`. Outages may overlap. */
  beginOutage(node: NodeIndex, loseUnsyncedPpm: number | undefined, diskLost: boolean): void;
  /** Ends an outage. The host boots if it is switched on and no other outage affects it. */
  endOutage(node: NodeIndex): void;
  pause(node: NodeIndex): void;
  resume(node: NodeIndex): void;
  isPaused(node: NodeIndex): boolean;
  /** Cuts (`by` 1) or restores (`by` -1) the links from one set of nodes to another. */
  cut(from: readonly NodeIndex[], to: readonly NodeIndex[], oneWay: boolean, by: 1 | -1): void;
}

/** The part of a `Stage` that also the world of daemons alone has. */
export interface BareStage
  extends Pick<
    Stage,
    | "at"
    | "network"
    | "disks"
    | "clocks"
    | "name"
    | "schedule"
    | "whileAlive"
    | "deliver"
    | "record"
    | "beginOutage"
    | "endOutage"
    | "pause"
    | "resume"
    | "cut"
  > {
  readonly connections: Pick<Stage["connections"], "resendPrograms">;
}

/** What a program does beside its facts. Logs do not have it. */
export type Activity = { readonly node: NodeIndex; readonly unit: string } & (
  | { readonly kind: "message"; readonly to: NodeIndex; readonly bytes: number }
  /** A sync begins. */
  | { readonly kind: "sync" }
  /** The fault `damage-file` has changed a file that the unit has written. */
  | { readonly kind: "damage" }
);

/** The ordinary faults that another fault can make. `Fault` has the same fields, but it is defined by the faults themselves. */
export type MadeFault =
  | {
      readonly kind: "partition";
      readonly from: readonly NodeIndex[];
      readonly to: readonly NodeIndex[];
      readonly oneWay: boolean;
      readonly hold?: true;
    }
  | {
      readonly kind: "link";
      readonly from: readonly NodeIndex[];
      readonly to: readonly NodeIndex[];
      readonly oneWay: boolean;
      readonly lossPpm: number;
      readonly duplicatePpm: number;
      readonly delay: Span;
    }
  | { readonly kind: "pause" | "reset-connections"; readonly host: NodeIndex }
  | { readonly kind: "kill-process" | "stop-unit"; readonly host: NodeIndex; readonly unit: string }
  | {
      readonly kind: "crash";
      readonly host: NodeIndex;
      readonly loseUnsyncedPpm: number;
      readonly loseDisk: false;
    }
  | { readonly kind: "slow-disk"; readonly host: NodeIndex; readonly delay: Span };

/** Operations on the services, for operators and faults. */
export interface ServicePort {
  publish(channel: string, version: string): void;
  setPolicy(change: PolicyChange, group?: string): void;
  /** Keeps an update group on a release; with null, it follows its channel again. */
  pin(version: string | null, group?: string): void;
  /** Lets a channel never offer a release. */
  skip(channel: string, version: string): void;
  /** Stops the updates of the group to which the service has assigned a machine. */
  haltGroupOf(machineId: string): void;
  setUp(service: "update" | "discovery", up: boolean): void;
}

/** What faults let an operator do. */
export interface OperatorPort {
  /** Compacts etcd's history up to the present revision. */
  compact(): void;
  /** Removes the host's member from its cluster, deletes the host's data, and leaves the host off. */
  removeMember(host: NodeIndex): void;
  /** Adds the host as a new member once the old one is removed, and switches it on. */
  addMemberAgain(host: NodeIndex, learner: boolean): void;
}

/** A disturbance of links during a fault. Delays and probabilities of several disturbances add up. */
export interface LinkDisturbance {
  /** Range from which the added latency of each packet is drawn. */
  readonly delayLow: Micros;
  readonly delayHigh: Micros;
  readonly lossPpm: number;
  readonly duplicatePpm: number;
  /** Whether packets stay in order, so that a late one delays all later ones. */
  readonly ordered: boolean;
}

/** A moment in a request of a user's program, at which a fault can strike. */
export interface Traffic {
  /**
   * `request`: the client is about to send it. `reply`: the server has handled it, and is about to send the reply.
   * `watching`: the client has just learned that its watch is created.
   */
  readonly phase: "request" | "reply" | "watching";
  /** `Put`, `Txn`, `Watch` and so on for gRPC, `POST /pay` for HTTP, the shape of a statement, the tag of a message, or `data`. */
  readonly method: string;
  /** Whether it may change something. In the phase `reply` of gRPC: whether it did. */
  readonly isWrite: boolean;
  readonly client: NodeIndex;
  readonly server: NodeIndex;
}

/** Decides whether the connection goes on, is reset, or is silent for a time. */
export type Interceptor = (traffic: Traffic) => "pass" | "reset" | Micros;
