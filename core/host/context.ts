import type { Micros, Out } from "../kernel/index.js";
import type { ConfdStimulus } from "../models/balancer/index.js";
import type { DiscoveryStimulus } from "../models/discovery/index.js";
import type { EtcdReplied, EtcdStimulus } from "../models/etcd/index.js";
import type { FlannelStimulus } from "../models/flannel/index.js";
import type { FleetStimulus } from "../models/fleet/index.js";
import type {
  ExecProcess,
  HostAction,
  SystemdReplied,
  SystemdStimulus,
} from "../models/systemd/index.js";
import type { LocksmithStimulus, RebootMethod, UpdateStimulus } from "../models/update/index.js";
import type { EngineStimulus } from "./container-state.js";
import type { HostEffect, HostFact, TimerOwner } from "./events.js";
import type { Daemon, DaemonName, HostState } from "./state.js";

/**
 * A message from one machine of the host to another. Messages are delivered in the order they were
 * sent.
 */
export type Inner =
  | { readonly to: "systemd"; readonly stimulus: SystemdStimulus }
  | { readonly to: "etcd"; readonly stimulus: EtcdStimulus }
  | { readonly to: "fleet"; readonly stimulus: FleetStimulus }
  | { readonly to: "update"; readonly stimulus: UpdateStimulus }
  | { readonly to: "locksmith"; readonly stimulus: LocksmithStimulus }
  | { readonly to: "cloud-init"; readonly stimulus: SystemdReplied }
  | { readonly to: "discovery"; readonly stimulus: DiscoveryStimulus }
  | { readonly to: "container"; readonly stimulus: EngineStimulus }
  | { readonly to: "flannel"; readonly stimulus: FlannelStimulus }
  | { readonly to: "confd"; readonly stimulus: ConfdStimulus }
  /** etcd's reply to a daemon that `defineDaemon` describes. */
  | { readonly to: `daemon:${number}`; readonly stimulus: EtcdReplied }
  /** etcd's reply to an etcdctl process. */
  | { readonly to: "program"; readonly stimulus: EtcdReplied }
  /** A modelled daemon exits by itself: with `code`, or by raising `signal`. */
  | { readonly to: "exit"; readonly pid: number; readonly code: number; readonly signal?: string }
  /** A client of etcd's container exits. */
  | { readonly to: "client"; readonly pid: number; readonly code: number }
  /** A request to shut the host down cleanly and to reboot it. */
  | { readonly to: "reboot"; readonly reason: string; readonly method?: RebootMethod | undefined }
  | { readonly to: "power-off"; readonly reason: string }
  /** A unit's action on the host, such as `FailureAction=reboot`. */
  | { readonly to: "host"; readonly stimulus: HostAction }
  /** A process of this host has ended. */
  | {
      readonly to: "reaper";
      readonly pid: number;
      readonly code: number | null;
      readonly signal: string | null;
    };

/** A row of the table of daemons: how a host runs one modelled program. */
export interface DaemonKind<Stimulus = never> {
  readonly name: DaemonName;
  /** The name under which it gets messages, timers and etcd's replies. */
  readonly address?: string;
  /** The variable of its environment that names its etcd servers. Without it, it uses the host's own etcd. */
  readonly endpoints?: string;
  /** Whether a process is this daemon. `program` is the base name of its executable. */
  matches(program: string, host: HostState, child: ExecProcess): boolean;
  start(step: HostStep, daemon: Daemon, argv: readonly string[]): void;
  /** Delivers what was sent to `address`. The daemon may have ended since. */
  deliver?(step: HostStep, stimulus: Stimulus): void;
  /** Delivers a stimulus to one process, for daemons of which a host may run several. */
  deliverTo?(step: HostStep, daemon: Daemon, stimulus: Stimulus): void;
  /** Returns true if the daemon catches the signal. Otherwise SIGHUP is ignored, and other signals end it. */
  signal?(step: HostStep, signal: string, daemon: Daemon): boolean;
  /** Drops its machine and its pending calls, because its process has ended. */
  stop(step: HostStep, daemon: Daemon): void;
  /** Drops what it keeps in memory, because the host is down. */
  clear?(host: HostState): void;
}

/** The daemons that a host can run. */
export interface DaemonTable {
  readonly kinds: readonly DaemonKind<unknown>[];
  readonly byName: ReadonlyMap<string, DaemonKind<unknown>>;
  readonly byAddress: ReadonlyMap<string, DaemonKind<unknown>>;
}

/** The context of one step of a host. */
export interface HostStep {
  readonly table: DaemonTable;
  readonly host: HostState;
  readonly now: Micros;
  readonly out: Out<HostFact, HostEffect>;
  /** Messages to deliver before this step ends. */
  readonly inbox: Inner[];
  /** Calls made in this step. Those still unanswered at its end get a timer. */
  readonly called: { readonly call: number; readonly timeout: Micros }[];
}

/** A step context that creates its lists on first use, because most steps need neither. */
export class LazyStep implements HostStep {
  readonly table: DaemonTable;
  readonly host: HostState;
  readonly now: Micros;
  readonly out: Out<HostFact, HostEffect>;
  #inbox: HostStep["inbox"] | null = null;
  #called: HostStep["called"] | null = null;

  constructor(table: DaemonTable, host: HostState, now: Micros, out: Out<HostFact, HostEffect>) {
    this.table = table;
    this.host = host;
    this.now = now;
    this.out = out;
  }

  get inbox(): HostStep["inbox"] {
    this.#inbox ??= [];
    return this.#inbox;
  }

  get called(): HostStep["called"] {
    this.#called ??= [];
    return this.#called;
  }

  /** Whether nothing was added to either list. */
  get isAtRest(): boolean {
    return this.#inbox === null && this.#called === null;
  }
}

/** Passes a machine's timer effect to the world, labelled with its owner. */
export function armTimer(
  step: HostStep,
  owner: TimerOwner,
  effect:
    | { readonly kind: "arm-timer"; readonly timer: string; readonly delay: Micros }
    | { readonly kind: "cancel-timer"; readonly timer: string },
): void {
  if (effect.kind === "arm-timer") {
    const { timer, delay } = effect;
    step.out.effects.push({ kind: "arm-timer", owner, timer, delay });
  } else {
    step.out.effects.push({ kind: "cancel-timer", owner, timer: effect.timer });
  }
}

/** Reports the end of a process to systemd, once. */
export function reap(
  step: HostStep,
  pid: number,
  code: number | null,
  signal: string | null,
): void {
  step.host.daemons.delete(pid);
  step.inbox.push({ to: "systemd", stimulus: { kind: "process-exited", pid, code, signal } });
}

/** Ends a daemon with an error. */
export function rejectSettings(
  step: HostStep,
  daemon: Daemon,
  error: string,
  program = daemon.name,
): void {
  reportSettings(step, daemon, error, program);
  step.inbox.push({ to: "exit", pid: daemon.pid, code: 1 });
}

/** Says why a daemon exits. systemd starts it again and again, so an error is reported once. */
export function reportSettings(
  { host, out }: HostStep,
  { unit, name }: Daemon,
  error: string,
  program = name,
): void {
  if (host.rejectedSettings !== error) {
    out.facts.push({ kind: "host.settings-rejected", unit, program, message: error });
    host.rejectedSettings = error;
  }
}

/** Returns the first running daemon with this name. */
export function daemonNamed(step: HostStep, name: DaemonName): Daemon | null {
  for (const daemon of step.host.daemons.values()) {
    if (daemon.name === name) return daemon;
  }
  return null;
}
