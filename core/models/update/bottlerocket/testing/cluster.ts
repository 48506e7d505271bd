import { MINUTE, type Micros, SECOND, stepInPlace } from "../../../../kernel/index.js";
import {
  applySlotFlags,
  bootOutcome,
  copySlots,
  installedSlots,
  nextBoot,
  type SlotName,
  type Slots,
} from "../../index.js";
import { beginSlotWrite, finishSlotWrite } from "../../slots.js";
import {
  addUpdate,
  BOTTLEROCKET_SLOTS,
  bottlerocketUpdater,
  type HostSettings,
  type Manifest,
  type OperatorConfig,
  type OperatorFact,
  type OperatorState,
  type OperatorStimulus,
  type UpdaterConfig,
  type UpdaterEffect,
  type UpdaterFact,
  type UpdaterState,
  type UpdaterStimulus,
  updateOperator,
} from "../index.js";

const IMAGE = { variant: "aws-k8s-1.31", arch: "x86_64" };

export const SETTINGS: Omit<HostSettings, "version"> = {
  ...IMAGE,
  seed: 1000,
  versionLock: "latest",
  ignoreWaves: false,
};

/** A manifest with these versions, and a migration from each to the next. */
export function manifestOf(...versions: string[]): Manifest {
  const images = { boot: "b", root: "r", hash: "h" };
  const updates = versions.reduce<Manifest>(
    (manifest, version) => addUpdate(manifest, { ...IMAGE, version, maxVersion: null, images }),
    { updates: [], migrations: [] },
  );
  const migrations = versions.slice(1).map((to, i) => ({ from: versions[i] ?? "", to, run: [] }));
  return { ...updates, migrations };
}

/** What a machine received. */
export type Log<Stimulus> = { readonly stimulus: Stimulus; readonly now: Micros }[];

export interface Host {
  readonly name: string;
  readonly disk: Slots;
  readonly state: UpdaterState;
  running: SlotName | null;
  /** Counts power cycles; what was under way in an earlier one is lost. */
  boot: number;
  readonly versionsBooted: string[];
  readonly facts: UpdaterFact[];
  readonly log: Log<UpdaterStimulus>;
  /** Effects that were carried out so far. */
  effects: number;
}

interface Due {
  readonly at: Micros;
  readonly order: number;
  readonly run: () => void;
}

/** A small world: a repository, hosts, and an operator if there is a configuration for one. */
export class Cluster {
  now: Micros = 0;
  manifest: Manifest | null = manifestOf("1.0.0", "1.1.0");
  readonly hosts: Host[] = [];
  readonly operator: OperatorState | null;
  readonly operatorFacts: OperatorFact[] = [];
  readonly operatorLog: Log<OperatorStimulus> = [];
  /** Versions whose kernel panics. */
  readonly broken = new Set<string>();
  /** Hosts whose work cannot be moved. */
  readonly stuck = new Set<string>();
  readonly cordoned = new Set<string>();
  /** Called before each effect of a host; the effect is lost if it cuts the power. */
  beforeEffect: (host: Host, effect: UpdaterEffect) => void = () => undefined;
  #queue: Due[] = [];
  #order = 0;
  readonly #timers = new Map<string, Due>();

  constructor(operator: Partial<OperatorConfig> | null = null) {
    const defaults = { maxConcurrent: 1 };
    this.operator = operator === null ? null : updateOperator.create({ ...defaults, ...operator });
  }

