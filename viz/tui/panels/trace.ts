import { formatTime, printable, type TraceNote } from "../../../core/view/index.js";
import { foldLabel, laneNames, laneSigns, noteSentence } from "../../analysis/incident/index.js";
import { type Line, lineOf, restyle, type Style, span, wrapText } from "../cells.js";
import type { TraceView } from "../ui-state.js";

const DETAIL_ROWS = 3;

function styleOf({ kind, holding, value }: TraceNote): Style {
  if (holding === "gone") return "bad";
  if (kind === "event" || kind === "power-loss" || kind === "connection") return "warn";
  return (holding ?? value)
    ? "good"
    : kind === "message"
      ? "plain"
      : kind === "file"
        ? "dim"
        : "info";
}

/** The rows before and after the selected one, and that note in full. */
export function traceLines(
  { hosts, notes, rows, row, word }: TraceView,
  width: number,
  height: number,
): Line[] {
  const selected = rows[row]?.note;
  if (selected === undefined) return [];
  const longest = Math.max(...hosts.map(({ length }) => length));
  const lane = Math.max(2, Math.min(longest + 1, Math.floor((width * 0.36) / hosts.length)));
  const room = height - DETAIL_ROWS - 2;
  // Causes lie above.
  const top = Math.max(0, Math.min(row - Math.floor(room * 0.8), rows.length - room));
  const list = rows.slice(top, top + room).map((shown) => {
    const { note } = shown;
    const mark = note === selected ? "›" : note.id === selected.cause ? "↳" : " ";
    const line = lineOf(
      [
        span(`${mark}${formatTime(note.at).slice(2)} `, "dim"),
        span(`${laneSigns(note, hosts, lane).slice(0, 1 - lane)} `, styleOf(note)),
        span(foldLabel(shown), "accent"),
        span(printable(`${note.kind === "power-loss" ? "lost " : ""}${note.text}`), styleOf(note)),
      ],
      width,
    );
    return note === selected ? restyle(line, "select") : line;
  });
  const changes = notes.slice(0, notes.indexOf(selected) + 1).filter(({ holding }) => holding);
  const held = [
    ...new Map(changes.map(({ host, holding }) => [host, `${holding} on ${host}`])).values(),
  ];
  const rule = held.length === 0 ? "" : printable(`── the value is ${held.join(", ")} `);
  return [
    lineOf(
      [
        span(printable(`${" time".padEnd(11)}${laneNames(hosts, lane)}`), "title"),
        span(word && printable(`only with "${word}"`)),
      ],
      width,
    ),
    ...list,
    lineOf([span(rule.padEnd(width, "─"), "dim")], width),
    ...detailOf(selected, width - 2).map((text) => lineOf([span(` ${text}`)], width)),
  ];
}

/** Shortens the text of a note until its sentence fits, because the source line comes last. */
function detailOf(note: TraceNote, width: number): string[] {
  for (let most = DETAIL_ROWS * width; ; most -= 10) {
    const lines = wrapText(printable(noteSentence(note, most)), width);
    if (lines.length <= DETAIL_ROWS || most <= 30) return lines.slice(0, DETAIL_ROWS);
  }
}
