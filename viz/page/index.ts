/**
 * The shell of HTML pages that are one file and work offline.
 *
 * - `page`: a file with sections, and a moment that the reader selects in all pictures at once
 * - `plot`: a picture with axes, as wide as the page
 * - `tag`, `plain`: markup, and text that can't become markup
 */
export { date } from "./date.js";
export type { Browser, PageElement, PageEvent } from "./dom.js";
export { type Html, json, plain, tag } from "./html.js";
export { type PageSection, page, type TrackStep } from "./page.js";
export {
  PLOT_WIDTH,
  plot,
  type Tick,
  ticks,
  tickText,
  timeTicks,
} from "./plot.js";
export { COLOURS } from "./style.js";
