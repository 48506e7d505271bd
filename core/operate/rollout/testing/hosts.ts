import { MILLISECOND, type Micros, SECOND } from "../../../kernel/index.js";
import type { HostStatus, MemberStatus } from "../../status/index.js";
import {
  DEFAULT_DRIVER_POLICY,
  type DrainPolicy,
  type DriverPolicy,
  type RolloutConfig,
} from "../config.js";
import { rolloutDriver } from "../driver.js";
import type {
  Change,
  ChangeResult,
  Claim,
  HostEffect,
  Note,
  RolloutEnded,
  RolloutFact,
  RolloutStimulus,
} from "../events.js";
import { assertInvariants } from "./invariants.js";
import { TestNodes } from "./nodes.js";

export type Defect = "none" | "panic" | "hang" | "sick" | "damaged" | "no-kubelet";

/** A scripted host with the slots A and B. */
export class FakeHost {
  versions: Record<string, string> = { A: "1", B: "0" };
  bad = new Set(["B"]);
  booted = "A";
  next = "A";
  boots = 0;
  /** Of the units of its gates. */
  restarts = 0;
  bootedAt: Micros = 0;
  /** When somebody last started the units of its gates. */
  startedAt: Micros | null = null;
  /** The result of each claim, if it is not to succeed. */
  claimResult: ChangeResult | null = null;
  isUp = true;
  /** Why a look fails while it is not up. */
  error = "no route";
  refusesLogin = false;
  isChanging = false;
  role: MemberStatus["role"] | null = "follower";
  claim: Claim | null = null;
  note: Note | null = null;
  overrides: Partial<HostStatus> = {};

  constructor(readonly name: string) {}
}

/** Hosts and drivers on a clock of their own. Every request takes 10 ms each way. */
export class FakeHosts {
  now: Micros = 0;
  defect: Defect = "none";
  voters: number;
  machine = rolloutDriver;
  /** What the gates report on a host. */
  gate: (host: FakeHost) => string = () => "";
  /** What else a host says of itself at this moment. */
  shows: (host: FakeHost) => Partial<HostStatus> = () => ({});
  /** Carries out the command of a patch, and returns its error. */
  patch: (host: FakeHost) => string = () => "";
  /** The error of a command of `before` or `after`. */
  hook: (host: FakeHost, command: string) => string = () => "";
  /** How long such a command takes. */
  hookTime: Micros = 0;
  /** Whether the reply to a step that has succeeded is lost. */
  losesReply: (change: Change) => boolean = () => false;
  readonly hosts: FakeHost[];
  readonly nodes: TestNodes;
  /** Every write, as `h1 install`. */
  readonly writes: string[] = [];
  readonly reboots: { readonly host: string; readonly at: Micros; readonly down: number }[] = [];
  #queue: { at: Micros; run: () => void }[] = [];
  #drivers = 0;

  constructor(count: number) {
    this.hosts = Array.from({ length: count }, (_, index) => new FakeHost(`h${index + 1}`));
    this.nodes = new TestNodes(this.hosts.map(({ name }) => name));
    this.voters = count;
    this.host("h1").role = "leader";
  }

  host(name: string): FakeHost {
    return this.hosts.find((host) => host.name === name) as FakeHost;
  }

  after(delay: Micros, run: () => void): void {
    const at = this.now + delay;
    const index = this.#queue.findIndex((event) => event.at > at);
    this.#queue.splice(index < 0 ? this.#queue.length : index, 0, { at, run });
  }

  runUntil(isOver: () => boolean): void {
    while (!isOver()) {
      const event = this.#queue.shift();
      if (event === undefined || event.at > 30 * 86_400 * SECOND) throw new Error("it never ends");
      this.now = event.at;
      event.run();
    }
  }

