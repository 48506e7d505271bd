import { basename } from "node:path";
import type { MeasuredSpan, MeasuredTimes } from "../../sim/plan/index.js";
import { measureTimes } from "../../sim/twin/index.js";
import { checkLog, openLogFile } from "../input/open-log.js";
import { keepInput } from "../output/index.js";
import { refuseIn } from "../terminal/refuse.js";

/**
 * Reads the log of `--durations`. Ends the program if it is damaged, or shows no reboot.
 *
 * @param otherwise - the other way to give these times
 */
export function readMeasured(
  path: string,
  command: string,
  otherwise: string,
): MeasuredTimes & { readonly reboot: MeasuredSpan } {
  const log = openLogFile(path);
  keepInput(path);
  checkLog(path, log.verify());
  const measured = measureTimes(basename(path), log.header, () => log.records());
  log.close();
  const { reboot } = measured;
  if (reboot !== undefined) return { ...measured, reboot };
  return refuseIn(
    command,
    `no successful reboot in ${path}`,
    "a log of rollout or observe --hosts that has one",
    `Use ${otherwise} in place of --durations.`,
  );
}
