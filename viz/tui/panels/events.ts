import { isServiceLog, printable } from "../../../core/view/index.js";
import type { Timeline } from "../../timeline/index.js";
import { type Line, lineOf, restyle, type Style, span, toWidth } from "../cells.js";
import type { Matches } from "../filter.js";
import { rule, type Scene } from "./scene.js";

/** The records around the cursor. Later ones are dimmed. */
export function eventLines(scene: Scene, width: number, height: number): Line[] {
  const title = rule(scene, "events", "events", note(scene), width);
  const indexes = around(scene.matches, scene.ui.cursor, height - 1);
  const chain = causeChain(scene.timeline, scene.ui.cursor);
  const layout = columnsFor(scene.timeline, width);
  return [title, ...indexes.map((index) => eventLine(scene, index, chain, layout, width))];
}

function note(scene: Scene): string {
  const { matches, ui } = scene;
  if (matches.all) return `${Math.max(0, ui.cursor + 1)}/${matches.count}`;
  const read = matches.complete ? "" : ` (${matches.percent}% read)`;
  return `/${printable(matches.filter.text)}/ ${matches.countUpTo(ui.cursor)}/${matches.count}${read}`;
}

/** The records to show: as many around the cursor as fit, two thirds of them before it. */
function around(matches: Matches, cursor: number, height: number): number[] {
  if (height <= 0) return [];
  const before: number[] = [];
  const want = Math.ceil(height * 0.66);
  let at = cursor >= 0 && matches.test(cursor) ? cursor : matches.beyond(cursor, -1);
  while (at >= 0 && before.length < want) {
    before.unshift(at);
    at = matches.beyond(at, -1);
  }
  let next = matches.beyond(cursor, 1);
  while (next >= 0 && before.length < height) {
    before.push(next);
    next = matches.beyond(next, 1);
  }
  while (at >= 0 && before.length < height) {
    before.unshift(at);
    at = matches.beyond(at, -1);
  }
  return before;
}

interface Layout {
  readonly host: number;
  readonly kind: number;
}

function columnsFor(timeline: Timeline, width: number): Layout {
  const names = timeline.latest.hosts.map((host) => host.name.length);
  const kinds = timeline.store.kinds.map((kind) => kind.length);
  // The sentences of an update service name their host.
  if (isServiceLog(timeline.header)) return { host: 0, kind: 20 };
  return {
    host: Math.min(Math.max(4, ...names.slice(0, 1000)), width < 100 ? 8 : 16),
    kind: Math.min(Math.max(8, ...kinds), width < 100 ? 18 : 24),
  };
}

function eventLine(
  scene: Scene,
  index: number,
  chain: ReadonlySet<number>,
  layout: Layout,
  width: number,
): Line {
  const { store } = scene.timeline;
  const { cursor, bookmarks, notes, panel } = scene.ui;
  const kind = store.kind(index);
  const noted = notes.length > 0 && notes.some((note) => note.seq === store.seq(index));
  const sign = noted
    ? "✎"
    : bookmarks.includes(index)
      ? "◆"
      : chain.has(index) && index !== cursor
        ? "↳"
        : " ";
  const style = styleOf(kind, store.dataText(index));
  const late = index > cursor;
  const line = lineOf(
    [
      span(sign, "accent"),
      span(`${scene.clock.format(store.at(index))} `, "dim"),
      span(`${toWidth(printable(store.host(index)) || "–", layout.host)} `, late ? "dim" : "bold"),
      span(`${toWidth(printable(kind), layout.kind)} `, late ? "dim" : style),
      span(scene.timeline.describe(index), late ? "dim" : style === "bad" ? style : "plain"),
    ],
    width,
  );
  if (index !== cursor) return line;
  return restyle(line, panel === "events" ? "select" : "selectDim");
}

const KIND_STYLE: Readonly<Record<string, Style>> = {
  "invariant.violated": "bad",
  "expectation.failed": "bad",
  "update.failed": "bad",
  "server.update-failed": "bad",
  "server.rollout": "warn",
  "server.changed": "accent",
  "host.down": "bad",
  "host.rebooting": "warn",
  "host.powering-off": "warn",
  "fault.begin": "warn",
  "fault.end": "good",
  "host.up": "good",
  "expectation.met": "good",
  "operator.action": "accent",
};

function styleOf(kind: string, data: string): Style {
  const known = KIND_STYLE[kind];
  if (known !== undefined) return known;
  if (kind === "etcd.role") return data.includes('"leader"') ? "good" : "info";
  if (kind === "systemd.unit") return data.includes('"failed"') ? "bad" : "plain";
  if (kind.startsWith("update.") || kind.startsWith("lock.")) return "accent";
  return kind.startsWith("fleet.") ? "info" : "plain";
}

/** Records that led to the one at the cursor. */
function causeChain(timeline: Timeline, cursor: number): ReadonlySet<number> {
  return new Set(timeline.causes.of(cursor).causes.map((cause) => cause.index));
}
