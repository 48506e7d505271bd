/** What a protocol gives to a `Conversation`, and what it gets from it. */
import type { Reading, Stream } from "./stream.js";

/** Something that a client asks a server to execute. */
export interface Statement {
  /** On one line, masked, at most 200 characters, with its values. */
  readonly text: string;
  /** Equal in each execution of the statement, so it has no values, ids or generated names. */
  readonly shape: string;
  /** False only if it surely changes nothing and takes no lock. */
  readonly mayWrite: boolean;
}

export interface Answer {
  /** The same object that `sent` has returned. */
  readonly statement: Statement;
  /** Such as "1 row", "OK" or "201". It is "skipped" if the server left the statement out after an error. */
  readonly text: string;
}

export type Mask = (text: string) => string;

/** Takes what a decoder finds. */
export interface Findings {
  /** A decoder masks a text before it cuts or changes it, because only whole secrets are recognized. */
  readonly mask: Mask;
  ask(statement: Statement): Statement;
  /** Without a statement, as for a login, it does nothing. */
  answer(statement: Statement | undefined, text: string): void;
}

/** Reads both directions of one connection. It throws as soon as it cannot follow them, as when TLS begins. */
export interface Decoder {
  readRequests(stream: Stream): Reading<never>;
  readReplies(stream: Stream): Reading<never>;
}

export interface Protocol {
  readonly speaksFirst: "client" | "server";
  /** Whether a connection that begins so has this protocol; undefined if that takes more bytes. */
  recognizes(start: Buffer): boolean | undefined;
  decoder(findings: Findings): Decoder;
}

/** `recognizes` for a header of a fixed size. The missing bytes are taken from a valid sample, so a wrong start is refused early. */
export function byHeader(
  sample: Buffer,
  isValid: (header: Buffer) => boolean,
): Protocol["recognizes"] {
  return (start) => {
    if (start.length >= sample.length) return isValid(start);
    return isValid(Buffer.concat([start, sample.subarray(start.length)])) ? undefined : false;
  };
}

const UNANSWERED_MAX = 50_000;
const REMEMBERED_MAX = 2_000;

/** @throws RangeError if the server is so far behind that the queue would grow without a bound */
export function enqueue<Item>(queue: Item[], item: Item): void {
  if (queue.length >= UNANSWERED_MAX) throw new RangeError("too many unanswered requests");
  queue.push(item);
}

/** Sets an entry, and forgets the oldest one of a full table. */
export function remember<Key, Value>(table: Map<Key, Value>, key: Key, value: Value): void {
  table.delete(key);
  table.set(key, value);
  if (table.size <= REMEMBERED_MAX) return;
  const [oldest = key] = table.keys();
  table.delete(oldest);
}
