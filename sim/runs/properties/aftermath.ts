/** What the built-in client has seen of a fault, beside the fate of its writes. Logs have these as parts of `program.audited`. */
import type { Micros } from "../../../core/kernel/index.js";

/** Of a short run. */
export interface Aftermath {
  /** When a write was first confirmed after the faults. */
  readonly resumedAt?: Micros;
  /** What the user's own servers have printed, or died of. */
  readonly complaint?: string;
  readonly exit?: string;
  /** The writes that failed although all servers were up. `reply` is that of the first, in quotes. */
  readonly needless?: {
    readonly count: number;
    readonly reply: string;
    /** `hang`: a server has waited on a dead connection. `delay`: the reply was too late for another reason. */
    readonly kind: "error" | "hang" | "delay";
  };
  /** The hosts that the client's requests have not used, nor missed. */
  readonly unmet?: readonly string[];
  /** The servers that used a dependency regularly before the fault, and have had no reply from it since. */
  readonly stopped?: readonly { readonly host: string; readonly dependency: string }[];
  /** The same for those that have had one, but take no part in the client's requests. */
  readonly workers?: readonly string[];
  /** Says so if Docker has left a container down. */
  readonly leftDown?: string;
  /** Of a drill of pods: the requests from its event on, those that failed, and the time from the first of these to the last. */
  readonly requests?: { readonly sent: number; readonly failed: number; readonly outage: Micros };
}

/** Why a service takes no more writes. */
export interface OutageCause {
  readonly kind: "left-down" | "exited" | "waits" | "gave-up" | "never-reconnects" | "still-fails";
  /** Only the repeated run for a report has the user's lines in it. */
  readonly text: string;
  readonly remedy: string;
}
