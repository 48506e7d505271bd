import {
  chance,
  createGenerator,
  type Generator,
  type Micros,
  nextBelow,
  pick,
  SECOND,
} from "../../../core/kernel/index.js";
import { createSettled, SystemdWatch } from "../../../core/selfcheck/checks/index.js";
import { Difference, differenceIn } from "../../../core/selfcheck/trials/index.js";
import {
  type SystemdEffect,
  type SystemdFact,
  type SystemdRequest,
  type SystemdStimulus,
  systemd,
} from "../../../core/systemd/index.js";
import { drawUnits, type Program } from "./trial-units.js";

/** Number of trials. A test runs all of them, because systemd has surprising exceptions to nearly every rule. */
export const TRIALS = 256;

/** Commands of one trial, and how long they and their effects last. */
const COMMANDS = 30;
const COMMANDS_UNTIL: Micros = 60 * SECOND;
const DURATION: Micros = 100 * SECOND;

/**
 * Runs trial `seed`, from 0 to `TRIALS - 1`: a systemd of its own with units and commands that no scenario has, such as
 * a daemon-reload at any time. The rules are those of every run. Returns the first one that is broken; null if there is
 * none.
 */
export function trySystemd(seed: number): string | null {
  return differenceIn(() => new Trial(createGenerator(seed, "systemd")).run());
}

type Verb = "start" | "stop" | "restart" | "try-restart" | "reload" | "reload-or-restart";

interface Process {
  readonly unit: string;
  readonly program: Program;
  readonly isMain: boolean;
}

