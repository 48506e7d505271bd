import { spawnSync } from "node:child_process";
import { randomInt } from "node:crypto";
import { parseArgs } from "node:util";
import { integer, runCommand } from "../command-line.js";
import { CAMPAIGNS } from "./campaigns.js";
import { readRecord, writeRecord } from "./records.js";
import { type Machine, type Soak, soak } from "./soak.js";

const USAGE = `usage: npm run soak -- [--minutes N] [--only NAME,…] [--seed S]
Runs each campaign once with fresh seeds, and prints the command that repeats it.
It begins with the campaign that has not run for the longest time.

  --minutes N   repeat them with other seeds, and start none after this time
  --only NAME   run only these: ${Object.keys(CAMPAIGNS).join(", ")}
  --seed S      first seed (default: a random one)`;

/** Parses the command line. @throws Error with the reason if it is invalid */
function options(): Soak {
  const { minutes, only, seed } = parseArgs({
    options: { minutes: { type: "string" }, only: { type: "string" }, seed: { type: "string" } },
  }).values;
  const names = only?.split(",") ?? Object.keys(CAMPAIGNS);
  const unknown = names.find((name) => !Object.hasOwn(CAMPAIGNS, name));
  if (unknown !== undefined) throw new Error(`unknown campaign: ${unknown}`);
  return {
    campaigns: Object.entries(CAMPAIGNS).filter(([name]) => names.includes(name)),
    seed: seed === undefined ? randomInt(2 ** 30) : integer("--seed", seed, 0),
    budgetMs: minutes === undefined ? null : integer("--minutes", minutes, 1) * 60_000,
  };
}

const machine: Machine = {
  run(command, seed) {
    const env = { ...process.env, SEED: String(seed) };
    return spawnSync("sh", ["-c", command], { env, stdio: "inherit" }).status === 0;
  },
  nowMs: Date.now,
  print: console.log,
  readRecord,
  writeRecord,
};

process.exitCode = await runCommand(USAGE, options, async (chosen) =>
  soak(chosen, machine) ? 0 : 1,
);
