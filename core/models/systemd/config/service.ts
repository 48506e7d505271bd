import type { Micros } from "../../../kernel/index.js";
import type { Command } from "../unitfile/index.js";
import {
  type Assignment,
  FOREVER,
  parseSignal,
  parseSpan,
  type Reader,
  readStartLimit,
  type Values,
} from "../unitfile/index.js";
import { type EmergencyActions, readAction } from "./emergency.js";
import { type EnvironmentConfig, readEnvironment } from "./environment.js";
import { type KillConfig, readKill, ZERO_KILL } from "./kill.js";

/** Values of Type=. */
export const SERVICE_TYPES = [
  "simple",
  "exec",
  "forking",
  "oneshot",
  "dbus",
  "notify",
  "idle",
] as const;
/** One of `SERVICE_TYPES`. */
export type ServiceType = (typeof SERVICE_TYPES)[number];

/** Values of Restart=. */
export const RESTARTS = [
  "no",
  "on-success",
  "on-failure",
  "on-abnormal",
  "on-watchdog",
  "on-abort",
  "always",
] as const;
/** One of `RESTARTS`. */
export type Restart = (typeof RESTARTS)[number];

/** Values of TimeoutStartFailureMode= and TimeoutStopFailureMode=. */
export const TIMEOUT_FAILURE_MODES = ["terminate", "abort", "kill"] as const;
/** One of `TIMEOUT_FAILURE_MODES`. */
export type TimeoutFailureMode = (typeof TIMEOUT_FAILURE_MODES)[number];

/** Values of ExitType=. */
export const EXIT_TYPES = ["main", "cgroup"] as const;
/** One of `EXIT_TYPES`. */
export type ExitType = (typeof EXIT_TYPES)[number];

/** Values of NotifyAccess=. */
export const NOTIFY_ACCESS = ["none", "main", "exec", "all"] as const;
/** One of `NOTIFY_ACCESS`. */
export type NotifyAccess = (typeof NOTIFY_ACCESS)[number];

/** The settings of a service that hold commands. */
export type CommandList =
  | "ExecCondition"
  | "ExecStartPre"
  | "ExecStart"
  | "ExecStartPost"
  | "ExecReload"
  | "ExecStop"
  | "ExecStopPost";

/** Exit codes and signals, as in SuccessExitStatus=. */
export interface ExitStatuses {
  readonly codes: readonly number[];
  readonly signals: readonly string[];
}

/** The [Service] section. Time spans are in microseconds; FOREVER is infinity. */
export interface ServiceConfig extends KillConfig, EnvironmentConfig {
  readonly type: ServiceType;
  readonly commands: Readonly<Record<CommandList, readonly Command[]>>;
  readonly restart: Restart;
  readonly restartDelay: Micros;
  readonly timeoutStart: Micros;
  readonly timeoutStop: Micros;
  /** TimeoutAbortSec=: how long the service may take to end after the watchdog's signal. */
  readonly timeoutAbort: Micros;
  readonly timeoutStartFailureMode: TimeoutFailureMode;
  readonly timeoutStopFailureMode: TimeoutFailureMode;
  readonly runtimeMax: Micros;
  readonly remainAfterExit: boolean;
  readonly guessMainPid: boolean;
  readonly notifyAccess: NotifyAccess;
  /**
   * ExitType=: whether the service ends with its main process or with its last one. Default: main.
   */
  readonly exitType?: ExitType;
  /** WatchdogSec=. There is no watchdog if this is absent, 0 or FOREVER. */
  readonly watchdog?: Micros;
  /** PIDFile=, an absolute path. */
  readonly pidFile?: string;
  /** Whether BusName= is set. */
  readonly busName: boolean;
  readonly success: ExitStatuses;
  readonly restartPrevent: ExitStatuses;
  readonly restartForce: ExitStatuses;
}

const NO_STATUSES: ExitStatuses = { codes: [], signals: [] };

