import { fieldsOf, printable } from "../../../core/view/index.js";
import { type Source, sourceOf } from "../../analysis/incident/index.js";
import { eventSentence, type Timeline } from "../../analysis/timeline/index.js";
import type { PageRecord } from "./incident.js";

/** Longest text of a record. */
const TEXT_MAX = 240;

/** A line of a real log, after its place. */
export function originalLine({ file, line, text }: Source): string {
  return printable(`${file}:${line}  ${text}`);
}

export interface ChosenRecords {
  readonly records: readonly PageRecord[];
  /** Hosts and kinds; records have their indexes. */
  readonly names: readonly string[];
  /** Records that the page lacks, without the periodic checkpoints. */
  readonly leftOut: number;
}

/**
 * Returns the records for a page, those nearest to the moments that matter first, until they have a size.
 *
 * @param indexes - of the moments that matter
 * @param bytesMax - of the records as JSON
 */
export function chooseRecords(
  timeline: Timeline,
  indexes: readonly number[],
  bytesMax: number,
): ChosenRecords {
  const { store } = timeline;
  const names = new Map<string, number>();
  const chosen = new Map<number, PageRecord>();
  let bytes = 0;
  const idOf = (name: string): number => {
    const known = names.get(name);
    if (known !== undefined) return known;
    names.set(name, names.size);
    bytes += name.length + 3;
    return names.size - 1;
  };
  const add = (index: number): void => {
    if (index < 0 || index >= store.length || chosen.has(index)) return;
    if (store.type(index) === "checkpoint") return;
    const source = sourceOf({ data: fieldsOf(store.data(index)) });
    const words = eventSentence(timeline, index).slice(0, TEXT_MAX);
    const text = source === null ? words : `${words} · ${originalLine(source)}`;
    const [host, kind] = [idOf(printable(store.host(index))), idOf(printable(store.kind(index)))];
    const record = [store.seq(index), store.at(index), host, kind, text] as const;
    chosen.set(index, record);
    // Most text is ASCII. What isn't takes up to three bytes a character.
    bytes += Buffer.byteLength(JSON.stringify(record)) + 1;
  };
  const centres = [...new Set(indexes.length === 0 ? [store.length - 1] : indexes)];
  for (let far = 0; far < store.length && bytes < bytesMax; far++) {
    for (const centre of centres) {
      if (bytes < bytesMax) add(centre - far);
      if (bytes < bytesMax) add(centre + far);
    }
  }
  let all = 0;
  for (let i = 0; i < store.length; i++) if (store.type(i) !== "checkpoint") all++;
  const records = [...chosen].sort(([a], [b]) => a - b).map(([, record]) => record);
  return { records, names: [...names.keys()], leftOut: all - records.length };
}
