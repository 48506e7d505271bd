import { fcosGraph, installedSlots, zincati } from "../../core/models/update/index.js";

/** One tick of the real agent. What is missing did not matter. */
interface Tick {
  readonly deploy?: boolean;
  readonly strategyAllows?: boolean;
  readonly sessions?: number;
  readonly finalizeWorks?: boolean;
  readonly state: readonly [string, number?];
  /** Seconds until the next tick. With `jitter`, a random time is added. */
  readonly after: number;
  readonly jitter?: boolean;
}

export interface AgentCase {
  readonly id: string;
  readonly steadySeconds: number;
  readonly ticks: readonly Tick[];
}

/** Runs the agent from a found update to the reboot. A FleetLock server answers as the case's strategy. */
export function agentCase(row: AgentCase): { expected: unknown; actual: unknown } {
  const agent = new Agent(row.steadySeconds);
  return {
    expected: row.ticks.map(({ state, after, jitter }) => [state, after, jitter ?? false]),
    actual: row.ticks.map((tick) => {
      agent.tick(tick);
      return [agent.phase(), ...agent.wait(tick)];
    }),
  };
}

const VERSIONS = ["1.0.0", "2.0.0"];

class Agent {
  readonly #state: zincati.ZincatiState;
  #now = 0;
  #delay = 0;
  #tick: Partial<Tick> = {};

  constructor(steadySeconds: number) {
    const identity = {
      basearch: "x86_64",
      stream: "stable",
      platform: "qemu",
      nodeUuid: "0".repeat(32),
      group: "default",
      rolloutWariness: 0,
    };
    this.#state = zincati.zincati.create({
      profile: "faithful",
      identity,
      enabled: true,
      allowDowngrade: false,
      strategy: { kind: "fleet_lock" },
      steadyInterval: steadySeconds * 1_000_000,
      epoch: 0,
      sizeBytes: 1,
      seed: 1,
    });
    const slots = installedSlots("1.0.0");
    this.#step({ kind: "start", running: "USR-A", slots, bootId: "1" });
    // Start, release of the lock, check.
    for (let i = 0; i < 3; i++) this.tick({ strategyAllows: true });
  }

  tick(tick: Partial<Tick>): void {
    this.#tick = tick;
    this.#now += this.#delay;
    this.#step({ kind: "sessions", count: tick.sessions ?? 0 });
    this.#step({ kind: "timer", timer: "tick" });
  }

  phase(): unknown {
    const { phase } = this.#state;
    if (phase.name === "UpdateAvailable") return [phase.name, phase.failedDeploys];
    if (phase.name === "UpdateStaged") return [phase.name, phase.postponements];
    return [phase.name];
  }

  /** Returns the expected time until the next tick if the agent's time is possible, or else the agent's. */
  wait({ after, jitter }: Tick): [number, boolean] {
    const seconds = this.#delay / 1_000_000;
    const steps = (seconds - after) / Math.max(Math.floor(after / 100), 1);
    if (jitter && Number.isInteger(steps) && steps >= 0 && steps <= 10) return [after, true];
    return [seconds, false];
  }

  #step(stimulus: zincati.ZincatiStimulus): void {
    const effects: zincati.ZincatiEffect[] = [];
    zincati.zincati.step(this.#state, stimulus, this.#now, { facts: [], effects });
    for (const effect of effects) this.#perform(effect);
  }

  #perform(effect: zincati.ZincatiEffect): void {
    switch (effect.kind) {
      case "arm-timer":
        this.#delay = effect.delay;
        return;
      case "graph-request": {
        const releases = VERSIONS.map((version) => fcosGraph.simulatedRelease(version, ["x86_64"]));
        const rollout = { start_epoch: 0, start_percentage: 1 };
        const updates = VERSIONS.map((version) => ({ version, metadata: { rollout } }));
        const scope = { basearch: "x86_64", oci: false };
        const graph = fcosGraph.buildGraph(
          releases,
          { stream: "stable", releases: updates },
          scope,
        );
        this.#step({ kind: "graph-reply", id: effect.id, reply: { ok: true, graph } });
        return;
      }
      case "fleet-lock-request": {
        const answer = { status: this.#tick.strategyAllows ? 200 : 500, body: "" };
        this.#step({ kind: "fleet-lock-answer", id: effect.id, answer });
        return;
      }
      case "download":
        this.#step(
          this.#tick.deploy
            ? { kind: "download-done", id: effect.id, verdict: "good" }
            : { kind: "download-failed", id: effect.id },
        );
        return;
      case "finalize":
        this.#step({ kind: "finalized", id: effect.id, ok: this.#tick.finalizeWorks ?? false });
        return;
      default:
        effect satisfies never;
    }
  }
}
