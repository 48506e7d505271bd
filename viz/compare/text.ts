import { formatDuration, formatTime, printable } from "../../core/view/index.js";
import type { Branch, Comparison, Measure } from "./compare.js";

/** Formats two logs side by side, under a name for each. */
export function formatComparison(
  { left, right, measures, stories }: Comparison,
  names: readonly [left: string, right: string],
): string {
  const [one, other] = names.map(printable) as [string, string];
  const lines: string[] = [];
  if (left === null && right === null) {
    return "The same happened to hosts, units, locks and requests in both logs.\n";
  }
  const since = formatTime(Math.min(left?.at ?? Infinity, right?.at ?? Infinity));
  const width = Math.max(one.length, other.length);
  lines.push(`The same until ${since}. Then`);
  lines.push(`  ${one.padEnd(width)}  ${branchText(left)}`);
  lines.push(`  ${other.padEnd(width)}  ${branchText(right)}`, "");
  lines.push(...table(measures, one, other), "");
  for (const [i, name] of [one, other].entries()) {
    lines.push(`${name}: ${printable(stories[i] ?? "nothing went wrong")}.`);
  }
  return `${lines.join("\n")}\n`;
}

const branchText = (branch: Branch | null): string =>
  branch === null ? "the log ends" : printable(`${branch.text} (#${branch.seq})`);

function table(measures: readonly Measure[], one: string, other: string): string[] {
  const rows = measures.map(({ name, unit, left, right }) => {
    const text = (value: number) =>
      value === 0 ? "-" : unit === "time" ? formatDuration(value) : String(value);
    return [name, text(left), text(right)] as const;
  });
  const all = [["", one, other] as const, ...rows];
  const width = (column: 0 | 1 | 2) => Math.max(...all.map((row) => row[column].length));
  const [first, second, third] = [width(0), width(1), width(2)];
  return all.map(([name, a, b]) => {
    return `  ${name.padEnd(first)}  ${a.padStart(second)}  ${b.padStart(third)}`;
  });
}
