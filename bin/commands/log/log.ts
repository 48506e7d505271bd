import { Script } from "node:vm";
import { Command, InvalidArgumentError, Option } from "commander";
import type { LogReader } from "../../../adapters/files/orlog/index.js";
import type { LogRecord, Micros } from "../../../core/kernel/index.js";
import { parseTime } from "../../../core/view/index.js";
import type { Probe } from "../../../sim/runs/index.js";
import { wholeNumber } from "../../flags/option-table.js";
import { append } from "../../flags/repeated.js";
import { logInFolder } from "../../input/failure-folder.js";
import { checkLog, openLogFile } from "../../input/open-log.js";
import { openServiceLog } from "../../input/open-service.js";
import { declareOutputs } from "../../output/index.js";
import { type LogFlags, Printer } from "./printer.js";

const RECORD_TYPES: readonly LogRecord["type"][] = [
  "stimulus",
  "fact",
  "effect",
  "checkpoint",
  "end",
];

const NOT_WITH_TRACE = ["why", "stimuli", "svg", "history", "tlaTrace", "type"];

/** `orrery log FILE`: prints the records of a log, or draws them. */
export function logCommand(): Command {
  const command = new Command("log")
    .description("print the records of a log, or draw them")
    .argument("<log>", "log file of a run or a recording, or the data folder of an update service")
    .option("--kind <glob>", "only records of these kinds, such as 'raft.*'")
    .option("--host <glob>", "only records of these hosts, such as 'core-*'")
    .addOption(new Option("--type <type>", "only records of this type").choices(RECORD_TYPES))
    .option("--grep <regex>", "only records whose line matches", regex)
    .option("--since <time>", "start at this time, such as 12.5s or 10m", time)
    .option("--until <time>", "stop after this time", time)
    .option(
      "--max-records <n>",
      "print at most this many records",
      wholeNumber(1, Number.MAX_SAFE_INTEGER),
    )
    .option("--json", "print records as JSON, one per line")
    .addOption(
      new Option("--why <seq>", "print the events that led to a record")
        .argParser(wholeNumber(0, Number.MAX_SAFE_INTEGER))
        .conflicts(["stimuli", "svg", "history", "tlaTrace"]),
    )
    .option("--stimuli", "execute the run again and also print its stimuli")
    .addOption(
      new Option(
        "--trace",
        "execute the run again and print its programs' messages and file calls",
      ).conflicts(NOT_WITH_TRACE),
    )
    .addOption(
      new Option(
        "--follow <word>",
        "the same for those that carry, store or remove this word",
      ).conflicts(NOT_WITH_TRACE),
    )
    .addOption(
      new Option(
        "--probe <line and expression>",
        "the same for a value at a line of a Node program: 'kv.mjs:88 log.length'; can be repeated",
      )
        .argParser(probeList)
        .conflicts(NOT_WITH_TRACE),
    )
    .addOption(
      new Option("--svg <file>", "draw hosts, units and drains over time to an SVG file").conflicts(
        ["history", "tlaTrace"],
      ),
    )
    .addOption(
      new Option(
        "--history <file>",
        "draw the operations of etcd's clients, or those around a stale read, to an SVG file, with the result of the linearizability check",
      ).conflicts("tlaTrace"),
    )
    .option(
      "--tla-trace <file>",
      "execute the run again and write raft's events for etcd's TLA+ specification",
    )
    .option(
      "--plugin <file>",
      "to execute the run again: a program or plugin of it that is elsewhere, such as /usr/bin/python3; can be repeated",
      append,
    )
    .addHelpText(
      "after",
      `
A line has the time, the sequence number, the host, the kind and the details of a record. "<- 12" is
the sequence number of the event that caused it.

Exit codes:
  0  success
  1  --trace, --follow or --probe: the run differs from the log
  2  invalid option, or the log is damaged
  3  --stimuli or --tla-trace: another version wrote the log, and this one runs it differently.
     Records up to the first difference are printed.

Examples:
  orrery log run.orlog --kind etcd.role
  orrery log run.orlog --host core-2 --since 10m --until 12m
  orrery log run.orlog --why 55581
  orrery log run.orlog --svg run.svg
  orrery log run.orlog --stimuli --since 60s --until 61s --json`,
    )
    .action(log);
  return declareOutputs(command, { svg: "picture", history: "picture", tlaTrace: "trace" });
}

async function log(named: string, flags: LogFlags, command: Command): Promise<void> {
  const path = logInFolder(named);
  const service = await openServiceLog([path], command, true);
  if (service !== null) {
    if (flags.why !== undefined) {
      const { explainRecord } = await import("./why.js");
      return explainRecord(service.timeline(null, flags.why), path, flags.why);
    }
    const printer = new Printer(service.header, flags, service.names);
    for (const record of service.records()) if (!printer.add(record)) break;
    return printer.end();
  }
  const reader = openLogFile(path);
  const { svg, history, tlaTrace, trace, follow, probe, why, stimuli } = flags;
  const reruns = stimuli === true && reader.header.kind === "run";
  if (reruns || (svg ?? history ?? tlaTrace ?? trace ?? follow ?? probe ?? why) !== undefined)
    await (await import("./modes.js")).logInMode(reader, path, flags);
  else printRecords(reader, path, flags);
}

function printRecords(reader: LogReader, path: string, flags: LogFlags): void {
  const printer = new Printer(reader.header, flags);
  const place =
    flags.since === undefined ? reader.start : (reader.seek({ at: flags.since }) ?? reader.start);
  for (const record of reader.records(place)) {
    if (!printer.add(record)) break;
  }
  printer.end();
  checkLog(path, reader.status);
}

function time(text: string): Micros {
  const value = parseTime(text);
  if (value === null) throw new InvalidArgumentError("expected a time, such as 12.5s, 10m or 1h.");
  return value;
}

function regex(text: string): RegExp {
  try {
    return new RegExp(text);
  } catch {
    throw new InvalidArgumentError("expected a regular expression.");
  }
}

function probeList(text: string, before: readonly Probe[] = []): readonly Probe[] {
  const [, file, line, expression = ""] =
    /^(.+?\.[cm]?[jt]s):([1-9]\d*)\s+(\S.*)$/.exec(text) ?? [];
  if (file === undefined)
    throw new InvalidArgumentError(
      "Expected a line of a Node program and an expression, such as 'kv.mjs:88 log.length'.",
    );
  try {
    new Script(`() => (${expression})`);
  } catch (error) {
    throw new InvalidArgumentError(
      `Expected an expression after the line: ${Object(error).message}.`,
    );
  }
  return [...before, { file, line: Number(line), expression }];
}
