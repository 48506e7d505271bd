import { formatDuration, printable } from "../../../core/view/index.js";
import { claimText } from "../../analysis/incident/index.js";
import { daemonHistoryOf } from "../../analysis/timeline/index.js";
import { type Line, lineOf, restyle, type Span, type Style, span, wrapText } from "../cells.js";
import { problemPlace } from "../story-steps.js";
import { rule, type Scene } from "./scene.js";

/** Moments closer than this happened at once for a reader, in µs. */
const NOTABLE = 10_000;

const ROLE: Readonly<Record<string, readonly [sign: string, style: Style]>> = {
  origin: ["►", "warn"],
  step: ["│", "dim"],
  loss: ["✗", "bad"],
};

/** Why the chosen problem happened: its sentence, then the moments that led to it. */
export function whyLines(scene: Scene, width: number, height: number): Line[] {
  const { findings, ui } = scene;
  const sentence =
    ui.problem === null ? [] : wrapText(`${findings.story(ui.problem).sentence}.`, width - 2);
  const head = sentence.map((text) => lineOf([span(` ${text}`, "bold")], width));
  return storyLines(scene, width, height, head);
}

/** The moments that led to the chosen problem, below some lines. The chosen moment is always visible. */
export function storyLines(
  scene: Scene,
  width: number,
  height: number,
  head: readonly Line[] = [],
): Line[] {
  const { findings, ui } = scene;
  const { problems } = findings;
  const steps = stepLines(scene, width);
  const chosen = steps.findIndex((line) => line.isChosen);
  const end = steps.findLastIndex((line) => line.isChosen) + 1;
  const room = height - 1;
  // The sentence stays, and loses its end only if the chosen moment has no room beside it.
  const kept = head.slice(0, Math.max(0, room - (end - chosen)));
  const rest = room - kept.length;
  // What follows a cause says more than what came before it.
  const from = Math.max(
    0,
    steps.findIndex(({ isFirst }, i) => isFirst && (i >= steps.length - rest || i === chosen)),
  );
  const later = steps.slice(from + rest).filter(({ isFirst }) => isFirst).length;
  const place = problemPlace(ui.problem, problems) + 1;
  const notes = [
    later > 0 && `↓ ${later} more`,
    senderNote(scene) || (problems.length > 1 && `problem ${place} of ${problems.length}, p next`),
  ];
  const title = rule(scene, "details", "why", notes.filter(Boolean).join(", "), width);
  return [title, ...kept, ...steps.slice(from, from + rest).map(({ line }) => line)];
}

/** Names the step that sent the message which the step at the cursor got; "" if there is none. */
function senderNote({ timeline, ui, clock }: Scene): string {
  if (timeline.store.kind(ui.cursor) !== "host.daemon-stepped") return "";
  const got = daemonHistoryOf(timeline).messages.receivedBy(ui.cursor);
  if (got === undefined || got.sent < 0) return "";
  const time = clock.format(timeline.store.at(got.sent));
  return `${printable(got.from)} sent this message at ${time}, c goes there`;
}

interface StepLine {
  readonly line: Line;
  readonly isChosen: boolean;
  /** It begins a moment. */
  readonly isFirst: boolean;
}

function stepLines(scene: Scene, width: number): StepLine[] {
  const { findings, ui, clock } = scene;
  if (ui.problem === null) return [];
  const { steps } = findings.story(ui.problem);
  return steps.flatMap((step, i) => {
    const [sign, style] = ROLE[step.role] ?? [" ", "plain"];
    const time = clock.format(step.at);
    const before = steps[i - 1];
    const since = before === undefined ? 0 : step.at - before.at;
    const later = since >= NOTABLE ? `  (${formatDuration(since)} later)` : "";
    const where = step.source === undefined ? "" : `  ${step.source.file}:${step.source.line}`;
    const indent = time.length + 4;
    const isChosen = i === ui.step;
    return wrapText(`${claimText(step)}${later}${where}`, width - indent - 1).map(
      (text, row): StepLine => {
        const start: Span[] =
          row === 0
            ? [span(` ${sign} `, style), span(`${time} `, "dim")]
            : [span(" ".repeat(indent))];
        const line = lineOf([...start, span(text, step.role === "step" ? "plain" : style)], width);
        return { line: isChosen ? restyle(line, "select") : line, isChosen, isFirst: row === 0 };
      },
    );
  });
}
