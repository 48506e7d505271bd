import { basename } from "node:path";
import { Command, InvalidArgumentError } from "commander";
import { readInput } from "../../../adapters/files/input/index.js";
import { startOfFile } from "../../../adapters/files/orlog/index.js";
import type { Diagnostic, Micros } from "../../../core/kernel/index.js";
import { textOfBytes } from "../../../core/text/words/index.js";
import { parseTime } from "../../../core/view/index.js";
import {
  errorIn,
  parseScenario,
  parseStatusFile,
  readDuration,
  unreadable,
} from "../../../sim/scenario/index.js";
import {
  durationsOfLog,
  hostsIn,
  type KnownHost,
  type ScenarioFromOptions,
  scenarioFrom,
} from "../../../sim/twin/index.js";
import { fileKind } from "../../input/file-kind.js";
import { checkLog, openLogFile } from "../../input/open-log.js";
import { declareOutputs, isStream, keepInput, saveOutput, statusOf } from "../../output/index.js";
import { commandLine } from "../../terminal/invocation.js";
import { accept, refuse } from "../../terminal/refuse.js";

interface FromFlags {
  readonly at?: Micros;
  readonly duration?: Micros;
  readonly out?: string;
}

type Found = ScenarioFromOptions & { readonly readings: readonly KnownHost[] };

/** A scenario lists each host, and may have so many entries. */
const HOSTS_MAX = 1_000;

/** The status of that many hosts has about 3 MB. */
const STATUS_BYTES_MAX = 8_000_000;

const EXPECTED = "a log of `observe --hosts` or `rollout`, or the output of `orrery status --json`";

/** `orrery scenario`: writes scenarios. */
export function scenarioCommand(): Command {
  const from = new Command("from")
    .description("print a scenario that starts from the current state of real hosts")
    .argument(
      "<file>",
      "log of observe --hosts or rollout, output of status --json (- for stdin), or objects of Kubernetes",
    )
    .option("--at <time>", "use the state at this time of the log (default: its end)", timeOf)
    .option(
      "--duration <time>",
      "length of the run; one of more than an hour skips quiet time (default: 10m, for Kubernetes 1d)",
      durationOf,
    )
    .option("-o, --out <file>", "write the scenario to this file")
    .addHelpText(
      "after",
      `
The scenario has the hosts with their slots, etcd and reboot lock, and the durations that the log shows.
Its assumptions say what could not be known. The scenario of a Kubernetes cluster has its nodes, pods and
budgets, and needs --out.

Examples:
  orrery scenario from live.orlog > now.yaml && orrery run now.yaml
  orrery status --hosts hosts.txt --json | orrery scenario from - --out now.yaml
  orrery scenario from cluster.json --out cluster.yaml`,
    )
    .action(write);
  declareOutputs(from, { out: "file" }, "replace the file if it exists");
  return new Command("scenario").description("write a scenario from real hosts").addCommand(from);
}

function timeOf(text: string): Micros {
  const time = parseTime(text);
  if (time === null) throw new InvalidArgumentError("expected a time such as 90s or 0:01:30.");
  return time;
}

function durationOf(text: string): Micros {
  const duration = readDuration(text);
  if (duration === null || duration <= 0)
    throw new InvalidArgumentError("expected a duration such as 30m or 48h.");
  return duration;
}

/** The beginning of a file with objects of Kubernetes, as JSON or YAML. */
const KUBERNETES = /\b(?:apiVersion|items)"?\s*:/;

async function write(path: string, flags: FromFlags): Promise<void> {
  const isFile = path !== "-" && statusOf(path)?.isFile() === true;
  if (isFile) keepInput(path);
  const kind = isFile ? fileKind(path) : null;
  if (kind === "scenario") reject(path, "a scenario", `Run it with: ${commandLine("run", path)}`);
  const isFolder = path !== "-" && statusOf(path)?.isDirectory() === true;
  if (isFolder || (isFile && kind !== "log" && KUBERNETES.test(startOfFile(path)))) {
    if (flags.at !== undefined) reject("--at", "a time for an inventory", "Remove it.", "a log");
    const { writeCluster } = await import("./from-cluster.js");
    writeCluster(path, flags, (...problem) => reject(path, ...problem));
    return;
  }
  const { readings, ...options } = kind === "log" ? readLog(path, flags) : readStatus(path, flags);
  if (readings.every((host) => host.status === null && host.last === undefined)) {
    const until = flags.at === undefined ? "" : " up to that time";
    reject(path, `no status of a host${until}`, "Record hosts that answer.");
  }
  if (readings.length > HOSTS_MAX) {
    const advice = "Look at a part of them with --only.";
    reject(path, `${readings.length} hosts`, advice, `at most ${HOSTS_MAX}`);
  }
  const source = path === "-" ? "orrery status" : basename(path);
  const text = scenarioFrom(readings, { ...options, source, duration: flags.duration });
  const { out } = flags;
  if (out === undefined) process.stdout.write(text);
  else if (saveOutput({ path: out, kind: "file", content: text }) && !isStream(out)) {
    console.log(`Wrote ${out}. Run it:\n\n  ${commandLine("run", out)}`);
  }
  // A setting of the hosts may be beyond the simulator. The user can correct it in the text.
  accept(parseScenario(text, { file: out ?? "the scenario" }));
}

function readLog(path: string, { at }: FromFlags): Found {
  const log = openLogFile(path);
  if (log.header.kind === "run") {
    reject(path, "the log of a simulated run", "Use the scenario that was run.");
  }
  checkLog(path, log.verify());
  const hosts = hostsIn(log.records(), at);
  const durations = durationsOfLog(log.header, () => log.records());
  log.close();
  return { ...hosts, durations };
}

function readStatus(path: string, { at }: FromFlags): Found {
  const file = path === "-" ? "stdin" : path;
  let bytes: Buffer;
  try {
    bytes = readInput(path === "-" ? 0 : path, () => STATUS_BYTES_MAX);
  } catch (error) {
    refuse([unreadable(file, error, EXPECTED)]);
  }
  const text = textOfBytes(bytes);
  if (text.startsWith('{"orrery":')) reject(file, "a log in a pipe", "Give the path of its file.");
  if (at !== undefined) reject("--at", "a time for a single status", "Remove it.", "a log");
  return accept(parseStatusFile(text, file));
}

function reject(file: string, found: string, advice: string, expected = EXPECTED): never {
  const problem: Diagnostic = errorIn(file, found, expected, advice);
  return refuse([problem]);
}
