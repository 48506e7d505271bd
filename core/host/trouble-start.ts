import { nameMatches } from "../kernel/index.js";
import type { ExecProcess } from "../models/systemd/index.js";
import { armTimer, type HostStep, reap } from "./context.js";
import { noteFailedWrite, troublesOf } from "./trouble.js";

/** Timer of a process that will run out of memory. Its pid follows. */
export const MEMORY_TIMER = "memory:";

/** Lets a new main process meet the troubles of its host. Returns whether it has exited because of one. */
export function failsAtStart(step: HostStep, { pid, unit, role }: ExecProcess): boolean {
  const { host, out } = step;
  if (role !== "main") return false;
  const isHit = (trouble: { readonly unit: string }) => nameMatches(trouble.unit, unit);
  const port = troublesOf(host, "port-in-use").find(isHit)?.port;
  const disk = troublesOf(host, "disk-full", "disk-error").find(isHit);
  if (port !== undefined) {
    const message = `listen on port ${port}: address already in use`;
    out.facts.push({ kind: "host.last-words", unit, error: "port-in-use", message });
  } else if (disk !== undefined) noteFailedWrite(step, disk.kind, programOf(unit), unit);
  else {
    const delay = troublesOf(host, "out-of-memory").find(isHit)?.after;
    if (delay !== undefined)
      armTimer(step, "host", { kind: "arm-timer", timer: `${MEMORY_TIMER}${pid}`, delay });
    return false;
  }
  reap(step, pid, 1, null);
  return true;
}

/** What the kernel would call the program of a unit. */
export const programOf = (unit: string): string => unit.replace(/[@.].*/, "");
