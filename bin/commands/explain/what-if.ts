import type {
  Certainty,
  Outcome,
  WhatIf,
  WhatIfOptions,
} from "../../../adapters/explain/what-if/index.js";
import type { Micros, Parsed } from "../../../core/kernel/index.js";
import { formatDuration, formatTime, printable } from "../../../core/view/index.js";
import { liveScreen } from "../../terminal/live-screen.js";
import { accept } from "../../terminal/refuse.js";

/** Runs an engine of `adapters/explain/what-if` with its progress on a terminal. Ends the program if the log is not that of a run. */
export function withProgress<T>(
  time: Micros | undefined,
  run: (options: WhatIfOptions) => Parsed<T>,
): T {
  const screen = liveScreen();
  const result = run({ time, onProgress: (title) => screen.show({ title }) });
  screen.close();
  return accept(result);
}

/** Prints what would have prevented a problem. */
export function printOutcomes({ certainty, outcomes, skipped }: WhatIf): void {
  console.log("\nwhat if");
  const order: readonly Outcome["verdict"][] = ["prevents it", "shortens it", "makes it worse"];
  const telling = order.flatMap((verdict) => outcomes.filter((one) => one.verdict === verdict));
  const width = Math.max(0, ...telling.map(({ name }) => name.length));
  for (const { about, lasted, name, verdict } of telling) {
    const left = lasted === 0 ? "" : ` (${formatDuration(lasted)})`;
    console.log(`  ${name.padEnd(width)}  ${verdict}${left}: ${printable(about)}`);
  }
  const others = outcomes
    .filter((one) => !telling.includes(one))
    .map(({ name }) => name.replaceAll("--safeguard ", ""));
  if (others.length > 0) console.log(`  no difference: ${others.join(", ")}`);
  if (certainty !== null) console.log(`  ${certaintyText(certainty)}`);
  if (skipped > 0) console.log(`  no time for ${skipped}: give more with --for`);
}

function certaintyText({ at, before, seeds }: Certainty): string {
  const from = at === 0 ? "from the start" : `from ${formatTime(at)} on`;
  const earlier = before === null ? "" : `; before that in ${before} of ${seeds}`;
  return `with other seeds ${from}, it happens in ${seeds} of ${seeds} runs${earlier}`;
}
