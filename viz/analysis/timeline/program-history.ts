import { Claims, copyOf, type LivingCopy, textOf } from "../../../core/view/index.js";
import type { LoggedFact } from "./facts.js";
import { foldOf, States } from "./states.js";
import type { Timeline } from "./timeline.js";

/** The copies of users' programs over time. */
class ProgramHistory {
  /** Whether each runs. */
  readonly copies = new States();
  /** The latest value of each word that a copy's living process has said. */
  readonly claims = new States();
  /** The last write of each key. A log doesn't hold etcd's store, so a key may have expired since. */
  readonly keys = new States();
  readonly #claims: Claims;
  readonly #names = new Set<string>();

  constructor({ names }: Timeline) {
    this.#claims = new Claims((node) => names.ofNode(node));
  }

  add(fact: LoggedFact): void {
    if (fact.kind === "program.wrote") {
      this.#write(fact);
      return;
    }
    this.#claims.append({ ...fact, type: "fact" });
    const living = new Map(this.#claims.living.map((copy) => [copy.name, copy]));
    for (const name of living.keys()) this.#names.add(name);
    for (const name of fact.kind === "program.said"
      ? [copyOf(fact.host, fact.data)]
      : this.#names) {
      const copy = living.get(name);
      if (copy === undefined) this.copies.set(name, fact, "not running", "warn");
      else if (this.#claims.isPaused(copy)) this.copies.set(name, fact, "paused", "warn");
      else this.copies.set(name, fact, "running", "good");
      this.claims.set(name, fact, copy === undefined ? "" : claimsOf(copy));
    }
  }

  #write(fact: LoggedFact): void {
    const { host, data } = fact;
    const key = textOf(data, "key");
    if (key === "" || data.succeeded === false) return;
    const what = data.value === undefined ? "deleted" : `set to ${JSON.stringify(data.value)}`;
    const lease = data.lease === undefined ? "" : ", with a lease";
    this.keys.set(`key ${key}`, fact, `was last ${what} by ${copyOf(host, data)}${lease}`);
  }
}

const claimsOf = ({ latest }: LivingCopy): string =>
  [...latest]
    .map(([what, { value }]) => `${what} ${JSON.stringify(value) ?? ""}`.trim())
    .join(", ");

export const programHistoryOf = foldOf(
  [...Claims.KINDS, "program.wrote"],
  (timeline) => new ProgramHistory(timeline),
);
