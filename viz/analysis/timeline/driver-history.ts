import { UTC_TABLE } from "../../../core/models/update/index.js";
import { WaveSchedule } from "../../../core/rules/policy/index.js";
import { waitedText } from "../../../core/rules/waits/index.js";
import {
  type Fields,
  fieldsOf,
  formatDuration,
  listNames,
  listOf,
  lookUp,
  numberOf,
  textOf,
  textsOf,
} from "../../../core/view/index.js";
import type { LoggedFact } from "./facts.js";
import { foldOf, type Severity, States } from "./states.js";
import type { Timeline } from "./timeline.js";

type Phase = readonly [text: string, Severity];

const STEPS: Readonly<Record<string, Phase>> = {
  install: ["installs", "warn"],
  reboot: ["reboots", "warn"],
  "go-back": ["to old slot", "warn"],
};

const PHASES: Readonly<Record<string, Phase>> = {
  "rollout.installed": ["installed", "warn"],
  "rollout.hook": ["runs a hook", "warn"],
  "rollout.booted": ["booted", "warn"],
  "rollout.updated": ["done", "good"],
  "rollout.failed": ["failed", "bad"],
  "rollout.returned": ["went back", "good"],
};

const OUTCOMES: Readonly<Record<string, Severity>> = {
  done: "good",
  halted: "bad",
  refused: "bad",
};

const STEERED: Readonly<Record<string, string>> = { pause: "paused", abort: "aborted" };

/** The rollouts of `orrery rollout` over time, simulated or real. */
class DriverHistory {
  readonly status = new States();
  /** By host, in a word or two. */
  readonly phases = new States();
  readonly waves = new States();
  /** What each host waits for, or why it has failed. */
  readonly reasons = new States();
  /** The waves, the soak time and the gates. */
  readonly policy = new States();
  readonly #timeline: Timeline;
  /** The driver's configuration in a recording, or the action of a scenario. */
  #config: Fields = {};
  #title = "";
  #version = "";
  #hosts: readonly string[] = [];
  #schedule: WaveSchedule | null = null;
  readonly #failed = new Set<string>();

  constructor(timeline: Timeline) {
    this.#timeline = timeline;
  }

  add(fact: LoggedFact): void {
    const { data } = fact;
    const kind: string = fact.kind;
    if (kind === "rollout.started") this.#start(fact);
    else if (kind === "rollout.ended") this.#end(fact);
    else if (kind === "rollout.steered")
      this.#setStatus(fact, lookUp(STEERED, textOf(data, "action")) ?? "runs", "warn");
    else if (kind.startsWith("rollout.")) this.#ofHost(fact, textOf(data, "host"));
    else if (data.machine === "rollout") this.#config = fieldsOf(data.config);
    else if (data.do === "rollout") this.#config = data;
  }

