import type { LogRecord, Micros } from "../../core/kernel/index.js";

/** What the repeated run of a failure gives its report. Logs lack most of it, because it is costly, and stored logs must repeat. */
export interface Evidence {
  /** The log up to the violation. Its facts about files also have the stacks of their calls. */
  readonly records: readonly LogRecord[];
  readonly disks: readonly KeptDisk[];
  /** Where the goroutines of each Go process wait at the end of a complete run. */
  readonly waits: readonly { readonly host: string; readonly lines: readonly string[] }[];
}

/** The files of a host, as its first process after the last fault found them. Without a restart, they are those of the end. */
export interface KeptDisk {
  readonly host: string;
  readonly at: Micros;
  /** How that process was started: the name of its program, its arguments, and the variables of its unit. */
  readonly module: string;
  readonly args: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
  readonly files: readonly {
    /** From the process's folder. A path outside of that begins with `_root`. */
    readonly path: string;
    readonly size: number;
    /** Zeros follow up to `size`. Null for a folder. */
    readonly content: Uint8Array | null;
  }[];
  /** Files that did not fit. */
  readonly omitted: number;
}

/** The data of the fact `program.reached`. */
export interface NumberedPoint {
  readonly number: number;
  readonly point: string;
  readonly isAcrossPages: boolean;
  readonly frames: readonly string[];
}
