import { Help } from "commander";

export type Row = readonly [name: string, text: string];

/** Prints names and their texts in two columns, as `--help` prints options. */
export function printRows(rows: readonly Row[]): void {
  const help = new Help();
  help.prepareContext({ helpWidth: process.stdout.columns ?? 100 });
  const width = Math.max(...rows.map(([name]) => name.length));
  for (const [name, text] of rows) console.log(help.formatItem(name, width, text, help));
}
