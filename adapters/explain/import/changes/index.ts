/**
 * Finds what changed in real logs, for any program: kinds of lines that are new or have surged, and writers that fell silent.
 *
 * templates.ts counts the lines as they are read, signs.ts finds the changes in these counts, and episodes.ts chooses those to show.
 */
export { changeFacts } from "./episodes.js";
export type { Run } from "./runs.js";
export { OF_THE_SYSTEM } from "./signs.js";
export {
  type Line,
  TemplateTable,
  templateOf,
  type Writer,
  type Writers,
  weightOf,
} from "./templates.js";
