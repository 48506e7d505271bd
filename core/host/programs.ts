import { isModelled } from "../container/index.js";
import type { EtcdReply } from "../etcd/index.js";
import { MILLISECOND, type Micros, SECOND } from "../kernel/index.js";
import { continueShell, parseScript, type Script, startShell } from "../shell/index.js";
import type { ExecProcess } from "../systemd/index.js";
import type { ContainerHost, Program } from "./container-state.js";
import { armTimer, type HostStep } from "./context.js";
import { etcdctlRequest, isEtcdctlModelled } from "./etcdctl.js";
import { callEtcd, cancelEtcd } from "./etcdlink.js";
import type { HostState } from "./state.js";

/** Pids of a shell's children start here, above those that systemd assigns. */
const FIRST_CHILD = 1_000_000;

/** Default of etcdctl's `--total-timeout`. */
const ETCDCTL_TIMEOUT: Micros = 5 * SECOND;

/** Time between the end of one command of a shell and the start of the next. */
const SHELL_DELAY: Micros = MILLISECOND;

const TIMER = "program:";

/** Returns the pid in a timer's name, or null for other timers. */
export function programOfTimer(timer: string): number | null {
  return timer.startsWith(TIMER) ? Number(timer.slice(TIMER.length)) : null;
}

/**
 * Runs a unit's process if its program is modelled: docker, rkt, etcdctl, sleep, or a shell whose
 * script uses only these.
 *
 * @returns false if the world must simulate the process
 */
export function runProgram(step: HostStep, child: ExecProcess): boolean {
  const { pid, unit, argv, environment } = child;
  const ends = child.role !== "main" || isOneshot(step.host, unit) ? { ends: true as const } : {};
  return start(step, { pid, unit, environment, parent: null, ...ends }, argv);
}

/** Whether a unit has Type=oneshot. */
export const isOneshot = ({ systemd }: HostState, unit: string): boolean =>
  systemd.units.get(unit)?.config.service?.type === "oneshot";

/** A process before it is known what it does. */
type Process = Pick<Program, "pid" | "unit" | "environment" | "parent" | "ends">;

function start(step: HostStep, process: Process, argv: readonly string[]): boolean {
  const containers = step.host.containers;
  const [path = "", ...args] = argv;
  if (containers === undefined) return false;
  const { pid, unit, ends } = process;
  const command = { pid, unit, args, ...(ends === undefined ? {} : { ends }) };
  const run = (does: Program["does"]) =>
    containers.programs.set(pid, { ...process, does, child: 0, ended: 0 });
  switch (programName(path)) {
    case "sh":
    case "bash": {
      const script = scriptOf(args, process.environment);
      if (script === null || !script.ok || !script.code.every(isKnown)) return false;
      run({ kind: "shell", shell: startShell(script.code) });
      continueProgram(step, pid, null);
      return true;
    }
    case "sleep": {
      run({ kind: "sleep" });
      const delay = sleepTime(args);
      if (delay !== null)
        armTimer(step, "host", { kind: "arm-timer", timer: `${TIMER}${pid}`, delay });
      return true;
    }
    case "etcdctl": {
      if (!isEtcdctlModelled(args)) return false;
      run({ kind: "etcdctl" });
      const request = etcdctlRequest(args);
      if (request === null) endProgram(step, pid, 1, null);
      else {
        const call = { kind: "etcd-call", id: pid, request, timeout: ETCDCTL_TIMEOUT } as const;
        callEtcd(step, "program", call);
      }
      return true;
    }
    case "docker":
      if (!isModelled(args)) return false;
      run({ kind: "docker" });
      step.inbox.push({ to: "container", stimulus: { kind: "docker", ...command } });
      return true;
    case "rkt":
      run({ kind: "rkt" });
      step.inbox.push({ to: "container", stimulus: { kind: "rkt", ...command } });
      return true;
    default:
      return false;
  }
}

function programName(path: string): string {
  return path.slice(path.lastIndexOf("/") + 1);
}

/** Returns the script of `sh -c SCRIPT`, or null if the shell is started in another way. */
function scriptOf(
  args: readonly string[],
  environment: Readonly<Record<string, string>>,
): Script | null {
  const [flags = "", text] = args;
  if (text === undefined || !/^-[elux]*c$/.test(flags)) return null;
  return parseScript(flags.includes("e") ? `set -e; ${text}` : text, environment);
}

const BUILTINS = new Set("true false : echo printf cd umask set exit exec".split(" "));

/** Whether an instruction starts no program, or one that is modelled. */
function isKnown(instruction: { readonly op: string; readonly argv?: readonly string[] }): boolean {
  if (instruction.op !== "run" || instruction.argv === undefined) return true;
  const [first = "", ...args] = instruction.argv;
  if (first === "exec") return isKnown({ op: "run", argv: args });
  if (BUILTINS.has(first)) return true;
  switch (programName(first)) {
    case "sleep":
    case "rkt":
      return true;
    case "docker":
      return isModelled(args);
    case "etcdctl":
      return isEtcdctlModelled(args);
    default:
      return false;
  }
}

