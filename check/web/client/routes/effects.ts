/** Compares what executions of one request have done to the rows. Nothing here sends a request. */
import { shortened } from "../../../../core/view/index.js";
import { minus, type Snapshot } from "../stores/index.js";
import { type Change, unquoted } from "./changes.js";
import { Restless } from "./restless.js";

const CELL_LENGTH_MAX = 40;
const SHOWN_ROWS_MAX = 3;

export class Effects {
  /** As `key column`, those whose new values differ between equal executions, such as ids. */
  readonly #varying = new Set<string>();

  /** @param before - the rows from which each execution begins */
  constructor(
    readonly before: Snapshot,
    private readonly restless: Restless = new Restless(),
  ) {}

  changesOf(state: Snapshot, from: Snapshot = this.before): Change[] {
    return this.restless.changesBetween(from, state);
  }

  /** Takes two states that should be equal. */
  learn(one: Snapshot, other: Snapshot): void {
    const others = this.changesOf(other);
    for (const { key, table, added } of this.changesOf(one)) {
      const twins = others.find((each) => each.key === key)?.added;
      if (twins?.length !== added.length) continue;
      for (const column of table.columns.keys()) {
        const valuesOf = (rows: readonly string[][]): string =>
          rows
            .map((cells) => cells[column])
            .sort()
            .join();
        if (valuesOf(added) !== valuesOf(twins)) this.#varying.add(`${key} ${column}`);
      }
    }
  }

  /** The change as a text that is equal for equal effects. @param keys - of the only tables that count */
  effectOf(state: Snapshot, from: Snapshot = this.before, keys?: ReadonlySet<string>): string {
    const changes = this.changesOf(state, from).filter(({ key }) => keys?.has(key) ?? true);
    const lines = changes.flatMap((change) => this.#linesOf(change, change.key, Infinity));
    return lines.sort().join("\n");
  }

  isAmong(state: Snapshot, allowed: readonly Snapshot[], keys?: ReadonlySet<string>): boolean {
    const own = this.effectOf(state, this.before, keys);
    return allowed.some((each) => this.effectOf(each, this.before, keys) === own);
  }

  /** The keys of the tables in which a state differs from any of the others. */
  tablesThatDiffer(state: Snapshot, others: readonly Snapshot[]): Set<string> {
    const keys = [state, ...others].flatMap((each) => this.changesOf(each).map(({ key }) => key));
    const differs = (key: string): boolean =>
      others.some((other) => !this.isAmong(state, [other], new Set([key])));
    return new Set(keys.filter(differs));
  }

  /** By the value that a new row had in one state, the one that it has in another. */
  idsIn(state: Snapshot, recorded: Snapshot): Map<string, string> {
    const ids = new Map<string, string>();
    const changes = this.changesOf(state);
    for (const { key, added } of this.changesOf(recorded)) {
      const [now] = changes.find((each) => each.key === key)?.added ?? [];
      for (const [column, cell] of (added[0] ?? []).entries()) {
        const value = this.#varying.has(`${key} ${column}`) ? now?.[column] : undefined;
        if (value !== undefined && !ids.has(unquoted(cell)))
          ids.set(unquoted(cell), unquoted(value));
      }
    }
    return ids;
  }

  /** The changes of rows by which a state differs from the nearest allowed one. */
  describe(state: Snapshot, allowed: readonly Snapshot[]): string[] {
    const linesOf = (each: Snapshot): string[] =>
      this.changesOf(each).flatMap((change) =>
        this.#linesOf(change, change.table.name, CELL_LENGTH_MAX),
      );
    const own = linesOf(state);
    const differences = allowed
      .map(linesOf)
      .map((usual) => [
        ...minus(own, usual).map((line) => `unusual: ${line}`),
        ...minus(usual, own).map((line) => `missing: ${line}`),
      ]);
    const [nearest = []] = differences.sort((a, b) => a.length - b.length);
    const more = nearest.length - SHOWN_ROWS_MAX;
    return more > 1 ? [...nearest.slice(0, SHOWN_ROWS_MAX), `and ${more} more rows`] : nearest;
  }

  #linesOf({ key, table, removed, added }: Change, name: string, lengthMax: number): string[] {
    const lineOf = (cells: readonly string[], isNew: boolean): string => {
      const fields = cells.map((cell, column) => {
        const varies = isNew && cell !== "NULL" && this.#varying.has(`${key} ${column}`);
        return `${table.columns[column]}=${varies ? "*" : shortened(cell, lengthMax)}`;
      });
      return `${isNew ? "a new row" : "the removal of a row"} in ${name} (${fields.join(", ")})`;
    };
    return [
      ...removed.map((cells) => lineOf(cells, false)),
      ...added.map((cells) => lineOf(cells, true)),
    ];
  }
}
