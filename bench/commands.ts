import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type Measured, measure, measureFinding, measureOrrery } from "./process.js";
import { print } from "./report.js";

/** Commands of the README. */
const COMMANDS: readonly string[] = [
  "run --help",
  "explain sample:outage",
  "plan drain sample:cluster",
  "plan rollout sample:hosts --to 2.0.0 --policy sample:policy",
  "status --hosts sample:hosts",
  "rollout --hosts sample:hosts --to 2.0.0 --policy sample:policy",
  "check --program sample:program --properties sample:properties",
];

const HOST_COUNTS: readonly number[] = [100, 1_000];

/** One start is too short for the shell's clock. */
const STARTS = 20;

/** Measures whole commands with their default settings, beside an empty start of Node. */
export function benchCommands(): void {
  console.log("orrery");
  const folder = mkdtempSync(join(tmpdir(), "orrery-commands-"));
  try {
    const loop = `for i in $(seq ${STARTS}); do "$0" -e 0; done`;
    const floor =
      (measure(folder, "sh", "-c", loop, process.execPath) as Measured).seconds / STARTS;
    const report = (name: string, { seconds, megabytes }: Measured): void =>
      print(
        name,
        `${seconds.toFixed(1)} s, ${Math.round(seconds / floor)} starts, ${megabytes} MB`,
      );
    // The first call fills the code cache.
    measureOrrery(folder, "run", "--help");
    for (const command of COMMANDS)
      report(
        command.replace(/ --(?:to|properties) .*/, " …"),
        measureFinding(folder, ...command.split(" ")),
      );
    for (const hosts of HOST_COUNTS) {
      const file = join(folder, `${hosts}-hosts.yaml`);
      measureOrrery(folder, "init", file, "--host-count", `${hosts}`, "--yes");
      const run = measureOrrery(folder, "run", file, "--quiet", "--out", `${file}.orlog`);
      report(`run --out, of the cluster of init with ${hosts} hosts`, run);
    }
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
