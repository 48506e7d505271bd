import type { MessagePort } from "node:worker_threads";
import type { HostStimulus, Packet } from "../../core/host/index.js";
import type { Micros, NodeIndex } from "../../core/kernel/index.js";
import type { NewPod } from "../actors/index.js";
import type { Activity, FaultPlan, PluginSpec, Scenario, ScriptStep } from "../scenario/index.js";
import type { Reach, VisitStep } from "./visit-protocol.js";

/** The invariants that only the runtime of programs can see violated. */
export type ProgramInvariant = "program-io" | "program-loop" | "program-limit";

/** Whether a violation shows a limit of the simulation, and no fault of the program. Its run has no verdict. */
export const isBeyondSimulation = (invariant: string | undefined): boolean =>
  invariant === "program-io" || invariant === "program-limit";

/** What users' programs do to a simulation. */
export type ProgramAct =
  | { readonly kind: "send"; readonly node: NodeIndex; readonly packet: Packet }
  /** A packet of a program takes up a link, and draws its delay. */
  | {
      readonly kind: "delay";
      readonly node: NodeIndex;
      readonly to: NodeIndex;
      readonly bytes: number;
    }
  /** The first data of a process has passed over a connection. It is no fact, because stored logs must repeat. */
  | { readonly kind: "communicated"; readonly host: string; readonly unit: string }
  /** A process has reached a point of I/O for the first time. It is no fact either. */
  | { readonly kind: "point"; readonly host: string; readonly unit: string; readonly point: string }
  /** Only while a fault waits for it. */
  | { readonly kind: "activity"; readonly activity: Activity }
  | { readonly kind: "fact"; readonly host: string; readonly fact: string; readonly data: unknown }
  /** In the drills of an upgrade, the client does what an operator or a controller would. */
  | { readonly kind: "stimulus"; readonly node: NodeIndex; readonly stimulus: HostStimulus }
  | {
      readonly kind: "pods";
      readonly created: readonly NewPod[];
      readonly retired: readonly number[];
    }
  | {
      readonly kind: "exit";
      readonly node: NodeIndex;
      readonly pid: number;
      readonly code: number;
      readonly signal?: string;
    }
  | {
      readonly kind: "violation";
      readonly node: NodeIndex;
      readonly invariant: ProgramInvariant;
      readonly detail: string;
    };

/** An act, its time, and the number of events before it, which shows that both copies of the simulation agree. */
export type TimedAct = readonly [at: Micros, events: number, act: ProgramAct];

/** A run for the programs' thread. */
export interface ProgramSetup {
  readonly scenario: Scenario;
  readonly seed: number;
  readonly plan: FaultPlan;
  /** Where the modules of plugins and programs are, by their paths in the scenario. */
  readonly paths: Readonly<Record<string, string>>;
  /** Numbers of the turns that seemed endless before. They are run with a profiler and a time limit. */
  readonly suspects: readonly number[];
  /** As `Simulation.prolong`. */
  readonly lastsUntil?: Micros | undefined;
  /** Calls of `Simulation.reseed`, in order. */
  readonly reseeds: readonly { readonly at: Micros; readonly seed: number }[];
}

export type ProgramRequest =
  /** The reply shows that the thread has started. */
  | { readonly kind: "ping" }
  /** Loads a program and what it imports, without running it. */
  | { readonly kind: "load"; readonly path: string; readonly program?: PluginSpec }
  /** Executes a run that the caller does not follow. `campaign/runners/whole-run.ts` defines the task and its result. */
  | { readonly kind: "whole-run"; readonly setup: ProgramSetup; readonly task: object }
  /** These two are the requests of `orrery shell`. */
  | { readonly kind: "reach"; readonly setup: ProgramSetup; readonly reach: Reach }
  | { readonly kind: "visit"; readonly visit: VisitStep }
  /** Continues the thread's run, or begins another one. */
  | {
      readonly kind: "run";
      readonly setup: ProgramSetup | null;
      readonly until: Micros;
      /** What a test has added to the script of the thread's run. */
      readonly steps?: readonly ScriptStep[];
      /** As `Simulation.prolong`. */
      readonly lastsUntil?: Micros | undefined;
      /** The run stops early, at the first time after this one that has a fact. */
      readonly newsAfter?: Micros | undefined;
    };

export interface ProgramReply {
  readonly acts: readonly TimedAct[];
  /** The time that a run has reached. */
  readonly at?: Micros | undefined;
  /** Of a whole run that has ended. */
  readonly result?: object;
  /** Why the request failed. */
  readonly error?: string;
  /** The run cannot go on, and the thread is unusable. */
  readonly isStuck?: boolean;
  /** The thread holds much memory, and should be replaced before the next run. */
  readonly isWorn?: boolean;
}

/** The line that the runtime prints for a process whose export it takes for a request handler. A check repeats it. */
export const UNCALLED_EXPORT =
  "Orrery did not call the default export, because it has several parameters. If it starts the program, name it main; if not, make it a named export";

/** Begins the line that the runtime prints for such I/O, before the call and its place. A check repeats it. */
export const IO_AT_LOAD = "while it loaded, a package tried I/O that is not simulated: ";

/** The same for a call that a Go or native program got an error from. */
export const REFUSED = "Orrery returned an error from a call that it does not simulate: ";

/** Indexes of the numbers that both threads share. */
export const SHARED = {
  /** 1 once the reply is in the port. */
  replied: 0,
  /** Counts the turns of all runs. */
  progress: 1,
  /** Number of the present turn in its run; 0 between turns, and at most 0 while a package loads. */
  turn: 2,
  /** Counts the simulated seconds of whole runs since the caller last looked. */
  seconds: 3,
  /** How many times longer than usual the present turn may take. */
  patience: 4,
} as const;

/** The `workerData` of the programs' thread. */
export interface ProgramThreadData {
  readonly port: MessagePort;
  readonly shared: Int32Array;
}
