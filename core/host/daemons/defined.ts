/** Runs what `defineDaemon` describes as a process of a simulated host. */
import {
  createGenerator,
  type NodeIndex,
  nextBetween,
  nextUint32,
  type Sink,
  unreachable,
} from "../../kernel/index.js";
import type { EtcdReplied } from "../../models/etcd/index.js";
import { armTimer, type DaemonKind, type HostStep } from "../context.js";
import { callEtcd, cancelEtcd, clientGone } from "../etcdlink.js";
import type { DaemonPacket } from "../packet.js";
import type { Daemon } from "../state.js";
import { abandonStores, beginStore, finishStore, storedValue } from "../stores.js";
import type {
  AnyDaemon,
  AnyEffect,
  AnyStimulus,
  DaemonCopy,
  DaemonDefinition,
  DaemonFact,
} from "./define.js";

/** The daemon that gets the messages to a host. */
export interface Receiver {
  readonly node: NodeIndex;
  readonly program: string;
}

/** How a run has set a daemon up. */
export interface DaemonSetup {
  /** The hosts of its copies. Default: none. */
  readonly peers?: readonly string[];
  /** All hosts to which it can send, by name. Default: none. */
  readonly receivers?: ReadonlyMap<string, Receiver>;
}

/** For the bandwidth of links. Measuring each message would cost more than its step. */
const MESSAGE_BYTES = 120;

/** Returns the row of the table of daemons that runs a definition. Each process has a machine of its own. */
export function daemonKindOf(
  given: DaemonDefinition | AnyDaemon,
  { peers = [], receivers = new Map() }: DaemonSetup = {},
): DaemonKind<unknown> {
  // It only ever gets the stimuli that its own effects, or those of its copies, have asked for.
  const definition = given as AnyDaemon;
  const { program, catches = [] } = definition;
  const deliverTo = (step: HostStep, daemon: Daemon, stimulus: AnyStimulus): void => {
    if (daemon.machine === undefined) return;
    // `HostFact` lists the kinds that the host's own code reads. All others only pass through.
    const facts = step.out.facts as Sink<DaemonFact>;
    const effects: AnyEffect[] = [];
    definition.step(daemon.machine.state, stimulus, step.now, { facts, effects });
    for (const effect of effects) perform(step, daemon, effect, receivers);
  };
  return {
    name: program,
    matches: (name) => name === program,
    start(step, daemon, argv) {
      const { unit } = daemon;
      step.out.facts.push({ kind: "host.daemon-started", program, unit });
      const state = definition.create(processOf(step, daemon, argv, [...peers]));
      daemon.machine = { state, timers: new Set() };
      deliverTo(step, daemon, { kind: "start" });
    },
    deliverTo,
    signal(step, signal, daemon) {
      const isCaught = signal !== "SIGKILL" && catches.includes(signal);
      if (isCaught) deliverTo(step, daemon, { kind: "signal", signal });
      return isCaught;
    },
    stop(step, daemon) {
      const { host, out } = step;
      for (const timer of [...(daemon.machine?.timers ?? [])]) {
        perform(step, daemon, { kind: "cancel-timer", timer }, receivers);
      }
      clientGone(step, `daemon:${daemon.pid}`);
      out.facts.push({ kind: "host.daemon-ended", program, unit: daemon.unit });
      // The process may have died before or after the rename that completes a store.
      const pending = host.stores?.pending.filter(({ pid }) => pid === daemon.pid) ?? [];
      if (pending.length > 0)
        abandonStores(step, pending, nextBetween(host.generator, 0, pending.length));
    },
  };
}

function deliver(step: HostStep, daemon: Daemon | undefined, stimulus: AnyStimulus): void {
  if (daemon !== undefined) step.table.byName.get(daemon.name)?.deliverTo?.(step, daemon, stimulus);
}

/** Delivers etcd's reply to the process that `to` names, if it still runs. */
export function deliverReply(step: HostStep, to: string, stimulus: EtcdReplied): void {
  deliver(step, step.host.daemons.get(Number(to.slice("daemon:".length))), stimulus);
}

/** Delivers a timer of the owner `daemon`. Its name is the pid, a slash and the machine's own name for it. */
export function deliverTimer(step: HostStep, name: string): void {
  const slash = name.indexOf("/");
  const daemon = step.host.daemons.get(Number(name.slice(0, slash)));
  const timer = name.slice(slash + 1);
  if (daemon?.machine?.timers.delete(timer) === true)
    deliver(step, daemon, { kind: "timer", timer });
}

/** Delivers a message or a request to the first process of its program, which has the port. Without one, the packet is lost. */
export function deliverPacket(step: HostStep, { program, stimulus }: DaemonPacket): void {
  for (const daemon of step.host.daemons.values()) {
    if (daemon.name !== program) continue;
    deliver(step, daemon, stimulus);
    return;
  }
}

/** Tells the process whose sync has ended that its value is on the disk. */
export function deliverStored(step: HostStep, token: number): void {
  const store = finishStore(step.host, token);
  if (store === undefined) return;
  const value: unknown = JSON.parse(store.json);
  deliver(step, step.host.daemons.get(store.pid), { kind: "stored", value });
}

function processOf(
  { host }: HostStep,
  daemon: Daemon,
  argv: readonly string[],
  peers: readonly string[],
): DaemonCopy {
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
    peers,
    stored: storedValue(host, daemon.name),
  };
}

function perform(
  step: HostStep,
  { name: program, pid, machine }: Daemon,
  effect: AnyEffect,
  receivers: ReadonlyMap<string, Receiver>,
): void {
  switch (effect.kind) {
    case "send": {
      const to = receivers.get(effect.to);
      if (to === undefined) throw new RangeError(`${effect.to} has no daemon`);
      const from = step.host.config.name;
      const stimulus = { kind: "message", from, message: effect.message } as const;
      const packet = { kind: "daemon", program: to.program, stimulus } as const;
      step.out.effects.push({ kind: "send", to: to.node, packet, bytes: MESSAGE_BYTES });
      return;
    }
    case "store":
      beginStore(step, program, pid, effect.value);
      return;
    case "arm-timer": {
      const { timer, delay } = effect;
      machine?.timers.add(timer);
      if (machine !== undefined && step.host.config.reboot?.checkpoint) {
        machine.due ??= new Map();
        machine.due.set(timer, step.now + delay);
      }
      armTimer(step, "daemon", { kind: "arm-timer", timer: `${pid}/${timer}`, delay });
      return;
    }
    case "cancel-timer":
      machine?.timers.delete(effect.timer);
      armTimer(step, "daemon", { kind: "cancel-timer", timer: `${pid}/${effect.timer}` });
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