/** The defaults of a [Service] section. */
export function zeroService(timeouts: {
  readonly start: Micros;
  readonly stop: Micros;
}): ServiceConfig {
  return {
    type: "simple",
    commands: {
      ExecCondition: [],
      ExecStartPre: [],
      ExecStart: [],
      ExecStartPost: [],
      ExecReload: [],
      ExecStop: [],
      ExecStopPost: [],
    },
    restart: "no",
    restartDelay: 100_000,
    timeoutStart: timeouts.start,
    timeoutStop: timeouts.stop,
    timeoutAbort: timeouts.stop,
    timeoutStartFailureMode: "terminate",
    timeoutStopFailureMode: "terminate",
    runtimeMax: FOREVER,
    remainAfterExit: false,
    guessMainPid: true,
    ...ZERO_KILL,
    notifyAccess: "none",
    busName: false,
    success: NO_STATUSES,
    restartPrevent: NO_STATUSES,
    restartForce: NO_STATUSES,
    environment: [],
    environmentFiles: [],
  };
}

/** Directives that don't change anything a process model can show. */
const HARMLESS =
  /^(User|Group|WorkingDirectory|RootDirectory|Standard(Input|Output|Error)|Syslog\w*|Limit\w+|Nice|OOM\w+|CPU\w+|Memory\w*|IO\w+|Block\w+|Tasks\w+|UMask|Private\w+|Protect\w+|ReadWritePaths|ReadOnlyPaths|Capability\w*|AmbientCapabilities|NoNewPrivileges|Runtime(Directory\w*)|State(Directory\w*)|Cache(Directory\w*)|Logs(Directory\w*)|Slice|Delegate|TTY\w+|SupplementaryGroups|System\w+|Restrict\w+|Lock\w+|X-.*)$/;

/**
 * Settings while they are being read. Lists are appended to in place, so that many lines stay
 * cheap.
 */
type Draft = { -readonly [Key in keyof ServiceConfig]: Grows<ServiceConfig[Key]> };

type Grows<Value> = Value extends readonly (infer Item)[]
  ? Item[]
  : Value extends ExitStatuses | Readonly<Record<CommandList, readonly Command[]>>
    ? { [Key in keyof Value]: Grows<Value[Key]> }
    : Value;

function draftOf(service: ServiceConfig): Draft {
  const { commands, success, restartPrevent, restartForce } = service;
  return {
    ...service,
    commands: {
      ExecCondition: [...commands.ExecCondition],
      ExecStartPre: [...commands.ExecStartPre],
      ExecStart: [...commands.ExecStart],
      ExecStartPost: [...commands.ExecStartPost],
      ExecReload: [...commands.ExecReload],
      ExecStop: [...commands.ExecStop],
      ExecStopPost: [...commands.ExecStopPost],
    },
    success: { codes: [...success.codes], signals: [...success.signals] },
    restartPrevent: { codes: [...restartPrevent.codes], signals: [...restartPrevent.signals] },
    restartForce: { codes: [...restartForce.codes], signals: [...restartForce.signals] },
    environment: [...service.environment],
    environmentFiles: [...service.environmentFiles],
  };
}

/** Reads a [Service] section. `bad` is the reason why systemd refuses the service, or "". */
export function readService(
  before: ServiceConfig,
  assignments: readonly Assignment[],
  values: Values,
  reader: Reader,
  unit: { startLimitInterval: Micros; startLimitBurst: number; actions?: EmergencyActions },
): { service: ServiceConfig; bad: string } {
  const draft = draftOf(before);
  let typeGiven = false;
  let startGiven = false;
  let abortGiven = false;
  let bad = "";
  for (const at of assignments) {
    if (at.key === "Type") typeGiven = true;
    if (at.key === "TimeoutStartSec" || at.key === "TimeoutSec") startGiven = true;
    if (at.key === "TimeoutAbortSec") abortGiven = true;
    if (isCommandList(at.key)) {
      if (!values.commands(at, draft.commands[at.key])) bad = `${at.key}=${at.value}`;
      continue;
    }
    // Older spellings of settings of [Unit].
    if (readStartLimit(unit, at, values)) continue;
    if (OLD_ACTIONS.has(at.key) && readAction(unit, at, values)) continue;
    if (readLifecycle(draft, at, values) || readEnvironment(draft, at, values)) continue;
    if (!HARMLESS.test(at.key)) reader.unsupported.push(`${at.key}=`);
  }
  if (!typeGiven) {
    // Type= defaults to dbus if BusName= is set, otherwise to simple or oneshot.
    if (draft.busName) draft.type = "dbus";
    else if (draft.commands.ExecStart.length === 0) draft.type = "oneshot";
  }
  if (draft.type === "oneshot" && !startGiven) draft.timeoutStart = FOREVER;
  if (!abortGiven) draft.timeoutAbort = draft.timeoutStop;
  const notifies = draft.type === "notify" || (draft.watchdog ?? 0) > 0;
  if (notifies && draft.notifyAccess === "none") draft.notifyAccess = "main";
  const succeeds = (unit.actions?.SuccessAction ?? "none") !== "none";
  return { service: draft, bad: bad === "" ? verify(draft, succeeds) : bad };
}

