/**
 * Finds what changed in real logs, for any program: kinds of lines that are new or have surged, and writers that fell silent.
 *
 * templates.ts counts the lines as they are read, signs.ts finds the changes in these counts, and episodes.ts chooses those to show.
 */
export { changeFacts } from "./episodes.js";
export { type Line, TemplateTable, templateOf, type Writers, weightOf } from "./templates.js";
