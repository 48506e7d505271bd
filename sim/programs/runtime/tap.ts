import { MILLISECOND, type Micros } from "../../../core/kernel/index.js";
import type { TraceNote } from "../../../core/view/index.js";
import {
  Conversation,
  gistOf,
  oneLine,
  payloadOfFrame,
  type Statement,
} from "../statements/index.js";
import { type Site, tellingFrames } from "./frames.js";
import { patternOf } from "./value-pattern.js";

type Note = { -readonly [Key in keyof TraceNote]: TraceNote[Key] };

/** Beyond this, only the notes about the followed value are kept. */
const NOTES_MAX = 200_000;
/** A stack costs more than a message, so each form of message gets so many. */
const STACKS_MAX = 3;
/** So do all messages just before the violation, which may be a wrong reply. */
const LAST_MOMENTS: Micros = 100_000;
/** A run has thousands of stalls, so only those of this time before the violation are noted. */
const LAST_STALLS: Micros = 500_000;
/** More than any form of a value of the built-in client needs, which may span two writes. */
export const OVERLAP_BYTES = 64;
/** V8's strings have a limit. */
const SEARCHED_BYTES = 16 << 20;
/** The text of a login, a preparation or a part of a message, whose bytes may have a password. */
const NO_STATEMENT = "(no statement)";

interface Sender {
  readonly host: string;
  readonly unit: string;
  siteOfCall(): Site;
}

/** Of a connection, or of a datagram, which has no client. */
interface SendingEnd {
  readonly isClient?: boolean;
}

/** The client's end of a connection. */
interface Dialler {
  readonly owner: Pick<Sender, "host">;
  readonly remote: { readonly port: number };
}

/** How a connection can fail, as its client sees it. */
const FAILURES = {
  ECONNREFUSED: "was refused",
  ECONNRESET: "was reset",
  ETIMEDOUT: "timed out",
  unanswered: "got no answer",
  closed: "was closed with no reply",
} as const;

type ConnectionFailure = keyof typeof FAILURES;

interface Connection {
  readonly conversation: Conversation;
  /** Nothing has reached the client since its latest statement. */
  awaitsReply?: boolean;
  failure?: ConnectionFailure;
  isWebSocket?: boolean;
  /** The latest request with the followed value. Its statement may be whole only in a later write. */
  carrier?: { readonly note: Note; statement?: Statement };
}

/** Listens to a run that is repeated for a report. It draws nothing, schedules nothing and records no fact, so the run stays the same. */
export class Tap {
  readonly notes: Note[] = [];
  /** The note that has led to the present task. */
  cause: number | undefined;
  /** Until a message has the value, no file can. */
  hasValue = false;
  readonly #pattern: RegExp | null;
  readonly #ofMessage = new WeakMap<object, Note>();
  /** By the sending end. */
  readonly #latest = new WeakMap<object, { readonly note: Note; readonly tail: Buffer }>();
  readonly #unanswered = new WeakSet<object>();
  /** By the client's end. */
  readonly #connections = new WeakMap<object, Connection>();
  readonly #forms = new Map<string, number>();

  /** @param followed - the value whose way is traced */
  constructor(
    private readonly run: { readonly at: Micros; readonly inspectedUntil: Micros },
    readonly mask: (text: string) => string,
    followed: string | undefined,
  ) {
    this.#pattern = followed ? patternOf(followed) : null;
  }

