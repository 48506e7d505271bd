/** The details of a daemon's step and of the states of the copies. Nothing is cut here. */

import { take } from "../../../core/text/words/index.js";
import {
  changeText,
  daemonStepOf,
  type Fields,
  formatDuration,
  printable,
  textOf,
  valueText,
} from "../../../core/view/index.js";
import { type CopyAt, daemonHistoryOf } from "../../analysis/timeline/index.js";
import { type Line, lineOf, span } from "../cells.js";
import { selectedHost } from "../moves.js";
import { copyName } from "./daemons.js";
import type { Scene } from "./scene.js";

type Row = readonly [label: string, text: string];

const LABEL_WIDTH = 9;

/** Wraps rows until there are `count` lines. Unlike `wrapText`, it keeps the spaces in users' strings. */
function linesOf(rows: Iterable<Row>, width: number, count: number): Line[] {
  const room = width - LABEL_WIDTH - 1;
  const lines: Line[] = [];
  for (const [label, text] of rows) {
    for (let at = 0; at < text.length;) {
      if (lines.length >= count) return lines;
      const most = take(text.slice(at, at + 2 * room), room);
      const space = at + most.length < text.length ? most.lastIndexOf(" ") : -1;
      const part = space > room / 2 ? most.slice(0, space + 1) : most;
      const head = span(` ${(at === 0 ? label : "").padEnd(LABEL_WIDTH)}`, "dim");
      lines.push(lineOf([head, span(part)], width));
      at += part.length;
    }
  }
  return lines;
}

const whole = (value: unknown): string => valueText(value, Infinity);

/** A stimulus or an effect that is no message. */
const withKind = ({ kind, ...fields }: Fields): string =>
  `${printable(String(kind))}${Object.keys(fields).length > 0 ? ` ${whole(fields)}` : ""}`;

function* stepRows({ timeline, clock }: Scene, index: number): Generator<Row> {
  const history = daemonHistoryOf(timeline);
  const { store } = timeline;
  const { program, stimulus, changes, effects } = daemonStepOf(store.data(index));
  const placeOf = (other: number): string => {
    const apart = formatDuration(Math.abs(store.at(other) - store.at(index)));
    return `#${store.seq(other)} ${clock.format(store.at(other))}, ${apart} ${other < index ? "before" : "later"}`;
  };
  const got = history.messages.receivedBy(index);
  const cause = history.causeOf(index);
  if (got === undefined) {
    yield ["got", withKind(stimulus)];
    if (cause >= 0) yield ["", `← asked for in ${placeOf(cause)}`];
  } else {
    yield ["got", `${whole(stimulus.message)} from ${printable(got.from)}`];
    const again = got.arrivals[0] === index ? "" : "; it has arrived before";
    const sent = `${got.isGuess ? "probably " : ""}sent in`;
    yield ["", cause < 0 ? "← this log lacks its sending" : `← ${sent} ${placeOf(cause)}${again}`];
  }
  const before = history
    .copiesAt(index - 1)
    .find((copy) => copy.host === store.host(index) && copy.program === program)?.state;
  for (const change of changes) {
    const old = change.path.reduce(partOf, stimulus.kind === "start" ? undefined : before);
    const was = old === undefined ? "" : `  (was ${whole(old)})`;
    yield ["changed", `${changeText(change, Infinity)}${was}`];
  }
  const sent = history.messages.sentBy(index);
  for (const [position, effect] of effects.entries()) {
    const message = sent.find((one) => one.effect === position);
    if (message === undefined) {
      yield ["effect", withKind(effect)];
      continue;
    }
    yield ["sent", `${whole(effect.message)} to ${printable(textOf(effect, "to"))}`];
    for (const arrival of message.arrivals) yield ["", `→ arrived in ${placeOf(arrival)}`];
    if (message.arrivals.length === 0) yield ["", `→ ${history.fateOf(message, index)[0]}`];
  }
}

const partOf = (value: unknown, key: string | number): unknown =>
  typeof value === "object" && value !== null && Object.hasOwn(value, key)
    ? Reflect.get(value, key)
    : undefined;

function* stateRows(copies: readonly CopyAt[], all: readonly CopyAt[]): Generator<Row> {
  for (const copy of copies) {
    const { state, status } = copy;
    yield ["copy", `${copyName(copy, all)}, ${status}`];
    const isRecord = typeof state === "object" && state !== null && !Array.isArray(state);
    if (isRecord) {
      for (const [key, value] of Object.entries(state))
        yield ["", `  ${printable(key)}: ${whole(value)}`];
    } else if (state !== undefined) yield ["", `  ${whole(state)}`];
  }
}

/** The first lines about the step at the cursor; null if it is at another record. */
export function stepDetails(scene: Scene, width: number, count: number): Line[] | null {
  const { timeline, ui } = scene;
  if (timeline.store.kind(ui.cursor) !== "host.daemon-stepped") return null;
  return linesOf(stepRows(scene, ui.cursor), width, count);
}

/** The first lines of the states of all copies, beginning with those on the host of the record, or on the selected host. */
export function stateDetails({ timeline, ui }: Scene, width: number, count: number): Line[] {
  const all = daemonHistoryOf(timeline).copiesAt(ui.cursor);
  const host = ui.panel === "hosts" ? selectedHost(ui, timeline) : timeline.store.host(ui.cursor);
  const copies = all.toSorted((a, b) => Number(b.host === host) - Number(a.host === host));
  return linesOf(stateRows(copies, all), width, count);
}