  addHost(name: string, more: Partial<UpdaterConfig> = {}): Host {
    const config: UpdaterConfig = {
      settings: SETTINGS,
      epoch: 0,
      checkInterval: 2 * MINUTE,
      automatic: this.operator === null,
      imageBytes: 400_000_000,
      slots: BOTTLEROCKET_SLOTS,
      ...more,
    };
    const host: Host = {
      name,
      disk: installedSlots("1.0.0"),
      state: bottlerocketUpdater.create(config),
      running: null,
      boot: 0,
      versionsBooted: [],
      facts: [],
      log: [],
      effects: 0,
    };
    this.hosts.push(host);
    this.powerOn(host);
    return host;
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

  powerOff(host: Host): void {
    host.boot += 1;
    host.running = null;
  }

  powerOn(host: Host): void {
    const choice = nextBoot(host.disk);
    if (choice !== null) applySlotFlags(host.disk, choice.changes);
    const outcome = bootOutcome(host.disk, choice);
    if (outcome.boot !== "up") throw new Error(`${host.name} doesn't boot: ${outcome.boot}`);
    const { slot: running, version } = outcome;
    host.versionsBooted.push(version);
    this.#later(30 * SECOND, host, () => {
      if (this.broken.has(version)) {
        this.reboot(host);
        return;
      }
      host.running = running;
      const bootId = `${host.name}-${host.boot}`;
      this.tell(host, { kind: "start", running, slots: copySlots(host.disk), bootId });
    });
  }

  reboot(host: Host): void {
    this.powerOff(host);
    this.powerOn(host);
  }

  tell(host: Host, stimulus: UpdaterStimulus): void {
    if (host.running === null) return;
    const { boot } = host;
    host.log.push({ stimulus, now: this.now });
    const outcome = stepInPlace(bottlerocketUpdater, host.state, stimulus, this.now);
    host.facts.push(...outcome.facts);
    for (const effect of outcome.effects) {
      this.beforeEffect(host, effect);
      if (host.boot !== boot) return;
      host.effects += 1;
      this.#perform(host, effect, stimulus.kind === "start");
    }
  }

  tellOperator(stimulus: OperatorStimulus): void {
    if (this.operator === null) return;
    this.operatorLog.push({ stimulus, now: this.now });
    const { facts, effects } = stepInPlace(updateOperator, this.operator, stimulus, this.now);
    this.operatorFacts.push(...facts);
    for (const effect of effects) {
      if (effect.kind === "arm-timer") {
        const { timer } = effect;
        const due = this.#push(effect.delay, () => this.tellOperator({ kind: "timer", timer }));
        this.#rearm(`operator/${timer}`, due);
        continue;
      }
      const host = this.hosts.find(({ name }) => name === effect.node);
      if (host === undefined) throw new Error(`no host ${effect.node}`);
      if (effect.kind === "command") {
        const { id, command } = effect;
        this.#push(SECOND, () => this.tell(host, { kind: "command", id, command }));
        continue;
      }
      const { id, node } = effect;
      if (effect.kind === "drain") this.cordoned.add(node);
      else this.cordoned.delete(node);
      if (effect.kind === "drain" && this.stuck.has(node)) continue;
      this.#push(10 * SECOND, () => this.tellOperator({ kind: "result", node, id, error: null }));
    }
  }

  #perform(host: Host, effect: UpdaterEffect, started: boolean): void {
    const { running } = host;
    if (running === null) throw new Error("a host without power has effects");
    const later = (delay: Micros, stimulus: UpdaterStimulus) =>
      this.#later(delay, host, () => this.tell(host, stimulus));
    switch (effect.kind) {
      case "arm-timer": {
        const { timer } = effect;
        this.#rearm(`${host.name}/${timer}`, later(effect.delay, { kind: "timer", timer }));
        return;
      }
      case "cancel-timer":
        this.#rearm(`${host.name}/${effect.timer}`, null);
        return;
      case "manifest-request":
        later(SECOND, { kind: "manifest", id: effect.id, manifest: this.manifest });
        return;
      case "download":
        later(10 * SECOND, { kind: "download-progress", id: effect.id, receivedBytes: 1_000 });
        later(60 * SECOND, { kind: "download-done", id: effect.id, verdict: "good" });
        return;
      case "slot-write":
        if (effect.step === "begin") {
          beginSlotWrite(host.disk, running, effect.slot, effect.version);
          return;
        }
        this.#later(10 * SECOND, host, () => {
          finishSlotWrite(host.disk, running, effect.slot);
          this.tell(host, { kind: "slot-written", id: effect.id, verdict: "good" });
        });
        return;
      case "slot-flags":
        applySlotFlags(host.disk, effect.changes);
        return;
      case "status-signal": {
        const { status, version } = effect;
        const report = { node: host.name, running: host.disk[running].version ?? "", started };
        this.tellOperator({ kind: "report", ...report, status, version });
        // Without an operator, the reboot is permitted after a minute.
        if (this.operator === null && status === "UPDATED_NEED_REBOOT") {
          later(MINUTE, { kind: "command", id: 1, command: "reboot" });
        }
        return;
      }
      case "command-result":
        this.tellOperator({ kind: "result", node: host.name, id: effect.id, error: effect.error });
        return;
      case "reboot":
        this.#later(5 * SECOND, host, () => this.reboot(host));
        return;
      default:
        effect satisfies never;
    }
  }

  #rearm(key: string, due: Due | null): void {
    const earlier = this.#timers.get(key);
    this.#queue = this.#queue.filter((other) => other !== earlier);
    if (due === null) this.#timers.delete(key);
    else this.#timers.set(key, due);
  }

  #later(delay: Micros, host: Host, run: () => void): Due {
    const { boot } = host;
    return this.#push(delay, () => {
      if (host.boot === boot) run();
    });
  }

  #push(delay: Micros, run: () => void): Due {
    const due = { at: this.now + delay, order: this.#order++, run };
    this.#queue.push(due);
    return due;
  }
}
