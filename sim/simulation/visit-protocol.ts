/** What `orrery shell` and the programs' thread say to each other. A visit is a user's command in a run that was executed again. */

import type { LogRecord, Micros } from "../../core/kernel/index.js";

export interface TerminalSize {
  readonly rows: number;
  readonly columns: number;
}

/** Executes a run up to a moment. The reply is an `Arrival`. */
export interface Reach {
  readonly at: Micros;
  /** A host, a pod, `pod/container` or `host/unit`. */
  readonly place: string;
  /** Kinds of the facts that the reply has. */
  readonly kinds: readonly string[];
}

/** Starts the command. The reply is a `VisitProgress`. */
interface Enter {
  readonly step: "enter";
  /** For `sh -c`. */
  readonly script: string;
  /** Null if the user has no terminal. */
  readonly size: TerminalSize | null;
  /** `image`: the container's own programs. `tools`: those of this machine. `disk`: the same, without a network. */
  readonly way: "image" | "tools" | "disk";
  readonly dropsFaults: boolean;
}

/** Lets the command go on. The reply is a `VisitProgress`. */
interface Continue {
  readonly step: "continue";
  /** Null ends the input. */
  readonly input: readonly (Uint8Array | null)[];
  readonly size: TerminalSize | null;
}

export type VisitStep = Enter | Continue;

export interface Arrival {
  readonly facts: readonly LogRecord[];
  /** The real files that the programs have loaded or opened. */
  readonly files: readonly string[];
  /** `gone`: a pod that has ended. `absent`: one that has not started yet. */
  readonly state: "up" | "off" | "booting" | "paused" | "gone" | "absent";
  /** If the place is a host, its containers that run. Each is a place of its own. */
  readonly containers: readonly string[];
  /** Null unless the place is a container. */
  readonly container: {
    readonly name: string;
    readonly isRunning: boolean;
    readonly hasShell: boolean;
  } | null;
}

/** Something for the user to see. */
export type Shown =
  | { readonly kind: "out" | "err"; readonly bytes: Uint8Array }
  | { readonly kind: "fact"; readonly fact: LogRecord }
  | { readonly kind: "note"; readonly text: string };

export interface VisitProgress {
  readonly at: Micros;
  readonly shown: readonly Shown[];
  /** `input`: nothing else can wake the command. `either`: a peer or a timer can too. */
  readonly waitsFor: "input" | "either" | "time";
  /** The command's exit code; null while it runs. */
  readonly code: number | null;
}

/** Where the tools of this machine find the files of a container. */
export const CONTAINER_VIEW = "/container";

/** The file from which a visitor reads the time of the run. */
export const TIME_FILE = "/proc/orrery-time";
