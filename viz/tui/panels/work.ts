/** The panel for what a log is about: a drain, a driven rollout, or users' programs. */

import { printable } from "../../../core/view/index.js";
import { conflictsOf } from "../../analysis/incident/index.js";
import {
  drainHistoryOf,
  driverHistoryOf,
  programHistoryOf,
  SEVERITIES,
  type Severity,
  type State,
  type Subject,
  subjectsOf,
  type Timeline,
} from "../../analysis/timeline/index.js";
import { type Line, lineOf, span, wrapText } from "../cells.js";
import { rule, type Scene } from "./scene.js";

type Row = Omit<State, "at">;

const latestFirst = (states: State[]): State[] => states.sort((a, b) => b.at - a.at);

function podRows(timeline: Timeline, index: number): Row[] {
  const { pods, workloads, budgets } = drainHistoryOf(timeline);
  return [
    ...workloads.at(index),
    ...budgets.map(([name, text]): Row => ({ name: `budget ${name}`, text, severity: "plain" })),
    ...latestFirst(pods.at(index)),
  ];
}

function rolloutRows(timeline: Timeline, index: number): Row[] {
  const { reasons, policy } = driverHistoryOf(timeline);
  return [...reasons.at(index), ...policy.at(index)];
}

function programRows(timeline: Timeline, index: number): Row[] {
  const { copies, claims, keys } = programHistoryOf(timeline);
  const hosts = new Set(timeline.latest.hosts.map(({ name }) => printable(name)));
  // The table of hosts has the copies that are named after their host.
  const others = copies.at(index).filter(({ name }) => !hosts.has(name));
  return [
    ...conflictsOf(timeline).filter((claim) => claim.index <= index),
    ...others.map((copy) => ({
      ...copy,
      text: `is ${copy.text}; ${claims.of(copy.name, index)?.text ?? "no claim"}`,
    })),
    ...latestFirst(keys.at(index)),
  ];
}

const PARTS: readonly (readonly [
  Subject,
  title: string,
  (timeline: Timeline, index: number) => Row[],
])[] = [
  ["programs", "claims and keys", programRows],
  ["driver", "rollout", rolloutRows],
  ["kubernetes", "pods and budgets", podRows],
];

const partsOf = (timeline: Timeline): typeof PARTS =>
  PARTS.filter(([subject]) => subjectsOf(timeline).has(subject));

/** The rows after a record, the worst first. */
export function workRows(timeline: Timeline, index: number): Row[] {
  return partsOf(timeline)
    .flatMap(([, , rows]) => rows(timeline, index))
    .sort((a, b) => SEVERITIES.indexOf(a.severity) - SEVERITIES.indexOf(b.severity));
}

const SIGNS: Readonly<Record<Severity, string>> = { bad: "✗", warn: "◌", good: "●", plain: " " };

/** Has no lines while there is nothing to show. What needs attention is wrapped, and the rest is cut. */
export function workLines(scene: Scene, width: number, height: number): Line[] {
  const { timeline, ui } = scene;
  const rows = workRows(timeline, ui.cursor);
  if (rows.length === 0 || height === 0) return [];
  const lines: Line[] = [];
  let next = Math.min(ui.unitScroll, rows.length - 1);
  for (; next < rows.length && lines.length < height - 1; next++) {
    const { name, text, severity } = rows[next] as Row;
    const needsAttention = severity === "bad" || severity === "warn";
    const parts = needsAttention ? wrapText(`${name} ${text}`, width - 3) : [`${name} ${text}`];
    for (const [i, part] of parts.entries()) {
      const sign = span(` ${i === 0 ? SIGNS[severity] : " "} `, severity);
      lines.push(lineOf([sign, span(part, needsAttention ? severity : "plain")], width));
    }
  }
  const title = partsOf(timeline)
    .map(([, name]) => name)
    .join(", ");
  const more = next < rows.length ? `${rows.length - next} more` : "";
  return [rule(scene, "units", title, more, width), ...lines.slice(0, height - 1)];
}
