import { counted } from "../../core/view/index.js";
import type { Timeline } from "../analysis/timeline/index.js";
import { type Filter, Matches, parseFilter, quoted } from "./filter.js";
import type { Excerpt, FilePlace, Hits, Merged } from "./log-files.js";
import { inOwnFile, readingOn, toTrouble, withMerged } from "./merged.js";
import { jump } from "./moves.js";
import { placeOf } from "./sources.js";
import type { Pager, UiState } from "./ui-state.js";

/** A key in an open file, or a reply of the files. */
export type PagerAction =
  | { readonly kind: "scroll" | "pan"; readonly by: number }
  | { readonly kind: "hit" | "hit-file" | "trouble"; readonly direction: 1 | -1 }
  | { readonly kind: "to-record" }
  | { readonly kind: "read"; readonly excerpt: Excerpt }
  | { readonly kind: "merged"; readonly merged: Merged }
  | { readonly kind: "found"; readonly hits: Hits }
  | { readonly kind: "read-failed" | "search-failed"; readonly problem: string };

/** Opens the file of the selected record at its line. */
export function openFile(ui: UiState, timeline: Timeline): UiState {
  // The beginning and the end of the log have no line of their own.
  const place = placeOf(timeline.store, Math.max(0, Math.min(ui.cursor, timeline.length - 2)));
  if (place === null) return { ...ui, message: "this event was not read from a real log" };
  if (ui.filesProblem !== null) return { ...ui, message: ui.filesProblem };
  const line = Math.max(1, place.line);
  const pager = { file: place.file, line, column: 0, excerpt: null, search: null };
  return { ...ui, pager, playing: false, help: false, message: "" };
}

/** Begins a search in all files. An empty text ends the search. */
export function searchFor(ui: UiState, text: string): UiState {
  if (ui.pager === null || inOwnFile(ui.pager).around !== undefined) return ui;
  const search = text === "" ? null : { text, pattern: patternOf(text), hits: null };
  return { ...ui, pager: { ...inOwnFile(ui.pager), search }, message: "" };
}

/** Also matches the text as it is, because people paste things like `sshd[812]`. */
function patternOf(text: string): RegExp {
  try {
    return new RegExp(`${new RegExp(text).source}|${quoted(text)}`, "i");
  } catch {
    return new RegExp(quoted(text), "i");
  }
}

/** Sets the filter, or searches the files for words that no record has: an empty list would suggest that the logs lack them. */
export function filterOrSearch(ui: UiState, timeline: Timeline, text: string): UiState {
  const parsed = parseFilter(text);
  const closed = { ...ui, prompt: null };
  const isWords = text !== "" && !/(?:^|\s)(?:!|host:|kind:)/.test(text);
  if (ui.filesProblem !== null || !isWords)
    return parsed.ok ? { ...closed, filter: text, message: "" } : { ...ui, message: parsed.error };
  if (!parsed.ok || matchesNothing(parsed.filter, timeline))
    return searchFor(openFile(closed, timeline), text);
  const message = "only events are filtered; enter and then / searches all lines";
  return { ...closed, filter: text, message };
}

function matchesNothing(filter: Filter, { store }: Timeline): boolean {
  const matches = new Matches(filter, store);
  while (!matches.complete && matches.count === 0) matches.advance(1_000);
  return matches.count === 0;
}

/** Goes to the line whose number was typed. */
export function goToLine(ui: UiState, text: string): UiState {
  if (ui.pager === null || !/^\d+$/.test(text))
    return { ...ui, message: `invalid line: ${text} (try 1234)` };
  return { ...ui, pager: atLine(ui.pager, Number(text)), message: "" };
}

