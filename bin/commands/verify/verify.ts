import { existsSync } from "node:fs";
import { Command } from "commander";
import { daemonMachine } from "../../../adapters/daemon/index.js";
import {
  describeVersions,
  isOfOtherVersion,
  originOf,
  type Rerun,
  rerun,
} from "../../../adapters/explain/rerun/index.js";
import type { LogReader } from "../../../adapters/files/orlog/index.js";
import { Rederiver } from "../../../adapters/live/index.js";
import { rederiverFor, SERVICE_PROGRAM } from "../../../adapters/update-service/index.js";
import { formatDiagnostic, type LogRecord } from "../../../core/kernel/index.js";
import { formatTime, isDaemonLog, printable } from "../../../core/view/index.js";
import { ARCHITECTURE, HAS_NATIVE_ENGINE } from "../../../sim/images/index.js";
import type { RunOrigin } from "../../../sim/runs/index.js";
import { collect } from "../../flags/option-table.js";
import { loadCodeOf, loadCodeOfRun } from "../../input/log-code.js";
import { checkLog, openLogFile } from "../../input/open-log.js";
import { type DataFlags, printData } from "../../terminal/data.js";
import { conclude } from "../../terminal/exit.js";
import { withProgress } from "../../terminal/progress.js";
import { accept, orRefuse, refuseIn } from "../../terminal/refuse.js";
import { definitionsFor, hasObjects, originsWithObjects } from "./definitions.js";

/** `orrery verify FILE`: checks that a log is intact, and that executing it again gives the same records. */
export function verifyCommand(): Command {
  return new Command("verify")
    .description("check that a log is intact and can be reproduced")
    .argument("<log>", "log file of a run or a recording")
    .option(
      "--plugin <file>",
      "a module that exports the daemon of the log, or a plugin or program of the run that is not where the log says",
      collect,
    )
    .option(
      "--tests <command>",
      "the command that the run has recorded, which is then started again",
    )
    .option("--json", "print the result as JSON")
    .addHelpText(
      "after",
      `
Checks the checksum of each line, then reproduces the log and compares every record. For a run, it executes the
scenario again with the same seed and faults. For a recording, it replays the recorded inputs.
Of a log that was imported from real logs, it checks only the checksums.
If the run had plugins or programs, it runs their modules, which must have the hashes that the log has.
The log of runDaemon, or of a check with cluster().daemon(), needs --plugin: a module that exports the definition,
or a plugin that has it, under any name. The module is imported, but a call of runDaemon in it starts nothing.
A run of a Procfile also needs the same values in its .env.

Exit codes:
  0  intact, and all records are the same
  1  intact, but a record differs
  2  damaged, not a log, or its code is missing
  3  intact, but another version of Orrery wrote the log, and this one produces a different record;
     or its native programs ran on another kind of CPU

Examples:
  orrery verify run.orlog
  orrery verify data/daemon.orlog --plugin lease.js`,
    )
    .action(verify);
}

interface VerifyFlags extends DataFlags {
  readonly plugin?: readonly string[];
  readonly tests?: string;
}

const VERDICTS = {
  same: "passed",
  "not-executed": "passed",
  differs: "failed",
  "other-version": "unknown",
  "other-cpu": "unknown",
} as const;

/** What executing an intact log again has shown. */
interface Verified {
  readonly verdict: keyof typeof VERDICTS;
  readonly summary: string;
  /** The first record that differs, in both forms. */
  readonly difference?: Readonly<Record<string, unknown>>;
}

async function verify(path: string, flags: VerifyFlags): Promise<void> {
  const reader = openLogFile(path);
  checkLog(path, reader.verify());
  const result = ofOtherCpu(path, reader) ?? (await executeAgain(path, reader, flags));
  conclude(VERDICTS[result.verdict]);
  if (flags.json === true) return printData({ format: 1, file: path, ...result }, flags);
  console.log(`${path}: ${result.summary}`);
  if (result.verdict === "other-version") console.log(`  It was ${describeVersions(reader)}.`);
  for (const [form, record] of Object.entries(result.difference ?? {})) {
    const text = typeof record === "string" ? record : JSON.stringify(record);
    console.log(`  ${`${form}:`.padEnd(10)}${printable(text)}`);
  }
}

/** Null unless the log has native programs of another CPU. Those are other executables, so their run cannot repeat here. */
function ofOtherCpu(path: string, reader: LogReader): Verified | null {
  const origin = reader.header.kind === "run" ? originOf(reader, path) : null;
  const isNative = origin?.ok && origin.value.scenario.programs?.some(({ engine }) => engine);
  if (!isNative || !HAS_NATIVE_ENGINE) return null;
  let cpu = "amd64";
  for (const { kind, data } of reader.records())
    if (kind === "program.cpu") cpu = Object(data).name;
  if (cpu === ARCHITECTURE) return null;
  return {
    verdict: "other-cpu",
    summary: `intact, but its native programs ran on ${printable(String(cpu))}, and this machine is ${ARCHITECTURE}. Verify it on such a machine`,
  };
}