  /** Starts a driver. */
  start(policy: Partial<DriverPolicy> = {}, config: Partial<RolloutConfig> = {}) {
    const state = rolloutDriver.create({
      driver: `d${++this.#drivers}`,
      version: "2",
      epoch: 0,
      retry: false,
      rehearsed: [],
      hosts: this.hosts.map(({ name }) => name),
      policy: { ...DEFAULT_DRIVER_POLICY, ...policy },
      ...config,
    });
    const timers = new Map<string, number>();
    const driver = {
      facts: [] as RolloutFact[],
      stimuli: 0,
      /** It is killed after so many stimuli. */
      lifetime: Infinity,
      ended: (): RolloutEnded | undefined =>
        driver.facts.find((fact) => fact.kind === "rollout.ended"),
      finish: (): RolloutEnded => {
        this.runUntil(() => driver.ended() !== undefined);
        return driver.ended() as RolloutEnded;
      },
      deliver: (stimulus: RolloutStimulus): void => {
        if (driver.stimuli >= driver.lifetime) return;
        driver.stimuli++;
        this.machine.step(state, stimulus, this.now, {
          facts: driver.facts,
          effects: {
            push: (effect) => {
              if (effect.kind === "node") {
                const reply = this.nodes.perform(
                  effect,
                  state.config.drain as DrainPolicy,
                  this.now,
                );
                return this.after(20 * MILLISECOND, () => driver.deliver(reply));
              }
              if (!("timer" in effect)) return this.#send(effect, driver.deliver);
              const { timer } = effect;
              const armed = (timers.get(timer) ?? 0) + 1;
              timers.set(timer, armed);
              if (effect.kind === "cancel-timer") return;
              this.after(effect.delay, () => {
                if (timers.get(timer) === armed) driver.deliver({ kind: "timer", timer });
              });
            },
          },
        });
        assertInvariants(state);
      },
    };
    driver.deliver({ kind: "start" });
    return driver;
  }

  /** Takes a host away for 20 s. */
  reset(host: FakeHost): void {
    host.isUp = false;
    host.isChanging = false;
    host.boots++;
    this.nodes.rebooted(host.name);
    const down = this.hosts.filter((each) => !each.isUp || this.#role(each) === "down").length;
    this.reboots.push({ host: host.name, at: this.now, down });
    const isNew = host.versions[host.next] === "2";
    if (isNew && this.defect === "hang") return;
    if (isNew && this.defect === "panic") {
      host.bad.add(host.next);
      host.next = host.booted;
    }
    this.after(20 * SECOND, () => {
      host.booted = host.next;
      host.isUp = true;
      host.bootedAt = this.now;
      const bootId = `boot-${host.boots}`;
      const isBroken = this.defect === "no-kubelet" && isNew;
      this.after(8 * SECOND, () => isBroken || this.nodes.boots.set(host.name, bootId));
      if (host.overrides.needsReboot) host.overrides = { ...host.overrides, needsReboot: false };
    });
  }

  #role(host: FakeHost): FakeHost["role"] {
    const isSick = this.defect === "sick" && host.versions[host.booted] === "2";
    return isSick && host.role !== null ? "down" : host.role;
  }

  status(host: FakeHost): HostStatus {
    const { name, versions } = host;
    const role = this.#role(host);
    return {
      name,
      machineId: name,
      bootId: `boot-${host.boots}`,
      uptime: this.now - host.bootedAt,
      os: "lab",
      system: "rauc",
      version: versions[host.booted] ?? "",
      isInstalling: host.isChanging,
      installError: "",
      needsReboot: host.next !== host.booted,
      agents: [],
      failedUnits: [],
      slots: ["A", "B"].map((slot) => ({
        name: slot,
        version: versions[slot] ?? null,
        state: host.bad.has(slot) ? "bad" : "good",
        isBooted: slot === host.booted,
        isNext: slot === host.next,
      })),
      etcd: role === null ? null : { id: name, role, term: 2, voters: this.voters },
      ...host.overrides,
      ...this.shows(host),
    };
  }

