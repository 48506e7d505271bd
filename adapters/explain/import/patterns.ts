/** Counts all lines of imported logs over time, by their writer and by their template. */
import type { Micros } from "../../../core/kernel/index.js";
import { type SettledLogs, scan } from "./merge.js";
import { type NearLine, writerOf } from "./near-lines.js";
import { copied } from "./series.js";

/** The lines of one writer, or of one template on all hosts. */
export interface Counted {
  /** As `mergeLines` takes it. */
  readonly key: string;
  readonly hosts: Set<string>;
  readonly program: string;
  /** Of a template, the first message that was read, with its secrets. */
  readonly example: string;
  /** The lines in each of `BINS` equal parts of the time, and those of them that report trouble. */
  readonly counts: Uint32Array;
  readonly troubles: Uint32Array;
  /** Whether it has one of the marked lines. */
  isMarked: boolean;
}

/** It has many divisors, so that a screen can give each column the same number of them. */
const BINS = 120;

/** Of writers, and of templates. */
const ROWS_MAX = 10_000;
const EXAMPLE_MAX = 2_000;

/**
 * @param duration - of the import
 * @returns with `uncounted`, the lines that have no time or came beyond the limit of rows, and with `errors`, the times of
 * the lines that report trouble
 */
export async function countPatterns(
  paths: readonly string[],
  settled: SettledLogs,
  duration: Micros,
  marks: readonly { readonly file: string; readonly line: number }[],
  signal: AbortSignal,
): Promise<{ writers: Counted[]; templates: Counted[]; uncounted: number; errors: Float64Array }> {
  const errors: Micros[] = [];
  const writers = new Map<string, Counted>();
  const templates = new Map<string, Counted & { readonly isTrouble: boolean }>();
  let beyond = 0;
  const count = (line: NearLine): void => {
    const [writerKey, templateKey] = [writerOf(line), line.template()];
    let [writer, template] = [writers.get(writerKey), templates.get(templateKey)];
    if (writer === undefined && writers.size < ROWS_MAX) {
      writer = emptyRow(writerKey, line, "");
      writers.set(writer.key, writer);
    }
    if (template === undefined && templates.size < ROWS_MAX) {
      template = { ...emptyRow(templateKey, line, line.message()), isTrouble: line.isTrouble() };
      templates.set(template.key, template);
    }
    if (writer === undefined || template === undefined) beyond++;
    const isTrouble = template?.isTrouble ?? line.isTrouble();
    if (isTrouble) errors.push(line.at);
    const bin = Math.max(0, Math.min(BINS - 1, Math.floor((line.at * BINS) / (duration || 1))));
    for (const row of [writer, template]) {
      if (row === undefined) continue;
      row.hosts.add(line.host);
      row.counts[bin] = (row.counts[bin] ?? 0) + 1;
      if (isTrouble) row.troubles[bin] = (row.troubles[bin] ?? 0) + 1;
    }
    if (template && marks.some((mark) => mark.line === line.line && mark.file === line.file))
      template.isMarked = true;
  };
  const untimed = await scan(paths, settled, () => !signal.aborted, count);
  return {
    writers: [...writers.values()],
    templates: [...templates.values()],
    uncounted: untimed + beyond,
    errors: Float64Array.from(errors).sort(),
  };
}

function emptyRow(key: string, { program }: NearLine, example: string): Counted {
  return {
    key: copied(key),
    hosts: new Set(),
    program: copied(program),
    example: copied(example.slice(0, EXAMPLE_MAX)),
    counts: new Uint32Array(BINS),
    troubles: new Uint32Array(BINS),
    isMarked: false,
  };
}
