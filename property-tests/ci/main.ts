/**
 * Chooses and records the jobs of `.ci/run`, which calls it as `main.ts FOLDER VERB WORD…`. That folder lasts for one run.
 * A verb that chooses prints a line `STEP JOB` for each job.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type KnownJob, oldestWithin, stateOf, withEvenShards } from "./order.js";
import { readRecord, writeRecord } from "./records.js";
import { readJobs, stampOfTree } from "./tree.js";

interface Run {
  readonly stamp: string;
  readonly jobs: readonly KnownJob[];
  readonly chosen: string[];
  /** How many of the results have been recorded. */
  recorded: number;
}

const LONGEST_SHOWN = 20;
const [folder = "", verb = "", ...words] = process.argv.slice(2);
const file = join(folder, "run.json");

const run: Run = verb === "begin" ? begin() : JSON.parse(readFileSync(file, "utf8"));
const lines = [...readFileSync(join(folder, "results"), "utf8").matchAll(/(.+) (\w+) (.+)\n/g)];
const withoutData = lines.flatMap(([, name, outcome]) => (outcome === "skipped" ? name : []));
const results = lines.flatMap(([, name = "", outcome, seconds]) =>
  outcome === "skipped" ? [] : { name, hasFailed: outcome !== "passed", seconds: Number(seconds) },
);

function begin(): Run {
  const stamp = stampOfTree();
  const jobs = readJobs(words.join()).map((job) => ({ ...job, record: readRecord(job.name) }));
  return { stamp, jobs, chosen: [], recorded: 0 };
}

function choose(jobs: readonly KnownJob[]): void {
  for (const { step, name } of jobs) console.log(step, name);
  run.chosen.push(...jobs.map(({ name }) => name));
}

function whyPassesDoNotCount(): string | null {
  const { ORRERY_TESTS: level = "sample", ORRERY_RUNS: runs } = process.env;
  if (level === "sample" || runs !== undefined) return "this run has only a sample of the cases";
  return stampOfTree() === run.stamp ? null : "the tree has changed during this run";
}

function record(): void {
  const passesCount = whyPassesDoNotCount() === null;
  for (const { name, hasFailed, seconds } of results.slice(run.recorded)) {
    const job = run.jobs.find((each) => each.name === name);
    if (job === undefined || !(hasFailed || passesCount)) continue;
    const passedOn = hasFailed ? job.record?.passedOn : job.version;
    writeRecord(name, { hasFailed, endedAtMs: Date.now(), seconds, passedOn });
  }
  run.recorded = results.length;
}

/** Fails if a job has failed, or if one is left that had to run. @param mode - as in `rounds.sh` */
function conclude(mode: string | undefined): void {
  const latest = new Map(results.map((result) => [result.name, result]));
  const wanted = run.jobs.filter((job) =>
    mode === "named" ? run.chosen.includes(job.name) : stateOf(job) !== "done",
  );
  const left = wanted.filter(({ name }) => !latest.has(name));
  const owed = left
    .filter(({ name }) => mode !== "unrecorded" && !withoutData.includes(name))
    .filter((job) => mode === "named" || mode === "all" || stateOf(job) === "due");
  const failed = [...latest.values()].filter(({ hasFailed }) => hasFailed);

  for (const { name } of left.filter((job) => !owed.includes(job)))
    console.log(`left for ${withoutData.includes(name) ? "lack of data" : "later"}: ${name}`);
  if (mode !== "named") {
    console.log("The longest jobs:");
    const longest = [...latest.values()].sort((a, b) => b.seconds - a.seconds);
    for (const { name, seconds } of longest.slice(0, LONGEST_SHOWN))
      console.log(`${seconds.toFixed().padStart(6)} s  ${name}`);
    console.log(`${run.jobs.length - wanted.length} jobs had passed on this tree before.`);
  }
  for (const { name } of owed) console.log(`NOT RUN, although it is due: ${name}`);
  for (const { name } of failed) {
    const commit = run.jobs.find((job) => job.name === name)?.record?.passedOn?.commit;
    console.log(`FAILED: ${name}${commit ? `, which last passed at ${commit.slice(0, 8)}` : ""}`);
  }
  const reason = wanted.length > 0 ? whyPassesDoNotCount() : null;
  if (reason !== null) console.log(`Passes were not recorded, because ${reason}.`);
  console.log(
    `${latest.size - failed.length} passed, ${failed.length} failed, ${left.length} skipped`,
  );
  if (failed.length + owed.length > 0) process.exitCode = 1;
}

const open = run.jobs.filter(({ name }) => !run.chosen.includes(name));
if (verb === "count-records") console.log(`${run.jobs.filter(({ record }) => record).length}`);
if (verb === "named") choose(open.filter(({ step }) => words.includes(step)));
if (verb === "due") choose(withEvenShards(open.filter((job) => stateOf(job) === "due")));
if (verb === "oldest") choose(withEvenShards(oldestWithin(open, Number(words[0]))));
if (verb === "record" || verb === "conclude") record();
if (verb === "conclude") conclude(words[0]);
writeFileSync(file, JSON.stringify(run));
