import type { CallCredentials } from "@grpc/grpc-js";
import { type Process, turn } from "../runtime/index.js";
import { Call } from "./grpc-call.js";
import { CANCELLED } from "./grpc-frames.js";
import { type ChannelOptions, State, Subchannel, UNAVAILABLE } from "./grpc-subchannel.js";
import { ProgramNetwork } from "./network.js";

const CHANNEL_FILE = /@grpc[\\/]grpc-js[\\/]build[\\/]src[\\/]channel\.js$/;

/** The bits of grpc-js's `propagate`. */
const PROPAGATE = { deadline: 1, cancellation: 8, defaults: 0xffff };

/** The call that a server is handling while it makes another. */
interface Parent {
  getDeadline(): Date | number;
  on(event: "cancelled", listener: () => void): void;
}

/**
 * Makes a copy of grpc-js create simulated channels during turns. Its option `channelFactoryOverride` would need a change
 * in the program, and the package etcd3 doesn't pass it to its logins.
 */
export function replaceChannel(file: string, exports: unknown): void {
  if (!CHANNEL_FILE.test(file)) return;
  const module = exports as { ChannelImplementation: new (...given: unknown[]) => object };
  module.ChannelImplementation = new Proxy(module.ChannelImplementation, {
    construct: (real, given, target) =>
      turn.process === null
        ? Reflect.construct(real, given, target)
        : new Channel(turn.process, String(given[0]), given[1] ?? {}, given[2] ?? {}),
  });
}

const SCHEME = /^(dns|ipv4|ipv6):(\/\/[^/]*\/|\/)?(?!\d+$)/;

/** The hosts and ports of a target: `host:2379`, `dns:///host:2379` or `ipv4:10.0.0.1:2379,10.0.0.2:2379`. */
function endpointsOf(target: string): (readonly [string, number])[] {
  const list = target.replace(SCHEME, "");
  return list.split(",").map((endpoint) => {
    const [, host = endpoint, port = "443"] = /^(.*):(\d+)$/.exec(endpoint) ?? [];
    return [host, Number(port)];
  });
}

/** The interface `Channel` of grpc-js, with its policies pick_first and round_robin. */
class Channel {
  readonly #subchannels: readonly Subchannel[];
  readonly #rotates: boolean;
  readonly #waiting = new Set<Call>();
  readonly #watchers = new Set<() => void>();
  readonly #changed = (): void => this.#update();
  #state: State = State.idle;
  #picked: Subchannel | undefined;
  #picks = 0;

  constructor(
    private readonly process: Process,
    private readonly target: string,
    private readonly credentials: { readonly callCredentials?: CallCredentials },
    private readonly options: ChannelOptions,
  ) {
    const network = ProgramNetwork.of(process);
    this.#subchannels = endpointsOf(target).map(([host, port]) =>
      Subchannel.of(process, network.dial(process, host, port), options),
    );
    for (const { users } of this.#subchannels) users.add(this.#changed);
    const policy = `${options["grpc.service_config"]} ${options["grpc.lb_policy_name"]}`;
    this.#rotates = policy.includes("round_robin");
  }

  createCall(
    path: string,
    deadline: Date | number,
    host?: string | null,
    parent?: Parent | null,
    flags?: number | null,
  ): Call {
    if (this.#state === State.shutdown) throw new Error("Channel has been shut down");
    const { target, options } = this;
    const inherits = (bit: number): boolean => ((flags ?? PROPAGATE.defaults) & bit) !== 0;
    const limit = inherits(PROPAGATE.deadline) ? parent?.getDeadline() : undefined;
    const settings = {
      path,
      target,
      authority: host ?? String(options["grpc.default_authority"] ?? target.replace(SCHEME, "")),
      deadline: Math.min(Number(deadline), Number(limit ?? Infinity)),
      receiveBytesMax: Number(options["grpc.max_receive_message_length"] ?? 4 * 1024 * 1024),
    };
    const call = new Call(this.process, settings, () => {
      this.#waiting.add(call);
      if (this.getConnectivityState(true) === State.shutdown) this.close();
      else this.#dispatch();
    });
    const { callCredentials } = this.credentials;
    if (callCredentials !== undefined) call.setCredentials(callCredentials);
    if (inherits(PROPAGATE.cancellation)) {
      parent?.on("cancelled", () => call.cancelWithStatus(CANCELLED, "Cancelled by parent call"));
    }
    return call;
  }

  close(): void {
    this.#enter(State.shutdown);
    for (const call of this.#waiting)
      call.finish(UNAVAILABLE, "Channel closed before call started");
    this.#waiting.clear();
    for (const subchannel of this.#subchannels) {
      subchannel.users.delete(this.#changed);
      subchannel.closeIfUnused();
    }
  }

  getTarget(): string {
    return this.target;
  }

  getConnectivityState(tryToConnect: boolean): State {
    if (tryToConnect && this.#state === State.idle) {
      this.#enter(State.connecting);
      this.#update();
    }
    return this.#state;
  }

  watchConnectivityState(
    from: State,
    deadline: Date | number,
    done: (error?: Error) => void,
  ): void {
    if (this.#state === State.shutdown) throw new Error("Channel has been shut down");
    if (this.#state !== from) {
      process.nextTick(done);
      return;
    }
    const expire = (): void => {
      this.#watchers.delete(watcher);
      done(new Error("Deadline passed without connectivity state change"));
    };
    const leftMs = Number(deadline) - Date.now();
    const timer = leftMs === Infinity ? undefined : setTimeout(expire, leftMs);
    const release = this.process.keepAlive();
    const watcher = (): void => {
      clearTimeout(timer);
      process.nextTick(done);
    };
    if (timer !== undefined) release();
    this.#watchers.add(watcher).add(release);
  }

  getChannelzRef(): object {
    return { kind: "channel", id: 0, name: this.target };
  }

  #update(): void {
    if (this.#state === State.idle || this.#state === State.shutdown) return;
    const all = this.#subchannels;
    if (this.#state === State.ready && !this.#rotates) {
      if (this.#picked?.state !== State.ready) this.#enter(State.idle);
      return;
    }
    this.#picked = all.find(({ state }) => state === State.ready);
    if (this.#picked !== undefined) this.#enter(State.ready);
    else if (all.every(({ state }) => state === State.failed)) this.#enter(State.failed);
    // A channel that has failed stays so until a connection is ready.
    else if (this.#state !== State.failed) this.#enter(State.connecting);
    if (this.#picked === undefined || this.#rotates) for (const one of all) one.connect();
    this.#dispatch();
  }

  #dispatch(): void {
    for (const call of this.#waiting) {
      const subchannel = this.#state === State.ready ? this.#pick() : undefined;
      const isHopeless = this.#state === State.failed && !call.waitsForReady;
      if (subchannel === undefined && !isHopeless) continue;
      this.#waiting.delete(call);
      const lastError = this.#subchannels.at(-1)?.lastError;
      if (subchannel !== undefined) call.open(subchannel);
      else call.finish(UNAVAILABLE, `No connection established. Last error: ${lastError}`);
    }
  }

  #pick(): Subchannel | undefined {
    if (!this.#rotates) return this.#picked;
    const ready = this.#subchannels.filter(({ state }) => state === State.ready);
    return ready[this.#picks++ % ready.length];
  }

  #enter(state: State): void {
    if (state === this.#state) return;
    this.#state = state;
    for (const watcher of this.#watchers) watcher();
    this.#watchers.clear();
  }
}
