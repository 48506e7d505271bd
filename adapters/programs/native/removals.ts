import type { LogRecord } from "../../../core/kernel/index.js";
import type { Fault } from "../../../sim/scenario/index.js";
import type { ContainerRoot } from "../files/index.js";
import type { Process } from "../runtime/index.js";
import type { Line } from "./kernel/index.js";

/** Removes the containers that `recreate-container` stops, so that their next start creates them again. */
export class Removals {
  readonly #due = new Map<Process, ContainerRoot>();

  constructor(private readonly lines: ReadonlyMap<Process, Line>) {}

  fact({ kind, data }: LogRecord): void {
    if (kind !== "fault.begin") return;
    // Only the simulator records this kind.
    const { fault } = data as { readonly fault: Fault };
    if (fault.kind !== "recreate-container") return;
    for (const { owner, container } of this.lines.values()) {
      if (container === null || owner.node !== fault.host || owner.unit !== fault.unit) continue;
      this.#due.set(owner, container);
      owner.note("program.removing", { fault: fault.id });
    }
  }

  ended(process: Process): void {
    const { run, host, unit } = process;
    const lost = this.#due.get(process)?.remove();
    if (lost !== undefined) run.record(host, "program.removed", { unit, ...lost });
  }
}
