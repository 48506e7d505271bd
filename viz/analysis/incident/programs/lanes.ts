/** Lays out a trace in rows, with a lane for each host. The terminal and the page show the same. */
import type { TraceNote } from "../../../../core/view/index.js";
import { removalIn } from "./lost-value.js";
import { causesOf, noteText } from "./trace.js";

type Noun = "requests" | "replies" | "messages" | "lines" | "calls" | "connections" | "stalls";

export interface LaneRow {
  readonly note: TraceNote;
  /** Later notes that differ from it only in numbers, and are not shown. */
  readonly folded: number;
  /** What the folded notes are. */
  readonly noun?: Noun;
}

/** The notes before a kept one that stay unfolded, because a vote and its reply often explain the next message. */
const CAUSES_MAX = 12;
/** A note is folded into one of so many rows before it. */
const FOLD_ROWS = 40;

const SIGNS = {
  message: "●",
  file: "□",
  "power-loss": "!",
  printed: "≡",
  event: "!",
  probe: "?",
  connection: "●",
  stall: "~",
} as const;

/** Where a reader begins: at the removal of the followed value, or else at its last sign, or at the end. */
export const openingOf = (notes: readonly TraceNote[]): TraceNote | undefined =>
  removalIn(notes) ?? notes.findLast(({ value, holding }) => value ?? holding) ?? notes.at(-1);

export const hostsOfTrace = (notes: readonly TraceNote[]): string[] =>
  [...new Set(notes.flatMap(({ host, peer }) => [host, peer ?? ""]))]
    .filter((host) => host !== "")
    .sort();

/** The client's last request for the key of the followed value, and the reply to it, as far as the trace shows them. */
export function failedReadIn(notes: readonly TraceNote[]): TraceNote[] {
  const write = notes.find(({ value }) => value === "carries");
  const key = /kq\d{6}/.exec(write?.text ?? "")?.[0];
  if (write === undefined || key === undefined) return [];
  const read = notes.findLast(
    ({ host, text, value }) => host === write.host && value === undefined && text.includes(key),
  );
  if (read === undefined) return [];
  // The reply may follow from that of a database.
  const following = new Set([read.id]);
  for (const note of notes.slice(notes.indexOf(read))) {
    if (!following.has(note.cause ?? -1)) continue;
    if (note.peer === read.host) return [read, note];
    following.add(note.id);
  }
  return [read];
}

const momentOf = ({ at, host }: TraceNote): string => `${at} ${host}`;

/** @param cause - the message that led to the note */
function nounOf({ kind, peer }: TraceNote, cause?: { host: string; noun: Noun }): Noun {
  if (kind === "connection") return "connections";
  if (kind === "stall") return "stalls";
  if (kind !== "message") return kind === "printed" ? "lines" : "calls";
  if (cause === undefined) return "requests";
  if (cause.noun === "requests") return cause.host === peer ? "replies" : "requests";
  // After the reply of a database, a server may answer its client or ask another server.
  return cause.noun === "replies" && cause.host === peer ? "requests" : "messages";
}

/** @param kept - is shown with its causes */
export function foldedRows(notes: readonly TraceNote[], kept: readonly TraceNote[]): LaneRow[] {
  const shown = new Set([
    ...kept.flatMap((note) => [note, ...causesOf(notes, note, CAUSES_MAX)]),
    ...failedReadIn(notes),
  ]);
  const rows: { note: TraceNote; folded: number; noun?: Noun }[] = [];
  const messages = new Map<number, { host: string; noun: Noun }>();
  const powerLosses = new Set(notes.filter(({ kind }) => kind === "power-loss").map(momentOf));
  // A reply counts with its request, because "200" answers anything.
  const requests = new Map<number, string>();
  const holdings = new Map<string, string>();
  const latest = new Map<string, number>();
  for (const note of notes) {
    const { kind, host, peer, text, holding, value } = note;
    // The row of the removal already says what was not synced.
    if (note.record?.data.how !== undefined && powerLosses.has(momentOf(note)) && !shown.has(note))
      continue;
    const noun = nounOf(note, messages.get(note.cause ?? -1));
    if (kind === "message") messages.set(note.id, { host, noun });
    // An HTTP status is no mere number.
    const own = text.replace(/^(\d{3}\b)|\d+/g, "$1").slice(0, 60);
    requests.set(note.id, own.slice(0, 12));
    const form = `${kind === "message" && requests.get(note.cause ?? -1)} ${host} ${peer} ${note.arrivedAt === undefined} ${own}`;
    const place = latest.get(form) ?? -1;
    const twin = rows.length - place <= FOLD_ROWS ? rows[place] : undefined;
    const isChange = holding !== undefined && holding !== holdings.get(host);
    if (isChange) holdings.set(host, holding);
    if (isChange || value !== undefined || shown.has(note) || kind === "probe" || kind === "event")
      rows.push({ note, folded: 0 });
    else if (twin !== undefined) twin.folded++;
    else latest.set(form, rows.push({ note, folded: 0, noun }) - 1);
    if (kind === "event" || holding === "gone") latest.clear();
  }
  return rows;
}

/** The words before the first note of a folded row, `88 similar requests: `; "" for a row with one note. */
export const foldLabel = ({ folded, noun }: LaneRow): string =>
  folded === 0 ? "" : `${folded + 1} similar ${noun}: `;

/** The names above lanes that are `width` cells apart. A long name keeps its end, which tells copies apart. */
export const laneNames = (hosts: readonly string[], width: number): string =>
  hosts.map((host) => host.slice(1 - width).padEnd(width)).join("");

/** The lanes at a note: `●─────▶     │`. A message that never arrived ends in a cross. */
export function laneSigns(note: TraceNote, hosts: readonly string[], width: number): string {
  const cells = [..."│".padEnd(width).repeat(hosts.length)];
  const [from, to] = [
    hosts.indexOf(note.host) * width,
    hosts.indexOf(note.peer ?? note.host) * width,
  ];
  if (from < 0 || to < 0) return cells.join("");
  cells.fill("─", Math.min(from, to), Math.max(from, to));
  cells[to] = note.arrivedAt === undefined ? "×" : to > from ? "►" : "◄";
  cells[from] = note.holding === "gone" ? "✗" : SIGNS[note.kind];
  return cells.join("");
}

const HOLDINGS = {
  gone: "removed the value",
  written: "the value is written",
  durable: "the value is durable",
} as const;

/** All that a note says, with at most so much of its text. */
export function noteSentence(note: TraceNote, most = 400): string {
  const isLost = note.kind === "message" && note.arrivedAt === undefined;
  const remark = isLost ? "never read" : note.holding && HOLDINGS[note.holding];
  return `${noteText(note, most)}${remark ? ` (${remark})` : ""}`;
}
