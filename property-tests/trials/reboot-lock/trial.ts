import type { EtcdReply, V2Request } from "../../../core/etcd/index.js";
import {
  chance,
  createGenerator,
  DAY,
  type Generator,
  HOUR,
  MINUTE,
  type Micros,
  nextBelow,
  pick,
  SECOND,
} from "../../../core/kernel/index.js";
import { readWindow, sinceStart, type Window } from "../../../core/selfcheck/checks/index.js";
import { Difference, differenceIn } from "../../../core/selfcheck/trials/index.js";
import {
  type LocksmithConfig,
  type LocksmithEffect,
  type LocksmithFact,
  type LocksmithStimulus,
  locksmithd,
} from "../../../core/update/index.js";

const HALF = 500_000;

/** How long etcd fails. Afterwards everybody gets a turn. */
const TROUBLE: Micros = 30 * MINUTE;
/** More than five hosts need for their reboots, one after the other, with the longest waits in between. */
const LONGEST: Micros = 5 * HOUR;

/** The lock as it is stored. */
interface Lock {
  readonly semaphore: number;
  readonly max: number;
  readonly holders: readonly string[] | null;
}

interface Host {
  readonly config: LocksmithConfig;
  readonly window: Window | null;
  /** Counts the boots; what was under way in an earlier one is lost. */
  boot: number;
  state: ReturnType<typeof locksmithd.create>;
  needsReboot: boolean;
  waitsForLoginSince: Micros | null;
  isHealthy: boolean;
  /** The host has asked whether the quorum is safe without it, and it is. */
  isQuorumSafe: boolean;
  /** Whether it waits for a reply of etcd. */
  isCalling: boolean;
  readonly timers: Map<string, Micros>;
}

/**
 * Lets some hosts reboot for an update, with an etcd that loses requests and replies, in different time zones and with
 * users who are logged in. Returns the first difference from the rules; null if there is none.
 */
export function tryLocksmith(seed: number): string | null {
  return differenceIn(() => new Trial(createGenerator(seed, "locksmithd")).run());
}

class Trial {
  readonly #g: Generator;
  readonly #max: number;
  readonly #hosts: readonly Host[];
  /** When the clocks change, and the offsets from UTC before and after that. */
  readonly #summer: Micros;
  readonly #offsets: readonly [Micros, Micros];
  readonly #epoch: Micros;
  readonly #queue: { readonly at: Micros; readonly run: () => void }[] = [];
  #now: Micros = 0;
  #lock: Lock;
  #index = 1;

  constructor(g: Generator) {
    this.#g = g;
    this.#max = 1 + nextBelow(g, 3);
    this.#lock = { semaphore: this.#max, max: this.#max, holders: null };
    const offset = pick(g, [-5, 0, 2]) * HOUR;
    this.#offsets = [offset, offset + pick(g, [-1, 1]) * HOUR];
    // In the third night, at two o'clock. The run begins at any time of this or the next day.
    this.#summer = 102 * DAY + 2 * HOUR - offset;
    this.#epoch = 101 * DAY + nextBelow(g, 30) * HOUR;
    this.#hosts = ["a", "b", "c", "d", "e"].map((holder) => this.#createHost(holder));
  }

