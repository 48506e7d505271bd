import { execFile, spawnSync } from "node:child_process";
import { mkdtempDisposableSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import {
  chance,
  createGenerator,
  type Generator,
  nextBelow,
  pick,
} from "../../core/kernel/index.js";
import {
  createTable,
  encodeSlotFlags,
  type Partition,
  type PartitionTable,
  readTable,
  USR_PARTITION_TYPE,
  writeBlocks,
  writesOf,
} from "../../core/models/update/testing/gpt/index.js";

const BLOCKS = 2_048;
/** Both tools complain about partitions that don't begin and end at a multiple of this. */
const ALIGNMENT = 8;
const FIRST = 40;
const PARTITIONS = 12;
const TYPES = [
  USR_PARTITION_TYPE,
  "fe3a2a5d-4f32-41a7-b725-accc3285a309",
  "0fc63daf-8483-4772-8e79-3d69d8477de4",
  "c12a7328-f81f-11d2-ba4b-00a0c93ec93b",
];
/** The last name has 35 letters, because cgpt cuts off the 36th. */
const NAMES = ["USR-A", "USR-B", "OEM", "ROOT", "", "two words", "Größe", "x".repeat(35)];

/** Disks that are edited at the same time, because sgdisk sleeps for a second after each edit. */
const DISKS = 16;

/** The report of a run. */
export interface GptReport {
  readonly seed: number;
  /** Edits made by this project and read by the tools, and the other way round. */
  readonly written: number;
  readonly read: number;
  /** Power cuts between two writes of an edit. */
  readonly cuts: number;
  readonly difference: {
    readonly disk: number;
    readonly edit: number;
    readonly text: string;
  } | null;
  readonly skipped: string | null;
}

/** Edits random partition tables with this project, cgpt and sgdisk, and compares what each of them reads. */
export async function gptOracle(
  edits: number,
  seed: number,
  tell: (line: string) => void = () => undefined,
): Promise<GptReport> {
  const counts = { written: 0, read: 0, cuts: 0 };
  for (const tool of ["cgpt", "sgdisk"]) {
    if (spawnSync(tool, ["--version"]).error === undefined) continue;
    return { seed, ...counts, difference: null, skipped: `${tool} is not installed` };
  }
  using folder = mkdtempDisposableSync(join(tmpdir(), "orrery-gpt-"));
  let difference: GptReport["difference"] = null;
  /** Makes every `DISKS`th edit, on a disk of its own. */
  const editDisk = async (number: number): Promise<void> => {
    const draws = createGenerator(seed, `gpt:${number}`);
    const disk = new Disk(join(folder.path, `disk-${number}.img`), draws);
    for (let edit = number; edit <= edits && difference === null; edit += DISKS) {
      const text = await disk.edit(counts);
      if (text !== null) difference ??= { disk: number, edit, text };
      if (edit % 1_000 === 0) tell(`edit ${edit}`);
    }
  };
  await Promise.all(Array.from({ length: DISKS }, (_, i) => editDisk(i + 1)));
  return { seed, ...counts, difference, skipped: null };
}

export function describeGptReport({ seed, written, read, cuts, difference }: GptReport): string {
  const counts = `${written} edits read by cgpt and sgdisk, ${read} of theirs read here, ${cuts} power cuts; seed ${seed}`;
  return difference === null
    ? `equal: ${counts}`
    : `disk ${difference.disk}, edit ${difference.edit}: ${difference.text}\n${counts}`;
}

/** A disk image that all three edit. */
class Disk {
  readonly #path: string;
  readonly #draws: Generator;
  #table: PartitionTable;

  constructor(path: string, draws: Generator) {
    this.#path = path;
    this.#draws = draws;
    this.#table = createTable(BLOCKS, this.#guid());
    const image = new Uint8Array(BLOCKS * 512);
    writeBlocks(image, writesOf(this.#table, image));
    writeFileSync(path, image);
  }

  /** Makes one edit. Returns the first difference, or null. */
  async edit(counts: { written: number; read: number; cuts: number }): Promise<string | null> {
    const number = 1 + nextBelow(this.#draws, PARTITIONS);
    const before = this.#table;
    const old = before.partitions[number - 1] ?? null;
    const changed = this.#change(number, old);
    const partitions = Array.from({ length: Math.max(before.partitions.length, number) }, (_, i) =>
      i === number - 1 ? changed : (before.partitions[i] ?? null),
    );
    while (partitions.at(-1) === null) partitions.pop();
    this.#table = { ...before, partitions };
    if (chance(this.#draws, 400_000)) {
      counts.read++;
      return this.#editWithTool(number, old, changed);
    }
    counts.written++;
    const image = new Uint8Array(readFileSync(this.#path));
    const writes = writesOf(this.#table, image);
    const isCut = chance(this.#draws, 300_000);
    for (let written = 1; isCut && written < writes.length; written++) {
      counts.cuts++;
      const cut = image.slice();
      writeBlocks(cut, writes.slice(0, written));
      const found = await this.#readCut(cut, number, old, changed);
      if (found !== null) return `cut off after ${written} writes: ${found}`;
    }
    writeBlocks(image, writes);
    writeFileSync(this.#path, image);
    return this.#readWithTools(number, changed);
  }

  /** A new partition, the old one with something changed, or null for none. */
  #change(number: number, old: Partition | null): Partition | null {
    const draws = this.#draws;
    const attributes = encodeSlotFlags({
      priority: nextBelow(draws, 16),
      tries: nextBelow(draws, 16),
      successful: chance(draws, 500_000),
    });
    if (old === null) {
      const firstBlock = FIRST + number * 128;
      const lastBlock = firstBlock + ALIGNMENT * (1 + nextBelow(draws, 15)) - 1;
      const [type, name] = [pick(draws, TYPES), pick(draws, NAMES)];
      return { type, id: this.#guid(), firstBlock, lastBlock, attributes, name };
    }
    if (chance(draws, 150_000)) return null;
    if (chance(draws, 300_000))
      return { ...old, name: pick(draws, NAMES), type: pick(draws, TYPES) };
    return { ...old, attributes };
  }

  #guid(): string {
    const digits = Array.from({ length: 32 }, () => nextBelow(this.#draws, 16).toString(16)).join(
      "",
    );
    return digits.replace(/^(.{8})(.{4}).(.{3}).(.{3})(.{12})$/, "$1-$2-4$3-8$4-$5");
  }

  async #editWithTool(
    number: number,
    old: Partition | null,
    changed: Partition | null,
  ): Promise<string | null> {
    // cgpt leaves the place of a partition that it deletes, and sgdisk then takes it for occupied.
    const failed =
      changed !== null && chance(this.#draws, 500_000)
        ? await run("cgpt", ["add", "-i", number, ...cgptFlags(changed), this.#path])
        : await run("sgdisk", ["-a", 1, ...sgdiskFlags(number, old, changed), this.#path]);
    if (failed.code !== 0) return `a tool refused the disk: ${failed.text}`;
    const { table, primary, backup } = readTable(new Uint8Array(readFileSync(this.#path)));
    if (!primary || !backup)
      return `a copy is read as damaged: ${JSON.stringify({ primary, backup })}`;
    return firstDifference(table?.partitions ?? [], this.#table.partitions);
  }

  async #readWithTools(number: number, wanted: Partition | null): Promise<string | null> {
    const [sgdisk, cgpt] = await inspect(this.#path, number);
    if (
      !sgdisk.text.includes("No problems found") ||
      /warning|caution|problem:/i.test(sgdisk.text)
    ) {
      return `sgdisk -v: ${sgdisk.text}`;
    }
    if (cgpt.code !== 0 || /invalid|error|warning/i.test(cgpt.text)) return `cgpt: ${cgpt.text}`;
    return sgdiskDifference(wanted, sgdisk.text) ?? cgptDifference(number, wanted, cgpt.text);
  }

  /**
   * After a power cut each tool must find the partition as it was, or as it was to be. They may differ: cgpt then reads the
   * backup, and sgdisk the damaged copy.
   */
  async #readCut(
    image: Uint8Array,
    number: number,
    old: Partition | null,
    changed: Partition | null,
  ): Promise<string | null> {
    const path = `${this.#path}.cut`;
    writeFileSync(path, image);
    const { table } = readTable(image);
    if (table === null) return "both copies are damaged after a power cut";
    const [sgdisk, cgpt] = await inspect(path, number);
    const either = (differences: readonly (string | null)[]): string | null =>
      differences.includes(null) ? null : differences.join("\nor ");
    const wanted = [old, changed];
    return (
      either(wanted.map((one) => sgdiskDifference(one, sgdisk.text))) ??
      either(wanted.map((one) => cgptDifference(number, one, cgpt.text)))
    );
  }
}

/** What the tools say about a disk, and about one of its partitions. */
function inspect(path: string, number: number): Promise<[sgdisk: Output, cgpt: Output]> {
  return Promise.all([run("sgdisk", ["-v", "-i", number, path]), run("cgpt", ["show", path])]);
}

function sgdiskDifference(wanted: Partition | null, found: string): string | null {
  if (wanted === null) return found.includes("does not exist") ? null : `it exists: ${found}`;
  const { type, id, firstBlock, lastBlock, attributes, name } = wanted;
  const lines = [
    `Partition GUID code: ${type.toUpperCase()} `,
    `Partition unique GUID: ${id.toUpperCase()}`,
    `First sector: ${firstBlock} `,
    `Last sector: ${lastBlock} `,
    `Attribute flags: ${attributes.toString(16).toUpperCase().padStart(16, "0")}`,
    `Partition name: '${name}'`,
  ];
  const missing = lines.find((line) => !found.includes(line));
  return missing === undefined ? null : `sgdisk lacks "${missing}": ${found}`;
}

function cgptDifference(number: number, wanted: Partition | null, found: string): string | null {
  const entry =
    wanted === null
      ? ` ${number}  Label: `
      : ` ${number}  Label: "${wanted.name}"\n.*\n +UUID: ${wanted.id}`;
  const isThere = new RegExp(entry, "i").test(found);
  return isThere === (wanted !== null)
    ? null
    : `cgpt shows partition ${number} otherwise: ${found}`;
}

function cgptFlags(partition: Partition): (string | number)[] {
  const { type, id, firstBlock, lastBlock, attributes, name } = partition;
  const size = lastBlock - firstBlock + 1;
  const flags = ["-A", `0x${(attributes >> 48n).toString(16)}`, "-l", name];
  return ["-b", firstBlock, "-s", size, "-t", type, "-u", id, ...flags];
}

function sgdiskFlags(
  number: number,
  old: Partition | null,
  partition: Partition | null,
): (string | number)[] {
  const gone = old === null ? [] : ["-d", number];
  if (partition === null) return gone;
  const { type, id, firstBlock, lastBlock, attributes, name } = partition;
  return [
    ...gone,
    "-n",
    `${number}:${firstBlock}:${lastBlock}`,
    "-t",
    `${number}:${type}`,
    "-u",
    `${number}:${id}`,
    "-c",
    `${number}:${name}`,
    "-A",
    `${number}:=:${attributes.toString(16)}`,
  ];
}

function firstDifference(
  found: readonly (Partition | null)[],
  wanted: readonly (Partition | null)[],
): string | null {
  for (let i = 0; i < Math.max(found.length, wanted.length); i++) {
    const [left, right] = [found[i], wanted[i]].map((one) => textOf(one ?? null));
    if (left !== right) return `partition ${i + 1} is read as ${left}, and should be ${right}`;
  }
  return null;
}

function textOf(partition: Partition | null): string {
  return JSON.stringify(partition, (_, value: unknown) => {
    return typeof value === "bigint" ? value.toString(16) : value;
  });
}

interface Output {
  readonly code: number;
  readonly text: string;
}

function run(tool: string, words: readonly (string | number)[]): Promise<Output> {
  const env = { ...process.env, LC_ALL: "C.UTF-8" };
  return new Promise((resolve) => {
    const child = execFile(tool, words.map(String), { env }, (_, stdout, stderr) => {
      resolve({ code: child.exitCode ?? 1, text: `${stdout}${stderr}`.trim() });
    });
  });
}
