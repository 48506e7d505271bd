/** The wire protocol of MongoDB: OP_MSG, and the OP_QUERY that drivers still greet with. */
import { withoutSecrets } from "../../secrets/index.js";
import { type Document, documentOf } from "./bson.js";
import {
  byHeader,
  type Decoder,
  type Findings,
  type Mask,
  type Protocol,
  remember,
  type Statement,
} from "./protocol.js";
import { Fields, type Reading, type Stream } from "./stream.js";
import { counted, READ_BYTES, shortened, withoutIds } from "./text.js";

const [OP_REPLY, OP_QUERY, OP_MSG] = [1, 2004, 2013];
const [CHECKSUM_PRESENT, MORE_TO_COME] = [1, 2];
const HEADER_BYTES = 16;
const MESSAGE_MAX = 48_000_000;

const HANDSHAKE = /^(?:hello|ismaster|saslStart|saslContinue|authenticate|getnonce|logout)$/i;
const READS =
  /^(?:find|getMore|killCursors|count|distinct|aggregate|explain|ping|buildInfo|list(?:Collections|Indexes|Databases)|(?:coll|db)Stats|serverStatus|connectionStatus|getParameter|getLog|endSessions|abortTransaction)$/i;
/** What drivers add to each command. */
const NOISE =
  /^(?:\$.*|lsid|txnNumber|autocommit|startTransaction|ordered|(?:read|write)Concern|api(?:Version|Strict|DeprecationErrors)|cursor|maxTimeMS|singleBatch|batchSize|collection|recoveryToken)$/;
/** These are shown without their names. */
const SUBJECTS = new Set(["documents", "updates", "deletes", "filter", "query", "pipeline"]);

interface Message {
  readonly id: number;
  readonly answers: number;
  readonly awaitsReply: boolean;
  /** With its document sequences as fields. */
  readonly document: Document;
  readonly isCut: boolean;
}

function sectionsOf(fields: Fields): Document {
  let body: Document = {};
  const sequences: Document = Object.create(null);
  while (!fields.isAtEnd) {
    if (fields.unsigned(1) === 0) {
      body = documentOf(fields);
      continue;
    }
    const section = new Fields(fields.bytes(fields.unsigned(4) - 4), "LE");
    const documents: Document[] = [];
    sequences[section.text()] = documents;
    while (!section.isAtEnd) documents.push(documentOf(section));
  }
  return { ...body, ...sequences };
}

function* readMessage(stream: Stream): Reading<Message> {
  const head = new Fields(yield* stream.take(HEADER_BYTES), "LE");
  const size = head.unsigned(4) - HEADER_BYTES;
  const [id, answers, code] = [head.unsigned(4), head.unsigned(4), head.unsigned(4)];
  if (size > MESSAGE_MAX || ![OP_REPLY, OP_QUERY, OP_MSG].includes(code))
    throw new Error("a compressed message, or none of MongoDB");
  const body = yield* stream.take(size);
  const isCut = body.length < size;
  const flags = code === OP_MSG ? body.readUInt32LE() : 0;
  const fields = new Fields(body.subarray(4, flags & CHECKSUM_PRESENT ? size - 4 : size), "LE");
  if (code === OP_QUERY) fields.text();
  if (code !== OP_MSG) fields.bytes(code === OP_QUERY ? 8 : 16);
  const document = code === OP_MSG ? sectionsOf(fields) : documentOf(fields);
  return { id, answers, awaitsReply: !(flags & MORE_TO_COME), document, isCut };
}

function jsonOf(value: unknown, mask: Mask): string {
  const json = JSON.stringify(value, (_, item) =>
    typeof item === "string" ? shortened(mask(item.slice(0, READ_BYTES))) : item,
  );
  return withoutSecrets(mask(json.slice(0, READ_BYTES)));
}

/** Undefined for a handshake or a login. */
function statementOf({ document, isCut }: Message, mask: Mask): Statement | undefined {
  const command: Document = Object(document.$query ?? document);
  // If a large document sequence comes first, the command was skipped.
  const [[name, target] = ["command", null], ...rest] = Object.entries(command);
  if (HANDSHAKE.test(name)) return undefined;
  const collection = [target, command.collection].find((each) => typeof each === "string");
  const head = mask(`${name} ${collection ?? ""}`.trimEnd());
  const shown = rest.filter(([key]) => !NOISE.test(key));
  const subjects = shown.flatMap(([key, value]) => (SUBJECTS.has(key) ? value : []));
  const options = shown.filter(([key]) => !SUBJECTS.has(key));
  const values = options.length > 0 ? [...subjects, Object.fromEntries(options)] : subjects;
  const stores = (stage: unknown): boolean => "$out" in Object(stage) || "$merge" in Object(stage);
  return {
    text: [head, ...values.slice(0, 20).map((value) => jsonOf(value, mask))].join(" "),
    shape: head.replace(/ .*/s, withoutIds),
    mayWrite: !READS.test(name) || (name === "aggregate" && (isCut || subjects.some(stores))),
  };
}

function answerOf({ document, isCut }: Message, mask: Mask): string {
  const error =
    document.errmsg ?? Object(Object(document.writeErrors)[0] ?? document.writeConcernError).errmsg;
  if (typeof error === "string") return `ERROR: ${mask(error)}`;
  const { firstBatch, nextBatch } = Object(document.cursor);
  const batch = firstBatch ?? nextBatch;
  if (Array.isArray(batch))
    return `${isCut ? "at least " : ""}${counted(batch.length, "document")}`;
  const count = document.n ?? Object(document.lastErrorObject).n;
  return typeof count === "number" ? `OK, ${counted(count, "document")}` : "OK";
}

class MongodbDecoder implements Decoder {
  /** By the id of the request. */
  readonly #awaited = new Map<number, Statement>();

  constructor(private readonly findings: Findings) {}

  *readRequests(stream: Stream): Reading<never> {
    for (;;) {
      const message = yield* readMessage(stream);
      const found = statementOf(message, this.findings.mask);
      if (found === undefined) continue;
      const statement = this.findings.ask(found);
      if (message.awaitsReply) remember(this.#awaited, message.id, statement);
    }
  }

  *readReplies(stream: Stream): Reading<never> {
    for (;;) {
      const message = yield* readMessage(stream);
      this.findings.answer(
        this.#awaited.get(message.answers),
        answerOf(message, this.findings.mask),
      );
      this.#awaited.delete(message.answers);
    }
  }
}

export const mongodb: Protocol = {
  speaksFirst: "client",
  // The first message answers nothing.
  recognizes: byHeader(
    Buffer.from("400000000100000000000000dd070000", "hex"),
    (header) =>
      header.readUInt32LE() <= MESSAGE_MAX &&
      header.readUInt32LE(8) === 0 &&
      [OP_QUERY, OP_MSG].includes(header.readUInt32LE(12)),
  ),
  decoder: (findings) => new MongodbDecoder(findings),
};
