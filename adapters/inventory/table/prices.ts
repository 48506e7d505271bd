import type { Parsed } from "../../../core/kernel/index.js";
import type { Price, PriceList } from "../../../core/operate/capacity/index.js";
import { Problems, quoted, START } from "../problems.js";
import { decodeInput } from "../text.js";
import {
  type Cell,
  type Decimals,
  plausibleCpu,
  readCpu,
  readMemory,
  readMillionths,
  readReplicas,
} from "./cells.js";
import { type FoundColumn, listed } from "./columns.js";
import { partsOf } from "./headers.js";
import type { HostRecord } from "./hosts.js";
import { decimalsOf, findHeader, firstRows, type Header, recordsBelow, tableIn } from "./table.js";

/** What a column can say about an instance type. The column of prices has too many names for a list. */
const TYPE_COLUMNS = {
  name: "type instance_type instancetype machine_type api_name vm_size sku flavor instance name",
  cpu: "cpu cpus vcpu vcpus cores cpu_cores",
  memory: "memory mem ram instance_memory",
  pods: "pods max_pods maxpods",
  arch: "arch architecture",
} as const;

type Field = keyof typeof TYPE_COLUMNS;

const TYPES_MAX = 10_000;

const PRICE_WORD = /^(?:prices?|costs?|preis|kosten|prix|precio|demand)$/;
const CURRENCY =
  /[A-Z]{0,2}\p{Sc}|\b(?:USD|EUR|GBP|CHF|JPY|CNY|INR|CAD|AUD|BRL|SEK|NOK|DKK|PLN|CZK|RUB|KRW)(?![a-z])|(?<=[\d\s])(?:USD|EUR|GBP|CHF|kr|zł)/iu;
const CODES: Readonly<Record<string, string>> = { US$: "USD", "€": "EUR", "£": "GBP" };

const PERIODS: readonly (readonly [NonNullable<PriceList["period"]>, RegExp])[] = [
  ["hour", /^(?:h|hr|hour|hourly|stunde)$/],
  ["day", /^(?:day|daily)$/],
  ["month", /^(?:mo|month|monthly|monat)$/],
  ["year", /^(?:yr|year|yearly|annually)$/],
];

const periodIn = (text: string): PriceList["period"] =>
  PERIODS.find(([, word]) => partsOf(text).words.some((each) => word.test(each)))?.[0] ?? null;

function currencyIn(text: string): string | null {
  const found = CURRENCY.exec(text.replaceAll("_", " "))?.[0].toUpperCase();
  return found === undefined ? null : (CODES[found] ?? found);
}

/** Reads a table with a row for each instance type: its name, its price, and perhaps its size. */
export function readPrices(content: string | Uint8Array, file: string): Parsed<PriceList> {
  const problems = new Problems(file);
  const whole = decodeInput(content, problems);
  const list = whole === null ? null : pricesIn(tableIn(whole, TYPE_COLUMNS), problems);
  if (list === null || problems.errors.length > 0)
    return { ok: false, diagnostics: problems.errors };
  return { ok: true, value: list, warnings: problems.warnings };
}

function pricesIn(text: string, problems: Problems): PriceList | null {
  const header = findHeader(text, TYPE_COLUMNS);
  if (header === null) {
    const [first] = firstRows(text);
    const found = first === undefined ? "an empty file" : `the columns ${listed(first)}`;
    problems.refuse(
      START,
      "E_INVENTORY_MISSING",
      found,
      'a header with the column "type"',
      HEADER_ADVICE,
    );
    return null;
  }
  const column = priceColumn(header, problems);
  if (column === null) return null;
  const records = recordsBelow(text, header, TYPES_MAX, problems).filter(
    ({ cells }) => !isNote(cells, header),
  );
  const reader = new PriceReader(header, column, records, problems);
  const prices = new Map<string, { readonly price: Price; readonly record: HostRecord }>();
  for (const record of records) {
    const price = reader.read(record);
    if (price === null) continue;
    const key = price.type.toLowerCase();
    const first = prices.get(key);
    if (first === undefined) prices.set(key, { price, record });
    else if (JSON.stringify(first.price) !== JSON.stringify(price)) {
      const expected = `one row for each type; the first is in line ${first.record.spot(0)().line}`;
      const advice = "Keep the row of your region and your way of paying.";
      problems.refuse(
        record.spot(0),
        "E_INVENTORY_DUPLICATE",
        `a second ${quoted(price.type)}`,
        expected,
        advice,
      );
    }
  }
  return {
    prices: [...prices.values()].map(({ price }) => price),
    currency: reader.currency,
    period: reader.period,
  };
}

