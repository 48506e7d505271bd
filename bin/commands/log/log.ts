import { Command, InvalidArgumentError, Option } from "commander";
import { describeVersions, isOfOtherVersion } from "../../../adapters/explain/rerun/index.js";
import type { LogReader } from "../../../adapters/files/orlog/index.js";
import { historyOfRecords } from "../../../core/clients/workload/index.js";
import {
  globMatches,
  type LogHeader,
  type LogRecord,
  type Micros,
} from "../../../core/kernel/index.js";
import {
  describe,
  formatTime,
  type HostNames,
  PluginFacts,
  parseTime,
  printable,
  type TraceNote,
} from "../../../core/view/index.js";
import { noteSentence, registerHistoryOf } from "../../../viz/analysis/incident/index.js";
import { append } from "../../flags/repeated.js";
import { refuseIn, wholeNumber } from "../../flags/scenario.js";
import { logInFolder } from "../../input/failure-folder.js";
import { loadCodeOf, rerunLog } from "../../input/log-code.js";
import { checkLog, openLogFile } from "../../input/open-log.js";
import { openServiceLog } from "../../input/open-service.js";
import { readTimeline } from "../../input/open-timeline.js";
import { declareOutputs, saveOutput } from "../../output/index.js";
import { conclude } from "../../terminal/exit.js";
import { outputIsTaken } from "../../terminal/standard-output.js";
import { Grep } from "./grep.js";
import { writeTlaTrace } from "./tla-trace.js";
import { probeList, type TraceFlags, traceOfLog } from "./trace.js";
import { explainRecord } from "./why.js";

const RECORD_TYPES: readonly LogRecord["type"][] = [
  "stimulus",
  "fact",
  "effect",
  "checkpoint",
  "end",
];

interface LogFlags extends TraceFlags {
  readonly kind?: string;
  readonly host?: string;
  readonly type?: string;
  readonly grep?: RegExp;
  readonly since?: Micros;
  readonly until?: Micros;
  readonly maxRecords?: number;
  readonly why?: number;
  readonly stimuli?: true;
  readonly json?: true;
  readonly svg?: string;
  readonly history?: string;
  readonly tlaTrace?: string;
}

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
    if (flags.why !== undefined)
      return explainRecord(service.timeline(null, flags.why), path, flags.why);
    const printer = new Printer(service.header, flags, service.names);
    for (const record of service.records()) if (!printer.add(record)) break;
    return printer.end();
  }
  const reader = openLogFile(path);
  if (flags.svg !== undefined) {
    const { spaceTime } = await import("../../../viz/report/index.js");
    saveOutput({
      path: flags.svg,
      kind: "picture",
      content: spaceTime(readTimeline(path).timeline),
    });
  } else if (flags.history !== undefined) {
    await drawHistory(reader, path, flags.history);
  } else if (flags.tlaTrace !== undefined) {
    checkLog(path, reader.verify());
    await loadCodeOf(reader.header, path, flags.plugin);
    writeTlaTrace(reader, path, flags.tlaTrace, flags);
  } else if ((flags.trace ?? flags.follow ?? flags.probe) !== undefined) {
    const printer = new Printer(reader.header, flags);
    for (const note of await traceOfLog(path, flags)) if (!printer.add(note)) break;
    printer.end();
  } else if (flags.why !== undefined) {
    explainRecord(readTimeline(path).timeline, path, flags.why);
  } else if (flags.stimuli === true && reader.header.kind === "run") {
    checkLog(path, reader.verify());
    await loadCodeOf(reader.header, path, flags.plugin);
    printRerun(reader, path, flags);
  } else {
    printRecords(reader, path, flags);
  }
}

/** Loaded only to draw, because the library that draws takes long to load. */
const pictures = () => import("../../../viz/pictures/index.js");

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

