import type { FaultPlan } from "./spec/fault-plan.js";
import { isSwept } from "./swept-faults.js";

/** Those whose rules the disks of programs can follow. */
export const FILE_SYSTEMS = ["ext4", "xfs"] as const;
export type FileSystem = (typeof FILE_SYSTEMS)[number];

/** With `both`, the runs take turns. */
export const FILE_SYSTEM_CHOICES = [...FILE_SYSTEMS, "both"] as const;
export type FileSystemChoice = (typeof FILE_SYSTEM_CHOICES)[number];

export const fileSystemChoiceOf = ({
  fileSystem,
}: {
  readonly fileSystem?: FileSystemChoice | undefined;
}): FileSystemChoice => fileSystem ?? "both";

/** That of one run. The sweep strikes each point only once, so it takes XFS, which promises less. */
export function fileSystemOf(choice: FileSystemChoice, seed: number, plan: FaultPlan): FileSystem {
  if (choice !== "both") return choice;
  return seed % 2 === 0 || plan.faults.some(isSwept) ? "xfs" : "ext4";
}
