import type { StepRecords } from "../../core/checks/guard/index.js";
import type { HostFact, HostState, HostStimulus, Packet } from "../../core/host/index.js";
import type { LogRecord, Micros, NodeIndex } from "../../core/kernel/index.js";
import type { TraceEvent } from "../../core/models/raft/index.js";
import type { Abridged } from "./abridged.js";
import { Causes } from "./causes.js";
import { checkpointOf } from "./checkpoint.js";
import { Opening } from "./opening.js";
import type { Intervention, RunObserver, RunSummary } from "./run.js";

/** Numbers the records of a run and passes them to its observer. */
export class Journal {
  /** How much the observer wants to know of the steps of daemons. */
  readonly daemonStepRecords: StepRecords;
  /** Number of those steps so far. */
  daemonSteps = 0;

  #observer: RunObserver | undefined;
  /** Whether nobody reads facts of hosts and checkpoints. They still get their numbers. */
  readonly #skipsHosts: boolean;
  readonly #causes: Causes | null;
  readonly #abridged: Abridged | null;
  #seq = 0;
  #action = -1;
  /** Present during a warm-up, whose events are neither numbered nor recorded. */
  #opening: Opening | null = null;

  constructor(observer: RunObserver | undefined, abridged: Abridged | null = null) {
    this.#abridged = abridged;
    this.#observer = observer;
    this.#skipsHosts = observer === undefined || observer.skipsHosts === true;
    this.daemonStepRecords = this.#skipsHosts || observer?.skipsDaemonSteps ? "counted" : "whole";
    this.#causes = observer?.causes === true ? new Causes() : null;
  }

  /**
   * The operator's action, the fault or the request from outside that is carried out now: `seq` of its
   * record, or -1. It causes what is begun meanwhile without another cause.
   */
  get action(): number {
    return this.#action;
  }

  /** Hides all events until `open`. */
  hide(): void {
    this.#opening = new Opening();
  }

  /** Ends a warm-up, and records those of its facts that still hold. */
  open(): void {
    const facts = this.#opening?.facts ?? [];
    this.#opening = null;
    for (const { host, kind, data } of facts) this.fact(0, host, kind, data, null);
  }

  /** Passes all further records to another observer. */
  redirect(observer: RunObserver): void {
    this.#observer = observer;
  }

  /** Ends the current action, since the simulation takes its next event. */
  endAction(): void {
    this.#action = -1;
  }

  /** Whether anybody reads stimuli. */
  get wantsStimuli(): boolean {
    return this.#causes !== null || this.#observer?.stimulus !== undefined;
  }

  /** Numbers an event that nobody reads. */
  skip(): number {
    return this.#seq++;
  }

  /** Numbers a packet. Its stimulus is created only if somebody wants it. */
  packet(at: Micros, host: string, from: NodeIndex, packet: Packet, given: number): number {
    if (this.#opening !== null) return -1;
    if (!this.wantsStimuli) return this.#seq++;
    return this.stimulus(at, host, { kind: "packet", from, packet }, given);
  }

  /** Numbers a stimulus, observed or not. `given` is the `seq` of its cause, or negative. */
  stimulus(at: Micros, host: string, stimulus: HostStimulus, given: number): number {
    if (this.#opening !== null) return -1;
    const seq = this.#seq++;
    const cause = given < 0 ? this.#action : given;
    this.#causes?.addStimulus(seq, at, host, stimulus, cause);
    // Creating the record costs more than the step of an idle host, so that is left out if nobody wants it.
    if (this.#observer?.stimulus !== undefined) {
      this.#observer.stimulus({
        seq,
        at,
        host,
        type: "stimulus",
        kind: stimulus.kind,
        data: stimulus,
        cause: cause < 0 ? null : cause,
      });
    }
    return seq;
  }

  /** Records an intervention. */
  outside(at: Micros, host: string, what: Intervention): number {
    const seq = this.#seq++;
    const kind = `outside.${what.kind}`;
    this.#record({ seq, at, host, type: "stimulus", kind, data: what, cause: null });
    this.#action = seq;
    return seq;
  }

  /** Records a fact of a host, a service or the simulated world. */
  fact(at: Micros, host: string, kind: string, data: unknown, cause: number | null): number {
    if (this.#opening !== null) {
      this.#opening.add(host, kind, data);
      return -1;
    }
    const seq = this.#seq++;
    this.#record({ seq, at, host, type: "fact", kind, data, cause });
    if (ACTIONS.has(kind)) this.#action = seq;
    return seq;
  }

  /** The same for a fact of a host. */
  hostFact(at: Micros, host: string, fact: HostFact, cause: number | null): number {
    if (this.#opening === null && (this.#skipsHosts || this.#abridged?.omits(host, fact)))
      return this.#seq++;
    const { kind, ...data } = fact;
    return this.fact(at, host, kind, data, cause);
  }

  /** Numbers a step of a daemon, and records it if the observer wants it. */
  daemonStep(at: Micros, host: string, fact: HostFact, cause: number): void {
    this.daemonSteps++;
    if (this.daemonStepRecords === "whole") this.hostFact(at, host, fact, cause);
    else if (this.#opening === null) this.#seq++;
  }

  /** Records the state of all hosts in short. */
  checkpoint(at: Micros, hosts: readonly HostState[]): void {
    if (this.#skipsHosts) {
      this.#seq++;
      return;
    }
    const recorded = this.#abridged?.changed(hosts) ?? hosts;
    this.#global("checkpoint", at, { hosts: recorded.map((host) => checkpointOf(host)) });
  }

  /** Records how the run ended. */
  end({ verdict, events, at, hash, violations, failedExpectations: failed }: RunSummary): void {
    const data = { verdict, events, hash, violations: violations.length, failed };
    this.#global("end", at, data);
  }

  /** Passes on an event for Raft's TLA+ specification. Logs do not contain it. */
  trace(node: number, event: TraceEvent): void {
    this.#observer?.trace?.(node, event);
  }

  #record(record: LogRecord): void {
    if (this.#observer === undefined) return;
    const causes = record.cause === null ? undefined : this.#causes?.take(record.cause);
    this.#observer.record(causes === undefined ? record : { ...record, causes });
    this.#causes?.addRecord(record);
  }

  /** Writes a record that belongs to no host. */
  #global(type: "checkpoint" | "end", at: Micros, data: unknown): void {
    const seq = this.#seq++;
    this.#observer?.record({ seq, at, host: "", type, kind: type, data, cause: null });
  }
}

/** Facts that begin an action of the operator, or the beginning or end of a fault. */
const ACTIONS: ReadonlySet<string> = new Set(["operator.action", "fault.begin", "fault.end"]);
