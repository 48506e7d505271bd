import { follows } from "./program-rules.js";
import type { Scenario } from "./scenario.js";
import type { FaultPlan } from "./spec/fault-plan.js";

/** Those whose rules the disks of programs can follow. */
export const FILE_SYSTEMS = ["ext4", "xfs"] as const;
export type FileSystem = (typeof FILE_SYSTEMS)[number];

/** With `both`, the runs take turns. */
export const FILE_SYSTEM_CHOICES = [...FILE_SYSTEMS, "both"] as const;
export type FileSystemChoice = (typeof FILE_SYSTEM_CHOICES)[number];

/** The scenario's own, or that of its rules. Undefined for the milder disk of 0.4.0. */
export function fileSystemChoiceOf(
  scenario: Pick<Scenario, "fileSystem" | "programRules">,
): FileSystemChoice | undefined {
  return scenario.fileSystem ?? (follows(scenario, "real-file-systems") ? "both" : undefined);
}

/** That of one run. The sweep strikes each point only once, so it takes XFS, which promises less. */
export function fileSystemOf(
  choice: FileSystemChoice | undefined,
  seed: number,
  plan: FaultPlan,
): FileSystem | undefined {
  if (choice !== "both") return choice;
  return seed % 2 === 0 || plan.faults.some((fault) => "point" in fault) ? "xfs" : "ext4";
}
