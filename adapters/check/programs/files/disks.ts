import { basename } from "node:path";
import type { LogRecord, NodeIndex } from "../../../../core/kernel/index.js";
import { fieldsOf } from "../../../../core/view/index.js";
import { type Extension, outside, type Process, type ProgramRun } from "../runtime/index.js";
import { Disk } from "./disk.js";

/** A power loss gets a fact for so many files. */
const REPORTED_MAX = 5;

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
    this.#disks.get(process.node)?.closeAll(process);
  }

  fact({ kind, host, data }: LogRecord): void {
    const disk = kind === "host.down" && this.#disks.get(this.#run.simulation.nodeNamed(host));
    if (!disk) return;
    const { reason } = fieldsOf(data);
    const losses = outside(() => disk.shutDown(reason === "reboot" || reason === "power-off"));
    // The folder of a file would make the log depend on the machine.
    for (const { path, how } of losses.slice(0, REPORTED_MAX))
      this.#run.record(host, "program.file-lost", { unit: disk.writer, file: basename(path), how });
  }
}
