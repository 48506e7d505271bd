/** Protocol 3 of PostgreSQL, as in the chapter "Frontend/Backend Protocol" of its manual. */
import {
  byHeader,
  type Decoder,
  enqueue,
  type Findings,
  type Protocol,
  remember,
  type Statement,
} from "./protocol.js";
import {
  bound,
  literalOf,
  PARAMETERS_MAX,
  type Template,
  templatesOf,
  UNKNOWN_TEMPLATE,
} from "./sql.js";
import { Fields, KEPT_BYTES, type Reading, type Stream } from "./stream.js";
import { counted } from "./text.js";

interface Prepared {
  /** Undefined for an empty text. */
  readonly template: Template | undefined;
  /** The OIDs of the parameters. The client gives them, or asks the server. */
  types: readonly number[];
}

/** What the server still has to answer. A `query` and a `sync` each end with ReadyForQuery. */
type Awaited =
  | { readonly kind: "result"; readonly statement: Statement | undefined }
  | { readonly kind: "types"; readonly prepared: Prepared | undefined }
  | { readonly kind: "query" | "sync" };

const VERSION_3 = 3;
/** The first half of the codes of CancelRequest, SSLRequest and GSSENCRequest. */
const SPECIAL_REQUEST = 1234;
const CANCEL = 5678;
const MESSAGE_MAX = 1 << 30;
const NULL_LENGTH = 0xffff_ffff;
const REQUEST_TYPES = "BCDEFHPQSXcdfp";
const REPLY_TYPES = "123ACDEGHIKNRSTVWZcdnstv";
const EPOCH_MS = Date.UTC(2000, 0);

const timestampOf = (value: Fields): string =>
  `'${new Date(EPOCH_MS + Number(value.padded(8).readBigInt64BE() / 1000n)).toJSON() ?? "infinity"}'`;

function numericOf(value: Fields): string {
  const [count, weight, sign] = [
    value.unsigned(2),
    value.padded(2).readInt16BE(),
    value.unsigned(2),
  ];
  value.bytes(2);
  const groups = Array.from({ length: Math.min(count, 10) }, () =>
    `${value.unsigned(2)}`.padStart(4, "0"),
  );
  return `${Number(`${sign === 0 ? "" : "-"}0.${groups.join("")}0e${4 * (weight + 1)}`)}`;
}

/** The binary forms that are not text, by the OID of their type. */
const BINARY: Readonly<Record<number, (value: Fields) => string>> = {
  16: (value) => `${value.unsigned(1) !== 0}`,
  20: (value) => `${value.padded(8).readBigInt64BE()}`,
  21: (value) => `${value.padded(2).readInt16BE()}`,
  23: (value) => `${value.padded(4).readInt32BE()}`,
  700: (value) => `${value.padded(4).readFloatBE()}`,
  701: (value) => `${value.padded(8).readDoubleBE()}`,
  1114: timestampOf,
  1184: timestampOf,
  1700: numericOf,
  2950: (value) =>
    `'${[4, 2, 2, 2, 6].map((size) => value.bytes(size).toString("hex")).join("-")}'`,
};
/** Its binary form is a byte for the version, and then text. */
const JSONB = 3802;

/** A count, and so many numbers of that size. */
function listOf(fields: Fields, size: number): number[] {
  const list: number[] = [];
  for (let left = fields.unsigned(2); left > 0 && !fields.isAtEnd; left--)
    list.push(fields.unsigned(size));
  return list.slice(0, PARAMETERS_MAX);
}

/** @param types - the letters that are valid in this direction */
function* readMessage(
  stream: Stream,
  types: string,
): Reading<{ type: string; fields: Fields; isCut: boolean }> {
  const head = yield* stream.take(5);
  const [type, size] = [head.toString("latin1", 0, 1), head.readInt32BE(1) - 4];
  if (!types.includes(type) || size > MESSAGE_MAX) throw new Error("no message of PostgreSQL");
  const isData = type === "d" || (type === "D" && types === REPLY_TYPES);
  const body = yield* stream.take(size, isData ? 0 : KEPT_BYTES);
  return { type, fields: new Fields(body, "BE"), isCut: body.length < size };
}

class PostgresDecoder implements Decoder {
  readonly #awaited: Awaited[] = [];
  readonly #prepared = new Map<string, Prepared>();
  /** Undefined for an empty statement. */
  readonly #portals = new Map<string, Statement | undefined>();
  /** Requests for encryption, which the server answers with one byte. */
  #offers = 0;
  #rows = 0;

  constructor(private readonly findings: Findings) {}

