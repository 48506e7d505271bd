/** Carries out the fault `damage-file`: chooses a file of a stopped server, and a place in it. */
import { basename } from "node:path";
import {
  createGenerator,
  type NodeIndex,
  nameMatches,
  nextBelow,
  pick,
} from "../../../core/kernel/index.js";
import type { Fault } from "../../../sim/scenario/index.js";
import { outside, type ProgramRun } from "../runtime/index.js";
import type { Disk } from "./disk.js";
import type { FileNode } from "./file-node.js";
import { isWorthTelling } from "./scratch.js";
import { filled } from "./sparse.js";

type DamageFault = Extract<Fault, { readonly kind: "damage-file" }>;

interface DataFile {
  readonly path: string;
  readonly node: FileNode;
  /** Without the zeros at its end, which are mostly room for later data. */
  readonly content: Buffer;
}

export class Damages {
  /** The faults that wait for the programs of their hosts to end. */
  readonly #due = new Map<NodeIndex, DamageFault>();
  readonly #damaged = new Set<NodeIndex>();

  constructor(
    private readonly run: ProgramRun,
    private readonly disks: ReadonlyMap<NodeIndex, Disk>,
  ) {}

  begun(fault: DamageFault): void {
    this.#due.set(fault.host, fault);
  }

  /** Call it when a process has ended. */
  ended(node: NodeIndex): void {
    const { run } = this;
    const fault = this.#due.get(node);
    if (fault === undefined || [...run.processes].some((each) => each.node === node)) return;
    this.#due.delete(node);
    // Not at once, because an engine may still have files of the process open.
    if (run.simulation.activeFaults.has(fault.id))
      run.schedule(run.at, () => outside(() => this.#strike(fault)));
  }

  #strike(fault: DamageFault): void {
    const { run, disks } = this;
    const disk = disks.get(fault.host);
    const files = disk === undefined ? [] : dataFilesOf(disk, fault.file);
    if (disk === undefined || files.length === 0) return;
    // A proxy or a client has no such file, and so does not count towards the majority that must stay whole.
    const holders = [...disks.values()].filter((each) => dataFilesOf(each, fault.file).length > 0);
    if (2 * new Set([...this.#damaged, fault.host]).size >= holders.length) return;
    this.#damaged.add(fault.host);

    // Neither the ID nor the time takes part, because shrinking changes them.
    const random = createGenerator(fault.draw, "damage");
    const { path, node, content } = pick(random, files);
    let offset = nextBelow(random, content.length);
    // Most zeros are unused parts of pages.
    while (content[offset] === 0) offset++;
    const bit = fault.damage === "flip" ? nextBelow(random, 8) : null;
    // The folder of a file would make the log depend on the machine.
    const place = { file: basename(path), size: node.size, offset, ...(bit !== null && { bit }) };
    disk.damage(node, offset, bit);
    const { id, damage } = fault;
    run.record(run.simulation.name(fault.host), "program.file-damaged", {
      unit: disk.writer,
      fault: id,
      damage,
      ...place,
    });
  }
}

function dataFilesOf(disk: Disk, glob: string): DataFile[] {
  return disk.writtenFiles().flatMap(([path, node]) => {
    if (node.data === null || !isData(path) || !matches(glob, path)) return [];
    const bytes = filled(node.data.view);
    const content = bytes.subarray(0, bytes.findLastIndex((byte) => byte !== 0) + 1);
    return content.length === 0 ? [] : { path, node, content };
  });
}

const isData = (path: string): boolean => isWorthTelling(path) && !path.includes("/__pycache__/");

/** It compares only as many names as the glob has, because the folders above them differ between machines. */
function matches(glob: string, path: string): boolean {
  const names = glob.split("/").filter((name) => name !== "" && name !== ".");
  if (names.length === 0) return glob === "";
  return nameMatches(names.join("/"), path.split("/").slice(-names.length).join("/"));
}