const HEADER_ADVICE = "Begin with a line such as type,cpu,memory,price.";

/** A comment, a footnote, a sum or the header again. A type whose row is skipped by mistake is missed later, if the cluster has it. */
function isNote(cells: readonly string[], { row }: Header<Field>): boolean {
  const filled = cells.filter((cell) => cell !== "");
  const [first = ""] = filled;
  const isSentence = filled.length === 1 && first.includes(" ");
  return (
    isSentence ||
    /^#|^(?:grand |sub)?total\b|^sum(?:me)?$/i.test(first) ||
    cells.join() === row.cells.join()
  );
}

/** The one column that names a price, a currency or a period. */
function priceColumn({ columns, row }: Header<Field>, problems: Problems): FoundColumn | null {
  const taken = new Set([...columns.values()].map(({ index }) => index));
  const free = row.cells
    .map((header, index) => ({ header, index, unit: "" }))
    .filter(({ index }) => !taken.has(index));
  const all = free.filter(
    ({ header }) =>
      partsOf(header).words.some((word) => PRICE_WORD.test(word)) ||
      periodIn(header) !== null ||
      currencyIn(header) !== null,
  );
  const spot = () => ({ line: row.line, column: 1 });
  if (all.length === 0) {
    problems.refuse(
      spot,
      "E_INVENTORY_MISSING",
      `the columns ${listed(row.cells)}`,
      'a column "price"',
      HEADER_ADVICE,
    );
  } else if (all.length > 1) {
    const found = `the prices ${listed(all.map(({ header }) => header))}`;
    problems.refuse(
      spot,
      "E_INVENTORY_DUPLICATE",
      found,
      "one column of prices",
      "Remove the others.",
    );
  } else if (columns.has("cpu") !== columns.has("memory")) {
    const expected = 'both "cpu" and "memory", or neither';
    problems.refuse(
      spot,
      "E_INVENTORY_MISSING",
      `the columns ${listed(row.cells)}`,
      expected,
      HEADER_ADVICE,
    );
  } else return all[0] ?? null;
  return null;
}

const ARCHES: Readonly<Record<string, string>> = {
  x86_64: "amd64",
  "x86-64": "amd64",
  x86: "amd64",
  x64: "amd64",
  aarch64: "arm64",
  arm: "arm64",
};

/** Reads the rows of a table, and sees that all prices have the same currency and period. */
class PriceReader {
  currency: PriceList["currency"];
  period: PriceList["period"];
  readonly #columns: ReadonlyMap<Field | "price", FoundColumn>;
  /** A column such as "Currency" says of each row what its cell of the price might. */
  readonly #qualifiers: readonly number[];
  readonly #decimals: Decimals;
  /** The decimal mark, if a price such as 0,428 shows it. It tells what 1,128 means. */
  readonly #mark: string | undefined;
  readonly #problems: Problems;

