import { counted, printable } from "../../../core/view/index.js";
import { type Line, lineOf, restyle, span, wrapText } from "../cells.js";
import type { Pager } from "../ui-state.js";

/** The open file: its name, the lines around the selected one, and that line wrapped. */
export function fileLines(pager: Pager, width: number, height: number): Line[] {
  const { file, line, column, excerpt, search } = pager;
  const selected = excerpt?.lines[line - excerpt.first];
  const searched = search ? `  /${search.text}/${search.hits ? "" : " searching…"}` : "";
  const own = selected?.place ?? pager;
  const place = selected === undefined ? `${file}  reading…` : `${own.file}:${own.line}`;
  const scope = pager.around === undefined ? "" : scopeOf(pager);
  // The end of a long path says most.
  const room = Math.max(30, width - scope.length - searched.length - 2);
  const name = place.length > room ? `…${place.slice(1 - room)}` : place;
  const title = lineOf(
    [span(` ${scope}${printable(name)}`, "title"), span(printable(searched))],
    width,
  );
  if (excerpt === null || selected === undefined) return [title];
  const wrappedRows = Math.floor(height / 4);
  const rows = height - wrappedRows - 2;
  const centred = line - excerpt.first - Math.floor(rows / 2);
  const from = Math.max(0, Math.min(centred, excerpt.lines.length - rows));
  const top = excerpt.first + from;
  const hits = search?.hits?.byFile.get(file)?.filter((hit) => hit >= top && hit < top + rows);
  const list = excerpt.lines.slice(from, from + rows).map(({ row, isTrouble }, i) => {
    const isHit = hits?.includes(top + i) === true;
    const number = scope === "" ? `${String(top + i).padStart(String(top + rows).length)} ` : "";
    const text = span(printable(row.slice(column)), isHit || isTrouble ? "warn" : "plain");
    const drawn = lineOf(
      [span(`${isHit ? "*" : isTrouble ? "!" : " "}${number}`, "dim"), text],
      width,
    );
    return top + i === line ? restyle(drawn, "select") : drawn;
  });
  const wrapped = wrapText(printable(selected.text.slice(column)), width - 2);
  const rule = wrapped.length > wrappedRows ? "── → shows the rest of the line " : "";
  return [
    title,
    ...list,
    lineOf([span(rule.padEnd(width, "─"), "dim")], width),
    ...wrapped.slice(0, wrappedRows).map((text) => lineOf([span(` ${text}`)], width)),
  ];
}

/** Which of the lines of all files are shown. */
function scopeOf({ words, only, hidden = [] }: Pager): string {
  const parts = ["all files"];
  if (only) parts.push("one pattern");
  else if (hidden.length > 0) parts.push(`${counted(hidden.length, "pattern")} hidden`);
  if (words) parts.push(`&${printable(words)}`);
  return `${parts.join("  ")}  `;
}
