import { isUtc, nextElapse, parseCalendar } from "../../../core/models/systemd/index.js";
import { formatCalendar } from "../../../core/models/systemd/testing/format-calendar.js";
import { type GeneratedSpec, generateSpec } from "./calendar-specs.js";
import type { Container } from "./container.js";

/** The result for a calendar event: its normal form and its elapses in whole seconds, or "bad". */
type CalendarResult = "bad" | { readonly form: string; readonly elapses: readonly string[] };

/** How many calendar events were compared, and the differences. */
export interface CalendarsReport {
  readonly specs: number;
  readonly bad: number;
  readonly elapses: number;
  readonly equal: number;
  readonly differences: readonly string[];
}

/** Specs in one call of systemd-analyze. */
const BATCH = 100;

/** Number of elapses to compare for each event. */
const ITERATIONS = 6;

/** Compares the model with `systemd-analyze calendar` on generated calendar events. */
export function compareCalendars(
  container: Pick<Container, "run">,
  seed: number,
  count: number,
): CalendarsReport {
  const differences: string[] = [];
  let bad = 0;
  let elapses = 0;
  for (let first = 0; first < count; first += BATCH) {
    const specs = Array.from({ length: Math.min(BATCH, count - first) }, (_, index) =>
      generateSpec(seed, first + index, BATCH),
    );
    const theirs = analyze(container, specs);
    for (const [index, spec] of specs.entries()) {
      const real = theirs[index] ?? "bad";
      const ours = read(spec);
      if (real === "bad") bad++;
      else elapses += real.elapses.length;
      if (show(real) !== show(ours)) differences.push(describe(spec, real, ours));
    }
  }
  return { specs: count, bad, elapses, equal: count - differences.length, differences };
}

function describe(
  { text, after }: GeneratedSpec,
  real: CalendarResult,
  ours: CalendarResult,
): string {
  const moment = `${second(after)} and ${after % 1_000_000} µs`;
  return `OnCalendar=${text} after ${moment}\n  systemd: ${show(real)}\n  model:   ${show(ours)}`;
}

const show = (verdict: CalendarResult): string =>
  verdict === "bad" ? verdict : `${verdict.form}: ${verdict.elapses.join(", ")}`;

function read({ text, after }: GeneratedSpec): CalendarResult {
  const spec = parseCalendar(text);
  if (spec === null) return "bad";
  const elapses: string[] = [];
  let at = isUtc(spec) ? nextElapse(spec, after) : null;
  for (; at !== null && elapses.length < ITERATIONS; at = nextElapse(spec, at)) {
    elapses.push(second(at));
  }
  return { form: formatCalendar(spec), elapses };
}

/** Formats a time as systemd does, without the weekday: `2021-03-04 05:06:07`. */
const second = (at: number): string =>
  new Date(Math.floor(at / 1_000)).toISOString().slice(0, 19).replace("T", " ");

/**
 * Returns one result for each spec. For zones other than UTC the model has no elapses, so none are
 * compared.
 */
function analyze(
  container: Pick<Container, "run">,
  specs: readonly GeneratedSpec[],
): CalendarResult[] {
  const after = specs[0]?.after ?? 0;
  const micros = String(after % 1_000_000).padStart(6, "0");
  const base = `@${Math.floor(after / 1_000_000)}.${micros}`;
  const { stdout } = container.run("systemd-analyze", [
    "calendar",
    `--iterations=${ITERATIONS}`,
    `--base-time=${base}`,
    "--",
    ...specs.map(({ text }) => text),
  ]);
  const verdicts: CalendarResult[] = specs.map(() => "bad");
  // Empty lines separate the results of the specs.
  for (const [index, block] of blocksOf(stdout).entries()) {
    const form = /^Normalized form: (.*)$/m.exec(block)?.[1];
    if (form === undefined) continue;
    const utc = isUtc({ zone: / ([A-Za-z][^ ]*)$/.exec(form)?.[1] ?? "" });
    const found = block.matchAll(/^ *(?:Next elapse|Iter. #\d+): \w+ ([0-9-]+ [0-9:]+) UTC$/gm);
    verdicts[index] = { form, elapses: utc ? Array.from(found, (match) => match[1] ?? "") : [] };
  }
  return verdicts;
}

function blocksOf(stdout: string): string[] {
  const blocks = [""];
  for (const line of stdout.split("\n")) {
    if (line === "") blocks.push("");
    else blocks[blocks.length - 1] += `${line}\n`;
  }
  return blocks;
}
