import { MILLISECOND, type Micros, SECOND } from "../kernel/index.js";
import { isModelled } from "../models/container/index.js";
import type { EtcdReply } from "../models/etcd/index.js";
import { continueShell, type Instruction, parseScript, startShell } from "../models/shell/index.js";
import type {
  ExecProcess,
  ProcessExited,
  SystemdEffect,
  SystemdFact,
} from "../models/systemd/index.js";
import { baseName } from "../text/words/index.js";
import type { Program, Programs, SystemctlRun } from "./container-state.js";
import { armTimer, type HostStep } from "./context.js";
import {
  assumeRemoval,
  callEtcdContainer,
  endEtcdContainer,
  etcdContainerCall,
  signalClient,
  standsForEtcd,
} from "./etcd-container.js";
import { etcdctlRequest, isEtcdctlModelled } from "./etcdctl.js";
import { callEtcd, cancelEtcd } from "./etcdlink.js";
import { applyFileCommand, applyFileScript, isFailingTest } from "./file-commands.js";
import { isHung } from "./hang.js";
import { callEngine, realContainerCall, tellEngine } from "./real-containers.js";
import type { HostState } from "./state.js";
import {
  announceCall,
  continueSystemctl,
  noteEndedJobs,
  noteReply,
  systemctlOfCall,
} from "./systemctl.js";
import { isSystemctl, systemctlCommand } from "./systemctl-command.js";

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
 * script uses only these. systemctl is modelled on hosts without `containers` too, and so is every script that uses it.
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

const programsOf = (host: HostState): Programs | undefined => host.containers ?? host.scripts;

function add({ host }: HostStep, process: Process, does: Program["does"]): void {
  if (host.containers === undefined) host.scripts ??= { programs: new Map(), nextChild: 0 };
  programsOf(host)?.programs.set(process.pid, { ...process, does, child: 0, ended: 0 });
}

/** Starts systemctl, a client of a real container or of etcd's, or a script. Returns null for other programs. */
function startForAnyHost(
  step: HostStep,
  process: Process,
  argv: readonly string[],
): boolean | null {
  const [path = "", ...args] = argv;
  const program = baseName(path);
  if (isSystemctl(program)) {
    const command = systemctlCommand(program, args);
    if (command === null) return notModelled(step, process, [program, ...args].join(" "));
    add(step, process, { kind: "systemctl", command, answered: 0, jobs: [], status: 0 });
    // Not in this step, because units that restart each other would never let it end.
    armTimer(step, "host", {
      kind: "arm-timer",
      timer: `${TIMER}${process.pid}`,
      delay: SHELL_DELAY,
    });
    return true;
  }
  const real = realContainerCall(step.host, process, argv);
  if (real !== null) {
    add(step, process, { kind: real.engine });
    callEngine(step, process, real);
    return true;
  }
  const call = etcdContainerCall(step.host, process, argv);
  if (call !== null) {
    add(step, process, { kind: "etcd-container" });
    callEtcdContainer(step, process, call);
    return true;
  }
  const source = sourceOf(step.host, argv);
  if (source === null) return null;
  const isForEtcd = usesEtcdContainer(step.host, process, argv);
  if (!isForEtcd) assumeRemoval(step, process.unit, source.text);
  const hasClient = isForEtcd || usesRealContainer(step.host, process, argv);
  const mentions = /\bsystemctl\b/.test(source.text);
  const isPlain = source.isInline && step.host.containers !== undefined;
  if (!hasClient && !mentions && !isPlain && !/\b(?:reboot|poweroff|shutdown)\b/.test(source.text))
    return false;
  const script = parseScript(source.text, process.environment);
  if (!script.ok)
    return mentions && notModelled(step, process, `systemctl in a script with ${script.found}`);
  if (!hasClient && !script.code.some(runsSystemctl) && !(isPlain && script.code.every(isKnown)))
    return false;
  add(step, process, { kind: "shell", shell: startShell(script.code) });
  continueProgram(step, process.pid, null);
  return true;
}

type Caller = Pick<Process, "unit" | "environment">;

/** Whether a command line, or the script that it runs, has a command for etcd's container. */
export const usesEtcdContainer = (
  host: HostState,
  process: Caller,
  argv: readonly string[],
): boolean =>
  engineLinesOf(host, process, argv).some(
    (words) => etcdContainerCall(host, process, words) !== null,
  );

