import { createGenerator } from "../../../../core/kernel/index.js";
import type { FileSystem } from "../../../scenario/index.js";
import type { Process } from "../../runtime/index.js";
import { Disks } from "../disks.js";

/** A process on a new host without faults. */
export function newProcess(seed = 1, fileSystem: FileSystem = "ext4"): Process {
  const run = {
    at: 0,
    generator: (name: string) => createGenerator(seed, name),
    reportActivity() {},
    simulation: { hosts: [], scenario: { fileSystem }, activeFaults: new Map() },
  };
  const owner = {
    run,
    node: 0,
    isAlive: true,
    struckBy: null,
    isCutOff: false,
    umask: process.umask(),
    survives: () => true,
  } as unknown as Process;
  new Disks(owner.run);
  return owner;
}
