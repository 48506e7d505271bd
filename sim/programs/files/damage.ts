/** Carries out the fault `damage-file`: chooses a file of a stopped server, and a place in it. */
import { basename } from "node:path";
import {
  createGenerator,
  type Generator,
  type NodeIndex,
  nameMatches,
  nextBelow,
  pick,
} from "../../../core/kernel/index.js";
import type { Fault } from "../../scenario/index.js";
import { outside, type ProgramRun } from "../runtime/index.js";
import type { Content } from "./content.js";
import type { Disk } from "./disk.js";
import type { FileNode } from "./file-node.js";
import { PAGE_BYTES } from "./pages.js";
import { isWorthTelling } from "./scratch.js";

type DamageFault = Extract<Fault, { readonly kind: "damage-file" }>;

interface DataFile {
  readonly path: string;
  readonly node: FileNode;
  readonly content: Content;
  /** Its size without the zeros at its end, which are mostly room for later data. */
  readonly usedBytes: number;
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
    const { path, node, content, usedBytes } = pick(random, files);
    // Most zeros are unused parts of pages.
    const offset = nextNonZero(content, drawOffset(content, usedBytes, random));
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
    run.reportActivity({ kind: "damage", node: fault.host, unit: disk.writer });
  }
}

function dataFilesOf(disk: Disk, glob: string): DataFile[] {
  return disk.writtenFiles().flatMap(([path, node]) => {
    if (node.data === null || !isData(path) || !matches(glob, path)) return [];
    const content = node.data.latest;
    const usedBytes = endOfNonZero(content);
    return usedBytes === 0 ? [] : { path, node, content, usedBytes };
  });
}

/** One draw reaches only 4 GB. A larger file is mostly holes, so each of its pages gets the same chance. */
function drawOffset(content: Content, usedBytes: number, random: Generator): number {
  if (usedBytes <= 2 ** 32) return nextBelow(random, usedBytes);
  const page = pick(random, [...content.offsets([0, usedBytes])]);
  return page + nextBelow(random, Math.min(PAGE_BYTES, usedBytes - page));
}

function endOfNonZero(content: Content): number {
  for (const at of [...content.offsets()].reverse()) {
    const index = content.page(at).findLastIndex((byte) => byte !== 0);
    if (index >= 0) return at + index + 1;
  }
  return 0;
}

function nextNonZero(content: Content, from: number): number {
  for (const at of content.offsets([from, Infinity])) {
    const index = content.page(at).findIndex((byte, i) => byte !== 0 && at + i >= from);
    if (index >= 0) return at + index;
  }
  throw new Error(`The file to damage has only zeros from offset ${from} on`);
}

const isData = (path: string): boolean => isWorthTelling(path) && !path.includes("/__pycache__/");

/** It compares only as many names as the glob has, because the folders above them differ between machines. */
function matches(glob: string, path: string): boolean {
  const names = glob.split("/").filter((name) => name !== "" && name !== ".");
  if (names.length === 0) return glob === "";
  return nameMatches(names.join("/"), path.split("/").slice(-names.length).join("/"));
}
