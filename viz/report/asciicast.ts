import type { Micros } from "../../core/kernel/index.js";
import { printable } from "../../core/view/index.js";
import { type CauseTests, leadOf, storyOf } from "../analysis/incident/index.js";
import { cutShort, type Timeline } from "../analysis/timeline/index.js";
import { clockText } from "./clock.js";
import { type Incident, incidentOf, type LaneState, statesAt } from "./page/index.js";

const WIDTH = 100;

/** Hosts, units and parts of the cluster that fit the screen. */
const STATES_MAX = 24;

/** Frames between two moments of the story. */
const BETWEEN_MAX = 12;

/** How long a moment of the story and a frame between two of them stay, in seconds. */
const STEP_S = 3;
const BETWEEN_S = 0.25;

/**
 * Returns a terminal recording (asciicast v2) of the worst problem: the state of the cluster from moment to moment of its
 * story. `asciinema play` shows it.
 */
export function asciicast(timeline: Timeline, title: string, tests?: CauseTests): string {
  const { incident, stories } = incidentOf(timeline, tests);
  const [story] = stories;
  const sentence =
    `${cutShort(timeline) ?? ""} ${leadOf(timeline, story ?? storyOf(timeline)).join(". ")}.`.trim();
  const { marks = [], view = [0, incident.end] as const } = incident.problems[0] ?? {};
  const frames: { readonly at: Micros; readonly steps: number }[] = [];
  marks.forEach(({ at }, i) => {
    const before = marks[i - 1]?.at ?? at;
    frames.push(...changes(incident, before, at).map((time) => ({ at: time, steps: i })));
    frames.push({ at, steps: i + 1 });
  });
  const last = marks.at(-1)?.at ?? 0;
  frames.push(...changes(incident, last, view[1]).map((at) => ({ at, steps: marks.length })));
  if (frames.length === 0) frames.push({ at: incident.end, steps: 0 });
  const lines = frames.map(({ at, steps }) => {
    const told = marks.slice(0, steps).map((mark, i) => {
      const text = `${clockText(incident.start, mark.at)}  ${mark.text}`;
      return i === steps - 1 ? bold(cut(text)) : cut(text);
    });
    const states = statesAt(incident, at, false).slice(0, STATES_MAX).map(stateLine);
    const head = `${printable(title)}  ${clockText(incident.start, at)}`;
    return [cut(head), "", ...wrapped(sentence).map(bold), "", ...states, "", ...told];
  });
  const height = Math.max(10, ...lines.map((frame) => frame.length)) + 1;
  const header = { version: 2, width: WIDTH, height, title: printable(title) };
  let time = 0;
  const events = lines.map((frame, i) => {
    const event = [Number(time.toFixed(2)), "o", `${CLEAR}${frame.join("\r\n")}`];
    time += frames[i]?.steps === frames[i - 1]?.steps ? BETWEEN_S : STEP_S;
    return event;
  });
  // The last frame stays.
  events.push([Number((time + STEP_S).toFixed(2)), "o", RESTORE]);
  return `${[header, ...events].map((line) => JSON.stringify(line)).join("\n")}\n`;
}

const CLEAR = "\u001b[?25l\u001b[H\u001b[2J";

/** Gives the cursor back, below the last frame. */
const RESTORE = "\r\n\u001b[?25h";

/** Times between two moments at which something in the picture changes, at most `BETWEEN_MAX`. */
function changes({ lanes }: Incident, from: Micros, to: Micros): Micros[] {
  const times = lanes
    .filter(({ isPlain }) => !isPlain)
    .flatMap(({ bars, members = [] }) => [...bars.map(([at]) => at), ...members.map(([at]) => at)])
    .filter((at) => at > from && at < to);
  const distinct = [...new Set(times)].sort((a, b) => a - b);
  const every = Math.ceil(distinct.length / BETWEEN_MAX);
  return distinct.filter((_, i) => i % every === 0);
}

function stateLine({ isBad, name, text }: LaneState): string {
  const line = cut(`${cut(name, 24).padEnd(24)}  ${text}`);
  return isBad ? `\u001b[31m${line}\u001b[0m` : line;
}

function bold(text: string): string {
  return `\u001b[1m${text}\u001b[0m`;
}

function cut(text: string, width = WIDTH): string {
  return text.length <= width ? text : `${text.slice(0, width - 1)}…`;
}

/** Breaks a text at spaces. */
function wrapped(text: string): string[] {
  const lines = printable(text).match(new RegExp(`.{1,${WIDTH}}(?:\\s|$)|\\S{${WIDTH}}`, "gu"));
  return (lines ?? []).map((line) => line.trimEnd());
}