async function executeAgain(
  path: string,
  reader: LogReader,
  flags: VerifyFlags,
): Promise<Verified> {
  const { header } = reader;
  const { plugin: files = [], tests } = flags;
  if (header.kind !== "run") {
    if (!isDaemonLog(header)) return verifyRecording(reader);
    return firstSame(await definitionsFor(header, path, files), (definition) => {
      const machine = daemonMachine(definition);
      return verifyRecording(reader, new Rederiver(new Map([[machine.name, machine]])));
    });
  }
  const origin = originOf(reader, path);
  if (origin.ok && hasObjects(origin.value)) {
    return firstSame(await originsWithObjects(origin.value, reader, path, files), async (each) => {
      await loadCodeOfRun(each, path, files, tests);
      return verifyRun(path, reader, each);
    });
  }
  await loadCodeOf(header, path, files, tests);
  if (!origin.ok && isOfOtherVersion(reader)) {
    for (const diagnostic of origin.diagnostics) console.error(formatDiagnostic(diagnostic));
    return {
      verdict: "other-version",
      summary: "intact, but this version cannot run its scenario",
    };
  }
  return verifyRun(path, reader, accept(origin));
}

/** A module may export several daemons of one program, such as a wrong one and its fix. A log does not say which has run. */
async function firstSame<Code>(
  candidates: readonly Code[],
  verifyWith: (code: Code) => Verified | Promise<Verified>,
): Promise<Verified> {
  let first: Verified | undefined;
  for (const code of candidates) {
    const result = await verifyWith(code);
    if (result.verdict === "same") return result;
    first ??= result;
  }
  if (first === undefined) throw new Error("there is no code to verify with");
  return first;
}

async function verifyRun(
  path: string,
  reader: LogReader,
  origin: Required<RunOrigin>,
): Promise<Verified> {
  const { duration } = origin.scenario;
  const result = await withProgress("executing again", (progress) =>
    orRefuse(() => rerun(reader, path, origin, { same: ({ at }) => progress(at, duration) })),
  );
  const { same, divergence, left } = result;
  if (divergence === null && left === null) {
    return {
      verdict: "same",
      summary: `intact, and ${same} records are the same when executed again`,
    };
  }
  // The rerun of an interrupted run simply continues. A served run is interrupted at the same time.
  const isServed = reader.header.origin.program === "serve";
  if (divergence !== null && isStopped(divergence.recorded) && !isServed) {
    return {
      verdict: "same",
      summary: `intact, and ${same} records are the same up to where the run was stopped`,
    };
  }
  // The log has the checkouts of an upgrade as paths from the working directory.
  const [next] = origin.scenario.procfile?.next?.folders ?? [];
  if (next !== undefined && !existsSync(next))
    refuseIn(
      path,
      `no folder ${printable(next)}`,
      "the next version of its upgrade",
      "Verify it in the folder in which it was written.",
    );
  const isOther = isOfOtherVersion(reader);
  return {
    verdict: isOther ? "other-version" : "differs",
    summary: isOther ? otherVersionText(result) : divergenceText(result),
    ...(divergence && { difference: { ...divergence } }),
  };
}

function isStopped({ type, data }: LogRecord): boolean {
  return type === "end" && (data as { verdict?: string }).verdict === "stopped";
}

function divergenceText({ same, divergence, left }: Rerun): string {
  if (divergence === null) return `executing it again ends before seq ${left?.seq}`;
  const { seq, at } = divergence.recorded;
  return `diverges at record ${same + 1}, seq ${seq}, ${formatTime(at)}`;
}

function otherVersionText({ same, divergence, left }: Rerun): string {
  const first = divergence?.recorded ?? left;
  return divergence?.executed.type === "end" && first?.type === "end"
    ? `intact, and all ${same} records before the end are the same in this version`
    : `intact, but this version runs it differently after ${same} records, at ${formatTime(first?.at ?? 0)}`;
}

function verifyRecording(reader: LogReader, usual = new Rederiver()): Verified {
  const { program } = reader.header.origin;
  if (program === "import") {
    return {
      verdict: "not-executed",
      summary: "intact; it was imported from real logs, so there is nothing to execute again",
    };
  }
  const rederiver = program === SERVICE_PROGRAM ? rederiverFor(reader) : usual;
  if (rederiver === null) {
    return {
      verdict: "not-executed",
      summary: "intact, but it cannot be executed again without its snapshot in ../snapshots",
    };
  }
  const result = rederiver.pushAll(reader.records());
  const { stimuli, facts, effects } = result;
  if (result.ok) {
    return {
      verdict: "same",
      summary: `intact; ${stimuli} stimuli give the same ${facts} facts and ${effects} effects`,
    };
  }
  const { seq, at, host, recorded, derived } = result.divergence;
  const isOther = isOfOtherVersion(reader);
  return {
    verdict: isOther ? "other-version" : "differs",
    summary: isOther
      ? `intact, but this version produces different facts after ${facts} facts, at ${formatTime(at)}`
      : `diverges at seq ${seq}, ${formatTime(at)}, ${host}`,
    difference: { recorded, derived },
  };
}
