import type { Micros } from "../../../core/kernel/index.js";

/** One message of a real log, without the layers of its collector and its logger. A text that the log lacks is "". */
export interface Entry {
  /** Path as the user can open it, relative to the folder or archive that was given. */
  readonly file: string;
  /** Line of the file on which the message begins, from 1. */
  readonly line: number;
  /** Time since 1970 by the clock of the host, with an inferred year and zone; that of the entry before if it has none. */
  readonly at: Micros;
  /** From the prefix, else from the path. */
  readonly host: string;
  /** `none`: neither names a host, and `host` is only a label, such as the name of the file. */
  readonly hostFrom: "line" | "path" | "none";
  /** The tag of the journal or the name of the container, such as `etcd`, `systemd` or `kernel`; `kubernetes-event` for an event. */
  readonly program: string;
  readonly pid: string;
  /** The unit of the process that wrote it. */
  readonly unit: string;
  /** Differs between the boots of a host, as far as the log shows them. */
  readonly boot: string;
  readonly level: "debug" | "info" | "warning" | "error" | "fatal" | "";
  /** With its further lines, joined by newlines. Of a structured line only its `msg`. */
  readonly message: string;
  /** The message as its logger wrote it, without the prefix of the collector. */
  readonly original: string;
  /** Fields of zap, logrus, klog, the journal or a Kubernetes event, by their own names. */
  readonly fields: Readonly<Record<string, unknown>>;
}
