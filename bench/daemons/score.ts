import { print } from "../report.js";
import { MISTAKES } from "./mistakes.js";
import { CPU_SECONDS, checkOf, search } from "./search.js";

/** Counts the mistakes that `check()` finds without options. `CPU` in the environment sets another limit, and `--reports` prints the failures. */
export function benchDaemons(): void {
  console.log(`daemons: mistakes that a check finds and shrinks in ${CPU_SECONDS} CPU s`);
  let found = 0;
  for (const { protocol, name } of MISTAKES) {
    const { kind, text } = search(checkOf(protocol, name), CPU_SECONDS);
    if (kind === "found") found++;
    print(`${protocol} ${name}`, text);
  }
  print("found", `${found}/${MISTAKES.length}`);
  // A search that blames a correct protocol would find every mistake.
  for (const protocol of new Set(MISTAKES.map((mistake) => mistake.protocol))) {
    const { kind, text } = search(checkOf(protocol), "unlimited");
    if (kind !== "passed") process.exitCode = 1;
    print(`${protocol} without a mistake`, text);
  }
}
