import { MINUTE, type Micros, stepInPlace } from "../../../core/kernel/index.js";
import type { EtcdReply, V2Request } from "../../../core/models/etcd/index.js";
import {
  applySlotFlags,
  bootOutcome,
  copySlots,
  encodeSemaphore,
  installedSlots,
  type LocksmithEffect,
  type LocksmithState,
  type LocksmithStimulus,
  locksmithd,
  nextBoot,
  type OmahaReply,
  type Package,
  type RollingStimulus,
  rollingReboots,
  type ServiceState,
  type ServiceStimulus,
  type Slots,
  semaphoreKey,
  UPDATE_ENGINE_SLOTS,
  type UpdateEffect,
  type UpdateState,
  type UpdateStimulus,
  updateEngine,
  updateService,
} from "../../../core/models/update/index.js";
import type { RollingEffect } from "../../../core/models/update/rolling.js";
import { beginSlotWrite, finishSlotWrite } from "../../../core/models/update/slots.js";
import { needsUpdate } from "../../../core/rules/policy/index.js";
import { machineIdOf, pacesOf } from "../family.js";
import { drawTimes, type HostTimes } from "../host-times.js";
import { epochOf, rollingConfigOf } from "../reboots.js";
import { PUBLISHED_AT, type RolloutPlan } from "../rollout-plan.js";

const APP = "os";

/** When a host got the release, and when it rebooted; Infinity if it didn't. */
export interface MachineTimes {
  readonly granted: number[];
  readonly down: number[];
  readonly up: number[];
}

interface Event {
  readonly at: Micros;
  /** −1 for the service and the controller, which come first. */
  readonly host: number;
  readonly order: number;
  readonly run: () => void;
}

interface Host {
  readonly number: number;
  readonly id: string;
  readonly disk: Slots;
  readonly engine: UpdateState;
  readonly locksmith: LocksmithState;
  /** Counts boots. What was under way in an earlier one is lost. */
  boot: number;
  readonly timers: Map<string, number>;
}

/**
 * Executes a plan with the machines themselves: each host's update_engine and locksmithd, the update service, and the
 * controller of rolling reboots. Of the rest of a host there are only the times.
 */
export class Machines {
  readonly #plan: RolloutPlan;
  readonly #times: HostTimes;
  readonly #service: ServiceState;
  readonly #hosts: (Host | null)[];
  readonly #controller: ReturnType<typeof rollingReboots.create>;
  readonly #requests = new Map<number, (reply: OmahaReply) => void>();
  readonly #heap: Event[] = [];
  readonly #result: MachineTimes;
  #now: Micros = 0;
  #order = 0;
  #nextRequest = 1;
  #semaphore: { value: string; index: number };

