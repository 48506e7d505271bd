/** Starts a daemon in this process, and carries out the effects of its machine. */
import { createHash, randomInt } from "node:crypto";
import type { AnyDaemon, AnyStimulus, DaemonFact } from "../../core/host/index.js";
import { type Diagnostic, unreachable } from "../../core/kernel/index.js";
import { DAEMON_PROGRAM, valueText } from "../../core/view/index.js";
import { contentOf, LiveWorld, Recorder, type RunningMachine, realClock } from "../live/index.js";
import { openSegments } from "../recording/index.js";
import { plainCopy } from "./datagram.js";
import { DropCounter } from "./drops.js";
import { DaemonError, messageOf } from "./error.js";
import { EtcdCalls } from "./etcd.js";
import { Folder } from "./folder.js";
import type { DaemonCounts, DaemonEnding, RunningDaemon } from "./handle.js";
import {
  daemonMachine,
  type ProcessConfig,
  type ProcessEffect,
  type ProcessState,
  type ProcessStimulus,
  recapOf,
  userStateOf,
} from "./machine.js";
import { Messenger } from "./messenger.js";
import { Network } from "./network.js";
import { checkDefinition, type RunDaemonOptions, type Settings, settingsOf } from "./options.js";
import { Outlet } from "./outlet.js";
import { StoreQueue } from "./stores.js";
import { listenToProcess, notifyReady, setExitCode } from "./supervisor.js";

/** What a process has opened before its first step. */
interface Resources {
  readonly folder: Folder;
  readonly network: Network;
  readonly etcd: EtcdCalls;
  readonly recording: ReturnType<typeof openSegments>;
}

/** @throws DaemonError, after it has freed all that it had taken */
export async function startDaemon(
  definition: AnyDaemon,
  options: RunDaemonOptions,
): Promise<RunningDaemon<unknown, unknown>> {
  let settings: Settings;
  let resources: Resources;
  try {
    checkDefinition(definition);
    settings = settingsOf(options);
    resources = await openResources(definition.program, settings);
  } catch (error) {
    throw named(definition?.program, error);
  }
  const daemon = new RealDaemon(definition, settings, resources);
  if (daemon.hasFailed) await daemon.ended;
  return daemon;
}

/** Puts the call before the message. Any other error is a bug of ours, and keeps its stack. */
function named(program: unknown, error: unknown): unknown {
  if (!(error instanceof DaemonError)) return error;
  const message = `runDaemon(${typeof program === "string" ? program : ""}): ${error.message}`;
  return new DaemonError(message, error.cause === undefined ? {} : { cause: error.cause });
}

async function openResources(program: string, settings: Settings): Promise<Resources> {
  const { host, own, peers, others, logBytes, logFiles } = settings;
  const etcd = await EtcdCalls.to(settings.etcd);
  // The port comes first, so that a copy with the wrong `host` does not claim a new folder.
  const network = await Network.open(own, [...peers, ...others]);
  let folder: Folder | undefined;
  try {
    folder = await Folder.open(settings.folder, program, host);
    const started = new Date().toISOString();
    const origin = { program: DAEMON_PROGRAM, started, daemon: program, host };
    const refusal = { option: folder.log, errorOf: logError };
    const recording = openSegments(
      folder.log,
      origin,
      { bytes: logBytes, files: logFiles },
      refusal,
    );
    return { folder, network, etcd, recording };
  } catch (error) {
    folder?.close();
    await network.close();
    throw error;
  }
}

const logError = ({ position, found }: Diagnostic): DaemonError =>
  new DaemonError(
    `cannot write the log ${position.file}: found ${found}. Check the disk, or move the log away to begin a new one, which keeps the stored value`,
  );

function configOf(
  program: string,
  settings: Settings,
  { folder, network }: Resources,
): ProcessConfig {
  const { host, peers, others, args, environment } = settings;
  return {
    host,
    machineId: createHash("sha256").update(host).digest("hex").slice(0, 32),
    address: network.address,
    version: "",
    boot: folder.found.starts,
    unit: `${program}.service`,
    argv: [program, ...args],
    environment: { ...environment },
    seed: randomInt(2 ** 32),
    peers: peers.map(({ name }) => name),
    stored: structuredClone(folder.found.value),
    ...(others.length === 0 ? {} : { others: others.map(({ name }) => name) }),
  };
}