/**
 * Returns the duration of `sleep 45` or `sleep 1.5m`, the sum of all arguments. Null means forever.
 */
function sleepTime(args: readonly string[]): Micros | null {
  const units: Readonly<Record<string, number>> = { s: 1, m: 60, h: 3_600, d: 86_400 };
  let total = 0;
  for (const arg of args) {
    const match = /^(\d+(?:\.\d+)?)([smhd]?)$/.exec(arg);
    if (match === null) return null;
    total += Number(match[1]) * (units[match[2] || "s"] ?? 1) * SECOND;
  }
  return Math.round(total);
}

/** Handles the timer of a program: `sleep` ends, or a shell continues. */
export function programTimer(step: HostStep, pid: number): void {
  const program = step.host.containers?.programs.get(pid);
  if (program === undefined) return;
  if (program.does.kind === "shell") continueProgram(step, pid, program.ended);
  else endProgram(step, pid, 0, null);
}

/**
 * Handles etcd's reply to an etcdctl process. Exit status 4 means that the server failed or did not
 * reply.
 */
export function etcdctlAnswered(step: HostStep, pid: number, reply: EtcdReply): void {
  endProgram(step, pid, reply.ok ? 0 : 4, null);
}

/** Sends a signal to a program. Returns false if no program has this pid. */
export function signalProgram(step: HostStep, pid: number, signal: string): boolean {
  const programs = step.host.containers?.programs;
  const program = programs?.get(pid);
  if (programs === undefined || program === undefined) return false;
  switch (program.does.kind) {
    case "docker":
    case "rkt":
      step.inbox.push({ to: "container", stimulus: { kind: "signal", pid, signal } });
      return true;
    case "etcdctl":
      cancelEtcd(step, "program", { kind: "etcd-cancel", id: pid });
      break;
    case "shell": {
      // systemd signals the whole control group.
      const { child } = program;
      program.child = 0;
      endProgram(step, pid, null, signal);
      if (child !== 0) signalProgram(step, child, signal);
      return true;
    }
    case "sleep":
      break;
  }
  endProgram(step, pid, null, signal);
  return true;
}

/**
 * Ends a program with an exit status, as a release's defect does. Returns false if no program has
 * this pid.
 */
export function exitProgram(step: HostStep, pid: number, code: number): boolean {
  const program = step.host.containers?.programs.get(pid);
  if (program === undefined) return false;
  const { does, child } = program;
  if (does.kind === "docker" || does.kind === "rkt") {
    step.inbox.push({ to: "container", stimulus: { kind: "app-exit", pid, code } });
    return true;
  }
  program.child = 0;
  if (does.kind === "etcdctl") cancelEtcd(step, "program", { kind: "etcd-cancel", id: pid });
  endProgram(step, pid, code, null);
  // systemd kills the rest of the control group when the main process has ended.
  if (child !== 0) signalProgram(step, child, "SIGTERM");
  return true;
}

/** Ends a program: reports it to systemd, or continues the shell that waits for it. */
export function endProgram(
  step: HostStep,
  pid: number,
  code: number | null,
  signal: string | null,
): void {
  const programs = step.host.containers?.programs;
  const program = programs?.get(pid);
  if (programs === undefined || program === undefined) return;
  programs.delete(pid);
  armTimer(step, "host", { kind: "cancel-timer", timer: `${TIMER}${pid}` });
  if (program.parent === null) {
    step.inbox.push({ to: "reaper", pid, code, signal });
    return;
  }
  const parent = programs.get(program.parent);
  if (parent?.child !== pid) return;
  parent.child = 0;
  parent.ended = code ?? (signal === "SIGKILL" ? 137 : 143);
  const timer = `${TIMER}${parent.pid}`;
  armTimer(step, "host", { kind: "arm-timer", timer, delay: SHELL_DELAY });
}

/** Starts the next command of a shell, or ends the shell. */
function continueProgram(step: HostStep, pid: number, ended: number | null): void {
  const containers: ContainerHost | undefined = step.host.containers;
  const program = containers?.programs.get(pid);
  if (containers === undefined || program === undefined || program.does.kind !== "shell") return;
  const move = continueShell(program.does.shell, ended);
  if (move.move === "exit") endProgram(step, pid, move.code, null);
  if (move.move !== "run") return;
  const { unit, environment, parent, ends } = program;
  const kept = { unit, environment, ...(ends === undefined ? {} : { ends }) };
  if (move.replaces) {
    containers.programs.delete(pid);
    start(step, { ...kept, pid, parent }, move.argv);
    return;
  }
  const child = FIRST_CHILD + containers.nextChild++;
  program.child = child;
  start(step, { ...kept, pid: child, parent: pid }, move.argv);
}
