import { isAbsolute, join, relative } from "node:path";
import type { LogRecord, Micros } from "../../../core/kernel/index.js";
import type { TraceNote } from "../../../core/view/index.js";
import type { ContainerSpec } from "../../scenario/index.js";

/** What the repeated run of a failure gives its report. Logs lack most of it, because it is costly, and stored logs must repeat. */
export interface Evidence {
  /** The log up to the violation. Its facts about files also have the stacks of their calls. */
  readonly records: readonly LogRecord[];
  readonly disks: readonly KeptDisk[];
  readonly trace: readonly TraceNote[];
  /** Where the goroutines of each Go process wait at the end of a complete run. */
  readonly waits: readonly {
    /** The host of the process. */
    readonly host: string;
    /** Where its goroutines wait, in lines. */
    readonly lines: readonly string[];
  }[];
}

/** The files of a host, as its first process after the last fault found them. Without a restart, they are those of the end. */
export interface KeptDisk {
  readonly host: string;
  readonly at: Micros;
  /** How that process was started: the name of its program, its arguments, and the variables of its unit. */
  readonly module: string;
  readonly args: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
  /** The flags of its container, if a unit has created one. */
  readonly launch?: Partial<ContainerSpec>;
  /** The absolute path of the project, and the way from there to the process's working directory. */
  readonly root: string;
  readonly directory: string;
  readonly files: readonly {
    /** As `keptPath` gives it. */
    readonly path: string;
    readonly size: number;
    /** Its permissions. */
    readonly mode: number;
    /** Its parts by their offsets. The rest up to `size` is zeros. Null for a folder. */
    readonly content: readonly { readonly at: number; readonly bytes: Uint8Array }[] | null;
  }[];
  /** Symbolic links from one kept path to another. */
  readonly links: readonly { readonly path: string; readonly target: string }[];
  /** Real files that may hold secrets, with their absolute paths in place of their content. */
  readonly withheld: readonly {
    readonly path: string;
    readonly source: string;
    /** The program may write it, so it must get a copy and no link. */
    readonly mayBeData?: true;
  }[];
  /** Files that did not fit, or could not be read. */
  readonly omitted: number;
}

/** Where an absolute path of a host is in its kept folder. A path outside of the project begins with `_root`. */
export function keptPath(root: string, path: string): string {
  const inner = relative(root, path);
  return /^\.\.(?:\/|$)/.test(inner) || isAbsolute(inner) ? join("_root", path) : inner;
}

/** The data of the fact `program.reached`. */
export interface NumberedPoint {
  /** The number of the point, as a fault's `point` takes it. */
  readonly number: number;
  /** The call and its file, such as `write log-*`. */
  readonly point: string;
  /** Whether the write crosses the boundary of a page. */
  readonly isAcrossPages: boolean;
  /** The source lines of the call. */
  readonly frames: readonly string[];
  /** How the `points` of a batch name it. Only the runs of a search have that. */
  readonly inBatch?: string;
}

/** An expression whose value the trace gets whenever a Node program reaches a line. */
export interface Probe {
  /** The end of its path. */
  readonly file: string;
  readonly line: number;
  readonly expression: string;
}
