import {
  type Generator,
  MILLISECOND,
  type Micros,
  nextBelow,
  permutation,
  pick,
  SECOND,
} from "../../../../kernel/index.js";
import {
  applyV2Command,
  createV2Store,
  type EtcdReply,
  parseV2Request,
  type V2Notice,
  type V2Request,
  v2Expire,
  v2Watch,
} from "../../../../models/etcd/index.js";
import {
  createUnit,
  FLEET_DEFAULTS,
  type FleetConfig,
  type FleetEffect,
  type FleetFact,
  type FleetStimulus,
  type fleetctl,
  fleetd,
  parseUnit,
} from "../../../../models/fleet/index.js";
import type { UnitStatus } from "../../../../models/systemd/index.js";
import { TrialSystemd } from "./systemd.js";

/** Which requests of a host get through: all, none, all but without a reply, or some. `refused` ones fail at once. */
type Link = "up" | "cut" | "unheard" | "lossy" | "refused";

const LOSSY = ["up", "up", "up", "up", "up", "up", "cut", "unheard"] as const;

/** A machine with a fleetd. */
export interface TrialHost {
  readonly config: FleetConfig;
  systemd: TrialSystemd;
  state: ReturnType<typeof fleetd.create>;
  link: Link;
  /** When the connection last failed, or will be back. */
  disturbedUntil: Micros;
  /** Whether the fleetd process runs. */
  runs: boolean;
  /** When fleetd last began to stop. */
  stoppedAt: Micros;
  /** fleetd has crashed since the machine booted. */
  hasCrashed: boolean;
  /** When fleetd last crashed, or the machine lost power. What it had reported by then stays for a while. */
  crashedAt: Micros;
  /** Counts the boots. What was under way in an earlier one is lost. */
  boot: number;
  readonly timers: Map<string, number>;
  /** The calls that watch the registry. */
  readonly watches: Map<number, number>;
}

/** What the trial wants to know. */
export interface TrialObserver {
  told(host: TrialHost, fact: FleetFact): void;
  /** A fleetd sends a request to etcd. */
  sent(host: TrialHost, request: V2Request): void;
  /** A fleetd sends a request at once after a read has timed out. */
  sentAfterFailedRead(read: V2Request, request: V2Request): void;
  /** etcd has answered a request of anybody. */
  written(request: V2Request, reply: EtcdReply): void;
  /** systemd announces that a unit has changed. */
  changed(host: TrialHost, status: UnitStatus): void;
}

/** Several fleetds around one etcd store. They lose their connection when the trial says so. */
export class TrialWorld {
  now: Micros = 0;
  readonly hosts: readonly TrialHost[];
  readonly store = createV2Store();
  observer: TrialObserver | null = null;
  readonly #g: Generator;
  readonly #slowestStop: Micros;
  readonly #queue: { readonly at: Micros; readonly run: () => void }[] = [];
  readonly #watchers = new Map<number, (reply: EtcdReply) => void>();
  /** The read whose timeout a fleetd is handling. */
  #failedRead: V2Request | null = null;
  #seq = 0;

  /** @param slowestStop - how long a unit may take to stop */
  constructor(g: Generator, configs: readonly FleetConfig[], slowestStop: Micros) {
    this.#g = g;
    this.#slowestStop = slowestStop;
    this.hosts = configs.map((config) => {
      const host: TrialHost = {
        config,
        systemd: new TrialSystemd(g, { later: () => {}, changed: () => {} }, 1),
        state: fleetd.create(config),
        link: "up",
        disturbedUntil: 0,
        runs: false,
        stoppedAt: 0,
        hasCrashed: false,
        crashedAt: Number.NEGATIVE_INFINITY,
        boot: 0,
        timers: new Map(),
        watches: new Map(),
      };
      this.#boot(host);
      return host;
    });
  }

  /** Processes all events until `end`. */
  run(end: Micros): void {
    for (let next = this.#queue[0]; next !== undefined && next.at <= end; next = this.#queue[0]) {
      this.#queue.shift();
      this.#advance(next.at);
      next.run();
    }
    this.#advance(end);
  }

