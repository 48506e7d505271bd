import {
  createGenerator,
  type Generator,
  HOUR,
  MINUTE,
  type Micros,
  nextBetween,
  pick,
} from "../../../core/kernel/index.js";
import { Difference, differenceIn } from "../../../core/selfcheck/trials/index.js";
import {
  ERROR_CODE,
  type HaltRules,
  type OmahaEvent,
  type ServiceEffect,
  type ServiceFact,
  updateService,
} from "../../../core/update/index.js";
import { trialService } from "./trial-service.js";

const [OLD, NEW] = ["1.0.0", "2.0.0"];
const HOSTS = ["a", "b", "c", "d", "e", "f"] as const;
const STEPS = 20;

/** update_engine adds this to the code of an error in a resumed download. */
const RESUMED = 1 << 30;

/** How updates end, and whether that speaks for the release, against it, or neither. */
const ENDINGS: readonly (readonly [errorCode: number | null, isGood: boolean | null])[] = [
  [null, true],
  [null, true],
  [null, true],
  [ERROR_CODE.downloadTransfer, false],
  [ERROR_CODE.rolledBack, false],
  [ERROR_CODE.omahaResponseInvalid, null],
  [ERROR_CODE.omahaUpdateIgnoredPerPolicy, null],
  [ERROR_CODE.omahaUpdateDeferredPerPolicy + RESUMED, null],
  [ERROR_CODE.omahaUpdateDeferredForBackoff, null],
];

/**
 * Lets updates end in all ways, some of them on a second attempt, until a halt rule must stop the rollout. Returns a halt
 * that is early or missing; null if there is none.
 */
export function tryHalt(seed: number): string | null {
  return differenceIn(() => new Trial(createGenerator(seed, "halt")).run());
}

class Trial {
  readonly #g: Generator;
  readonly #rules: HaltRules;
  readonly #state: ReturnType<typeof updateService.create>;
  /** Whether the last update of a host that says something about the release was good. */
  readonly #results = new Map<string, boolean>();
  #now: Micros = HOUR;
  #calls = 0;
  #isHalted = false;

  constructor(g: Generator) {
    this.#g = g;
    this.#rules = pick(g, [
      { failures: nextBetween(g, 1, 3) },
      { rate: 500_000 },
      { rate: 750_000 },
    ]);
    this.#state = trialService([OLD, NEW], [{ id: "stable", packageId: NEW }], this.#rules);
  }

  run(): void {
    for (let i = 0; i < STEPS && !this.#isHalted; i++) {
      const host = pick(this.#g, HOSTS);
      if (this.#results.get(host) === true || !this.#send(host, OLD, null)) continue;
      const [errorCode, isGood] = pick(this.#g, ENDINGS);
      if (errorCode === null) this.#send(host, NEW, { type: 3, result: 2, previousVersion: OLD });
      else this.#send(host, OLD, { type: 3, result: 0, errorCode });
      if (isGood !== null) this.#results.set(host, isGood);
      this.#compare();
    }
  }

  #compare(): void {
    const { failures, rate = 0 } = this.#rules;
    const ended = this.#results.size;
    const failed = [...this.#results.values()].filter((isGood) => !isGood).length;
    const halts =
      failures === undefined
        ? failed > 1 && failed / ended >= rate / 1_000_000
        : failed >= failures;
    if (halts === this.#isHalted) return;
    const rule = JSON.stringify(this.#rules);
    throw new Difference(
      `a rollout with ${rule} ${halts ? "goes on" : "halts"} after ${failed} of ${ended} updates have failed`,
    );
  }

  /** Sends an event, or without one a check for updates. Returns whether an update is offered. */
  #send(host: string, version: string, event: OmahaEvent | null): boolean {
    const facts: ServiceFact[] = [];
    const effects: ServiceEffect[] = [];
    const id = ++this.#calls;
    const request = {
      appId: "os",
      version,
      track: "stable",
      machineId: host,
      bootId: String(id),
      events: event === null ? [] : [event],
      ping: event === null,
      updateCheck: event === null,
    };
    this.#now += MINUTE;
    updateService.step(this.#state, { kind: "omaha-request", id, request }, this.#now, {
      facts,
      effects,
    });
    this.#isHalted ||= facts.some((fact) => "rollout" in fact && fact.rollout === "halted");
    return effects.some(
      (effect) => effect.kind === "omaha-response" && effect.response.updateCheck?.status === "ok",
    );
  }
}
