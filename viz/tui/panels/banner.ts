import { type Line, lineOf, span, wrapText } from "../cells.js";
import { noProblem, problemPlace } from "../story-steps.js";
import type { Scene } from "./scene.js";

/** The sentence of the chosen problem in at most `rows` lines. */
export function bannerLines(scene: Scene, width: number, rows: number): Line[] {
  const { findings, ui } = scene;
  const { problems } = findings;
  if (ui.problem === null) {
    const text = problems.length === 0 ? noProblem(findings) : "p shows the worst problem";
    return wrapText(text, width - 1)
      .slice(0, rows)
      .map((part) => lineOf([span(` ${part}`, "dim")], width));
  }
  const { sentence } = findings.story(ui.problem);
  const place = problemPlace(ui.problem, problems) + 1;
  const count = problems.length > 1 ? ` (${place}/${problems.length})` : "";
  const texts = wrapText(`${sentence}.${count}`, width - 3);
  return texts.slice(0, rows).map((text, row) => {
    const isCut = row === rows - 1 && texts.length > rows;
    const shown = isCut ? `${text.slice(0, Math.max(0, width - 14))}… w: all` : text;
    return lineOf([span(row === 0 ? " ✗ " : "   ", "bad"), span(shown, "bold")], width);
  });
}
