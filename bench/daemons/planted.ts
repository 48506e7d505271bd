import { print } from "../report.js";
import { HARMFUL } from "./harmful.js";
import { plantedSources, SOURCES } from "./plant.js";
import { CPU_SECONDS, checkOf, type Search, search } from "./search.js";

/** Other seeds than those of the score, and twice as many as a check has. */
const LONG_SEARCH = ["FROM=100001", "SEEDS=2000"];
const LONG_CPU_SECONDS = 60;

const searchWith = (variables: readonly string[], protocol: string, ...mistake: string[]): Search =>
  search(["env", ...variables, ...checkOf(protocol, ...mistake)], LONG_CPU_SECONDS);

/**
 * Counts the planted mistakes that `check()` finds without options. Every second one is set aside: tune the search only with
 * `--tuned`, which takes the others. `--sift` tells which belong in harmful.ts, and takes about 12 CPU minutes for a half.
 */
export function benchPlanted(): void {
  const isTuned = process.argv.includes("--tuned");
  const half = Object.keys(SOURCES).flatMap((protocol) =>
    [...plantedSources(protocol).keys()]
      .filter((_, i) => (i % 2 === 0) === isTuned)
      .map((name) => ({ protocol, name })),
  );
  if (process.argv.includes("--sift")) {
    for (const { protocol, name } of half) print(`${protocol} ${name}`, sift(protocol, name));
    return;
  }
  console.log(`planted: mistakes that a check finds and shrinks in ${CPU_SECONDS} CPU s`);
  const harmful = half.filter(({ protocol, name }) => HARMFUL[protocol]?.includes(name));
  let found = 0;
  for (const { protocol, name } of harmful) {
    const { kind, text } = search(checkOf(protocol, name), CPU_SECONDS);
    if (kind === "found") found++;
    print(`${protocol} ${name}`, text);
  }
  print(
    isTuned ? "found, of the tuned half" : "found, of those set aside",
    `${found}/${harmful.length}`,
  );
}

function sift(protocol: string, name: string): string {
  if (searchWith(["FAULTS=none", "SEEDS=10"], protocol, name).kind !== "passed")
    return "needs no fault";
  return searchWith(LONG_SEARCH, protocol, name).kind === "found" ? "harmful" : "no harm shown";
}
