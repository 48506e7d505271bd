import { MILLISECOND } from "../../../core/kernel/index.js";
import type { Process } from "../runtime/index.js";
import { type Frame, sendFrame } from "./grpc-frames.js";
import { ProgramNetwork } from "./network.js";
import type { Address, End } from "./tcp.js";

/** The values of grpc-js's `connectivityState`. */
export const State = { idle: 0, connecting: 1, ready: 2, failed: 3, shutdown: 4 } as const;
export type State = (typeof State)[keyof typeof State];

export const UNAVAILABLE = 14;

export type ChannelOptions = Readonly<Record<string, unknown>>;

/** A call, as its connection sees it. */
export interface Stream {
  received(frame: Frame): void;
  finish(code: number, details: string): void;
  /** The server went away before it saw the call. */
  refused(): void;
}

/** The options that a connection depends on, with the defaults of grpc-js 1.14. */
function settingsOf(options: ChannelOptions) {
  const number = (name: string, usual: number): number => Number(options[`grpc.${name}`] ?? usual);
  return {
    backoffMs: number("initial_reconnect_backoff_ms", 1_000),
    backoffMaxMs: number("max_reconnect_backoff_ms", 120_000),
    pingMs: number("keepalive_time_ms", -1),
    pingTimeoutMs: number("keepalive_timeout_ms", 20_000),
    pingsWhenIdle: number("keepalive_permit_without_calls", 0) === 1,
  };
}

const pools = new WeakMap<Process, Map<string, Subchannel>>();

/** The connection of a process to one address, opened again when needed. Channels share it, as in grpc-js. */
export class Subchannel {
  state: State = State.idle;
  lastError = "";
  /** Whether its server is a program, and no member of etcd. */
  isProgram = false;
  /** The open channels that use it, each with the function that takes a change of its state. */
  readonly users = new Set<() => void>();
  /** After a `goaway`, some are on an earlier connection. */
  readonly #streams = new Map<number, { readonly stream: Stream; readonly end: End<Frame> }>();
  #end: End<Frame> | null = null;
  #lastId = 0;
  #failures = 0;
  #pings = 0;

  private constructor(
    private readonly process: Process,
    readonly address: Address,
    private readonly settings: ReturnType<typeof settingsOf>,
  ) {}

  static of(process: Process, address: Address, options: ChannelOptions): Subchannel {
    const pool = pools.getOrInsert(process, new Map<string, Subchannel>());
    const settings = settingsOf(options);
    const key = `${address.ip} ${address.port} ${Object.values(settings).join()}`;
    const known = pool.get(key);
    if (known !== undefined && known.users.size > 0) return known;
    const created = new Subchannel(process, address, settings);
    pool.set(key, created);
    return created;
  }

  /** Connects if it is idle. */
  connect(): void {
    if (this.state !== State.idle) return;
    const { process, address } = this;
    const network = ProgramNetwork.of(process);
    const find = () => network.grpcAt(address);
    const end: End<Frame> = network.connect(process, address, find, {
      received: (frame) => this.#received(end, frame),
      ended: () => this.#lost(end, "Connection dropped"),
      failed: (error) => {
        const where = `connect ${error} ${address.ip}:${address.port}`;
        const isNew = this.#end === end && this.state !== State.ready;
        this.#lost(end, isNew ? where : `read ${error}`);
      },
    });
    this.#end = end;
    this.#change(State.connecting);
  }

  /** Adds a call to the connection, which must be ready. */
  add(stream: Stream): { readonly id: number; readonly end: End<Frame> } {
    if (this.#end === null) throw new Error("the connection is not ready");
    this.#streams.set(++this.#lastId, { stream, end: this.#end });
    return { id: this.#lastId, end: this.#end };
  }

  remove(id: number): void {
    this.#streams.delete(id);
    this.closeIfUnused();
  }

  closeIfUnused(): void {
    if (this.users.size > 0 || this.#streams.size > 0) return;
    this.#end?.close();
    this.#end = null;
    this.state = State.shutdown;
  }

  #received(end: End<Frame>, frame: Frame): void {
    if ("id" in frame) this.#streams.get(frame.id)?.stream.received(frame);
    else if (frame.kind === "server-ping") sendFrame(end, frame);
    else if (frame.kind === "goaway") this.#leave(end, frame.lastId);
    else if (this.#end === end) {
      this.#pingLater();
      if (frame.kind !== "settings") return;
      this.isProgram = frame.isProgram === true;
      this.#failures = 0;
      this.#change(State.ready);
    }
  }

  /** New calls need another connection. The server closes this one after the calls that it has begun. */
  #leave(end: End<Frame>, lastId: number): void {
    if (this.#end !== end) return;
    this.#end = null;
    this.#change(State.idle);
    for (const stream of this.#streamsOn(end, lastId)) stream.refused();
  }

  #streamsOn(end: End<Frame>, afterId = 0): Stream[] {
    return [...this.#streams].flatMap(([id, on]) =>
      on.end === end && id > afterId ? on.stream : [],
    );
  }

  #pingLater(): void {
    const { pingMs, pingTimeoutMs, pingsWhenIdle } = this.settings;
    const end = this.#end;
    if (pingMs <= 0 || end === null) return;
    const ping = ++this.#pings;
    this.#after(pingMs, () => {
      if (this.#end !== end) return;
      if (this.#streams.size === 0 && !pingsWhenIdle) return this.#pingLater();
      sendFrame(end, { kind: "ping" });
      this.#after(pingTimeoutMs, () => {
        if (ping === this.#pings) this.#lost(end, "Connection dropped");
      });
    });
  }

  #lost(end: End<Frame>, details: string): void {
    end.close();
    if (this.#end === end) this.#disconnected(details);
    for (const stream of this.#streamsOn(end)) stream.finish(UNAVAILABLE, details);
  }

  #disconnected(details: string): void {
    this.#end = null;
    this.lastError = details;
    if (this.state === State.ready) {
      this.#change(State.idle);
      return;
    }
    const { backoffMs, backoffMaxMs } = this.settings;
    const waitMs = Math.min(backoffMs * 1.6 ** this.#failures++, backoffMaxMs);
    this.#after(waitMs * (0.8 + 0.4 * Math.random()), () => {
      if (this.state === State.failed) this.#change(State.idle);
    });
    this.#change(State.failed);
  }

  #after(ms: number, task: () => void): void {
    this.process.enter(task, this.process.run.at + Math.ceil(ms * MILLISECOND));
  }

  #change(state: State): void {
    this.state = state;
    for (const changed of [...this.users]) changed();
  }
}
