import type { RebootMethod } from "../models/update/index.js";
import { checkpointsDown } from "./checkpoints.js";
import { containersDown } from "./containers.js";
import type { HostStep } from "./context.js";
import { CONTAINED_PID, etcdContainerDown } from "./etcd-container.js";
import { stepMember } from "./etcd-member.js";
import { dropVolatileFiles } from "./file-commands.js";
import type { HostState } from "./state.js";
import { abandonStores } from "./stores.js";

/** Kernel panic: unsynced writes are lost. */
export function panic(step: HostStep): void {
  stopMember(step, 0);
  goDown(step, "panic");
}

/** Crashes the running etcd member. The first `surviving` of its unsynced writes reach the disk. */
export function stopMember(step: HostStep, surviving: number): void {
  if (step.host.etcd?.serving === true) stepMember(step, { kind: "crash", surviving });
}

/** Clears all volatile state. Whether the host boots again by itself depends on `reason`. */
export function goDown(
  step: HostStep,
  reason: "power-loss" | "power-off" | "reboot" | "panic",
  survivingStores = 0,
): void {
  const { host, out } = step;
  checkpointsDown(step);
  // A detached container outlives the units of a shutdown.
  if (host.etcd?.pid === CONTAINED_PID && host.member?.run)
    stopMember(step, Number.MAX_SAFE_INTEGER);
  if (reason !== "reboot" && host.rebootMethod !== undefined) delete host.rebootMethod;
  host.power = "off";
  host.halting = null;
  host.running = null;
  host.daemons.clear();
  for (const kind of step.table.kinds) kind.clear?.(host);
  etcdContainerDown(step);
  containersDown(host.containers);
  dropVolatileFiles(host);
  host.calls.clear();
  host.clients.clear();
  host.probe = null;
  if (host.scripts !== undefined) delete host.scripts;
  if (host.installer !== undefined) delete host.installer;
  if (host.hung !== undefined) delete host.hung;
  if (host.lostSetup !== undefined) delete host.lostSetup;
  if (host.needsReboot !== undefined) delete host.needsReboot;
  if (host.isWorkloadHealthy === true) host.isWorkloadHealthy = false;
  out.facts.push({ kind: "host.down", reason });
  abandonStores(step, host.stores?.pending ?? [], survivingStores);
  if (reason === "power-off") out.effects.push({ kind: "switched-off" });
  else if (reason !== "power-loss") out.effects.push({ kind: "reset", ...shortcutOf(host) });
}

/** The method of the reboot that is under way, as a field of facts and effects. Empty for one through the firmware. */
export function shortcutOf({ rebootMethod: method }: HostState): {
  readonly method?: RebootMethod;
} {
  return method === undefined || method === "reboot" ? {} : { method };
}