/** The same for a real container. */
export const usesRealContainer = (
  host: HostState,
  process: Caller,
  argv: readonly string[],
): boolean =>
  host.containers?.podman !== undefined &&
  engineLinesOf(host, process, argv).some(
    (words) => realContainerCall(host, process, words) !== null,
  );

/** A command line itself, or the commands of its script if that mentions an engine. */
function engineLinesOf(
  host: HostState,
  { environment }: Caller,
  argv: readonly string[],
): (readonly string[])[] {
  const text = sourceOf(host, argv)?.text;
  if (text === undefined) return [argv];
  const script = /\b(?:docker|podman)\b/.test(text) ? parseScript(text, environment) : null;
  if (script?.ok !== true) return [];
  return script.code.flatMap((each) =>
    each.op === "run" ? [each.argv.slice(each.argv[0] === "exec" ? 1 : 0)] : [],
  );
}

function runsSystemctl(instruction: Instruction): boolean {
  if (instruction.op !== "run") return false;
  return isSystemctl(baseName(instruction.argv.find((word) => word !== "exec") ?? ""));
}

/** Reports a use of systemctl that does nothing, once for each unit. */
function notModelled({ host, out }: HostStep, { unit }: Process, program: string): false {
  if (host.notModelled?.has(unit) === true) return false;
  host.notModelled ??= new Set();
  host.notModelled.add(unit);
  out.facts.push({ kind: "host.not-modelled", unit, program, instead: "" });
  return false;
}

