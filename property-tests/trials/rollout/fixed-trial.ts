import {
  chance,
  createGenerator,
  type Generator,
  HOUR,
  MINUTE,
  type Micros,
  nextBelow,
  pick,
} from "../../../core/kernel/index.js";
import {
  type OmahaEvent,
  type ServiceEffect,
  type ServiceFact,
  updateService,
} from "../../../core/update/index.js";
import { trialPackage } from "./trial-package.js";

const VERSIONS: readonly string[] = ["1.0.0", "2.0.0", "3.0.0", "4.0.0"];
const TARGET = VERSIONS.length - 1;
const STEPS = 150;
const HALF = 500_000;

interface Host {
  readonly name: string;
  version: number;
  boot: number;
  /** What the next check reports as the version before the last update. */
  previous: string;
  /** How far the update has come; null without one. */
  phase: "granted" | "downloading" | "downloaded" | "installed" | "rebooted" | null;
  offered: number;
  grantedAt: Micros;
  /** When the service last got a request of it. */
  heardAt: Micros;
  /** Versions from which it has returned. */
  readonly bad: Set<number>;
}

/**
 * Lets hosts update with a service of the profile `fixed`, which the simulator does not use. Some of them fail, and
 * return to their old version. Returns the first promise of the profile that is broken; null if there is none.
 */
export function tryFixedService(seed: number): string | null {
  const trial = new Trial(
    createGenerator(seed, "fixed update service"),
    seed % 2 === 0,
    seed % 4 === 1,
  );
  for (let i = 0; i < STEPS; i++) {
    const broken = trial.step();
    if (broken !== null) return broken;
  }
  return null;
}

class Trial {
  readonly #g: Generator;
  readonly #floors: readonly number[];
  readonly #max: number;
  readonly #period: Micros;
  readonly #isSafe: boolean;
  /** Whether replies and reports of hosts get lost. Then the service can't know which result was the first. */
  readonly #isLossy: boolean;
  /** Whether updates take longer than the timeout. They still count as in progress. */
  readonly #hasShortTimeout: boolean;
  /** Whether a host that is silent for the timeout of its update halts the rollout. */
  readonly #haltsOnSilence: boolean;
  readonly #hosts: readonly Host[];
  readonly #state: ReturnType<typeof updateService.create>;
  #now: Micros = HOUR;
  #nextId = 1;
  #isEnabled = true;
  #isHalted = false;
  /** Updates to the target whose result the service knows. */
  #results = 0;
  #facts: readonly ServiceFact[] = [];

