import { counted, formatDuration, formatTime, shortened } from "../../../core/view/index.js";
import { cutShort, type Timeline } from "../../analysis/timeline/index.js";
import { COLOURS } from "../../page/index.js";
import { element, label, type Svg, tooltip } from "../../pictures/index.js";
import { adoptionArea } from "./adoption.js";
import type { Lane } from "./incident.js";
import { incidentOf } from "./of-timeline.js";
import { drawLanes, HATCHES, LETTER, type Scale } from "./picture.js";
import { LANE_COLOURS, LANE_STYLE } from "./style.js";

export interface SpaceTimeOptions {
  /** Width in pixels. The default of 960 fits a README. The height depends on the content. */
  readonly width?: number;
  readonly title?: string;
}

/** Number of lanes shown. The picture says how many it leaves out. */
export const HOST_LANES_MAX = 120;
export const UNIT_LANES_MAX = 80;

/** It comes first, because `orrery log` knows by it that it may replace a picture. */
const FONT = "text{font-family:ui-sans-serif,system-ui,'DejaVu Sans',sans-serif}";

const MARGIN = 16;
const HEADING = 56;
const LINE = 16;
const ADOPTION = 44;

/**
 * Draws a run over time as an SVG document: the lanes of the report's page, and how many hosts run each version. Violations are lines
 * across all lanes. The size depends on the lanes and the width, not on the length of the log.
 */
export function spaceTime(timeline: Timeline, { width = 960, title }: SpaceTimeOptions = {}): Svg {
  const { incident, lanesLeftOut } = incidentOf(timeline);
  const lanes = limited(limited(incident.lanes, "host", HOST_LANES_MAX), "unit", UNIT_LANES_MAX);
  const frame = { view: [0, incident.end], width: width - 2 * MARGIN, isUnfolded: true } as const;
  const { parts, x, height: bottom } = drawLanes({ ...incident, lanes }, frame);
  const body = [...parts, ...violationLines(timeline, x, bottom)];
  let y = bottom;
  const addLine = (text: string, indent = 0): void => {
    y += LINE;
    body.push(label(text, { x: x(0) + indent, y, class: "beside" }));
  };
  const leftOut = lanesLeftOut + incident.lanes.length - lanes.length;
  if (leftOut > 0) addLine(`and ${leftOut} more hosts and units`);
  if (incident.versions.length > 0) {
    addLine("hosts up, by OS");
    body.push(...adoptionArea(timeline, incident.versions, x, y + 6, ADOPTION));
    y += 6 + ADOPTION;
  }
  for (const [i, version] of incident.versions.entries()) {
    addLine(`OS ${version}`, 19);
    body.push(element("rect", { x: x(0), y: y - 9, width: 14, height: 9, class: `v${i % 5}` }));
  }
  const height = HEADING + y + MARGIN;
  const size = { width, height, viewBox: `0 0 ${width} ${height}` };
  return `${element("svg", { xmlns: "http://www.w3.org/2000/svg", ...size, role: "img" }, [
    inLightColours(element("style", {}, [FONT, LANE_STYLE]) + HATCHES),
    element("rect", { width, height, fill: "#fff" }),
    ...heading(timeline, title),
    element("g", { transform: `translate(${MARGIN} ${HEADING})` }, body),
  ])}\n`;
}

/** Keeps so many lanes of a group, first those that belong to a problem. */
function limited(lanes: readonly Lane[], group: Lane["group"], max: number): readonly Lane[] {
  const own = lanes.filter((lane) => lane.group === group);
  const surplus = new Set(own.sort((a, b) => Number(a.isPlain) - Number(b.isPlain)).slice(max));
  return lanes.filter((lane) => !surplus.has(lane));
}

/** Many viewers of SVG know no variables of CSS. The first value of each is the light one. */
function inLightColours(styled: string): string {
  return styled.replace(
    /var\((--[\w-]+)\)/g,
    (whole, name) => new RegExp(`${name}: (#\\w+)`).exec(COLOURS + LANE_COLOURS)?.[1] ?? whole,
  );
}

function heading(timeline: Timeline, title: string | undefined): Svg[] {
  const { origin } = timeline.header;
  const scenario = origin.scenario;
  const named =
    typeof scenario === "object" && scenario !== null && "name" in scenario ? scenario.name : null;
  const name = title ?? (typeof named === "string" ? named : "log");
  const seed = origin.seed;
  const { latest, chronicle, duration } = timeline;
  const facts = [
    cutShort(timeline) === null ? "" : "log cut short",
    typeof seed === "number" ? `seed ${seed}` : "",
    `${formatDuration(duration)}${timeline.header.kind === "run" ? " simulated" : ""}`,
    counted(latest.hosts.length, "host"),
    counted(latest.elections, "election"),
    counted(chronicle.faults.length, "fault"),
    counted(latest.violations, "violation"),
    latest.expectationsFailed === 0
      ? ""
      : `${counted(latest.expectationsFailed, "expectation")} failed`,
    chronicle.dropped === 0 ? "" : `${chronicle.dropped} later changes are not shown`,
  ].filter((fact) => fact !== "");
  const verdict = latest.end?.verdict ?? "incomplete";
  // The words of the report.
  const words =
    verdict === "held" ? "as expected" : verdict === "violated" ? "not as expected" : verdict;
  return [
    label(words ? `${name}: ${words}` : `${name}`, {
      x: MARGIN,
      y: 28,
      style: "font-size:17px;font-weight:600",
    }),
    label(facts.join("  ·  "), { x: MARGIN, y: 46, class: "beside" }),
  ];
}

/** Draws violated invariants and failed expectations across all lanes, at most one in a pixel. */
function violationLines({ chronicle }: Timeline, scale: Scale, bottom: number): Svg[] {
  const failed = chronicle.expectations.filter(({ kind }) => kind === "expectation.failed");
  const marked = [...chronicle.violations, ...failed].sort((a, b) => a.seq - b.seq);
  const style = inLightColours("stroke:var(--bad);stroke-width:1.4;stroke-dasharray:4 2");
  let [lastLine, labelsEnd] = [-Infinity, -Infinity];
  return marked.flatMap(({ at, seq, text }) => {
    const x = scale(at);
    if (x - lastLine < 1) return [];
    lastLine = x;
    const tip = tooltip(`#${seq} ${formatTime(at)} ${text}`);
    const line = element("line", { x1: x, x2: x, y1: 36, y2: bottom, style }, [tip]);
    const name = shortened(text.split(/:| \(/)[0] ?? "", 36);
    const left = Math.min(x, (scale.range()[1] ?? 0) - name.length * LETTER);
    if (left < labelsEnd) return [line];
    labelsEnd = left + (name.length + 2) * LETTER;
    return [line, label(name, { x: left, y: 32, class: "bad" })];
  });
}
