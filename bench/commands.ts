import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { writeJournal } from "./import.js";
import { clusterText } from "./plan-drain.js";
import { type Measured, measure, measureFinding, measureOrrery } from "./process.js";
import { print } from "./report.js";

/** What each command is given at two sizes. `N` stands for the size. */
const ROWS: readonly (readonly [command: string, unit: string, small: number])[] = [
  ["run hosts-N.yaml --quiet --out hosts-N.orlog --overwrite", "hosts", 5],
  ["check hosts-N.yaml --seeds 2", "hosts", 5],
  ["cluster()", "hosts", 5],
  ["log hosts-N.orlog", "hosts", 5],
  ["verify hosts-N.orlog", "hosts", 5],
  ["report hosts-N.orlog --html page.html --overwrite", "hosts", 5],
  ["explain journal-N.log", "MB", 2],
  ["plan capacity nodes-N.json --lose host", "nodes", 30],
  ["plan drain nodes-N.json", "nodes", 30],
  ["plan rollout nodes-N.json --to 5000.0.0 --policy rolling.yaml", "nodes", 30],
];

/** Commands of the README whose input has only one size. */
const SAMPLES: readonly string[] = [
  "run --help",
  "run first-light --quiet",
  "check first-light --seeds 2",
  "explain sample:outage",
  "rollout --hosts sample:hosts --to 2.0.0 --simulate",
  "check --program sample:program --properties sample:properties",
];

/** The README's test, with five seeds. */
const TEST = `import { cluster } from "${new URL("../dist/check/cluster/index.js", import.meta.url)}";
await cluster({ hosts: Number(process.argv[2]) })
  .unit("web@.service", "[Service]\\nExecStart=/bin/web")
  .at("5s", "start web@{1..2}.service")
  .at("20s", "publish 1010.0.0")
  .always("a copy runs", (now) => now.running("web@*").length > 0, { within: "30s" })
  .check({ seeds: 5 });
console.error("peak", process.resourceUsage().maxRSS);`;

/** One start is too short for the shell's clock. */
const STARTS = 20;

/** Measures whole commands with their default settings, on a small input and on ten times that. */
export function benchCommands(): void {
  console.log("orrery");
  const folder = mkdtempSync(join(tmpdir(), "orrery-commands-"));
  const before = process.cwd();
  process.chdir(folder);
  try {
    writeInputs(folder);
    const loop = `for i in $(seq ${STARTS}); do "$0" -e 0; done`;
    const { seconds } = measure(folder, "sh", "-c", loop, process.execPath) as Measured;
    print("node -e 0", `${(seconds / STARTS).toFixed(2)} s`);
    for (const command of SAMPLES) print(command, timeOf(folder, command, 0));
    for (const [command, unit, small] of ROWS) {
      const [a, b] = [small, 10 * small].map(
        (size) => `${size} ${unit}: ${timeOf(folder, command, size)}`,
      );
      print(command.replace(/ \S+-N\.\w+| --(?:out|overwrite|quiet)/g, ""), `${a}; ${b}`);
    }
  } finally {
    process.chdir(before);
    rmSync(folder, { recursive: true, force: true });
  }
}

function writeInputs(folder: string): void {
  for (const hosts of [5, 50])
    measureOrrery(folder, "init", `hosts-${hosts}.yaml`, "--host-count", `${hosts}`, "--yes");
  for (const nodes of [30, 300]) writeFileSync(`nodes-${nodes}.json`, clusterText(nodes));
  for (const megabytes of [2, 20]) writeJournal(`journal-${megabytes}.log`, megabytes * 1e6);
  writeFileSync("rolling.yaml", "reboot: { strategy: rolling, max_reboots: 3 }");
  writeFileSync("test.mjs", TEST);
}

/** The faster of two runs. The first one also fills the cache of code. */
function timeOf(folder: string, command: string, size: number): string {
  const once = (): Measured =>
    command === "cluster()"
      ? (measure(folder, process.execPath, "test.mjs", `${size}`) as Measured)
      : measureFinding(folder, ...command.replaceAll("-N.", `-${size}.`).split(" "));
  const [first, second] = [once(), once()];
  const { seconds, megabytes } = first.seconds < second.seconds ? first : second;
  return `${seconds.toFixed(seconds < 1 ? 2 : 1)} s, ${megabytes} MB`;
}
