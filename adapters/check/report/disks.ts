import { existsSync, mkdirSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { programNames } from "../../../core/host/index.js";
import { quoteWord } from "../../../core/models/shell/index.js";
import { counted, formatTime, printable } from "../../../core/view/index.js";
import type { KeptDisk } from "../../../sim/campaign/index.js";
import { isGoProgram, type Scenario } from "../../../sim/scenario/index.js";

/** Marks a folder that the next failure may replace. */
const MARKER = ".written-by-orrery";

/** Writes the hosts' files into `disks` below a folder, and says how to start the real programs on them. It never throws, which would hide the failure. */
export function saveDisks(out: string, scenario: Scenario, disks: readonly KeptDisk[]): string[] {
  const root = join(out, "disks");
  const used = disks.filter(({ files }) => files.length > 0);
  try {
    if (existsSync(join(root, MARKER))) rmSync(root, { recursive: true });
    if (used.length === 0) return [];
    mkdirSync(root);
    writeFileSync(join(root, MARKER), "");
    for (const disk of used) writeDisk(join(root, disk.host), disk);
  } catch (error) {
    return [
      printable(`  the hosts' files could not be written to ${root}: ${Object(error).message}`),
    ];
  }
  return used.flatMap((disk) => linesOf(join(root, disk.host), scenario, disk)).map(printable);
}

function writeDisk(folder: string, { files }: KeptDisk): void {
  for (const { path, size, content } of files) {
    const target = join(folder, path);
    mkdirSync(content === null ? target : dirname(target), { recursive: true });
    if (content === null) continue;
    writeFileSync(target, content);
    truncateSync(target, size);
  }
}

function linesOf(folder: string, { programs = [] }: Scenario, disk: KeptDisk): string[] {
  const { host, at, module, args, environment, files, omitted } = disk;
  const paths = programs.map((each) => each.module);
  const path = resolve(paths[programNames(paths).indexOf(module)] ?? module);
  const outer = files.flatMap((file) =>
    file.path.startsWith("_root/") ? file.path.slice("_root".length) : [],
  );
  // An argument that names a folder of the host must lead to its copy.
  const moved = (word: string): string =>
    quoteWord(
      word.replace(/(?<=^|=)\/.+/, (given) =>
        outer.some((each) => `${each}/`.startsWith(join(given, "/"))) ? `./_root${given}` : given,
      ),
    );
  const [source, target] = path.endsWith(".go") ? [dirname(path), basename(path)] : [path, "."];
  const binary = resolve(`${folder}.bin`);
  const build = isGoProgram(path)
    ? [["go", "build", "-C", source, "-o", binary, target].map(quoteWord).join(" ")]
    : [];
  const start = [
    // systemd's PATH may not lead to the user's Node.
    ...Object.entries(environment)
      .filter(([name]) => name !== "PATH")
      .map(([name, value]) => `${name}=${moved(value)}`),
    ...(isGoProgram(path) ? [binary] : ["node", path]).map(quoteWord),
    ...args.map(moved),
  ].join(" ");
  return [
    `  ${folder}: the changed files of ${host} at ${formatTime(at).trim()}. Start the real program on them:`,
    `    ${[...build, `(cd ${quoteWord(folder)} && ${start})`].join(" && ")}`,
    ...(outer.length === 0 ? [] : ["    _root has the files from outside its working directory"]),
    ...(omitted === 0 ? [] : [`    ${counted(omitted, "file")} did not fit`]),
  ];
}
