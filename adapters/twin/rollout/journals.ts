/** Fetches the journal of the services for which an update has failed, before a way back or the end of the driver. */
import type { RolloutStimulus } from "../../../core/operate/rollout/index.js";
import { shellWord } from "../../clients/ssh/index.js";
import type { DrivenHost } from "../steps/index.js";

const SERVICES_MAX = 3;
const LINES_MAX = 10;

/** @param detail - of the failure */
export async function readJournals(host: DrivenHost, detail: string): Promise<RolloutStimulus[]> {
  const units = [...new Set(detail.match(/[\w@:.\\-]+\.service\b/g))].slice(0, SERVICES_MAX);
  const journals = units.map(async (unit): Promise<RolloutStimulus[]> => {
    const text = await host.ask(`journalctl -q -b -n ${LINES_MAX} -o cat -u ${shellWord(unit)}`);
    if (typeof text !== "string" || text.trim() === "") return [];
    const lines = text
      .trim()
      .split("\n")
      .slice(-LINES_MAX)
      .map((line) => host.quotable(line));
    return [{ kind: "journal", host: host.name, unit, lines }];
  });
  return (await Promise.all(journals)).flat();
}
