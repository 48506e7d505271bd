import { Command } from "commander";
import { printable } from "../../../core/view/index.js";
import {
  compareBoots,
  compareLogs,
  formatBoots,
  formatComparison,
} from "../../../viz/analysis/compare/index.js";
import { isImported } from "../../../viz/analysis/incident/index.js";
import { cutShort, Timeline } from "../../../viz/analysis/timeline/index.js";
import { readTimeline } from "../../input/open-timeline.js";
import { type DataFlags, formatOption, printData } from "../../terminal/data.js";
import { openRealLogs } from "../import/real-logs.js";

/** `orrery diff LOG [LOG]`: compares two logs, or the boots in real logs. */
export function diffCommand(): Command {
  return new Command("diff")
    .description("compare two logs: where they begin to differ, and what each cluster lost")
    .argument(
      "<log>",
      "log file of a run or a recording. With only one argument: real logs, whose boots are compared",
    )
    .argument("[other]", "the log to compare it with")
    .option("--json", "print the comparison as JSON")
    .addOption(formatOption())
    .addHelpText(
      "after",
      `
Examples:
  orrery run service/stale-key --out a.orlog
  orrery run service/stale-key --counterfactual --out b.orlog
  orrery diff a.orlog b.orlog
  orrery diff logs/`,
    )
    .action((path: string, other: string | undefined, flags: DataFlags, command: Command) =>
      other === undefined ? diffBoots(path, flags, command) : diff(path, other, flags),
    );
}

async function diffBoots(path: string, flags: DataFlags, command: Command): Promise<void> {
  const real = await openRealLogs([path], command);
  const timeline = real ? Timeline.of(real.header, real.records) : readTimeline(path).timeline;
  if (!isImported(timeline))
    command.error(
      "error: missing required argument 'other'; only real logs are compared boot by boot",
    );
  const boots = compareBoots(timeline);
  if (flags.json === true) printData({ boots }, flags);
  else process.stdout.write(formatBoots(boots));
}

function diff(path: string, other: string, flags: DataFlags): void {
  const [one, two] = [readTimeline(path).timeline, readTimeline(other).timeline];
  const cuts = [
    { path, sentence: cutShort(one) },
    { path: other, sentence: cutShort(two) },
  ].flatMap((log) => (log.sentence === null ? [] : `${printable(log.path)}: ${log.sentence}`));
  const comparison = compareLogs(one, two);
  if (flags.json === true) {
    printData(cuts.length === 0 ? comparison : { cutShort: cuts.join(" "), ...comparison }, flags);
    return;
  }
  if (cuts.length > 0) console.log(`${cuts.join("\n")}\n`);
  process.stdout.write(formatComparison(comparison, [path, other]));
}