  /** @param remembersFailures - changes nothing here, because the only errors are those of downloads */
  constructor(g: Generator, remembersFailures: boolean, haltsOnSilence: boolean) {
    this.#g = g;
    this.#haltsOnSilence = haltsOnSilence;
    this.#floors = [1, 2].filter(() => chance(g, HALF / 2));
    this.#max = haltsOnSilence ? 4 : 1 + nextBelow(g, 3);
    this.#period = pick(g, [MINUTE, HOUR]);
    this.#isSafe = chance(g, HALF);
    this.#isLossy = chance(g, HALF);
    this.#hasShortTimeout = chance(g, HALF / 2) || haltsOnSilence;
    this.#hosts = ["a", "b", "c", "d", "e"].map((name) => ({
      name,
      version: nextBelow(g, 2),
      boot: 1,
      previous: "0.0.0.0",
      phase: null,
      offered: 0,
      grantedAt: Number.NEGATIVE_INFINITY,
      heardAt: 0,
      bad: new Set(),
    }));
    this.#state = updateService.create({
      profile: "fixed",
      grantLatency: 0,
      epoch: 0,
      zones: [],
      applications: [
        {
          id: "os",
          packages: VERSIONS.map(trialPackage),
          channels: [
            {
              id: "stable",
              packageId: nameOf(TARGET),
              floors: this.#floors.map(nameOf),
            },
          ],
          groups: [
            {
              id: "all",
              track: "stable",
              channelId: "stable",
              policy: {
                updatesEnabled: true,
                safeMode: this.#isSafe,
                officeHours: false,
                timezone: "",
                maxUpdatesPerPeriod: this.#max,
                periodInterval: this.#period,
                updateTimeout: this.#hasShortTimeout ? HOUR : 100 * HOUR,
                remembersFailures,
                ...(haltsOnSilence && { halt: { silent: 1 } }),
              },
            },
          ],
        },
      ],
    });
  }

  /** One host does the next thing. */
  step(): string | null {
    const g = this.#g;
    this.#now += pick(g, [MINUTE, 10 * MINUTE, HOUR]);
    const host = pick(g, this.#hosts);
    const fails = chance(g, HALF / 8);
    switch (host.phase) {
      case null:
      case "rebooted":
        return this.#check(host);
      case "installed":
        host.boot += 1;
        host.phase = "rebooted";
        if (fails) host.bad.add(host.offered);
        else host.version = host.offered;
        return null;
      default:
        break;
    }
    if (fails) {
      host.phase = null;
      if (this.#loses()) return null;
      this.#send(host, [{ type: 3, result: 0, errorCode: 9 }], false);
      return this.#ended(host, false);
    }
    const type = { granted: 13, downloading: 14, downloaded: 3 }[host.phase];
    if (!this.#loses()) this.#send(host, [{ type, result: 1 }], false);
    const next = {
      granted: "downloading",
      downloading: "downloaded",
      downloaded: "installed",
    } as const;
    host.phase = next[host.phase];
    if (host.phase === "installed") host.previous = nameOf(host.version);
    return null;
  }

  #check(host: Host): string | null {
    const { previous } = host;
    host.previous = "";
    host.phase = null;
    const event: OmahaEvent = { type: 3, result: 2, previousVersion: previous };
    const reportsResult = previous.length > 0 && previous !== "0.0.0.0";
    const others = this.#hosts.filter(({ phase }) => phase !== null).length;
    const recent = this.#hosts.filter(
      ({ grantedAt }) => this.#now - grantedAt < this.#period,
    ).length;
    const offered = this.#send(host, [event], true);
    const wrong = reportsResult ? this.#ended(host, host.version === host.offered) : null;
    if (wrong !== null) return wrong;
    const next = Math.min(TARGET, ...this.#floors.filter((floor) => floor > host.version));
    if (offered === null) {
      const mayRefuse =
        !this.#isEnabled ||
        this.#isHalted ||
        host.version === TARGET ||
        host.bad.has(next) ||
        Math.max(others, recent) >= (this.#isSafe ? 1 : this.#max);
      return mayRefuse || this.#isLossy ? null : `${host.name} is refused without a reason`;
    }
    if (!this.#isEnabled) return "an update is offered after the rollout was stopped";
    if (offered !== next || host.version >= offered) {
      return `${nameOf(host.version)} is offered ${nameOf(offered)}, not ${nameOf(next)}`;
    }
    if (host.bad.has(offered)) return `${nameOf(offered)} is offered again after a rollback`;
    if (others >= this.#max) return `${others + 1} hosts update at the same time, not ${this.#max}`;
    const silent = this.#hosts.find((other) => this.#halts(other, offered));
    if (silent !== undefined) return `the rollout goes on, although ${silent.name} is silent`;
    host.grantedAt = this.#now;
    if (this.#loses()) return null;
    host.phase = "granted";
    host.offered = offered;
    return null;
  }

  /** Whether the silence of a host must halt the rollout of a version. */
  #halts({ phase, offered, heardAt }: Host, version: number): boolean {
    const isUpdating = phase !== null && offered === version;
    return this.#haltsOnSilence && isUpdating && this.#now - heardAt > HOUR;
  }

  /** The service learns a result. If the first one is a failure, it stops the rollout. */
  #ended(host: Host, isGood: boolean): string | null {
    const stops = this.#facts.some(
      (fact) => fact.kind === "service.rollout" && fact.rollout === "disabled",
    );
    if (stops) this.#isEnabled = false;
    // Halt rules replace the stop after the first failure.
    if (host.offered !== TARGET || this.#haltsOnSilence) return null;
    this.#results += 1;
    if (this.#isLossy || this.#floors.length > 0 || this.#results > 1 || stops !== isGood)
      return null;
    return isGood
      ? "the rollout stops after a success"
      : "the rollout goes on after its first failure";
  }

  #loses(): boolean {
    return this.#isLossy && chance(this.#g, HALF / 4);
  }

  /** Sends a request and returns the version that is offered; null if there is none. */
  #send(host: Host, events: readonly OmahaEvent[], updateCheck: boolean): number | null {
    const facts: ServiceFact[] = [];
    const effects: ServiceEffect[] = [];
    const request = {
      appId: "os",
      version: nameOf(host.version),
      track: "stable",
      machineId: host.name,
      bootId: String(host.boot),
      events,
      ping: updateCheck,
      updateCheck,
    };
    const id = this.#nextId++;
    updateService.step(this.#state, { kind: "omaha-request", id, request }, this.#now, {
      facts,
      effects,
    });
    host.heardAt = this.#now;
    this.#facts = facts;
    this.#isHalted ||= facts.some((fact) => "rollout" in fact && fact.rollout === "halted");
    for (const effect of effects) {
      if (effect.kind !== "omaha-response" || effect.response.updateCheck?.status !== "ok")
        continue;
      const { version } = effect.response.updateCheck.manifest;
      return VERSIONS.indexOf(version);
    }
    return null;
  }
}

function nameOf(version: number): string {
  return VERSIONS[version] ?? "";
}
