import { resolve } from "node:path";
import { runsNext } from "../../scenario/index.js";
import { outside, type Process, type SimulatedProcess } from "../runtime/index.js";
import type { Disk } from "./disk.js";
import { Disks } from "./disks.js";
import type { FileNode } from "./file-node.js";
import type { Overlay } from "./overlay.js";

/** The disks whose servers have left the first version. */
const versions = new WeakMap<Disk, "next" | "returned">();

/** Each checkout has its own. */
const OF_CODE = /\/(?:__pycache__|node_modules|\.?venv|\.git)(?:\/|$)/;

/** Whether its host has had the next version, and is back at the first. */
export const hasReturned = (process: Process): boolean =>
  versions.get(Disks.of(process)) === "returned";

const isWritten = ({ real, data }: FileNode): boolean => real === null || data !== null;

/** Moves the nodes themselves, so that data which is not synced stays so. @param path - of `from` */
function moveWritten(
  overlay: Overlay,
  [from, into]: readonly [FileNode, FileNode],
  path: string,
  stays: (path: string) => boolean,
): void {
  for (const [name, node] of [...from.entries]) {
    const own = `${path}/${name}`;
    if (node === null || stays(own)) continue;
    const below = [...overlay.tree("/", node)];
    if (!below.some(([at, each]) => isWritten(each) && !OF_CODE.test(at))) continue;
    const target = overlay.child(into, name);
    if (node.isDirectory && target?.isDirectory) {
      moveWritten(overlay, [node, target], own, stays);
      continue;
    }
    overlay.attach(into, name, node);
    from.entries.delete(name);
    from.durableEntries.delete(name);
  }
}

/**
 * Call it before a server starts. A real upgrade replaces the code in place, so if the host has changed its version, then the files
 * that it has written move to the other checkout. Returns whether it has.
 */
export function enterCheckout(line: SimulatedProcess): boolean {
  const { scenario, hosts } = line.run.simulation;
  if (scenario.procfile?.next === undefined) return false;
  const [disk, isNext] = [Disks.of(line), runsNext(scenario, hosts[line.node])];
  if (isNext === (versions.get(disk) === "next")) return false;
  versions.set(disk, isNext ? "next" : "returned");
  const folders = [scenario.procfile.folders[0] ?? ".", scenario.procfile.next.folders[0] ?? "."];
  if (!isNext) folders.reverse();
  line.note("program.upgraded", { folder: folders[1], isRollback: !isNext });
  const [from, into] = folders.map((folder) => disk.overlay.find(outside(() => resolve(folder))));
  if (!from || !into || from.node === into.node) return true;
  // A file that the server knows by its absolute path has the same place in both versions.
  const named = [...line.argv.slice(2), ...Object.values(line.env)].join("\n");
  const stays = (path: string): boolean =>
    OF_CODE.test(path.slice(from.path.length)) ||
    path === into.path ||
    named.includes(path.replace(/-(?:wal|shm|journal)$/, ""));
  disk.commitNames(from.node);
  moveWritten(disk.overlay, [from.node, into.node], from.path, stays);
  return true;
}
