import { spawn } from "node:child_process";
import type { HostEffect } from "../../../core/operate/rollout/index.js";
import { MaskedCommands } from "../../../sim/secrets/index.js";
import { quotableMessage } from "../status/index.js";
import { exitingOnTerm, GRACE_MS, timedOut } from "./limited.js";

type HookEffect = HostEffect & { kind: "hook" };

/** So much of a command's output is kept, for its last line. */
const OUTPUT_MAX = 4_096;

/** The pipes of a command that has ended stay open if it has left a process running. They are read for so long. */
const DRAIN_MS = 200;

/** Names reach a command only as variables, so that they stay text. */
export const hookVariables = ({ host, version }: HookEffect): Record<string, string> => ({
  ORRERY_HOST: host,
  ORRERY_VERSION: version,
});

/** Runs a `local` hook of the policy. Returns why it failed; "" if it didn't. */
export function runLocally(
  effect: HookEffect,
  timeoutMs: number,
  masked = new MaskedCommands(),
): Promise<string> {
  return new Promise((resolve) => {
    // In a process group of its own, ^C doesn't end it in the middle.
    const child = spawn("sh", ["-ec", exitingOnTerm(effect.hook.command)], {
      env: { ...process.env, ...hookVariables(effect) },
      stdio: ["ignore", "pipe", "pipe"],
      detached: true,
    });
    let output = "";
    for (const stream of [child.stdout, child.stderr]) {
      stream.setEncoding("utf8").on("data", (text: string) => {
        output = (output + text).slice(-OUTPUT_MAX);
      });
    }
    const end = (error: string): void => {
      clearTimeout(timer);
      child.stdout.destroy();
      child.stderr.destroy();
      resolve(error);
    };
    const signalGroup = (signal: NodeJS.Signals): void => {
      try {
        if (child.pid !== undefined) process.kill(-child.pid, signal);
      } catch {
        // All of its processes have ended.
      }
    };
    const kill = (): void => {
      signalGroup("SIGKILL");
      end(timedOut(timeoutMs));
    };
    let isLate = false;
    let timer = setTimeout(() => {
      isLate = true;
      signalGroup("SIGTERM");
      timer = setTimeout(kill, GRACE_MS);
    }, timeoutMs);
    child.on("error", ({ message }) => end(message));
    child.on("exit", (code, signal) => {
      if (isLate) {
        kill();
        return;
      }
      clearTimeout(timer);
      const said = (): string =>
        quotableMessage(masked.maskOutput(output).trim().split("\n").at(-1) ?? "");
      const report = (): void => end(code === 0 ? "" : said() || (signal ?? `exit code ${code}`));
      timer = setTimeout(report, DRAIN_MS);
      child.on("close", report);
    });
  });
}
