import { basename } from "node:path";
import type { MeasuredTimes } from "../../../sim/plan/index.js";
import type { PolicyFile } from "../../../sim/scenario/index.js";
import { measureTimes } from "../../../sim/twin/index.js";
import { checkLog, openLogFile } from "../../input/open-log.js";
import { keepInput } from "../../output/index.js";
import { refuseFlag } from "./inventory.js";

/** Reads the log of `--durations`. Ends the program if it is damaged, or shows no reboot. */
export function readMeasured(path: string): MeasuredTimes {
  const log = openLogFile(path);
  keepInput(path);
  checkLog(path, log.verify());
  const measured = measureTimes(basename(path), log.header, () => log.records());
  log.close();
  if (measured.reboot !== undefined) return measured;
  return refuseFlag(
    `no successful reboot in ${path}`,
    "a log of rollout or observe --hosts that has one",
    "Use --install and --reboot in place of --durations.",
  );
}

/** As in `orrery rollout`, `--durations` has precedence over the policy's times of installations and reboots. */
export function withoutTimesOf({ install }: MeasuredTimes, policy: PolicyFile): PolicyFile {
  const installation = install && { download: undefined, install: undefined };
  return { ...policy, times: { ...policy.times, ...installation, reboot: undefined } };
}
