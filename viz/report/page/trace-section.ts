import { formatTime, type TraceNote } from "../../../core/view/index.js";
import {
  failedReadIn,
  foldedRows,
  foldLabel,
  hostsOfTrace,
  laneNames,
  laneSigns,
  noteSentence,
  openingOf,
  registerHistoryOf,
} from "../../analysis/incident/index.js";
import type { Timeline } from "../../analysis/timeline/index.js";
import { type PageSection, plain, tag } from "../../page/index.js";
import { registersPicture } from "../../pictures/index.js";

const [ROWS_BEFORE, ROWS_AFTER] = [150, 4];
/** The first messages with the value are shown however long before the removal they were sent. */
const VALUE_ROWS = 12;
const LANE = 8;

/** A reversed column is scrolled to its end, so the list opens at the removal and the failed read without a script. */
const STYLE = `<style>
.trace { font: .8rem/1.3 ui-monospace, "DejaVu Sans Mono", monospace; white-space: pre; max-height: 26rem; overflow: auto; display: flex; flex-direction: column-reverse; }
.trace a { display: block; color: inherit; text-decoration: none; scroll-margin-top: 12rem; }
.trace a[href]:hover { text-decoration: underline; }
.trace .gone { color: var(--bad); font-weight: 700; }
.trace .event { background: var(--rebooting); }
.trace :target { background: var(--member); }
.trace b { display: block; position: sticky; top: 0; background: var(--paper); }
</style>`;

/** The lanes up to the removal of the followed value, and then the events and the failed read. Each row links to its cause. */
export function traceSections(notes: readonly TraceNote[]): PageSection[] {
  const opening = openingOf(notes);
  if (opening === undefined) return [];
  const hosts = hostsOfTrace(notes);
  const all = foldedRows(notes, [opening]);
  const centre = all.findIndex(({ note }) => note === opening);
  const afterwards = all.slice(centre + 1).filter(({ note }) => note.kind === "event");
  const kept = new Set([
    ...notes.filter(({ value }) => value).slice(0, VALUE_ROWS),
    ...afterwards.slice(-ROWS_AFTER).map(({ note }) => note),
    ...failedReadIn(notes),
  ]);
  const rows = all.filter(
    ({ note }, i) =>
      kept.has(note) ||
      note.id === opening.cause ||
      (i >= centre - ROWS_BEFORE && i <= centre + ROWS_AFTER),
  );
  const items = rows.map((shown) => {
    const { note } = shown;
    const link = rows.some((row) => row.note.id === note.cause) && { href: `#note-${note.cause}` };
    const text = `${formatTime(note.at)} ${laneSigns(note, hosts, LANE)}${foldLabel(shown)}${noteSentence(note)}`;
    return tag(
      "a",
      { id: `note-${note.id}`, class: note.holding ?? note.kind, ...link },
      plain(text),
    );
  });
  const names = tag("b", {}, plain("time".padEnd(12) + laneNames(hosts, LANE)));
  const body =
    STYLE +
    tag("p", { class: "faint" }, "Click a row for the message that led to it.") +
    tag("div", { class: "trace", tabindex: 0 }, tag("div", {}, names, ...items));
  return [{ id: "trace", title: "Messages and file calls", body }];
}

/** The operations on a key that no order explains. The picture is scrolled to its end, where the read is. */
export function historySections(timeline: Timeline): PageSection[] {
  const history = registerHistoryOf(timeline);
  if (history === null) return [];
  return [
    {
      id: "operations",
      title: "Operations on the key",
      body: tag(
        "div",
        { style: "overflow: auto; display: grid; direction: rtl; --ink: #000" },
        tag("div", { dir: "ltr" }, registersPicture(history)),
      ),
    },
  ];
}
