import {
  createGenerator,
  type Machine,
  nextUint32,
  type TimerEffect,
  type TimerFired,
  unreachable,
} from "../../kernel/index.js";
import type { EtcdCall, EtcdCancel, EtcdReplied } from "../../models/etcd/index.js";
import { armTimer, type DaemonKind, type HostStep } from "../context.js";
import { callEtcd, cancelEtcd, clientGone } from "../etcdlink.js";
import type { HostFact } from "../events.js";
import type { Daemon } from "../state.js";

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

/** What a host delivers to a daemon. `signal` comes only for the signals that it `catches`. */
export type DaemonStimulus =
  | { readonly kind: "start" }
  | { readonly kind: "signal"; readonly signal: string }
  | TimerFired
  | EtcdReplied;

/** What a daemon can ask of its host. */
export type DaemonEffect =
  | TimerEffect
  /** A request to etcd's v2 API, through the host's own member or proxy. Without `timeout` it waits for ever. */
  | (Omit<EtcdCall, "timeout"> & Partial<Pick<EtcdCall, "timeout">>)
  | EtcdCancel
  /** `sd_notify("READY=1")`, for units with Type=notify. */
  | { readonly kind: "ready" }
  | { readonly kind: "exit"; readonly code: number }
  /** `systemctl reboot`. */
  | { readonly kind: "reboot"; readonly reason: string };

/** What happened in a daemon: a kind such as `kured.locked`, and fields with plain data. */
export interface DaemonFact {
  readonly kind: string;
  readonly [field: string]: unknown;
}

/** A machine that runs as a process of a unit. Its state is lost when the process ends. */
export interface DaemonDefinition<State = unknown>
  extends Omit<Machine<DaemonProcess, State, DaemonStimulus, DaemonFact, DaemonEffect>, "name"> {
  /** Base name of the executable in `ExecStart=`. */
  readonly program: string;
  /** Signals that it receives as stimuli. SIGKILL cannot be caught. Default: none, so SIGTERM ends it. */
  readonly catches?: readonly string[];
}

/** Defines a daemon, with the type of its state. docs/guides/plugins.md has an example. */
export function defineDaemon<State>(definition: DaemonDefinition<State>): DaemonDefinition<State> {
  return definition;
}

/** Returns the row of the table of daemons that runs a definition. Each process has a machine of its own. */
export function daemonKindOf(definition: DaemonDefinition): DaemonKind<unknown> {
  const { program: name, catches = [] } = definition;
  const deliverTo = (step: HostStep, daemon: Daemon, stimulus: DaemonStimulus): void => {
    if (daemon.machine === undefined) return;
    const facts: DaemonFact[] = [];
    const effects: DaemonEffect[] = [];
    definition.step(daemon.machine.state, stimulus, step.now, { facts, effects });
    // `HostFact` lists the kinds that the host's own code reads. All others only pass through.
    for (const fact of facts) step.out.facts.push(fact as unknown as HostFact);
    for (const effect of effects) perform(step, daemon, effect);
  };
  return {
    name,
    matches: (program) => program === name,
    start(step, daemon, argv) {
      daemon.machine = {
        state: definition.create(processOf(step, daemon, argv)),
        timers: new Set(),
      };
      deliverTo(step, daemon, { kind: "start" });
    },
    deliverTo,
    signal(step, signal, daemon) {
      const isCaught = signal !== "SIGKILL" && catches.includes(signal);
      if (isCaught) deliverTo(step, daemon, { kind: "signal", signal });
      return isCaught;
    },
    stop(step, daemon) {
      for (const timer of [...(daemon.machine?.timers ?? [])]) {
        perform(step, daemon, { kind: "cancel-timer", timer });
      }
      clientGone(step, `daemon:${daemon.pid}`);
    },
  };
}

/** Delivers etcd's reply to the process that `to` names, if it still runs. */
export function deliverReply(step: HostStep, to: string, stimulus: EtcdReplied): void {
  const daemon = step.host.daemons.get(Number(to.slice("daemon:".length)));
  if (daemon !== undefined) step.table.byName.get(daemon.name)?.deliverTo?.(step, daemon, stimulus);
}

/** Delivers a timer of the owner `daemon`. Its name is the pid, a slash and the machine's own name for it. */
export function deliverTimer(step: HostStep, name: string): void {
  const slash = name.indexOf("/");
  const daemon = step.host.daemons.get(Number(name.slice(0, slash)));
  const timer = name.slice(slash + 1);
  if (daemon?.machine?.timers.delete(timer) !== true) return;
  step.table.byName.get(daemon.name)?.deliverTo?.(step, daemon, { kind: "timer", timer });
}

function processOf({ host }: HostStep, daemon: Daemon, argv: readonly string[]): DaemonProcess {
  const { config, running, boots } = host;
  const stream = `daemon ${config.index} ${boots} ${daemon.pid}`;
  return {
    host: config.name,
    machineId: config.machineId,
    address: config.address,
    version: running === null ? "" : (host.slots[running].version ?? ""),
    boot: boots,
    unit: daemon.unit,
    argv: [...argv],
    environment: { ...daemon.environment },
    seed: nextUint32(createGenerator(config.seed, stream)),
  };
}

function perform(step: HostStep, { pid, machine }: Daemon, effect: DaemonEffect): void {
  switch (effect.kind) {
    case "arm-timer":
    case "cancel-timer":
      if (effect.kind === "arm-timer") machine?.timers.add(effect.timer);
      else machine?.timers.delete(effect.timer);
      if (
        effect.kind === "arm-timer" &&
        machine !== undefined &&
        step.host.config.reboot?.checkpoint
      ) {
        machine.due ??= new Map();
        machine.due.set(effect.timer, step.now + effect.delay);
      }
      armTimer(step, "daemon", { ...effect, timer: `${pid}/${effect.timer}` });
      return;
    case "etcd-call":
      callEtcd(step, `daemon:${pid}`, { ...effect, timeout: effect.timeout ?? null });
      return;
    case "etcd-cancel":
      cancelEtcd(step, `daemon:${pid}`, effect);
      return;
    case "ready":
      step.inbox.push({ to: "systemd", stimulus: { kind: "process-ready", pid } });
      return;
    case "exit":
      step.inbox.push({ to: "exit", pid, code: effect.code });
      return;
    case "reboot":
      step.inbox.push({ to: "reboot", reason: effect.reason });
      return;
    default:
      unreachable(effect);
  }
}
