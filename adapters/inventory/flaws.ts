import { type Problems, quoted } from "./problems.js";
import type { ColumnDoubt, Flaw, Rows } from "./rows.js";

/**
 * Refuses the values of hosts that could not be read. In most tables `CPU` is a model, and a rollout needs no sizes, so a flaw in
 * an unneeded field only gets a remark.
 */
export function judgeFlaws(rows: Rows, unneeded: readonly string[], problems: Problems): Rows {
  const remarks = new Map<string, string>();
  const needs = (field: string): boolean => !unneeded.includes(field === "other" ? "cpu" : field);
  const doubts = (rows.doubts ?? []).filter(({ field }) => needs(field));
  for (const { flaws = [] } of rows.hosts) {
    for (const flaw of flaws) {
      const { field, found, header } = flaw;
      if (needs(field)) judgeFlaw(flaw, doubts, problems);
      else if (!remarks.has(field))
        remarks.set(field, `the column ${quoted(header)}, which has ${found}`);
    }
  }
  return { ...rows, leftOut: [...rows.leftOut, ...remarks.values()], doubts };
}

/** Refuses a value. If the meaning of its column was only inferred, the column may be something else, so it gets a doubt. */
export function judgeFlaw(flaw: Flaw, doubts: ColumnDoubt[], problems: Problems): void {
  const { advice, expected, field, found, header, isInferred, isMild, spot } = flaw;
  if (isMild) problems.warn(spot, "E_INVENTORY_VALUE", found, expected, advice);
  else if (!isInferred || field === "name")
    problems.refuse(spot, "E_INVENTORY_VALUE", found, expected, advice);
  else {
    const start = `the column ${quoted(header)} of ${problems.file} has`;
    if (doubts.some(({ reason }) => reason.startsWith(start))) return;
    const reason = `${start} ${found} in line ${spot().line}. Write ${expected}`;
    doubts.push({ about: "pods", field, reason });
  }
}