function start(step: HostStep, process: Process, argv: readonly string[]): boolean {
  const isStarted = startForAnyHost(step, process, argv);
  if (isStarted === false)
    applyFileScript(step, sourceOf(step.host, argv)?.text ?? "", process.environment);
  if (isStarted !== null) return isStarted;
  applyFileCommand(step, argv);
  if (process.parent !== null && isFailingTest(step.host, argv)) {
    add(step, process, { kind: "other" });
    endProgram(step, process.pid, 1, null);
    return true;
  }
  const [path = "", ...args] = argv;
  const isSleepOfScript = process.parent !== null && baseName(path) === "sleep";
  if (step.host.containers === undefined && !isSleepOfScript) return false;
  const { pid, unit, ends } = process;
  const command = { pid, unit, args, ...(ends === undefined ? {} : { ends }) };
  const run = (does: Program["does"]) => add(step, process, does);
  switch (baseName(path)) {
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

/** Returns the script of `sh -c SCRIPT`, `sh FILE`, or a file that begins with `#!/bin/sh`; null for other commands. */
export function sourceOf(
  { files }: Pick<HostState, "files">,
  [path = "", ...args]: readonly string[],
): { readonly text: string; readonly isInline: boolean } | null {
  const isShell = /^(?:ba)?sh$/.test(baseName(path));
  const flags = isShell && /^-[eluxc]+$/.test(args[0] ?? "") ? (args[0] ?? "") : "";
  const operand = isShell ? args[flags === "" ? 0 : 1] : path;
  const isInline = flags.endsWith("c");
  const text = isInline ? operand : files.get(operand ?? "");
  if (text === undefined) return null;
  const shebang = isShell ? null : /^#!.*\b(?:ba)?sh\b *(-\w+)?/.exec(text);
  if (!isShell && shebang === null) return null;
  const exits = (shebang?.[1] ?? flags).includes("e");
  const body = isInline ? text : text.replace(/^#!.*/, "");
  return { text: exits ? `set -e; ${body}` : body, isInline };
}

const BUILTINS = new Set("true false : echo printf cd umask set exit exec".split(" "));

/** Whether an instruction starts no program, or one that is modelled. */
function isKnown(instruction: { readonly op: string; readonly argv?: readonly string[] }): boolean {
  if (instruction.op !== "run" || instruction.argv === undefined) return true;
  const [first = "", ...args] = instruction.argv;
  if (first === "exec") return isKnown({ op: "run", argv: args });
  if (BUILTINS.has(first)) return true;
  switch (baseName(first)) {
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
  const program = programsOf(step.host)?.programs.get(pid);
  if (program === undefined || isHung(step.host, pid)) return;
  if (program.does.kind === "shell") continueProgram(step, pid, program.ended);
  else if (program.does.kind === "systemctl") resumeSystemctl(step, program, program.does);
  else endProgram(step, pid, 0, null);
}

function resumeSystemctl(step: HostStep, program: Program, run: SystemctlRun): void {
  const status = continueSystemctl(step, program, run);
  if (status !== null) endProgram(step, program.pid, status, null);
}

/** Gives the processes of systemctl the replies and the ended jobs of a step of systemd. */
export function tellSystemctl(
  step: HostStep,
  facts: readonly SystemdFact[],
  effects: readonly SystemdEffect[],
): void {
  for (const program of programsOf(step.host)?.programs.values() ?? []) {
    const { does: run, pid } = program;
    if (run.kind !== "systemctl") continue;
    const answer = effects.find(
      (effect) => effect.kind === "systemd-reply" && systemctlOfCall(effect.id) === pid,
    );
    if (answer?.kind === "systemd-reply") {
      announceCall(step, program, run, answer.reply);
      noteReply(run, answer.reply);
    }
    const hasEnded = noteEndedJobs(step, run, facts);
    if (answer !== undefined || (hasEnded && run.answered === run.command.calls.length)) {
      resumeSystemctl(step, program, run);
    }
  }
}

/** Handles the end of a command that the world has run for a script. Returns false if systemd has started the process. */
export function childExited(step: HostStep, { pid, code, signal }: ProcessExited): boolean {
  if (pid < FIRST_CHILD) return false;
  endProgram(step, pid, code, signal);
  return true;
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
  const programs = programsOf(step.host)?.programs;
  const program = programs?.get(pid);
  if (programs === undefined || program === undefined) return false;
  switch (program.does.kind) {
    case "docker":
    case "rkt":
      step.inbox.push({ to: "container", stimulus: { kind: "signal", pid, signal } });
      return true;
    case "podman":
      tellEngine(step, "podman", { kind: "signal", pid, signal });
      return true;
    case "etcd-container":
      if (signalClient(step, pid, signal)) return true;
      break;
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
    case "other":
      step.out.effects.push({ kind: "kill", pid, signal: "SIGKILL" });
      break;
    case "sleep":
    case "systemctl":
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
  const program = programsOf(step.host)?.programs.get(pid);
  if (program === undefined) return false;
  const { does, child } = program;
  if (does.kind === "docker" || does.kind === "rkt" || does.kind === "podman") {
    tellEngine(step, does.kind, { kind: "app-exit", pid, code });
    return true;
  }
  if (standsForEtcd(step.host, pid)) endEtcdContainer(step, code, null);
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
  const programs = programsOf(step.host)?.programs;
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
  const containers = programsOf(step.host);
  const program = containers?.programs.get(pid);
  if (containers === undefined || program === undefined || program.does.kind !== "shell") return;
  const move = continueShell(program.does.shell, ended);
  if (move.move === "exit") endProgram(step, pid, move.code, null);
  if (move.move !== "run") return;
  const { unit, environment, parent, ends } = program;
  const kept = { unit, environment, ...(ends === undefined ? {} : { ends }) };
  const { argv, replaces } = move;
  if (replaces) containers.programs.delete(pid);
  else program.child = FIRST_CHILD + containers.nextChild++;
  const next = replaces ? { ...kept, pid, parent } : { ...kept, pid: program.child, parent: pid };
  if (start(step, next, argv)) return;
  const { code, at } = program.does.shell;
  runOther(step, next, argv, ends === undefined && (replaces || at === code.length));
}

/**
 * Lets the world run a command of a script. Only `processes` with the name of its program describe it, unless it is the
 * service itself: the last command of a unit that keeps running.
 */
function runOther(
  step: HostStep,
  process: Process,
  argv: readonly string[],
  isService: boolean,
): void {
  const { pid, unit, environment } = process;
  if (pid >= FIRST_CHILD) add(step, process, { kind: "other" });
  const child = { kind: "exec", pid, role: "main", argv, environment } as const;
  step.out.effects.push(isService ? { ...child, unit } : { ...child, unit: "", oneshot: true });
}
