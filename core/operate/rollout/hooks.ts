import type { Subject } from "./change.js";
import { fence } from "./claims.js";
import type { HookTime } from "./config.js";
import type { ChangeResult } from "./events.js";
import { type Context, wait, windDown } from "./state.js";
import type { Symptom, Tracked } from "./tracked.js";

/** Runs the next command of the policy's `before`, `booted` or `after`. */
export function runHooks(
  { state, host, now, out }: Subject,
  when: HookTime,
): "done" | "failed" | "awaited" {
  if (host.update.hooks?.when !== when) host.update.hooks = { when, done: 0, hasFailed: false };
  if (host.update.hooks.hasFailed) return "failed";
  const hook = state.config.policy[when]?.[host.update.hooks.done];
  if (hook === undefined) return "done";
  const { driver, version } = state.config;
  host.pending = "hook";
  // A command has a time limit of its own.
  if (host.update.stuckSince !== null) {
    host.update.hooks.stuckFor = now - host.update.stuckSince;
    host.update.stuckSince = null;
  }
  // The command may change what the last survey has found.
  host.survey = null;
  out.facts.push({ kind: "rollout.hook", host: host.name, when, command: hook.command });
  out.effects.push({ kind: "hook", host: host.name, driver, version, when, hook });
  return "awaited";
}

/**
 * Runs the policy's `booted`, once in each boot. The release may be why a command fails, so that counts as a gate does, and it is
 * tried again after the next look.
 */
export function runBooted(subject: Subject): Symptom | null | "awaited" {
  const { state, host } = subject;
  const { booted } = state.config.policy;
  if (booted === undefined) return null;
  const { hooks } = host.update;
  const { problem } = host.checkup;
  const isUnfinished = hooks?.when === "booted" && hooks.done < booted.length && !hooks.hasFailed;
  if (isUnfinished && problem !== null) return problem;
  return runHooks(subject, "booted") === "awaited" ? "awaited" : null;
}

/** The reply to a command. One without a result is sent again. One that fails halts the rollout, but not a way back. */
export function hooked(context: Context, host: Tracked, result: ChangeResult, error: string): void {
  const { state } = context;
  const { hooks } = host.update;
  host.pending = null;
  if (hooks === null) return;
  if (hooks.stuckFor !== undefined) host.update.stuckSince = context.now - hooks.stuckFor;
  delete hooks.stuckFor;
  if (result === "ok") {
    hooks.done++;
    host.waiting = null;
  } else if (result === "fenced") fence(state, host.name, "another driver took over");
  else if (result !== "failed") wait(context, host, "hook", error);
  else {
    hooks.hasFailed = hooks.when !== "booted" || state.config.back === true;
    const { command } = state.config.policy[hooks.when]?.[hooks.done] ?? {};
    const detail = `the command \`${command}\` of reboot.${hooks.when} failed: ${error}`;
    if (state.config.back) wait(context, host, "hook", detail);
    else if (hooks.when === "booted") host.checkup.problem = { detail, isOwn: true };
    else windDown(context, { outcome: "halted", cause: "hook", host: host.name, detail });
  }
}
