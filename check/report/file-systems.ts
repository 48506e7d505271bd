import { FILE_SYSTEMS, type FileSystem, fileSystemChoiceOf } from "../../sim/scenario/index.js";
import { changesFiles } from "../programs/index.js";
import type { Tally } from "../search/index.js";

const NAMES = { ext4: "ext4", xfs: "XFS", both: "ext4 and XFS, in turns" } as const;

/** `on XFS, but not on ext4` */
export function whereItFails(failing: readonly FileSystem[]): string {
  const [on, notOn] = [true, false].map((fails) =>
    FILE_SYSTEMS.filter((each) => failing.includes(each) === fails)
      .map((each) => NAMES[each])
      .join(" and "),
  );
  return `on ${on}${notOn && `, but not on ${notOn}`}`;
}

/** What a pass has assumed of the disks. */
export function fileSystemLines({ subject, tested }: Tally): string[] {
  if (!changesFiles(tested) || tested.faults.length === 0) return [];
  return [`file system: ${NAMES[fileSystemChoiceOf(subject.scenario)]}`];
}
