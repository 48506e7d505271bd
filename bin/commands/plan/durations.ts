import type { MeasuredTimes } from "../../../sim/plan/index.js";
import type { PolicyFile } from "../../../sim/scenario/index.js";

/** As in `orrery rollout`, `--durations` has precedence over the policy's times of installations and reboots. */
export function withoutTimesOf({ install }: MeasuredTimes, policy: PolicyFile): PolicyFile {
  const installation = install && { download: undefined, install: undefined };
  return { ...policy, times: { ...policy.times, ...installation, reboot: undefined } };
}
