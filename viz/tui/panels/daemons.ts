/** The view of users' daemons: the state of each copy, and the messages between the copies. */

import { widthOf } from "../../../core/text/words/index.js";
import { daemonStepOf, printable, valueText } from "../../../core/view/index.js";
import { type CopyAt, daemonHistoryOf } from "../../analysis/timeline/index.js";
import { type Line, lineOf, type Span, span, toWidth } from "../cells.js";
import { selectedHost } from "../moves.js";
import { scrollTo } from "./host-table.js";
import { rule, type Scene } from "./scene.js";

/** Rows of one copy. The details have its whole state. */
const COPY_ROWS_MAX = 4;
/** Values are cut to the first of these lengths with which all fields fit. */
const VALUE_LENGTHS = [200, 100, 75, 60, 50, 40, 32, 26, 22, 18, 12];
const NAME_WIDTH_MAX = 20;
/** No screen has room for more fields of a state. */
const FIELDS_MAX = 60;

/** Names a copy by its host, and also by its program if the log has several. */
export function copyName({ host, program }: CopyAt, all: readonly CopyAt[]): string {
  const isOneProgram = all.every((copy) => copy.program === program);
  return printable(isOneProgram || host.startsWith(program) ? host : `${host} ${program}`);
}

/** The step at the cursor. */
interface Current {
  readonly host: string;
  readonly program: string;
  /** The fields of the state that it has changed; "" stands for the whole state. */
  readonly fields: ReadonlySet<string>;
}

function currentStep({ timeline, ui }: Scene): Current | null {
  const index = daemonHistoryOf(timeline).stepAt(ui.cursor);
  if (index < 0) return null;
  const { program, changes } = daemonStepOf(timeline.store.data(index));
  const fields = new Set(changes.map(({ path }) => String(path[0] ?? "")));
  return { host: timeline.store.host(index), program, fields };
}

const hasStepped = ({ host, program }: CopyAt, step: Current | null): boolean =>
  step?.host === host && step.program === program;

/** A heading, then the copies that fit. They share the rows equally. */
export function copyLines(scene: Scene, width: number, height: number): Line[] {
  const { timeline, ui } = scene;
  const all = daemonHistoryOf(timeline).copiesAt(ui.cursor);
  const step = currentStep(scene);
  const isFocused = ui.panel === "hosts";
  const selected = selectedHost(ui, timeline);
  const marked = all.findIndex((copy) =>
    isFocused ? copy.host === selected : hasStepped(copy, step),
  );
  const room = Math.max(0, height - 1);
  const first = scrollTo(marked, all.length, room);
  const shown = all.slice(first, first + room);
  const rows = Math.min(COPY_ROWS_MAX, Math.floor(room / Math.max(1, shown.length)));
  const names = shown.map((copy) => copyName(copy, all));
  const nameWidth = Math.min(NAME_WIDTH_MAX, Math.max(0, ...names.map(widthOf)));
  const lines = shown.flatMap((copy, i) => {
    const name = `${first + i === marked ? "›" : " "}${toWidth(names[i] ?? "", nameWidth)}`;
    return stateRows(scene, copy, step, width - nameWidth - 1, rows).map((spans, row) =>
      lineOf([span(row === 0 ? name : " ".repeat(nameWidth + 1), "bold"), ...spans], width),
    );
  });
  const more = shown.length < all.length ? `${all.length - shown.length} more, ` : "";
  const title = rule(scene, "hosts", "copies", `${more}* changed by this step`, width);
  return [title, ...lines].slice(0, height);
}

interface Field {
  readonly key: string;
  readonly value: unknown;
}

/** The fields of a state that ever change. A state that is no object is one field without a name. */
function fieldsOfCopy({ timeline }: Scene, { program, state }: CopyAt): Field[] {
  if (state === undefined) return [];
  const isRecord = typeof state === "object" && state !== null && !Array.isArray(state);
  const all = isRecord ? Object.entries(state).map(([key, value]) => ({ key, value })) : [];
  if (all.length === 0) return [{ key: "", value: state }];
  const history = daemonHistoryOf(timeline);
  const changing = all.filter(({ key }) => !history.isConstant(program, key));
  return changing.length > 0 ? changing : all;
}

