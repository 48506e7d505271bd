import type { InvariantMonitor } from "../../core/checks/cluster/index.js";
import type { HostFact, Packet } from "../../core/host/index.js";
import { type NodeIndex, unreachable } from "../../core/kernel/index.js";
import type { Operator } from "../actors/index.js";
import type { Services, World } from "../world/index.js";
import type { Dispatcher } from "./dispatcher.js";
import type { FaultSchedule } from "./fault-schedule.js";
import type { Journal } from "./journal.js";
import type { RunMonitor } from "./monitor.js";
import { OutsideRequests } from "./outside-requests.js";
import type { ProgramAct } from "./program-protocol.js";
import type { Intervention, SimulationOptions } from "./run.js";

/** Sender of packets from external clients, which have no node. */
export const OUTSIDE: NodeIndex = -1;

interface Parts {
  readonly world: World & {
    readonly operator: Operator;
    readonly services: Services;
    readonly invariants: InvariantMonitor;
  };
  readonly journal: Journal;
  readonly dispatcher: Dispatcher;
  readonly schedule: FaultSchedule;
  readonly monitor: RunMonitor;
  readonly observer: SimulationOptions["observer"];
  readonly reply: SimulationOptions["outside"];
}

/**
 * Lets real clients, operators and users' programs act on a run. An intervention is logged before it has any effect, because the seed
 * cannot repeat it. The acts of programs follow from the seed, so the log has only their facts.
 */
export class Outside {
  readonly #parts: Parts;
  /** Null until the first packet of an intervention. */
  #requests: OutsideRequests | null = null;

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  intervene(what: Intervention): void {
    const { world, journal, dispatcher, schedule } = this.#parts;
    const host = what.kind === "packet" ? world.name(what.host) : "";
    const seq = journal.outside(world.at, host, what);
    switch (what.kind) {
      case "packet": {
        const { packet } = what;
        this.#requests ??= new OutsideRequests(world);
        if (world.hosts[what.host]?.power === "up") this.#requests.sent(what.host, packet, seq);
        dispatcher.handPacket(what.host, OUTSIDE, packet, seq);
        return;
      }
      case "fault":
        schedule.add(what.fault);
        return;
      case "end-fault":
        schedule.end(what.id);
        return;
      case "action":
        world.operator.perform(what.action);
        return;
      case "update":
        world.services.order(what.stimulus, seq);
        return;
      case "fact":
        journal.fact(world.at, what.host, what.fact, what.data, seq);
        return;
      default:
        unreachable(what);
    }
  }

  act(act: ProgramAct): void {
    const { world, journal, dispatcher, monitor, observer } = this.#parts;
    if (act.kind === "communicated") {
      observer?.communicated?.(act.host, act.unit);
      return;
    }
    if (act.kind === "point") {
      observer?.reachedPoint?.(act.host, act.unit, act.point);
      return;
    }
    if (act.kind === "activity") {
      world.activity.report(act.activity);
      return;
    }
    journal.endAction();
    switch (act.kind) {
      case "send":
        dispatcher.handPacket(act.node, OUTSIDE, act.packet, -1);
        return;
      case "delay":
        world.network.delay(act.node, act.to, act.bytes, world.at, true);
        return;
      case "fact":
        world.record(act.host, act.fact, act.data, null);
        return;
      case "stimulus":
        world.deliver(act.node, act.stimulus, -1);
        return;
      case "pods":
        world.operator.drivers.kubernetes?.update(act.created, act.retired);
        return;
      case "exit": {
        const { node, ...exit } = act;
        world.deliver(node, { ...exit, kind: "program-exit" }, -1);
        return;
      }
      case "violation":
        world.invariants.report(act.invariant, act.detail, [act.node], world.at, -1);
        monitor.reportViolations();
        return;
      default:
        unreachable(act);
    }
  }

  /** Takes a packet that a host sends to `OUTSIDE`. */
  receive(from: NodeIndex, packet: Packet): void {
    if (packet.kind === "etcd-response") this.#requests?.replied(packet);
    this.#parts.reply?.(from, packet);
  }

  observe(node: NodeIndex, { kind }: HostFact): void {
    if (kind === "etcd.stopped" || kind === "host.down") this.#requests?.stopped(node);
  }

  finish(): void {
    this.#requests?.finish();
  }
}
