import { AsyncResource } from "node:async_hooks";
import { EventEmitter } from "node:events";
import { resolve } from "node:path";
import { inspect } from "node:util";
import type { Daemon, ProgramCommand } from "../../../core/host/index.js";
import { type Generator, type Micros, type NodeIndex, SECOND } from "../../../core/kernel/index.js";
import type { RealContainer } from "../../../core/models/container/index.js";
import type { FactData, LoggedKind } from "../../../core/view/index.js";
import {
  dependenciesOf,
  isBatch,
  isFileCall,
  runsGoTests,
  type Secrets,
  secretsOf,
  shownRequest,
  versionOn,
  withRealPwd,
} from "../../scenario/index.js";
import { withoutSecrets } from "../../secrets/index.js";
import { IO_AT_LOAD, REFUSED } from "../../simulation/index.js";
import type { Clock } from "../../world/index.js";
import { NO_SITE, type Site, tellingFrames } from "./frames.js";
import type { Ending, Engine, PodOfProcess, Process, ProgramRun, Stacks } from "./interfaces.js";
import {
  LimitedOutput,
  OUTPUT_LIMIT,
  type OutputBudget,
  type PrintedLine,
} from "./output-limit.js";
import { deepError, firstPlace, framesOf, isUsers, originOfCall, placeOf } from "./place.js";
import type { Points } from "./points.js";
import { RecentCalls } from "./recent-calls.js";
import { outside, swap, turn } from "./turn.js";

const NOT_SIMULATED = "which is not simulated";

/** Something to do at a simulated time. */
export interface Task {
  /** Null for a task of the runtime. */
  readonly process: SimulatedProcess | null;
  /** Null once it is cancelled. */
  run: (() => void) | null;
  /** When it is due, without the time that its process has spent in checkpoints. */
  due?: Micros;
  /** In a tapped run, the note that has led to it. */
  cause?: number | undefined;
  /** Carries the stores of `AsyncLocalStorage` into its turn. */
  readonly context?: AsyncResource | undefined;
}

/** The run, as its processes use it. */
export interface ProcessRun extends ProgramRun {
  readonly points: Points;
  readonly outputBudget: OutputBudget;
  /** Tells the check of a point that a process has reached. */
  reachedPoint(process: Process, point: string): void;
  add(at: Micros, task: Task): void;
  /** Lets no simulated time pass until real work is done, such as loading a module. */
  hold(work: Promise<unknown>): void;
  ended(process: SimulatedProcess, ending: Ending): void;
}

/** The endpoint of a run without etcd. A client fails on an empty list in some way of its own, and this gets a clear message. */
const MISSING_ETCD = "no-etcd:2379";

/** Signals that don't end a process without a handler. */
const IGNORED: ReadonlySet<string> = new Set(
  "SIGCONT SIGCHLD SIGPIPE SIGURG SIGUSR1 SIGWINCH".split(" "),
);

/** The signals of a faulting instruction, and of `abort`. */
export const CRASH_SIGNALS: ReadonlySet<string> = new Set(
  "SIGSEGV SIGBUS SIGILL SIGFPE SIGABRT".split(" "),
);

