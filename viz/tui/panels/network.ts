import { type HostView, isTerminated, printable } from "../../../core/view/index.js";
import { isImported } from "../../analysis/incident/index.js";
import { isPowerUnknown } from "../../analysis/timeline/index.js";
import { type Line, lineOf, type Style, span, wrapText } from "../cells.js";
import { type Cut, cutsAt, linksOf } from "../links.js";
import type { HostColumn, HostTable } from "./host-table.js";
import { nameCell, powerCell } from "./hosts.js";
import { rule, type Scene } from "./scene.js";

/** For each host, which others it doesn't reach. */
export const networkTable: HostTable = {
  columns: networkColumns,
  leastImportant: [],
  rows: ({ view }) => view.hosts,
};

function networkColumns(scene: Scene, width: number): HostColumn[] {
  const cuts = cutsAt(scene.timeline, scene.view);
  const name = scene.view.hosts.reduce((most, host) => Math.max(most, host.name.length), 4);
  const first = Math.min(name, width < 100 ? 12 : 24);
  return [
    { title: "HOST", width: first, cell: nameCell },
    { title: "UP", width: 4, cell: powerCell },
    { title: "REACHES", width: width - first - 7, cell: (host) => reach(host, cuts, scene) },
  ];
}

function reach(host: HostView, cuts: readonly Cut[], scene: Scene): readonly [string, Style] {
  if (isPowerUnknown(scene.timeline, host, scene.view.index)) return ["?", "dim"];
  if (host.power !== "up") return [isTerminated(host) ? "" : "nobody: it is down", "dim"];
  const { cut, bad } = linksOf(host.name, cuts);
  const others = scene.view.hosts.filter((other) => other !== host && other.power === "up");
  const reached = others.filter(({ name }) => !cut.includes(name));
  const parts: string[] = [];
  if (cut.length > 0) {
    parts.push(`not ${cut.map(printable).join(", ")}`);
    if (reached.length === 0) parts.push("no host");
    else if (!isImported(scene.timeline)) parts.push(`${reached.length} of ${others.length} hosts`);
  }
  if (bad.length > 0) parts.push(`badly: ${bad.map(printable).join(", ")}`);
  // Real logs show some broken links, but never that all others work.
  if (parts.length === 0) return [isImported(scene.timeline) ? "?" : "all", "dim"];
  return [parts.join("; "), cut.length > 0 ? "bad" : "warn"];
}

/** What cuts or slows links now, and the other faults that last. */
export function faultLines(scene: Scene, width: number, height: number): Line[] {
  const { view, clock } = scene;
  const cuts = cutsAt(scene.timeline, view);
  const title = rule(scene, "units", "faults that last", String(view.faults.length), width);
  const cutLines = cuts.flatMap(({ index, text, oneWay }) =>
    entry(
      clock.format(scene.timeline.store.at(index)),
      `${text}${oneWay ? ", one way" : ""}`,
      width,
    ),
  );
  const others = view.faults
    .filter(({ kind }) => kind !== "partition" && kind !== "link")
    .flatMap(({ kind, text, since }) => entry(clock.format(since), `${kind} ${text}`, width));
  const lines = [...cutLines, ...others];
  if (lines.length === 0) lines.push(lineOf([span(" none", "dim")], width));
  const first = Math.min(scene.ui.unitScroll, Math.max(0, lines.length - height + 1));
  return [title, ...lines.slice(first, first + height - 1)];
}

function entry(time: string, text: string, width: number): Line[] {
  return wrapText(printable(text), width - time.length - 3).map((part, row) =>
    lineOf(
      [span(row === 0 ? ` ${time} ` : " ".repeat(time.length + 2), "dim"), span(part, "warn")],
      width,
    ),
  );
}
