import type { Assignment, Values } from "../unitfile/index.js";
import { parseSignal } from "../unitfile/index.js";
import type { KillSignal } from "./kill-signal.js";

/** Values of KillMode=. */
export const KILL_MODES = ["control-group", "mixed", "process", "none"] as const;
/** One of `KILL_MODES`. */
export type KillMode = (typeof KILL_MODES)[number];

/** How a unit's processes are stopped (systemd.kill(5)). */
export interface KillConfig {
  readonly killMode: KillMode;
  readonly killSignal: KillSignal;
  readonly restartKillSignal: KillSignal | null;
  readonly finalKillSignal: KillSignal;
  readonly watchdogSignal: KillSignal;
  readonly sendSigkill: boolean;
  readonly sendSighup: boolean;
}

/** The defaults of `KillConfig`. */
export const ZERO_KILL: KillConfig = {
  killMode: "control-group",
  killSignal: "SIGTERM",
  restartKillSignal: null,
  finalKillSignal: "SIGKILL",
  watchdogSignal: "SIGABRT",
  sendSigkill: true,
  sendSighup: false,
};

const KILL_SIGNALS = [
  "SIGTERM",
  "SIGKILL",
  "SIGHUP",
  "SIGINT",
  "SIGQUIT",
  "SIGUSR1",
  "SIGUSR2",
  "SIGABRT",
] as const satisfies readonly KillSignal[];

const SIGNAL_KEYS = new Map<
  string,
  "killSignal" | "restartKillSignal" | "finalKillSignal" | "watchdogSignal"
>([
  ["KillSignal", "killSignal"],
  ["RestartKillSignal", "restartKillSignal"],
  ["FinalKillSignal", "finalKillSignal"],
  ["WatchdogSignal", "watchdogSignal"],
]);

/** Reads a setting of systemd.kill(5). Returns false for other settings and unsupported signals. */
export function readKill(
  draft: { -readonly [Key in keyof KillConfig]: KillConfig[Key] },
  at: Assignment,
  values: Values,
): boolean {
  const field = SIGNAL_KEYS.get(at.key);
  if (field !== undefined) {
    const signal = KILL_SIGNALS.find((candidate) => candidate === parseSignal(at.value));
    if (signal !== undefined) draft[field] = signal;
    return signal !== undefined;
  }
  switch (at.key) {
    case "KillMode":
      draft.killMode = values.oneOf(at, KILL_MODES, draft.killMode);
      return true;
    case "SendSIGKILL":
      draft.sendSigkill = values.boolean(at, draft.sendSigkill);
      return true;
    case "SendSIGHUP":
      draft.sendSighup = values.boolean(at, draft.sendSighup);
      return true;
    default:
      return false;
  }
}
