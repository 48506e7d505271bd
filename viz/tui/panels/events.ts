import { fieldsOf, printable, textOf } from "../../../core/view/index.js";
import { daemonHistoryOf, eventSentence, type Timeline } from "../../analysis/timeline/index.js";
import { type Line, lineOf, restyle, type Style, span } from "../cells.js";
import { isQuote, isTroubleLine, placeOf, repeatsLine } from "../sources.js";
import { rule, type Scene } from "./scene.js";

/** The records around the cursor. Later ones are dimmed. */
export function eventLines(scene: Scene, width: number, height: number): Line[] {
  const title = rule(scene, "events", "events", note(scene), width);
  const indexes = around(scene, height - 1);
  const chain = causeChain(scene.timeline, scene.ui.cursor);
  return [title, ...indexes.map((index) => eventLine(scene, index, chain, width))];
}

function note(scene: Scene): string {
  const { matches, ui } = scene;
  if (matches.all) return `${Math.max(0, ui.cursor + 1)}/${matches.count}`;
  const read = matches.complete ? "" : ` (${matches.percent}% read)`;
  return `/${printable(matches.filter.text)}/ ${matches.countUpTo(ui.cursor)}/${matches.count}${read}`;
}

/** The records to show: as many around the cursor as fit, two thirds of them before it. */
function around({ matches, ui: { cursor, playing, live } }: Scene, height: number): number[] {
  if (height <= 0) return [];
  const before: number[] = [];
  const want = Math.ceil(height * 0.66);
  // A note or a jump may lead to a record that the list hides.
  const isChosen = matches.all && !playing && !live;
  let at = cursor >= 0 && (isChosen || matches.test(cursor)) ? cursor : matches.beyond(cursor, -1);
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

/** What a list says of a record: the line of a real log that it was read from, or else its sentence. */
function eventText(timeline: Timeline, index: number): string {
  const { store } = timeline;
  const [source, host] = [placeOf(store, index), store.host(index)];
  // One line may lead to several facts.
  if (!source?.text || repeatsLine(store, index)) return eventSentence(timeline, index);
  // The sentence of a complaint says less than its line.
  if (isQuote(store, index)) {
    const program = textOf(fieldsOf(store.data(index)), "program");
    return printable(`${host} │ ${program && `${program}: `}${source.text}`.trimStart());
  }
  return host === "" ? eventSentence(timeline, index) : printable(`${host} │ ${source.text}`);
}

function eventLine(scene: Scene, index: number, chain: ReadonlySet<number>, width: number): Line {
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
  const isPointedAt = scene.ui.view === "daemons" && index === cursor && sign === " ";
  const isTrouble = isTroubleLine(store, index);
  const style = isTrouble ? "warn" : index > cursor ? "dim" : styleOf(kind, store.dataText(index));
  const line = lineOf(
    [
      span(isPointedAt ? "›" : isTrouble && sign === " " ? "!" : sign, "accent"),
      span(`${scene.clock.format(store.at(index))} `, "dim"),
      span(eventText(scene.timeline, index), style),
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
  "kubernetes.drain-blocked": "bad",
  "kubernetes.workload-down": "bad",
  "kubelet.event": "warn",
  "program.unserved": "bad",
  "rollout.failed": "bad",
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
  if (timeline.store.kind(cursor) === "host.daemon-stepped")
    return new Set([daemonHistoryOf(timeline).causeOf(cursor)]);
  return new Set(timeline.causes.of(cursor).causes.map((cause) => cause.index));
}