/** Prints records with their stimuli, as long as the rerun gives the records of the log. */
function printRerun(reader: LogReader, path: string, flags: LogFlags): void {
  const printer = new Printer(reader.header, flags);
  // A stimulus belongs to the run in the log only if the next record is the same, too.
  let stimuli: LogRecord[] = [];
  let more = true;
  const print = (records: readonly LogRecord[]): void => {
    for (const record of records) more = more && printer.add(record);
  };
  const { divergence, left } = rerunLog(reader, path, {
    stimulus: (record) => void (more && stimuli.push(record)),
    same(record) {
      print([...stimuli, record]);
      stimuli = [];
    },
    isDone: () => !more,
    ...(flags.until === undefined ? {} : { until: flags.until }),
  });
  const first = divergence?.recorded ?? left;
  // Only the end record differs if the run was interrupted, or if another version hashes the state differently.
  if (first === null || first.type === "end") {
    print(stimuli.filter(({ at }) => first === null || at <= first.at));
    printer.end();
    return;
  }
  printer.end();
  const reason = isOfOtherVersion(reader)
    ? `It was ${describeVersions(reader)}`
    : "The log does not follow from its header";
  console.error(
    `${path}: stopped at ${formatTime(first.at)}, because this version produces different records after that. ${reason}.`,
  );
  conclude(isOfOtherVersion(reader) ? "unknown" : "failed");
}

async function drawHistory(reader: LogReader, path: string, file: string): Promise<void> {
  const history = historyOfRecords(reader.records());
  checkLog(path, reader.status);
  if (history.calls.length + history.watches.length === 0) {
    const operations = registerHistoryOf(readTimeline(path).timeline);
    if (operations !== null)
      return void saveOutput({
        path: file,
        kind: "picture",
        content: (await pictures()).registersPicture(operations),
      });
    const found = "a log without clients of etcd";
    const expected = "a run whose scenario has `clients:`";
    const advice = "Use --svg to draw the hosts.";
    refuseIn(path, found, expected, advice);
  }
  const notes = reader.status?.kind === "ended" ? [] : ["The log is cut short."];
  const { clientsPicture } = await pictures();
  saveOutput({ path: file, kind: "picture", content: clientsPicture(history, { notes }) });
}

/** Prints the records that pass the filters. */
class Printer {
  readonly #flags: LogFlags;
  readonly #grep: Grep;
  readonly #plugins: PluginFacts;
  readonly #names: HostNames | undefined;
  #printed = 0;

  constructor(header: LogHeader, flags: LogFlags, names?: HostNames) {
    this.#names = names;
    this.#plugins = new PluginFacts(header);
    this.#flags = flags;
    this.#grep = new Grep(flags.grep ?? null, (line) => this.#print(line));
  }

  /** Takes the next record. Returns false if no later record can be printed. */
  add(record: LogRecord | TraceNote): boolean {
    const { until, json } = this.#flags;
    if (until !== undefined && record.at > until) return false;
    if (!passes(record, this.#flags)) return this.#wantsMore();
    this.#grep.add(
      json === true ? JSON.stringify(record) : lineOf(record, this.#plugins, this.#names),
    );
    return this.#wantsMore();
  }

  end(): void {
    this.#grep.flush();
  }

  #print(line: string): void {
    if (!this.#wantsMore()) return;
    process.stdout.write(`${line}\n`);
    this.#printed++;
  }

  #wantsMore(): boolean {
    const { maxRecords } = this.#flags;
    return outputIsTaken() && (maxRecords === undefined || this.#printed < maxRecords);
  }
}

function passes(record: LogRecord | TraceNote, flags: LogFlags): boolean {
  if (flags.since !== undefined && record.at < flags.since) return false;
  if (flags.type !== undefined && "type" in record && record.type !== flags.type) return false;
  if (flags.kind !== undefined && !globMatches(flags.kind, record.kind)) return false;
  return flags.host === undefined || globMatches(flags.host, record.host);
}

function lineOf(record: LogRecord | TraceNote, plugins: PluginFacts, names?: HostNames): string {
  if ("id" in record)
    return `${formatTime(record.at).padStart(14)} ${String(record.id).padStart(8)} ${noteSentence(record)}${record.cause === undefined ? "" : `  <- ${record.cause}`}`;
  const { seq, at, host, type, kind, data, cause } = record;
  const mark = type === "fact" ? "" : `${type} `;
  const from = cause === null ? "" : `  <- ${cause}`;
  const where = (printable(host) || "-").padEnd(12);
  const about = plugins.sentence(kind, host, data) ?? describe(kind, data, names);
  return `${formatTime(at).padStart(14)} ${String(seq).padStart(8)} ${where} ${mark}${printable(kind).padEnd(24)} ${about}${from}`;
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
