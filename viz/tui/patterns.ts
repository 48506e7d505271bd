/** The state of the list of patterns: what changed, the rate of each writer, and all templates. */
import { sum } from "d3";
import { counted } from "../../core/view/index.js";
import { sourceOf } from "../analysis/incident/index.js";
import { facts, type Timeline } from "../analysis/timeline/index.js";
import type { FilePlace, Pattern, Patterns } from "./log-files.js";
import { openMerged, whyNoFiles } from "./merged.js";
import type { PatternList, PatternRow, UiState } from "./ui-state.js";

/** A key in the list, or a reply of the files. */
export type PatternAction =
  | { readonly kind: "toggle" | "lines" | "hide" | "section" }
  | { readonly kind: "scroll"; readonly by: number }
  | { readonly kind: "counted"; readonly patterns: Patterns }
  | { readonly kind: "failed"; readonly problem: string };

/** The lines with which something changed. */
export const changedPlaces = (timeline: Timeline): FilePlace[] =>
  [...facts(timeline, ["log.changed"])].flatMap((fact) => sourceOf(fact) ?? []);

/** Returns the next state of the list. Pure: `serveFiles` counts the lines. */
export function reducePatterns(ui: UiState, action: PatternAction, timeline: Timeline): UiState {
  const { isOpen, row, hidden } = ui.patterns;
  const rows = ui.patterns.rows ?? [];
  const selected = rows[row];
  const changed = (change: Partial<PatternList>, message: string = ""): UiState => ({
    ...ui,
    patterns: { ...ui.patterns, ...change },
    message,
  });
  switch (action.kind) {
    case "toggle": {
      const problem = whyNoFiles(ui, timeline);
      if (problem !== null) return { ...ui, message: problem };
      const opens = !isOpen || ui.pager !== null;
      return { ...changed({ isOpen: opens }), pager: null, playing: false, help: false };
    }
    case "scroll":
      return changed({ row: Math.max(0, Math.min(rows.length - 1, row + action.by)) });
    case "section": {
      const next = rows.findIndex(({ section }, i) => i > row && section !== selected?.section);
      return changed({ row: Math.max(0, next) });
    }
    case "lines":
      return selected ? openMerged(ui, timeline, { only: selected.key }) : ui;
    case "hide": {
      if (selected === undefined) return ui;
      const others = hidden.filter((key) => key !== selected.key);
      return others.length < hidden.length
        ? changed({ hidden: others })
        : changed(
            { hidden: [...hidden, selected.key] },
            "m now leaves these lines out; x undoes that",
          );
    }
    case "counted": {
      const { uncounted } = action.patterns;
      const note = `left out ${counted(uncounted, "line")} without a time, or of too many kinds`;
      return changed({ rows: rowsOf(action.patterns) }, uncounted > 0 ? note : "");
    }
    case "failed":
      return changed({ isOpen: false }, action.problem);
  }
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
