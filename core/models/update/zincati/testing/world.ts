import { type Micros, type Outcome, SECOND, stepInPlace } from "../../../../kernel/index.js";
import {
  applySlotFlags,
  bootOutcome,
  copySlots,
  fcosGraph,
  fleetlock,
  installedSlots,
  nextBoot,
  type SlotName,
  type Slots,
  zincati,
} from "../../index.js";

export const LATENCY: Micros = 100_000;

/** Settings of a host in the default group, with a wariness of 0. */
export function agentConfig(
  name: string,
  more: Partial<zincati.ZincatiConfig> = {},
): zincati.ZincatiConfig {
  return {
    profile: "faithful",
    identity: {
      basearch: "x86_64",
      stream: "stable",
      platform: "qemu",
      nodeUuid: name,
      group: "default",
      rolloutWariness: 0,
    },
    enabled: true,
    allowDowngrade: false,
    strategy: { kind: "immediate" },
    steadyInterval: 300 * SECOND,
    epoch: 0,
    sizeBytes: 700_000_000,
    seed: 1,
    ...more,
  };
}

/** A stream whose releases are all offered to everybody. */
export function streamOf(
  versions: readonly string[],
  barriers: readonly string[] = [],
): { releases: fcosGraph.ReleaseIndex; updates: fcosGraph.UpdatesFile } {
  const rollout = { start_epoch: 0, start_percentage: 1 };
  return {
    releases: {
      releases: versions.map((version) => fcosGraph.simulatedRelease(version, ["x86_64"])),
    },
    updates: {
      stream: "stable",
      releases: versions.map((version) => ({
        version,
        metadata: barriers.includes(version) ? { rollout, barrier: { reason: "" } } : { rollout },
      })),
    },
  };
}

export interface Host {
  readonly name: string;
  readonly disk: Slots;
  readonly agent: zincati.ZincatiState;
  /** Null while it is off. */
  running: SlotName | null;
  /** Counts boots; events of an earlier one are dropped. */
  boot: number;
  /** Counts starts of the agent; its timers die with it. */
  starts: number;
  readonly booted: string[];
  readonly facts: { readonly at: Micros; readonly fact: zincati.ZincatiFact }[];
}

/** A graph server, a FleetLock server with one group, and hosts. Requests take 100 ms each way. */
export class World {
  now: Micros = 0;
  readonly hosts: Host[] = [];
  /** No server answers while it is false. */
  isOnline = true;
  /** Releases whose download is broken. */
  readonly broken = new Set<string>();
  /** Called after each step of an agent. */
  onStep:
    | ((
        host: Host,
        stimulus: zincati.ZincatiStimulus,
        outcome: Outcome<zincati.ZincatiFact, zincati.ZincatiEffect>,
      ) => void)
    | null = null;
  /** The FleetLock server's store: the slots of the group `default`. */
  lock = "";
  readonly #locks: fleetlock.FleetLockState;
  readonly #graphs: fcosGraph.GraphServerState;
  readonly #queue: { at: Micros; order: number; run: () => void }[] = [];
  #order = 0;