  /** Where the followed value begins; -1 if it is not there. */
  find(bytes: Buffer): number {
    for (let from = 0; this.#pattern !== null && from < bytes.length; from += SEARCHED_BYTES) {
      const index = bytes
        .toString("latin1", from, from + SEARCHED_BYTES + OVERLAP_BYTES)
        .search(this.#pattern);
      if (index >= 0) return from + index;
    }
    return -1;
  }

  add(fields: Omit<TraceNote, "id" | "at" | "cause">): Note {
    const note = {
      id: this.notes.length,
      at: this.run.at,
      ...fields,
      ...(this.cause !== undefined && { cause: this.cause }),
    };
    if (this.notes.length >= NOTES_MAX && (fields.holding ?? fields.value) === undefined)
      return note;
    this.notes.push(note);
    return note;
  }

  /** @param ends - the sender's end of the connection, and the other one */
  sent(
    sender: Sender,
    peer: string,
    message: unknown,
    [own, other]: readonly [SendingEnd, object | null],
  ): void {
    const bytes = bytesOf(message);
    if (bytes === null) return;
    const before = this.#latest.get(own);
    const carries =
      this.find(bytes) >= 0 || (before !== undefined && this.#spans(before.tail, bytes));
    if (carries && !this.hasValue) this.#forms.clear();
    this.hasValue ||= carries;
    if (carries) this.#unanswered.add(own);
    const value =
      other !== null && this.#unanswered.delete(other)
        ? "answers"
        : carries
          ? "carries"
          : undefined;
    // Programs often write the head and the body of one message apart.
    const isRest = before?.note.at === this.run.at && before.note.cause === this.cause;
    const note = isRest
      ? before.note
      : this.add({ kind: "message", host: sender.host, peer, text: "", ...(value && { value }) });
    const client = own.isClient ? own : other;
    if (client === null || !(message instanceof Uint8Array))
      append(note, " ", gistOf(bytes, this.mask));
    else
      this.#describe(note, bytes, this.#connectionOf(client), {
        isRequest: client === own,
        carries,
      });
    if (value !== undefined) note.value ??= value;
    const isLast = this.run.at >= this.run.inspectedUntil - LAST_MOMENTS;
    if (!isRest && sender.unit !== "" && (value === "answers" || isLast || this.#isRare(note)))
      note.frames = tellingFrames(sender.siteOfCall());
    this.#latest.set(own, { note, tail: bytes.subarray(-OVERLAP_BYTES) });
    this.#ofMessage.set(Object(message), note);
  }

  /** What its receiver does next is caused by it. @param receiver - its end of the connection */
  arrived(message: unknown, receiver?: object): void {
    const connection = receiver && this.#connections.get(receiver);
    if (connection !== undefined) connection.awaitsReply = false;
    const note = this.#ofMessage.get(Object(message));
    if (note !== undefined) note.arrivedAt ??= this.run.at;
    this.cause = note !== undefined && this.notes[note.id] === note ? note.id : undefined;
  }

  /** Notes that the present thread of a native program stalls. @param thread - its title */
  stalled(process: Sender, thread: string, length: Micros): void {
    const { at, inspectedUntil } = this.run;
    if (at < inspectedUntil - LAST_STALLS) return;
    this.add({
      kind: "stall",
      host: process.host,
      text: `${this.mask(thread)} on ${process.host} stalled for ${length / MILLISECOND} ms`,
      until: at + length,
      frames: tellingFrames(process.siteOfCall()),
    });
  }

  /** Notes once how a connection has failed. */
  failed(client: Dialler, peer: string, failure: ConnectionFailure): void {
    const connection = this.#connectionOf(client);
    if (connection.failure === failure) return;
    connection.failure = failure;
    const text = `the connection to port ${client.remote.port} ${FAILURES[failure]}`;
    this.add({ kind: "connection", host: client.owner.host, peer, text });
  }

  /** Notes a close that leaves a statement without a reply. A farewell, or bytes of an unknown protocol, may need none. */
  closed(client: Dialler, peer: string): void {
    if (this.#connections.get(client)?.awaitsReply) this.failed(client, peer, "closed");
  }

  #connectionOf(client: object): Connection {
    return this.#connections.getOrInsertComputed(client, () => ({
      conversation: new Conversation(this.mask),
    }));
  }

  /** Adds one write to the text of its note. The note that carries the value to a database also gets its statement and the answer. */
  #describe(
    note: Note,
    bytes: Buffer,
    connection: Connection,
    { isRequest, carries }: { readonly isRequest: boolean; readonly carries: boolean },
  ): void {
    const { conversation } = connection;
    const statements = isRequest ? conversation.sent(bytes) : [];
    const answers = isRequest ? [] : conversation.replied(bytes);
    const { protocol = "unknown" } = conversation;
    if (statements.length > 0 && protocol !== "unknown") connection.awaitsReply = true;
    // Bodies of HTTP and replies of Redis are text, and say more than an answer such as "200" or "3 items".
    const isDatabase = protocol !== "unknown" && protocol !== "http";
    if (!isDatabase || (protocol === "redis" && !isRequest))
      append(note, " ", gistOf(connection.isWebSocket ? payloadOfFrame(bytes) : bytes, this.mask));
    else {
      for (const { text } of [...statements, ...answers]) append(note, "; ", text);
      note.text ||= NO_STATEMENT;
    }
    connection.isWebSocket ||= answers.some(({ text }) => text === "101");
    if (!isDatabase) return;
    if (isRequest && carries && note.statement === undefined) connection.carrier = { note };
    const { carrier } = connection;
    if (carrier === undefined) return;
    const statement =
      statements.find(({ text }) => this.#pattern?.test(text)) ??
      statements.find(({ mayWrite }) => mayWrite);
    if (statement !== undefined && carrier.statement === undefined) {
      carrier.statement = statement;
      carrier.note.statement = statement.text;
    }
    const answer = answers.find((each) => each.statement === carrier.statement);
    if (answer !== undefined) carrier.note.answer = answer.text;
  }

  #spans(tail: Buffer, bytes: Buffer): boolean {
    return (
      this.find(Buffer.concat([tail, bytes.subarray(0, OVERLAP_BYTES)])) >= 0 && this.find(tail) < 0
    );
  }

  /** A reply counts by its request, because "200" answers anything. */
  #isRare({ host, peer, text, cause = -1 }: Note): boolean {
    const formOf = (gist = ""): string => gist.replace(/[^a-z]+/gi, " ").slice(0, 20);
    const key = `${host} ${peer} ${formOf(text)} ${formOf(this.notes[cause]?.text)}`;
    const count = this.#forms.get(key) ?? 0;
    this.#forms.set(key, count + 1);
    return count < STACKS_MAX;
  }
}

function append(note: Note, separator: string, text: string): void {
  const isFirst = note.text === "" || note.text === NO_STATEMENT;
  note.text = isFirst ? text : oneLine(note.text + separator + text);
}

/** Of bytes, or of a frame of gRPC that has a path or a payload. */
function bytesOf(message: unknown): Buffer | null {
  const parts: unknown[] =
    message instanceof Uint8Array ? [message] : Object.values(Object(message));
  const bytes = parts.find((part) => part instanceof Uint8Array);
  if (bytes !== undefined) return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  const { path } = Object(message);
  return typeof path === "string" ? Buffer.from(path) : null;
}
