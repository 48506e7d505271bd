import { widthOf } from "../../../core/text/words/index.js";
import type { ClusterView } from "../../../core/view/index.js";
import type { Clock, Timeline } from "../../analysis/timeline/index.js";
import { type Line, lineOf, type Style, span } from "../cells.js";
import type { Matches } from "../filter.js";
import type { Findings } from "../findings.js";
import type { Panel, UiState } from "../ui-state.js";

/** Everything that panels draw: the log, the user's selection and the cluster at the cursor. */
export interface Scene {
  readonly timeline: Timeline;
  readonly ui: UiState;
  readonly matches: Matches;
  /** The cluster before the selected record. */
  readonly before: ClusterView;
  readonly view: ClusterView;
  readonly findings: Findings;
  readonly clock: Clock;
}

/** A line with the name of a panel, bright if the panel has the focus. */
export function rule(scene: Scene, panel: Panel, name: string, note: string, width: number): Line {
  const focused = scene.ui.panel === panel;
  const style: Style = focused ? "title" : "dim";
  const head = `${focused ? "▸" : "─"} ${name} `;
  const tail = note === "" ? "" : ` ${note} `;
  const between = Math.max(0, width - widthOf(head) - widthOf(tail));
  return lineOf([span(head, style), span("─".repeat(between), "dim"), span(tail, style)], width);
}