/** A copy's status and fields in at most so many rows. Long values are cut first, and then fields are left out. */
function stateRows(
  scene: Scene,
  copy: CopyAt,
  step: Current | null,
  width: number,
  rows: number,
): Span[][] {
  const status =
    copy.status === "running" ? [] : [span(`  ${copy.status.toUpperCase()}`, "warn" as const)];
  const changed = step?.program === copy.program ? step.fields : new Set<string>();
  const isChanged = (key: string): boolean =>
    hasStepped(copy, step) && (changed.has(key) || changed.has("") || (!key && changed.size > 0));
  const spanOf = ({ key, value }: Field, length: number): Span => {
    // A part of a number would pass for another number.
    const shown = valueText(value, typeof value === "number" ? Infinity : length);
    const text = `${key && `${toWidth(printable(key), NAME_WIDTH_MAX).trimEnd()}: `}${shown}`;
    return isChanged(key) ? span(` *${text}`, "bold") : span(`  ${text}`);
  };
  const fields = fieldsOfCopy(scene, copy);
  for (const length of fields.length > FIELDS_MAX ? [] : VALUE_LENGTHS) {
    const spans = [...status, ...fields.map((field) => spanOf(field, length))];
    const packed = packedRows(spans, width);
    if (packed.length <= rows && spans.every(({ text }) => widthOf(text) <= width)) return packed;
  }
  // All copies show the fields of the step first, so that they can be compared.
  const ordered = fields.toSorted(
    (a, b) => Number(changed.has(b.key)) - Number(changed.has(a.key)),
  );
  const spans = ordered.slice(0, FIELDS_MAX).map((one) => spanOf(one, VALUE_LENGTHS.at(-1) ?? 0));
  for (let count = spans.length; ; count--) {
    const more = count < fields.length ? [span(`  +${fields.length - count} more`, "dim")] : [];
    const packed = packedRows([...status, ...spans.slice(0, count), ...more], width);
    if (packed.length <= rows || count <= 1) return packed.slice(0, rows);
  }
}

function packedRows(spans: readonly Span[], width: number): Span[][] {
  const rows: Span[][] = [];
  let free = 0;
  for (const one of spans) {
    if (widthOf(one.text) > free) {
      rows.push([]);
      free = width;
    }
    rows.at(-1)?.push(one);
    free -= widthOf(one.text);
  }
  return rows.length === 0 ? [[]] : rows;
}

/** The last messages up to the cursor, with those that the step got or sent marked. It has no lines if no copy ever sends one. */
export function messageLines(scene: Scene, width: number, height: number): Line[] {
  const { timeline, ui, clock } = scene;
  const history = daemonHistoryOf(timeline);
  const { messages } = history;
  if (height <= 0 || messages.countUpTo(Infinity) === 0) return [];
  const count = messages.countUpTo(ui.cursor);
  const room = height - 1;
  const end = Math.max(Math.min(room, count), count - ui.unitScroll);
  const step = history.stepAt(ui.cursor);
  const got = messages.receivedBy(step);
  const last = messages.slice(end - room, end);
  // A late message was sent long before the others.
  const isLate = got !== undefined && end === count && room > 0 && !last.includes(got);
  const shown = isLate ? [got, ...last.slice(1)] : last;
  const ways = shown.map(({ from, to }) => printable(`${from} → ${to}`));
  const fates = shown.map((message) => history.fateOf(message, ui.cursor));
  const wayWidth = Math.min(2 * NAME_WIDTH_MAX, Math.max(0, ...ways.map(widthOf)));
  const fateWidth = Math.max(0, ...fates.map(([text]) => text.length));
  const lines = shown.map((message, i) => {
    const isOfStep = message === got || (step >= 0 && message.sent === step);
    const [fate = "", style] = fates[i] ?? [];
    const at = timeline.store.at(message.sent < 0 ? (message.arrivals[0] ?? -1) : message.sent);
    return lineOf(
      [
        span(isOfStep ? "›" : " ", "bold"),
        span(`${clock.format(at)} `, "dim"),
        span(`${toWidth(ways[i] ?? "", wayWidth)}  `, isOfStep ? "bold" : "plain"),
        span(`${fate.padEnd(fateWidth)}  `, style),
        span(valueText(history.contentOf(message), width)),
      ],
      width,
    );
  });
  const note = end < count ? `${end} of ${count} so far` : `${count} so far`;
  return [rule(scene, "units", "messages", note, width), ...lines];
}