  run(): void {
    for (const host of this.#hosts) {
      this.#start(host, "IDLE");
      this.#later(nextBelow(this.#g, 20) * SECOND, () => {
        host.needsReboot = true;
        this.#tell(host, { kind: "update-status", status: "UPDATED_NEED_REBOOT" });
      });
    }
    const end = LONGEST + 7 * DAY;
    while (this.#queue.length > 0) {
      const next = this.#queue.reduce((first, other) => (other.at < first.at ? other : first));
      this.#queue.splice(this.#queue.indexOf(next), 1);
      if (next.at > end) break;
      this.#now = next.at;
      next.run();
    }
    for (const { config, needsReboot } of this.#hosts) {
      if (needsReboot !== isIdle(config)) {
        throw new Difference(
          `a host with the strategy ${config.strategy} ${needsReboot ? "never" : "wrongly"} reboots`,
        );
      }
    }
    const { holders } = this.#lock;
    if (holders !== null && holders.length > 0) throw new Difference("the lock is never released");
  }

  #createHost(holder: string): Host {
    const g = this.#g;
    const start = pick(g, ["", "", "05:00", "23:30", "Fri 20:15", "sun 0:00"]);
    const length = start === "" ? "" : pick(g, ["30m", "30m", "1h30m", "1h30m", "6h", "6h", ""]);
    const config: LocksmithConfig = {
      strategy: pick(g, [
        "etcd-lock",
        "etcd-lock",
        "etcd-lock",
        "reboot",
        "best-effort",
        "off",
        "unknown",
      ]),
      holder,
      group: "",
      windowStart: start,
      windowLength: length,
      zone: {
        offset: this.#offsets[0] / SECOND,
        changes: [{ from: this.#summer / SECOND, offset: this.#offsets[1] / SECOND }],
      },
      epoch: this.#epoch,
      loginDelay: chance(g, HALF / 2),
      etcdActive: chance(g, HALF),
      etcdTimeout: 5 * SECOND,
      healthGate: chance(g, HALF / 2),
      quorumGate: chance(g, HALF / 2),
    };
    return {
      config,
      window: readWindow(start, length),
      boot: 1,
      state: locksmithd.create(config),
      needsReboot: false,
      waitsForLoginSince: null,
      isHealthy: false,
      isQuorumSafe: false,
      isCalling: false,
      timers: new Map(),
    };
  }

  #tell(host: Host, stimulus: LocksmithStimulus): void {
    const facts: LocksmithFact[] = [];
    const effects: LocksmithEffect[] = [];
    locksmithd.step(host.state, stimulus, this.#now, { facts, effects });
    for (const fact of facts) if (fact.kind === "locksmith.state") this.#entered(host, fact.state);
    for (const effect of effects) this.#perform(host, effect);
  }

  #entered(host: Host, phase: string): void {
    if (phase === "login-delay") this.#waitForLogin(host);
    const { window } = host;
    if (window === null || (phase !== "waiting-for-window" && phase !== "reboot-planned")) return;
    const utc = this.#epoch + this.#now;
    const passed = sinceStart(window, utc + this.#offset(utc));
    // A window in which the clocks change is as long as the others, but not on the clock.
    if (this.#offset(utc) !== this.#offset(utc - passed)) return;
    if (passed <= window.length === (phase === "reboot-planned")) return;
    throw new Difference(`${phase} at ${passed / MINUTE} minutes after the start of the window`);
  }

  /** The daemon may crash while it waits, and then finds the lock in its own hands. */
  #waitForLogin(host: Host): void {
    const { boot } = host;
    host.waitsForLoginSince = this.#now;
    if (this.#now > TROUBLE || chance(this.#g, HALF)) return;
    this.#later(MINUTE, () => {
      if (host.boot === boot) this.#restart(host, 10 * SECOND, "UPDATED_NEED_REBOOT");
    });
  }

  #perform(host: Host, effect: LocksmithEffect): void {
    const { boot, config } = host;
    const ifAlive = (run: () => void) => () => {
      if (host.boot === boot) run();
    };
    switch (effect.kind) {
      case "etcd-call": {
        if (!this.#usesLock(config)) throw new Difference(`${config.strategy} uses the lock`);
        if (host.isCalling) throw new Difference("a host has two operations on the lock at once");
        host.isCalling = true;
        const reply = this.#answer(host, effect.request);
        const delay =
          reply.ok || "errorCode" in reply ? 1 + nextBelow(this.#g, SECOND) : 5 * SECOND;
        const stimulus = { kind: "etcd-reply", id: effect.id, reply } as const;
        this.#later(
          delay,
          ifAlive(() => {
            host.isCalling = false;
            this.#tell(host, stimulus);
          }),
        );
        return;
      }
      case "arm-timer": {
        const { timer } = effect;
        const at = this.#now + effect.delay;
        host.timers.set(timer, at);
        this.#later(
          effect.delay,
          ifAlive(() => {
            if (host.timers.get(timer) === at) this.#tell(host, { kind: "timer", timer });
          }),
        );
        return;
      }
      case "cancel-timer":
        host.timers.delete(effect.timer);
        return;
      case "reboot":
        this.#reboot(host);
        return;
      case "quorum-check":
        this.#later(
          SECOND,
          ifAlive(() => {
            const ok = this.#now > TROUBLE || chance(this.#g, HALF);
            host.isQuorumSafe = ok;
            this.#tell(host, { kind: "quorum-checked", ok });
          }),
        );
        return;
      case "exit":
        this.#exited(host, effect.code);
        return;
      default:
    }
  }

  #reboot(host: Host): void {
    const { config, waitsForLoginSince: since } = host;
    if (!host.needsReboot) throw new Difference("a host reboots without an update");
    if (this.#usesLock(config) && !this.#lock.holders?.includes(config.holder)) {
      throw new Difference("a host reboots without the lock");
    }
    if (config.loginDelay !== (since !== null && this.#now - since === 5 * MINUTE)) {
      throw new Difference("a host does not wait five minutes for the users who are logged in");
    }
    this.#restart(host, MINUTE, "IDLE");
    host.needsReboot = false;
  }

  /** systemd starts the daemon again after a failure. */
  #exited(host: Host, code: number): void {
    const { strategy } = host.config;
    if (code !== (strategy === "off" ? 0 : 1)) {
      throw new Difference(`locksmithd exits with ${code} with the strategy ${strategy}`);
    }
    if (isIdle(host.config)) return;
    this.#restart(host, 10 * SECOND, host.needsReboot ? "UPDATED_NEED_REBOOT" : "IDLE");
  }

  #restart(host: Host, delay: Micros, status: "IDLE" | "UPDATED_NEED_REBOOT"): void {
    host.boot += 1;
    host.timers.clear();
    host.waitsForLoginSince = null;
    this.#later(delay, () => {
      host.state = locksmithd.create(host.config);
      this.#start(host, status);
    });
  }

  #start(host: Host, status: "IDLE" | "UPDATED_NEED_REBOOT"): void {
    const { boot } = host;
    host.isHealthy = false;
    host.isQuorumSafe = false;
    host.isCalling = false;
    this.#tell(host, { kind: "start", status });
    this.#later(nextBelow(this.#g, 60) * SECOND, () => {
      if (host.boot !== boot) return;
      host.isHealthy = true;
      this.#tell(host, { kind: "healthy" });
    });
  }

  /** etcd replies. In the beginning some requests or replies are lost. */
  #answer(host: Host, request: V2Request): EtcdReply {
    const { holder } = host.config;
    const isBad = this.#now < TROUBLE && chance(this.#g, HALF / 2);
    const lost = { ok: false, unreachable: "timeout" } as const;
    if (isBad && chance(this.#g, HALF)) return lost;
    const reply = this.#apply(host, request);
    // locksmithd can't know that it has taken the last permit if the reply is lost, and waits for itself forever.
    const isLast = this.#lock.semaphore === 0 && this.#lock.holders?.includes(holder) === true;
    return isBad && !isLast ? lost : reply;
  }

  #apply(host: Host, request: V2Request): EtcdReply {
    const { healthGate, holder, quorumGate } = host.config;
    if (request.op === "get") return this.#node();
    if (request.op !== "put") throw new Difference(`locksmithd sends ${request.op}`);
    if (request.prevExist === false) return this.#error(105, "Key already exists");
    if (request.prevIndex !== this.#index) return this.#error(101, "Compare failed");
    const lock = JSON.parse(request.value ?? "null") as Lock;
    const before = this.#lock.holders ?? [];
    const after = lock.holders ?? [];
    const isOther = (name: string) => name !== holder;
    if (before.filter(isOther).join() !== after.filter(isOther).join()) {
      throw new Difference("a host changes the permit of another one");
    }
    const isRight = lock.max === this.#max && lock.semaphore === this.#max - after.length;
    if (!isRight || lock.semaphore < 0 || before.length === after.length) {
      throw new Difference(`a host writes ${request.value}`);
    }
    if (after.length > before.length && quorumGate && !host.isQuorumSafe) {
      throw new Difference("a host takes the lock although the quorum needs it");
    }
    if (after.length < before.length && healthGate && !host.isHealthy) {
      throw new Difference("a host releases the lock before it is healthy");
    }
    this.#lock = lock;
    this.#index += 1;
    return this.#node();
  }

  #node(): EtcdReply {
    const index = this.#index;
    const value = JSON.stringify(this.#lock);
    const node = { key: "/lock", value, modifiedIndex: index, createdIndex: 1 };
    return { ok: true, status: 200, action: "get", node, etcdIndex: index };
  }

  #error(errorCode: number, message: string): EtcdReply {
    return { ok: false, status: 412, errorCode, message, cause: "/lock", index: this.#index };
  }

  #usesLock({ strategy, etcdActive }: LocksmithConfig): boolean {
    return strategy === "etcd-lock" || (strategy === "best-effort" && etcdActive);
  }

  #offset(utc: Micros): Micros {
    return this.#offsets[utc < this.#summer ? 0 : 1];
  }

  #later(delay: Micros, run: () => void): void {
    this.#queue.push({ at: this.#now + delay, run });
  }
}

/** Whether a host never reboots for an update: because it must not, or because its settings are wrong. */
function isIdle({ strategy, windowStart, windowLength }: LocksmithConfig): boolean {
  const isHalfSet = (windowStart === "") !== (windowLength === "");
  return strategy === "off" || strategy === "unknown" || isHalfSet;
}
