import { basename } from "node:path";
import type { LogRecord, NodeIndex } from "../../../../core/kernel/index.js";
import { fieldsOf } from "../../../../core/view/index.js";
import type { Fault } from "../../../../sim/scenario/index.js";
import { type Extension, outside, type Process, type ProgramRun } from "../runtime/index.js";
import { CERTAIN_PPM, Disk, REPORTED_MAX } from "./disk.js";

/** Only one run is under way in a thread. */
let present: Disks | null = null;

/** The disks of one run. A host gets its own when a program first uses a file. */
export class Disks implements Extension {
  readonly #run: ProgramRun;
  readonly #disks = new Map<NodeIndex, Disk>();

  constructor(run: ProgramRun) {
    this.#run = run;
    // A run that was given up has not ended its processes.
    for (const disk of present === null ? [] : present.#disks.values()) disk.closeAll();
    present = this;
  }

  static of({ node, run }: Process): Disk {
    const disks = (present as Disks).#disks;
    const disk = disks.get(node) ?? new Disk(run, node);
    disks.set(node, disk);
    return disk;
  }

  ended(process: Process): void {
    const { host, node, unit } = process;
    const disk = this.#disks.get(node);
    for (const path of outside(() => disk?.emptiedBy(process) ?? []).slice(0, REPORTED_MAX))
      this.#run.record(host, "program.file-emptied", { unit, file: basename(path) });
    disk?.closeAll(process);
  }

  fact({ kind, host, data }: LogRecord): void {
    if (kind === "host.down") this.#shutDown(host, fieldsOf(data).reason);
    if (kind !== "fault.begin") return;
    // Only the simulator records this kind. The host may already be off, and then no fact of its own follows.
    const { fault } = data as { readonly fault: Fault };
    if (fault.kind !== "crash" || !fault.loseDisk) return;
    this.#disks.get(fault.host)?.closeAll();
    this.#disks.delete(fault.host);
  }

  #shutDown(host: string, reason: unknown): void {
    const { simulation, at } = this.#run;
    const node = simulation.nodeNamed(host);
    const disk = this.#disks.get(node);
    if (disk === undefined) return;
    let losesPpm = reason === "reboot" || reason === "power-off" ? 0 : CERTAIN_PPM;
    for (const fault of simulation.activeFaults.values())
      if (fault.kind === "crash" && fault.host === node) losesPpm = fault.loseUnsyncedPpm;
    const losses = outside(() => disk.shutDown(losesPpm));
    for (const { path, how, last } of losses.slice(0, REPORTED_MAX)) {
      const change = last && { call: last.call, age: at - last.at };
      // The folder of a file would make the log depend on the machine.
      const file = basename(path);
      this.#run.record(host, "program.file-lost", { unit: disk.writer, file, how, ...change });
    }
  }
}
