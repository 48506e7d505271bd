import type { Amounts, PlacementRules } from "./inventory.js";

/** Pods with the same size and rules. Clusters have far fewer kinds than pods, so hosts are compared once for each kind. */
export interface Kind {
  readonly requests: Amounts;
  readonly rules: PlacementRules;
}

/** Finds the kinds of pods. */
export class Kinds {
  readonly #byId = new Map<string, Kind>();

  of({ requests, rules }: Kind): Kind {
    const id = `${requests.join()} ${isFree(rules) ? "" : JSON.stringify(rules)}`;
    return this.#byId.getOrInsert(id, { requests, rules });
  }
}

const isFree = ({ apart, labels, tolerates }: PlacementRules): boolean =>
  apart.length + labels.length + tolerates.length === 0;