  #send(effect: HostEffect, deliver: (stimulus: RolloutStimulus) => void): void {
    const host = this.host(effect.host);
    const { name } = host;
    const reply = (stimulus: RolloutStimulus) =>
      this.after(host.isUp ? 10 * MILLISECOND : 3 * SECOND, () => deliver(stimulus));
    const result = (result: ChangeResult, error = "") =>
      reply({ kind: "changed", host: name, result, error });
    const pause = effect.kind === "check" ? (effect.delay ?? 0) : 0;
    this.after(pause + 10 * MILLISECOND, () => {
      const { isUp, claim, note } = host;
      if (effect.kind === "look") {
        const silent = {
          reading: {
            name,
            status: null,
            error: host.error,
            ...(host.refusesLogin && { isLoginError: true as const }),
          },
          claim: null,
          note: null,
        };
        const look = isUp ? { reading: { name, status: this.status(host) }, claim, note } : silent;
        return reply({ kind: "looked", ...look });
      }
      if (effect.kind === "check") {
        const restarts = host.restarts > 0 && { restarts: { count: host.restarts, ago: 0 } };
        const problem = isUp ? this.gate(host) : "no route";
        const start = host.startedAt !== null && { startedAgo: this.now - host.startedAt };
        return reply({ kind: "checked", host: name, problem, ...restarts, ...start });
      }
      if (effect.kind === "renew") {
        if (isUp && claim?.driver === effect.claim.driver) host.claim = effect.claim;
        return;
      }
      if (effect.kind === "hook") {
        const error = this.hook(host, effect.hook.command);
        this.writes.push(`${name} ${effect.hook.command}`);
        return this.after(this.hookTime, () =>
          reply({ kind: "hooked", host: name, result: error === "" ? "ok" : "failed", error }),
        );
      }
      if (!isUp) return result("unknown");
      if (effect.kind === "claim") {
        if (host.claimResult !== null) return result(host.claimResult, "disk full");
        if (host.isChanging || claim?.driver !== effect.replaces?.driver) return result("stale");
        if (claim?.beat !== effect.replaces?.beat) return result("stale");
        host.claim = effect.claim;
        this.writes.push(`${name} claim`);
        return result("ok");
      }
      if (claim?.driver !== effect.driver) return result("fenced");
      if (effect.kind === "change") return this.#change(host, effect, result);
      host.claim = null;
      result("ok");
    });
  }

  #change(
    host: FakeHost,
    change: Change,
    result: (result: ChangeResult, error?: string) => void,
  ): void {
    const { step, bootId } = change;
    const isSameBoot = () => bootId === `boot-${host.boots}`;
    if (host.isChanging || !isSameBoot()) {
      result("stale");
      return;
    }
    this.writes.push(`${host.name} ${step.kind}`);
    host.note = change.before;
    host.isChanging = true;
    const isPatch = step.kind === "install" && step.command !== undefined;
    if (step.kind === "install" && !isPatch) host.bad.add(step.slot);
    this.after(step.kind === "install" ? 10 * SECOND : 0, () => {
      if (!isSameBoot()) return result("unknown");
      host.isChanging = false;
      if (step.kind === "install" && this.defect === "damaged")
        return result("failed", "bad signature");
      const error = isPatch ? this.patch(host) : "";
      if (error !== "") return result("failed", error);
      if (step.kind === "install" && !isPatch) host.versions[step.slot] = step.version;
      if (step.kind === "go-back") host.bad.add(host.next).add(host.booted);
      if ("slot" in step && !isPatch) {
        host.bad.delete(step.slot);
        host.next = step.slot;
      }
      host.note = change.after;
      result(this.losesReply(change) ? "unknown" : "ok");
      if (step.kind === "reboot") this.after(2 * SECOND, () => isSameBoot() && this.reset(host));
    });
  }
}

/** The hosts in the order of their reboots, as `h2 h3 h1`. */
export const rebooted = (world: FakeHosts): string =>
  world.reboots.map(({ host }) => host).join(" ");

/** The release that each host runs, as `1 2 1`. */
export const versions = (world: FakeHosts): string =>
  world.hosts.map((host) => world.status(host).version).join(" ");

/** Hosts without slots or etcd, which need a reboot. */
export function packageHosts(count: number): FakeHosts {
  const world = new FakeHosts(count);
  for (const host of world.hosts) {
    host.role = null;
    host.overrides = { system: "packages", slots: [], needsReboot: true };
  }
  return world;
}
