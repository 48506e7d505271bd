import {
  createGenerator,
  DAY,
  type Generator,
  HOUR,
  MINUTE,
  type Micros,
  nextBelow,
  nextBetween,
  pick,
  SECOND,
} from "../../../core/kernel/index.js";
import { Difference, differenceIn } from "../../../core/selfcheck/trials/index.js";
import { bottlerocket } from "../../../core/update/index.js";

const [OLD, NEW] = ["1.0.0", "2.0.0"];
const NAMES = ["a", "b", "c", "d"] as const;

/** How long things fail, and the window opens and closes. */
const TROUBLE: Micros = HOUR;

/** More than the time from a decision of the controller to the first command of an agent. */
const PAUSES: Micros = 8 * SECOND;

interface Node {
  readonly name: string;
  version: string;
  image: "none" | "written" | "active";
  isUpdating: boolean;
  isDrained: boolean;
  isHealthy: boolean;
  failures: number;
  failedAt: Micros;
}

type Request = Exclude<bottlerocket.OperatorEffect, { readonly kind: "arm-timer" }>;

/**
 * Lets Bottlerocket's operator update nodes that fail, roll back and leave, while its window opens and closes. Returns the
 * first step that it must not take, or the node that it never updates; null if there is none.
 */
export function tryOperator(seed: number): string | null {
  return differenceIn(() => new Trial(createGenerator(seed, "brupop")).run());
}

class Trial {
  readonly #g: Generator;
  readonly #state: bottlerocket.OperatorState;
  readonly #nodes = new Map<string, Node>();
  /** What happens next, by a name under which it can be replaced. */
  readonly #events = new Map<string, { readonly at: Micros; readonly run: () => void }>();
  #now: Micros = 0;
  /** Since when the window is closed; infinite while it is open. */
  #closedAt: Micros = Number.POSITIVE_INFINITY;

