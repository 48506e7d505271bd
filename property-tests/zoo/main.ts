import { spawnSync } from "node:child_process";
import { appendFileSync, existsSync, readFileSync, writeFileSync } from "node:fs";
import { cpus } from "node:os";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import { BUGS } from "../../sim/scenario/index.js";
import { integer, runCommand } from "../command-line.js";
import { type Hunt, page, table } from "./page.js";

const PAGE = fileURLToPath(new URL("../../docs/internals/bug-zoo.md", import.meta.url));
const PROGRAM = fileURLToPath(new URL("../../dist/bin/orrery.js", import.meta.url));

const USAGE = `usage: npm run zoo -- [--seconds N] [--repeat N] [--sample N] [--only NAME,…] [--out FILE] [--write]
Switches on each deliberate bug in turn, and lets \`orrery check --for\` look for it in all scenarios that come with
the package. Prints what found it, and when. Exits with 1 if a bug was not found within the time.

  --seconds N   time for each bug (default: 60)
  --repeat N    hunts for each bug, each with other seeds; the table has their medians (default: 3)
  --sample N    hunts only N bugs, spread over the list; another sample each day
  --only NAME   hunts only these bugs
  --out FILE    saves each hunt to FILE, so that an interrupted run can be resumed
  --write       writes the totals to docs/internals/bug-zoo.md`;

/** Seeds between the first seeds of two hunts for a bug. */
const SEEDS_APART = 1_000_000;

interface Options {
  readonly seconds: number;
  readonly repeat: number;
  readonly bugs: readonly string[];
  readonly out: string | null;
  readonly write: boolean;
}

/** Parses the command line. @throws Error with the reason if it is invalid */
function options(): Options {
  const { values } = parseArgs({
    options: {
      seconds: { type: "string", default: "60" },
      repeat: { type: "string", default: "3" },
      sample: { type: "string" },
      only: { type: "string" },
      out: { type: "string" },
      write: { type: "boolean", default: false },
    },
  });
  const names = Object.keys(BUGS);
  const only = values.only?.split(",");
  const unknown = only?.find((name) => !names.includes(name));
  if (unknown !== undefined) throw new Error(`unknown bug: ${unknown}`);
  const bugs = only ?? names;
  return {
    seconds: integer("--seconds", values.seconds, 1),
    repeat: integer("--repeat", values.repeat, 1),
    bugs:
      values.sample === undefined ? bugs : sampleOf(bugs, integer("--sample", values.sample, 1)),
    out: values.out ?? null,
    write: values.write,
  };
}

/** Every n-th bug, from one that changes each day. */
function sampleOf(bugs: readonly string[], size: number): readonly string[] {
  const apart = Math.max(1, Math.floor(bugs.length / size));
  const first = Math.floor(Date.now() / 86_400_000) % apart;
  return bugs.filter((_, index) => index % apart === first).slice(0, size);
}

/** The parts of `orrery check --json` that a hunt needs. */
interface CheckOutput {
  readonly failedAfterMs: number | null;
  readonly scenarios: readonly {
    readonly scenario: string;
    readonly runs: number;
    readonly failure: {
      readonly verdict: { readonly broken: readonly string[]; readonly crash: string | null };
      readonly shrunk: { readonly faultsAfter: number };
    } | null;
  }[];
}

/** Looks for a bug as a user would who doesn't know about it. */
function hunt(bug: string, time: number, seconds: number): Hunt {
  const args = ["--for", `${seconds}s`, "--bug", bug, "--from", String(1 + time * SEEDS_APART)];
  const { stdout, stderr } = spawnSync(process.execPath, [PROGRAM, "check", ...args, "--json"], {
    encoding: "utf8",
    maxBuffer: 2 ** 30,
  });
  if (stdout === "") throw new Error(`orrery check printed nothing for ${bug}: ${stderr}`);
  const { scenarios, failedAfterMs } = JSON.parse(stdout) as CheckOutput;
  const runs = scenarios.reduce((sum, scenario) => sum + scenario.runs, 0);
  const found = scenarios.find(({ failure }) => failure !== null);
  const { failure = null } = found ?? {};
  if (found === undefined || failure === null || failedAfterMs === null) {
    return { bug, time, runs, found: null };
  }
  const { verdict, shrunk } = failure;
  return {
    bug,
    time,
    runs,
    found: {
      by: verdict.broken[0] ?? verdict.crash?.split("\n")[0] ?? "",
      in: found.scenario.replace(` --bug ${bug}`, ""),
      ms: failedAfterMs,
      faults: shrunk.faultsAfter,
    },
  };
}

function storedIn(file: string | null): Hunt[] {
  if (file === null || !existsSync(file)) return [];
  const lines = readFileSync(file, "utf8").split("\n");
  return lines.filter((line) => line !== "").map((line) => JSON.parse(line) as Hunt);
}

async function run({ seconds, repeat, bugs, out, write }: Options): Promise<number> {
  const hunts = storedIn(out);
  for (let time = 0; time < repeat; time++) {
    for (const bug of bugs) {
      if (hunts.some((other) => other.bug === bug && other.time === time)) continue;
      const result = hunt(bug, time, seconds);
      hunts.push(result);
      if (out !== null) appendFileSync(out, `${JSON.stringify(result)}\n`);
      const { found, runs } = result;
      console.log(
        found === null
          ? `${bug}: not found in ${runs} runs`
          : `${bug}: ${(found.ms / 1000).toFixed(1)} s, ${runs} runs, ${found.in}: ${found.by}`,
      );
    }
  }
  const [cpu] = cpus();
  const version = String(spawnSync(process.execPath, [PROGRAM, "--version"]).stdout).trim();
  const text = page(
    hunts,
    seconds,
    `an ${cpu?.model ?? "unknown CPU"} with ${cpus().length} cores, with Orrery ${version}`,
  );
  if (write) writeFileSync(PAGE, text);
  console.log(`\n${text}\n${table(hunts)}`);
  return hunts.every(({ found }) => found !== null) ? 0 : 1;
}

process.exitCode = await runCommand(USAGE, options, run);
