import { type ClusterView, fieldsOf, numberOf, textOf } from "../../core/view/index.js";
import { factAt, phraseOf, type Timeline } from "../analysis/timeline/index.js";
import { Findings } from "./findings.js";

/** A fault of the network or an operator's cut that lasts. */
export interface Cut {
  readonly from: readonly string[];
  readonly to: readonly string[];
  readonly oneWay: boolean;
  /** False if packets are only lost or late. */
  readonly whole: boolean;
  readonly index: number;
  readonly text: string;
}

/** Actions of operators that are searched back for cuts. */
const ACTIONS_MAX = 200;

/** The links that don't work in a view, in order of time. */
export function cutsAt(timeline: Timeline, view: ClusterView): Cut[] {
  return [...operatorCuts(timeline, view), ...faultCuts(timeline, view)].sort(
    (a, b) => a.index - b.index,
  );
}

function faultCuts(timeline: Timeline, view: ClusterView): Cut[] {
  const active = new Set(view.faults.map(({ id }) => id));
  const { faults } = timeline.marks;
  const cuts: Cut[] = [];
  for (let place = faults.countUpTo(view.index) - 1; place >= 0 && active.size > 0; place--) {
    const index = faults.at(place);
    if (timeline.store.kind(index) !== "fault.begin") continue;
    const data = fieldsOf(timeline.store.data(index));
    if (!active.delete(textOf(data, "id"))) continue;
    const fault = fieldsOf(data.fault);
    const kind = textOf(fault, "kind");
    if (kind !== "partition" && kind !== "link") continue;
    const whole = kind === "partition" || numberOf(fault, "lossPpm") >= 1_000_000;
    cuts.push(cutOf(timeline, index, fault, whole));
  }
  return cuts;
}

/** The cuts of operators since they last healed the network. */
function operatorCuts(timeline: Timeline, view: ClusterView): Cut[] {
  const { actions } = Findings.of(timeline);
  const cuts: Cut[] = [];
  const last = actions.countUpTo(view.index) - 1;
  for (let place = last; place >= 0 && place > last - ACTIONS_MAX; place--) {
    const index = actions.at(place);
    const data = fieldsOf(timeline.store.data(index));
    const action = textOf(data, "do");
    if (action === "heal") break;
    if (action === "partition") cuts.push(cutOf(timeline, index, data, true));
  }
  return cuts;
}

function cutOf(
  timeline: Timeline,
  index: number,
  fields: Readonly<Record<string, unknown>>,
  whole: boolean,
): Cut {
  const names = (value: unknown): string[] => {
    const nodes: readonly unknown[] = Array.isArray(value) ? value : [value];
    return nodes.flatMap((node) => {
      if (typeof node === "number") return [timeline.names.ofNode(node)];
      return typeof node === "string" ? [node] : [];
    });
  };
  const [from, to] = [names(fields.from), names(fields.to)];
  const text = phraseOf(timeline, factAt(timeline, index));
  return { from, to, oneWay: fields.oneWay === true, whole, index, text };
}

/** The hosts that a host doesn't reach, and those that it reaches badly. */
export function linksOf(
  host: string,
  cuts: readonly Cut[],
): { readonly cut: readonly string[]; readonly bad: readonly string[] } {
  const cut = new Set<string>();
  const bad = new Set<string>();
  for (const { from, to, whole } of cuts) {
    const others = from.includes(host) ? to : to.includes(host) ? from : [];
    for (const other of others) if (other !== host) (whole ? cut : bad).add(other);
  }
  return { cut: [...cut], bad: [...bad].filter((other) => !cut.has(other)) };
}
