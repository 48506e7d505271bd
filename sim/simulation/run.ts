import type { SituationName, Violation } from "../../core/checks/cluster/index.js";
import type { HostState, Packet } from "../../core/host/index.js";
import type { LogRecord, Micros, NodeIndex } from "../../core/kernel/index.js";
import type { TraceEvent } from "../../core/models/raft/index.js";
import type { ServiceStimulus } from "../../core/models/update/index.js";
import type { Action, Fault, FaultPlan, Scenario } from "../scenario/index.js";
import type { SharedActs } from "./program-acts.js";
import type { ThreadSlot } from "./program-thread.js";
import type { Script } from "./script.js";

/** Receives the records of a run, in the order of the log. */
export interface RunObserver {
  /** Called for each fact and checkpoint and the end record. The log of a run consists of these. */
  record(record: LogRecord): void;
  /** True: `record` gets neither facts of hosts nor checkpoints, which makes the run a little faster. */
  readonly skipsHosts?: boolean;
  /** True: `record` does not get the steps of daemons, whose changes take long to find. */
  readonly skipsDaemonSteps?: boolean;
  /** Called for each stimulus. This slows the run down. */
  stimulus?(record: LogRecord): void;
  /** True: records contain the events that led to them, as logs store them. This slows the run down a little. */
  readonly causes?: boolean;
  /** Called for each event that etcd's TLA+ specification of Raft can validate. Logs do not contain them. */
  trace?(node: NodeIndex, event: TraceEvent): void;
  /** @internal Called once for each process of a program that exchanges data with a peer. Logs do not contain that. */
  communicated?(host: string, unit: string): void;
  /** @internal Called for each point of I/O that a process reaches, and again each second while it makes calls. Logs do not contain that. */
  reachedPoint?(host: string, unit: string, point: string): void;
}

/** A run in either world: a `Simulation` of whole hosts, or one of daemons alone. Call `advance` until it returns false, then `finish`. */
export interface Run {
  readonly scenario: Scenario;
  readonly plan: FaultPlan;
  readonly hosts: readonly Pick<HostState, "power">[];
  /** Simulated time, in µs from the start of the run. */
  readonly at: Micros;
  /** Time of the next event. */
  readonly nextAt: Micros;
  /** The end of the run: that of its scenario, unless it goes on for the `within` of a property. */
  readonly endsAt: Micros;
  /** Number of stimuli delivered so far. */
  readonly events: number;
  /** Whether the run has ended early. */
  readonly isStopped: boolean;
  /** @internal */
  readonly scenarioEndsAt: Micros;
  /** @internal Null unless the scenario has one. */
  readonly script: Script | null;
  /** @internal No event after this time can matter. */
  readonly latestEnd: Micros;
  /** @internal Grows whenever the state of a plugin's daemon may have changed. */
  readonly daemonSteps: number;
  /** @internal For each daemon of a plugin that has taken a step: whether any copy has changed its state, or has said or sent anything. */
  readonly daemonWork: ReadonlyMap<string, boolean>;
  /** Runs until `until`, at most to the end. Returns whether the run continues after that. */
  advance(until: Micros): boolean;
  /** Stops the run before its next event. */
  stop(): void;
  /** Ends the run, and writes the end record. */
  finish(hashed?: boolean): RunSummary;
  /** Goes on with other random numbers. Its faults stay the same. */
  reseed(seed: number): void;
  /** Returns the name of a node, as in logs. */
  name(node: NodeIndex): string;
  /** @internal Lets the run last at least until this time. */
  prolong(until: Micros): void;
  /** @internal The states of the processes of a daemon, without those on paused hosts. */
  statesOf(program: string): unknown[];
}

/** Options of a `Simulation`. */
export interface SimulationOptions {
  readonly scenario: Scenario;
  readonly seed: number;
  readonly plan: FaultPlan;
  readonly observer?: RunObserver;
  /** Called with each reply to a packet of `intervene`, synchronously within the step. */
  readonly outside?: (from: NodeIndex, packet: Packet) => void;
  /** @internal `here`: the caller runs the scenario's programs, and passes what they do to `act`. */
  readonly hasPrograms?: "here";
  /** @internal As `Simulation.prolong`. It repeats a run that has gone on for a property, and needs no properties for that. */
  readonly lastsUntil?: Micros | undefined;
  /** Only `orrery run` has these. */
  readonly acts?: SharedActs | undefined;
  /** @internal Where the programs of a run that overlaps with others have their thread. */
  readonly slot?: ThreadSlot | undefined;
}

/**
 * An external input to a run, such as a request of a real client. The log contains it: a run with the same
 * interventions at the same times is the same run.
 */
export type Intervention =
  /**
   * A packet of an external client to a host, the discovery service or the update service. No link delays or
   * loses it. A host without power does not receive it.
   */
  | { readonly kind: "packet"; readonly host: NodeIndex; readonly packet: Packet }
  /** A fault that is not in the plan. Its ID must be unique. */
  | { readonly kind: "fault"; readonly fault: Fault }
  /** Ends a fault early. */
  | { readonly kind: "end-fault"; readonly id: number }
  /** An operator's action. */
  | { readonly kind: "action"; readonly action: Action }
  /** An operator's order to the update service. Its times are those of the service's clock. */
  | { readonly kind: "update"; readonly stimulus: ServiceStimulus }
  /** Records what happened outside, such as a claim of a real process. It changes no host. */
  | { readonly kind: "fact"; readonly host: string; readonly fact: string; readonly data: unknown };

/** The result of a run. */
export interface RunSummary {
  readonly verdict: "held" | "violated" | "stopped";
  /** Number of delivered stimuli. */
  readonly events: number;
  /** Simulated time at the end, in µs. */
  readonly at: Micros;
  /** Hash of the final state, which is equal for equal runs; "" if it was not requested. */
  readonly hash: string;
  readonly violations: readonly Violation[];
  readonly failedExpectations: number;
  /** Situations that the run reached, sorted. */
  readonly reached: readonly SituationName[];
}

/**
 * Reads an intervention from a log. Returns null if it is malformed. Packets and actions are not checked
 * further, because the log's checksums show that Orrery wrote them.
 */
export function interventionFromJson(
  json: unknown,
  { hosts, discovery, update }: Scenario,
): Intervention | null {
  if (!isIntervention(json)) return null;
  if (json.kind !== "packet") return json;
  const { host, packet } = json;
  const isThere = hosts[host] !== undefined || host === discovery?.node || host === update?.node;
  return isThere && typeof packet?.kind === "string" ? json : null;
}

function isIntervention(json: unknown): json is Intervention {
  if (json === null || typeof json !== "object" || !("kind" in json)) return false;
  switch (json.kind) {
    case "packet":
      return "host" in json && typeof json.host === "number" && "packet" in json;
    case "fault":
      return "fault" in json;
    case "end-fault":
      return "id" in json && typeof json.id === "number";
    case "action":
      return "action" in json;
    case "update":
      return "stimulus" in json;
    case "fact":
      return ["host", "fact"].every((name) => typeof Reflect.get(json, name) === "string");
    default:
      return false;
  }
}
