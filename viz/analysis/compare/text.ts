import { aligned, formatDuration, formatTime, printable } from "../../../core/view/index.js";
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
  lines.push(`The same until ${since}. Then`);
  const branches = [
    [one, branchText(left)],
    [other, branchText(right)],
  ];
  lines.push(...aligned(branches).map(indent), "");
  lines.push(...table(measures, one, other), "");
  for (const [i, name] of [one, other].entries()) {
    lines.push(`${name}: ${printable(stories[i] ?? "nothing went wrong")}.`);
  }
  return `${lines.join("\n")}\n`;
}

const indent = (line: string): string => `  ${line}`;

const branchText = (branch: Branch | null): string =>
  branch === null ? "the log ends" : printable(`${branch.text} (#${branch.seq})`);

function table(measures: readonly Measure[], one: string, other: string): string[] {
  const rows = measures.map(({ name, unit, left, right }) => {
    const text = (value: number) =>
      value === 0 ? "-" : unit === "time" ? formatDuration(value) : String(value);
    return [name, text(left), text(right)];
  });
  return aligned([["", one, other], ...rows], { right: [1, 2] }).map(indent);
}
