import { bootIdOf } from "../../core/host/index.js";
import {
  createGenerator,
  DAY,
  formatDiagnostic,
  type LogRecord,
  MINUTE,
  type Micros,
  type NodeIndex,
  pick,
  SECOND,
} from "../../core/kernel/index.js";
import {
  type DriverPolicy,
  gatesOf,
  type HostLook,
  type Note,
  preview,
  type RolloutConfig,
  type RolloutEnded,
  type RolloutFact,
} from "../../core/operate/rollout/index.js";
import {
  type Defect,
  drawFrom,
  type HostStart,
  NO_FAULTS,
  parseScenario,
  type Scenario,
  type Span,
} from "../scenario/index.js";
import { Simulation } from "../simulation/index.js";
import { type Durations, type ModelTimes, modelTimes } from "./durations.js";
import { releaseName, scenarioFrom } from "./scenario-from.js";

/** What goes wrong in a rehearsal. */
export type CaseName =
  | "good"
  | "no-boot"
  | "no-etcd"
  | "damaged-image"
  | "power-cut"
  | "fails-late"
  | "another-host-fails";

/** Whether everything takes the least time, the most, or a random one. On real hosts, slowness comes together. */
export type Pace = "fastest" | "slowest" | "random";

/** One run of a rehearsal. */
export interface RehearsalRun {
  readonly name: CaseName;
  readonly seed: number;
  readonly pace: Pace;
  /** For `another-host-fails`: the time in which it fails, and how long the run goes on after that. */
  readonly failure?: { readonly within: Micros; readonly watched: Micros };
}

/** What a run showed. Hosts have their real names. */
export interface RunResult {
  readonly pace: Pace;
  /** Null if the run was ended before the rollout. */
  readonly ended: RolloutEnded | null;
  /** Whether it ended because the time for rehearsing was over. */
  readonly isCutShort: boolean;
  readonly took: Micros;
  /** The same without long waits for a wave or a window. */
  readonly busy: Micros;
  /** Hosts on which an installation or a reboot began, in this order. */
  readonly begun: readonly string[];
  readonly updated: number;
  /** When each of them was done. */
  readonly doneAt: readonly Micros[];
  /** Their mean time from the first step until then; null if there are none. */
  readonly hostTook: Micros | null;
  /** What became of the hosts that were begun and not updated. */
  readonly fate: "old-slot" | "new-slot" | "down" | null;
  readonly hasKeptQuorum: boolean;
  readonly violations: readonly string[];
}

/** Stands for whatever the gates of a rollout wait for. */
const WORKLOAD = "workload.service";

const WORKLOAD_CONFIG = `#cloud-config
coreos:
  units:
    - { name: ${WORKLOAD}, command: start, content: "[Service]\\nType=notify\\nTimeoutStartSec=0\\nExecStart=/bin/workload" }
`;

/** Stands for the packages of a patch, and for those that wait for the reboot of a host without slots. */
const PATCHED = "patched";

/** In the case `fails-late`, the workload ends so long after its start. */
export const LATE: Micros = 5 * MINUTE;

/** Simulated time between two looks at the real clock. */
const SLICE: Micros = 5 * SECOND;

/** The model of real hosts, on which a rollout is tried. */
export class RehearsalModel {
  readonly #base: Scenario;
  readonly #looks: readonly HostLook[];
  readonly #config: RolloutConfig;
  readonly #times: ModelTimes;
  /** The hosts that need no patch. The model has no packages that would show that, so it only looks at them. */
  readonly #patched: ReadonlySet<string>;

