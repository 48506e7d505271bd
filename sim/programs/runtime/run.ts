import { AsyncResource } from "node:async_hooks";
import { type Packet, programCommandOf, programNames } from "../../../core/host/index.js";
import {
  createGenerator,
  type Generator,
  type LogRecord,
  type Micros,
  type NodeIndex,
  nextBelow,
} from "../../../core/kernel/index.js";
import type { FactData, LoggedKind } from "../../../core/view/index.js";
import { EventQueue } from "../../agenda/index.js";
import type { Evidence } from "../../runs/index.js";
import type { Activity } from "../../scenario/index.js";
import {
  type ProgramAct,
  type ProgramInvariant,
  type ProgramSetup,
  SHARED,
  Simulation,
  type SimulationOptions,
  type TimedAct,
} from "../../simulation/index.js";
import { followAsyncSites } from "./async-sites.js";
import type { CallHashes } from "./call-hashes.js";
import { placeOfLoop, TURN_MS_MAX } from "./endless.js";
import { switchGlobals } from "./globals.js";
import type {
  Ending,
  Extension,
  Part,
  PodLaunch,
  PodOfProcess,
  Process,
  ShellCommand,
} from "./interfaces.js";
import { OutputBudget } from "./output-limit.js";
import { GuestProcess, OWN_CODE, OwnProcess } from "./own-process.js";
import { Points } from "./points.js";
import { type ProcessRun, SimulatedProcess, type Task } from "./process.js";
import { ShellProcess } from "./shell-process.js";
import { strays } from "./strays.js";
import type { Tap } from "./tap.js";
import { drainTicks, outside, turn } from "./turn.js";

const realImmediate = setImmediate;

/** For a task that no turn has scheduled. Its scope ends what the task does with `AsyncLocalStorage.enterWith`. */
const NO_CONTEXT = new AsyncResource("Task");

/** So many turns may follow each other before Node's event loop runs again, and resumes stray code. */
const QUICK_TURNS_MAX = 64;

/** More turns than this at one simulated time are an endless loop. */
const TURNS_AT_ONCE_MAX = 200_000;

/** A task that waits longer is a timer, and no longer the effect of a message. A sync is shorter. */
const TIMER_MIN: Micros = 40_000;

/** Facts after which a host may have other processes. */
const CHANGING: ReadonlySet<string> = new Set([
  "program.started",
  "systemd.unit",
  "container.exited",
  "host.down",
  "criu.frozen",
  "criu.restored",
  "criu.failed",
]);

/** Called with the acts up to the requested time. `isStuck`: a turn did not end, so the run and the thread are over. */
type Done = (acts: readonly TimedAct[], isStuck: boolean) => void;

/** What watches a run that the caller does not follow. */
export interface Checks {
  readonly observer?: SimulationOptions["observer"];
}

const SHELL = { module: "/bin/sh", hash: "", engine: "native" } as const;

/** From the start of a kernel to that of its services. Each host has a time of its own, so no two clocks agree. */
const BOOT = { leastMicros: 10e6, spreadMicros: 50e6 } as const;

/**
 * Drives a simulation and the processes of its programs. The events of the simulation come before the tasks of the same time,
 * and it has none left of that time when it gets an act. The caller's simulation follows the same rule.
 */
export class Run implements ProcessRun {
  readonly simulation: Simulation;
  readonly seed: number;
  readonly processes = new Set<SimulatedProcess>();
  readonly points = new Points();
  readonly outputBudget = new OutputBudget();
  callHashes: CallHashes | null = null;
  tap: Tap | null = null;
  killsAtCall: ProcessRun["killsAtCall"] = null;
  onSqliteStatement: ProcessRun["onSqliteStatement"] = null;

  /** Called once for each time that the run reaches, after its last event and task. */
  onSettled: (at: Micros) => void = () => {};

  /** The time of the violation, if the run is repeated for a report. */
  inspectedUntil: Micros = -Infinity;

