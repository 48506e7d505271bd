import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import { runCommand } from "../command-line.js";
import { unpackRecordings } from "./recordings.js";
import { type Outcome, runSuite, type Suite } from "./suite.js";
import { SUITES } from "./suites.js";
import { verdictOf } from "./verdict.js";

const USAGE = "usage: npm run conformance -- [SUITE...] [--data DIR] [--full] [--json] [--list]";

/** The data folder beside the checkout, which may also have other people's files. */
const BESIDE = fileURLToPath(new URL("../../../shared/data", import.meta.url));

/** A data folder with the recordings of the checkout, until the process ends. */
async function ownRecordings(): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), "orrery-recordings-"));
  process.on("exit", () => rmSync(folder, { recursive: true, force: true }));
  await unpackRecordings(folder);
  return folder;
}

function listing(): string {
  const width = Math.max(...SUITES.map((suite) => suite.name.length));
  return SUITES.map((suite) => `  ${suite.name.padEnd(width)}  ${suite.about}`).join("\n");
}

/** The suites with these names, or all. Null if a name is unknown. */
function select(names: readonly string[]): Suite[] | null {
  if (names.length === 0) return [...SUITES];
  const chosen: Suite[] = [];
  for (const name of names) {
    const suite = SUITES.find((candidate) => candidate.name === name);
    if (suite === undefined) return null;
    chosen.push(suite);
  }
  return chosen;
}

function describe(outcome: Outcome): string {
  const isSkipped = outcome.total === 0 && outcome.skipped.length > 0;
  const lines = isSkipped ? [] : [`${outcome.suite} ${outcome.passed}/${outcome.total}`];
  for (const part of outcome.skipped) lines.push(`${outcome.suite} skipped: no ${part}`);
  for (const note of outcome.notes) lines.push(`  ${note}`);
  const { first } = outcome;
  if (first !== null) {
    lines.push(`first difference: ${first.name}`);
    if (first.input !== "") lines.push("--- input", first.input);
    lines.push("--- expected", first.expected, "--- actual", first.actual, "---");
  }
  return lines.join("\n");
}

async function run({ values, positionals }: ReturnType<typeof parse>): Promise<number> {
  if (values.list) {
    console.log(listing());
    return 0;
  }
  const chosen = select(positionals);
  if (chosen === null) {
    const unknown = positionals.filter((name) => !SUITES.some((suite) => suite.name === name));
    console.error(`unknown suite: ${unknown.join(", ")}; choose from:\n${listing()}`);
    return 2;
  }
  const outside = values.data ?? process.env.ORRERY_WITNESS_DIR ?? [BESIDE].find(existsSync);
  const dataDir = outside === undefined ? await ownRecordings() : resolve(outside);
  if (!existsSync(dataDir)) {
    console.error(`${dataDir} does not exist. Name no folder to use the checkout's recordings.`);
    return 2;
  }
  const demands = {
    areNamed: positionals.length > 0,
    needsAllData: outside !== undefined && process.env.ORRERY_WITNESS_REQUIRED === "1",
  };
  const outcomes: Outcome[] = [];
  for (const suite of chosen) {
    const outcome = await runSuite(suite, dataDir, values.full);
    outcomes.push(outcome);
    if (!values.json) console.log(describe(outcome));
  }
  if (values.json) console.log(JSON.stringify(outcomes));
  const { line, code } = verdictOf(outcomes, demands);
  (values.json ? console.error : console.log)(line);
  return code;
}

function parse() {
  return parseArgs({
    allowPositionals: true,
    options: {
      data: { type: "string" },
      full: { type: "boolean", default: false },
      json: { type: "boolean", default: false },
      list: { type: "boolean", default: false },
    },
  });
}

process.exitCode = await runCommand(USAGE, parse, run);