  #setStatus(fact: LoggedFact, word: string, severity: Severity): void {
    this.status.set("rollout", fact, `${this.#title} ${word}`, severity);
  }

  #start(fact: LoggedFact): void {
    const version = textOf(fact.data, "version");
    const title =
      fact.data.back === true
        ? `back from ${version}`
        : `of ${version || (fact.data.patches === true ? "a patch" : "a reboot")}`;
    // A driver that takes over goes on with the same rollout.
    if (title !== this.#title) {
      for (const states of [this.phases, this.waves, this.reasons])
        for (const host of this.#hosts) states.set(host, fact, "");
      this.#schedule = null;
      this.#failed.clear();
    }
    const observed = textsOf(this.#config, "observed");
    this.#hosts = textsOf(fact.data, "hosts").filter((host) => !observed.includes(host));
    this.#title = title;
    this.#version = fact.data.back === true ? "" : version;
    this.#setStatus(fact, "runs", "warn");
    for (const host of this.#hosts)
      if (!this.phases.of(host)) this.phases.set(host, fact, "not begun");
    for (const [name, text] of Object.entries(policyInWords(fieldsOf(this.#config.policy))))
      this.policy.set(name, fact, text);
  }

  #end(fact: LoggedFact): void {
    const [outcome = "", host = "", detail = ""] = ["outcome", "host", "detail"].map((field) =>
      textOf(fact.data, field),
    );
    const severity = lookUp(OUTCOMES, outcome) ?? "warn";
    this.#setStatus(fact, outcome, severity);
    for (const name of [NEXT, ...this.#hosts])
      if (!this.#failed.has(name)) this.reasons.set(name, fact, "");
    if (host !== "" && severity === "bad" && !this.#failed.has(host))
      this.reasons.set(host, fact, `stopped the rollout: ${detail}`, "bad");
  }

  #ofHost(fact: LoggedFact, host: string): void {
    const { kind, data } = fact;
    const text = (field: string): string => textOf(data, field);
    if (kind === "rollout.waiting") {
      const delay = numberOf(data, "delay");
      const detail =
        delay > 0 ? ` (${formatDuration(delay)})` : text("detail") && `: ${text("detail")}`;
      if (!this.#failed.has(host))
        this.reasons.set(host || NEXT, fact, waitedText(text("reason")) + detail, "warn");
      return;
    }
    const phase = lookUp(PHASES, kind) ?? lookUp(STEPS, text("step"));
    if (phase === null || text("when") === "after") return;
    if (text("step") === "install") this.#begin(fact, host);
    if (kind === "rollout.updated") this.#failed.delete(host);
    if (kind === "rollout.failed") {
      this.#failed.add(host);
      this.reasons.set(host, fact, `failed: ${text("detail")}`, "bad");
    }
    const hasFailed = this.#failed.has(host);
    if (!hasFailed) this.reasons.set(host, fact, "");
    this.phases.set(host, fact, phase[0], hasFailed ? "bad" : phase[1]);
  }

  /** A log names no waves, so the driver's own schedule gives each host its seat again. */
  #begin(fact: LoggedFact, host: string): void {
    this.#failed.delete(host);
    this.reasons.set(NEXT, fact, "");
    const pace = paceOf(fieldsOf(this.#config.policy));
    if (this.waves.of(host) || (pace.waves.length === 0 && pace.soak === undefined)) return;
    const hosts = this.#schedule === null ? this.#timeline.at(fact.index).hosts : [];
    const earlier = hosts.flatMap(({ name, version }) =>
      version === this.#version && this.#hosts.includes(name) ? name : [],
    );
    this.#schedule ??= new WaveSchedule(pace, this.#hosts, { start: 0, epoch: 0 });
    for (const name of [...earlier, host]) {
      const seat = this.#schedule.begin(name);
      this.waves.set(name, fact, seat === null ? "" : String(seat.ordinal + 1));
      if (name !== host) this.phases.set(name, fact, "had it before", "good");
    }
  }
}

const NEXT = "the next host";

/** The part of a logged policy that decides about seats. */
function paceOf(policy: Fields): ConstructorParameters<typeof WaveSchedule>[0] {
  const waves = listOf(policy, "waves")
    .map(fieldsOf)
    .map((wave) => ({
      at: numberOf(wave, "at"),
      share: numberOf(wave, "share"),
      ...(wave.machines !== undefined && { machines: textsOf(wave, "machines") }),
    }));
  const soak = policy.soak !== undefined && { soak: numberOf(policy, "soak") };
  return {
    waves,
    ...soak,
    throttle: null,
    maxPerPeriod: null,
    period: 0,
    window: null,
    zone: UTC_TABLE,
  };
}

function policyInWords(policy: Fields): Record<"waves:" | "gates:", string> {
  const { waves, soak } = paceOf(policy);
  const steps = waves.map(
    ({ at, share, machines }) =>
      `${share / 10_000} %${machines ? ` of ${listNames(machines)}` : ""} ${at === 0 ? "at once" : `after ${formatDuration(at)}`}`,
  );
  const order = steps.join(", ") || (soak === undefined ? "" : "one host, then the others");
  const gates = listOf(policy, "gates")
    .map(fieldsOf)
    .map((gate) => {
      const kind = textOf(gate, "kind");
      return `the ${kind} ${textOf(gate, kind)}`;
    });
  return {
    "waves:": soak ? `${order}; each soaks for ${formatDuration(soak)}` : order,
    "gates:": gates.join(", "),
  };
}

const KINDS = [
  ...Object.keys(PHASES),
  ...["started", "ended", "steered", "step", "waiting"].map((word) => `rollout.${word}`),
  "world.created",
  "operator.action",
];

export const driverHistoryOf = foldOf(KINDS, (timeline) => new DriverHistory(timeline));