class Trial {
  readonly #g: Generator;
  readonly #host = {
    power: "up",
    systemd: systemd.create({ hostname: "trial", machineId: "0".repeat(32) }),
  } as const;
  readonly #programs: ReadonlyMap<string, Program>;
  readonly #units: ReadonlyMap<string, string>;
  readonly #processes = new Map<number, Process>();
  readonly #active = new Map<string, string>();
  /** The units that have reported a failure since a process last ended. */
  readonly #failed = new Set<string>();
  readonly #timers = new Map<string, Micros>();
  readonly #queue: { readonly at: Micros; readonly run: () => void }[] = [];
  readonly #watch = new SystemdWatch(this.#host, { since: -1 }, (invariant, detail) =>
    this.#broken(invariant, detail),
  );
  readonly #settled = createSettled([this.#host], {
    violate: (invariant, detail) => this.#broken(invariant, detail),
    reach: () => {},
  });
  #now: Micros = 0;
  #nextId = 1;

  constructor(g: Generator) {
    this.#g = g;
    const drawn = drawUnits(g);
    this.#units = new Map(drawn.map(({ name, text }) => [name, text]));
    this.#programs = new Map(drawn.map(({ name, program }) => [name, program]));
  }

  run(): void {
    const vendorUnits = [...this.#units].map(([name, text]) => ({ name, text }));
    this.#watch.boot(0);
    this.#tell({ kind: "boot", bootId: "1", defaultTarget: "multi-user.target", vendorUnits });
    this.#watch.configured(0);
    for (let i = 0; i < COMMANDS; i++) {
      this.#later(SECOND + nextBelow(this.#g, COMMANDS_UNTIL - SECOND), () => this.#command());
    }
    for (let at = SECOND; at <= DURATION; at += SECOND) {
      this.#later(at, () => {
        this.#watch.look(this.#now);
        // What must hold at the end must hold between any two steps, and later commands would hide a mistake.
        this.#settled.finish?.(this.#now);
      });
    }
    while (this.#now < DURATION) {
      let next = 0;
      for (const [index, { at }] of this.#queue.entries()) {
        if (at < (this.#queue[next]?.at ?? 0)) next = index;
      }
      const [event] = this.#queue.splice(next, 1);
      if (event === undefined) break;
      this.#now = event.at;
      event.run();
    }
    this.#settled.finish?.(this.#now);
  }

  #command(): void {
    const g = this.#g;
    const unit = pick(g, [...this.#units.keys()]);
    const verb = pick(g, [
      ...(["start", "start", "start", "stop", "stop", "restart", "try-restart"] as const),
      ...(["reload", "reload-or-restart", "daemon-reload", "kill"] as const),
    ]);
    if (verb === "daemon-reload") this.#call({ call: verb });
    else if (verb === "kill") {
      const signal = pick(g, ["SIGTERM", "SIGKILL"] as const);
      this.#call({ call: verb, unit, who: "all", signal });
    } else {
      this.#ask(verb, unit);
      // An operator changes their mind while the jobs of a stop are still queued.
      const others = [...this.#units].filter(([, text]) => text.includes(`=${unit}`));
      if (verb !== "stop" || others.length === 0 || nextBelow(g, 2) === 0) return;
      const [other] = pick(g, others);
      this.#later(SECOND / 20, () => this.#ask("start", other));
    }
  }

  #ask(verb: Verb, unit: string): void {
    // A timer or Upholds= may start the unit when any of its jobs ends, even one that did nothing.
    const isWatched = [...this.#units.values()].some(
      (text) => text.includes(`Unit=${unit}`) || text.includes(`Upholds=${unit}`),
    );
    const mustRest = verb === "try-restart" && !isWatched && this.#isDown(unit);
    if (!this.#call({ call: verb, unit, mode: "replace" })) return;
    this.#watch.command(verb, unit, this.#now);
    if (mustRest && !this.#isDown(unit)) {
      this.#broken("systemd-obeys", `systemctl try-restart starts ${unit}, which didn't run`);
    }
  }

  /** Whether a unit is inactive or failed, and no job will change that. */
  #isDown(unit: string): boolean {
    const jobs = [...this.#host.systemd.jobs.values()];
    if (jobs.some((job) => job.unit === unit && job.type !== "nop")) return false;
    return /^(inactive|failed)$/.test(this.#active.get(unit) ?? "inactive");
  }

  /** Returns whether systemd accepts the call. */
  #call(request: SystemdRequest): boolean {
    const effects = this.#tell({ kind: "systemd-call", id: this.#nextId++, request });
    const reply = effects.find(({ kind }) => kind === "systemd-reply");
    return reply?.kind === "systemd-reply" && reply.reply.ok;
  }

  #tell(stimulus: SystemdStimulus): readonly SystemdEffect[] {
    const facts: SystemdFact[] = [];
    const effects: SystemdEffect[] = [];
    systemd.step(this.#host.systemd, stimulus, this.#now, { facts, effects });
    for (const fact of facts) this.#observe(fact);
    for (const effect of effects) this.#perform(effect);
    return effects;
  }

  #observe(fact: SystemdFact): void {
    const at = this.#now;
    const place = { node: 0, at };
    switch (fact.kind) {
      case "systemd.unit":
        this.#active.set(fact.unit, fact.active);
        if (fact.result !== "success") this.#failed.add(fact.unit);
        this.#watch.unitIs(fact.unit, fact, at);
        this.#settled.on["systemd.unit"]?.(fact, place);
        return;
      case "systemd.job":
        this.#watch.jobEnded(fact.unit, fact.job, fact.result, at);
        this.#settled.on["systemd.job"]?.(fact, place);
        return;
      case "systemd.reloaded":
        this.#watch.reloaded(at);
        return;
      case "systemd.cycle-broken":
        this.#watch.cycleBroken(at);
        return;
      default:
    }
  }

  #perform(effect: SystemdEffect): void {
    switch (effect.kind) {
      case "exec":
        this.#exec(effect.pid, effect.unit, effect.role === "main");
        return;
      case "kill": {
        const process = this.#processes.get(effect.pid);
        if (process === undefined) return;
        const { stopTakes } = process.program;
        if (effect.signal === "SIGKILL") this.#exit(10_000, effect.pid, null, effect.signal);
        else if (stopTakes !== null) this.#exit(stopTakes, effect.pid, null, effect.signal);
        return;
      }
      case "arm-timer": {
        const { timer } = effect;
        const at = this.#now + effect.delay;
        this.#timers.set(timer, at);
        this.#later(effect.delay, () => {
          if (this.#timers.get(timer) !== at) return;
          this.#timers.delete(timer);
          this.#tell({ kind: "timer", timer });
        });
        return;
      }
      case "cancel-timer":
        this.#timers.delete(effect.timer);
        return;
      default:
    }
  }

  #exec(pid: number, unit: string, isMain: boolean): void {
    const program = this.#programs.get(unit);
    if (program === undefined) return;
    this.#processes.set(pid, { unit, program, isMain });
    if (!isMain) {
      const takes = 1 + nextBelow(this.#g, program.commandTakes);
      this.#exit(takes, pid, chance(this.#g, program.commandFails) ? 1 : 0, null);
      return;
    }
    const { lasts, readyAfter, codes } = program;
    if (readyAfter !== null) {
      this.#later(readyAfter, () => {
        if (this.#processes.has(pid)) this.#tell({ kind: "process-ready", pid });
      });
    }
    if (lasts !== null) {
      const code = pick(this.#g, codes);
      this.#exit(1 + nextBelow(this.#g, lasts), pid, code, code === null ? "SIGSEGV" : null);
    }
  }

  #exit(delay: Micros, pid: number, code: number | null, signal: string | null): void {
    this.#later(delay, () => {
      const process = this.#processes.get(pid);
      if (process === undefined) return;
      this.#processes.delete(pid);
      const mustFail = signal !== null && this.#isUnfinished(process);
      this.#failed.clear();
      this.#tell({ kind: "process-exited", pid, code, signal });
      if (!mustFail || this.#failed.has(process.unit)) return;
      this.#broken("systemd-job-result", `${process.unit} succeeds although ${signal} killed it`);
    });
  }

  /** Whether a process does the work of a oneshot that is starting. Only daemons may end by SIGTERM. */
  #isUnfinished({ unit, isMain }: Process): boolean {
    const isStarting = this.#host.systemd.units.get(unit)?.service?.state === "start";
    return isMain && isStarting && this.#units.get(unit)?.includes("Type=oneshot") === true;
  }

  #later(delay: Micros, run: () => void): void {
    this.#queue.push({ at: this.#now + delay, run });
  }

  #broken(invariant: string, detail: string): void {
    throw new Difference(`${detail} at ${(this.#now / SECOND).toFixed(3)} s (${invariant})`);
  }
}
