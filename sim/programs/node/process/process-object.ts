import fs from "node:fs";
import os from "node:os";
import util from "node:util";
import {
  CRASH_SIGNALS,
  replace,
  replaceValue,
  type SimulatedProcess,
  turn,
} from "../../runtime/index.js";

const LISTENING = [
  "on",
  "once",
  "off",
  "addListener",
  "removeListener",
  "removeAllListeners",
  "prependListener",
  "prependOnceListener",
  "listeners",
  "rawListeners",
  "listenerCount",
  "eventNames",
  "getMaxListeners",
  "setMaxListeners",
];

/** The properties of `process` that differ between processes. */
export const OWN_VALUES = ["env", "argv", "pid"] as const;

/** Node emits these during a turn, and the runtime's own listeners must get them. */
const OF_NODE = /^(?:uncaughtException(?:Monitor)?|unhandledRejection|rejectionHandled|warning)$/;

function installEmit(): void {
  const real = process.emit;
  Reflect.set(process, "emit", (event: string | symbol, ...given: unknown[]): unknown => {
    const own = turn.process as SimulatedProcess | null;
    return own === null || OF_NODE.test(String(event))
      ? Reflect.apply(real, process, [event, ...given])
      : own.events.emit(event, ...given);
  });
}

/** Enough for the packages that all processes share to finish what they have begun. */
const CALLBACKS_AFTER_END_MAX = 10_000;

/** The callbacks of a process that has ended run until Node's queues are empty, so one that queues itself must be stopped. */
function limitAfterEnd(owner: object, name: "nextTick" | "queueMicrotask"): void {
  const real = Reflect.get(owner, name) as (...given: unknown[]) => void;
  const counts = new WeakMap<object, number>();
  Reflect.set(owner, name, (...given: unknown[]): void => {
    const own = turn.process;
    if (own !== null && !own.isAlive) {
      const count = (counts.get(own) ?? 0) + 1;
      counts.set(own, count);
      if (count > CALLBACKS_AFTER_END_MAX) return;
    }
    real(...given);
  });
}

/** `process.kill`. Signal 0 only asks whether the host has such a process. */
function kill(own: SimulatedProcess, target: unknown, given: string | number = "SIGTERM"): true {
  const pid = Number(target ?? Number.NaN);
  if (!Number.isInteger(pid))
    throw Object.assign(new TypeError('The "pid" argument must be of type number'), {
      code: "ERR_INVALID_ARG_TYPE",
    });
  const signal = Object.entries(os.constants.signals).find((names) => names.includes(given))?.[0];
  if (signal === undefined && given !== 0)
    throw Object.assign(new TypeError(`Unknown signal: ${given}`), { code: "ERR_UNKNOWN_SIGNAL" });
  // systemd gives each service a process group, which 0 and negative numbers name.
  const id = Math.abs(pid) || own.pid;
  if (id !== own.pid && id !== 1 && !own.run.simulation.hosts[own.node]?.daemons.has(id)) {
    throw Object.assign(new Error("kill ESRCH"), {
      errno: -os.constants.errno.ESRCH,
      code: "ESRCH",
      syscall: "kill",
    });
  }
  if (signal === undefined) return true;
  if (id !== own.pid) throw own.refuse("process.kill of another process");
  if (CRASH_SIGNALS.has(signal) && own.events.listenerCount(signal) === 0)
    own.noteCrash(signal, { place: own.siteOfCall().place });
  if (signal === "SIGKILL") own.end({ reason: "signal", signal });
  else own.enter(() => own.signal(signal));
  return true;
}

/** Makes `process` describe and control the process whose turn it is. */
export function installProcess(): void {
  for (const name of OWN_VALUES) {
    replaceValue(
      process,
      name,
      (own: SimulatedProcess) => own[name],
      (own, value) => Reflect.set(own, name, name === "pid" ? own.pid : value),
    );
  }
  for (const name of LISTENING) {
    replace(process, name, ({ events }, ...given: unknown[]) => {
      const result: unknown = Reflect.apply(Reflect.get(events, name), events, given);
      return result === events ? process : result;
    });
  }
  replace(
    process,
    "exit",
    (own, code: unknown = process.exitCode) => {
      own.exit({ reason: "exit", code: Number(code ?? own.exitCode ?? 0) & 0xff });
      // Code that catches this goes on until the end of the turn, but nothing that it does has an effect.
      throw new Error("the process has exited");
    },
    () => true,
  );
  replace(
    process,
    "abort",
    (own) => {
      own.noteCrash("SIGABRT", { place: own.siteOfCall().place });
      own.end({ reason: "signal", signal: "SIGABRT" });
      throw new Error("the process has aborted");
    },
    () => true,
  );
  replace(process, "kill", kill, () => true);
  installEmit();
  limitAfterEnd(process, "nextTick");
  limitAfterEnd(globalThis, "queueMicrotask");
  replaceValue(process, "ppid", () => 1);
  replace(process, "loadEnvFile", ({ env }, path: fs.PathLike = ".env") => {
    const found = util.parseEnv(fs.readFileSync(path, "utf8"));
    for (const [name, value] of Object.entries(found)) env[name] ??= value;
  });
  replace(process, "emitWarning", () => {});
  replace(os, "hostname", ({ host }) => host);
  replace(os, "uptime", ({ run, node }) => run.uptimeOf(node) / 1e6);
}
