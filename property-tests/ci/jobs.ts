import { readFileSync } from "node:fs";
import { AREAS, areaOf, words } from "./areas.js";

/** What CI runs and remembers as a whole: a test file, a suite of conformance, or a step. */
export interface Job {
  /** The path of the file, `conformance/SUITE`, or the name of the step. */
  readonly name: string;
  readonly step: string;
  readonly area: string | undefined;
}

export const isTest = (path: string): boolean =>
  /^(?:core|sim|adapters|viz|check|property-tests|bench|bin)\/.*\.test\.tsx?$/.test(path);

/** Campaigns of the soak. They wait for a variable that only the soak sets, or compare the frozen model of fleet with the real one. */
const OF_SOAK =
  /\/(?:fleet-.*|drive|drive-hosts|partial-partition|rollout-commands|vm|moving-in|serve-omaha)\.live\./;

function stepOfLiveTest(path: string, index: number): string {
  const text = readFileSync(path, "utf8");
  if (text.includes('whyNot("loop-disks")')) return "power-loss";
  if (text.includes('whyNot("lab")')) return "live-lab";
  if (/(?:whyNot|run)\("go"/.test(text)) return "live-go";
  // In turns, so that the files of one area use both shards.
  return `live-${(index % 2) + 1}`;
}

/** @param files - all files of the tree, in a fixed order */
export function jobsOf(files: readonly string[]): Job[] {
  const tests = files.filter((path) => isTest(path) && !OF_SOAK.test(path));
  const live = tests.filter((path) => path.includes(".live."));
  const ofFiles = tests.map((name) => ({
    name,
    step: live.includes(name) ? stepOfLiveTest(name, live.indexOf(name)) : "tests",
    area: areaOf(name),
  }));
  const listed = Object.entries(AREAS).flatMap(([area, { steps, suites }]) => [
    ...words(steps).map((step) => ({ name: step, step, area })),
    ...words(suites).map((suite) => ({ name: `conformance/${suite}`, step: "conformance", area })),
  ]);
  return [...ofFiles, ...listed];
}
