import {
  chmodSync,
  closeSync,
  existsSync,
  ftruncateSync,
  mkdirSync,
  openSync,
  rmSync,
  symlinkSync,
  writeFileSync,
  writeSync,
} from "node:fs";
import { dirname, join, relative } from "node:path";
import { counted, formatTime, printable } from "../../core/view/index.js";
import type { KeptDisk } from "../../sim/runs/index.js";
import { DOTENV_SCRIPT, type Scenario } from "../../sim/scenario/index.js";
import { MARKER } from "./failure-folder.js";
import { DOTENV_READER, startCommand } from "./start-command.js";

/** Writes the hosts' files into `disks` below a folder, and says how to start the real programs on them. It never throws, which would hide the failure. */
export function saveDisks(out: string, scenario: Scenario, disks: readonly KeptDisk[]): string[] {
  const root = join(out, "disks");
  const used = disks.filter(({ files }) => files.length > 0);
  try {
    if (existsSync(join(root, MARKER))) rmSync(root, { recursive: true });
    if (used.length === 0) return [];
    mkdirSync(root);
    writeFileSync(join(root, MARKER), "");
    if (scenario.procfile?.dotenv) writeFileSync(join(root, DOTENV_READER), DOTENV_SCRIPT);
    for (const disk of used) writeDisk(join(root, disk.host), disk);
  } catch (error) {
    return [
      printable(`  the hosts' files could not be written to ${root}: ${Object(error).message}`),
    ];
  }
  return used.flatMap((disk) => linesOf(join(root, disk.host), scenario, disk)).map(printable);
}

function writeDisk(folder: string, { directory, files, links }: KeptDisk): void {
  mkdirSync(join(folder, directory), { recursive: true });
  for (const { path, size, content } of files) {
    const target = join(folder, path);
    mkdirSync(content === null ? target : dirname(target), { recursive: true });
    if (content === null) continue;
    const fd = openSync(target, "w");
    try {
      for (const { at, bytes } of content)
        for (let done = 0; done < bytes.length;)
          done += writeSync(fd, bytes, done, bytes.length - done, at + done);
      ftruncateSync(fd, size);
    } finally {
      closeSync(fd);
    }
  }
  for (const { path, mode } of files) chmodSync(join(folder, path), mode);
  for (const { path, target } of links) {
    const parent = dirname(join(folder, path));
    mkdirSync(parent, { recursive: true });
    symlinkSync(relative(parent, join(folder, target)) || ".", join(folder, path));
  }
}

function linesOf(folder: string, scenario: Scenario, disk: KeptDisk): string[] {
  const { host, at, files, omitted } = disk;
  const outer = files.filter(({ path }) => path.startsWith("_root/"));
  return [
    `  ${folder}: the files of ${host} at ${formatTime(at).trim()}. Start the real program on them:`,
    `    ${startCommand(folder, scenario, disk)}`,
    ...(outer.length === 0 ? [] : ["    _root has the files from outside the project"]),
    ...(omitted === 0 ? [] : [`    ${counted(omitted, "file")} did not fit, or could not be read`]),
  ];
}
