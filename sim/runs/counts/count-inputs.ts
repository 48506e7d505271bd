import type { Micros } from "../../../core/kernel/index.js";
import type { PropertyInput } from "../../../core/view/index.js";
import { INPUTS_MAX, type TestedInput } from "./tested.js";

/**
 * Only the most specific inputs of a property tell whether it had something to judge. One that looks for a misspelt
 * field in `now.programs` finds programs, but that is not what it is about.
 */
const SPECIFICITY: Readonly<Record<PropertyInput, number>> = {
  cluster: 0,
  operations: 0,
  programs: 1,
  field: 2,
  said: 2,
  states: 2,
  running: 2,
  stored: 2,
  keys: 2,
  lockHolders: 2,
  "ready-made": 3,
};

interface Input {
  most: number;
  foundFor: Micros;
  /** When it was last read, and whether it had an item then. */
  readAt: Micros;
  wasFound: boolean;
}

/** Counts what one property reads in one run. */
export class InputCounter {
  /** Time of the current evaluation. */
  at: Micros = 0;
  /** By kind and name. */
  readonly #inputs = new Map<PropertyInput, Map<string, Input>>();

  /** Notes that an input has `size` items. Every evaluation calls it, so it allocates only for a new input. */
  note(kind: PropertyInput, name: string, size: number): void {
    const input = this.#inputs.get(kind)?.get(name) ?? this.#add(kind, name);
    if (input.wasFound) input.foundFor += this.at - input.readAt;
    // A field is read once for each program, and one that has it is enough.
    input.wasFound = size > 0 || (input.wasFound && input.readAt === this.at);
    input.readAt = this.at;
    input.most = Math.max(input.most, size);
  }

  #add(kind: PropertyInput, name: string): Input {
    const input = { most: 0, foundFor: 0, readAt: this.at, wasFound: false };
    const names = this.#inputs.get(kind) ?? new Map<string, Input>();
    this.#inputs.set(kind, names.set(name, input));
    return input;
  }

  /** The inputs, and whether they gave the property something to judge. */
  summary(): { readonly inputs: readonly TestedInput[]; readonly hasJudged: boolean } {
    const all = [...this.#inputs].flatMap(([kind, names]) =>
      [...names].map(([name, { most, foundFor }]) => ({
        kind,
        name,
        found: Number(most > 0),
        foundFor,
        most,
      })),
    );
    const highest = Math.max(...[...this.#inputs.keys()].map((kind) => SPECIFICITY[kind]));
    return {
      inputs: all.slice(0, INPUTS_MAX),
      hasJudged: all.some(({ kind, most }) => most > 0 && SPECIFICITY[kind] === highest),
    };
  }
}
