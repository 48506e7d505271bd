import type { HostFact } from "../../core/host/index.js";
import { type Micros, type NodeIndex, SECOND } from "../../core/kernel/index.js";
import type { Gate, GateResult, Hook } from "../../core/operate/rollout/index.js";
import type { World } from "../world/index.js";

/** The time limit of a gate on a host. */
export const GATE_LIMIT: Micros = 30 * SECOND;

type Question =
  | Exclude<Gate, { readonly kind: "unit" }>
  | ({ readonly kind: "hook"; readonly version: string } & Hook);

/** The data of the fact `gate.asked`. */
export type GateQuestion = Question & { readonly id: number; readonly limit: Micros };

/** The data of the fact `gate.answered`. */
export interface GateAnswer {
  readonly id: number;
  /** "" if it has passed. */
  readonly problem: string;
  /** What could not be simulated, and why. It then counts as passed. */
  readonly untested?: string;
}

/**
 * Asks the gates and runs the hooks of hosts that have a user's program. Questions and answers are facts, because the programs
 * run ahead in a second simulation, and only facts reach both alike.
 */
export class ProgramGates {
  /** The number of questions so far. */
  asked = 0;
  readonly #world: World;
  readonly #hosts = new Set<NodeIndex>();
  readonly #open = new Map<number, { readonly node: NodeIndex; done(result: GateResult): void }>();

  constructor(world: World) {
    this.#world = world;
  }

  observe(node: NodeIndex, { kind }: HostFact): void {
    if (kind === "program.started") this.#hosts.add(node);
    if (kind !== "host.down") return;
    for (const [id, open] of this.#open)
      if (open.node === node) this.#close(id, { problem: "no answer", isUnknown: true });
  }

  hasProgram(node: NodeIndex): boolean {
    return this.#hosts.has(node);
  }

  ask(
    node: NodeIndex,
    question: Question,
    done: (result: GateResult) => void,
    limit: Micros = GATE_LIMIT,
  ): void {
    const world = this.#world;
    const id = ++this.asked;
    if (id === 1)
      world.listen(
        (_host, kind, data) => kind === "gate.answered" && this.#answered(data as GateAnswer),
      );
    this.#open.set(id, { node, done });
    world.record(
      world.name(node),
      "gate.asked",
      { id, limit, ...question } satisfies GateQuestion,
      null,
    );
    world.schedule(world.at + limit, () =>
      this.#close(id, { problem: "it ran out of time", isTimedOut: true }),
    );
  }

  #answered({ id, problem }: GateAnswer): void {
    this.#close(id, { problem });
  }

  #close(id: number, result: GateResult): void {
    const open = this.#open.get(id);
    this.#open.delete(id);
    // Not at once, because other listeners have not had the fact yet.
    if (open !== undefined) this.#world.schedule(this.#world.at, () => open.done(result));
  }
}
