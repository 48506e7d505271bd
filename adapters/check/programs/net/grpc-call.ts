import type { InterceptingListener, Metadata } from "@grpc/grpc-js";
import { MILLISECOND, type Micros } from "../../../../core/kernel/index.js";
import type { MemberCallOptions } from "../../../protocols/etcd/index.js";
import type { Process } from "../runtime/index.js";
import { type Frame, mayWrite, methodOf, sendFrame } from "./grpc-server.js";
import type { Stream, Subchannel } from "./grpc-subchannel.js";
import { intercept } from "./intercept.js";
import type { End } from "./tcp.js";

const OK = 0;
const CANCELLED = 1;
const DEADLINE_EXCEEDED = 4;

/** The interface `Call` of grpc-js: the client's side of a unary or streaming call. */
export class Call implements Stream {
  waitsForReady = false;
  readonly #sent: Micros;
  #options: MemberCallOptions = {};
  #started: { readonly listener: InterceptingListener; empty(): Metadata } | null = null;
  #open: { readonly id: number; readonly end: End<Frame>; readonly on: Subchannel } | null = null;
  /** Messages that wait for a connection; null stands for the end of the requests. */
  readonly #unsent: (Buffer | null)[] = [];
  readonly #unread: Buffer[] = [];
  #status: { readonly code: number; readonly details: string } | null = null;
  #release = (): void => {};
  #hasHeaders = false;
  #isReading = false;
  #isDelivering = false;

  /** @param pick - asks the channel for a connection; it calls `open` or `finish` */
  constructor(
    private readonly owner: Process,
    private readonly path: string,
    private readonly deadline: number,
    private readonly target: string,
    private readonly pick: (call: Call) => void,
  ) {
    this.#sent = owner.run.at;
  }

  start(metadata: Metadata, listener: InterceptingListener): void {
    // The class of the program's copy of grpc-js, which need not be Orrery's.
    const Empty = metadata.constructor as new () => Metadata;
    this.#started = { listener, empty: () => new Empty() };
    if (this.#status !== null) {
      this.#deliver();
      return;
    }
    const token = metadata.get("token")[0] ?? metadata.get("authorization")[0];
    this.#options = {
      ...(token === undefined ? {} : { token: String(token) }),
      ...(metadata.get("hasleader")[0] === "true" ? { requireLeader: true } : {}),
    };
    this.waitsForReady = metadata.getOptions().waitForReady === true;
    this.#release = this.owner.keepAlive();
    if (Number.isFinite(this.deadline)) this.#expireIn(Math.max(0, this.deadline - Date.now()));
    this.pick(this);
  }

  sendMessageWithContext({ callback }: { callback?: () => void }, bytes: Buffer): void {
    this.#send(bytes);
    if (callback !== undefined && this.#status === null) process.nextTick(callback);
  }

  halfClose(): void {
    this.#send(null);
  }

  startRead(): void {
    this.#isReading = true;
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
    return address === undefined ? this.target : `${address.ip}:${address.port}`;
  }

  setCredentials(): void {}

  getAuthContext(): null {
    return null;
  }

  /** Starts the call on a connection that is ready. */
  open(on: Subchannel): void {
    if (this.#status !== null) return;
    const { id, end } = on.add(this);
    this.#open = { id, end, on };
    const { path } = this;
    intercept(end, "request", methodOf(path), mayWrite(methodOf(path)));
    sendFrame(end, { kind: "open", id, path, options: this.#options, sent: this.#sent });
    for (const bytes of this.#unsent.splice(0)) this.#send(bytes);
  }

  received(frame: Frame): void {
    if (frame.kind === "status") this.finish(frame.code, frame.details);
    if (frame.kind !== "data") return;
    if (!this.#hasHeaders) this.#started?.listener.onReceiveMetadata(this.#started.empty());
    this.#hasHeaders = true;
    this.#unread.push(frame.bytes);
    this.#deliver();
    if (frame.isCreated && this.#open !== null)
      intercept(this.#open.end, "watching", "Watch", false);
  }

  finish(code: number, details: string): void {
    if (this.#status !== null) return;
    this.#status = { code, details };
    this.#open?.on.remove(this.#open.id);
    this.#release();
    if (code > CANCELLED) {
      const { run, host, unit } = this.owner;
      const node = this.#open?.on.address.node;
      const member = node === undefined ? this.target : run.simulation.name(node);
      const about = { unit, member, method: methodOf(this.path), sent: this.#sent };
      run.record(host, "program.call-failed", { ...about, code, error: details });
    }
    this.#deliver();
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

  #send(bytes: Buffer | null): void {
    if (this.#status !== null) return;
    if (this.#open === null) return void this.#unsent.push(bytes);
    const { id, end } = this.#open;
    sendFrame(end, bytes === null ? { kind: "half-close", id } : { kind: "data", id, bytes });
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
        return started.listener.onReceiveStatus({ ...status, metadata: started.empty() });
      }
      this.#isDelivering = false;
      this.#isReading = false;
      this.#unread.shift();
      if ((this.#status?.code ?? OK) === OK) started.listener.onReceiveMessage(bytes);
      this.#deliver();
    });
  }
}
