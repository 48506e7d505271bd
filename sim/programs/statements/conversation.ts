import { Fallback } from "./fallback.js";
import type { Answer, Findings, Mask, Protocol, Statement } from "./protocol.js";
import { KEPT_BYTES, type Reading, Stream } from "./stream.js";
import { PROTOCOL_NAMES, PROTOCOLS, type ProtocolName } from "./table.js";
import { oneLine } from "./text.js";

type Side = Protocol["speaksFirst"];

interface Direction {
  readonly stream: Stream;
  readonly reading: Reading<never>;
}

type State =
  | { readonly protocol: undefined; readonly side?: Side; readonly start?: Buffer }
  | { readonly protocol: ProtocolName; readonly client: Direction; readonly server: Direction }
  | { readonly protocol: "unknown"; readonly fallback: Fallback };

/**
 * Finds the statements and answers of one TCP connection. It detects the protocol from the bytes, not from the port.
 * No method throws, hangs or keeps unbounded memory, whatever the bytes are.
 */
export class Conversation {
  #state: State = { protocol: undefined };
  #statements: Statement[] = [];
  #answers: Answer[] = [];
  /** The latest statement, until it has its answer. */
  #unanswered: Statement | undefined;
  readonly #findings: Findings;

  constructor(mask: Mask) {
    this.#findings = {
      mask,
      ask: ({ text, shape, mayWrite }) => {
        const statement = { text: oneLine(text), shape, mayWrite };
        this.#statements.push(statement);
        this.#unanswered = statement;
        return statement;
      },
      answer: (statement, text) => {
        if (statement === undefined) return;
        if (statement === this.#unanswered) this.#unanswered = undefined;
        this.#answers.push({ statement, text: oneLine(text) });
      },
    };
  }

  /** Undefined until it is known. It becomes "unknown" when TLS begins, after an upgrade, and after damage. */
  get protocol(): ProtocolName | "unknown" | undefined {
    return this.#state.protocol;
  }

  /** Takes one write of the client. Returns the statements that the server can execute thanks to it. */
  sent(bytes: Buffer): Statement[] {
    this.#statements = [];
    this.#read("client", bytes);
    return this.#statements;
  }

  /** Takes one write of the server. Returns the answers whose outcome the client first sees in it. */
  replied(bytes: Buffer): Answer[] {
    this.#answers = [];
    this.#read("server", bytes);
    return this.#answers;
  }

  #read(side: Side, bytes: Buffer): void {
    const state = this.#state;
    if (bytes.length === 0) return;
    if (state.protocol === undefined) {
      if (state.start === undefined) this.#detect(side, bytes);
      else if (state.side === side) this.#detect(side, Buffer.concat([state.start, bytes]));
      else this.#giveUp(side, bytes);
    } else if (state.protocol === "unknown") {
      if (side === "client") state.fallback.sent(bytes);
      else state.fallback.replied(bytes);
    } else {
      try {
        state[side].stream.feed(bytes);
        state[side].reading.next();
      } catch {
        this.#giveUp(side, bytes);
      }
    }
  }

  #detect(side: Side, start: Buffer): void {
    let needsMore = false;
    for (const protocol of PROTOCOL_NAMES) {
      const row: Protocol = PROTOCOLS[protocol];
      const isIt = row.speaksFirst === side && row.recognizes(start);
      needsMore ||= isIt === undefined;
      if (!isIt) continue;
      const decoder = row.decoder(this.#findings);
      const [requests, replies] = [new Stream(), new Stream()];
      this.#state = {
        protocol,
        client: { stream: requests, reading: decoder.readRequests(requests) },
        server: { stream: replies, reading: decoder.readReplies(replies) },
      };
      this.#read(side, start);
      return;
    }
    if (needsMore && start.length < KEPT_BYTES)
      this.#state = { protocol: undefined, side, start: Buffer.from(start) };
    else this.#giveUp(side, start);
  }

  #giveUp(side: Side, bytes: Buffer): void {
    this.#state = { protocol: "unknown", fallback: new Fallback(this.#findings, this.#unanswered) };
    this.#read(side, bytes);
  }
}
