import { resolve } from "node:path";
import { outside, type Process } from "../runtime/index.js";
import { Disks } from "./disks.js";
import { unless } from "./errors.js";

/**
 * Leads a path in the next checkout of a Procfile to the first one, unless it names a file that the next version has brought. A real
 * upgrade replaces the code in place, so a server finds the data that it keeps beside its source.
 */
export function inFirstCheckout(owner: Process, path: string): string {
  const folders = owner.run.simulation.scenario.procfile?.folders ?? [];
  if (folders.length < 2) return path;
  const [first = "", next = ""] = outside(() => folders.map((folder) => resolve(folder)));
  const isIn = (folder: string): boolean => `${path}/`.startsWith(`${folder}/`);
  if (!isIn(next) || (isIn(first) && first.length > next.length)) return path;
  const { overlay } = Disks.of(owner);
  const old = first + path.slice(next.length);
  const [before, brought] = [old, path].map((each) => unless(() => overlay.find(each).node));
  const isData =
    before !== undefined && [...overlay.tree(old, before)].some(([, node]) => node.data !== null);
  return isData || brought === undefined ? old : path;
}
