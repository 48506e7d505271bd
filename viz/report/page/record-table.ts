import type { Micros } from "../../../core/kernel/index.js";
import { formatCount } from "../../../core/view/index.js";
import { type Html, plain, tag } from "../../page/index.js";
import { clockText } from "../clock.js";
import type { Incident, PageRecord } from "./incident.js";

/** What is selected: a record, or a time between records. */
export interface Moment {
  readonly at: Micros;
  /** Null for a time. */
  readonly seq: number | null;
}

/** Index of the selected record, or of the last one before the selected time; -1 if there is none. */
export function indexOfMoment({ records }: Incident, { at, seq }: Moment): number {
  let low = 0;
  let high = records.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    const record = records[middle];
    if (record === undefined) break;
    if (seq === null ? record[1] <= at : record[0] <= seq) low = middle + 1;
    else high = middle;
  }
  return low - 1;
}

/**
 * Lists the records around a moment.
 *
 * @param word - lists only those that contain it
 * @param around - how many before the moment, and how many after it
 */
export function recordTable(incident: Incident, moment: Moment, word = "", around = 30): Html {
  const { names, records, start } = incident;
  const selected = indexOfMoment(incident, moment);
  const wanted = word.trim().toLowerCase();
  const isWanted = ([, , host, kind, text]: PageRecord): boolean =>
    wanted === "" || `${names[host]} ${names[kind]} ${text}`.toLowerCase().includes(wanted);
  const before: number[] = [];
  for (let i = selected; i >= 0 && before.length <= around; i--) {
    if (i === selected || isWanted(records[i] as PageRecord)) before.unshift(i);
  }
  const after: number[] = [];
  for (let i = selected + 1; i < records.length && after.length < around; i++) {
    if (isWanted(records[i] as PageRecord)) after.push(i);
  }
  // The arrow keys select records, so Tab passes them.
  const rows = [...before, ...after].map((i) => {
    const [seq, at, host, kind, text] = records[i] as PageRecord;
    const current = i === selected ? "true" : undefined;
    return tag(
      "tr",
      { "aria-current": current },
      tag("td", {}, tag("a", { href: `#${seq}`, tabindex: -1 }, plain(clockText(start, at)))),
      tag("td", {}, plain(names[host] ?? "")),
      tag("td", {}, plain(names[kind] ?? "")),
      tag("td", {}, plain(text)),
    );
  });
  const heads = ["Time", "Host", "Kind", "What"].map((name) => tag("th", { scope: "col" }, name));
  const all = records.filter((record, i) => i === selected || isWanted(record)).length;
  const part = `${formatCount(rows.length)} of ${formatCount(all)} are listed, around the selected moment. Select the first or the last to see more.`;
  return tag(
    "table",
    { class: "records" },
    rows.length < all ? tag("caption", {}, part) : "",
    tag("thead", {}, tag("tr", {}, ...heads)),
    tag("tbody", {}, ...rows),
  );
}
