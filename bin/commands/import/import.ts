import { Command } from "commander";
import type { Imported } from "../../../adapters/explain/import/index.js";
import { thisProgram } from "../../../adapters/files/orlog/index.js";
import { LogEncoder } from "../../../core/kernel/index.js";
import { aligned, counted, printable } from "../../../core/view/index.js";
import { clockOf } from "../../../viz/analysis/timeline/index.js";
import { declareOutputs, saveOutput, standardStream } from "../../output/index.js";
import { commandLine } from "../../terminal/invocation.js";
import { importRealLogs, orStandardInput, realLogOptions } from "./real-logs.js";

interface ImportFlags {
  readonly out?: string;
  readonly json?: true;
}

/** `orrery import PATH…`: reads real logs, says what they hold, and keeps their facts as a log. */
export function importCommand(): Command {
  const command = new Command("import")
    .description("read the logs of real hosts, list what they cover, and keep their facts as a log")
    .argument(
      "[file...]",
      "files, folders, .gz, .xz, .zst, .tar or .zip; - or nothing for standard input",
    )
    .option("-o, --out <file>", "write the log, which only you can read")
    .option("--json", "print the files, the skipped ones and the assumptions as JSON");
  return declareOutputs(realLogOptions(command), { out: "imported log" })
    .addHelpText(
      "after",
      `
explain, replay and report read the same inputs directly.

Examples:
  orrery import logs/
  orrery import must-gather.tar.gz --out incident.orlog
  orrery import cp-1.json cp-2.json --redact --out shared.orlog`,
    )
    .action(importFiles);
}

async function importFiles(
  paths: readonly string[],
  { out, json }: ImportFlags,
  command: Command,
): Promise<void> {
  const imported = await importRealLogs(orStandardInput(paths, command), command);
  const { header, records } = imported;
  const isSaved =
    out !== undefined &&
    saveOutput({
      path: out,
      kind: "imported log",
      isPrivate: true,
      content(write) {
        const encoder = new LogEncoder();
        write(encoder.header(header, thisProgram()));
        for (let i = 0; i < records.length; i += 1_000) {
          write(
            records
              .slice(i, i + 1_000)
              .map((record) => encoder.record(record))
              .join(""),
          );
        }
        return null;
      },
    });
  // It must not become part of a log that goes to standard output.
  const say = standardStream(out ?? "") === process.stdout ? console.error : console.log;
  if (json === true) say(JSON.stringify({ ...header.origin, facts: records.length - 1 }, null, 2));
  else {
    for (const line of summaryOf(imported)) say(printable(line));
    if (isSaved) say(`next: ${commandLine("explain", out)}`);
  }
}

function summaryOf({ header, records }: Imported): string[] {
  const { files, lines, assumed } = header.origin;
  const clock = clockOf(header);
  const time = (at: number): string =>
    `${clock.date(at).slice(0, 10)} ${/\d\d:\d\d:\d\d/.exec(clock.format(at))?.[0]}`;
  const zone = clock.date(0).slice(11);
  const rows = [
    ["host", `from (${zone})`, "to", "lines", "file"],
    ...files.map((each) => [each.host, time(each.from), time(each.to), `${each.lines}`, each.file]),
  ];
  return [
    ...aligned(rows, { right: [3] }),
    "",
    `${counted(records.length - 1, "fact")} from ${counted(lines, "line")}`,
    ...assumed.map((sentence) => `assumed: ${sentence}`),
  ];
}
