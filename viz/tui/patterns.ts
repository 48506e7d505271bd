/** The state of the list of patterns: what changed, the rate of each writer, and all templates. */
import { sum } from "d3";
import { counted } from "../../core/view/index.js";
import { sourceOf } from "../analysis/incident/index.js";
import { facts, type Timeline } from "../analysis/timeline/index.js";
import { makeRoom, type UiDraft, unproxied } from "./draft.js";
import type { FilePlace, Pattern, Patterns } from "./log-files.js";
import { canReadFiles, openMerged } from "./merged.js";
import type { PatternRow } from "./ui-state.js";

/** A key in the list, or a reply of the files. */
export type PatternAction =
  | { readonly kind: "toggle" | "lines" | "hide" | "section" }
  | { readonly kind: "scroll"; readonly by: number }
  | { readonly kind: "counted"; readonly patterns: Patterns }
  | { readonly kind: "failed"; readonly problem: string };

/** The lines with which something changed. */
export const changedPlaces = (timeline: Timeline): FilePlace[] =>
  [...facts(timeline, ["log.changed"])].flatMap((fact) => sourceOf(fact) ?? []);

/** Changes the list. It reads no file: `serveFiles` counts the lines. */
export function reducePatterns(ui: UiDraft, action: PatternAction, timeline: Timeline): void {
  const list = ui.patterns;
  const rows = unproxied(list.rows) ?? [];
  const selected = rows[list.row];
  switch (action.kind) {
    case "toggle":
      if (!canReadFiles(ui, timeline)) break;
      list.isOpen = !list.isOpen || ui.pager !== null;
      ui.pager = null;
      makeRoom(ui);
      sayUncounted(ui);
      break;
    case "scroll":
      list.row = Math.max(0, Math.min(rows.length - 1, list.row + action.by));
      break;
    case "section":
      list.row = Math.max(
        0,
        rows.findIndex(({ section }, i) => i > list.row && section !== selected?.section),
      );
      break;
    case "lines":
      if (selected) openMerged(ui, timeline, { only: selected.key });
      break;
    case "hide": {
      if (selected === undefined) break;
      const others = list.hidden.filter((key) => key !== selected.key);
      const hides = others.length === list.hidden.length;
      list.hidden = hides ? [...others, selected.key] : others;
      if (hides) ui.message = "m now leaves these lines out; x undoes that";
      break;
    }
    case "counted":
      list.rows = rowsOf(action.patterns);
      list.errors = action.patterns.errors;
      list.isStale = false;
      list.uncounted = action.patterns.uncounted;
      sayUncounted(ui);
      break;
    case "failed":
      if (list.isOpen || ui.message === "") ui.message = action.problem;
      list.isOpen = false;
      list.isStale = false;
      list.errors = new Float64Array();
  }
}

function sayUncounted(ui: UiDraft): void {
  const { isOpen, uncounted } = ui.patterns;
  if (isOpen && uncounted > 0)
    ui.message = `left out ${counted(uncounted, "line")} without a time, or of too many kinds`;
}

function rowsOf({ writers, templates }: Patterns): PatternRow[] {
  const section = (name: PatternRow["section"], all: readonly Pattern[]): PatternRow[] =>
    all.map((pattern) => ({ ...pattern, section: name, total: sum(pattern.counts) }));
  const onset = ({ counts }: Pattern): number => counts.findIndex((count) => count > 0);
  const byTotal = (a: PatternRow, b: PatternRow): number => b.total - a.total;
  const byHost = (a: Pattern, b: Pattern): number =>
    [...a.hosts].join().localeCompare([...b.hosts].join(), "en", { numeric: true });
  const changes = templates.filter(({ isMarked }) => isMarked);
  return [
    ...section("changes", changes).sort((a, b) => onset(a) - onset(b)),
    ...section("rates", writers).sort((a, b) => byHost(a, b) || byTotal(a, b)),
    ...section("templates", templates).sort(byTotal),
  ];
}
