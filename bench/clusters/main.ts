/**
 * `npm run bench:clusters -- FOLDER PROGRAM[/KIND]…` stages faults on real clustered programs. Each run leaves
 * `FOLDER/PROGRAM/KIND/logs/NODE.log`, and a `truth.json` that says which node was struck, how and when.
 */
import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { hasProgram, shell } from "../../property-tests/lab/index.js";
import { PROGRAMS } from "./programs.js";
import { KINDS, type Run, stage } from "./stage.js";

/** Starts take most of the CPU time. If they coincided, healthy clusters would miss heartbeats. */
const STAGGER_MS = 4_000;

/** In these namespaces no packet leaves the machine, and no process or link outlasts the command. */
const UNSHARE = ["--net", "--pid", "--mount-proc", "--kill-child"];

function refuse(reason: string): never {
  console.error(reason);
  process.exit(2);
}

function planRuns([folder, ...wanted]: readonly string[]): Run[] {
  const usage = `usage: npm run bench:clusters -- FOLDER PROGRAM[/KIND]…
programs: ${Object.keys(PROGRAMS).join(", ")}
kinds: ${Object.keys(KINDS).join(", ")}`;
  if (folder === undefined || wanted.length === 0) refuse(usage);
  const runs = [...new Set(wanted)].flatMap((word) => {
    const [name = "", only] = word.split("/");
    const program = PROGRAMS[name];
    const kinds = Object.entries(KINDS).filter(([kind]) => only === undefined || kind === only);
    if (program === undefined || kinds.length === 0) refuse(usage);
    const { needs } = program;
    if (!hasProgram(needs) && !existsSync(needs))
      refuse(`${name} needs ${needs}; see bench/README.md`);
    return kinds.map(([kind, steps]) => ({
      name,
      program,
      kind,
      steps,
      output: resolve(folder, name, kind),
    }));
  });
  return runs.map((run, index) => ({ ...run, id: index + 1 }));
}

async function stageInTurn(run: Run): Promise<void> {
  await sleep((run.id - 1) * STAGGER_MS);
  try {
    await stage(run);
    console.log(`${run.name}/${run.kind}: done`);
  } catch (error) {
    console.error(`${run.name}/${run.kind}: ${error}`);
    process.exitCode = 1;
  }
}

const runs = planRuns(process.argv.slice(2));
if (process.getuid?.() !== 0) refuse("staging needs root, because it creates namespaces");
if (process.env.ORRERY_UNSHARED === undefined) {
  const again = [process.execPath, ...process.execArgv, ...process.argv.slice(1)];
  const env = { ...process.env, ORRERY_UNSHARED: "1" };
  // The shell is process 1, and reaps the orphans of killed nodes.
  const init = ["sh", "-c", '"$@"; exit $?', "sh"];
  const { status } = spawnSync("unshare", [...UNSHARE, ...init, ...again], {
    env,
    stdio: "inherit",
  });
  process.exit(status ?? 1);
}
// The names of network namespaces are files in /run.
shell("mount -t tmpfs tmpfs /run; ip link set lo up");
await Promise.all(runs.map(stageInTurn));
