import type { CallCredentials, InterceptingListener, Metadata } from "@grpc/grpc-js";
import { MILLISECOND, type Micros } from "../../../core/kernel/index.js";
import type { Process } from "../runtime/index.js";
import {
  CANCELLED,
  type CallMetadata,
  FlowControl,
  type Frame,
  type Headers,
  mayWrite,
  methodOf,
  onWire,
  sendFrame,
} from "./grpc-frames.js";
import type { Stream, Subchannel } from "./grpc-subchannel.js";
import { intercept } from "./intercept.js";
import type { End } from "./tcp.js";

const OK = 0;
const UNKNOWN = 2;
const DEADLINE_EXCEEDED = 4;
const RESOURCE_EXHAUSTED = 8;

/** The header `grpc-timeout` has at most eight digits. */
const TIMEOUT_MAX = 99_999_999;

/** What a channel knows of a call. */
interface CallSettings {
  readonly path: string;
  readonly target: string;
  readonly authority: string;
  /** In ms since 1970, or Infinity. */
  readonly deadline: number;
  /** -1 for no limit. */
  readonly receiveBytesMax: number;
}

/** A message, or null for the end of the requests, and what waits until it is written. */
type Write = readonly [bytes: Buffer | null, done?: (() => void) | undefined];

/** The interface `Call` of grpc-js: the client's side of a unary or streaming call. */
export class Call implements Stream {
  waitsForReady = false;
  readonly #sent: Micros;
  readonly #credentials: CallCredentials[] = [];
  #options: CallMetadata = {};
  #headers: Headers = {};
  #started: {
    readonly listener: InterceptingListener;
    metadataOf(headers?: Headers): Metadata;
  } | null = null;
  #open: { readonly id: number; readonly end: End<Frame>; readonly on: Subchannel } | null = null;
  /** Null unless the server is a program. */
  #flow: FlowControl | null = null;
  /** Writes that wait for a connection. */
  readonly #unsent: Write[] = [];
  /** Writes that are repeated if the server refuses the call. */
  readonly #unanswered: Write[] = [];
  readonly #unread: Buffer[] = [];
  #status: { readonly code: number; readonly details: string } | null = null;
  #trailers: Headers | undefined;
  #release = (): void => {};
  #hasHeaders = false;
  #isReading = false;
  #hasEverRead = false;
  /** Number of unread messages that flow control has already counted. */
  #counted = 0;
  #isDelivering = false;

  /** @param pick - asks the channel for a connection; it calls `open` or `finish` */
  constructor(
    private readonly owner: Process,
    private readonly settings: CallSettings,
    private readonly pick: () => void,
  ) {
    this.#sent = owner.run.at;
  }

  start(metadata: Metadata, listener: InterceptingListener): void {
    // The class of the program's copy of grpc-js, which need not be Orrery's.
    const { fromHttp2Headers } = metadata.constructor as unknown as {
      fromHttp2Headers(headers: Headers): Metadata;
    };
    this.#started = { listener, metadataOf: (headers = {}) => fromHttp2Headers(headers) };
    if (this.#status !== null) {
      this.#deliver();
      return;
    }
    const { deadline } = this.settings;
    this.waitsForReady = metadata.getOptions().waitForReady === true;
    this.#release = this.owner.keepAlive();
    if (Number.isFinite(deadline)) this.#expireIn(Math.max(0, deadline - Date.now()));
    if (this.#credentials.length === 0) this.#begin(metadata);
    else void this.#authenticate(metadata.clone());
  }

  sendMessageWithContext({ callback }: { callback?: () => void }, bytes: Buffer): void {
    this.#send([bytes, callback]);
  }

  halfClose(): void {
    this.#send([null]);
  }

  startRead(): void {
    this.#isReading = true;
    this.#hasEverRead = true;
    this.#deliver();
  }

  cancelWithStatus(code: number, details: string): void {
    const open = this.#open;
    if (open !== null && this.#status === null)
      sendFrame(open.end, { kind: "cancel", id: open.id });
    this.finish(code, details);
  }

  getPeer(): string {
    const address = this.#open?.on.address;
    return address === undefined ? this.settings.target : `${address.ip}:${address.port}`;
  }

  setCredentials(credentials: CallCredentials): void {
    this.#credentials.push(credentials);
  }

  getAuthContext(): null {
    return null;
  }

  /** Starts the call on a connection that is ready. */
  open(on: Subchannel): void {
    if (this.#status !== null) return;
    const { id, end } = on.add(this);
    this.#open = { id, end, on };
    this.#flow = on.isProgram ? new FlowControl(end, id) : null;
    const { path, authority, deadline } = this.settings;
    const headers = { ...this.#headers, ":authority": authority, ...timeoutHeader(deadline) };
    intercept(end, "request", methodOf(path), on.isProgram || mayWrite(methodOf(path)));
    sendFrame(end, { kind: "open", id, path, options: this.#options, sent: this.#sent, headers });
    for (const write of this.#unsent.splice(0)) this.#send(write);
  }

  /** The transparent retry of gRPC. */
  refused(): void {
    this.#open?.on.remove(this.#open.id);
    this.#open = null;
    this.#unsent.push(...this.#unanswered.splice(0));
    this.pick();
  }

  received(frame: Frame): void {
    if (frame.kind === "status") this.#takeStatus(frame);
    else if (frame.kind === "headers") this.#takeHeaders(frame.headers);
    else if (frame.kind === "window") this.#flow?.acknowledged(frame.size);
    else if (frame.kind === "data") this.#takeMessage(frame);
  }

  finish(code: number, details: string): void {
    if (this.#status !== null) return;
    this.#status = { code, details };
    this.#open?.on.remove(this.#open.id);
    this.#release();
    if (code > CANCELLED) {
      const { run, host, unit } = this.owner;
      const node = this.#open?.on.address.node;
      const member = node === undefined ? this.settings.target : run.simulation.name(node);
      const about = { unit, member, method: methodOf(this.settings.path), sent: this.#sent };
      run.record(host, "program.call-failed", { ...about, code, error: details });
    }
    this.#deliver();
  }

  async #authenticate(metadata: Metadata): Promise<void> {
    const { path, authority } = this.settings;
    const service = `https://${authority.replace(/:\d+$/, "")}/${path.split("/")[1]}`;
    try {
      for (const each of this.#credentials) {
        metadata.merge(await each.generateMetadata({ method_name: path, service_url: service }));
      }
    } catch (error) {
      const { code, message } = Object(error);
      const details = `Getting metadata from plugin failed with error: ${message}`;
      return this.finish(typeof code === "number" ? code : UNKNOWN, details);
    }
    this.#begin(metadata);
  }

  #begin(metadata: Metadata): void {
    const token = metadata.get("token")[0] ?? metadata.get("authorization")[0];
    this.#options = {
      ...(token === undefined ? {} : { token: String(token) }),
      ...(metadata.get("hasleader")[0] === "true" ? { requireLeader: true } : {}),
    };
    this.#headers = onWire(metadata.toHttp2Headers());
    this.pick();
  }

  #takeHeaders(headers?: Headers): void {
    if (this.#hasHeaders) return;
    this.#hasHeaders = true;
    this.#unanswered.length = 0;
    this.#started?.listener.onReceiveMetadata(this.#started.metadataOf(headers));
  }

  #takeMessage({ bytes, isCreated }: Extract<Frame, { kind: "data" }>): void {
    this.#takeHeaders();
    const { receiveBytesMax } = this.settings;
    if (receiveBytesMax >= 0 && bytes.length > receiveBytesMax) {
      const details = `Received message larger than max (${bytes.length} vs ${receiveBytesMax})`;
      this.cancelWithStatus(RESOURCE_EXHAUSTED, details);
      return;
    }
    this.#unread.push(bytes);
    // grpc-js first pauses its stream when it passes a message on, so until then it buffers without limit.
    if (!this.#hasEverRead) {
      this.#counted++;
      this.#flow?.read(bytes);
    }
    this.#deliver();
    if (isCreated && this.#open !== null) intercept(this.#open.end, "watching", "Watch", false);
  }

  #takeStatus({ id, code, details, trailers }: Extract<Frame, { kind: "status" }>): void {
    this.#trailers = trailers;
    if (this.#flow === null || this.#unread.length === 0) {
      this.finish(code, details);
      return;
    }
    // A real server needs time for each write, so a client that keeps reading gets the messages before a failure.
    this.#open?.on.remove(id);
    this.owner.enter(() => this.finish(code, details));
  }

  #expireIn(ms: number): void {
    const { owner } = this;
    const details = `Deadline exceeded after ${(ms / 1000).toFixed(3)}s`;
    // Most calls end in time, and then need no turn.
    owner.run.schedule(owner.run.at + Math.ceil(ms * MILLISECOND), () => {
      if (this.#status === null)
        owner.enter(() => this.cancelWithStatus(DEADLINE_EXCEEDED, details));
    });
  }

  #send([bytes, done]: Write): void {
    if (this.#status !== null) return;
    if (this.#open === null) return void this.#unsent.push([bytes, done]);
    const { id, end } = this.#open;
    sendFrame(end, bytes === null ? { kind: "half-close", id } : { kind: "data", id, bytes });
    const written = done && once(done);
    if (this.#flow !== null && !this.#hasHeaders) this.#unanswered.push([bytes, written]);
    if (this.#flow !== null && bytes !== null) this.#flow.wrote(bytes, written);
    else if (written !== undefined) process.nextTick(written);
  }

  /** Passes on one message for each read, and then the status. As in grpc-js, a failure overtakes unread messages. */
  #deliver(): void {
    const started = this.#started;
    if (this.#isDelivering || started === null) return;
    const status = this.#status;
    const bytes = status === null || status.code === OK ? this.#unread[0] : undefined;
    if (bytes !== undefined ? !this.#isReading : status === null) return;
    this.#isDelivering = true;
    process.nextTick(() => {
      if (bytes === undefined && status !== null) {
        return started.listener.onReceiveStatus({
          ...status,
          metadata: started.metadataOf(this.#trailers),
        });
      }
      this.#isDelivering = false;
      this.#isReading = false;
      this.#unread.shift();
      if (this.#counted > 0) this.#counted--;
      else if (bytes !== undefined && this.#status === null) this.#flow?.read(bytes);
      if ((this.#status?.code ?? OK) === OK) started.listener.onReceiveMessage(bytes);
      this.#deliver();
    });
  }
}

function timeoutHeader(deadline: number): Headers {
  const leftMs = Math.max(0, Math.ceil(deadline - Date.now()));
  // The server counts in 32 bits, so it is not told of a deadline that is weeks away.
  if (!(leftMs < 2 ** 31)) return {};
  return { "grpc-timeout": leftMs <= TIMEOUT_MAX ? `${leftMs}m` : `${Math.ceil(leftMs / 1000)}S` };
}

/** A write that is repeated must not be reported twice. */
function once(task: () => void): () => void {
  let isDone = false;
  return () => {
    if (!isDone) task();
    isDone = true;
  };
}
