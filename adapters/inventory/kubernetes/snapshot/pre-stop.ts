import { SECOND } from "../../../../core/kernel/index.js";
import type { PreStop } from "../../../../core/models/kubernetes/index.js";
import { isObject } from "../../field.js";

const UNITS: Readonly<Record<string, number>> = { "": 1, s: 1, m: 60, h: 3_600, d: 86_400 };

const SHELL = /(?:^|\/)(?:ba|da|a)?sh$/;
const SLEEP = /^(?:\S*\/)?sleep\s+(\d+(?:\.\d+)?)([smhd]?)$/;

/** What one hook does. A sleep in a loop or under a condition may not happen, so only those before any other command count. */
export function readHook(hook: unknown): PreStop | null {
  if (!isObject(hook)) return null;
  const { exec, sleep } = hook;
  let seconds = isObject(sleep) && typeof sleep.seconds === "number" ? sleep.seconds : 0;
  const steps = isObject(exec) && Array.isArray(exec.command) ? stepsOf(exec.command) : [];
  let isOpenEnded = ["httpGet", "tcpSocket"].some((key) => key in hook);
  isOpenEnded ||= exec !== undefined && steps.length === 0;
  for (const step of steps) {
    const [, amount, unit = ""] = SLEEP.exec(step) ?? [];
    isOpenEnded ||= amount === undefined;
    if (!isOpenEnded) seconds += Number(amount) * (UNITS[unit] as number);
  }
  return { sleep: Math.round(Math.max(0, seconds) * SECOND), isOpenEnded };
}

function stepsOf(command: readonly unknown[]): string[] {
  const [program = "", flag = "", script = ""] = command.map(String);
  const line = SHELL.test(program) && /^-\w*c$/.test(flag) ? script : command.join(" ");
  return line
    .split(/;|&&|\n/)
    .map((step) => step.trim())
    .filter((step) => step !== "");
}

/** A hook that `readHook` reads alike, without its command, which may be secret. */
export function withoutCommand(hook: unknown): object | undefined {
  const read = readHook(hook);
  if (read === null) return undefined;
  return { sleep: { seconds: read.sleep / SECOND }, ...(read.isOpenEnded && { exec: {} }) };
}

/** The hooks of a pod's containers run at the same time. Null if there is none. */
export function joinHooks(hooks: readonly PreStop[]): PreStop | null {
  if (hooks.length === 0) return null;
  return {
    sleep: Math.max(...hooks.map(({ sleep }) => sleep)),
    isOpenEnded: hooks.some(({ isOpenEnded }) => isOpenEnded),
  };
}
