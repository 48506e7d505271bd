/**
 * A model's answer for one operation: whether it is legal in this state with this result, and the next state.
 */
export type Step<State> =
  { readonly ok: true; readonly state: State } | { readonly ok: false; readonly state?: undefined };

/** The answer for an impossible result. One shared object, because `step` runs millions of times. */
export const ILLEGAL: { readonly ok: false } = Object.freeze({ ok: false });

/**
 * A sequential specification. States are immutable. A history is linearizable if its operations have an order
 * that respects real time and that `step` accepts.
 */
export interface Model<State, Input, Output> {
  readonly name: string;
  /**
   * The part of the object that an operation uses, such as its key. Only for models whose parts are
   * independent: then a history is linearizable if and only if each part is (Horn and Kroening, "Faster
   * linearizability checking via P-compositionality").
   */
  partition?(input: Input): string;
  init(): State;
  /** `output` is null if the result is unknown; then any result is accepted. */
  step(state: State, input: Input, output: Output | null): Step<State>;
  /** Equal for equal states, different for different states. */
  stateKey(state: State): string | number;
  /**
   * Whether the operation with this result never changes the state. Such an operation is placed as soon as it
   * is legal, without trying alternatives.
   */
  readOnly?(input: Input, output: Output | null): boolean;
  /**
   * Equal only for operations that `step` cannot distinguish in any state. Of two such operations the one
   * that was called and returned first is placed first, which saves the search their permutations.
   */
  operationKey?(input: Input, output: Output | null): string;
  /** Lets the search detect dead ends early. */
  readonly foresight?: Foresight<State, Input, Output>;
  /** Describes an operation for people, such as `get("a") -> "1"`. */
  describe(input: Input, output: Output | null): string;
}

/**
 * Predicts whether a read-only result is still possible, for models in which every other operation is always
 * legal. It must never exclude a possible result: if operations lead from a state to one in which the result
 * is legal, then `leadsTo` is true for the first state, or `supplies` for one of the operations. An operation
 * that resets leaves a state that does not depend on the one before; every operation that supplies a result
 * must reset.
 */
export interface Foresight<State, Input, Output> {
  leadsTo(state: State, input: Input, output: Output | null): boolean;
  supplies(by: Input, byOutput: Output | null, input: Input, output: Output | null): boolean;
  resets(input: Input, output: Output | null): boolean;
}

/**
 * One operation of a history. Times are numbers of one clock. An operation called at the instant at which
 * another returns is concurrent with it.
 */
export interface Operation<Input, Output> {
  readonly client: number;
  readonly input: Input;
  /** Null if the result is unknown. */
  readonly output: Output | null;
  readonly call: number;
  /** Null if the operation never returned. It may take effect at any time after its call, or never. */
  readonly return: number | null;
}

export type History<Input, Output> = readonly Operation<Input, Output>[];
