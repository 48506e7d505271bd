import { basename } from "node:path";
import { programCommandOf } from "../../../core/host/index.js";
import type { LogRecord, NodeIndex } from "../../../core/kernel/index.js";
import { fieldsOf } from "../../../core/view/index.js";
import type { KeptDisk } from "../../runs/index.js";
import { type Fault, isSwept } from "../../scenario/index.js";
import {
  type Extension,
  outside,
  type Process,
  type ProgramRun,
  type SimulatedProcess,
  tellingFrames,
} from "../runtime/index.js";
import { Damages } from "./damage.js";
import { CERTAIN_PPM, Disk, REPORTED_MAX } from "./disk.js";
import { launchSettingsOf } from "./host-mounts.js";
import type { LossPattern } from "./journal.js";
import type { Overlay } from "./overlay.js";
import { Snapshot } from "./snapshot.js";

const HARMS: ReadonlySet<string> = new Set([
  "program.struck",
  "program.signalled",
  "program.file-failed",
  "host.down",
]);

/** A host's files at one time, and how its process was started. */
interface Moment
  extends Pick<KeptDisk, "host" | "at" | "module" | "args" | "environment" | "launch"> {
  readonly snapshot: Snapshot;
}

/** Only one run is under way in a thread. */
let present: Disks | null = null;

/** The disks of one run. A host gets its own when a program first uses a file. */
export class Disks implements Extension {
  readonly #run: ProgramRun;
  readonly #disks = new Map<NodeIndex, Disk>();
  /** What the disks that are not made yet begin with. They cannot be made sooner, because a run gets its tap after it has begun. */
  #prepared = new Map<NodeIndex, Overlay>();
  #earlier: readonly Overlay[] = [];
  /** In an inspected run: each host's latest process, its kept files, and whether a fault has harmed it since. */
  readonly #latest = new Map<string, SimulatedProcess>();
  readonly #kept = new Map<string, Moment>();
  readonly #harmed = new Set<string>();
  readonly #damages: Damages;

  constructor(run: ProgramRun) {
    this.#run = run;
    this.#damages = new Damages(run, this.#disks);
    // A run that was given up has not ended its processes.
    for (const disk of present === null ? [] : present.#disks.values()) disk.closeAll();
    present = this;
  }

  static of({ node, run }: Process): Disk {
    const [disks, prepared] = [(present as Disks).#disks, (present as Disks).#prepared];
    const disk = disks.getOrInsertComputed(node, () => new Disk(run, node));
    const earlier = prepared.get(node);
    if (earlier !== undefined) {
      prepared.delete(node);
      disk.overlay.copyFrom(earlier);
    }
    return disk;
  }

  /** The files of the present run, by host. */
  static overlays(): Map<NodeIndex, Overlay> {
    return new Map([...(present as Disks).#disks].map(([node, { overlay }]) => [node, overlay]));
  }

  /** Lets a run that has not advanced yet begin with the files of another. */
  static beginWith(overlays: ReadonlyMap<NodeIndex, Overlay>): void {
    (present as Disks).#prepared = new Map(overlays);
    (present as Disks).#earlier = [...overlays.values()];
  }

  /** Those of `beginWith`, also for the hosts that run nothing any more. */
  static earlierOverlays(): readonly Overlay[] {
    return (present as Disks).#earlier;
  }

  started(process: SimulatedProcess): void {
    if (!this.#run.isInspected) return;
    this.#latest.set(process.host, process);
    if (this.#harmed.delete(process.host)) this.#kept.set(process.host, this.#snapshot(process));
  }

  disks(): KeptDisk[] {
    const all = [...this.#latest.values()].sort((a, b) => a.node - b.node);
    return all.map((process) => {
      const earlier = this.#harmed.has(process.host) ? undefined : this.#kept.get(process.host);
      const { snapshot, ...start } = earlier ?? this.#snapshot(process);
      return outside(() => {
        snapshot.addUsed(Disks.of(process).overlay);
        return { ...start, ...snapshot.kept };
      });
    });
  }

  #snapshot(process: SimulatedProcess): Moment {
    const { host, daemon, lineFolder: folder = "." } = process;
    // Unlike the process, its daemon has no values of .env.
    const { module = "", args = [] } = programCommandOf(daemon) ?? {};
    const { scenario } = this.#run.simulation;
    const project = scenario.procfile?.folders[0] ?? folder;
    const snapshot = outside(
      () => new Snapshot(Disks.of(process).overlay, project, folder, scenario),
    );
    return {
      host,
      at: this.#run.at,
      module,
      args,
      environment: daemon.environment,
      snapshot,
      ...(process.container && { launch: launchSettingsOf(process) }),
    };
  }

  ended(process: Process): void {
    const { host, node, unit } = process;
    const disk = this.#disks.get(node);
    for (const path of outside(() => disk?.emptiedBy(process) ?? []).slice(0, REPORTED_MAX))
      this.#run.record(host, "program.file-emptied", { unit, file: basename(path) });
    disk?.closeAll(process);
    this.#damages.ended(node);
  }

  fact({ kind, host, data }: LogRecord): void {
    const isForced = kind === "program.ended" && fieldsOf(data).code === undefined;
    if (isForced || HARMS.has(kind)) this.#harmed.add(host);
    if (kind === "host.down") this.#shutDown(host, fieldsOf(data).reason);
    if (kind !== "fault.begin") return;
    // Only the simulator records this kind. The host may already be off, and then no fact of its own follows.
    const { fault } = data as { readonly fault: Fault };
    if (fault.kind === "damage-file") this.#damages.begun(fault);
    if (fault.kind !== "crash" || !fault.loseDisk) return;
    this.#disks.get(fault.host)?.closeAll();
    this.#disks.delete(fault.host);
    this.#prepared.delete(fault.host);
  }

  #shutDown(host: string, reason: unknown): void {
    const { simulation, at } = this.#run;
    const node = simulation.nodeNamed(host);
    const disk = this.#disks.get(node);
    if (disk === undefined) return;
    const named = reason === "power-loss" ? simulation.unsyncedLossOf(node) : undefined;
    const losesPpm = reason === "reboot" || reason === "power-off" ? 0 : (named ?? CERTAIN_PPM);
    const own = [...simulation.activeFaults.values()].filter(
      (fault) => "host" in fault && fault.host === node,
    );
    const losses = outside(() => disk.shutDown(losesPpm, patternOf(own, named)));
    for (const { path, how, last } of losses.slice(0, REPORTED_MAX)) {
      const frames = last === undefined ? [] : tellingFrames(last.site);
      const change = last && {
        call: last.call,
        age: at - last.at,
        ...(frames.length > 0 && { frames }),
        ...(last.next && { next: { call: last.next.call, frames: tellingFrames(last.next.site) } }),
      };
      // The folder of a file would make the log depend on the machine.
      const file = basename(path);
      this.#run.record(host, "program.file-lost", { unit: disk.writer, file, how, ...change });
    }
  }
}

/** A sweep has one power loss of each kind for a point, so it leaves nothing to chance. */
function patternOf(faults: readonly Fault[], namedPpm: number | undefined): LossPattern {
  if (namedPpm === CERTAIN_PPM) return "all";
  if (faults.some(({ kind }) => kind === "crash-after-call")) return "all";
  return faults.some((fault) => fault.kind === "crash-at-call" && isSwept(fault))
    ? "data"
    : "drawn";
}
