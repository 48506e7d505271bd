import type { FleetFact } from "../../../core/models/fleet/index.js";
import type { LinkFact } from "../../live/index.js";

/** What has gone wrong in a run of `orrery drive` and was not made good later. */
export class DriveOutcome {
  readonly #unreached: Set<string>;
  readonly #unregistered: Set<string>;
  /** Failures by host, unit and task. */
  readonly #failures = new Map<string, string>();

  constructor(hosts: readonly string[]) {
    this.#unreached = new Set(hosts);
    this.#unregistered = new Set(hosts);
  }

  note(host: string, fact: FleetFact | LinkFact): void {
    const key = (what: string): string => `${host} ${"unit" in fact ? fact.unit : ""} ${what}`;
    switch (fact.kind) {
      case "link.up":
        this.#unreached.delete(host);
        return;
      case "fleet.registered":
        this.#unregistered.delete(host);
        return;
      case "fleet.task-failed":
        this.#failures.set(key(fact.task), `${host}: ${fact.task} ${fact.unit}`.trim());
        return;
      case "link.unit-failed":
        if (fact.what === "start") this.#failures.set(key("job"), `${host}: start ${fact.unit}`);
        return;
      case "fleet.unit-state":
        if (fact.active === "active") this.#failures.delete(key("job"));
        return;
      case "fleet.task":
        this.#failures.delete(key(fact.task));
        if (fact.task !== "UnloadUnit") return;
        for (const one of this.#failures.keys())
          if (one.startsWith(key(""))) this.#failures.delete(one);
    }
  }

  /** Lines for the end of the output. */
  problems(): string[] {
    const lists = {
      "never reached": [...this.#unreached],
      "never registered in etcd": [...this.#unregistered].filter(
        (host) => !this.#unreached.has(host),
      ),
      failed: [...this.#failures.values()],
    };
    return Object.entries(lists).flatMap(([what, list]) =>
      list.length === 0 ? [] : [`${what}: ${list.join(", ")}`],
    );
  }

  code(): 0 | 1 | 2 {
    if (this.#unregistered.size > 0) return 2;
    return this.#failures.size > 0 ? 1 : 0;
  }
}
