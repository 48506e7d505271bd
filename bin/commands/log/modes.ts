import { describeVersions, isOfOtherVersion } from "../../../adapters/explain/rerun/index.js";
import type { LogReader } from "../../../adapters/files/orlog/index.js";
import { historyOfRecords } from "../../../core/clients/workload/index.js";
import type { LogRecord } from "../../../core/kernel/index.js";
import { formatTime, type TraceNote } from "../../../core/view/index.js";
import { noteSentence, registerHistoryOf } from "../../../viz/analysis/incident/index.js";
import { loadCodeOf, rerunLog } from "../../input/log-code.js";
import { checkLog } from "../../input/open-log.js";
import { readTimeline } from "../../input/open-timeline.js";
import { saveOutput } from "../../output/index.js";
import { conclude } from "../../terminal/exit.js";
import { refuseIn } from "../../terminal/refuse.js";
import { type LogFlags, Printer } from "./printer.js";
import { writeTlaTrace } from "./tla-trace.js";
import { traceOfLog } from "./trace.js";
import { explainRecord } from "./why.js";

/** Does what the flags ask for. */
export async function logInMode(reader: LogReader, path: string, flags: LogFlags): Promise<void> {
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
    for (const note of await traceOfLog(path, flags))
      if (!printer.addAs(note, () => lineOf(note))) break;
    printer.end();
  } else if (flags.why !== undefined) {
    explainRecord(readTimeline(path).timeline, path, flags.why);
  } else {
    checkLog(path, reader.verify());
    await loadCodeOf(reader.header, path, flags.plugin);
    printRerun(reader, path, flags);
  }
}

function lineOf(note: TraceNote): string {
  const from = note.cause === undefined ? "" : `  <- ${note.cause}`;
  return `${formatTime(note.at).padStart(14)} ${String(note.id).padStart(8)} ${noteSentence(note)}${from}`;
}

/** Loaded only to draw, because the library that draws takes long to load. */
const pictures = () => import("../../../viz/pictures/index.js");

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
