import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { sourcesAt, Unpacker } from "../../../adapters/explain/import/testing/reading.js";
import type { Micros } from "../../../core/kernel/index.js";

/** What was done to a cluster, or what a public report established. Times are in ISO 8601. */
export interface Truth {
  readonly cause: string;
  readonly hosts: readonly string[];
  readonly fault?: boolean;
  readonly derivable: "yes" | "partly" | "no";
  /** Answers that the files cannot tell from the true one. */
  readonly alsoAccept?: readonly string[];
  readonly members?: readonly { readonly host: string; readonly clockOffsetSeconds?: number }[];
  readonly files?: Readonly<Record<string, string | null>>;
  readonly actions?: readonly { readonly at: string; readonly what: string }[];
  readonly end?: string;
  readonly electionTimeoutMs?: number;
  readonly client?: {
    readonly noQuorum: readonly { readonly from: string; readonly to: string | null }[];
  };
}

/** The logs of one incident, by their paths. */
export interface Case {
  readonly name: string;
  readonly truth: Truth;
  readonly files: Readonly<Record<string, string>>;
}

export async function readCases(dataDir: string, part: string): Promise<Case[]> {
  const cases: Case[] = [];
  for (const name of readdirSync(join(dataDir, part)).sort()) {
    const folder = join(dataDir, part, name);
    const { "truth.json": _, ...files } = await textsIn(folder);
    const truth = JSON.parse(readFileSync(join(folder, "truth.json"), "utf8"));
    cases.push({ name: `${part}/${name}`, truth, files });
  }
  return cases;
}

/** The files of a folder, with those in its archives. */
async function textsIn(folder: string): Promise<Record<string, string>> {
  const texts: Record<string, string> = {};
  const unpacker = new Unpacker({
    open({ file }) {
      texts[file] = "";
      return { isDone: false, push: (line: string) => (texts[file] += `${line}\n`) };
    },
    close() {},
    skip(file, reason) {
      throw new Error(`${join(folder, file)}: ${reason}`);
    },
  });
  for (const source of sourcesAt([folder])) await unpacker.read(source);
  return texts;
}

/** When the files of a case count as written. */
export const writtenAt = ({ end = "2026-12-31" }: Truth): Micros => Date.parse(end) * 1_000;

/** Zones differ by multiples of this, and a run is shorter. */
const ZONE_STEP_MS = 900_000;

/** How much later one time is than another, whatever their zones and dates. */
export function laterBy(oneMs: number, otherMs: number): number {
  const by = oneMs - otherMs;
  return by - Math.round(by / ZONE_STEP_MS) * ZONE_STEP_MS;
}

/** The time of a line by its minute and second; null if it has none. */
function timeOf(line: string): number | null {
  const micros = /__REALTIME_TIMESTAMP\W+(\d+)/.exec(line)?.[1];
  if (micros !== undefined) return Number(micros) / 1_000;
  const [, minutes, seconds] = /\d\d:(\d\d):(\d\d(?:\.\d+)?)/.exec(line) ?? [];
  return seconds === undefined ? null : (Number(minutes) * 60 + Number(seconds)) * 1_000;
}

/** The same run without the first half of the time before its fault, so without the birth of its cluster. */
export function withoutHead({ name, truth, files }: Case): Case {
  const [birth, ...later] = truth.actions ?? [];
  const fault = later.find(({ what }) => what !== birth?.what)?.at ?? truth.end ?? "";
  const cut = (Date.parse(birth?.at ?? "") + Date.parse(fault)) / 2;
  const tails = Object.entries(files).map(([path, text]) => {
    const offset =
      truth.members?.find(({ host }) => host === truth.files?.[path])?.clockOffsetSeconds ?? 0;
    const separator = text.startsWith("__CURSOR=") ? "\n\n" : "\n";
    let isKept = false;
    const kept = text.split(separator).filter((line) => {
      const time = timeOf(line);
      if (time !== null) isKept = laterBy(time - offset * 1_000, cut) >= 0;
      return isKept;
    });
    return [path, kept.join(separator)];
  });
  return { name: `${name} without its head`, truth, files: Object.fromEntries(tails) };
}
