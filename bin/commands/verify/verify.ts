import { Command } from "commander";
import { Rederiver } from "../../../adapters/live/index.js";
import type { LogReader } from "../../../adapters/logfile/index.js";
import {
  describeVersions,
  isOfOtherVersion,
  originOf,
  type Rerun,
} from "../../../adapters/rerun/index.js";
import { rederiverFor, SERVICE_PROGRAM } from "../../../adapters/update-service/index.js";
import { formatDiagnostic, type LogRecord } from "../../../core/kernel/index.js";
import { formatTime, printable } from "../../../core/view/index.js";
import { collect, EXIT } from "../../flags/scenario.js";
import { loadCodeOf, rerunLog } from "../../input/log-code.js";
import { checkLog, openLogFile } from "../../input/open-log.js";

/** `orrery verify FILE`: checks that a log is intact, and that executing it again gives the same records. */
export function verifyCommand(): Command {
  return new Command("verify")
    .description("check that a log is intact and can be reproduced")
    .argument("<log>", "log file of a run or a recording")
    .option(
      "--plugin <file>",
      "a plugin or program of the run that is not where the log says",
      collect,
    )
    .addHelpText(
      "after",
      `
Checks the checksum of each line, then reproduces the log and compares every record. For a run, it executes the
scenario again with the same seed and faults. For a recording, it replays the recorded inputs.
Of a log that was imported from real logs, it checks only the checksums.
If the run had plugins or programs, it runs their modules, which must have the hashes that the log has.

Exit codes:
  0  intact, and all records are the same
  1  intact, but a record differs
  2  damaged, or not a log
  3  intact, but another version of Orrery wrote the log, and this one produces a different record

Examples:
  orrery verify run.orlog`,
    )
    .action(verify);
}

async function verify(path: string, flags: { readonly plugin?: readonly string[] }): Promise<void> {
  const reader = openLogFile(path);
  checkLog(path, reader.verify());
  await loadCodeOf(reader.header, path, flags.plugin);
  if (reader.header.kind === "run") verifyRun(path, reader);
  else if (reader.header.origin.program === "import") {
    console.log(
      `${path}: intact; it was imported from real logs, so there is nothing to execute again`,
    );
  } else await verifyRecording(path, reader);
}

function verifyRun(path: string, reader: LogReader): void {
  const origin = originOf(reader, path);
  if (!origin.ok && isOfOtherVersion(reader)) {
    for (const diagnostic of origin.diagnostics) console.error(formatDiagnostic(diagnostic));
    console.log(`${path}: intact, but this version cannot run its scenario`);
    console.log(`  It was ${describeVersions(reader)}.`);
    process.exitCode = EXIT.otherVersion;
    return;
  }
  const result = rerunLog(reader, path);
  const { same, divergence, left } = result;
  if (divergence === null && left === null) {
    console.log(`${path}: intact, and ${same} records are the same when executed again`);
    return;
  }
  // The rerun of an interrupted run simply continues. A served run is interrupted at the same time.
  const isServed = reader.header.origin.program === "serve";
  if (divergence !== null && isStopped(divergence.recorded) && !isServed) {
    console.log(
      `${path}: intact, and ${same} records are the same up to where the run was stopped`,
    );
    return;
  }
  if (isOfOtherVersion(reader)) reportOtherVersion(path, reader, result);
  else reportDivergence(path, result);
}

function isStopped({ type, data }: LogRecord): boolean {
  return type === "end" && (data as { verdict?: string }).verdict === "stopped";
}

function reportDivergence(path: string, { same, divergence, left }: Rerun): void {
  if (divergence === null) {
    console.log(`${path}: executing it again ends before seq ${left?.seq}`);
  } else {
    const { seq, at } = divergence.recorded;
    console.log(`${path}: diverges at record ${same + 1}, seq ${seq}, ${formatTime(at)}`);
    printDifference(divergence);
  }
  process.exitCode = EXIT.violated;
}

function reportOtherVersion(path: string, reader: LogReader, result: Rerun): void {
  const { same, divergence, left } = result;
  const first = divergence?.recorded ?? left;
  const isEnd = divergence?.executed.type === "end" && first?.type === "end";
  console.log(
    isEnd
      ? `${path}: intact, and all ${same} records before the end are the same in this version`
      : `${path}: intact, but this version runs it differently after ${same} records, at ${formatTime(first?.at ?? 0)}`,
  );
  console.log(`  It was ${describeVersions(reader)}.`);
  if (divergence !== null) printDifference(divergence);
  process.exitCode = EXIT.otherVersion;
}

function printDifference({ recorded, executed }: NonNullable<Rerun["divergence"]>): void {
  console.log(`  recorded: ${printable(JSON.stringify(recorded))}`);
  console.log(`  executed: ${printable(JSON.stringify(executed))}`);
}

async function verifyRecording(path: string, reader: LogReader): Promise<void> {
  const isOfService = reader.header.origin.program === SERVICE_PROGRAM;
  const rederiver = isOfService ? rederiverFor(reader) : new Rederiver();
  if (rederiver === null) {
    console.log(
      `${path}: intact, but it cannot be executed again without its snapshot in ../snapshots`,
    );
    return;
  }
  const result = rederiver.pushAll(reader.records());
  const { stimuli, facts, effects } = result;
  if (result.ok) {
    console.log(
      `${path}: intact; ${stimuli} stimuli give the same ${facts} facts and ${effects} effects`,
    );
    return;
  }
  const { divergence } = result;
  const { seq, at, host, recorded, derived } = divergence;
  const isOther = isOfOtherVersion(reader);
  console.log(
    isOther
      ? `${path}: intact, but this version produces different facts after ${facts} facts, at ${formatTime(at)}`
      : `${path}: diverges at seq ${seq}, ${formatTime(at)}, ${host}`,
  );
  if (isOther) console.log(`  It was ${describeVersions(reader)}.`);
  console.log(`  recorded: ${printable(recorded)}`);
  console.log(`  derived:  ${printable(derived)}`);
  process.exitCode = isOther ? EXIT.otherVersion : EXIT.violated;
}
