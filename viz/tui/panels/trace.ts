import { formatTime, printable, type TraceNote } from "../../../core/view/index.js";
import { laneNames, laneSigns, noteSentence } from "../../analysis/incident/index.js";
import { type Line, lineOf, restyle, type Style, span, wrapText } from "../cells.js";
import type { TraceView } from "../ui-state.js";

const DETAIL_ROWS = 3;

function styleOf({ kind, holding, value }: TraceNote): Style {
  if (holding === "gone") return "bad";
  if (kind === "event" || kind === "power-loss") return "warn";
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
  const list = rows.slice(top, top + room).map(({ note, folded }) => {
    const mark = note === selected ? "›" : note.id === selected.cause ? "↳" : " ";
    const line = lineOf(
      [
        span(`${mark}${formatTime(note.at).slice(2)} `, "dim"),
        span(`${laneSigns(note, hosts, lane).slice(0, 1 - lane)} `, styleOf(note)),
        span(folded === 0 ? "" : `${folded + 1}× `, "accent"),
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
    ...wrapText(printable(noteSentence(selected)), width - 2)
      .slice(0, DETAIL_ROWS)
      .map((text) => lineOf([span(` ${text}`)], width)),
  ];
}
