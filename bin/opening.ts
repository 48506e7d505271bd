/** The first frame of `orrery replay`. Loading the command and its analysis takes several times as long as drawing. */
import { parseArgs } from "node:util";
import { endsOfLog, endsOfRealLogs } from "../adapters/explain/ends/index.js";
import {
  type Glimpse,
  type Opening,
  showOpening,
  wantsColour,
  wantsLines,
} from "../viz/tui/index.js";
import { startOf } from "./commands/replay/address.js";
import { logInFolder } from "./input/failure-folder.js";
import { isPipe } from "./input/is-pipe.js";
import { withSample } from "./input/samples.js";

/** The options that change nothing in the first frame. With any other one, such as `--redact`, there is none. */
const OPTIONS = {
  follow: { type: "boolean", short: "f" },
  messages: { type: "string" },
  year: { type: "string" },
  zone: { type: "string" },
} as const;

/**
 * Draws the ends of the logs that the arguments of `orrery replay` name. Returns null if there is nothing to draw, or if
 * anything is wrong with them, which the command will then report.
 */
export function drawOpening(words: readonly string[]): Opening | null {
  if (wantsLines()) return null;
  try {
    const { positionals } = parseArgs({
      args: [...words],
      options: OPTIONS,
      allowPositionals: true,
    });
    const glimpse = glimpseOf(positionals.map((word) => withSample(word, () => {})));
    return glimpse && showOpening(glimpse, wantsColour(process.stdout));
  } catch {
    return null;
  }
}

function glimpseOf([address, ...others]: readonly string[]): Glimpse | null {
  if (address === undefined) return null;
  const path = logInFolder(startOf(address).path);
  const paths = [path, ...others];
  // What is read from a pipe here would be lost to the command.
  if (paths.some(isPipe)) return null;
  return (others.length === 0 ? endsOfLog(path) : null) ?? endsOfRealLogs(paths);
}