  constructor(plan: RolloutPlan, seed: number) {
    this.#plan = plan;
    this.#times = drawTimes(plan, seed);
    this.#controller = rollingReboots.create(rollingConfigOf(plan));
    const { max } = plan.reboots;
    this.#semaphore = { value: encodeSemaphore({ semaphore: max, max, holders: null }), index: 1 };
    const never = () => plan.hosts.map(() => Number.POSITIVE_INFINITY);
    this.#result = { granted: never(), down: never(), up: never() };
    this.#service = updateService.create({
      profile: plan.profile,
      grantLatency: 0,
      epoch: epochOf(plan),
      zones: plan.zones,
      applications: [
        {
          id: APP,
          packages: [packageOf("0.0.0"), packageOf(plan.version)],
          channels: [{ id: "stable", packageId: "0.0.0" }],
          groups: plan.groups.map(({ policy }, group) => ({
            id: String(group),
            track: String(group),
            channelId: "stable",
            policy,
          })),
        },
      ],
    });
    // The running service does this for the hosts that it knows.
    for (const [id, { waves }] of pacesOf(plan, seed).entries()) {
      const group = this.#service.applications.get(APP)?.groups.get(String(id));
      if (group && waves) group.seating = { hosts: plan.hosts.length, waves };
    }
    this.#hosts = plan.hosts.map(({ group, version }, number) => {
      if (!needsUpdate(version, plan.version)) return null;
      const id = machineIdOf(number, seed);
      return {
        number,
        id,
        disk: installedSlots(version ?? "0.0.0"),
        engine: updateEngine.create({
          appId: APP,
          machineId: id,
          track: String(group),
          enabled: !plan.staged,
          officialServer: false,
          rollbackDetection: false,
          slots: UPDATE_ENGINE_SLOTS,
          seed,
        }),
        locksmith: locksmithd.create(this.#locksmithConfig(id)),
        boot: 0,
        timers: new Map(),
      };
    });
  }

  #locksmithConfig(holder: string): LocksmithState["config"] {
    const { reboots, times } = this.#plan;
    return {
      strategy: reboots.strategy === "rolling" ? "off" : reboots.strategy,
      holder,
      group: "",
      windowStart: reboots.windowStart,
      windowLength: reboots.windowLength,
      zone: reboots.zone,
      epoch: epochOf(this.#plan),
      loginDelay: false,
      etcdActive: true,
      etcdTimeout: MINUTE,
      healthGate: times.settle !== 5_000_000,
      quorumGate: false,
    };
  }

  run(): MachineTimes {
    for (const host of this.#hosts) {
      if (host !== null) {
        const at = this.#times.started[host.number] as number;
        this.#push(at, host.number, () => this.#start(host));
      }
    }
    this.#push(PUBLISHED_AT, -1, () => this.#publish());
    for (;;) {
      const next = this.#pop();
      if (next === null || next.at > PUBLISHED_AT + this.#plan.horizon) break;
      this.#now = next.at;
      next.run();
      if (this.#hosts.every((host) => host === null || this.#hasArrived(host))) break;
    }
    return this.#result;
  }

  #hasArrived({ number }: Host): boolean {
    return this.#result.up[number] !== Number.POSITIVE_INFINITY;
  }

  #publish(): void {
    this.#ask({
      kind: "set-channel",
      appId: APP,
      channelId: "stable",
      packageId: this.#plan.version,
    });
    if (!this.#plan.staged) return;
    for (const host of this.#hosts) {
      if (host === null) continue;
      this.#result.granted[host.number] = 0;
      this.#push(this.#now, host.number, () => this.#installed(host));
    }
  }

  #start(host: Host): void {
    const choice = nextBoot(host.disk);
    if (choice !== null) applySlotFlags(host.disk, choice.changes);
    const outcome = bootOutcome(host.disk, choice);
    if (outcome.boot !== "up") throw new Error(`${host.id} doesn't boot`);
    this.#tellEngine(host, {
      kind: "start",
      running: outcome.slot,
      slots: copySlots(host.disk),
      bootId: `${host.id}/${host.boot}`,
    });
    this.#tellLocksmith(host, { kind: "start", status: host.engine.status });
    if (host.locksmith.config.healthGate) {
      const { settle } = this.#plan.times;
      this.#later(settle, host, () => this.#tellLocksmith(host, { kind: "healthy" }));
    }
  }

  #installed(host: Host): void {
    if (this.#plan.reboots.strategy === "rolling") {
      this.#tellController({ kind: "host-ready", host: host.number });
    } else this.#tellLocksmith(host, { kind: "update-status", status: "UPDATED_NEED_REBOOT" });
  }

  #reboot(host: Host): void {
    const { number } = host;
    const { settle } = this.#plan.times;
    host.boot++;
    host.timers.clear();
    this.#result.down[number] = this.#now - PUBLISHED_AT;
    this.#later(this.#times.away[number] as number, host, () => {
      this.#result.up[number] = this.#now - PUBLISHED_AT;
      this.#start(host);
      if (this.#plan.reboots.strategy === "rolling") {
        const back = () => this.#tellController({ kind: "host-back", host: number });
        if (settle > 0) this.#later(settle, host, back);
        else back();
      }
    });
  }

  #tellController(stimulus: RollingStimulus): void {
    const { effects } = stepInPlace(rollingReboots, this.#controller, stimulus, this.#now);
    for (const effect of effects as readonly RollingEffect[]) {
      if (effect.kind === "reboot-host") this.#reboot(this.#hosts[effect.host] as Host);
      else {
        this.#push(this.#now + effect.delay, -1, () =>
          this.#tellController({ kind: "timer", timer: effect.timer }),
        );
      }
    }
  }

  #tellEngine(host: Host, stimulus: UpdateStimulus): void {
    const { boot } = host;
    const { effects } = stepInPlace(updateEngine, host.engine, stimulus, this.#now);
    for (const effect of effects) if (host.boot === boot) this.#performForEngine(host, effect);
  }

  #performForEngine(host: Host, effect: UpdateEffect): void {
    const { message } = this.#plan.times;
    const tell = (stimulus: UpdateStimulus) => this.#tellEngine(host, stimulus);
    switch (effect.kind) {
      case "arm-timer":
        this.#arm(host, `engine/${effect.timer}`, effect.delay, () =>
          tell({ kind: "timer", timer: effect.timer }),
        );
        return;
      case "cancel-timer":
        host.timers.delete(`engine/${effect.timer}`);
        return;
      case "omaha": {
        const id = this.#nextRequest++;
        this.#requests.set(id, (reply) =>
          this.#later(message, host, () => tell({ kind: "omaha-reply", id: effect.id, reply })),
        );
        // A request reaches the service even if its host goes down.
        this.#push(this.#now + message, host.number, () =>
          this.#ask({ kind: "omaha-request", id, request: effect.request }),
        );
        return;
      }
      case "download":
        this.#later(this.#times.download[host.number] as number, host, () =>
          tell({ kind: "download-done", id: effect.id, verdict: "good" }),
        );
        return;
      case "slot-write": {
        const { running } = host.engine;
        if (running === null) throw new Error(`${host.id} doesn't run`);
        if (effect.step === "begin") {
          beginSlotWrite(host.disk, running, effect.slot, effect.version);
          return;
        }
        this.#later(this.#times.install[host.number] as number, host, () => {
          finishSlotWrite(host.disk, running, effect.slot);
          tell({ kind: "slot-written", id: effect.id, verdict: "good" });
        });
        return;
      }
      case "slot-flags":
        applySlotFlags(host.disk, effect.changes);
        return;
      case "status-signal":
        if (effect.status === "UPDATED_NEED_REBOOT") this.#installed(host);
        return;
      default:
        effect satisfies never;
    }
  }

  #tellLocksmith(host: Host, stimulus: LocksmithStimulus): void {
    const { boot } = host;
    const { effects } = stepInPlace(locksmithd, host.locksmith, stimulus, this.#now);
    for (const effect of effects) if (host.boot === boot) this.#performForLocksmith(host, effect);
  }

  #performForLocksmith(host: Host, effect: LocksmithEffect): void {
    const tell = (stimulus: LocksmithStimulus) => this.#tellLocksmith(host, stimulus);
    switch (effect.kind) {
      case "arm-timer":
        this.#arm(host, `locksmith/${effect.timer}`, effect.delay, () =>
          tell({ kind: "timer", timer: effect.timer }),
        );
        return;
      case "cancel-timer":
        host.timers.delete(`locksmith/${effect.timer}`);
        return;
      case "etcd-call":
        this.#later(this.#times.etcd[host.number] as number, host, () =>
          tell({ kind: "etcd-reply", id: effect.id, reply: this.#store(effect.request) }),
        );
        return;
      case "reboot":
        this.#reboot(host);
        return;
      case "quorum-check":
      case "exit":
        return;
      default:
        effect satisfies never;
    }
  }

  /** The part of etcd's store that locksmith needs: one key. */
  #store(request: V2Request): EtcdReply {
    const { index, value } = this.#semaphore;
    const key = semaphoreKey("");
    const failed = (errorCode: number, message: string): EtcdReply => {
      return { ok: false, status: 412, errorCode, message, cause: key, index };
    };
    if (request.op === "put") {
      if (request.prevExist === false) return failed(105, "Key already exists");
      if (request.prevIndex !== index) return failed(101, "Compare failed");
      this.#semaphore = { value: request.value ?? "", index: index + 1 };
    }
    const node = { key, value, modifiedIndex: this.#semaphore.index, createdIndex: 1 };
    return { ok: true, status: 200, action: "get", node, etcdIndex: node.modifiedIndex };
  }

  #ask(stimulus: ServiceStimulus): void {
    const { effects, facts } = stepInPlace(updateService, this.#service, stimulus, this.#now);
    for (const fact of facts) {
      if (fact.kind !== "service.granted") continue;
      const host = this.#hosts.find((other) => other?.id === fact.host);
      if (host) this.#result.granted[host.number] = this.#now - PUBLISHED_AT;
    }
    for (const effect of effects) {
      if (effect.kind === "arm-timer") {
        const { timer, delay } = effect;
        this.#push(this.#now + delay, -1, () => this.#ask({ kind: "timer", timer }));
      } else {
        this.#requests.get(effect.id)?.({ ok: true, response: effect.response });
        this.#requests.delete(effect.id);
      }
    }
  }

  #arm(host: Host, timer: string, delay: Micros, run: () => void): void {
    const order = this.#order;
    host.timers.set(timer, order);
    this.#later(delay, host, () => {
      if (host.timers.get(timer) === order) run();
    });
  }

  /** Runs something unless the host goes down before. */
  #later(delay: Micros, host: Host, run: () => void): void {
    const { boot } = host;
    this.#push(this.#now + delay, host.number, () => {
      if (host.boot === boot) run();
    });
  }

  #push(at: Micros, host: number, run: () => void): void {
    const heap = this.#heap;
    const event = { at, host, order: this.#order++, run };
    let place = heap.length;
    while (place > 0) {
      const parent = (place - 1) >> 1;
      const other = heap[parent] as Event;
      if (isBefore(other, event)) break;
      heap[place] = other;
      place = parent;
    }
    heap[place] = event;
  }

  #pop(): Event | null {
    const heap = this.#heap;
    const first = heap[0];
    const last = heap.pop();
    if (first === undefined || last === undefined) return null;
    if (heap.length === 0) return first;
    let place = 0;
    for (;;) {
      let child = 2 * place + 1;
      const left = heap[child];
      if (left === undefined) break;
      const right = heap[child + 1];
      if (right !== undefined && isBefore(right, left)) child++;
      const next = heap[child] as Event;
      if (isBefore(last, next)) break;
      heap[place] = next;
      place = child;
    }
    heap[place] = last;
    return first;
  }
}

function isBefore(left: Event, right: Event): boolean {
  if (left.at !== right.at) return left.at < right.at;
  return left.host !== right.host ? left.host < right.host : left.order < right.order;
}

function packageOf(version: string): Package {
  return {
    id: version,
    version,
    urls: ["https://update.test/"],
    filename: "update.gz",
    sizeBytes: 1,
    sha256: version,
    disablePayloadBackoff: true,
    channelsBlacklist: [],
  };
}
