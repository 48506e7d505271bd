import type { ForecastAnswer, ForecastQuestion } from "../../../core/dashboard/index.js";
import { type Micros, stepInPlace } from "../../../core/kernel/index.js";
import type { OmahaResponse, ServiceProfile } from "../../../core/models/update/index.js";
import {
  type Answer,
  type Change,
  type ChangeResult,
  firstChanges,
  type Rollout,
  type ServerState,
  type ServerStimulus,
  TICK,
  updateServer,
} from "../../../core/operate/update-server/index.js";
import type { ServiceForecaster } from "../../../sim/plan/index.js";
import { Hosts } from "./hosts.js";
import type { Stage } from "./stage.js";

/** A Friday at noon, so that office hours meet a weekend. */
const EPOCH: Micros = Date.UTC(2026, 0, 9, 12) * 1_000;

const CONTACT = { arch: "amd64", alias: "", address: "" } as const;

/** The service's machine and the hosts in this process, on a virtual clock. */
export class VirtualStage implements Stage {
  readonly state: ServerState;
  readonly hosts: Hosts;
  now: Micros = 0;
  readonly #forecaster: ServiceForecaster;

  constructor(
    forecaster: ServiceForecaster,
    hosts: number,
    seed: number,
    profile: ServiceProfile = "fixed",
  ) {
    this.#forecaster = forecaster;
    this.state = updateServer.create({ profile, epoch: EPOCH });
    for (const change of firstChanges()) this.step({ kind: "change", change, author: "" });
    this.hosts = new Hosts(hosts, seed, (request, replied) => {
      const response = this.step({ kind: "omaha", request, contact: CONTACT }) as OmahaResponse;
      replied({ ok: true, response }, this.now);
    });
  }

  async change(change: Change): Promise<void> {
    const result = this.step({ kind: "change", change, author: "admin" }) as ChangeResult;
    if (!result.ok) throw new Error(result.message);
  }

  async forecast(question: ForecastQuestion): Promise<ForecastAnswer> {
    const answer = await this.#forecaster.forecast(this.state, this.now, question);
    if ("ok" in answer) throw new Error(answer.message);
    return answer;
  }

  /** Waits for whole ticks. */
  async wait(span: Micros): Promise<void> {
    for (let ticks = span / TICK; ticks > 0; ticks--) {
      const end = this.now + TICK;
      while (this.hosts.time <= end) {
        this.now = this.hosts.time;
        this.hosts.next();
      }
      this.now = end;
      this.step({ kind: "tick" });
    }
  }

  async rollout(): Promise<Rollout> {
    return this.state.rollouts.get(this.state.rolloutCount) as Rollout;
  }

  step(stimulus: ServerStimulus): Answer | undefined {
    return stepInPlace(updateServer, this.state, stimulus, this.now).effects[0]?.answer;
  }
}