  readonly #setup: ProgramSetup;
  readonly #shared: Int32Array;
  readonly #parts: readonly Part[];
  readonly #extensions: readonly Extension[];
  readonly #queue = new EventQueue(256);
  /** By slot of the queue. */
  readonly #tasks: (Task | null)[] = [];
  /** Acts of the present task. */
  readonly #pending: ProgramAct[] = [];
  #acts: TimedAct[] = [];
  #work: Promise<unknown> | null = null;
  /** The processes that have tasks which wait for the end of a pause. */
  readonly #paused = new Set<SimulatedProcess>();
  readonly #daemons = new Map<NodeIndex, SimulatedProcess>();
  /** By name, when each host last came up. Absent for one that a warm-up has booted. */
  readonly #upSince = new Map<string, Micros>();
  readonly #shells = new Set<SimulatedProcess>();
  readonly #communicated = new WeakSet<Process>();
  #settledAt: Micros = -1;
  #reseeds = 0;
  #containers = 0;
  #turns = 0;
  /** How many more turns may drain Node's queues themselves. It is 0 outside of the run's own immediate, which is no microtask. */
  #quickTurns = 0;
  /** Whether there has been a quick turn since the last reply. */
  #isLoopOverdue = false;
  #turnsBefore = { at: 0, turns: 0 };
  #until: Micros = 0;
  #newsAfter: Micros = Infinity;
  #done: Done = () => {};

