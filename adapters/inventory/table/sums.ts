import { type Problems, quoted } from "../problems.js";
import type { ColumnDoubt } from "../rows.js";
import type { Columns } from "./columns.js";
import type { HostRecord } from "./hosts.js";

const WORD =
  "(?:(?:grand |sub-?)?totals?|sum|(?:zwischen|gesamt)?summe|gesamt|somme|totale|totaal|suma|razem|всего|итого|合計|合计|总计)";
const TOTAL = new RegExp(`^${WORD}:?$`, "i");
/** Such as `Total (4 hosts)`, or Excel's `Berlin Total`. */
const LIKE_TOTAL = new RegExp(`(?:^| )${WORD}:?(?: |$)`, "i");

const ADDED = ["cpu", "memory", "gpu", "replicas"];

/**
 * Leaves out the rows that add up the rows above them. A row that only has the name of a sum could be a host or a pod, so it is
 * refused at the end of the table, and gets a doubt elsewhere.
 */
export function withoutSums(
  all: readonly HostRecord[],
  columns: Columns<string>,
  problems: Problems,
): { readonly records: HostRecord[]; readonly leftOut: string[]; readonly doubts: ColumnDoubt[] } {
  const records: HostRecord[] = [];
  const leftOut: string[] = [];
  const doubts: ColumnDoubt[] = [];
  const doubt = (label: string): void => {
    const reason = `the row ${quoted(label)} of ${problems.file} may be a sum. Remove it, or else rename it and move it up`;
    doubts.push({ about: "pods", field: "name", reason });
  };
  let section = 0;
  for (const record of all) {
    const name = record.cells[columns.get("name")?.index ?? 0] ?? "";
    const label = name || (record.cells.find((cell) => cell !== "") ?? "");
    if (LIKE_TOTAL.test(label) && doubts.length === 0) {
      if (addsUp(record, records.slice(section), columns) || addsUp(record, records, columns)) {
        leftOut.push(`the row ${quoted(label)}, which is a sum`);
        section = records.length;
        continue;
      }
      if (record === all.at(-1) && TOTAL.test(name)) {
        const found = `the last row, ${quoted(name)}, which looks like a sum`;
        problems.refuse(
          record.spot(0),
          "E_INVENTORY_VALUE",
          found,
          "a name",
          "Remove the row, or check the cells above it, which don't add up to it.",
        );
      }
      doubt(label);
    } else if (
      !columns.has("replicas") &&
      record === all.at(-1) &&
      standsOut(record, name, records) &&
      addsUp(record, records, columns)
    )
      doubt(label);
    records.push(record);
  }
  return { records, leftOut, doubts };
}

/** A sum may be named in any language. It lacks cells that other rows have, or the number in their names. */
function standsOut({ cells }: HostRecord, name: string, above: readonly HostRecord[]): boolean {
  const isGap = (cell: string, i: number): boolean =>
    cell === "" && above.every((each) => each.cells[i]);
  return cells.some(isGap) || (above.length > 2 && !/\d/.test(name));
}

/** Whether each amount of a row is the sum of its column, with or without the replicas. */
function addsUp(row: HostRecord, above: readonly HostRecord[], columns: Columns<string>): boolean {
  const numberIn = ({ cells }: HostRecord, field: string): number =>
    Number.parseFloat(
      (cells[columns.get(field)?.index ?? -1] ?? "").normalize("NFKC").replace(",", "."),
    );
  const fields = ADDED.filter((field) => !Number.isNaN(numberIn(row, field)));
  const isSum = (field: string, weight: (record: HostRecord) => number): boolean => {
    const sum = above.reduce((all, each) => all + (numberIn(each, field) || 0) * weight(each), 0);
    return Math.abs(sum - numberIn(row, field)) < 0.01;
  };
  return (
    above.length > 1 &&
    fields.length > 0 &&
    fields.every(
      (field) => isSum(field, () => 1) || isSum(field, (each) => numberIn(each, "replicas")),
    )
  );
}