  constructor(
    header: Header<Field>,
    price: FoundColumn,
    records: readonly HostRecord[],
    problems: Problems,
  ) {
    this.currency = currencyIn(price.header);
    this.period = periodIn(price.header);
    this.#columns = new Map<Field | "price", FoundColumn>([...header.columns, ["price", price]]);
    this.#qualifiers = header.row.cells.flatMap((name, i) =>
      /^(?:currency|unit|period|per)$/i.test(name) ? i : [],
    );
    this.#decimals = decimalsOf(header);
    const marks = new Set(
      records.flatMap(
        ({ cells }) =>
          /(?<![\d.,])0([.,])\d|\d([.,])(?:\d\d?|\d{4,})(?![\d.,])/
            .exec(cells[price.index] ?? "")
            ?.slice(1)
            .join("") ?? [],
      ),
    );
    this.#mark = marks.size === 1 ? [...marks][0] : undefined;
    this.#problems = problems;
  }

  /** Null if a cell is refused. */
  read(record: HostRecord): Price | null {
    const type = this.#cell(record, "name", (text) =>
      text === "" ? { ok: false, expected: "the name of a type" } : { ok: true, value: text },
    );
    const millionths = this.#cell(record, "price", (text) => this.#price(text, record));
    const memory = this.#cell(record, "memory", (text, unit) =>
      aboveZero(readMemory(text, unit, this.#decimals)),
    );
    const cpu = this.#cell(record, "cpu", (text, unit) =>
      plausibleCpu(aboveZero(readCpu(text, unit, this.#decimals)), memory),
    );
    const pods = this.#cell(record, "pods", (text) =>
      aboveZero(readReplicas(text, this.#decimals)),
    );
    const arch = record.cells[this.#columns.get("arch")?.index ?? -1]?.toLowerCase();
    if (type === undefined || millionths === undefined) return null;
    return {
      type,
      millionths,
      ...(cpu !== undefined && memory !== undefined && { size: { cpu, memory } }),
      ...(pods !== undefined && { pods }),
      ...(arch && { arch: Object.hasOwn(ARCHES, arch) ? (ARCHES[arch] as string) : arch }),
    };
  }

  #price(cell: string, { cells }: HostRecord): Cell<number> {
    const text = cell.normalize("NFKC");
    const described = [text, ...this.#qualifiers.map((index) => cells[index])].join(" ");
    const [currency, period] = [currencyIn(described), periodIn(described)];
    this.currency ??= currency;
    this.period ??= period;
    if (currency !== null && !isSameCurrency(currency, this.currency)) {
      return { ok: false, expected: `a price in ${this.currency}, like the others` };
    }
    if (period !== null && period !== this.period) {
      return { ok: false, expected: `a price for one ${this.period}, like the others` };
    }
    const bare = text.replace(CURRENCY, "").trim();
    const number =
      periodIn(text) === null ? bare : bare.replace(/\s*(?:\/|per |an? )?\s*\p{L}+$/u, "");
    const hasDecimals =
      this.#mark !== undefined && new RegExp(`^\\d+[${this.#mark}]\\d{3}$`).test(number);
    return readMillionths(hasDecimals ? `${number}0` : number, this.#decimals);
  }

  /** Undefined if there is no such column, or if the cell is refused. */
  #cell<Value>(
    { cells, spot }: HostRecord,
    field: Field | "price",
    read: (text: string, unit: string) => Cell<Value>,
  ): Value | undefined {
    const column = this.#columns.get(field);
    if (column === undefined) return undefined;
    const text = cells[column.index] ?? "";
    const cell = read(text, column.unit);
    if (cell.ok) return cell.value;
    const found = `${text === "" ? "nothing" : quoted(text)} in the column ${quoted(column.header)}`;
    this.#problems.refuse(
      spot(column.index),
      "E_INVENTORY_VALUE",
      found,
      cell.expected,
      "Correct the cell, or remove the row.",
    );
    return undefined;
  }
}

/** Many dollars are written `$`. */
const isSameCurrency = (a: string, b: string | null): boolean =>
  a === b || /^(?:\$ (?:US|CA|AU)D|(?:US|CA|AU)D \$)$/.test(`${a} ${b}`);

const aboveZero = (cell: Cell<number>): Cell<number> =>
  cell.ok && cell.value === 0 ? { ok: false, expected: "an amount above 0" } : cell;
