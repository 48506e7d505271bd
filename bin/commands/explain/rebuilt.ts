import { type Rebuilt, rebuild } from "../../../adapters/explain/rebuild/index.js";
import { formatDuration, printable } from "../../../core/view/index.js";
import type { Problem } from "../../../viz/analysis/incident/index.js";
import type { Timeline } from "../../../viz/analysis/timeline/index.js";
import { saveOutput } from "../../output/index.js";
import { printOutcomes } from "./what-if.js";

/** Flags of `orrery explain` for real logs. */
export interface RebuildFlags {
  /** Time for `--what-if`, in µs. Without it, all changes to a rebuilt outage are tried. */
  readonly for?: number;
  readonly saveScenario?: string;
}

type Saved = Rebuilt & { readonly isSaved: boolean };

/** Rebuilds the outage of real logs in the simulator, and saves the scenario if that is asked for. */
export function rebuildOutage(
  timeline: Timeline,
  problems: readonly Problem[],
  flags: RebuildFlags,
): Saved {
  const rebuilt = rebuild(
    timeline,
    problems,
    Date.now() + (flags.for ?? Number.POSITIVE_INFINITY) / 1_000,
  );
  const { saveScenario: path } = flags;
  const isAsked = path !== undefined && rebuilt.scenario !== "";
  const isSaved = isAsked && saveOutput({ path, kind: "file", content: rebuilt.scenario });
  return { ...rebuilt, isSaved };
}

/** Prints whether the outage came back, and if so, what would have prevented it. */
export function printRebuilt(rebuilt: Saved, { saveScenario }: RebuildFlags): void {
  const { refusal, simulated, real, alike, cameBack, outcomes, skipped } = rebuilt;
  if (refusal !== "") {
    const unsaved = saveScenario === undefined ? "" : `, so ${saveScenario} was not written`;
    console.log(`\nnot rebuilt${printable(`${unsaved}: ${refusal}`)}.`);
    return;
  }
  const [least, most] = [Math.min(...simulated), Math.max(...simulated)].map(formatDuration);
  const lengths = `${least === most ? least : `${least} to ${most}`} without writes, and ${formatDuration(real)} in the logs`;
  const verdict = cameBack ? "came back" : "did not come back; it was alike";
  console.log(`\nrebuilt in the simulator from ${printable(rebuilt.faults.join(", "))}`);
  console.log(`  the outage ${verdict} in ${alike} of ${simulated.length} runs: ${lengths}`);
  for (const assumed of rebuilt.assumed) console.log(`  ${printable(assumed)}`);
  if (!cameBack) console.log("  The logs do not show all that happened, so no change was tried.");
  else if (outcomes.length + skipped > 0) printOutcomes({ outcomes, skipped, certainty: null });
  if (saveScenario !== undefined && rebuilt.isSaved)
    console.log(`\nwrote ${printable(saveScenario)}, which \`orrery run\` takes`);
}
