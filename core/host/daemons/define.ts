/** What users write: a daemon as a pure reducer. `defined.ts` runs it on a simulated host, and `runDaemon` as a real process. */
import type { Micros, Out, TimerEffect, TimerFired } from "../../kernel/index.js";
import type { EtcdCall, EtcdCancel, EtcdReplied } from "../../models/etcd/index.js";

/** What a daemon knows when its process starts. */
export interface DaemonProcess {
  /** Name of its host. */
  readonly host: string;
  readonly machineId: string;
  /** Private IPv4 address of its host. */
  readonly address: string;
  /** The OS version that runs. */
  readonly version: string;
  /** Counts the host's boots from 1. */
  readonly boot: number;
  readonly unit: string;
  /** The command of `ExecStart=`, with the program. */
  readonly argv: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
  /** For `kernel.createGenerator`. It differs between processes, hosts and runs. */
  readonly seed: number;
}

/** What a daemon with messages or durable state knows in addition. */
export interface DaemonCopy<Stored = unknown> extends DaemonProcess {
  /** The names of the hosts of all copies, this one included. All copies get the same list. */
  readonly peers: readonly string[];
  /** The last value of an effect `store` that has reached this host's disk; undefined if there is none. */
  readonly stored: Stored | undefined;
}

/** `Member`, unless the daemon has not declared the type that it carries. So a daemon's `switch` needs no case for what it never gets. */
type IfDeclared<Carried, Member> = [Carried] extends [never] ? never : Member;

/** What a host delivers to a daemon. `signal` comes only for the signals that it `catches`. */
export type DaemonStimulus<Message = never, Stored = never, Request = never> =
  | { readonly kind: "start" }
  | { readonly kind: "signal"; readonly signal: string }
  | TimerFired
  | EtcdReplied
  /** From the copy on the host `from`. */
  | IfDeclared<
      Message,
      { readonly kind: "message"; readonly from: string; readonly message: Message }
    >
  /** The value of an effect `store` is on the disk. These come in the order of the effects. */
  | IfDeclared<Stored, { readonly kind: "stored"; readonly value: Stored }>
  /** From a test, or from the program that has called `runDaemon`. */
  | IfDeclared<Request, { readonly kind: "request"; readonly request: Request }>;

/** What a daemon can ask of its host. */
export type DaemonEffect<Message = never, Stored = never> =
  | TimerEffect
  /** A request to etcd's v2 API, through the host's own member or proxy. Without `timeout` it waits for ever. */
  | (Omit<EtcdCall, "timeout"> & Partial<Pick<EtcdCall, "timeout">>)
  | EtcdCancel
  /** `sd_notify("READY=1")`, for units with Type=notify. */
  | { readonly kind: "ready" }
  | { readonly kind: "exit"; readonly code: number }
  /** `systemctl reboot`. */
  | { readonly kind: "reboot"; readonly reason: string }
  /** A datagram to the daemon on a host, such as one of `peers`. It may be lost, arrive twice, or overtake another. */
  | IfDeclared<Message, { readonly kind: "send"; readonly to: string; readonly message: Message }>
  /** Replaces the durable value. If the process ends before the stimulus `stored`, the next one may get an earlier value. */
  | IfDeclared<Stored, { readonly kind: "store"; readonly value: Stored }>;

/** What happened in a daemon: a kind such as `kured.locked`, and fields with plain data. */
export interface DaemonFact {
  readonly kind: string;
  readonly [field: string]: unknown;
}

/**
 * A machine that runs as a process of a unit. Its state is lost when the process ends.
 *
 * @typeParam Message - what its copies send each other
 * @typeParam Stored - what it keeps on the disk
 * @typeParam Request - what a test, or its own real program, asks of it
 */
export interface DaemonDefinition<
  State = unknown,
  Message = never,
  Stored = never,
  Request = never,
> {
  /** Base name of the executable in `ExecStart=`. */
  readonly program: string;
  /** Signals that it receives as stimuli. SIGKILL cannot be caught. Default: none, so SIGTERM ends it. */
  readonly catches?: readonly string[];
  /** The state before the stimulus `start`. */
  create(
    process: [Message | Stored | Request] extends [never] ? DaemonProcess : DaemonCopy<Stored>,
  ): State;
  /**
   * Changes the state in place, and pushes facts and effects. It must depend on nothing but its arguments.
   *
   * @param now - the host's wall clock, in µs since 1970. It can jump in both directions, which timers never do
   */
  step(
    state: State,
    stimulus: DaemonStimulus<Message, Stored, Request>,
    now: Micros,
    out: Out<DaemonFact, DaemonEffect<Message, Stored>>,
  ): void;
}

/** A daemon as those see it who run it, and who do not know its types. */
export type AnyDaemon = DaemonDefinition<unknown, unknown, unknown, unknown>;
export type AnyStimulus = DaemonStimulus<unknown, unknown, unknown>;
export type AnyEffect = DaemonEffect<unknown, unknown>;

/** Defines a daemon, with the types of its state, its messages, its durable value and its requests. docs/guides/reducer.md has an example. */
export function defineDaemon<State, Message = never, Stored = never, Request = never>(
  definition: DaemonDefinition<State, Message, Stored, Request>,
): DaemonDefinition<State, Message, Stored, Request> {
  return definition;
}