const OLD_ACTIONS = new Set(["FailureAction", "StartLimitAction"]);

/**
 * Checks that a service is complete (service_verify in core/service.c). `succeeds` means that
 * SuccessAction= is set, which is enough without ExecStart=.
 */
function verify(service: ServiceConfig, succeeds: boolean): string {
  const { commands, type } = service;
  if (commands.ExecStart.length === 0 && commands.ExecStop.length === 0 && !succeeds) {
    return "Service has no ExecStart=, ExecStop=, or SuccessAction=.";
  }
  if (type !== "oneshot" && commands.ExecStart.length === 0) {
    return "Service has no ExecStart= setting, which is only allowed for Type=oneshot services.";
  }
  if (!service.remainAfterExit && commands.ExecStart.length === 0 && !succeeds) {
    return "Service has no ExecStart= and no SuccessAction= settings and does not have RemainAfterExit=yes set.";
  }
  if (type !== "oneshot" && commands.ExecStart.length > 1) {
    return "Service has more than one ExecStart= setting, which is only allowed for Type=oneshot services.";
  }
  if (type === "oneshot" && service.exitType === "cgroup") {
    return "Service has ExitType=cgroup set, which isn't allowed for Type=oneshot services.";
  }
  if (type === "dbus" && !service.busName) {
    return "Service is of type D-Bus but no D-Bus service name has been specified.";
  }
  const forced = service.restartForce.codes.length + service.restartForce.signals.length;
  if (type === "oneshot" && forced > 0) {
    return "Service has RestartForceExitStatus= set, which isn't allowed for Type=oneshot services.";
  }
  if (type === "oneshot" && (service.restart === "always" || service.restart === "on-success")) {
    return "Service has Restart= set to either always or on-success, which isn't allowed for Type=oneshot services.";
  }
  return "";
}

const COMMAND_LISTS: ReadonlySet<string> = new Set<CommandList>([
  "ExecCondition",
  "ExecStartPre",
  "ExecStart",
  "ExecStartPost",
  "ExecReload",
  "ExecStop",
  "ExecStopPost",
]);

function isCommandList(key: string): key is CommandList {
  return COMMAND_LISTS.has(key);
}