/** A process of a program: what Node would keep for it. */
export class SimulatedProcess implements Process {
  readonly host: string;
  readonly address: string;
  readonly unit: string;
  pid: number;
  readonly container: RealContainer | undefined;
  readonly argv: string[];
  random: Generator;
  readonly clock: Clock;
  readonly startedAt: Micros;
  /** Client addresses of the etcd members. */
  readonly endpoints: readonly string[];
  /** Such a process is written for Node or Linux alone, so it gets none of our conventions. */
  readonly isOfProcfile: boolean;
  /** Where its line starts, whatever `chdir` does later. */
  readonly lineFolder: string | undefined;
  /** Whether it runs the tests of a Go package. */
  readonly isTest: boolean;
  /** The listeners of `process.on`. */
  readonly events = new EventEmitter();
  /** Tasks that came due while the host was paused, or the process frozen. */
  readonly held: Task[] = [];
  /** What a synchronous turn has in place of microtasks. */
  readonly deferred: (() => void)[] = [];
  /** Output after the last line break. */
  readonly unfinished = { out: "", err: "" };
  env: Record<string, string | undefined>;
  exitCode: number | undefined;
  directory: string | null = null;
  /** systemd's default. */
  umask = 0o022;
  isAlive = true;
  struckBy: Process["struckBy"] = null;
  turns = 0;
  failsCall = false;
  hasRealNode = false;
  polledCommand: string | undefined;
  lastSite: Site = NO_SITE;
  stacks: Stacks | null = null;
  /** Gives the ending that systemd sees, if another supervisor decides on a restart. */
  statusForUnit: ((ending: Ending) => Ending) | null = null;
  /** Number of timers and sockets that keep it alive. */
  references = 0;
  /** Since when it is in a checkpoint; null if it is not. */
  frozenAt: Micros | null = null;
  /** Time that it has spent in checkpoints. Its monotonic clocks leave that out, as in a time namespace. */
  frozenFor: Micros = 0;
  /** Whether its present turn answers a call that a package made while it loaded. */
  continuesLoad = false;
  /** The errors that packages got for I/O while they loaded. */
  readonly #refusedAtLoad = new WeakSet<object>();
  readonly #monotonicAtStart: Micros;
  readonly #secrets: Secrets;
  /** Null without a limit: for Go's tests, whose results are read from their output. */
  readonly #output: LimitedOutput | null;
  readonly #recentCalls = new RecentCalls();
  readonly #refused = new Set<string>();
  readonly #reachedPoints = new Set<string>();
  #reportedPointAt: Micros = 0;
  #isExiting = false;

  /** @param path - of the program's file */
  constructor(
    readonly run: ProcessRun,
    readonly node: NodeIndex,
    public daemon: Daemon,
    readonly path: string,
    { args, container, directory }: ProgramCommand & { readonly directory?: string },
    readonly engine: Pick<Engine, "isJavaScript" | "isSynchronous" | "runsOutside" | "patience">,
    readonly pod?: PodOfProcess,
  ) {
    const { hosts, clocks } = run.simulation;
    const { config, boots } = hosts[node] as (typeof hosts)[number];
    this.host = config.name;
    this.address = pod?.address ?? config.address;
    this.unit = daemon.unit;
    this.pid = daemon.pid;
    this.container = container;
    this.#secrets = secretsOf(run.simulation.scenario);
    this.random = run.generator(`program ${node} ${boots} ${daemon.pid}`);
    this.clock = clocks[node] as Clock;
    this.startedAt = run.at;
    this.#monotonicAtStart = run.uptimeOf(node);
    const { scenario } = run.simulation;
    const version = versionOn(run.simulation, node);
    const folder = version?.hosts.includes(this.host)
      ? (version.directories?.find(({ host }) => host === this.host)?.path ?? version.folders[0])
      : undefined;
    const start = directory ?? folder;
    const given = (text: string): string =>
      this.#secrets.reveal(start === undefined ? text : withRealPwd(text, start));
    this.argv = ["/usr/bin/node", path, ...args.map(given)];
    this.lineFolder = folder;
    this.isOfProcfile = folder !== undefined;
    if (folder !== undefined) this.directory = resolve(folder);
    this.isTest = runsGoTests(scenario);
    this.#output = this.isTest ? null : new LimitedOutput(run.outputBudget);
    if (this.isTest) this.directory = resolve(scenario.programs?.[0]?.module ?? "", "..");
    this.endpoints = scenario.withoutEtcd
      ? [MISSING_ETCD]
      : scenario.hosts.filter(({ member }) => member).map(({ address }) => `${address}:2379`);
    this.env = {
      HOSTNAME: this.host,
      ...(!this.isOfProcfile &&
        !this.isTest && {
          NAME: this.host,
          ORRERY_NAME: this.host,
          ETCD_ENDPOINTS: this.endpoints.join(),
        }),
    };
    for (const [name, value] of Object.entries(daemon.environment)) this.env[name] = given(value);
  }

