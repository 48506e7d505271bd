import { MINUTE, nextBetween } from "../kernel/index.js";
import {
  classifyUserData,
  decodeContent,
  type FileToWrite,
  fromUtf8,
  type Step,
  substitute,
  userDataSteps,
} from "../models/cloudconfig/index.js";
import {
  parseUnitName,
  type SystemdReplied,
  type SystemdRequest,
} from "../models/systemd/index.js";
import { armTimer, type HostStep } from "./context.js";
import { writeFile } from "./file-commands.js";
import { versionOf } from "./image.js";
import type { CloudInitRun, Daemon, HostState } from "./state.js";
import { FLATCAR_UPDATE_CONF, OEM_CLOUDINIT } from "./vendor.js";

/** The user data, if it was changed since the host was installed. */
export const USER_DATA = "/var/lib/coreos-install/user_data";

/**
 * Starts coreos-cloudinit. It reads the OEM's config or the user data and applies it step by step.
 * The first failure ends it with exit status 1; steps already done are not undone. It runs at every
 * boot and applies everything again.
 */
export function startCloudInit(step: HostStep, daemon: Daemon): void {
  const { host } = step;
  const { config } = host;
  const addresses = { public_ipv4: config.address, private_ipv4: config.address };
  const userData = host.files.get(USER_DATA) ?? config.cloudConfig;
  const data = isOem(daemon) ? (config.oemConfig ?? "") : userData;
  const text = [...substitute(data, { metadata: addresses, env: {} })][0] ?? "";
  const environment = {
    addresses,
    hostname: config.name,
    osVersion: versionOf(host),
    ...(isLinked(host) ? { updateConf: host.files.get(FLATCAR_UPDATE_CONF) ?? "" } : {}),
  };
  const serial = classifyUserData(text) === "script" ? drawSerial(step) : "";
  host.cloudInit = {
    pid: daemon.pid,
    steps: userDataSteps(text, environment, serial),
    next: 0,
    waitingFor: null,
    call: 0,
  };
  continueCloudInit(step);
}

/** Whether /etc/coreos is a link to /etc/flatcar, so that a cloud-config changes the update.conf of Ignition. */
const isLinked = ({ config }: HostState): boolean =>
  config.flatcar === true && config.ignition !== undefined;

const isOem = ({ unit }: Daemon): boolean => unit === OEM_CLOUDINIT;

/** Returns nine random digits, the form in which Go names temporary files. */
function drawSerial(step: HostStep): string {
  return String(nextBetween(step.host.generator, 0, 999_999_999)).padStart(9, "0");
}

/** Handles systemd's reply to the pending call. */
export function cloudInitReplied(step: HostStep, replied: SystemdReplied): void {
  const run = step.host.cloudInit;
  if (run === null || run.call !== replied.id) return;
  run.call = 0;
  const { reply } = replied;
  if (!reply.ok) {
    fail(step, `${reply.error}: ${reply.message}`);
    return;
  }
  if (reply.call !== "queued") run.waitingFor = null;
  // The command may have named an alias, and the job may have ended already.
  else if (run.waitingFor !== null) {
    run.waitingFor = step.host.systemd.jobs.get(reply.job)?.unit ?? null;
  }
  if (run.waitingFor === null) continueCloudInit(step);
  else armTimer(step, "host", { kind: "arm-timer", timer: CLOUD_INIT_TIMER, delay: LONG_WAIT });
}

/** Name of the timer that reports a long wait. */
export const CLOUD_INIT_TIMER = "cloud-init";

/** A job that takes longer than this is reported: most units start within seconds. */
const LONG_WAIT = MINUTE;

/** Reports that a job keeps the rest of the config from being applied. */
export function cloudInitWaits(step: HostStep): void {
  const wait = pendingCloudConfig(step.host);
  if (wait !== null) step.out.facts.push({ kind: "cloudinit.waiting", ...wait });
}

/**
 * Returns the unit whose job coreos-cloudinit waits for, and the number of unit commands that
 * follow it. Null if it is not waiting.
 */
export function pendingCloudConfig(
  host: HostState,
): { readonly unit: string; readonly commandsLeft: number } | null {
  const run = host.cloudInit;
  if (run === null || run.waitingFor === null) return null;
  const left = run.steps.slice(run.next).filter(({ step }) => step === "unit-command");
  return { unit: run.waitingFor, commandsLeft: left.length };
}

/** Handles the end of a unit's job. A command that waited for it continues. */
export function cloudInitJobEnded(step: HostStep, unit: string): void {
  const run = step.host.cloudInit;
  if (run === null || run.waitingFor !== unit) return;
  // coreos-cloudinit only reports the job's result, even a failure, and continues with the next
  // command.
  run.waitingFor = null;
  if (run.call !== 0) return;
  armTimer(step, "host", { kind: "cancel-timer", timer: CLOUD_INIT_TIMER });
  continueCloudInit(step);
}

