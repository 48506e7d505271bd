import type { HostFact } from "../../core/host/index.js";
import type { Micros, NodeIndex } from "../../core/kernel/index.js";
import { nameMatches } from "../../core/kernel/index.js";
import type { Expectation } from "../scenario/index.js";

type Steps = Expectation & { readonly kind: "unit-steps" };

/** Records which states units enter, or which jobs end for them, on each host during an interval. */
export class UnitSteps {
  readonly #expected: Steps;
  readonly #hosts: ReadonlyMap<NodeIndex, string[]>;

  constructor(expected: Steps, hostCount: number) {
    this.#expected = expected;
    const hosts = expected.on ?? Array.from({ length: hostCount }, (_, host) => host);
    this.#hosts = new Map(hosts.map((host) => [host, []]));
  }

  note(host: NodeIndex, fact: HostFact, at: Micros): void {
    const { what, unit, when } = this.#expected;
    if (when.kind !== "throughout" || at < when.from || at > when.until) return;
    const step = what === "states" ? stateIn(fact) : jobIn(fact);
    if (step !== null && "unit" in fact && nameMatches(unit, fact.unit)) {
      this.#hosts.get(host)?.push(step);
    }
  }

  /** Whether the steps of every host are the expected ones. */
  get hold(): boolean {
    return this.#unlike() === undefined;
  }

  /** The steps of the first host that differs, or of any host. */
  get found(): string {
    const [first = []] = this.#hosts.values();
    return (this.#unlike() ?? first).join(", ") || "none";
  }

  #unlike(): readonly string[] | undefined {
    const expected = this.#expected.steps.join();
    return this.#hosts.values().find((steps) => steps.join() !== expected);
  }
}

/** The sub state that a unit enters. A failure has its result: `failed exit-code`. */
function stateIn(fact: HostFact): string | null {
  if (fact.kind !== "systemd.unit") return null;
  return fact.sub === "failed" ? `failed ${fact.result}` : fact.sub;
}

/** The type of a job that ended, and its result unless it is `done`: `start dependency`. */
function jobIn(fact: HostFact): string | null {
  if (fact.kind !== "systemd.job") return null;
  return fact.result === "done" ? fact.job : `${fact.job} ${fact.result}`;
}
