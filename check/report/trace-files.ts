import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { formatTime, printable, TRACE_FILE, textOf } from "../../core/view/index.js";
import { type Evidence, type RunOrigin, runHeader } from "../../sim/runs/index.js";
import { withEvents } from "../../viz/analysis/incident/index.js";
import { facts, Timeline } from "../../viz/analysis/timeline/index.js";
import { MARKER } from "./failure-folder.js";

/** Writes the trace of a failure and each host's output, and returns lines about them. It never throws, which would hide the failure. */
export function saveTrace(out: string, origin: RunOrigin, { records, trace }: Evidence): string[] {
  const timeline = Timeline.of(runHeader(origin), records);
  const outputs = new Map<string, string>();
  for (const { host, at, data } of facts(timeline, ["program.printed"]))
    outputs.set(
      host,
      `${outputs.get(host) ?? ""}${formatTime(at)}  ${printable(textOf(data, "text"))}\n`,
    );
  const [path, folder] = [join(out, TRACE_FILE), join(out, "output")];
  try {
    writeFileSync(
      path,
      withEvents(timeline, trace)
        .map((note) => `${JSON.stringify(note)}\n`)
        .join(""),
    );
    const isNew = outputs.size > 0 && mkdirSync(folder, { recursive: true }) !== undefined;
    if (isNew) writeFileSync(join(folder, MARKER), "");
    for (const [host, text] of outputs) writeFileSync(join(folder, `${host}.log`), text);
  } catch (error) {
    return [printable(`  the trace could not be written to ${out}: ${Object(error).message}`)];
  }
  return [
    `  ${path}: the messages and file calls`,
    ...(outputs.size > 0 ? [`  ${folder}: what each server printed`] : []),
  ].map(printable);
}
