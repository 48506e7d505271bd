/** Reads and rewinds any SQL database. What differs between them is in their dialects. */
import { expectFewRows, minus, Refusal, type Snapshot, type Store, type Table } from "./store.js";

/** Executes statements in order, and gives the rows of the last one that has any. */
export type Query = (...statements: readonly string[]) => Promise<string[][]>;

export interface Dialect {
  /** Gives a row for each column that stores a value: the quoted table, the column, and an expression for its value as a literal. */
  readonly columns: string;
  /** Gives the name and the value of each counter that can be set back. */
  counters?(query: Query): Promise<string | undefined>;
  setCounter?(name: string, value: string): string;
  quote(column: string): string;
  /** Joins expressions with commas. */
  list(expressions: readonly string[]): string;
  literal(text: string): string;
  /** An aggregate that begins with the number of rows, and changes with them. */
  mark(row: string): string;
  /** Keeps a statement from the tables that inherit from its own. */
  readonly only?: string;
  /** Stands before VALUES. */
  readonly override?: string;
  /** Present if a rewind cannot keep triggers from firing. */
  readonly firesTriggers?: true;
  /** Begins a transaction in which no foreign key is checked. */
  readonly begin: string;
}

interface Layout {
  readonly key: string;
  readonly quoted: string;
  readonly columns: string[];
  readonly values: string[];
}

/** Servers limit the length of a statement. */
const BATCH = 200;

const inBatches = (rows: readonly string[]): string[][] =>
  Array.from({ length: Math.ceil(rows.length / BATCH) }, (_, i) =>
    rows.slice(i * BATCH, (i + 1) * BATCH),
  );

export class SqlStore implements Store {
  #layouts: Layout[] = [];
  #schema = "";
  #counters: string | undefined;
  /** Whether a rewind of all tables at once has been refused, as when a trigger has already made a row. */
  #goesByTable = false;
  readonly #latest = new Map<string, { readonly mark: string; readonly table: Table }>();

  constructor(
    private readonly place: string,
    private readonly query: Query,
    private readonly dialect: Dialect,
  ) {}

  async survey(): Promise<string> {
    const rows = await this.query(this.dialect.columns);
    const schema = rows.join("\n");
    if (schema === this.#schema) return schema;
    const layouts = new Map<string, Layout>();
    for (const [quoted = "", column = "", value = ""] of rows) {
      const key = `${this.place} ${quoted}`;
      const layout = layouts.getOrInsert(key, { key, quoted, columns: [], values: [] });
      layout.columns.push(column);
      layout.values.push(value);
    }
    this.#layouts = [...layouts.values()];
    this.#counters = await this.dialect.counters?.(this.query);
    this.#latest.clear();
    this.#schema = schema;
    return schema;
  }

  /** Reads only the tables whose mark has changed. */
  async read(): Promise<Snapshot> {
    const { dialect, query } = this;
    const { only = "" } = dialect;
    const tables = new Map<string, Table>();
    if (this.#layouts.length === 0) return { tables, counters: new Map() };
    const selects = this.#layouts.map(
      ({ quoted, values }) =>
        `(SELECT ${dialect.mark(dialect.list(values))} FROM ${only}${quoted})`,
    );
    const [marks = []] = await query(`SELECT ${selects}`);
    const count = marks.reduce((sum, mark) => sum + Number.parseInt(mark, 10), 0);
    expectFewRows(this.place, count);
    for (const [i, { key, quoted, columns, values }] of this.#layouts.entries()) {
      const [mark = "", known] = [marks[i], this.#latest.get(key)];
      let table = known?.table;
      if (table === undefined || known?.mark !== mark) {
        const found = mark.startsWith("0 ")
          ? []
          : await query(`SELECT ${dialect.list(values)} FROM ${only}${quoted}`);
        const rows = found.flat();
        const isSame = table?.rows.length === rows.length && minus(rows, table.rows).length === 0;
        if (table === undefined || !isSame)
          table = { name: quoted.replace(/^.*\.|["`]/g, ""), columns, rows };
      }
      this.#latest.set(key, { mark, table });
      tables.set(key, table);
    }
    const counters = this.#counters === undefined ? [] : await query(this.#counters);
    return {
      tables,
      counters: new Map(counters.map(([name, value = ""]) => [`${this.place} ${name}`, value])),
    };
  }

  async rewind(now: Snapshot, to: Snapshot): Promise<boolean> {
    if (!this.#goesByTable) {
      try {
        return await this.#putBack(this.#layouts, now, to);
      } catch (error) {
        this.#expectTrigger(error);
        this.#goesByTable = true;
      }
    }
    let [state, hasWorked] = [await this.read(), false];
    for (const layout of this.#layouts) {
      if (this.#statementsFor(layout, state, to).length === 0) continue;
      hasWorked = true;
      // The next round tries it again, and the caller sees if it never settles.
      await this.#putBack([layout], state, to).catch((error) => this.#expectTrigger(error));
      // Its triggers may have changed the next table.
      state = await this.read();
    }
    await this.#putBack([], state, to);
    return hasWorked;
  }

  /** Throws the error, unless a trigger may be its reason. */
  #expectTrigger(error: unknown): void {
    const isRefused = error instanceof Refusal && !/\b(?:dead)?lock/i.test(error.message);
    if (!isRefused || !this.dialect.firesTriggers) throw error;
  }

  async #putBack(layouts: readonly Layout[], now: Snapshot, to: Snapshot): Promise<boolean> {
    const changes = layouts.flatMap((layout) => this.#statementsFor(layout, now, to));
    const counters = [...now.counters].flatMap(([key, value]) => {
      const wanted = to.counters.get(key) ?? value;
      const name = key.slice(this.place.length + 1);
      return wanted === value ? [] : (this.dialect.setCounter?.(name, wanted) ?? []);
    });
    const transaction = changes.length === 0 ? [] : [this.dialect.begin, ...changes, "COMMIT"];
    if (changes.length + counters.length > 0) await this.query(...transaction, ...counters);
    return changes.length > 0;
  }

  /** A table may have no key, so a row is known by all its values, and its copies are deleted with it. */
  #statementsFor(
    { key, quoted, columns, values }: Layout,
    from: Snapshot,
    goal: Snapshot,
  ): string[] {
    const [now, to] = [from.tables.get(key), goal.tables.get(key)];
    if (now === undefined || to === undefined || now === to) return [];
    const { list, literal, quote, only = "", override = "" } = this.dialect;
    const surplus = new Set(minus(now.rows, to.rows));
    const lacking = minus(to.rows, now.rows).filter((row) => !surplus.has(row));
    const inserted = [...lacking, ...to.rows.filter((row) => surplus.has(row))];
    return [
      ...inBatches([...surplus]).map(
        (rows) => `DELETE FROM ${only}${quoted} WHERE ${list(values)} IN (${rows.map(literal)})`,
      ),
      ...inBatches(inserted).map(
        (rows) =>
          `INSERT INTO ${quoted} (${columns.map(quote)}) ${override}VALUES ${rows.map((row) => `(${row})`)}`,
      ),
    ];
  }
}