  /** @param slots - how many hosts may reboot at the same time */
  constructor(stream: ReturnType<typeof streamOf>, slots = 1) {
    const groups = new Map([["default", slots]]);
    this.#locks = fleetlock.fleetLockServer.create({ profile: "faithful", groups });
    this.#graphs = fcosGraph.graphServer.create({
      profile: "faithful",
      epoch: 0,
      basearches: ["x86_64"],
      streams: [{ name: "stable", ...stream }],
    });
  }

  addHost(name: string, version: string, more: Partial<zincati.ZincatiConfig> = {}): Host {
    const host: Host = {
      name,
      disk: installedSlots(version),
      agent: zincati.zincati.create(agentConfig(name, more)),
      running: null,
      boot: 0,
      starts: 0,
      booted: [],
      facts: [],
    };
    this.hosts.push(host);
    this.reset(host);
    return host;
  }

  publish(stream: ReturnType<typeof streamOf>): void {
    const publish = { kind: "publish", stream: "stable", ...stream } as const;
    stepInPlace(fcosGraph.graphServer, this.#graphs, publish, this.now);
  }

  later(delay: Micros, run: () => void): void {
    this.#queue.push({ at: this.now + delay, order: this.#order++, run });
  }

  run(until: Micros): void {
    for (;;) {
      this.#queue.sort((a, b) => a.at - b.at || a.order - b.order);
      const next = this.#queue[0];
      if (next === undefined || next.at > until) break;
      this.#queue.shift();
      this.now = next.at;
      next.run();
    }
    this.now = until;
  }

  /** Cuts the power and boots again. */
  reset(host: Host): void {
    host.boot += 1;
    host.running = null;
    const { boot } = host;
    this.later(30 * SECOND, () => {
      if (host.boot !== boot) return;
      const choice = nextBoot(host.disk);
      if (choice !== null) applySlotFlags(host.disk, choice.changes);
      const outcome = bootOutcome(host.disk, choice);
      if (outcome.boot !== "up") throw new Error(`${host.name} does not boot: ${outcome.boot}`);
      host.running = outcome.slot;
      host.booted.push(outcome.version);
      this.startAgent(host);
    });
  }

  startAgent(host: Host): void {
    if (host.running === null) return;
    host.starts += 1;
    const slots = copySlots(host.disk);
    this.tell(host, { kind: "start", running: host.running, slots, bootId: String(host.boot) });
  }

  tell(host: Host, stimulus: zincati.ZincatiStimulus): void {
    const outcome = stepInPlace(zincati.zincati, host.agent, stimulus, this.now);
    this.onStep?.(host, stimulus, outcome);
    const { facts, effects } = outcome;
    for (const fact of facts) host.facts.push({ at: this.now, fact });
    for (const effect of effects) this.#perform(host, effect);
  }

  #perform(host: Host, effect: zincati.ZincatiEffect): void {
    const { boot, running, starts } = host;
    const reply = (delay: Micros, stimulus: zincati.ZincatiStimulus) =>
      this.later(delay, () => {
        if (host.boot === boot && host.starts === starts) this.tell(host, stimulus);
      });
    switch (effect.kind) {
      case "arm-timer":
        reply(effect.delay, { kind: "timer", timer: effect.timer });
        return;
      case "graph-request":
        this.later(LATENCY, () => {
          const { effects } = stepInPlace(fcosGraph.graphServer, this.#graphs, effect, this.now);
          const lost = { kind: "graph-reply", id: effect.id, reply: NO_REPLY } as const;
          reply(LATENCY, (this.isOnline && effects[0]) || lost);
        });
        return;
      case "fleet-lock-request":
        this.later(LATENCY, () => {
          const request = { kind: "request", id: effect.id, request: effect.request } as const;
          const answer = this.isOnline ? this.#askLock(request) : null;
          reply(LATENCY, { kind: "fleet-lock-answer", id: effect.id, answer });
        });
        return;
      case "download": {
        const { id, offsetBytes, sizeBytes } = effect;
        const half = Math.floor((offsetBytes + sizeBytes) / 2);
        const verdict = this.broken.has(effect.url) ? "bad-signature" : "good";
        reply(30 * SECOND, { kind: "download-progress", id, receivedBytes: half });
        reply(60 * SECOND, { kind: "download-done", id, verdict });
        return;
      }
      case "finalize":
        if (running === null) throw new Error(`${host.name} is off`);
        zincati.finalizeDeployment(host.disk, running, effect.version);
        this.later(5 * SECOND, () => {
          if (host.boot === boot) this.reset(host);
        });
        this.tell(host, { kind: "finalized", id: effect.id, ok: true });
        return;
      default:
        effect satisfies never;
    }
  }

  /** Steps the FleetLock server until it answers. Its store replies at once. */
  #askLock(stimulus: fleetlock.FleetLockStimulus): fleetlock.FleetLockAnswer {
    const { id } = stimulus;
    const server = fleetlock.fleetLockServer;
    const [effect] = stepInPlace(server, this.#locks, stimulus, this.now).effects;
    if (effect === undefined) throw new Error("the FleetLock server does not answer");
    if (effect.kind === "answer") return effect.answer;
    if (effect.kind === "load") {
      this.lock ||= effect.initial;
      return this.#askLock({ kind: "loaded", id, value: this.lock, version: 1 });
    }
    this.lock = effect.value;
    return this.#askLock({ kind: "written", id, swapped: true });
  }
}

const NO_REPLY = { ok: false, status: null } as const;
