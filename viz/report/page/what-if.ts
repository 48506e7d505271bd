import type { Micros } from "../../../core/kernel/index.js";
import { quoteWord } from "../../../core/models/shell/index.js";
import { counted, formatDuration } from "../../../core/view/index.js";
import type { Span } from "../../analysis/timeline/index.js";
import { type Html, plain, tag } from "../../page/index.js";
import { element } from "../../pictures/index.js";

/** The run of a log with one thing changed. */
export interface WhatIfRun {
  /** What the change means. */
  readonly about: string;
  /** The options of `orrery run` that make it; empty if it takes a change of the scenario. */
  readonly options: readonly string[];
  /** When the problem was there. Empty if it did not happen. */
  readonly spans: readonly Span[];
  readonly end: Micros;
}

export interface WhatIfRuns {
  readonly runs: readonly WhatIfRun[];
  /** Changes for which there was no time. */
  readonly skipped: number;
}

/** Widths of the small pictures, in the units of their SVG. */
const WIDTH = 300;

/** A change of the problem's length below this share makes no difference. */
const DIFFERENCE = 0.1;

/** Shows a small picture of each run in which a change made a difference, the best one first. */
export function whatIfSection(
  { runs, skipped }: WhatIfRuns,
  spans: readonly Span[],
  end: Micros,
): Html {
  const before = lengthOf(spans, end);
  const changed = runs
    .map((run) => ({ run, length: lengthOf(run.spans, run.end) }))
    .filter(({ run: { spans: left }, length }) => {
      return left.length === 0 || Math.abs(length - before) > before * DIFFERENCE;
    })
    .sort((a, b) => a.length - b.length);
  const row = (text: Html, verdict: Html, shown: readonly Span[], until: Micros): Html =>
    tag("li", {}, tag("div", {}, text), strip(shown, Math.max(until, end), until), verdict);
  const rows = changed.map(({ length, run }) => {
    const command = run.options.map(quoteWord).join(" ");
    const text = `${command && tag("code", {}, plain(command))} ${plain(run.about)}`;
    const [name, verdict] =
      run.spans.length === 0
        ? ["good", "It does not happen."]
        : [undefined, `It lasts ${formatDuration(length)}.`];
    return row(text, tag("span", { class: name }, plain(verdict)), run.spans, run.end);
  });
  const same = runs.length - changed.length;
  const notes = [
    ...(same > 0
      ? [`${counted(same, "other change makes", "other changes make")} no difference.`]
      : []),
    ...(skipped > 0 ? [`There was no time for ${skipped} more.`] : []),
  ];
  const lasted = tag("span", {}, plain(`It lasted ${formatDuration(before)}.`));
  return [
    tag(
      "p",
      { class: "faint" },
      "The same run with one thing changed. Options are those of <code>orrery run</code>.",
    ),
    tag("ul", { class: "what-if" }, row("As it was", lasted, spans, end), ...rows),
    tag("p", { class: "faint" }, plain(notes.join(" "))),
  ].join("");
}

function lengthOf(spans: readonly Span[], end: Micros): Micros {
  return spans.reduce((sum, { from, to }) => sum + (to ?? end) - from, 0);
}

/** Draws when the problem was there. */
function strip(spans: readonly Span[], longest: Micros, end: Micros): Html {
  const x = (at: Micros) => (at / Math.max(longest, 1)) * WIDTH;
  const bars = spans.map(({ from, to }) => {
    const width = Math.max(1.5, x((to ?? end) - from));
    return element("rect", { x: x(from), y: 0, width, height: 14, class: "bad" });
  });
  const size = { viewBox: `0 0 ${WIDTH} 14`, preserveAspectRatio: "none", "aria-hidden": "true" };
  const ground = element("rect", { x: 0, y: 0, width: x(end), height: 14, class: "enough" });
  return element("svg", size, [ground, ...bars]);
}
