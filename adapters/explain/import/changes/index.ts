/**
 * Finds what changed in real logs, for any program: kinds of lines that are new or have surged, and writers that fell silent.
 *
 * templates.ts counts the lines as they are read, signs.ts finds the changes in these counts, and episodes.ts chooses those to show.
 * mentions.ts notes for `lives/` which names the lines have.
 */
export { changeFacts } from "./episodes.js";
export type { Mention } from "./mentions.js";
export { BACK, isLoss, LOST, type Name, namesIn, type Tone, TROUBLED } from "./names.js";
export type { Run } from "./runs.js";
export {
  type Line,
  OF_THE_SYSTEM,
  TemplateTable,
  templateOf,
  type Writer,
  type Writers,
  weightOf,
} from "./templates.js";