  later(delay: Micros, run: () => void): void {
    const event = { at: this.now + delay, run };
    let at = this.#queue.length;
    while (at > 0 && (this.#queue[at - 1]?.at ?? 0) > event.at) at--;
    this.#queue.splice(at, 0, event);
  }

  start(host: TrialHost): void {
    if (host.runs) return;
    host.runs = true;
    this.#step(host, { kind: "start" });
  }

  stop(host: TrialHost, signal: "SIGTERM" | "SIGKILL"): void {
    if (host.state.phase !== "purging") host.stoppedAt = this.now;
    if (host.runs) this.#step(host, { kind: "stop", signal });
  }

  /** Sends SIGHUP to a fleetd. */
  hangUp(host: TrialHost): void {
    this.#step(host, { kind: "hang-up" });
  }

  /** The machine loses power, and with it all units and their files. */
  losePower(host: TrialHost): void {
    this.#boot(host);
    host.state = fleetd.create(host.config);
    host.runs = false;
    host.crashedAt = this.now;
  }

  #boot(host: TrialHost): void {
    const boot = ++host.boot;
    const whileUp = (run: () => void) => () => {
      if (host.boot === boot) run();
    };
    host.hasCrashed = false;
    host.timers.clear();
    this.#closeWatches(host);
    const node = {
      later: (delay: Micros, run: () => void) => this.later(delay, whileUp(run)),
      changed: (status: UnitStatus) => {
        this.observer?.changed(host, status);
        this.later(
          0,
          whileUp(() => this.#step(host, { kind: "unit-changed", status })),
        );
      },
    };
    host.systemd = new TrialSystemd(this.#g, node, this.#slowestStop);
  }

  /** Disturbs the connection of a host to etcd for a time. Its watches end with it. */
  disturb(host: TrialHost, link: Link, duration: Micros): void {
    if (host.link !== "up") return;
    host.link = link;
    host.disturbedUntil = this.now + duration;
    const calls = [...host.watches.keys()];
    this.#closeWatches(host);
    this.#after(host, duration, () => {
      for (const id of calls) this.#reply(host, id, { ok: false, unreachable: "closed" });
    });
    this.later(duration, () => {
      host.link = "up";
    });
  }

  /** Sends a request to the store and returns the reply. */
  etcd(request: V2Request): EtcdReply {
    const parsed = parseV2Request(request, this.now);
    if (!parsed.ok) return parsed.failure;
    const notices: V2Notice[] = [];
    const { command } = parsed;
    if (command.op === "watch") throw new Error("a watch is not answered at once");
    const reply = applyV2Command(this.store, command, this.now, notices);
    this.observer?.written(request, reply);
    this.#notify(notices);
    return reply;
  }

  /** Sends the requests of a fleetctl to the store. Returns what it prints. */
  converse(session: ReturnType<typeof fleetctl>): string {
    let next = session.next();
    while (next.done !== true) next = session.next(this.etcd(next.value));
    return next.value;
  }

  /** Creates a unit or replaces its file, as `fleetctl start --replace` does. */
  replaceFile(unit: string, text: string, state: "loaded" | "launched"): void {
    const { keyPrefix, profile } = this.hosts[0]?.config ?? FLEET_DEFAULTS;
    const parsed = parseUnit(text);
    if (!parsed.ok) throw new Error(parsed.error);
    for (const request of createUnit(keyPrefix, unit, parsed.unit, state, profile))
      this.etcd(request);
  }

  #advance(to: Micros): void {
    this.now = to;
    const notices: V2Notice[] = [];
    v2Expire(this.store, to, to, notices);
    this.#notify(notices);
  }