  /** The time on the host's wall clock, in whole ms since 1970. */
  get wallMs(): number {
    return Math.floor(this.clock.read(this.run.at) / 1000);
  }

  /** Time since its start, which no step of the clock changes. */
  get uptime(): Micros {
    return this.run.at - this.startedAt - this.frozenFor;
  }

  /** Its monotonic clock. That is the host's, until a checkpoint has carried the process through a boot. */
  get monotonic(): Micros {
    return this.#monotonicAtStart + this.uptime;
  }

  enter(task: () => void, at: Micros = this.run.at, context?: AsyncResource): void {
    if (!this.isAlive) return;
    if (turn.process === this && !this.engine.isSynchronous) context ??= new AsyncResource("Task");
    this.run.add(at, { process: this, run: task, context });
  }

  soon(task: () => void): void {
    if (this.engine.isSynchronous) this.deferred.push(task);
    else queueMicrotask(task);
  }

  keepAlive(): () => void {
    let isHeld = true;
    this.references++;
    return () => {
      if (!isHeld) return;
      isHeld = false;
      // The end of a turn is where a process notices that nothing is left to do.
      if (--this.references === 0) this.enter(() => {});
    };
  }

  get isCutOff(): boolean {
    if (this.isAlive) return false;
    if (this.struckBy !== null) return true;
    // The other engines stop a program's code at its exit.
    return this.engine.isJavaScript;
  }

  get needsSite(): boolean {
    return this.run.isInspected || this.run.points.mayStrike(this);
  }

  siteOfCall(): Site {
    if (this.stacks !== null) return this.stacks.siteOfCall();
    // Formatting a stack may read source maps.
    return outside(() => {
      const lines = framesOf(deepError(""));
      return {
        place: firstPlace(lines, this.path),
        frames: lines.flatMap(
          (line) =>
            firstPlace([line], this.path.replace(/(?<=[/\\]node_modules)[/\\].*/, "")) || [],
        ),
      };
    });
  }

