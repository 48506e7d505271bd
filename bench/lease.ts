import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { withCrate } from "./cargo.js";
import { measure } from "./process.js";
import { print } from "./report.js";

const HERE = fileURLToPath(new URL(".", import.meta.url));

/** Enough that V8's compiler, whose threads count too, is a small part. */
const SEEDS = 5_000;
const PEERS = [
  { name: "madsim", seeds: SEEDS },
  { name: "turmoil", seeds: 20 },
] as const;

const milliseconds = (ms: number): string => `${ms.toFixed(2)} ms`;

/** The CPU time of one seed of a daemon. With `--peers`, also that of the same protocol in madsim and turmoil, which cargo builds. */
export function benchLease(): void {
  console.log("lease: CPU time for a seed of three copies of a daemon, 70 s each");
  const [calm, faulty] = [oursMs("none"), oursMs("faults")];
  print("Orrery", milliseconds(calm));
  print("Orrery, with partitions, loss and power losses", milliseconds(faulty));
  if (!process.argv.includes("--peers")) return;
  withCrate("lease", { RUSTFLAGS: "--cfg madsim" }, (programs) => {
    for (const { name, seeds } of PEERS) {
      const measured = measure(programs, join(programs, name), String(seeds));
      if (measured === null) throw new Error(`cargo has not built ${name}`);
      const ms = (1_000 * measured.seconds) / seeds;
      print(`${name}, ${Math.round(Number(measured.out) / seeds)} messages`, milliseconds(ms));
      print(
        `Orrery / ${name}, without and with Orrery's faults`,
        [calm, faulty].map((each) => (each / ms).toPrecision(2)).join(", "),
      );
    }
  });
}

function oursMs(faults: "none" | "faults"): number {
  const words = ["--import", "tsx", join(HERE, "lease-run.ts"), String(SEEDS), faults];
  const { status, stdout, stderr } = spawnSync(process.execPath, words, { encoding: "utf8" });
  if (status !== 0) throw new Error(stderr);
  return (1_000 * Number(stdout)) / SEEDS;
}
