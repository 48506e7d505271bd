import type { Tested } from "../../sim/runs/index.js";
import type { Zero } from "./zeros.js";

/**
 * Daemons that did nothing in any run, and so kept every `always`. JavaScript and Vitest do not notice a wrong field of the stimulus.
 *
 * This asks whether the daemon has worked, and not whether a property has seen a change: "the leader never changes" reads a constant too.
 * Beside a daemon that works, an idle one may only be there to take messages, unless a property reads its states.
 */
export function daemonZeros({ daemons = [], properties }: Tested): Zero[] {
  const idle = daemons.filter(({ worked }) => worked === 0);
  return idle.flatMap(({ program }) => {
    const readers = properties.filter(({ inputs }) =>
      inputs.some(({ kind, name }) => kind === "states" && name === program),
    );
    const [reader] = readers;
    if (reader === undefined && idle.length < daemons.length) return [];
    const judged = reader === undefined ? "nothing was tested but" : `"${reader.name}" saw only`;
    const text = `${judged} the first state of the daemon ${program}, which never changed it, and neither said nor sent anything; check that step reacts to stimulus.kind`;
    return { name: program, text, isOpen: true };
  });
}
