import { existsSync } from "node:fs";
import { basename, join, resolve } from "node:path";
import type { Command } from "commander";
import type { ServiceLog } from "../../adapters/explain/service-log/index.js";
import { startOfFile } from "../../adapters/files/orlog/index.js";
import { SERVICE_PROGRAM } from "../../core/view/index.js";
import { REAL_LOG_FLAGS } from "../commands/import/real-logs.js";
import { statusOf } from "../output/index.js";
import { fileKind } from "./file-kind.js";

/** A first look, because the service's code takes long to load. */
function mayBeService(path: string): boolean {
  const status = statusOf(path);
  if (status?.isDirectory())
    return basename(resolve(path)) === "log" || existsSync(join(path, "log"));
  return (
    status?.isFile() === true &&
    startOfFile(path).includes(`"program":"${SERVICE_PROGRAM}"`) &&
    fileKind(path) === "log"
  );
}

/** Opens the data folder of an update service, or one file of its log. Returns null if the arguments name anything else. */
export async function openServiceLog(
  [path = "", other]: readonly string[],
  command: Command,
  /** Whether the old files of a large folder are read too. */
  isWhole = false,
): Promise<ServiceLog | null> {
  const log = mayBeService(path)
    ? (await import("./service-log.js")).readServiceLog(path, isWhole)
    : null;
  if (log === null) return null;
  if (other !== undefined)
    command.error(
      "error: give the data folder of an update service or one file of its log, and a host as host/NAME",
    );
  const foreign = [...REAL_LOG_FLAGS, "seed", "whatIf", "svg", "history", "tlaTrace"];
  const option = command.options.find((each) => {
    const name = each.attributeName();
    return foreign.includes(name) && command.getOptionValueSource(name) === "cli";
  });
  if (option !== undefined)
    command.error(`error: option '${option.flags}' does not apply to the log of an update service`);
  return log;
}
