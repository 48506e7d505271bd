import { readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { z } from "zod";
import { textOfBytes } from "../../core/text/words/index.js";
import { printable, TRACE_FILE, TRACE_KINDS, type TraceNote } from "../../core/view/index.js";
import { withEvents } from "../../viz/analysis/incident/index.js";
import { facts, type Timeline } from "../../viz/analysis/timeline/index.js";
import { statusOf } from "../output/index.js";

const noteSchema = z.object({
  id: z.int(),
  at: z.int().min(0),
  host: z.string(),
  kind: z.enum(TRACE_KINDS),
  text: z.string(),
  cause: z.int().exactOptional(),
  frames: z.array(z.string()).exactOptional(),
  peer: z.string().exactOptional(),
  arrivedAt: z.int().exactOptional(),
  until: z.int().exactOptional(),
  value: z.enum(["carries", "answers"]).exactOptional(),
  statement: z.string().exactOptional(),
  answer: z.string().exactOptional(),
  holding: z.enum(["gone", "written", "durable"]).exactOptional(),
  files: z.array(z.string()).exactOptional(),
  record: z.object({ seq: z.int(), data: z.record(z.string(), z.unknown()) }).exactOptional(),
});

/** The trace beside a log. It is empty if there is none, or if its faults and starts are those of another run. */
export function openTrace(log: string, timeline: Timeline): TraceNote[] {
  const path = join(dirname(log), TRACE_FILE);
  if (timeline.header.kind !== "run" || statusOf(path)?.isFile() !== true) return [];
  const notes: TraceNote[] = [];
  let number = 1;
  try {
    for (const line of textOfBytes(readFileSync(path)).split("\n")) {
      if (line.trim() !== "") notes.push(noteSchema.parse(JSON.parse(line.trim())));
      number++;
    }
  } catch {
    console.error(
      printable(
        `warning: ${path}:${number}: expected a note as JSON, so the trace is left out. "orrery log LOG --trace --json" prints it again.`,
      ),
    );
    return [];
  }
  const logged = [...withEvents(timeline, []), ...facts(timeline, ["program.file-lost"])];
  const known = new Set(logged.map(({ at, host }) => `${at} ${host}`));
  const events = notes.filter(({ kind, holding }) => kind === "event" && holding === undefined);
  return events.length > 0 && events.every(({ at, host }) => known.has(`${at} ${host}`))
    ? notes
    : [];
}
