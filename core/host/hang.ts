import { FOREVER } from "../models/systemd/index.js";
import { armTimer, type HostStep } from "./context.js";
import { daemonOf } from "./etcd-container.js";
import { containedIn } from "./real-containers.js";
import type { HostState } from "./state.js";

/** Timer of a hung process whose unit has WatchdogSec=. Its pid follows. */
export const WATCHDOG_TIMER = "watchdog:";

/**
 * Lets a main process hang. Its unit stays active, but it does and answers nothing, and ignores SIGTERM. A modelled daemon
 * loses its machine, because it never works again.
 */
export function hangProcess(step: HostStep, pid: number, unit: string): void {
  const { host, out } = step;
  if (isHung(host, pid)) return;
  out.facts.push({ kind: "host.unit-hung", unit });
  const daemon = daemonOf(host, pid);
  host.hung = [...(host.hung ?? []), { pid, ...(daemon && { daemon: daemon.name }) }];
  if (daemon !== undefined) {
    step.table.byName.get(daemon.name)?.stop(step, daemon);
    host.daemons.delete(daemon.pid);
  }
  for (const contained of containedIn(host, unit)) host.daemons.delete(contained.pid);
  const { containers, pods } = host.containers?.engine ?? {};
  for (const app of [...(containers?.values() ?? []), ...(pods?.values() ?? [])]) {
    if (app.unit === unit) app.isHung = true;
  }
  // Programs that work are assumed to serve their watchdog, so it runs only from now on.
  const delay = host.systemd.units.get(unit)?.service?.watchdog ?? 0;
  if (delay !== 0 && delay !== FOREVER)
    armTimer(step, "host", { kind: "arm-timer", timer: `${WATCHDOG_TIMER}${pid}`, delay });
}

/** Whether a process has begun to hang. */
export const isHung = ({ hung }: HostState, pid: number): boolean =>
  hung?.some((one) => one.pid === pid) === true;

/** Whether the host's etcd hangs. The kernel still accepts connections for it, so its clients wait. */
export const isEtcdHung = ({ hung, systemd }: HostState): boolean =>
  hung?.some(({ pid, daemon }) => daemon === "etcd" && systemd.processes.has(pid)) === true;
