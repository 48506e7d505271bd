import type { Amounts, PlacementRules } from "./inventory.js";

/** Pods with the same size and rules. Clusters have far fewer kinds than pods, so hosts are compared once for each kind. */
export interface Kind {
  readonly requests: Amounts;
  readonly rules: PlacementRules;
}

/** Many pods share these objects, and a search sees them again in each trial. */
const texts = new WeakMap<object, string>();
const textOf = (value: object): string => texts.getOrInsertComputed(value, JSON.stringify);

/** Finds the kinds of pods. */
export class Kinds {
  readonly #byRules = new Map<string, Map<string, Kind>>();

  of({ requests, rules }: Kind): Kind {
    const bySize = this.#byRules.getOrInsertComputed(
      isFree(rules) ? "" : textOf(rules),
      () => new Map(),
    );
    return bySize.getOrInsert(textOf(requests), { requests, rules });
  }
}

const isFree = ({ apart, labels, tolerates }: PlacementRules): boolean =>
  apart.length + labels.length + tolerates.length === 0;