function readLifecycle(draft: Draft, at: Assignment, values: Values): boolean {
  switch (at.key) {
    case "Type":
      draft.type = values.oneOf(at, SERVICE_TYPES, draft.type);
      return true;
    case "Restart":
      draft.restart = values.oneOf(at, RESTARTS, draft.restart);
      return true;
    case "RestartSec":
      draft.restartDelay = values.span(at, draft.restartDelay);
      return true;
    case "TimeoutStartSec":
      draft.timeoutStart = values.limit(at, draft.timeoutStart);
      return true;
    case "TimeoutStopSec":
      draft.timeoutStop = values.limit(at, draft.timeoutStop);
      return true;
    case "TimeoutSec":
      if (parseSpan(at.value) === null) values.ignore(at);
      else {
        draft.timeoutStart = values.limit(at, draft.timeoutStart);
        draft.timeoutStop = draft.timeoutStart;
      }
      return true;
    case "TimeoutAbortSec":
      draft.timeoutAbort = values.limit(at, draft.timeoutAbort);
      return true;
    case "TimeoutStartFailureMode":
      draft.timeoutStartFailureMode = values.oneOf(
        at,
        TIMEOUT_FAILURE_MODES,
        draft.timeoutStartFailureMode,
      );
      return true;
    case "TimeoutStopFailureMode":
      draft.timeoutStopFailureMode = values.oneOf(
        at,
        TIMEOUT_FAILURE_MODES,
        draft.timeoutStopFailureMode,
      );
      return true;
    case "NotifyAccess":
      draft.notifyAccess = values.oneOf(at, NOTIFY_ACCESS, draft.notifyAccess);
      return true;
    case "ExitType":
      draft.exitType = values.oneOf(at, EXIT_TYPES, draft.exitType ?? "main");
      return true;
    case "WatchdogSec":
      draft.watchdog = values.span(at, draft.watchdog ?? 0);
      return true;
    case "PIDFile":
      if (at.value === "") delete draft.pidFile;
      else draft.pidFile = pidFilePath(values.text(at));
      return true;
    case "BusName":
      draft.busName = values.text(at) !== "";
      return true;
    case "RuntimeMaxSec":
      draft.runtimeMax = values.limit(at, draft.runtimeMax);
      return true;
    case "RemainAfterExit":
      draft.remainAfterExit = values.boolean(at, draft.remainAfterExit);
      return true;
    case "GuessMainPID":
      draft.guessMainPid = values.boolean(at, draft.guessMainPid);
      return true;
    default:
      return readKill(draft, at, values) || readStatuses(draft, at, values);
  }
}

/**
 * Makes a PIDFile= path absolute: relative paths are below /run, and /var/run is /run
 * (config_parse_pid_file).
 */
function pidFilePath(text: string): string {
  const path = text.startsWith("/") ? text : `/run/${text}`;
  return path.replace(/^\/var\/run\//, "/run/");
}

const STATUS_KEYS = new Map<string, "success" | "restartPrevent" | "restartForce">([
  ["SuccessExitStatus", "success"],
  ["RestartPreventExitStatus", "restartPrevent"],
  ["RestartForceExitStatus", "restartForce"],
]);

/** Names of exit codes that SuccessExitStatus= accepts (shared/exit-status.c). */
const STATUS_NAMES: ReadonlyMap<string, number> = new Map(
  Object.entries({
    SUCCESS: 0,
    FAILURE: 1,
    INVALIDARGUMENT: 2,
    NOTIMPLEMENTED: 3,
    NOPERMISSION: 4,
    NOTINSTALLED: 5,
    NOTCONFIGURED: 6,
    NOTRUNNING: 7,
    USAGE: 64,
    DATAERR: 65,
    NOINPUT: 66,
    UNAVAILABLE: 69,
    SOFTWARE: 70,
    OSERR: 71,
    IOERR: 74,
    TEMPFAIL: 75,
    PROTOCOL: 76,
    NOPERM: 77,
    CONFIG: 78,
    EXEC: 203,
  }),
);

/** An exit status by number or name, or a signal. Null if the word is neither. */
export function readStatus(word: string): number | string | null {
  const code = /^[0-9]{1,3}$/.test(word) ? Number(word) : STATUS_NAMES.get(word);
  if (code !== undefined && code <= 255) return code;
  return parseSignal(word);
}

function readStatuses(draft: Draft, at: Assignment, values: Values): boolean {
  const field = STATUS_KEYS.get(at.key);
  if (field === undefined) return false;
  const statuses = draft[field];
  if (at.value === "") {
    statuses.codes.length = 0;
    statuses.signals.length = 0;
    return true;
  }
  for (const word of values.words(at) ?? []) {
    const status = readStatus(word);
    if (typeof status === "number") statuses.codes.push(status);
    else if (status !== null) statuses.signals.push(status);
    else values.ignore(at);
  }
  return true;
}
