import { existsSync } from "node:fs";
import { join } from "node:path";
import * as fc from "fast-check";
import { importTexts } from "../../../adapters/explain/import/testing/import-texts.js";
import { textsOf } from "../../../core/view/index.js";
import { problemsIn, type Story, storyOf } from "../../../viz/analysis/incident/index.js";
import { Timeline } from "../../../viz/analysis/timeline/index.js";
import type { Difference, Suite } from "../suite.js";
import { type Case, readCases, writtenAt } from "./cases.js";
import { CHANGES, type Files, healthyStart } from "./changes.js";

type Cause = Story["rootCause"];

const PARTS = ["logs/etcd", "logs/public", "logs-hard/etcd", "logs-hard/public"];

/** The cases of a run without `--full`. */
const SAMPLE = 20;

/** Kinds that say less than any of these others. */
const CLASSES: Readonly<Record<string, RegExp>> = {
  network: /isolated|partition|one-way-block|packet-loss|dns-failure|address-changed/,
  "member-stalled": /frozen|slow-disk/,
  "majority-down": /^all-down|too-fast/,
  "resource-limit": /-limit$/,
  // Whatever ends a member, the others see only that it is down.
  "member-down": /^(?!none$|unknown$|network$|.*partition|one-way|packet-loss|member-isolated)/,
};

/** `explain` on real logs that were changed. It needs no true causes, so any logs will do. */
export const logProperties: Suite = {
  name: "log-properties",
  about:
    "harmless lines, prefixes and the order of files change no answer, and fewer files add no claim",
  async run(dataDir, report, isFull) {
    const cases = await casesIn(dataDir, report.skip);
    for (const one of isFull ? cases : await sampleOf(cases, SAMPLE)) {
      for (const trial of trialsOf(one)) {
        if (trial.holds) report.pass();
        else {
          report.fail(trial);
          report.note(`${trial.name}: ${trial.actual}, in place of ${trial.expected}`);
        }
      }
    }
  },
};

/** All cases of the reference data. */
export async function casesIn(dataDir: string, skip: (part: string) => void): Promise<Case[]> {
  const cases: Case[] = [];
  for (const part of PARTS) {
    if (existsSync(join(dataDir, part))) cases.push(...(await readCases(dataDir, part)));
    else skip(part);
  }
  return cases;
}

export async function sampleOf(cases: readonly Case[], size: number): Promise<Case[]> {
  const length = Math.min(size, cases.length);
  const some = fc.subarray([...cases], { minLength: length, maxLength: length });
  return (await fc.sample(some, { seed: 1, numRuns: 1 })).flat();
}

/** Explains a case again after each change that fits it, and without each of its files. */
export function* trialsOf(one: Case): Generator<Difference & { readonly holds: boolean }> {
  const { name, files } = one;
  const timeline = timelineOf(one, files);
  const whole = storyOf(timeline).rootCause;
  const trial = (what: string, cause: Cause, holds: boolean) => {
    const [expected, actual] = [textOf(whole), textOf(cause)];
    return { name: `${name} ${what}`, input: "", expected, actual, holds };
  };
  const contentOf = (each: Files): string =>
    Object.values(each)
      .map((text) => text.trimEnd())
      .join("\f");
  for (const [what, change] of Object.entries(CHANGES)) {
    const changed = change(files);
    if (contentOf(changed) === contentOf(files)) continue;
    const cause = storyOf(timelineOf(one, changed)).rootCause;
    yield trial(`with ${what}`, cause, textOf(cause) === textOf(whole));
  }
  if (problemsIn(timeline).length > 0) {
    const cause = storyOf(timelineOf(one, afterHealthyStart(timeline, files))).rootCause;
    yield trial("days after a healthy start", cause, textOf(cause) === textOf(whole));
  }
  const entries = Object.entries(files);
  if (entries.length < 2) return;
  const told = [whole, ...problemsIn(timeline).map((each) => storyOf(timeline, each).rootCause)];
  const hosts = new Set(timeline.latest.hosts.map((host) => host.name));
  for (const [path] of entries) {
    const others = Object.fromEntries(entries.filter(([other]) => other !== path));
    const cause = storyOf(timelineOf(one, others)).rootCause;
    const isSilent = cause.kind === "unknown" || cause.kind === "none";
    const holds = isSilent || told.some((full) => claimsNoMore(cause, full, hosts));
    yield trial(`without ${path}`, cause, holds);
  }
}

/** Adds the journal of the same hosts from three days before. */
function afterHealthyStart({ header: { origin } }: Timeline, files: Files): Files {
  const atMs = Date.parse(String(origin.started)) - 3 * 86_400_000;
  return { "journal.log.9": healthyStart(textsOf(origin, "hosts"), atMs), ...files };
}

/** Without its file, a host may go by its address or its ID, so only the names of `hosts` can be wrong. */
export function claimsNoMore(part: Cause, full: Cause, hosts: ReadonlySet<string>): boolean {
  const isSame = part.kind === full.kind;
  return (
    (isSame || CLASSES[part.kind]?.test(full.kind) === true) &&
    part.hosts.every((host) => full.hosts.includes(host) || !hosts.has(host)) &&
    !(isSame && part.basis === "seen" && full.basis !== "seen")
  );
}

function timelineOf({ truth }: Case, files: Files): Timeline {
  const { header, records } = importTexts(files, {}, writtenAt(truth));
  return Timeline.of(header, records);
}

const textOf = ({ kind, hosts, basis }: Cause): string =>
  `${kind} on [${hosts.toSorted()}]${basis === undefined ? "" : `, ${basis}`}`;
