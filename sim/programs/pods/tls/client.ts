import { clientHello, readServerHello } from "./hello.js";
import { type Directions, type KeySchedule, RECORD } from "./secrets.js";
import { EMPTY, Fields, type Frame, Frames, Malformed, uint, vector } from "./wire.js";

/** The problem of a server that replies in plain HTTP. */
export const NO_TLS_BUT_HTTP = "its reply is HTTP, and not HTTPS";

const MESSAGE = {
  clientHello: 1,
  serverHello: 2,
  certificate: 11,
  certificateRequest: 13,
  finished: 20,
  keyUpdate: 24,
} as const;

const WARNING = 1;
const CLOSE_NOTIFY = 0;
const NO_APPLICATION_PROTOCOL = 120;
const ALERTS: Readonly<Record<number, string>> = {
  40: "handshake failure",
  42: "bad certificate",
  70: "protocol version not supported",
  80: "internal error",
  112: "unrecognized name",
  116: "certificate required",
};

/** The first record has this version, for the sake of old servers. */
const TLS_1_0 = 0x0301;
const CONTENT_BYTES_MAX = 2 ** 14;

/** After `ended`, `failed` or `unsupported`, the client ignores whatever else arrives. */
export interface TlsEvents {
  /** These bytes must go to the server. */
  send(bytes: Buffer): void;
  /** The handshake is complete, so `write` may be called. */
  opened(): void;
  received(bytes: Buffer): void;
  /** The server sends nothing more. */
  ended(): void;
  /** A real kubelet would fail too. */
  failed(problem: string): void;
  /** A real kubelet could go on, but this client cannot. @param trait - follows "the server" */
  unsupported(trait: string): void;
}

type State =
  | { readonly kind: "hello" | "over" }
  | { readonly kind: "handshake"; readonly keys: Directions; readonly schedule: KeySchedule }
  | { readonly kind: "open"; readonly keys: Directions };

const messageOf = (type: number, ...parts: readonly Buffer[]): Buffer =>
  Buffer.concat([uint(1, type), vector(3, ...parts)]);

/**
 * A client of TLS 1.3 (RFC 8446) without I/O. As a kubelet, it checks no certificate and has none. Node's own client cannot serve
 * here, because it draws real randomness.
 */
export class TlsClient {
  #state: State = { kind: "hello" };
  readonly #records = new Frames(5, 2);
  readonly #messages = new Frames(4, 3);
  /** The messages of the handshake so far. */
  #transcript = EMPTY;
  /** The reply to a CertificateRequest, if one has come. */
  #certificate = EMPTY;

  constructor(private readonly events: TlsEvents) {}

  /** @param serverName - null if the server is dialled by its address */
  begin(serverName: string | null): void {
    this.#transcript = messageOf(MESSAGE.clientHello, clientHello(serverName));
    this.events.send(
      Buffer.concat([uint(1, RECORD.handshake), uint(2, TLS_1_0), vector(2, this.#transcript)]),
    );
  }

  write(bytes: Buffer): void {
    if (this.#state.kind !== "open") throw new Error("the TLS connection is not open");
    const { client } = this.#state.keys;
    for (let from = 0; from < bytes.length; from += CONTENT_BYTES_MAX)
      this.events.send(client.seal(RECORD.data, bytes.subarray(from, from + CONTENT_BYTES_MAX)));
  }

  /** Call it before the connection is closed, because some servers take an end without this notice for an error. */
  close(): void {
    const state = this.#state;
    this.#state = { kind: "over" };
    if (state.kind === "open")
      this.events.send(state.keys.client.seal(RECORD.alert, Buffer.of(WARNING, CLOSE_NOTIFY)));
  }

  /** Takes what the server has sent, cut at any place. */
  receive(bytes: Buffer): void {
    this.#records.add(bytes);
    try {
      for (let record = this.#nextRecord(); record !== null; record = this.#nextRecord())
        this.#takeRecord(record);
    } catch (error) {
      if (!(error instanceof Malformed)) throw error;
      this.#fail("its reply is no valid TLS");
    }
  }

  #nextRecord(): Frame | null {
    const { head } = this.#records;
    if (head === null || this.#state.kind === "over") return null;
    // The length in the head of another protocol means nothing, so the body is not awaited.
    if (Object.values<number>(RECORD).includes(head.readUInt8(0))) return this.#records.take();
    this.#fail(head.toString("latin1") === "HTTP/" ? NO_TLS_BUT_HTTP : "its reply is no TLS");
    return null;
  }

  #takeRecord(record: Frame): void {
    const state = this.#state;
    const { type, body } =
      record.type === RECORD.data && "keys" in state ? state.keys.server.open(record) : record;
    if (type === RECORD.alert) this.#takeAlert(new Fields(body));
    else if (type === RECORD.handshake) {
      this.#messages.add(body);
      for (let message = this.#messages.take(); message !== null; message = this.#messages.take())
        this.#takeMessage(message);
    } else if (type === RECORD.data && state.kind === "open") this.events.received(body);
    else if (type !== RECORD.changeCipherSpec) throw new Malformed();
  }

  #takeAlert(fields: Fields): void {
    const [level, code] = [fields.uint(1), fields.uint(1)];
    if (code === CLOSE_NOTIFY) {
      this.close();
      this.events.ended();
    } else if (code === NO_APPLICATION_PROTOCOL) this.#giveUp("refuses HTTP/1.1");
    else if (level !== WARNING) this.#fail(`TLS alert: ${ALERTS[code] ?? code}`);
  }

  /** The server's certificate and its proofs only go into the transcript, and tickets are ignored. */
  #takeMessage({ type, head, body }: Frame): void {
    const state = this.#state;
    this.#transcript = Buffer.concat([this.#transcript, head, body]);
    if (state.kind === "hello") {
      if (type !== MESSAGE.serverHello) throw new Malformed();
      this.#takeHello(body);
    } else if (state.kind === "handshake" && type === MESSAGE.certificateRequest) {
      const context = new Fields(body).vector(1);
      this.#certificate = messageOf(MESSAGE.certificate, vector(1, context), vector(3));
    } else if (state.kind === "handshake" && type === MESSAGE.finished)
      this.#finish(state.keys, state.schedule);
    else if (state.kind === "open" && type === MESSAGE.keyUpdate)
      this.#state = { ...state, keys: { ...state.keys, server: state.keys.server.updated() } };
  }

  #takeHello(body: Buffer): void {
    const hello = readServerHello(body);
    if (hello.kind === "1.3") {
      const { schedule } = hello;
      this.#state = { kind: "handshake", schedule, keys: schedule.forHandshake(this.#transcript) };
    } else if (hello.kind === "obsolete") this.#fail("its TLS is older than 1.2");
    else this.#giveUp(hello.kind === "1.2" ? "has only TLS 1.2" : "asks for a second TLS hello");
  }

  #finish({ client }: Directions, schedule: KeySchedule): void {
    const proof = client.finished(Buffer.concat([this.#transcript, this.#certificate]));
    const flight = Buffer.concat([this.#certificate, messageOf(MESSAGE.finished, proof)]);
    this.#state = { kind: "open", keys: schedule.forData(this.#transcript) };
    this.events.send(client.seal(RECORD.handshake, flight));
    this.events.opened();
  }

  #fail(problem: string): void {
    this.#state = { kind: "over" };
    this.events.failed(problem);
  }

  #giveUp(trait: string): void {
    this.#state = { kind: "over" };
    this.events.unsupported(trait);
  }
}
