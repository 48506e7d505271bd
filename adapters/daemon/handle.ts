import type { Observable } from "rxjs";
import type { DaemonFact } from "../../core/host/index.js";

/** What a process of a daemon has done so far. */
export interface DaemonCounts {
  /** Stimuli that its `step` has got. */
  readonly steps: number;
  /** Messages that the operating system has taken, which may still be lost. */
  readonly sent: number;
  /** Messages that it has refused, whose receiver's name has no address, or that found their receiver's queue full. */
  readonly unsent: number;
  readonly received: number;
  /** Values that have reached the disk. */
  readonly stored: number;
  /** Datagrams that the daemon never got, by reason. */
  readonly dropped: {
    readonly noPeer: number;
    readonly noMessage: number;
    readonly otherProgram: number;
    readonly notPlain: number;
    /** The socket's buffer was full. Only Linux has this count, which may be a second old. */
    readonly overflow: number;
  };
}

export type DropReason = keyof DaemonCounts["dropped"];

/** Why a daemon has ended in order. */
export type DaemonEnding =
  | { readonly kind: "stopped" }
  | { readonly kind: "signal"; readonly signal: string }
  | { readonly kind: "exit"; readonly code: number }
  | { readonly kind: "reboot"; readonly reason: string };

/** A daemon that runs in this process. */
export interface RunningDaemon<State = unknown, Request = never> {
  /**
   * The facts that its `step` pushes, each after the log has it. A subscriber that comes right after `await runDaemon(…)` also
   * gets those of the start. It completes when the daemon ends.
   */
  readonly facts: Observable<DaemonFact>;
  /** The same for the facts as the log has them, such as `host.daemon-stepped` and `host.daemon-dropped`. */
  readonly logged: Observable<DaemonFact>;
  /** A copy of its current state. */
  readonly state: State;
  readonly counts: DaemonCounts;
  /** The path of its log. */
  readonly log: string;
  /** True after the effect `ready`; false if the daemon ends without it. */
  readonly ready: Promise<boolean>;
  /**
   * Resolves when it has ended, and has freed its port and its folder. It rejects with a DaemonError if `step` throws, the disk
   * fails, or etcd has no v2 API. Unless you catch that, Node prints it and exits with 1.
   */
  readonly ended: Promise<DaemonEnding>;
  /**
   * Delivers the stimulus `request`.
   *
   * @throws TypeError unless the value is JSON, and DaemonError if the daemon has ended
   */
  request(request: Request): void;
  /** Ends the daemon without a stimulus, and waits for the stores and messages under way. It never rejects. */
  stop(): Promise<void>;
}