  constructor(g: Generator) {
    this.#g = g;
    this.#state = bottlerocket.updateOperator.create({
      maxConcurrent: nextBetween(g, 1, 2),
      ownNode: pick(g, [null, "a", "b"]),
      healthGate: nextBelow(g, 3) > 0,
    });
  }

  run(): void {
    for (const name of NAMES) {
      const node: Node = {
        name,
        version: OLD,
        image: "none",
        isUpdating: false,
        isDrained: false,
        isHealthy: false,
        failures: 0,
        failedAt: 0,
      };
      this.#nodes.set(name, node);
      this.#boot(node);
    }
    this.#later("window", this.#upTo(10 * MINUTE), () => this.#turnWindow());
    this.#later("removal", this.#upTo(TROUBLE / 2), () => this.#remove(pick(this.#g, NAMES)));
    while (this.#events.size > 0 && this.#now < DAY) this.#runNext();
    for (const { name, version, isDrained, isUpdating } of this.#nodes.values()) {
      if (version === NEW && !isDrained && !isUpdating) continue;
      throw new Difference(`the operator never completes the update of ${name}`);
    }
  }

  #runNext(): void {
    const [name, { at, run }] = [...this.#events].reduce((a, b) => (b[1].at < a[1].at ? b : a));
    this.#events.delete(name);
    this.#now = at;
    run();
  }

  #turnWindow(): void {
    const open = this.#closedAt <= this.#now;
    this.#closedAt = open ? Number.POSITIVE_INFINITY : this.#now;
    this.#tell({ kind: "window", open, opensAt: null });
    if (open && this.#now > TROUBLE) return;
    this.#later("window", this.#upTo(10 * MINUTE), () => this.#turnWindow());
  }

  #remove(name: string): void {
    this.#nodes.delete(name);
    this.#events.delete(`node ${name}`);
    this.#events.delete(`health ${name}`);
    this.#tell({ kind: "removed", node: name });
  }

  #boot(node: Node): void {
    const { name, version: running } = node;
    node.image = "none";
    node.isHealthy = false;
    const report = { kind: "report", node: name, running } as const;
    this.#tell({ ...report, started: true, status: "IDLE", version: running });
    if (running === OLD)
      this.#tell({ ...report, started: false, status: "UPDATE_AVAILABLE", version: NEW });
    this.#later(`health ${name}`, this.#upTo(2 * MINUTE), () => {
      node.isHealthy = true;
      this.#tell({ kind: "health", node: name, healthy: true });
    });
  }

  #tell(stimulus: bottlerocket.OperatorStimulus): void {
    const facts: bottlerocket.OperatorFact[] = [];
    const effects: bottlerocket.OperatorEffect[] = [];
    bottlerocket.updateOperator.step(this.#state, stimulus, this.#now, { facts, effects });
    for (const fact of facts) this.#observe(fact);
    for (const effect of effects) {
      if (effect.kind === "arm-timer") {
        const { timer, delay } = effect;
        this.#later(timer, delay, () => this.#tell({ kind: "timer", timer }));
      } else this.#receive(effect);
    }
  }

  #observe(fact: bottlerocket.OperatorFact): void {
    const node = this.#nodeOf(fact);
    const { name } = node;
    if (fact.kind === "brupop.failed") {
      node.failures++;
      node.failedAt = this.#now;
    } else if (fact.step === "idle") {
      if (node.isDrained) throw new Difference(`${name} counts as idle, but takes no work`);
      node.isUpdating = false;
    } else if (fact.step === "rebooted" && node.version !== NEW) {
      throw new Difference(`${name} counts as updated, but has rolled back`);
    } else if (fact.step === "monitored" && this.#state.config.healthGate && !node.isHealthy) {
      throw new Difference(`${name} passes the health gate before it is healthy`);
    }
  }

  #receive(request: Request): void {
    const node = this.#nodeOf(request);
    const action = request.kind === "command" ? request.command : request.kind;
    if (!node.isUpdating) this.#checkBeginning(node);
    node.isUpdating = true;
    if (action === "reboot" && !node.isDrained)
      throw new Difference(`${node.name} reboots with its work`);
    if (action === "activate" && node.image === "none") {
      throw new Difference(`${node.name} is to activate an image that was not written`);
    }
    this.#later(`node ${node.name}`, this.#upTo(MINUTE), () => {
      const error = this.#fails()
        ? pick(this.#g, ["busy", "broken"])
        : this.#carryOut(node, action);
      this.#tell({ kind: "result", node: node.name, id: request.id, error });
    });
  }

  /** Returns the error; null if there is none. */
  #carryOut(node: Node, action: string): string | null {
    if (action === "prepare") node.image = "written";
    else if (action === "activate") node.image = "active";
    else if (action !== "reboot") node.isDrained = action === "drain";
    else if (node.image !== "active") return "not-allowed";
    else {
      this.#later(`node ${node.name}`, this.#upTo(MINUTE), () => {
        if (!this.#fails()) node.version = NEW;
        this.#boot(node);
      });
    }
    return null;
  }

  #checkBeginning(node: Node): void {
    const { maxConcurrent, ownNode } = this.#state.config;
    const { name, failures, failedAt } = node;
    const others = [...this.#nodes.values()].filter((other) => other !== node);
    const refuse = (reason: string): never => {
      throw new Difference(`the update of ${name} begins although ${reason}`);
    };
    if (node.version === NEW) refuse("it is up to date");
    if (this.#now - this.#closedAt > PAUSES) refuse("the window is closed");
    if (others.filter(({ isUpdating }) => isUpdating).length >= maxConcurrent)
      refuse("enough others update");
    if (failures > 0 && this.#now < failedAt + 2 ** failures * MINUTE) refuse("it has just failed");
    if (maxConcurrent > 1 || (name !== ownNode && failures === 0)) return;
    const fresh = others.find(
      (other) => other.name !== ownNode && other.version === OLD && other.failures === 0,
    );
    if (fresh !== undefined) refuse(`${fresh.name} comes first`);
  }

  #nodeOf({ node: name }: { readonly node: string }): Node {
    const node = this.#nodes.get(name);
    if (node === undefined) throw new Difference(`the operator works on ${name}, which has left`);
    return node;
  }

  #fails(): boolean {
    return this.#now < TROUBLE && nextBelow(this.#g, 8) === 0;
  }

  #upTo(limit: Micros): Micros {
    return nextBetween(this.#g, SECOND, limit);
  }

  #later(name: string, delay: Micros, run: () => void): void {
    this.#events.set(name, { at: this.#now + delay, run });
  }
}