/** A check has one version of each daemon, so a message that only fails for real most likely comes from another version. */
function adviceOn(stimulus: AnyStimulus | undefined): string {
  if (stimulus?.kind !== "message") return "";
  const { from, message } = stimulus;
  return ` The message was ${valueText(message)}, from ${from}. Check that ${from} runs a version whose messages this one can read.`;
}

class RealDaemon implements RunningDaemon<unknown, unknown> {
  readonly #program: string;
  readonly #host: string;
  readonly #resources: Resources;
  readonly #recorder: Recorder;
  readonly #world: LiveWorld;
  readonly #machine: RunningMachine<ProcessStimulus>;
  readonly #stores: StoreQueue;
  readonly #drops: DropCounter;
  readonly #messenger: Messenger;
  readonly #stopListening: () => void;
  readonly #facts = new Outlet<DaemonFact>();
  readonly #logged = new Outlet<DaemonFact>();
  readonly #counts = { steps: 0, stored: 0 };
  readonly #ready = Promise.withResolvers<boolean>();
  readonly #closed = Promise.withResolvers<DaemonEnding>();
  #state: ProcessState | null = null;
  /** The facts of the current step as the daemon has pushed them. The guard turns each into one `host.daemon-said`. */
  #pushed: DaemonFact[] = [];
  /** The stimulus of the current step as the log has it, because the step may change its message. */
  #stimulus: AnyStimulus | undefined;
  /** What the daemon's code has thrown. The guard keeps only its message. */
  #thrown: unknown;
  #failure: unknown = null;
  #hasEnded = false;

  readonly facts = this.#facts.values;
  readonly logged = this.#logged.values;
  readonly ready = this.#ready.promise;
  readonly ended = this.#closed.promise.then((ending) => {
    if (this.#failure !== null) throw named(this.#program, this.#failure);
    setExitCode(this.#program, ending);
    return ending;
  });

