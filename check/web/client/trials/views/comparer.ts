/** Compares the states of executions that had different keys. It learns which fields differ even between equal executions, such as ids. */
import { type Change, changesOf, type Field, nameOfField, type State } from "./state.js";

/** A change that two states do not share. */
export interface Difference extends Omit<Change, "amount"> {
  readonly found: number;
  readonly expected: number;
}

/** Sums of prices are not exact. */
const TOLERANCE = 1e-6;
/** Such as `payment_failed` or `Cancelled`. */
const ADMISSION =
  /(?:^|[^a-z])(?:fail|error|cancel|declin|reject|refund|abort|void|expired|rolled.back|compensat)/i;
/** A longer text is prose, in which such a word proves nothing. */
const ADMISSION_LENGTH_MAX = 60;
const IGNORED_MAX = 3;

/** Where our own words and errors show must never be chance, or no loss could be seen. */
const isEssential = ({ aspect }: Field): boolean => aspect === "word" || aspect === "error";

const isOfItem = ({ aspect }: Field): boolean => aspect.startsWith("item");

export class Comparer {
  /** By name, the fields that differ by themselves. */
  readonly #varying = new Map<string, Field>();
  #changes = new WeakMap<State, Map<string, Change>[]>();

  /** @param ignored - names of fields, or parts of their paths such as `order.status` */
  constructor(private readonly ignored: readonly string[] = []) {}

  /** Has learned the same so far, and also ignores these fields. */
  copy(ignored: readonly string[] = []): Comparer {
    const copy = new Comparer([...this.ignored, ...ignored]);
    for (const [name, field] of this.#varying) copy.#varying.set(name, field);
    return copy;
  }

  /** The fields whose values are not compared, because they vary. */
  get varying(): Field[] {
    return [...this.#varying.values()].filter((field) => !isOfItem(field));
  }

  #changesOf(state: State): Map<string, Change>[] {
    const counts = (field: Field): boolean =>
      !this.#varying.has(nameOfField(field)) &&
      !this.ignored.some((name) => `.${field.path}.`.includes(`.${name}.`));
    return this.#changes.getOrInsertComputed(state, () =>
      state.after.map((_, i) => changesOf(state, i, counts)),
    );
  }

  /** A view that `found` lacks is left out. One that only `expected` lacks had nothing to show there. */
  differences(found: State, expected: State): Difference[] {
    const others = this.#changesOf(expected);
    return this.#changesOf(found).flatMap((own, view) => {
      const other = others[view];
      if (!other || !found.after[view]) return [];
      return [...new Map([...other, ...own])].flatMap(([name, { amount: _, ...change }]) => {
        const amounts = {
          found: own.get(name)?.amount ?? 0,
          expected: other.get(name)?.amount ?? 0,
        };
        return Math.abs(amounts.found - amounts.expected) > TOLERANCE
          ? {
              ...change,
              ...amounts,
              isRelative: change.isRelative || other.get(name)?.isRelative === true,
            }
          : [];
      });
    });
  }

  /** Takes two states that should be equal. Returns the essential differences, which it does not learn. */
  learn(one: State, other: State): Difference[] {
    const essential = this.differences(one, other).filter(isEssential);
    if (essential.length > 0) return essential;
    // Items are known by their texts, so those must be sorted out first.
    for (const isDue of [(field: Field) => !isOfItem(field), isOfItem]) {
      const fields = this.differences(one, other).filter(isDue);
      for (const field of fields) this.#varying.set(nameOfField(field), field);
      if (fields.length > 0) this.#changes = new WeakMap();
    }
    return [];
  }

  isAmong(state: State, allowed: readonly State[]): boolean {
    return allowed.some((each) => this.differences(state, each).length === 0);
  }

  /** Whether the application says itself that the work has failed, with a text that it does not show otherwise. */
  admitsFailure(state: State, usual: State): boolean {
    const differences = this.differences(state, usual);
    const isAdmission = ({ aspect, token, found, expected }: Difference): boolean =>
      aspect.endsWith("text") &&
      found > expected &&
      token.length <= ADMISSION_LENGTH_MAX &&
      ADMISSION.test(token.replace(/(?<=[a-z])(?=[A-Z])/g, " "));
    return differences.some(isAdmission) && differences.every(({ aspect }) => aspect !== "error");
  }

  /**
   * The fewest fields without which a state would be allowed; empty if there are no such few.
   *
   * @param stillShows - whether the views show the step without those fields
   */
  fieldsToIgnore(
    state: State,
    allowed: readonly State[],
    stillShows: (comparer: Comparer) => boolean,
  ): string[] {
    const choices = allowed.flatMap((each) => {
      const differences = this.differences(state, each);
      const plain = differences.filter((field) => !isOfItem(field));
      const paths = (plain.length > 0 ? plain : differences).map(({ path }) => path.split("."));
      const ends = (parts: number): string[] => [
        ...new Set(paths.map((path) => path.slice(-parts).join("."))),
      ];
      const shared = (paths[0] ?? []).filter((name) => paths.every((path) => path.includes(name)));
      // The narrowest first, because it hides the least.
      return [ends(1), ends(2), ...shared.reverse().map((name) => [name])];
    });
    const helps = (names: readonly string[]): boolean => {
      if (names.length > IGNORED_MAX || names.includes("")) return false;
      const comparer = this.copy(names);
      return comparer.isAmong(state, allowed) && stillShows(comparer);
    };
    return choices.sort((a, b) => a.length - b.length).find(helps) ?? [];
  }
}