  constructor(
    setup: ProgramSetup,
    parts: readonly Part[],
    shared: Int32Array,
    { observer }: Checks = {},
  ) {
    const { scenario, seed, plan, lastsUntil } = setup;
    this.#setup = setup;
    this.#shared = shared;
    this.#parts = parts;
    this.seed = seed;
    this.simulation = new Simulation({
      scenario,
      seed,
      plan,
      lastsUntil,
      hasPrograms: "here",
      observer: {
        record: (record) => {
          this.#noteFact(record);
          observer?.record(record);
        },
        communicated: (host, unit) => observer?.communicated?.(host, unit),
        reachedPoint: (host, unit, point) => observer?.reachedPoint?.(host, unit, point),
      },
      outside: (from, packet) =>
        this.schedule(this.at, () => {
          for (const extension of this.#extensions) extension.packet?.(from, packet);
        }),
    });
    this.#extensions = parts.flatMap((part) => part.begin?.(this) ?? []);
    // A warm-up may have started units.
    for (const { index } of scenario.hosts) this.schedule(0, () => this.#compare(index));
  }

  get at(): Micros {
    return this.simulation.at;
  }

  get isInspected(): boolean {
    return this.at <= this.inspectedUntil;
  }

  /** Call it last, because it ends the processes. */
  inspect(): Omit<Evidence, "records"> {
    const disks = this.#extensions.flatMap((extension) => extension.disks?.() ?? []);
    const living = this.at >= this.simulation.endsAt ? [...this.processes] : [];
    return {
      disks,
      trace: this.tap?.notes ?? [],
      waits: living.map(({ host, stacks }) => ({ host, lines: stacks?.waits?.() ?? [] })),
    };
  }

  uptimeOf(node: NodeIndex): Micros {
    const { simulation } = this;
    const boot = BOOT.leastMicros + nextBelow(this.generator(`boot ${node}`), BOOT.spreadMicros);
    return boot + this.at - (this.#upSince.get(simulation.name(node)) ?? 0);
  }

  daemon(node: NodeIndex): SimulatedProcess {
    const known = this.#daemons.get(node);
    if (known !== undefined) return known;
    const daemon = { name: "", pid: 0, unit: "", environment: {} };
    const made = new OwnProcess(this, node, daemon, "", { module: "", args: [] }, OWN_CODE);
    made.keepAlive();
    this.#daemons.set(node, made);
    return made;
  }

  guest(node: NodeIndex, module: string, onError: (error: unknown) => void): SimulatedProcess {
    const path = this.#setup.paths[module];
    if (path === undefined) throw new Error(`${module} is not loaded`);
    const daemon = { name: "", pid: 0, unit: "", environment: {} };
    const made = new GuestProcess(this, node, daemon, path, { module, args: [] }, OWN_CODE);
    made.onError = onError;
    made.keepAlive();
    return made;
  }

  shell(node: NodeIndex, given: ShellCommand): string | null {
    const { command, environment, limit, onFact, visitor, isUnlimited = false } = given;
    const engine = this.#parts.find((part) => part.engine?.runs(SHELL.module, SHELL))?.engine;
    const obstacle = engine?.whyNotHere?.() ?? null;
    if (engine === undefined || obstacle !== null)
      return `commands need the native engine, and ${obstacle}`;
    const daemon = {
      name: "",
      pid: 0,
      unit: "",
      environment: { PATH: outside(() => process.env.PATH ?? ""), ...environment },
    };
    const shell = new ShellProcess(
      this,
      node,
      daemon,
      SHELL.module,
      { ...SHELL, args: ["-c", command] },
      // Its facts settle the promises of gates.
      { ...engine, isSynchronous: false },
      visitor?.pod,
    );
    shell.onFact = onFact;
    shell.isUnlimited = isUnlimited;
    shell.ignoresPause = visitor?.ignoresPause === true;
    this.#shells.add(shell);
    const kill = (): void => shell.end({ reason: "killed" });
    this.schedule(this.at + limit, kill);
    given.signal?.addEventListener("abort", () => this.schedule(this.at, kill));
    (visitor ?? engine).start(shell, SHELL);
    return null;
  }

  startContainer(
    pod: PodOfProcess,
    { unit, program, args, settings }: PodLaunch,
  ): SimulatedProcess {
    const { scenario, paths } = this.#setup;
    const image = scenario.programs?.[program];
    const engine = this.#parts.find((part) => part.engine?.runs("", image))?.engine;
    if (image?.container === undefined || engine === undefined)
      throw new Error(`${unit} has no image`);
    const command = { module: image.container.name, args };
    const daemon = { name: "", pid: 0, unit, environment: {} };
    const path = paths[image.module] ?? "";
    const made = new SimulatedProcess(this, pod.node, daemon, path, command, engine, pod);
    // All have the same pid, which would give them the same stream.
    made.random = this.generator(`container ${++this.#containers}`);
    this.processes.add(made);
    made.note("program.started", command);
    engine.start(made, { ...image, container: { ...image.container, ...settings } });
    return made;
  }

  generator(name: string): Generator {
    return createGenerator(this.seed, name);
  }

  schedule(at: Micros, task: () => void): void {
    this.add(Math.max(at, this.at), { process: null, run: task });
  }

  add(at: Micros, task: Task): void {
    if (this.tap !== null && task.due === undefined)
      task.cause = at - this.at < TIMER_MIN ? this.tap.cause : undefined;
    task.due = at - (task.process?.frozenFor ?? 0);
    this.#tasks[this.#queue.push(at)] = task;
  }

  hold(work: Promise<unknown>): void {
    this.#work = work;
  }

  delay(from: NodeIndex, to: NodeIndex, bytes: number): Micros {
    this.#acts.push([this.at, this.simulation.events, { kind: "delay", node: from, to, bytes }]);
    return this.simulation.network.delay(from, to, bytes, this.at, true);
  }

  send(to: NodeIndex, packet: Packet): void {
    this.#pending.push({ kind: "send", node: to, packet });
  }

  record<Kind extends LoggedKind>(host: string, kind: Kind, data: FactData<Kind>): void {
    if (kind === "program.printed")
      this.tap?.add({ kind: "printed", host, text: String(data.text) });
    this.#pending.push({ kind: "fact", host, fact: kind, data });
  }

  operate(act: ProgramAct): void {
    this.#pending.push(act);
  }

  communicated(process: Process): void {
    if (this.#communicated.has(process)) return;
    this.#communicated.add(process);
    const { host, unit } = process;
    this.#tellObserver({ kind: "communicated", host, unit });
  }

  reachedPoint({ host, unit }: Process, point: string): void {
    this.#tellObserver({ kind: "point", host, unit, point });
  }

  reportActivity(activity: Activity): void {
    if (this.simulation.activity.isWanted) this.#tellObserver({ kind: "activity", activity });
  }

  /** Such an act changes nothing in the simulation at this time, so it need not wait for the end of the task. */
  #tellObserver(act: ProgramAct): void {
    this.#acts.push([this.at, this.simulation.events, act]);
    this.simulation.act(act);
  }

  violate(invariant: ProgramInvariant, detail: string, node: NodeIndex): void {
    this.#pending.push({ kind: "violation", node, invariant, detail });
  }

  ended(process: SimulatedProcess, ending: Ending): void {
    const { node, pid } = process;
    this.processes.delete(process);
    this.#shells.delete(process);
    this.#paused.delete(process);
    const isOfHost = process.pod === undefined;
    const status = process.statusForUnit?.(ending) ?? ending;
    if (isOfHost && "code" in status)
      this.#pending.push({ kind: "exit", node, pid, code: status.code });
    else if (isOfHost && "signal" in status) {
      this.#pending.push({ kind: "exit", node, pid, code: 0, signal: status.signal });
    }
    this.schedule(this.at, () => {
      for (const each of this.#extensions)
        each.ended?.(process, ending.reason === "host-down", ending);
    });
  }

  /** Runs all tasks up to `until`, or up to the first fact after `newsAfter`, and calls `done`. */
  advance(until: Micros, done: Done, newsAfter: Micros = Infinity): void {
    this.#newsAfter = newsAfter;
    const next = this.#setup.reseeds[this.#reseeds];
    if (next !== undefined) {
      this.#until = next.at;
      this.#done = () => {
        this.#reseeds++;
        this.simulation.reseed(next.seed);
        this.advance(until, done);
      };
    } else [this.#until, this.#done] = [until, done];
    this.#continue();
  }

  /** Ends all processes without a trace, because another run begins. */
  abandon(): void {
    for (const process of this.processes) process.isAlive = false;
    followAsyncSites(false);
    strays.last = null;
    strays.wasRefused = false;
  }

  /** Runs tasks until one has to wait for Node's event loop. */
  #continue(): void {
    while (this.#step());
  }

  /** Does the next thing. Returns false if a callback continues the run, or if it has reached the requested time. */
  #step(): boolean {
    const { simulation } = this;
    this.#applyActs();
    if (this.#work !== null) {
      void this.#work.then(() => this.#continue());
      this.#work = null;
      return false;
    }
    const { at, nextAt } = simulation;
    const due = this.#queue.peekTime();
    if (Math.min(due, nextAt) > at) this.#settle();
    if (simulation.isStopped || Math.min(due, nextAt) > Math.min(this.#until, simulation.endsAt)) {
      if (this.#isLoopOverdue) {
        // Stray code must get its chance to fail the run.
        this.#isLoopOverdue = false;
        realImmediate(() => this.#continue());
        return false;
      }
      simulation.advance(this.#until);
      this.#settle();
      this.#reply(false);
      return false;
    }
    if (due > at || nextAt <= at) {
      simulation.advance(Math.min(nextAt, due));
      if (this.#paused.size > 0) this.#resume();
      return true;
    }
    const slot = this.#queue.pop();
    const task = this.#tasks[slot] as Task;
    this.#tasks[slot] = null;
    return this.#perform(task);
  }

  #settle(): void {
    if (this.#settledAt === this.at) return;
    this.#settledAt = this.at;
    this.onSettled(this.at);
  }

  #perform(task: Task): boolean {
    const { process, run } = task;
    if (this.tap !== null) this.tap.cause = task.cause;
    if (process === null) run?.();
    if (process === null || run === null || !process.isAlive) return true;
    if (process.frozenAt !== null || this.#isInCheckpoint(process)) {
      process.held.push(task);
      return true;
    }
    if (!this.#isOnHost(process)) return true;
    const due = (task.due ?? 0) + process.frozenFor;
    if (due > this.at) {
      this.add(due, task);
      return true;
    }
    if (
      this.simulation.isPaused(process.node) &&
      !(process instanceof ShellProcess && process.ignoresPause)
    ) {
      process.held.push(task);
      this.#paused.add(process);
      return true;
    }
    return this.#enter(process, run, task.context);
  }

  #reply(isStuck: boolean): void {
    const acts = this.#acts;
    this.#acts = [];
    this.#done(acts, isStuck);
  }

  #applyActs(): void {
    if (this.#pending.length === 0) return;
    const { simulation } = this;
    for (const act of this.#pending.splice(0)) {
      if (simulation.isStopped) return;
      this.#acts.push([simulation.at, simulation.events, act]);
      simulation.act(act);
      simulation.advance(simulation.at);
    }
  }

  /**
   * Gives a process a turn. Node empties its queues of ticks and microtasks between two immediates, and runs nothing else
   * between two that were set together. Most turns empty the queues themselves, which is faster. Returns whether the turn is
   * over already.
   */
  #enter(own: SimulatedProcess, task: () => void, context: Task["context"]): boolean {
    const number = ++this.#turns;
    own.turns++;
    if (this.#turnsBefore.at !== this.at) this.#turnsBefore = { at: this.at, turns: number };
    if (number - this.#turnsBefore.turns > TURNS_AT_ONCE_MAX) {
      this.#stick(own, `had ${TURNS_AT_ONCE_MAX} callbacks while no time passed`);
      return false;
    }
    const guarded = (): void => {
      try {
        task();
        while (own.deferred.length > 0) own.deferred.shift()?.();
      } catch (error) {
        own.fail(error, "uncaughtException");
      }
    };
    const begin = (): void => {
      if (own instanceof GuestProcess || !(own instanceof OwnProcess))
        switchGlobals(own.engine.isJavaScript ? own : null);
      turn.process = own;
      strays.last = own;
      this.#shared[SHARED.progress] = (this.#shared[SHARED.progress] as number) + 1;
      if (this.#setup.suspects.includes(number)) {
        this.#watch(own, guarded);
        return;
      }
      this.#shared[SHARED.patience] = own.engine.patience;
      this.#shared[SHARED.turn] = number;
      guarded();
    };
    if (own.engine.isSynchronous) {
      begin();
      this.#leave(own);
      return true;
    }
    if (this.#quickTurns > 0 && !this.#setup.suspects.includes(number)) {
      this.#quickTurns--;
      this.#isLoopOverdue = true;
      return this.#takeQuickTurn(own, begin, context ?? NO_CONTEXT);
    }
    // The immediate inherits the context. A scope around the task itself would stay open when an endless loop is stopped.
    if (context === undefined) realImmediate(begin);
    else context.runInAsyncScope(() => realImmediate(begin));
    realImmediate(() => this.#leaveWhenDrained(own));
    return false;
  }

  /** Returns whether the turn is over. After an uncaught exception, an immediate ends it. */
  #takeQuickTurn(own: SimulatedProcess, begin: () => void, context: AsyncResource): boolean {
    let isDrained = false;
    try {
      context.runInAsyncScope(begin);
      drainTicks();
      isDrained = !turn.isInterrupted;
    } finally {
      // The exception of a tick must reach Node, because only Node can clean its stack of asynchronous ids.
      if (isDrained) this.#leave(own);
      else NO_CONTEXT.runInAsyncScope(() => realImmediate(() => this.#leaveWhenDrained(own)));
    }
    return isDrained;
  }

  /** After a throw in a tick, Node calls the next immediate first, and only then the remaining ticks. Each of those may throw again. */
  #leaveWhenDrained(own: SimulatedProcess): void {
    if (turn.isInterrupted) {
      turn.isInterrupted = false;
      realImmediate(() => this.#leaveWhenDrained(own));
      return;
    }
    this.#leave(own);
    this.#quickTurns = QUICK_TURNS_MAX;
    try {
      this.#continue();
    } finally {
      this.#quickTurns = 0;
    }
  }

  #leave(own: SimulatedProcess): void {
    turn.process = null;
    own.continuesLoad = false;
    this.#shared[SHARED.turn] = 0;
    if (process.exitCode !== undefined) {
      own.exitCode = Number(process.exitCode);
      process.exitCode = undefined;
    }
    if (own.references === 0) own.enter(() => own.exitIfIdle());
  }

  #watch(process: SimulatedProcess, task: () => void): void {
    const before = [this.#acts.length, this.#pending.length] as const;
    const limitMs = TURN_MS_MAX * process.engine.patience;
    const place = placeOfLoop(task, process);
    if (place === null) return;
    turn.process = null;
    // How far the loop came depends on the machine.
    [this.#acts.length, this.#pending.length] = before;
    const time = `${limitMs / 1000} s of real time`;
    this.#stick(
      process,
      `is in an endless loop${place && ` at ${place}`}: it did not wait for ${time}`,
    );
  }

  #stick({ host, node }: SimulatedProcess, what: string): void {
    this.violate("program-loop", `${host} ${what}`, node);
    this.#applyActs();
    this.#reply(true);
    this.#done = () => {};
  }

  #resume(): void {
    for (const process of this.#paused) {
      if (this.simulation.isPaused(process.node)) continue;
      this.#paused.delete(process);
      for (const task of process.held.splice(0)) this.add(this.at, task);
    }
  }

  /** Called within a step of the simulation, or while it is constructed. */
  #noteFact(record: LogRecord): void {
    if (record.type !== "fact") return;
    if (record.at > this.#newsAfter) this.#until = Math.min(this.#until, record.at);
    if (record.kind === "host.up") this.#upSince.set(record.host, record.at);
    const run = (): void => {
      const { kind, host, data } = record;
      if (CHANGING.has(kind)) this.#compare(this.simulation.nodeNamed(host), kind === "host.down");
      if (kind === "program.signalled") {
        const { pid, signal } = data as { readonly pid: number; readonly signal: string };
        const process = [...this.processes].find((each) => each.host === host && each.pid === pid);
        process?.enter(() => process.signal(signal));
      }
      for (const extension of this.#extensions) extension.fact?.(record);
    };
    if (this.tap !== null) this.tap.cause = undefined;
    this.add(record.at, { process: null, run });
  }

  #isOnHost({ node, pid, daemon }: SimulatedProcess): boolean {
    return pid === 0 || this.simulation.hosts[node]?.daemons.get(pid) === daemon;
  }

  #isInCheckpoint({ node, unit, daemon }: SimulatedProcess): boolean {
    const kept = this.simulation.hosts[node]?.checkpoints?.get(unit)?.daemon;
    return kept != null && kept.machine === daemon.machine;
  }

  /** Freezes a process whose dump has begun, and lets one go on that was restored. Returns whether it is frozen. */
  #followCheckpoint(process: SimulatedProcess): boolean {
    if (this.#isInCheckpoint(process)) {
      if (process.frozenAt !== null) return true;
      process.frozenAt = this.at;
      for (const extension of this.#extensions) extension.frozen?.(process);
      return true;
    }
    if (process.frozenAt === null) return false;
    const daemons = [...(this.simulation.hosts[process.node]?.daemons.values() ?? [])];
    const daemon = daemons.find(({ machine }) => machine === process.daemon.machine);
    if (daemon === undefined) return false;
    process.frozenFor += this.at - process.frozenAt;
    Object.assign(process, { daemon, pid: daemon.pid, frozenAt: null });
    for (const task of process.held.splice(0)) {
      this.add(Math.max(this.at, (task.due ?? 0) + process.frozenFor), task);
    }
    return false;
  }

  /** Ends the processes that a host no longer has, and starts those that are new. */
  #compare(node: NodeIndex, isDown = false): void {
    const host = this.simulation.hosts[node];
    for (const shell of this.#shells)
      if (isDown && shell.node === node) shell.end({ reason: "killed" });
    const known = [...this.processes].filter((process) => process.node === node);
    for (const process of known) {
      if (this.#followCheckpoint(process)) continue;
      if (!this.#isOnHost(process) || (isDown && process.pod))
        process.end({ reason: isDown ? "host-down" : "killed" });
    }
    for (const daemon of host?.daemons.values() ?? []) {
      const command = programCommandOf(daemon);
      if (command === null || known.some((process) => process.daemon === daemon)) continue;
      const { scenario, paths } = this.#setup;
      const modules = scenario.programs?.map(({ module }) => module) ?? [];
      const program = scenario.programs?.[programNames(modules).indexOf(command.module)];
      const path = paths[program?.module ?? ""] ?? "";
      const engine = this.#parts.find((part) => part.engine?.runs(path, program))?.engine;
      if (engine === undefined) throw new Error(`no engine runs ${path}`);
      const process = new SimulatedProcess(this, node, daemon, path, command, engine);
      this.processes.add(process);
      for (const extension of this.#extensions) extension.started?.(process);
      this.schedule(this.at, () => engine.start(process, program));
    }
  }
}
