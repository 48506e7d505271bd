import { quoteWord } from "../../core/models/shell/index.js";
import { type Ended, PROGRAM, spawned } from "./program.js";
import { warmOrreryIn } from "./reused.js";

/** Runs a line of sh in a folder, with `orrery` as the program. */
export const shellIn = (folder: string, line: string): Promise<Ended> =>
  spawned("sh", ["-c", `orrery() { ${PROGRAM.map(quoteWord).join(" ")} "$@"; }; ${line}`], folder)
    .ended;

/** The same through {@link warmOrreryIn}, for a line that is a single command of `orrery`. */
export async function warmShellIn(folder: string, line: string): Promise<Ended> {
  const { out } = await spawned("sh", ["-c", `printf '%s\\0' ${line}`], folder).ended;
  return warmOrreryIn(folder, ...out.split("\0").slice(1, -1));
}
