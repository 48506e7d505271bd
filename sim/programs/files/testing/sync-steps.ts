import fs from "node:fs";
import type { Process } from "../../runtime/index.js";
import { Disks } from "../disks.js";
import type { OpenFile } from "../open-file.js";
import type { SharedMapping } from "../shared-mapping.js";

/** Those of `sync-steps.c`. Each writes ten letters at an offset. */
export const SYNC_STEPS = ["dsync", "race", "store", "msync"];

const { O_DSYNC, O_RDWR } = fs.constants;

/** A mapping of a file from its start. */
export const mappingOf = (file: OpenFile, memory: Buffer): SharedMapping => ({
  file,
  offset: 0,
  end: () => memory.length,
  bytes: (range) => memory.subarray(...range),
});

/** Takes such a step on the simulated disk. @param at - for `race`, -1 is the end of the file */
export function takeSyncStep(
  owner: Process,
  step: string,
  path: string,
  at: number,
  letter: string,
): void {
  const disk = Disks.of(owner);
  const letters = Buffer.alloc(10, letter);
  const file = disk.open(owner, path, O_RDWR | (step === "dsync" ? O_DSYNC : 0), 0);
  if (step === "dsync") disk.write(file, letters, at);
  else if (step === "race") {
    const sync = disk.beginSync(file, "fdatasync");
    disk.write(file, letters, at < 0 ? file.node.size : at);
    disk.endSync(sync);
  } else if (file.inode !== null && at + letters.length <= file.node.size) {
    const memory = file.inode.latest.bytes();
    const mapping = mappingOf(file, memory);
    disk.mapped.add(mapping);
    letters.copy(memory, at);
    if (step === "msync")
      disk.endSync(disk.beginSync(file, "fdatasync", [at, at + letters.length]));
    disk.mapped.remove((each) => each === mapping);
  }
}