/** Returns the next state of the open file. Pure: `serveFiles` reads what the state lacks. */
export function reducePager(ui: UiState, action: PagerAction, timeline: Timeline): UiState {
  const { pager } = ui;
  if (pager === null) return ui;
  switch (action.kind) {
    case "scroll":
      return (
        readingOn(ui, pager, action.by) ?? {
          ...ui,
          pager: atLine(pager, pager.line + action.by),
          message: "",
        }
      );
    case "trouble":
      return toTrouble(ui, pager, action.direction, timeline);
    case "pan":
      return { ...ui, pager: { ...pager, column: Math.max(0, pager.column + action.by) } };
    case "hit":
      return toHit(ui, pager, pager.line, action.direction);
    case "hit-file":
      return toHit(ui, pager, action.direction * Infinity, action.direction);
    case "to-record":
      return pager.around === undefined
        ? toRecord(ui, pager, timeline)
        : { ...ui, pager: inOwnFile(pager), message: "" };
    case "merged":
      return withMerged(ui, pager, action.merged, timeline);
    case "read": {
      const { excerpt } = action;
      const message = excerpt.warning || ui.message;
      return { ...ui, pager: atLine({ ...pager, excerpt }, pager.line), message };
    }
    case "found": {
      const search = pager.search && { ...pager.search, hits: action.hits };
      return toHit(ui, { ...pager, search }, pager.line - 1, 1);
    }
    case "read-failed":
      return { ...ui, pager: null, prompt: null, message: action.problem };
    case "search-failed":
      return { ...searchFor(ui, ""), message: action.problem };
  }
}

function atLine(pager: Pager, line: number): Pager {
  const { excerpt } = pager;
  const last = excerpt?.reachesEnd
    ? excerpt.first + excerpt.lines.length - 1
    : Number.MAX_SAFE_INTEGER;
  return { ...pager, line: Math.max(1, Math.min(last, line)) };
}

/** Selects the first match beyond a line, in this file or the following ones, and starts over after the last. */
function toHit(ui: UiState, pager: Pager, from: number, direction: 1 | -1): UiState {
  if (pager.search === null) return { ...ui, message: "/ searches all files" };
  const { hits } = pager.search;
  if (hits === null) return ui;
  const files = [...hits.byFile];
  const here = files.findIndex(([file]) => file === pager.file);
  const skipped =
    hits.skipped === 0 ? "" : `; skipped ${counted(hits.skipped, "binary or unreadable file")}`;
  for (let step = 0; step <= files.length; step++) {
    const [file = "", all = []] = files.at((here + step * direction) % files.length) ?? [];
    const beyond = step === 0 ? all.filter((line) => (line - from) * direction > 0) : all;
    const line = beyond.at(direction === 1 ? 0 : -1);
    if (line === undefined) continue;
    const excerpt = file === pager.file ? pager.excerpt : null;
    const message = matchText(hits, { file, line }) + skipped;
    return { ...ui, pager: { ...pager, file, line, excerpt }, message };
  }
  return { ...ui, pager, message: `no line matches in ${counted(files.length, "file")}${skipped}` };
}

function matchText({ byFile }: Hits, place: FilePlace): string {
  let [rank, total, files] = [0, 0, 0];
  for (const [file, lines] of byFile) {
    if (file === place.file) rank = total + lines.indexOf(place.line) + 1;
    total += lines.length;
    if (lines.length > 0) files++;
  }
  return `match ${rank} of ${total} in ${counted(files, "file")}; n next, esc back`;
}

/** Closes the file, and selects the record whose line is nearest. */
function toRecord(ui: UiState, pager: Pager, timeline: Timeline): UiState {
  const distanceOf = (index: number): number => {
    const place = placeOf(timeline.store, index);
    return place?.file === pager.file ? Math.abs(place.line - pager.line) : Infinity;
  };
  let nearest = { index: ui.cursor, distance: distanceOf(ui.cursor) };
  for (let index = 0; index < timeline.length && nearest.distance > 0; index++) {
    const distance = distanceOf(index);
    if (distance < nearest.distance) nearest = { index, distance };
  }
  if (nearest.distance === Infinity)
    return { ...ui, message: "no event was read from this file; esc goes back" };
  const patterns = { ...ui.patterns, isOpen: false };
  return jump({ ...ui, pager: null, patterns }, timeline, nearest.index, "");
}