  constructor(definition: AnyDaemon, settings: Settings, resources: Resources) {
    const { program, catches = [] } = definition;
    const { host } = settings;
    const { recording, folder, network } = resources;
    this.#program = program;
    this.#host = host;
    this.#resources = resources;
    const recap = () =>
      (this.#state === null ? [] : recapOf(program, this.#state)).map((fact) => ({
        fact: contentOf("fact", "", fact),
        host,
      }));
    const { sink, seq, at, isFull, next } = recording;
    // After a failed step the state may be anything, and a new file would begin with it.
    const segments = {
      isFull: () => this.#state?.process?.hasEnded === false && isFull(),
      next,
      recap,
    };
    this.#recorder = new Recorder(sink, seq, at, segments);
    const clock = realClock(at);
    this.#world = new LiveWorld(
      this.#recorder,
      clock,
      (error) => this.#abort(error),
      (stimulus) => ({ ...stimulus, now: Date.now() * 1_000 }),
    );
    this.#stores = new StoreQueue(
      (value) => folder.store(value),
      (error) => this.#fail(error),
    );
    this.#drops = new DropCounter(clock, (drops) => this.#deliver({ kind: "dropped", ...drops }));
    this.#stopListening = listenToProcess(
      catches,
      (signal) => this.#deliver({ kind: "signal", signal }),
      (ending) => this.#end(ending),
    );
    this.#messenger = new Messenger({
      program,
      settings,
      network,
      clock,
      drops: this.#drops,
      deliver: (from, message) => this.#deliver({ kind: "message", from, message }),
    });
    this.#world.started(DAEMON_PROGRAM, new Date());
    const machine = daemonMachine(this.#watched(definition));
    const create = (config: ProcessConfig): ProcessState => {
      this.#state = machine.create(config);
      return this.#state;
    };
    this.#machine = this.#world.run<
      ProcessConfig,
      ProcessState,
      ProcessStimulus,
      DaemonFact,
      ProcessEffect
    >(
      host,
      { ...machine, create },
      configOf(program, settings, resources),
      (effect, cause) => this.#perform(effect, cause),
      (fact) => this.#publish(fact),
    );
    this.#deliver({ kind: "start" });
    setImmediate(() => {
      this.#facts.forgetStart();
      this.#logged.forgetStart();
    });
  }

  get hasFailed(): boolean {
    return this.#failure !== null;
  }

  get state(): unknown {
    return structuredClone(this.#state && userStateOf(this.#state));
  }

  get counts(): DaemonCounts {
    const dropped = { ...this.#drops.totals };
    return { ...this.#counts, ...this.#messenger.counts, dropped };
  }

  get log(): string {
    return this.#resources.folder.log;
  }

  readonly request = (value: unknown): void => {
    if (this.#hasEnded)
      throw named(this.#program, new DaemonError("the daemon has ended, and takes no requests"));
    let request: unknown;
    try {
      request = plainCopy("the request", value);
    } catch (error) {
      throw new TypeError(messageOf(error));
    }
    this.#deliver({ kind: "request", request });
  };

  readonly stop = async (): Promise<void> => {
    this.#end({ kind: "stopped" });
    await this.#closed.promise;
  };

  /** The same daemon, whose facts and errors this object sees before the guard changes them. */
  #watched(definition: AnyDaemon): AnyDaemon {
    const noting = <Result>(work: () => Result): Result => {
      try {
        return work();
      } catch (error) {
        this.#thrown = error;
        throw error;
      }
    };
    return {
      program: definition.program,
      create: (copy) => noting(() => definition.create(copy)),
      step: (state, stimulus, now, { facts, effects }) => {
        this.#counts.steps++;
        const pushed: DaemonFact[] = [];
        this.#pushed = pushed;
        const result = noting(() =>
          definition.step(state, stimulus, now, { facts: pushed, effects }),
        );
        for (const fact of pushed) facts.push(fact);
        return result;
      },
    };
  }

  #deliver(stimulus: ProcessStimulus, cause: number | null = null): void {
    this.#machine.deliver(stimulus, cause);
  }

  #publish(fact: DaemonFact): void {
    if (fact.kind === "host.daemon-stepped") this.#stimulus = fact.stimulus as AnyStimulus;
    if (fact.kind === "host.daemon-threw") {
      const message = `the daemon failed on ${this.#host}, ${fact.message}.${adviceOn(this.#stimulus)} Its steps are in ${this.log}`;
      this.#failure ??= new DaemonError(message, { cause: this.#thrown });
    }
    // A subscriber must not reach the state through a fact, nor an effect that is still to be carried out.
    this.#logged.next(structuredClone(fact));
    const pushed = fact.kind === "host.daemon-said" ? this.#pushed.shift() : undefined;
    if (pushed !== undefined) this.#facts.next(structuredClone(pushed));
  }

  #perform(effect: ProcessEffect, cause: number): void {
    const { etcd } = this.#resources;
    switch (effect.kind) {
      case "send":
        this.#messenger.send(effect.to, effect.message);
        return;
      case "store":
        this.#stores.add(effect.value, () => {
          this.#counts.stored++;
          this.#deliver({ kind: "stored", value: plainCopy("value", effect.value) }, cause);
        });
        return;
      case "etcd-call":
        etcd.call(
          effect.id,
          effect.request,
          effect.timeout ?? 0,
          (reply) => this.#deliver({ kind: "etcd-reply", id: effect.id, reply }, cause),
          (error) => this.#fail(error),
        );
        return;
      case "etcd-cancel":
        etcd.cancel(effect.id);
        return;
      case "ready":
        this.#ready.resolve(true);
        notifyReady();
        return;
      case "end":
        this.#close(effect.ending);
        return;
      case "arm-timer":
      case "cancel-timer":
        throw new Error("a live world keeps its timers itself");
      default:
        unreachable(effect);
    }
  }

  /** Ends the daemon through its machine, so that the log has the end. */
  #end(ending: DaemonEnding): void {
    this.#messenger.countOverflows();
    this.#drops.flush();
    this.#deliver({ kind: "stop", ending });
  }

  #fail(error: unknown): void {
    this.#failure ??= error;
    this.#end({ kind: "exit", code: 1 });
  }

  /** Ends the daemon when its world has stopped, because the log cannot be written. */
  #abort(error: unknown): void {
    this.#failure ??= error;
    this.#close({ kind: "exit", code: 1 });
  }

  /** The log is complete when this returns, because a signal may end the process next. */
  #close(ending: DaemonEnding): void {
    if (this.#hasEnded) return;
    this.#hasEnded = true;
    const { etcd, folder } = this.#resources;
    this.#world.stop();
    this.#stopListening();
    this.#drops.flush();
    etcd.close();
    try {
      this.#recorder.end();
    } catch (error) {
      this.#failure ??= error;
    }
    this.#ready.resolve(false);
    this.#facts.complete();
    this.#logged.complete();
    void Promise.all([this.#stores.idle(), this.#messenger.close()]).then(() => {
      folder.close();
      this.#closed.resolve(ending);
    });
  }
}
