import { engineOf } from "../../../core/host/index.js";
import type { LogRecord } from "../../../core/kernel/index.js";
import type { Fault } from "../../scenario/index.js";
import { type ContainerRoot, Disks, labelOf } from "../files/index.js";
import type { Process } from "../runtime/index.js";
import type { Line } from "./kernel/index.js";

/** Removes the containers that `recreate-container` stops or that an engine has removed, so that their next start creates them again. */
export class Removals {
  readonly #due = new Map<Process, ContainerRoot>();
  /** The containers of engines, each by its latest process. */
  readonly #created = new Map<Process, ContainerRoot>();
  /** By host, its latest container. */
  readonly #latest = new Map<string, readonly [Process, ContainerRoot]>();

  constructor(private readonly lines: ReadonlyMap<Process, Line>) {}

  fact({ kind, host, data }: LogRecord): void {
    const replaced = kind === "program.replaced" ? this.#latest.get(host) : undefined;
    if (replaced !== undefined) this.#remove(...replaced, "up");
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

  /** Notes a container of docker or podman, and removes the files of those that the engines of its host no longer have. */
  started(process: Process, root: ContainerRoot): void {
    const { container, node, run } = process;
    const host = run.simulation.hosts[node];
    this.#latest.set(process.host, [process, root]);
    if (container === undefined || host === undefined) return;
    for (const [former, files] of this.#created) {
      if (former.node !== node || former.container === undefined) continue;
      const { launch, name, id } = former.container;
      if (labelOf(former.container) === labelOf(container)) this.#created.delete(former);
      else if (engineOf(host, launch.engine)?.containers.get(name)?.id !== id)
        this.#remove(former, files);
    }
    this.#created.set(process, root);
  }

  ended(process: Process): void {
    const root = this.#due.get(process);
    if (root !== undefined) this.#remove(process, root);
  }

  #remove(process: Process, root: ContainerRoot, by?: "up"): void {
    const { run, host, unit } = process;
    this.#created.delete(process);
    run.record(host, "program.removed", { unit, ...root.remove(by) });
    this.#latest.delete(host);
    Disks.of(process).removedContainer();
  }
}
