import { counted } from "../../core/view/index.js";
import { readingOf } from "../analysis/incident/index.js";
import type { Timeline } from "../analysis/timeline/index.js";
import { makeRoom, type PagerDraft, type UiDraft, unproxied } from "./draft.js";
import { type Filter, Matches, parseFilter, quoted } from "./filter.js";
import type { Excerpt, FilePlace, Hits, Merged } from "./log-files.js";
import { inOwnFile, readsOn, showMerged, toTrouble } from "./merged.js";
import { jump } from "./moves.js";
import { placeOf } from "./sources.js";
import type { Pager } from "./ui-state.js";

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
export function openFile(ui: UiDraft, timeline: Timeline): void {
  // The beginning and the end of the log have no line of their own.
  const place = placeOf(timeline.store, Math.max(0, Math.min(ui.cursor, timeline.length - 2)));
  if (place === null) ui.message = "this event was not read from a real log";
  else if (ui.filesProblem !== null) ui.message = ui.filesProblem;
  else {
    const line = Math.max(1, place.line);
    ui.pager = { file: place.file, line, column: 0, excerpt: null, search: null };
    makeRoom(ui);
  }
}

/** Begins a search in all files. An empty text ends the search. */
export function searchFor(ui: UiDraft, text: string): void {
  if (ui.pager === null || inOwnFile(ui.pager).around !== undefined) return;
  ui.pager = inOwnFile(ui.pager);
  ui.pager.search = text === "" ? null : { text, pattern: patternOf(text), hits: null };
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
export function filterOrSearch(ui: UiDraft, timeline: Timeline, text: string): void {
  const parsed = parseFilter(text);
  const maySearch =
    ui.filesProblem === null && text !== "" && !/(?:^|\s)(?:!|host:|kind:)/.test(text);
  if (maySearch && (!parsed.ok || matchesNothing(parsed.filter, timeline))) {
    openFile(ui, timeline);
    searchFor(ui, text);
  } else if (parsed.ok) {
    ui.filter = text;
    const hasAllLines =
      timeline.store.kinds.includes("log.line") &&
      timeline.length >= (readingOf(timeline)?.lines ?? 0);
    if (maySearch && !hasAllLines)
      ui.message = "only events are filtered; enter and then / searches all lines";
  } else {
    ui.prompt = { kind: "filter", text };
    ui.message = parsed.error;
  }
}

function matchesNothing(filter: Filter, { store }: Timeline): boolean {
  const matches = new Matches(filter, store);
  while (!matches.complete && matches.count === 0) matches.advance(1_000);
  return matches.count === 0;
}

/** Goes to the line whose number was typed. */
export function goToLine(ui: UiDraft, text: string): void {
  if (ui.pager !== null && /^\d+$/.test(text)) selectLine(ui.pager, Number(text));
  else ui.message = `invalid line: ${text} (try 1234)`;
}

/** Changes the pager. It reads no file: `serveFiles` reads what the state lacks. */
export function reducePager(ui: UiDraft, action: PagerAction, timeline: Timeline): void {
  const { pager } = ui;
  if (pager === null) return;
  switch (action.kind) {
    case "scroll":
      if (!readsOn(ui, pager, action.by)) selectLine(pager, pager.line + action.by);
      break;
    case "trouble":
      toTrouble(ui, pager, action.direction, timeline);
      break;
    case "pan":
      pager.column = Math.max(0, pager.column + action.by);
      break;
    case "hit":
    case "hit-file":
      toHit(
        ui,
        pager,
        action.kind === "hit" ? pager.line : action.direction * Infinity,
        action.direction,
      );
      break;
    case "to-record":
      if (pager.around === undefined) toRecord(ui, pager, timeline);
      else ui.pager = inOwnFile(pager);
      break;
    case "merged":
      showMerged(ui, pager, action.merged, timeline);
      break;
    case "read":
      pager.excerpt = action.excerpt;
      selectLine(pager, pager.line);
      ui.message = action.excerpt.warning || ui.message;
      break;
    case "found":
      pager.search &&= { ...pager.search, hits: action.hits };
      toHit(ui, pager, pager.line - 1, 1);
      break;
    case "read-failed":
      ui.pager = null;
      ui.prompt = null;
      ui.message = action.problem;
      break;
    case "search-failed":
      searchFor(ui, "");
      ui.message = action.problem;
  }
}

function selectLine(pager: PagerDraft, line: number): void {
  const { excerpt } = pager;
  const last = excerpt?.reachesEnd
    ? excerpt.first + excerpt.lines.length - 1
    : Number.MAX_SAFE_INTEGER;
  pager.line = Math.max(1, Math.min(last, line));
}

/** Selects the first match beyond a line, in this file or the following ones, and starts over after the last. */
function toHit(ui: UiDraft, pager: PagerDraft, from: number, direction: 1 | -1): void {
  if (pager.search === null) ui.message = "/ searches all files";
  const hits = unproxied(pager.search)?.hits;
  if (hits == null) return;
  const files = [...hits.byFile];
  const here = files.findIndex(([file]) => file === pager.file);
  const skipped =
    hits.skipped === 0 ? "" : `; skipped ${counted(hits.skipped, "binary or unreadable file")}`;
  for (let step = 0; step <= files.length; step++) {
    const [file = "", all = []] = files.at((here + step * direction) % files.length) ?? [];
    const beyond = step === 0 ? all.filter((line) => (line - from) * direction > 0) : all;
    const line = beyond.at(direction === 1 ? 0 : -1);
    if (line === undefined) continue;
    if (file !== pager.file) pager.excerpt = null;
    pager.file = file;
    pager.line = line;
    ui.message = matchText(hits, pager) + skipped;
    return;
  }
  ui.message = `no line matches in ${counted(files.length, "file")}${skipped}`;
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
function toRecord(ui: UiDraft, { file, line }: Pager, timeline: Timeline): void {
  const distanceOf = (index: number): number => {
    const place = placeOf(timeline.store, index);
    return place?.file === file ? Math.abs(place.line - line) : Infinity;
  };
  let nearest = { index: ui.cursor, distance: distanceOf(ui.cursor) };
  for (let index = 0; index < timeline.length && nearest.distance > 0; index++) {
    const distance = distanceOf(index);
    if (distance < nearest.distance) nearest = { index, distance };
  }
  if (nearest.distance === Infinity) ui.message = "no event was read from this file; esc goes back";
  else {
    ui.pager = null;
    ui.patterns.isOpen = false;
    jump(ui, timeline, nearest.index, "");
  }
}
