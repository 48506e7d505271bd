/** The client/server protocol 4.1 of MySQL, with the extensions of MariaDB. */
import {
  byHeader,
  type Decoder,
  enqueue,
  type Findings,
  type Mask,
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

const CLIENT = {
  mysql: 1,
  compress: 1 << 5,
  protocol41: 1 << 9,
  ssl: 1 << 11,
  deprecateEof: 1 << 24,
  optionalMetadata: 1 << 25,
  zstd: 1 << 26,
  queryAttributes: 1 << 27,
} as const;
const MARIADB_CACHE_METADATA = 1 << 4;
const COM = {
  quit: 1,
  initDb: 2,
  query: 3,
  fieldList: 4,
  ping: 0x0e,
  changeUser: 0x11,
  binlogDump: 0x12,
  prepare: 0x16,
  execute: 0x17,
  longData: 0x18,
  close: 0x19,
  fetch: 0x1c,
  binlogDumpGtid: 0x1e,
  last: 0x1f,
  bulkExecute: 0xfa,
} as const;
const [OK, LOCAL_INFILE, EOF, ERR] = [0, 0xfb, 0xfe, 0xff];
const [MORE_RESULTS, CURSOR_EXISTS] = [0x08, 0x40];
const PARAMETER_COUNT_AVAILABLE = 0x08;
const UNSIGNED = 0x8000;
/** MariaDB reports progress as an error with this code. */
const PROGRESS = 0xffff;
/** MariaDB's id for the statement that was prepared last. */
const LATEST = 0xffff_ffff;
/** A packet of this size is continued by the next. */
const FULL = 0xff_ffff;

interface Packet {
  readonly sequence: number;
  readonly size: number;
  /** The first byte, which `fields` has too. */
  readonly type: number | undefined;
  readonly fields: Fields;
}

interface Prepared {
  readonly template: Template;
  /** An execution repeats them only if they change. */
  types: readonly number[];
  /** The parameters of the next execution that were sent apart. */
  readonly sentApart: Set<number>;
}

type Awaited =
  | { readonly kind: "results"; readonly statements: Statement[] }
  | { readonly kind: "preparation"; readonly prepared: Prepared }
  | { readonly kind: "login" | "rows" | "packet" };

function* readPacket(stream: Stream): Reading<Packet> {
  const head = (yield* stream.take(4)).readUInt32LE();
  const size = head & FULL;
  const start = yield* stream.take(size);
  const body = size === FULL ? Buffer.from(start) : start;
  for (let last = size; last === FULL;) {
    last = (yield* stream.take(4)).readUInt32LE() & FULL;
    yield* stream.take(last, 0);
  }
  return { sequence: head >>> 24, size, type: body[0], fields: new Fields(body, "LE") };
}

/** A length-encoded integer. */
function lengthOf(fields: Fields): number {
  const first = fields.unsigned(1);
  if (first < 0xfc) return first;
  return first === 0xfe
    ? Number(fields.padded(8).readBigUInt64LE())
    : fields.unsigned(first - 0xfa);
}

/** By type: TINY, SHORT, LONG, LONGLONG, INT24 and YEAR. */
const INTEGER_BYTES: Readonly<Record<number, number>> = { 1: 1, 2: 2, 3: 4, 8: 8, 9: 4, 13: 2 };
const [FLOAT, DOUBLE, NULL] = [4, 5, 6];
const DATES = [7, 10, 12];

function parameterOf(fields: Fields, flaggedType: number, mask: Mask): string {
  const type = flaggedType & 0xff;
  const size = INTEGER_BYTES[type];
  if (size !== undefined) {
    const value = new Fields(fields.bytes(size), "LE").padded(8).readBigUInt64LE();
    return `${flaggedType & UNSIGNED ? value : BigInt.asIntN(size * 8, value)}`;
  }
  if (type === FLOAT) return `${fields.padded(4).readFloatLE()}`;
  if (type === DOUBLE) return `${fields.padded(8).readDoubleLE()}`;
  if (type === NULL) return "NULL";
  const value = fields.bytes(lengthOf(fields));
  if (!DATES.includes(type)) return literalOf(value, mask);
  const date = new Fields(value, "LE");
  const [year, month, day, ...time] = [2, 1, 1, 1, 1, 1].map((each) =>
    `${date.unsigned(each)}`.padStart(2, "0"),
  );
  return `'${year}-${month}-${day} ${time.join(":")}'`;
}

class MysqlDecoder implements Decoder {
  readonly #awaited: Awaited[] = [];
  readonly #prepared = new Map<number, Prepared>();
  /** Those of the server, and after the login those that both have. */
  #capabilities = 0;
  #mariadbCapabilities = 0;
  /** During LOAD DATA LOCAL, packets are no commands, even if their number wraps to 0. */
  #isUploading = false;

  constructor(private readonly findings: Findings) {}

  *readRequests(stream: Stream): Reading<never> {
    const { fields } = yield* readPacket(stream);
    this.#capabilities &= fields.unsigned(4);
    fields.bytes(24);
    this.#mariadbCapabilities &= fields.unsigned(4);
    // An SSLRequest is no statement, so only the next write ends the decoding.
    if (this.#has(CLIENT.ssl)) {
      yield* stream.take(1);
      throw new Error("TLS begins");
    }
    for (;;) {
      const packet = yield* readPacket(stream);
      if (this.#isUploading) this.#isUploading = packet.size > 0;
      else if (packet.sequence === 0) this.#command(packet);
    }
  }

  *readReplies(stream: Stream): Reading<never> {
    this.#greeting((yield* readPacket(stream)).fields);
    yield* this.#readLogin(stream, yield* readPacket(stream));
    if (this.#has(CLIENT.compress | CLIENT.zstd) || !this.#has(CLIENT.protocol41))
      throw new Error("the packets have another form");
    for (;;) {
      let packet = yield* readPacket(stream);
      const next = this.#awaited.shift();
      if (next === undefined && packet.type !== ERR) throw new Error("a reply to nothing");
      if (next?.kind === "results") yield* this.#readResults(stream, packet, next.statements);
      if (next?.kind === "preparation") yield* this.#readPreparation(stream, packet, next.prepared);
      if (next?.kind === "login") yield* this.#readLogin(stream, packet);
      while (next?.kind === "rows" && !endsRows(packet)) packet = yield* readPacket(stream);
    }
  }

  #has(capabilities: number): boolean {
    return (this.#capabilities & capabilities) !== 0;
  }

  #greeting(fields: Fields): void {
    fields.text();
    fields.bytes(13);
    const low = fields.unsigned(2);
    fields.bytes(3);
    this.#capabilities = low | (fields.unsigned(2) << 16);
    fields.bytes(7);
    this.#mariadbCapabilities = this.#has(CLIENT.mysql) ? 0 : fields.unsigned(4);
  }

  #command({ fields, size }: Packet): void {
    const { mask } = this.findings;
    const templates = (): Template[] =>
      templatesOf(mask(fields.bytes().toString()), "mysql", size > KEPT_BYTES);
    const command = fields.unsigned(1);
    switch (command) {
      case COM.query:
        if (this.#has(CLIENT.queryAttributes)) {
          const count = lengthOf(fields);
          lengthOf(fields);
          this.#parameters(fields, count, preparedOf(UNKNOWN_TEMPLATE));
        }
        this.#execute(templates().map((template) => bound(template)));
        break;
      case COM.prepare: {
        const prepared = preparedOf(templates()[0] ?? UNKNOWN_TEMPLATE);
        remember(this.#prepared, LATEST, prepared);
        enqueue(this.#awaited, { kind: "preparation", prepared });
        break;
      }
      case COM.execute:
        this.#execute([this.#bind(fields)]);
        break;
      case COM.bulkExecute:
        this.#execute([
          bound(this.#prepared.get(fields.unsigned(4))?.template ?? UNKNOWN_TEMPLATE),
        ]);
        break;
      case COM.longData:
        this.#prepared.get(fields.unsigned(4))?.sentApart.add(fields.unsigned(2));
        break;
      case COM.close:
        this.#prepared.delete(fields.unsigned(4));
        break;
      case COM.ping:
        this.#execute([{ text: "PING", shape: "PING", mayWrite: false }]);
        break;
      case COM.initDb:
        this.#execute([{ text: `USE ${mask(fields.text())}`, shape: "USE ?", mayWrite: false }]);
        break;
      case COM.changeUser:
        enqueue(this.#awaited, { kind: "login" });
        break;
      case COM.fetch:
      case COM.fieldList:
        enqueue(this.#awaited, { kind: "rows" });
        break;
      case COM.quit:
        break;
      default:
        if (command > COM.last || command === COM.binlogDump || command === COM.binlogDumpGtid)
          throw new Error("no command with one reply");
        enqueue(this.#awaited, { kind: "packet" });
    }
  }

  #execute(statements: readonly Statement[]): void {
    enqueue(this.#awaited, { kind: "results", statements: statements.map(this.findings.ask) });
  }

  #bind(fields: Fields): Statement {
    const prepared = this.#prepared.get(fields.unsigned(4)) ?? preparedOf(UNKNOWN_TEMPLATE);
    const flags = fields.unsigned(1);
    fields.bytes(4);
    const { parameterCount } = prepared.template;
    const hasCount =
      this.#has(CLIENT.queryAttributes) &&
      (parameterCount > 0 || (flags & PARAMETER_COUNT_AVAILABLE) !== 0);
    const values = this.#parameters(fields, hasCount ? lengthOf(fields) : parameterCount, prepared);
    prepared.sentApart.clear();
    return bound(prepared.template, values);
  }

  #parameters(fields: Fields, count: number, prepared: Prepared): string[] {
    if (count === 0) return [];
    const nulls = fields.bytes(Math.ceil(count / 8));
    if (fields.unsigned(1) === 1) {
      const types: number[] = [];
      while (types.length < count && !fields.isAtEnd) {
        types.push(fields.unsigned(2));
        if (this.#has(CLIENT.queryAttributes)) fields.bytes(lengthOf(fields));
      }
      prepared.types = types.slice(0, PARAMETERS_MAX);
    }
    return prepared.types.map((type, at) => {
      if (prepared.sentApart.has(at)) return "…";
      if ((nulls[at >> 3] ?? 0) & (1 << (at & 7))) return "NULL";
      return fields.isAtEnd ? "…" : parameterOf(fields, type, this.findings.mask);
    });
  }

  *#readLogin(stream: Stream, first: Packet): Reading<void> {
    for (let { type } = first; type !== OK && type !== ERR;) ({ type } = yield* readPacket(stream));
  }

  *#readPreparation(stream: Stream, { type, fields }: Packet, prepared: Prepared): Reading<void> {
    if (type !== OK) return;
    fields.bytes(1);
    remember(this.#prepared, fields.unsigned(4), prepared);
    const counts = [fields.unsigned(2), fields.unsigned(2)];
    fields.bytes(3);
    if (this.#has(CLIENT.optionalMetadata) && fields.unsigned(1) === 0) return;
    for (const count of counts.filter((each) => each > 0)) {
      const packets = count + (this.#has(CLIENT.deprecateEof) ? 0 : 1);
      for (let read = 0; read < packets; read++) yield* readPacket(stream);
    }
  }

  /** A CALL has several results, so the last statement waits for the last result. */
  *#readResults(stream: Stream, first: Packet, statements: Statement[]): Reading<void> {
    for (let packet = first; ; packet = yield* readPacket(stream)) {
      this.#isUploading ||= packet.type === LOCAL_INFILE;
      if (packet.type === LOCAL_INFILE) continue;
      const isRows = packet.type !== OK && packet.type !== ERR;
      const result = isRows ? yield* this.#readRows(stream, packet) : this.#resultOf(packet);
      if (result === null) continue;
      const hasMore = (result.status & MORE_RESULTS) !== 0;
      if (!hasMore || statements.length > 1) this.findings.answer(statements.shift(), result.text);
      if (!hasMore) break;
    }
    for (const statement of statements) this.findings.answer(statement, "skipped");
  }

  *#readRows(stream: Stream, { fields }: Packet): Reading<Result> {
    const columns = lengthOf(fields);
    const maySkip =
      (this.#mariadbCapabilities & MARIADB_CACHE_METADATA) !== 0 ||
      this.#has(CLIENT.optionalMetadata);
    const definitions = maySkip && !fields.isAtEnd && fields.unsigned(1) === 0 ? 0 : columns;
    for (let read = 0; read < definitions; read++) yield* readPacket(stream);
    if (!this.#has(CLIENT.deprecateEof)) {
      const end = this.#resultOf(yield* readPacket(stream));
      if (end !== null && end.status & CURSOR_EXISTS) return end;
    }
    for (let rows = 0; ;) {
      const packet = yield* readPacket(stream);
      if (!endsRows(packet)) rows++;
      const end = endsRows(packet) ? this.#resultOf(packet) : null;
      if (end !== null) return packet.type === ERR ? end : { ...end, text: counted(rows, "row") };
    }
  }

  /** Of an OK, EOF or ERR; null for a report of progress. */
  #resultOf({ type, fields }: Packet): Result | null {
    fields.bytes(1);
    if (type === ERR) {
      if (fields.unsigned(2) === PROGRESS) return null;
      const message = fields.text().replace(/^#\w{5}/, "");
      // A syntax error quotes the statement, which may have a password.
      const shown = /IDENTIFIED|PASSWORD/i.test(message)
        ? message.replace(/ near '.*/s, "")
        : message;
      return { text: `ERROR: ${this.findings.mask(shown)}`, status: 0 };
    }
    if (type === EOF && !this.#has(CLIENT.deprecateEof)) {
      fields.bytes(2);
      return { text: "OK", status: fields.unsigned(2) };
    }
    const changed = lengthOf(fields);
    lengthOf(fields);
    return {
      text: changed === 0 ? "OK" : `OK, ${counted(changed, "row")}`,
      status: fields.unsigned(2),
    };
  }
}

interface Result {
  readonly text: string;
  readonly status: number;
}

const preparedOf = (template: Template): Prepared => ({
  template,
  types: [],
  sentApart: new Set(),
});

/** A row begins with the byte of EOF only if it fills its packet. */
const endsRows = ({ type, size }: Packet): boolean => type === ERR || (type === EOF && size < FULL);

export const mysql: Protocol = {
  speaksFirst: "server",
  // A short packet with the number 0, the protocol version 10, and the first digit of the server's version.
  recognizes: byHeader(
    Buffer.from("\x4a\0\0\0\x0a8", "latin1"),
    (header) => header.readUIntBE(1, 4) === 10 && /\d/.test(header.toString("latin1", 5, 6)),
  ),
  decoder: (findings) => new MysqlDecoder(findings),
};