  #notify(notices: readonly V2Notice[]): void {
    for (const { id, response } of notices) {
      const watcher = this.#watchers.get(id);
      this.#watchers.delete(id);
      watcher?.(response);
    }
  }

  #closeWatches(host: TrialHost): void {
    for (const watcher of host.watches.values()) this.#watchers.delete(watcher);
    host.watches.clear();
  }

  #step(host: TrialHost, stimulus: FleetStimulus): void {
    if (!host.runs) return;
    const facts: FleetFact[] = [];
    const effects: FleetEffect[] = [];
    fleetd.step(host.state, stimulus, this.now, { facts, effects });
    for (const fact of facts) this.observer?.told(host, fact);
    for (const effect of effects) this.#perform(host, effect);
  }

  /** Runs something on a host unless it has lost power since. */
  #after(host: TrialHost, delay: Micros, run: () => void): void {
    const { boot } = host;
    this.later(delay, () => {
      if (host.boot === boot) run();
    });
  }

  #reply(host: TrialHost, id: number, reply: EtcdReply): void {
    this.#step(host, { kind: "etcd-reply", id, reply });
  }

  #perform(host: TrialHost, effect: FleetEffect): void {
    switch (effect.kind) {
      case "arm-timer": {
        const { timer, delay } = effect;
        const seq = ++this.#seq;
        host.timers.set(timer, seq);
        this.#after(host, delay, () => {
          if (host.timers.get(timer) !== seq) return;
          host.timers.delete(timer);
          this.#step(host, { kind: "timer", timer });
        });
        return;
      }
      case "cancel-timer":
        host.timers.delete(effect.timer);
        return;
      case "etcd-call":
        this.#call(host, effect.id, effect.request, effect.timeout);
        return;
      case "etcd-cancel": {
        const watcher = host.watches.get(effect.id);
        if (watcher !== undefined) this.#watchers.delete(watcher);
        host.watches.delete(effect.id);
        return;
      }
      case "systemd-call": {
        const reply = host.systemd.request(effect.request);
        this.#after(host, MILLISECOND, () =>
          this.#step(host, { kind: "systemd-reply", id: effect.id, reply }),
        );
        return;
      }
      case "order": {
        const orders = effect.counts.map((count) => permutation(this.#g, count));
        this.#after(host, 0, () => this.#step(host, { kind: "ordered", id: effect.id, orders }));
        return;
      }
      case "exit":
        host.runs = false;
        if (effect.code !== 0) {
          host.hasCrashed = true;
          host.crashedAt = this.now;
        }
        host.timers.clear();
        return;
      default:
    }
  }

  #call(host: TrialHost, id: number, request: V2Request, timeout: Micros | null): void {
    this.observer?.sent(host, request);
    if (this.#failedRead !== null) this.observer?.sentAfterFailedRead(this.#failedRead, request);
    const latency = MILLISECOND + nextBelow(this.#g, 20 * MILLISECOND);
    this.#after(host, latency, () => {
      const patience = timeout ?? 5 * SECOND;
      const link = host.link === "lossy" ? pick(this.#g, LOSSY) : host.link;
      if (link === "refused") this.#reply(host, id, { ok: false, unreachable: "refused" });
      else if (link === "cut") {
        this.#after(host, patience, () => this.#timeOut(host, id, request));
      } else if (request.op === "watch") this.#watch(host, id, request);
      else {
        const reply = this.etcd(request);
        if (link === "up") this.#after(host, latency, () => this.#reply(host, id, reply));
        else this.#after(host, patience, () => this.#timeOut(host, id, request));
      }
    });
  }

  #timeOut(host: TrialHost, id: number, request: V2Request): void {
    if (request.op === "get") this.#failedRead = request;
    this.#reply(host, id, { ok: false, unreachable: "timeout" });
    this.#failedRead = null;
  }

  #watch(host: TrialHost, id: number, request: V2Request & { readonly op: "watch" }): void {
    const watcher = ++this.#seq;
    const answer = (reply: EtcdReply) => {
      host.watches.delete(id);
      this.#after(host, MILLISECOND, () => this.#reply(host, id, reply));
    };
    const { key, waitIndex = 0 } = request;
    const past = v2Watch(this.store, watcher, key, true, false, waitIndex);
    if (past !== null) answer(past);
    else {
      host.watches.set(id, watcher);
      this.#watchers.set(watcher, answer);
    }
  }
}