  *readRequests(stream: Stream): Reading<never> {
    for (let major = 0; major !== VERSION_3;) {
      const size = (yield* stream.take(4)).readInt32BE() - 4;
      if (size > KEPT_BYTES) throw new Error("no startup message");
      const code = yield* stream.take(size, 4);
      major = code.readUInt16BE();
      if (major === SPECIAL_REQUEST && code.readUInt16BE(2) !== CANCEL) this.#offers++;
    }
    enqueue(this.#awaited, { kind: "query" });
    for (;;) {
      const { type, fields, isCut } = yield* readMessage(stream, REQUEST_TYPES);
      this.#request(type, fields, isCut);
    }
  }

  *readReplies(stream: Stream): Reading<never> {
    // Only the next write tells whether the client has offered another kind of encryption.
    for (; this.#offers > 0; this.#offers--) {
      if ((yield* stream.take(1)).toString() !== "N") throw new Error("encryption begins");
      if (stream.unread.length === 0) yield;
    }
    for (;;) {
      const { type, fields } = yield* readMessage(stream, REPLY_TYPES);
      this.#reply(type, fields);
    }
  }

  #request(type: string, fields: Fields, isCut: boolean): void {
    const templates = (): Template[] =>
      templatesOf(this.findings.mask(fields.text()), "postgres", isCut);
    switch (type) {
      case "Q":
        for (const template of templates()) this.#execute(bound(template));
        enqueue(this.#awaited, { kind: "query" });
        break;
      case "P":
        remember(this.#prepared, fields.text(), {
          template: templates()[0],
          types: listOf(fields, 4),
        });
        break;
      case "B":
        remember(this.#portals, fields.text(), this.#bind(fields));
        break;
      case "E": {
        const name = fields.text();
        this.#execute(this.#portals.has(name) ? this.#portals.get(name) : bound(UNKNOWN_TEMPLATE));
        break;
      }
      case "D":
        if (fields.bytes(1).toString() === "S")
          enqueue(this.#awaited, { kind: "types", prepared: this.#prepared.get(fields.text()) });
        break;
      case "C":
        (fields.bytes(1).toString() === "S" ? this.#prepared : this.#portals).delete(fields.text());
        break;
      case "F":
        this.#execute({
          text: `function ${fields.unsigned(4)}`,
          shape: "function #",
          mayWrite: true,
        });
        enqueue(this.#awaited, { kind: "query" });
        break;
      case "S":
        enqueue(this.#awaited, { kind: "sync" });
        break;
      case "c":
      case "f":
        // The server ignores a Sync that comes before the end of a COPY.
        while (this.#awaited.at(-1)?.kind === "sync") this.#awaited.pop();
    }
  }

  #execute(statement: Statement | undefined): void {
    enqueue(this.#awaited, {
      kind: "result",
      statement: statement && this.findings.ask(statement),
    });
  }

  #bind(fields: Fields): Statement | undefined {
    const { template, types } = this.#prepared.get(fields.text()) ?? {
      template: UNKNOWN_TEMPLATE,
      types: [],
    };
    const formats = listOf(fields, 2);
    const count = Math.min(fields.unsigned(2), PARAMETERS_MAX);
    const values: string[] = [];
    for (let at = 0; at < count && !fields.isAtEnd; at++) {
      const size = fields.unsigned(4);
      const binaryType = formats[formats.length === 1 ? 0 : at] === 1 ? (types[at] ?? 0) : 0;
      values.push(size === NULL_LENGTH ? "NULL" : this.#literal(fields.bytes(size), binaryType));
    }
    return template && bound(template, values);
  }

  #literal(value: Buffer, binaryType: number): string {
    return (
      BINARY[binaryType]?.(new Fields(value, "BE")) ??
      literalOf(value.subarray(binaryType === JSONB ? 1 : 0), this.findings.mask)
    );
  }

  #reply(type: string, fields: Fields): void {
    const [next] = this.#awaited;
    switch (type) {
      case "D":
        this.#rows++;
        break;
      case "C": {
        const tag = fields.text();
        const rows = /^SELECT (\d+)$/.exec(tag)?.[1];
        // The zero was once the OID of the row.
        this.#answer(rows ? counted(Number(rows), "row") : tag.replace(/^INSERT 0 /, "INSERT "));
        break;
      }
      case "s":
        this.#answer(counted(this.#rows, "row"));
        break;
      case "I":
      case "V":
        this.#answer("OK");
        break;
      case "E": {
        let field = fields.text();
        while (field !== "" && !field.startsWith("M")) field = fields.text();
        this.#answer(`ERROR: ${this.findings.mask(field.slice(1))}`);
        break;
      }
      case "t":
        if (next?.kind !== "types") break;
        this.#awaited.shift();
        if (next.prepared !== undefined) next.prepared.types = listOf(fields, 4);
        break;
      case "Z":
        while (this.#answer("skipped"));
        this.#awaited.shift();
    }
  }

  /** Answers the next statement, unless ReadyForQuery is due first. Returns whether there was one. */
  #answer(text: string): boolean {
    this.#rows = 0;
    while (this.#awaited[0]?.kind === "types") this.#awaited.shift();
    const [next] = this.#awaited;
    if (next?.kind !== "result") return false;
    this.#awaited.shift();
    this.findings.answer(next.statement, text);
    return true;
  }
}

export const postgres: Protocol = {
  speaksFirst: "client",
  recognizes: byHeader(
    Buffer.of(0, 0, 0, 8, 0, VERSION_3),
    (header) =>
      header.readUInt16BE() === 0 &&
      [0, SPECIAL_REQUEST >> 8].includes(header.readUInt8(4)) &&
      [VERSION_3, SPECIAL_REQUEST & 0xff].includes(header.readUInt8(5)),
  ),
  decoder: (findings) => new PostgresDecoder(findings),
};
