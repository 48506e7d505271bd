import type { Micros } from "../../../kernel/index.js";
import {
  armTimer,
  enterReloadByNotify,
  enterRunning,
  enterSignal,
  enterStartPost,
  enterStopByNotify,
  type Service,
  setMainPid,
} from "./service.js";
import { extendWatchdog, resetWatchdog, stopWatchdog } from "./watchdog.js";

/** A process of the service sent a message with sd_notify (service_notify_message). */
export function processNotified(service: Service, pid: number, tags: readonly string[]): void {
  if (!mayNotify(service, pid)) return;
  const value = (name: string): string | null =>
    tags.find((tag) => tag.startsWith(`${name}=`))?.slice(name.length + 1) ?? null;
  changeMainPid(service, numberIn(value("MAINPID")));
  changeState(service, tags.findLast(isStateTag) ?? null);
  const extended = numberIn(value("EXTEND_TIMEOUT_USEC"));
  if (extended !== null) extendTimeouts(service, extended);
  const watchdog = value("WATCHDOG");
  if (watchdog === "1") resetWatchdog(service);
  else if (watchdog === "trigger") watchdogExpired(service);
  const override = numberIn(value("WATCHDOG_USEC"));
  if (override !== null) {
    service.runtime.watchdog = override;
    resetWatchdog(service);
  }
}

/** The service sent no WATCHDOG=1 in time, or sent WATCHDOG=trigger (service_dispatch_watchdog). */
export function watchdogExpired(service: Service): void {
  // The watchdog can be triggered early, so its timer is disarmed.
  stopWatchdog(service);
  if (service.dispatch.state.serviceWatchdogs !== true) return;
  enterSignal(service, "stop-watchdog", "watchdog");
}

/** The same for a world whose programs send no messages, and which knows by itself when one hangs. */
export function watchdogMissed(service: Service): void {
  const { state } = service.runtime;
  if (state === "start-post" || state === "running" || state === "reload")
    enterSignal(service, "stop-watchdog", "watchdog");
}

/** Whether NotifyAccess= allows messages from the process (service_notify_message_authorized). */
function mayNotify({ runtime, config }: Service, pid: number): boolean {
  switch (config.notifyAccess) {
    case "none":
      return false;
    case "main":
      return pid === runtime.mainPid;
    case "exec":
      return pid === runtime.mainPid || pid === runtime.controlPid;
    case "all":
      return true;
  }
}

/** An integer in a message, or null. */
function numberIn(text: string | null): number | null {
  return text !== null && /^[0-9]{1,15}$/.test(text) ? Number(text) : null;
}

function changeMainPid(service: Service, pid: number | null): void {
  const { runtime, dispatch } = service;
  const { state } = runtime;
  if (state !== "start" && state !== "start-post" && state !== "running" && state !== "reload")
    return;
  if (pid === null || pid === runtime.controlPid) return;
  if (dispatch.state.processes.has(pid)) setMainPid(service, pid);
}

type StateTag = "READY=1" | "RELOADING=1" | "STOPPING=1";

const isStateTag = (tag: string): tag is StateTag =>
  tag === "READY=1" || tag === "RELOADING=1" || tag === "STOPPING=1";

/** If a message has several state tags, the last one counts. */
function changeState(service: Service, tag: StateTag | null): void {
  const { runtime, config } = service;
  switch (tag) {
    case "READY=1":
      delete runtime.notified;
      if (config.type === "notify" && runtime.state === "start") enterStartPost(service);
      // The reload that the program announced is finished.
      if (runtime.state === "reload" && runtime.controlPid === 0) enterRunning(service, "success");
      return;
    case "RELOADING=1":
      runtime.notified = "reloading";
      if (runtime.state === "running") enterReloadByNotify(service);
      return;
    case "STOPPING=1":
      runtime.notified = "stopping";
      if (runtime.state === "running") enterStopByNotify(service);
      return;
    case null:
  }
}

/** Extends the timeouts of the current state. They are never shortened (service_extend_timeout). */
function extendTimeouts(service: Service, delay: Micros): void {
  const { runtime, dispatch } = service;
  if (delay === 0) return;
  const { timerAt } = runtime;
  if (timerAt !== undefined && timerAt < dispatch.now + delay) armTimer(service, delay);
  extendWatchdog(service, delay);
}
