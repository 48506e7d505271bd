import { fileURLToPath } from "node:url";
import { runLimited } from "../process.js";
import { print } from "../report.js";
import { type Cluster, withCluster } from "./cluster.js";
import { MISTAKES, type Mistake } from "./mistakes.js";

const PROGRAM = fileURLToPath(new URL("../../dist/bin/orrery.js", import.meta.url));
const SEEDS = process.env.SEEDS ?? "100";
const CPU_SECONDS = Number(process.env.CPU ?? 150);
/** The seeds of a correct store. */
const CLEAN_SEEDS = process.env.CLEAN ?? "20";
const VIEWS_MEMBERS = process.env.MEMBERS === "5" ? 5 : 3;

/** The part of the JSON of `orrery check` that the score reads. */
interface Report {
  readonly violated?: {
    readonly kind: string;
    readonly seed: number;
    readonly name: string;
  } | null;
}

interface Outcome {
  /** `undecided` is a check that has neither passed nor shown a violation, for example because its time ran out. */
  readonly verdict: "passed" | "violated" | "undecided";
  readonly text: string;
}

/**
 * Counts the mistakes that `orrery check` finds with its default faults.
 *
 * The environment may set other limits: `SEEDS` and `CPU` seconds for each mistake, and `CLEAN` seeds for each correct store.
 * `MEMBERS=5` gives views.mjs five replicas.
 *
 * @param words - `tuned`, `aside`, `correct` or names of mistakes; by default `tuned` and `correct`
 */
export async function benchConsensus(words: readonly string[]): Promise<void> {
  const wanted = words.length > 0 ? words : ["tuned", "correct"];
  const mistakes = new Set(wanted.filter((word) => word !== "correct").flatMap(mistakesOf));
  if (mistakes.size > 0) await scoreMistakes([...mistakes]);
  if (wanted.includes("correct")) await checkCorrectStores();
}

function mistakesOf(word: string): Mistake[] {
  const mistakes = MISTAKES.filter(({ name, half }) => word === name || word === half);
  if (mistakes.length > 0) return mistakes;
  console.error(
    `no mistake ${word}; give tuned, aside, correct, or a name from bench/consensus/mistakes.ts`,
  );
  return process.exit(2);
}

async function scoreMistakes(mistakes: readonly Mistake[]): Promise<void> {
  console.log(`consensus: mistakes that a check finds in ${SEEDS} seeds and ${CPU_SECONDS} CPU s`);
  let found = 0;
  for (const { store, name } of mistakes) {
    const { verdict, text } = await check(store, name, SEEDS, CPU_SECONDS);
    if (verdict === "violated") found++;
    print(`${store} ${name}`, `${verdict === "violated" ? "found" : "missed"}: ${text}`);
  }
  print("found", `${found}/${mistakes.length}`);
}

/** A search that blames a correct store would find every mistake, so its score would mean nothing. */
async function checkCorrectStores(): Promise<void> {
  console.log(`consensus: the correct stores in ${CLEAN_SEEDS} seeds`);
  for (const store of ["raft", "views"] as const) {
    for (const bug of ["none", "read-none"]) {
      const { verdict, text } = await check(store, bug, CLEAN_SEEDS, "unlimited");
      if (verdict !== "passed") process.exitCode = 1;
      print(bug === "none" ? store : `${store} with linearizable reads`, text);
    }
  }
}

async function check(
  store: Cluster["store"],
  bug: string,
  seeds: string,
  cpuSeconds: number | "unlimited",
): Promise<Outcome> {
  const members = store === "views" ? VIEWS_MEMBERS : 3;
  const search = ["--seeds", seeds, "--workers", "1", "--no-shrink", "--json"];
  const { status, seconds, stdout, stderr } = await withCluster(
    { store, bug, members },
    (cwd, flags) =>
      runLimited(cpuSeconds, [process.execPath, PROGRAM, "check", ...flags, ...search], cwd),
  );
  const cost = `${seconds.toFixed(0)} CPU s`;
  if (status === 0) return { verdict: "passed", text: `passed, ${cost}` };
  if (status === null) return { verdict: "undecided", text: `killed after ${cost}` };
  if (stdout === "") throw new Error(`orrery check printed no report: ${stderr}`);
  const { violated }: Report = JSON.parse(stdout);
  if (violated?.kind === "always" || violated?.kind === "eventually")
    return {
      verdict: "violated",
      text: `seed ${violated.seed} violates ${violated.name}, ${cost}`,
    };
  return {
    verdict: "undecided",
    text: `exit code ${status} (${violated?.name ?? "no violation"}), ${cost}`,
  };
}
