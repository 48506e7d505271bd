import { openLog } from "../../../adapters/files/orlog/index.js";
import type { PolicyTimes } from "../../../sim/scenario/index.js";
import { durationsOfRollout, type KnownDurations } from "../../../sim/twin/index.js";
import { refuse } from "../../flags/live.js";
import { openLogFile } from "../../input/open-log.js";
import { statusOf } from "../../output/index.js";

/**
 * The durations for a rehearsal: from the log of `--durations`, else from the policy's `times`, else from the log that
 * `--out` continues.
 *
 * @throws FlagError
 */
export function readDurations(
  path: string | undefined,
  times: PolicyTimes,
  out: string,
): KnownDurations {
  const { download = { low: 0, high: 0 }, install, reboot } = times;
  const given: KnownDurations = {
    ...(install && {
      install: {
        low: install.low + download.low,
        high: install.high + download.high,
        source: "given",
      },
    }),
    ...(reboot && { reboot: { ...reboot, source: "given" } }),
  };
  if (path === undefined) return { ...earlierIn(out), ...given };
  const reader = openLogFile(path);
  const observed = Object.entries(durationsOfRollout(reader.records())).filter(
    ([, found]) => found,
  );
  reader.close();
  if (!observed.some(([kind]) => kind === "reboot")) {
    const expected = "the log of a rollout that has updated a host";
    refuse(
      "E_FLAG",
      "--durations",
      `no reboot in ${path}`,
      expected,
      "Use times in the policy instead",
    );
  }
  return { ...given, ...Object.fromEntries(observed) };
}

function earlierIn(path: string): KnownDurations {
  const opened = statusOf(path)?.isFile() === true ? openLog(path) : null;
  if (opened?.ok !== true) return {};
  const durations = durationsOfRollout(opened.value.records());
  opened.value.close();
  return durations;
}