function continueCloudInit(step: HostStep): void {
  const { host } = step;
  const run = host.cloudInit;
  if (run === null) return;
  while (run.next < run.steps.length) {
    const item = run.steps[run.next++] as Step;
    const error = errorOf(item);
    if (error !== null) {
      fail(step, error);
      return;
    }
    const request = systemdRequest(step, item);
    if (request === null) continue;
    // Negative, because fleetd numbers its own calls to the same systemd from 1.
    run.call = -host.nextCall++;
    run.waitingFor = item.step === "unit-command" ? item.unit : null;
    step.inbox.push({ to: "systemd", stimulus: { kind: "systemd-call", id: run.call, request } });
    return;
  }
  end(step, run, "applied", "");
}

/**
 * Returns the error of a step that fails on any host, or null. /usr is read-only, except for the
 * OEM's part.
 */
function errorOf(item: Step): string | null {
  if (item.step === "fail") return item.error;
  if (item.step !== "write-file" || !/^\/usr\/(?!share\/oem\/)/.test(item.file.path)) return null;
  return `open ${item.file.path}: read-only file system`;
}

function fail(step: HostStep, detail: string): void {
  const run = step.host.cloudInit;
  if (run !== null) end(step, run, "failed", detail);
}

function end(
  step: HostStep,
  { pid }: CloudInitRun,
  result: "applied" | "failed",
  detail: string,
): void {
  const daemon = step.host.daemons.get(pid);
  const whose = daemon !== undefined && isOem(daemon) ? ["OEM"] : [];
  step.host.cloudInit = null;
  step.out.facts.push({
    kind: "host.cloud-config",
    result,
    detail: [...whose, detail].filter((part) => part !== "").join(": "),
  });
  step.inbox.push({ to: "reaper", pid, code: result === "applied" ? 0 : 1, signal: null });
}

/** Returns the systemd request of a step, or null if the step completes immediately. */
function systemdRequest(step: HostStep, item: Step): SystemdRequest | null {
  switch (item.step) {
    case "set-hostname": {
      const { hostname } = item;
      step.inbox.push({ to: "systemd", stimulus: { kind: "hostname-changed", hostname } });
      return null;
    }
    case "write-file":
      writeConfigFile(step, item.file.path, plainText(item.file));
      return null;
    case "merge-env-file":
      writeConfigFile(
        step,
        item.path,
        mergeVariables(step.host.files.get(item.path) ?? "", item.variables),
      );
      return null;
    case "write-unit": {
      const { unit, text, directory } = item;
      if (isUnit(unit)) return { call: "write-unit", unit, text, directory };
      writeConfigFile(step, `${directory}/${unit}`, text);
      return null;
    }
    case "write-drop-in": {
      const { unit, name, text, directory } = item;
      if (isUnit(unit)) return { call: "write-drop-in", unit, name, text, directory };
      writeConfigFile(step, `${directory}/${unit}.d/${name}`, text);
      return null;
    }
    case "mask":
      if (!isUnit(item.unit)) return null;
      return { call: "mask", unit: item.unit, runtime: item.runtime, force: true };
    case "unmask":
      if (!isUnit(item.unit)) return null;
      return { call: "unmask", unit: item.unit, runtime: item.runtime };
    case "enable":
      return { call: "enable", unit: item.unit, runtime: item.runtime };
    case "daemon-reload":
      return { call: "daemon-reload" };
    case "unit-command":
      return unitCommand(item.unit, item.command);
    default:
      // Users and keys have no effect on anything that is modelled. Keys on the internet can be fetched.
      return null;
  }
}

/**
 * Whether systemd accepts the name. coreos-cloudinit writes and masks unit files without systemd,
 * so it accepts any name, such as those of networkd's files. Only `enable` and commands fail.
 */
const isUnit = (name: string): boolean => parseUnitName(name) !== null;

function unitCommand(
  unit: string,
  command: Extract<Step, { step: "unit-command" }>["command"],
): SystemdRequest {
  const call = command === "reload-or-try-restart" ? "reload-or-restart" : command;
  return { call, unit, mode: "replace" };
}

/** Returns the decoded content of a file. */
function plainText(file: FileToWrite): string {
  if (file.encoding === "") return file.content;
  return fromUtf8(decodeContent(file.content, file.encoding) ?? []);
}

function writeConfigFile(step: HostStep, written: string, text: string): void {
  const path = isLinked(step.host) ? written.replace(/^\/etc\/coreos\//, "/etc/flatcar/") : written;
  writeFile(step, path, text);
}

/** Merges variables into lines of `KEY=value`: existing keys are replaced, other lines stay. */
function mergeVariables(text: string, variables: readonly (readonly [string, string])[]): string {
  const lines = text.split("\n").filter((line) => line !== "");
  for (const [key, value] of variables) {
    const at = lines.findIndex((line) => line.startsWith(`${key}=`));
    if (at >= 0) lines[at] = `${key}=${value}`;
    else lines.push(`${key}=${value}`);
  }
  return `${lines.join("\n")}\n`;
}
