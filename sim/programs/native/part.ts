import type { PluginSpec } from "../../scenario/index.js";
import { type ContainerRoot, type Content, Disks, provideHostFiles } from "../files/index.js";
import type { Part, Process, SimulatedProcess } from "../runtime/index.js";
import { CALLS } from "./calls/index.js";
import { rootOf } from "./container.js";
import { FailedStarts } from "./failed-starts.js";
import { probe, watchHealth } from "./health.js";
import { HostKernels } from "./host-kernel.js";
import { HostRecord, LIMITS, Line, type StartWatcher } from "./kernel/index.js";
import { afterPreparing } from "./prepare.js";
import { Removals } from "./removals.js";
import { Restarts } from "./restarts.js";
import { siteOf } from "./stacks/index.js";
import { startLine, tryToStart } from "./start.js";
import { StartOrder } from "./start-order.js";
import { whyNotTraceable } from "./trace/index.js";
import { VainStarts } from "./vain-starts.js";
import { toldSiteOf } from "./vfs/index.js";

/** Of the thread's present run. */
const lines = new Map<Process, Line>();
const hosts = new Map<string, HostRecord>();
const kernels = new HostKernels();
const failedStarts = new Map<string, FailedStarts>();
const vainStarts = new Map<string, VainStarts>();
const folders = new Map<string, string | undefined>();
/** The files of containers. They outlast their lines, those of pods until the kubelet removes them. */
const roots = new WeakMap<Process, ContainerRoot>();
let order = new StartOrder();
let removals = new Removals(lines);
let restarts = new Restarts();

export const startOrder = (): StartOrder => order;
export const lineOf = (process: Process): Line | undefined => lines.get(process);
export const containerOf = (process: Process): ContainerRoot | undefined => roots.get(process);

/** Within a turn of a container, runs a command in it. */
export function execIn(
  owner: Process,
  command: Parameters<typeof probe>[2],
  done: Parameters<typeof probe>[3],
): void {
  const line = lines.get(owner);
  line?.enter(() => line.container && probe(line, line.container, command, done));
}

/** Removes the files of a container of a pod, which has ended. Returns the data that it had written outside of volumes, by folder. */
export function removeLayer(process: Process): Map<string, Content[]> {
  const root = roots.get(process);
  const written = root?.writtenFiles() ?? new Map();
  root?.remove();
  Disks.of(process).removedContainer();
  return written;
}

function release(process: Process): void {
  lines.get(process)?.close();
  lines.delete(process);
}

const UNWATCHED: StartWatcher = { metPeer() {}, sawFile() {} };

/** Within a turn, gives a process its line. That has no program yet. */
export function newLine(
  owner: SimulatedProcess,
  watcher: StartWatcher = UNWATCHED,
  root: ContainerRoot | null = null,
): Line {
  const host = hosts.getOrInsertComputed(owner.host, () => new HostRecord());
  const line = new Line(owner, kernels.of(owner), host, CALLS, watcher, root);
  lines.set(owner, line);
  line.disk.overlay.copiedBytesMax = LIMITS.copiedBytes;
  return line;
}

function start(owner: SimulatedProcess, program: PluginSpec | undefined): void {
  const obstacle = whyNotTraceable();
  if (obstacle !== null) throw new Error(obstacle);
  const host = hosts.getOrInsertComputed(owner.host, () => new HostRecord());
  const starts = failedStarts.getOrInsertComputed(owner.host, () => new FailedStarts());
  owner.keepAlive();
  // The run has no verdict any more, and each start would cost as much again.
  if (host.hasGivenUp) return;
  const isAlone = owner.isOfProcfile && owner.unit !== "" && !owner.container;
  if (isAlone && starts.repeatFor(owner)) return;
  // How one version has failed says nothing about the other.
  if (owner.lineFolder !== folders.get(owner.host)) vainStarts.delete(owner.host);
  folders.set(owner.host, owner.lineFolder);
  const vain = isAlone
    ? vainStarts.getOrInsertComputed(owner.host, () => new VainStarts())
    : undefined;
  const watcher: StartWatcher = {
    metPeer() {
      starts.excuse();
      vain?.metPeer();
    },
    sawFile: (node, path) => vain?.sawFile(node, path),
  };
  const begin = (): void => {
    restarts.watch(owner);
    if (vain?.repeatFor(owner)) return;
    const provided = owner.container ? provideHostFiles(owner, Disks.of(owner).overlay) : [];
    const root = program?.container ? rootOf(owner, program.container) : null;
    if (root !== null) removals.started(owner, root);
    if (root !== null) roots.set(owner, root);
    const line = newLine(owner, watcher, root);
    const untested = owner.container?.launch.untested.join(", ");
    if (untested) line.lacks(untested);
    owner.stacks = {
      siteOfCall: () => toldSiteOf(line.scheduler.current) ?? siteOf(line.scheduler.current),
    };
    const startServer = (): void => {
      startLine(line, program?.engine === "native-node");
      const { uid, gid } = line.firstThread.task.credentials;
      for (const node of provided) Object.assign(node, { uid: uid.effective, gid: gid.effective });
      watchHealth(line);
    };
    line.enter(() => tryToStart(owner, () => afterPreparing(line, startServer)));
  };
  owner.enter(() => tryToStart(owner, () => order.admit(owner, begin)));
}

export const native: Part = {
  begin() {
    kernels.shutDownAll();
    for (const process of lines.keys()) release(process);
    hosts.clear();
    failedStarts.clear();
    vainStarts.clear();
    order = new StartOrder();
    removals = new Removals(lines);
    restarts = new Restarts();
    return {
      // This part follows that of files, which still reads the mappings of an ended process.
      ended(process) {
        release(process);
        removals.ended(process);
      },
      fact: (record) => {
        if (record.kind === "host.down") kernels.shutDown(record.host);
        failedStarts.get(record.host)?.fact(record);
        vainStarts.get(record.host)?.fact(record);
        order.fact(record);
        removals.fact(record);
        restarts.fact(record);
      },
      frozen: (process) =>
        lines
          .get(process)
          ?.giveUp("reached a limit: a native process cannot be put into a checkpoint"),
    };
  },
  engine: {
    runs: (_, program) => program?.engine !== undefined,
    start,
    whyNotHere: whyNotTraceable,
    isJavaScript: false,
    isSynchronous: true,
    runsOutside: true,
    // The scheduler has its own watchdog, which counts the CPU time of the real process.
    patience: 1_000,
  },
};