  /** @throws RangeError if the hosts cannot be modelled */
  constructor(looks: readonly HostLook[], config: RolloutConfig, durations: Durations) {
    const readings = looks.map(({ reading }) => reading);
    const text = scenarioFrom(readings, { durations, withoutAgents: true });
    const parsed = parseScenario(text, { file: "the model of the hosts" });
    if (!parsed.ok)
      throw new RangeError(parsed.diagnostics.slice(0, 1).map(formatDiagnostic).join());
    this.#base = parsed.value;
    this.#looks = looks;
    this.#config = config;
    this.#times = modelTimes(durations);
    const { hosts = [] } = config.patch === undefined ? {} : preview(looks, config);
    this.#patched = new Set(
      hosts.flatMap(({ host, standing }) => (standing === "done" ? host : [])),
    );
  }

  /** The longest time that the update of one host takes if nothing fails. */
  get hostTime(): Micros {
    const { install, boot, health, command } = this.#times;
    return install.high + boot.high + health.high + 20 * command.high + 10 * SECOND;
  }

  run(trial: RehearsalRun, isOver: () => boolean): RunResult {
    const scenario = this.scenarioFor(trial);
    const facts: (RolloutFact & { readonly at: Micros })[] = [];
    const doneAt: Micros[] = [];
    const beganAt = new Map<string, Micros>();
    let hostsTook = 0;
    let hasKeptQuorum = true;
    let simulation: Simulation | null = null;
    const record = ({ kind, data, at }: LogRecord): void => {
      if (kind === "cluster.quorum") hasKeptQuorum = false;
      if (!kind.startsWith("rollout.") || simulation === null) return;
      const fact = { ...(data as object), kind, at } as (typeof facts)[number];
      if (trial.name === "power-cut" && isInstall(fact) && !facts.some(isInstall)) {
        this.#cutPower(simulation, simulation.nodeNamed(fact.host), trial.pace);
      }
      facts.push(fact);
      const now = at + simulation.operator.drivers.skipped;
      if (fact.kind === "rollout.step" && !beganAt.has(fact.host)) beganAt.set(fact.host, now);
      if (fact.kind === "rollout.updated") {
        doneAt.push(now);
        hostsTook += now - (beganAt.get(fact.host) ?? 0);
      }
      if (kind === "rollout.ended") simulation.stop();
    };
    const observer = { record, skipsHosts: true };
    simulation = new Simulation({ scenario, seed: trial.seed, plan: NO_FAULTS, observer });
    const until =
      trial.failure === undefined ? Infinity : failOne(simulation, trial.seed, trial.failure);
    let isCutShort = false;
    while (!isCutShort && simulation.at < until && simulation.advance(simulation.at + SLICE)) {
      isCutShort = isOver();
    }
    return {
      ...this.#resultOf(simulation, facts),
      pace: trial.pace,
      doneAt,
      hostTook: doneAt.length === 0 ? null : Math.round(hostsTook / doneAt.length),
      isCutShort,
      hasKeptQuorum,
    };
  }

  #resultOf(simulation: Simulation, facts: readonly RolloutFact[]) {
    const realName = (host: string) =>
      this.#looks[simulation.nodeNamed(host)]?.reading.name ?? host;
    const isBegin = (fact: RolloutFact) =>
      fact.kind === "rollout.step" && (fact.step === "install" || fact.step === "reboot");
    const hostsOf = (some: readonly RolloutFact[]) =>
      new Set(some.flatMap((fact) => ("host" in fact ? [fact.host] : [])));
    const begun = [...hostsOf(facts.filter(isBegin))];
    const updated = hostsOf(facts.filter(({ kind }) => kind === "rollout.updated"));
    const fates = begun
      .filter((host) => !updated.has(host))
      .map((name) => {
        const host = simulation.hosts[simulation.nodeNamed(name)];
        if (host?.power !== "up" || host.running === null) return "down";
        return host.slots[host.running].version === host.config.osVersion ? "old-slot" : "new-slot";
      });
    const ended = facts.find((fact) => fact.kind === "rollout.ended");
    return {
      ended: ended === undefined ? null : { ...ended, host: realName(ended.host) },
      took: simulation.at + simulation.operator.drivers.skipped,
      busy: simulation.at,
      begun: begun.map(realName),
      updated: updated.size,
      fate: (["down", "new-slot", "old-slot"] as const).find((f) => fates.includes(f)) ?? null,
      violations: simulation.invariants.violations
        .filter(({ invariant }) => /^(?:driver|start)-/.test(invariant))
        .map(({ detail }) => detail),
    };
  }

  /** The power fails while the slot is being written, and returns at once. */
  #cutPower(simulation: Simulation, node: NodeIndex, pace: Pace): void {
    const strike = (): void => {
      if (simulation.hosts[node]?.installer?.running == null) {
        simulation.schedule(simulation.at + 10_000, strike);
        return;
      }
      const wait = pace === "fastest" ? 0 : paced(this.#times.install, pace).low >> 1;
      simulation.schedule(simulation.at + wait, () => {
        simulation.beginOutage(node, 1_000_000, false);
        simulation.schedule(simulation.at + SECOND, () => simulation.endOutage(node));
      });
    };
    strike();
  }

  /** A power cut and the failure of another host are not in it, because `run` times them. */
  scenarioFor({ name, pace }: RehearsalRun): Scenario {
    const base = this.#base;
    const { retry, epoch, observed, allowsDowngrade, patch } = this.#config;
    const to = this.#config.version === "" ? "" : releaseName(this.#config.version);
    const time = (kind: keyof ModelTimes) => paced(this.#times[kind], pace);
    const nodes = this.#looks.map((_, node) => node);
    const own = nodes.filter((node) => {
      const name = this.#looks[node]?.reading.name ?? "";
      return !observed?.includes(name) && !this.#patched.has(name);
    });
    const action = {
      ...({ kind: "rollout", to, hosts: nodes, retry, losePpm: 0, skipsWaits: true } as const),
      ...(patch !== undefined && { patch: { command: patch, release: PATCHED } }),
      policy: this.#policyFor(name),
      delay: time("command"),
      ...(own.length < nodes.length && { limit: own }),
      ...(allowsDowngrade && { allowsDowngrade }),
      ...(name === "fails-late" && { simulatesWaitsFor: LATE + MINUTE }),
    };
    const waiting = base.hosts.filter((host) => host.osVersion !== to).map(({ index }) => index);
    const defects = defectsFor(name, to, time("boot"), pace).map((d) => ({ ...d, hosts: waiting }));
    const versions = new Set([...base.releases.map(({ version }) => version), to || PATCHED]);
    const isFaulty = (version: string): boolean =>
      version === (to || PATCHED) || (to === "" && name === "no-boot");
    const { start } = base;
    return {
      ...base,
      date: epoch,
      duration: 365 * DAY,
      quietTime: "skip",
      hosts: base.hosts.map((host) => ({
        ...host,
        oemConfig: WORKLOAD_CONFIG,
        boot: time("boot"),
        install: time("install"),
        // Nobody knows how many attempts the boot loader makes.
        ...(pace === "fastest" &&
          host.osFamily === "rauc" && { bootAttempts: host.bootAttempts ?? 2 }),
      })),
      releases: [...versions].map((version) => {
        return {
          version,
          size: 1,
          etcd: null,
          defects: isFaulty(version) ? defects : [],
        };
      }),
      processes: [
        {
          match: WORKLOAD,
          readyAfter: time("health"),
          exits: null,
          stopTakes: { low: 0, high: 0 },
        },
        ...base.processes,
      ],
      timeline: [{ at: 0, action }],
      start: start && {
        ...start,
        warmUp: start.warmUp + time("health").high,
        hosts: nodes.map((node) => this.#startOf(node)),
      },
    };
  }

  /** The policy with the model's names of hosts, and with its workload in place of the gates. */
  #policyFor(name: CaseName): DriverPolicy {
    const { hosts } = this.#config;
    const { last: _, ...policy } = this.#config.policy;
    const nameOf = (real: string) =>
      this.#base.hosts[this.#looks.findIndex(({ reading }) => reading.name === real)]?.name ?? real;
    const waves = policy.waves.map((wave) =>
      wave.machines === undefined ? wave : { ...wave, machines: wave.machines.map(nameOf) },
    );
    const groups = policy.groups?.map((group) => ({
      ...group,
      machines: group.machines.map(nameOf),
    }));
    const canaries = policy.canaries?.map((group) => group.map(nameOf));
    // Otherwise the workload also stands for the time until a host without gates is healthy.
    const gated =
      name === "fails-late" ? hosts.filter((host) => gatesOf(policy, host).length > 0) : hosts;
    const gates = [{ kind: "unit", unit: WORKLOAD, machines: gated.map(nameOf) } as const];
    return { ...policy, waves, gates, ...(groups && { groups }), ...(canaries && { canaries }) };
  }

  /** Adds what an earlier driver has left on the host. */
  #startOf(node: NodeIndex): HostStart {
    const { hosts, start } = this.#base;
    const { machineId = "", osVersion = "" } = hosts[node] ?? {};
    const slot = {
      name: null,
      version: osVersion,
      state: "good",
      isBooted: true,
      isNext: true,
    } as const;
    const usual = { host: node, slots: [slot], needsReboot: false, isEtcdStopped: false };
    const { claim = null, note = null, reading } = this.#looks[node] ?? {};
    const { version, patch } = this.#config;
    const { needsReboot, slots = [] } = reading?.status ?? {};
    const staged = { ...slot, version: PATCHED, state: "trying", isBooted: false } as const;
    const found = start?.hosts.find(({ host }) => host === node) ?? usual;
    const own =
      version === "" && patch === undefined && needsReboot && slots.length === 0
        ? { ...found, needsReboot: false, slots: [{ ...slot, isNext: false }, staged] }
        : found;
    // The claim of a killed driver shows which patch goes on. Its expiry is not rehearsed.
    const left = claim?.rolloutAt === undefined ? own : { ...own, claim: { ...claim, expires: 1 } };
    if (note === null) return left;
    // The model has other services than the host.
    const { baseline: _, stopped: _stopped, ...rest } = note;
    const isThisBoot = note.bootId === reading?.status?.bootId;
    const moved: Note = { ...rest, bootId: isThisBoot ? bootIdOf(machineId, 1) : "earlier" };
    return { ...left, note: moved };
  }
}

