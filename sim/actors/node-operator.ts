import type { HostFact } from "../../core/host/index.js";
import { type NodeIndex, type Outcome, SECOND, unreachable } from "../../core/kernel/index.js";
import { bottlerocket } from "../../core/models/update/index.js";
import type { Scenario } from "../scenario/index.js";
import { drawSpan, type World } from "../world/index.js";

type Spec = NonNullable<NonNullable<Scenario["update"]>["operator"]>;

/**
 * Bottlerocket's update operator, which runs in the Kubernetes cluster whose nodes the hosts are. It always reaches the nodes
 * that are up. Kubernetes itself is not modelled, so moving the work of a node takes a time that the scenario gives.
 */
export class NodeOperator {
  readonly #world: World;
  readonly #spec: Spec;
  readonly #generator: Parameters<typeof drawSpan>[0];
  readonly #state: bottlerocket.OperatorState;
  /** The release that each node runs. */
  readonly #running = new Map<NodeIndex, string>();
  /** Nodes that have booted since their last report. */
  readonly #booted = new Set<NodeIndex>();

  constructor(world: World, spec: Spec, generator: Parameters<typeof drawSpan>[0]) {
    this.#world = world;
    this.#spec = spec;
    this.#generator = generator;
    this.#state = bottlerocket.updateOperator.create({ maxConcurrent: spec.maxConcurrent });
  }

  observe(host: NodeIndex, fact: HostFact): void {
    const node = this.#world.name(host);
    if (fact.kind === "host.up") {
      this.#running.set(host, fact.version);
      this.#booted.add(host);
    } else if (fact.kind === "update.status") {
      const { status, version } = fact;
      const running = this.#running.get(host) ?? "";
      const started = this.#booted.delete(host);
      this.#later({ kind: "report", node, running, started, status, version });
    } else if (fact.kind === "bottlerocket.result") {
      this.#later({ kind: "result", node, id: fact.id, error: fact.error });
    }
  }

  /** Handles a stimulus after the current step, because its effects are for hosts. */
  #later(stimulus: bottlerocket.OperatorStimulus, delay = 0): void {
    const world = this.#world;
    world.schedule(world.at + delay, () => this.#step(stimulus));
  }

  #step(stimulus: bottlerocket.OperatorStimulus): void {
    const world = this.#world;
    const out: Outcome<bottlerocket.OperatorFact, bottlerocket.OperatorEffect> = {
      facts: [],
      effects: [],
    };
    bottlerocket.updateOperator.step(this.#state, stimulus, world.at, out);
    for (const { kind, node, ...data } of out.facts) world.record(node, kind, data, null);
    for (const effect of out.effects) this.#perform(effect);
  }

  #perform(effect: bottlerocket.OperatorEffect): void {
    const world = this.#world;
    switch (effect.kind) {
      case "command": {
        const { id, command } = effect;
        const host = world.scenario.hosts.findIndex(({ name }) => name === effect.node);
        world.deliver(host, { kind: "updater-command", id, command }, -1);
        return;
      }
      case "drain":
      case "uncordon": {
        const { id, kind, node } = effect;
        const { drain } = this.#spec;
        if (kind === "drain" && drain === null) return;
        const delay =
          kind === "drain" && drain !== null ? drawSpan(this.#generator, drain) : SECOND;
        this.#later({ kind: "result", node, id, error: null }, delay);
        return;
      }
      case "arm-timer":
        this.#later({ kind: "timer", timer: effect.timer }, effect.delay);
        return;
      default:
        unreachable(effect);
    }
  }
}
