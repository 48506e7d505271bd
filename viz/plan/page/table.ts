import { type Html, plain, tag } from "../../page/index.js";
import { note } from "./rows.js";

/** More rows make a page too large to attach. */
const ROWS_MAX = 1_000;

/** Writes a table whose first column names its rows. On a phone each row is a block, and each cell has its heading beside it. */
export function table<Row>(
  heads: readonly string[],
  rows: readonly Row[],
  cellsOf: (row: Row) => readonly string[],
): Html {
  const head = tag("tr", {}, ...heads.map((name) => tag("th", { scope: "col" }, plain(name))));
  const body = rows.slice(0, ROWS_MAX).map((row) => {
    const [first = "", ...others] = cellsOf(row);
    const cells = others.map((cell, i) =>
      tag("td", { "data-label": heads[i + 1] }, tag("span", {}, plain(cell))),
    );
    return tag("tr", {}, tag("th", { scope: "row" }, plain(first)), ...cells);
  });
  const more = rows.length - ROWS_MAX;
  const rest = more > 0 ? note(`The output of --json has ${more} more.`) : "";
  return `${tag("table", { class: "wordy" }, tag("thead", {}, head), tag("tbody", {}, ...body))}${rest}`;
}