  survives(call: string, subject: string, given?: Site, crossesPages?: () => boolean): boolean {
    if (!this.isAlive) return !this.isCutOff;
    if (this.run.killsAtCall?.(this, call, subject, () => given ?? this.siteOfCall())) {
      this.#flush();
      [this.isAlive, this.struckBy] = [false, "kill-at-call"];
      this.run.schedule(this.run.at, () => this.reportEnd({ reason: "signal", signal: "SIGKILL" }));
      return false;
    }
    const hasFrames = this.run.isInspected || this.run.points.needsFrames(this, call, subject);
    const isTraced = hasFrames && isFileCall(call);
    this.lastSite = isTraced ? (given ?? this.siteOfCall()) : NO_SITE;
    const isAcrossPages = isTraced && crossesPages?.() === true;
    const { point: name, fault } = this.run.points.visit(
      this,
      call,
      subject,
      this.lastSite,
      isAcrossPages,
    );
    // Faults choose by the real subject. The name of a point lacks words with digits, so a secret in it would not be recognised.
    const shown = isFileCall(call) ? subject : shownRequest(this.run.simulation.scenario, subject);
    const point = shown === subject ? name : `${call} ${shown.split(" ")[0]} *`;
    // The check also asks whether the work continues, but a report of each call would be slow.
    const isDue = !this.#reachedPoints.has(point) || this.run.at - this.#reportedPointAt >= SECOND;
    // The points of a dependency are not swept, so they would only be listed as missed.
    if (isDue && !dependenciesOf(this.run.simulation.scenario).includes(this.host)) {
      this.run.reachedPoint(this, point);
      this.#reportedPointAt = this.run.at;
    }
    this.#reachedPoints.add(point);
    if (fault === undefined) {
      if (isTraced) this.#recentCalls.add(`${call} ${subject}`, this.lastSite, this.run.at);
      return true;
    }
    const goesOn = fault.kind === "fail-at-call" || fault.kind === "crash-after-call";
    this.failsCall = fault.kind === "crash-after-call" ? fault.fail : goesOn;
    if (!goesOn) this.#flush();
    const site = given ?? this.siteOfCall();
    this.note("program.struck", {
      fault: fault.id,
      by: fault.kind,
      call: `${call} ${shown}`,
      point,
      place: site.place,
      ...(hasFrames && { frames: tellingFrames(site), calls: this.#recentCalls.all }),
      ...(this.failsCall && isAcrossPages && call.startsWith("write") && { isShort: true }),
      ...(fault.kind === "crash-after-call" && { hasFailed: fault.fail }),
      ...(isBatch(fault) && { inBatch: this.run.points.batchOf(fault).struck.at(-1) }),
    });
    if (goesOn) return true;
    // `end` follows when the fault has acted on the host, so that a power loss comes before the closing of files.
    this.isAlive = false;
    this.struckBy = fault.kind;
    return false;
  }

  isLoadingPackage(): boolean {
    if (!this.engine.isJavaScript) return false;
    const origin = originOfCall(this.path);
    return origin === null ? this.continuesLoad : origin === "load";
  }

  continueLoad(task: () => void): void {
    const release = this.keepAlive();
    this.enter(() => {
      release();
      this.continuesLoad = true;
      task();
    });
  }

  refuse(what: string, why?: string): Error {
    const error = deepError(`${what} is not simulated`);
    if (this.isTest || (!this.engine.isJavaScript && why === undefined)) {
      const place = this.siteOfCall().place;
      const text = `${REFUSED}${what}${place && ` at ${place}`}`;
      if (this.isTest || !this.#refused.has(text))
        this.note("program.printed", { stream: "err", text });
      this.#refused.add(text);
      return Object.assign(error, { code: "ENOSYS" });
    }
    if (this.isLoadingPackage()) {
      const place =
        firstPlace(
          framesOf(error).filter(([file]) => !isUsers(file)),
          this.path,
        ) || this.siteOfCall().place;
      const text = `${IO_AT_LOAD}${what}${place && ` at ${place}`}`;
      this.note("program.printed", { stream: "err", text });
      this.#refusedAtLoad.add(error);
      return error;
    }
    const place = this.siteOfCall().place;
    const call = `${this.#secrets.mask(what)}${place && ` at ${place}`}`;
    const detail = `${this.host} used ${call}, ${why ?? NOT_SIMULATED}`;
    // No engine reaches an address outside of the simulation.
    const needsNative = (why ?? NOT_SIMULATED) === NOT_SIMULATED && !what.startsWith("the address");
    // A check then changes the engine. Logs have no runs with a purpose, and so lack this fact.
    if (needsNative && this.isAlive && this.run.simulation.scenario.workload?.purpose)
      this.note("program.lacked", { what: call, needsNative });
    if (this.isAlive) this.run.violate("program-io", detail, this.node);
    return error;
  }

  refuseStray(what: string): Error {
    const error = deepError(`${what} was called outside of the simulation`);
    const place = placeOf(error, this.path);
    const detail = `a program used ${what}${place && ` at ${place}`} after it had waited for something that is not simulated, such as a MessageChannel`;
    // A process that waits for nothing else has already ended.
    this.run.violate("program-io", detail, this.node);
    return error;
  }

  /** Records a line of its output, within the limit of the run. */
  printLine(line: PrintedLine): void {
    if (this.#output?.admits(line) !== false) this.note("program.printed", { ...line });
    else if (this.#output.withheld === 1) this.note("program.muted", { limit: OUTPUT_LIMIT });
  }

  /** Records a fact of this process, unless it has ended. */
  note<Kind extends LoggedKind>(kind: Kind, data: FactData<Kind, "unit">): void {
    if (this.isAlive) this.#record(kind, data);
  }

  #record<Kind extends LoggedKind>(kind: Kind, data: FactData<Kind, "unit">): void {
    const fact: Record<string, unknown> = { unit: this.unit, pid: this.pid, ...data };
    // Many servers print their settings when they start or fail.
    for (const field of ["text", "error"]) {
      const text = fact[field];
      // Known values come first, because their references say which secret it was.
      if (typeof text === "string") fact[field] = withoutSecrets(this.#secrets.mask(text));
    }
    this.run.record<LoggedKind>(this.host, kind, fact);
  }

  /** Records that it, or one of its children, ends by a signal of its own making. */
  noteCrash(signal: string, where: { readonly executable: string } | Pick<Site, "place">): void {
    this.note("program.crashed", { signal, ...where });
  }

  kill(signal: "SIGTERM" | "SIGKILL"): void {
    if (signal === "SIGKILL")
      this.run.schedule(this.run.at, () => this.end({ reason: "signal", signal }));
    else this.enter(() => this.signal(signal));
  }

  /** Delivers a signal, within a turn. */
  signal(signal: string): void {
    if (this.events.emit(signal, signal) || IGNORED.has(signal)) return;
    this.end({ reason: "signal", signal });
  }

  /** Takes an error that nothing caught, within a turn. */
  fail(error: unknown, origin: "uncaughtException" | "unhandledRejection"): void {
    if (!this.isAlive) return;
    if (this.engine.runsOutside) {
      // As a task of the runtime, it is a crash of the simulator and no end of the program.
      this.run.schedule(this.run.at, () => {
        throw error;
      });
      return;
    }
    if (origin === "unhandledRejection" && this.#refusedAtLoad.has(Object(error))) return;
    let fatal = error;
    try {
      if (origin === "unhandledRejection" && this.events.emit(origin, error)) return;
      if (this.events.emit("uncaughtException", error, origin)) return;
    } catch (second) {
      fatal = second;
    }
    const text = fatal instanceof Error ? `${fatal.name}: ${fatal.message}` : inspect(fatal);
    const place = placeOf(fatal, this.path);
    this.exit({ reason: "error", code: 1, error: place === "" ? text : `${text} (${place})` });
  }

  /** Calls the listeners of `exit` and ends, within a turn. */
  exit(ending: Ending & { readonly code: number }): void {
    if (!this.isAlive) return;
    try {
      if (!this.#isExiting) {
        this.#isExiting = true;
        this.events.emit("exit", ending.code);
      }
    } catch {
      // The process ends anyway.
    }
    this.end(ending);
  }

  /** Ends if nothing keeps it alive, within a turn. */
  exitIfIdle(): void {
    if (this.references > 0) return;
    this.events.emit("beforeExit", this.exitCode ?? 0);
    if (this.references === 0) this.exit({ reason: "exit", code: this.exitCode ?? 0 });
  }

  end(ending: Ending): void {
    const isByHost = ending.reason === "killed" || ending.reason === "host-down";
    if (!this.isAlive && !(this.struckBy !== null && isByHost)) return;
    this.#flush();
    this.reportEnd(ending);
  }

  protected reportEnd(ending: Ending): void {
    this.#record("program.ended", ending);
    this.isAlive = false;
    this.run.ended(this, ending);
  }

  #flush(): void {
    const { omitted = 0, lines = [] } = this.#output?.takeLast() ?? {};
    if (omitted > 0) this.note("program.muted", { limit: OUTPUT_LIMIT, omitted });
    for (const line of lines) this.note("program.printed", { ...line });
    for (const stream of ["out", "err"] as const) {
      const text = this.unfinished[stream];
      if (text !== "") this.note("program.printed", { stream, text });
    }
  }
}

/** `swap`, for the runtime's own functions, which know more of a process than its parts do. */
export const replace = swap as <Arguments extends unknown[]>(
  owner: object,
  name: string,
  fake: (process: SimulatedProcess, ...given: Arguments) => unknown,
  isIo?: (...given: unknown[]) => boolean,
) => void;
