import {
  type ClusterView,
  changesBetween,
  changeText,
  formatDuration,
  printable,
} from "../../../core/view/index.js";
import {
  daemonHistoryOf,
  diffViews,
  subjectsOf,
  type Timeline,
} from "../../analysis/timeline/index.js";
import { type Line, lineOf, span, wrapText } from "../cells.js";
import { markToCompare } from "../marks.js";
import { rule, type Scene } from "./scene.js";

let marked: { readonly timeline: Timeline; readonly view: ClusterView } | null = null;

/** The view at a mark is kept, because reading two distant ones for each frame is slow. */
function viewAt(timeline: Timeline, index: number): ClusterView {
  if (marked?.timeline !== timeline || marked.view.index !== index) {
    marked = { timeline, view: timeline.at(index) };
  }
  return marked.view;
}

/** What differs in the copies of users' daemons between two records. */
function copyChanges(
  timeline: Timeline,
  from: number,
  to: number,
): { subject: string; text: string }[] {
  if (!subjectsOf(timeline).has("daemons")) return [];
  const history = daemonHistoryOf(timeline);
  const earlier = history.copiesAt(from);
  return history.copiesAt(to).flatMap(({ host, program, status, state }, i) => {
    const before = earlier[i];
    const changes = state === undefined ? [] : changesBetween(before?.state, state);
    const texts = changes.map((change) => changeText(change));
    if (before?.status !== status)
      texts.unshift(`${printable(program)}: ${before?.status} → ${status}`);
    return texts.map((text) => ({ subject: host, text }));
  });
}

/** What differs between a mark and the selected record, the earlier one first. */
export function changesLines(scene: Scene, width: number, height: number): Line[] {
  const { timeline, ui, clock } = scene;
  const mark = markToCompare(ui);
  if (mark < 0) return [rule(scene, "details", "changes", "", width)];
  const [from, to] = [Math.min(mark, ui.cursor), Math.max(mark, ui.cursor)];
  const [before, after] =
    from === mark ? [viewAt(timeline, mark), scene.view] : [scene.view, viewAt(timeline, mark)];
  const changes = [
    ...copyChanges(timeline, from, to),
    ...diffViews(before, after).map(({ subject, field, from, to }) => ({
      subject,
      text: `${field}: ${printable(from)} → ${printable(to)}`,
    })),
  ];
  const { store } = timeline;
  const span1 = `${clock.format(store.at(from))} → ${clock.format(store.at(to))}`;
  const note = `${to - from} events, ${formatDuration(store.at(to) - store.at(from))}`;
  const title = rule(scene, "details", `changes ${span1}`, note, width);
  const lines = changes.flatMap((change) => {
    const subject = printable(change.subject || "cluster");
    return wrapText(change.text, width - subject.length - 3).map((part, row) =>
      lineOf(
        [span(row === 0 ? ` ${subject} ` : " ".repeat(subject.length + 2), "bold"), span(part)],
        width,
      ),
    );
  });
  if (lines.length === 0)
    lines.push(lineOf([span(" nothing that the screen shows", "dim")], width));
  const skipped = Math.max(0, Math.min(ui.detailScroll, lines.length - (height - 1)));
  return [title, ...lines.slice(skipped, skipped + height - 1)];
}
