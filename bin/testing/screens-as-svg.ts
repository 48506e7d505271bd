/** Draws screens of a terminal as one SVG, which shows them in turn. It has no script, so it also moves in a README. */
import { widthOf } from "../../core/text/words/index.js";

export interface Shot {
  /** Lines with the escape sequences of colours. */
  readonly screen: string;
  readonly caption: string;
  readonly seconds: number;
}

const [CELL, LINE] = [8, 17];
const [PLAIN, DIM, BOLD] = ["#d0d7de", "#8b949e", "#ffffff"];

/** By the number of the escape sequence. */
const COLOURS: Readonly<Record<string, string>> = {
  31: "#ff7b72",
  32: "#56d364",
  33: "#e3b341",
  35: "#d2a8ff",
  36: "#56d4dd",
};

interface Pen {
  readonly colour?: string | undefined;
  readonly weight?: string | undefined;
  readonly isInverse?: boolean;
}

function changed(pen: Pen, code: string): Pen {
  if (code === "0" || code === "") return {};
  if (code === "1" || code === "2") return { ...pen, weight: code === "1" ? BOLD : DIM };
  if (code === "7") return { ...pen, isInverse: true };
  return code.startsWith("3") ? { ...pen, colour: COLOURS[code] } : pen;
}

/** Each text gets its place and length, so that columns stay aligned in any font. */
function drawn(text: string, column: number, row: number, pen: Pen): string {
  const shown = text.trim();
  const x = (column + 1 + text.length - text.trimStart().length) * CELL;
  const box = `x="${(column + 1) * CELL}" y="${(row + 0.55) * LINE}" width="${widthOf(text) * CELL}"`;
  const behind = pen.isInverse ? `<rect ${box} height="${LINE}" fill="#264f78"/>` : "";
  const escaped = shown.replaceAll("&", "&amp;").replaceAll("<", "&lt;").replaceAll(" ", "\u00a0");
  const place = `x="${x}" y="${((row + 1.3) * LINE).toFixed(1)}" textLength="${widthOf(shown) * CELL}"`;
  const fill = pen.colour ?? pen.weight ?? PLAIN;
  return behind + (shown && `<text ${place} fill="${fill}">${escaped}</text>`);
}

function drawnScreen(screen: string): string {
  let pen: Pen = {};
  const lines = screen.split("\n").map((line, row) => {
    let column = 0;
    return `m${line}`.split("\u001b[").map((part, i) => {
      const end = part.indexOf("m");
      if (i > 0) pen = part.slice(0, end).split(";").reduce(changed, pen);
      // A font may take such signs from another font, with another width.
      const runs = part.slice(end + 1).match(/[ -~]+|([^ -~])\1*/gu) ?? [];
      return runs.map((run) => {
        column += widthOf(run);
        return drawn(run, column - widthOf(run), row, pen);
      });
    });
  });
  return lines
    .map((line) => line.flat().join(""))
    .filter(Boolean)
    .join("\n");
}

export function screensAsSvg(shots: readonly Shot[], columns: number, rows: number): string {
  const total = shots.reduce((sum, { seconds }) => sum + seconds, 0);
  const share = (seconds: number): string => `${((100 * seconds) / total).toFixed(2)}%`;
  let begin = 0;
  const rules = shots.map(({ seconds }, i) => {
    begin += seconds;
    const times = `0%{opacity:0}${share(begin - seconds)}{opacity:1}${share(begin)}{opacity:0}`;
    return `@keyframes s${i}{${times}}#s${i}{animation:s${i} ${total}s step-end infinite}`;
  });
  const groups = shots.map(({ caption, screen }, i) => {
    const below = drawn(caption, 0, rows, { colour: COLOURS[35] });
    return `<g id="s${i}" opacity="${i === 0 ? 1 : 0}">\n${drawnScreen(screen)}\n${below}</g>`;
  });
  const size = `width="${(columns + 2) * CELL}" height="${(rows + 2) * LINE}"`;
  const style = `<style>@media (prefers-reduced-motion:no-preference){\n${rules.join("\n")}\n}</style>\n`;
  return `<svg xmlns="http://www.w3.org/2000/svg" ${size} font-family="monospace" font-size="13">
<title>orrery replay</title>
${shots.length > 1 ? style : ""}<rect ${size} rx="6" fill="#0d1117"/>
${groups.join("\n")}
</svg>
`;
}
