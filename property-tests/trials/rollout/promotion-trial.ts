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
  type OmahaEvent,
  type ServiceEffect,
  type ServiceFact,
  type ServiceStimulus,
  updateService,
} from "../../../core/update/index.js";
import { trialService } from "./trial-service.js";

const VERSIONS = ["1.0.0", "2.0.0", "3.0.0", "4.0.0"] as const;
const STEPS = 12;

/** How long beta has to roll out a release before stable gets it. */
const AFTER: Micros = HOUR;

const CHANNELS = [
  { id: "beta", packageId: VERSIONS[0] },
  { id: "stable", packageId: VERSIONS[0], follows: { channelId: "beta", after: AFTER } },
];

/**
 * Publishes releases in a channel that another one follows, as plans do, while their rollout fails, pauses and resumes.
 * Returns the first promotion that is early, late or wrong; null if there is none.
 */
export function tryPromotion(seed: number): string | null {
  return differenceIn(() => new Trial(createGenerator(seed, "promotion")).run());
}

class Trial {
  readonly #g: Generator;
  readonly #state = trialService(VERSIONS, CHANNELS, { failures: 1 });
  readonly #timers = new Map<string, Micros>();
  #now: Micros = 0;
  #calls = 0;
  /** The release of beta. */
  #beta: string = VERSIONS[0];
  /** The release that stable has, and the one that it should have. */
  #stable: string = VERSIONS[0];
  #expected: string = VERSIONS[0];
  /** Since when beta rolls out its release without a stop. */
  #since: Micros = 0;
  #isEnabled = true;
  #isHalted = false;

  constructor(g: Generator) {
    this.#g = g;
  }

  run(): void {
    for (let i = 0; i < STEPS; i++) {
      this.#act();
      this.#wait(nextBetween(this.#g, 1, 90) * MINUTE);
      const isRolling = this.#isEnabled && !this.#isHalted;
      const isDue = isRolling && this.#now >= this.#since + AFTER;
      if (isDue && this.#beta > this.#expected) this.#expected = this.#beta;
      if (this.#stable === this.#expected) continue;
      throw new Difference(
        `a channel that follows another has ${this.#stable}, not ${this.#expected}`,
      );
    }
  }

  #act(): void {
    const action = pick(this.#g, ["publish", "publish", "fail", "pause", "resume"] as const);
    if (action === "publish") this.#publish();
    else if (action === "fail") this.#fail();
    else {
      const enabled = action === "resume";
      this.#tell({ kind: "set-updates", appId: "os", groupId: "beta", enabled });
      this.#isEnabled = enabled;
      if (!enabled) return;
      this.#isHalted = false;
      this.#since = this.#now;
    }
  }

  #publish(): void {
    const others = VERSIONS.filter((version) => version !== this.#beta);
    this.#beta = pick(this.#g, others);
    this.#isHalted = false;
    this.#since = this.#now;
    this.#tell({ kind: "set-channel", appId: "os", channelId: "beta", packageId: this.#beta });
  }

  /** A new host of beta gets the release and can't install it. */
  #fail(): void {
    if (!this.#isEnabled) return;
    const host = { appId: "os", version: "0.1.0", track: "beta", bootId: "1" };
    const machineId = `host-${this.#calls}`;
    const send = (events: readonly OmahaEvent[], updateCheck: boolean): void => {
      const request = { ...host, machineId, events, ping: updateCheck, updateCheck };
      this.#tell({ kind: "omaha-request", id: ++this.#calls, request });
    };
    send([], true);
    send([{ type: 3, result: 0, errorCode: 12 }], false);
    this.#isHalted = true;
  }

  #wait(time: Micros): void {
    const end = this.#now + time;
    for (const [timer, at] of this.#timers) {
      if (at > end) continue;
      this.#timers.delete(timer);
      this.#now = Math.max(this.#now, at);
      this.#tell({ kind: "timer", timer });
    }
    this.#now = end;
  }

  #tell(stimulus: ServiceStimulus): void {
    const facts: ServiceFact[] = [];
    const effects: ServiceEffect[] = [];
    updateService.step(this.#state, stimulus, this.#now, { facts, effects });
    for (const fact of facts) {
      if (fact.kind === "service.channel" && fact.channel === "stable") this.#stable = fact.version;
    }
    for (const effect of effects) {
      if (effect.kind === "arm-timer") this.#timers.set(effect.timer, this.#now + effect.delay);
    }
  }
}