const isInstall = (fact: RolloutFact): fact is RolloutFact & { kind: "rollout.step" } =>
  fact.kind === "rollout.step" && fact.step === "install";

/** The ends of a range stay ranges, so that members don't tick in step. */
function paced({ low, high }: Span, pace: Pace): Span {
  const jitter = Math.floor((high - low) / 50);
  if (pace === "fastest") return { low, high: low + jitter };
  return pace === "slowest" ? { low: high - jitter, high } : { low, high };
}

function defectsFor(name: CaseName, to: string, boot: Span, pace: Pace): Defect[] {
  const atOnce = { low: 0, high: 0 };
  if (name === "damaged-image") return [{ kind: name }];
  if (name === "fails-late") {
    return [{ kind: "exit", unit: WORKLOAD, after: { low: LATE, high: LATE }, code: 1 }];
  }
  if (name === "no-etcd") return [{ kind: "crash", process: "etcd2", after: atOnce, code: 1 }];
  if (name !== "no-boot") return [];
  if (to === "") return [{ kind: "hang-on-boot" }];
  const latest = pace === "fastest" ? 0 : Math.max(0, boot.low - 1);
  return [{ kind: "panic-on-boot", after: { low: pace === "slowest" ? latest : 0, high: latest } }];
}

/** Lets a running member of etcd, or else any host, fail for good at a random moment. Returns when the run ends. */
function failOne(
  simulation: Simulation,
  seed: number,
  { within, watched }: NonNullable<RehearsalRun["failure"]>,
): Micros {
  const draws = createGenerator(seed, "failure");
  const up = simulation.scenario.hosts.filter(
    ({ index }) => simulation.hosts[index]?.power === "up",
  );
  const members = up.filter(({ index }) => simulation.hosts[index]?.member != null);
  const { index } = pick(draws, members.length > 0 ? members : up);
  const at = drawFrom(draws, { low: 0, high: within });
  simulation.schedule(at, () => simulation.beginOutage(index, 1_000_000, false));
  return at + watched;
}
