/**
 * systemd 252 as a deterministic state machine: it reads unit files, resolves dependencies, runs jobs
 * and tracks processes. Tests compare it with a real systemd; see docs/internals/conformance.md.
 *
 * `systemd` is the machine. It starts with a `boot` stimulus, answers every `systemd-call` with a
 * `systemd-reply`, and asks its world to start (`exec`) and signal (`kill`) processes and to run timers:
 *
 * ```ts
 * const state = systemd.create({ hostname: "h1", machineId: "0123456789abcdef0123456789abcdef" });
 * const vendorUnits = [{ name: "web.service", text: "[Service]\nExecStart=/bin/web\n" }];
 * const boot = { kind: "boot", defaultTarget: "multi-user.target", bootId: "b", vendorUnits } as const;
 * stepInPlace(systemd, state, boot, 0);
 * const request = { call: "start", unit: "web.service", mode: "replace" } as const;
 * const { effects } = stepInPlace(systemd, state, { kind: "systemd-call", id: 1, request }, 0);
 * viewUnit(state, "web.service")?.activeState; // "active"
 * ```
 *
 * `diagnoseUnit` checks a single unit file as `systemd-analyze verify` does. The folders, from the
 * bottom: `unitfile` (syntax), `config` (settings), `state`, `unit` (what each type does), `job`.
 */

export type { HostAction, JobMode, KillSignal } from "./config/index.js";
export { DEPENDENCIES, readConfig } from "./config/index.js";
export { diagnoseUnit, type UnitDiagnosis, type UnitFault, type UnitFinding } from "./diagnose.js";
export { systemd } from "./manager.js";
export {
  type ActiveState,
  type Boot,
  type ExecProcess,
  type KillProcess,
  type KillWho,
  type LoadState,
  PATH,
  type ProcessExited,
  type ProcessReady,
  type SystemdCall,
  type SystemdEffect,
  type SystemdFact,
  type SystemdReplied,
  type SystemdReply,
  type SystemdRequest,
  type SystemdState,
  type SystemdStimulus,
  type UnitChanged,
  type UnitStatus,
  viewUnit,
} from "./state/index.js";
export {
  BASE_UNITS,
  directivesOf,
  FOREVER,
  isUtc,
  nextElapse,
  parseCalendar,
  parseCommands,
  parseEnvironmentFile,
  parseSpan,
  parseUnitFile,
  parseUnitName,
  type UnitName,
  type UnitOption,
  unescapeName,
  unitNamesIn,
  type ValueEffect,
  type ValueKind,
  type ValueProblem,
} from "./unitfile/index.js";
