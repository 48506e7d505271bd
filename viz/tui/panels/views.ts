import { ServiceHistory } from "../../analysis/timeline/index.js";
import type { Line } from "../cells.js";
import type { About, View } from "../ui-state.js";
import { changesLines } from "./changes.js";
import { copyLines, messageLines } from "./daemons.js";
import { detailLines } from "./details.js";
import { type HostTable, hostTableLines } from "./host-table.js";
import { hostsTable } from "./hosts.js";
import { faultLines, networkTable } from "./network.js";
import { electionLines, raftTable } from "./raft.js";
import type { Scene } from "./scene.js";
import { servedHostLines, servedRolloutLines } from "./service.js";
import { unitLines, unitRows } from "./units.js";
import { rolloutLines, updatesTable } from "./updates.js";
import { whyLines } from "./why.js";
import { workLines } from "./work.js";

/** Draws a panel of at most `height` lines. */
export type Draw = (scene: Scene, width: number, height: number) => Line[];

/** What runs on the hosts: the subject of the log, and the units of fleet if it has any. */
function runningLines(scene: Scene, width: number, height: number): Line[] {
  if (scene.timeline.latest.units.size === 0) return workLines(scene, width, height);
  const work = workLines(
    scene,
    width,
    height - Math.min(unitRows(scene, width), Math.floor(height / 2)),
  );
  return [...work, ...unitLines(scene, width, height - work.length)];
}

/** The rows that a panel needs in one column, where units stand side by side. */
export function compactRows(scene: Scene, draw: Draw, width: number, height: number): number {
  if (draw !== runningLines) return draw(scene, width, height).length;
  return workLines(scene, width, Math.ceil(height / 2)).length + unitRows(scene, width);
}

/** The parts of a view: a row for each host, and a panel beside or below it. */
export const VIEWS: Readonly<Record<View, readonly [hosts: HostTable, others: Draw]>> = {
  // A screen reader gets the table in place of the picture.
  overview: [hostsTable, runningLines],
  hosts: [hostsTable, runningLines],
  raft: [raftTable, electionLines],
  network: [networkTable, faultLines],
  updates: [updatesTable, rolloutLines],
  daemons: [hostsTable, messageLines],
};

/** The two panels of the chosen view, and the rows that its hosts need. An update service has only one view. */
export function panelsOf(
  scene: Scene,
  width: number,
): {
  readonly hosts: Draw;
  readonly hostRows: number;
  readonly others: Draw;
} {
  const history = ServiceHistory.of(scene.timeline);
  if (history !== null) {
    return {
      hosts: (...of) => servedHostLines(history, ...of),
      hostRows: Math.min(history.ids.length, SERVED_ROWS_MAX) + 1,
      others: (...of) => servedRolloutLines(history, ...of),
    };
  }
  const [table, others] = VIEWS[scene.ui.view];
  if (scene.ui.view === "daemons")
    return { hosts: copyLines, hostRows: copyLines(scene, width, Infinity).length, others };
  return {
    hosts: (...of) => hostTableLines(table, ...of),
    hostRows: scene.timeline.latest.hosts.length === 0 ? 0 : table.rows(scene).length + 1,
    others,
  };
}

/** Thousands of hosts must leave room for the events. */
const SERVED_ROWS_MAX = 8;

/** What the details show. */
export const ABOUT: Readonly<Record<About, Draw>> = {
  record: detailLines,
  why: whyLines,
  changes: changesLines,
};
