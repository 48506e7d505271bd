import fs from "node:fs";
import os from "node:os";
import util from "node:util";
import { replace, type SimulatedProcess } from "./process.js";
import { replaceValue } from "./turn.js";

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
];

/** The properties of `process` that differ between processes. */
export const OWN_VALUES = ["env", "argv", "pid"] as const;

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
      own.end({ reason: "signal", signal: "SIGABRT" });
      throw new Error("the process has aborted");
    },
    () => true,
  );
  replace(
    process,
    "kill",
    (own, pid: number, given: string | number = "SIGTERM") => {
      if (pid !== own.pid) throw own.refuse("process.kill of another process");
      const signals = Object.entries(os.constants.signals);
      const signal = signals.find((names) => names.includes(given))?.[0];
      if (signal === "SIGKILL") own.end({ reason: "signal", signal });
      else if (signal !== undefined) own.enter(() => own.signal(signal));
      return true;
    },
    () => true,
  );
  replace(process, "loadEnvFile", ({ env }, path: fs.PathLike = ".env") => {
    const found = util.parseEnv(fs.readFileSync(path, "utf8"));
    for (const [name, value] of Object.entries(found)) env[name] ??= value;
  });
  replace(process, "emitWarning", () => {});
  replace(os, "hostname", ({ host }) => host);
  replace(os, "uptime", ({ run }) => run.at / 1e6);
}
