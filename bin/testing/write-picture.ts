/** Writes a picture of the README: the first screen of `orrery replay` for the log that is named on the command line. */
import { writeFileSync } from "node:fs";
import { openLog } from "../../adapters/files/orlog/index.js";
import { Timeline } from "../../viz/analysis/timeline/index.js";
import { type Line, type Style, widthOf } from "../../viz/tui/cells.js";
import { frame } from "../../viz/tui/frame.js";
import { Player } from "../../viz/tui/player.js";
import { initialUi } from "../../viz/tui/state.js";
import { traceViewOf } from "../../viz/tui/trace-view.js";
import { openTrace } from "../input/open-trace.js";

const [COLUMNS, ROWS] = [100, 27];
const [CELL, LINE] = [8, 17];

const COLOURS: Readonly<Record<Style, string>> = {
  plain: "#d0d7de",
  dim: "#8b949e",
  bold: "#ffffff",
  title: "#56d4dd",
  good: "#56d364",
  warn: "#e3b341",
  bad: "#ff7b72",
  info: "#56d4dd",
  accent: "#d2a8ff",
  select: "#ffffff",
  selectDim: "#ffffff",
};

/** Each part gets its place and length, so that columns stay aligned in any font. */
function drawn(line: Line, row: number): string {
  let column = 1;
  const parts = line.map(({ text, style }) => {
    const x = column * CELL;
    const shown = text.trimEnd();
    column += widthOf(text);
    const escaped = shown
      .replaceAll("&", "&amp;")
      .replaceAll("<", "&lt;")
      .replaceAll(" ", "\u00a0");
    const place = `x="${x}" y="${(row + 1.3) * LINE}" textLength="${widthOf(shown) * CELL}"`;
    return shown && `<text ${place} fill="${COLOURS[style]}">${escaped}</text>`;
  });
  return parts.join("");
}

const opened = openLog(process.argv[2] ?? "");
if (!opened.ok) throw new Error("Name the log of a run.");
const timeline = Timeline.of(opened.value.header, opened.value.records());
timeline.trace = openTrace(process.argv[2] ?? "", timeline);
const trace = traceViewOf(timeline.trace, true);
const player = new Player(timeline, { ...initialUi(), trace });
player.dispatch({ kind: "worst-problem", stay: false });
const size = `width="${(COLUMNS + 2) * CELL}" height="${(ROWS + 1) * LINE}"`;
writeFileSync(
  new URL(`../../docs/${trace === null ? "replay" : "lanes"}.svg`, import.meta.url),
  `<svg xmlns="http://www.w3.org/2000/svg" ${size} font-family="monospace" font-size="13">
<title>orrery replay</title>
<rect ${size} rx="6" fill="#0d1117"/>
${frame(player.timeline, player.ui, player.matches, COLUMNS, ROWS).map(drawn).join("\n")}
</svg>
`,
);
