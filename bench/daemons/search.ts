import { fileURLToPath } from "node:url";
import { runLimited } from "../process.js";
import type { Outcome } from "./check.js";

const CHECK = fileURLToPath(new URL("check.ts", import.meta.url));

/** The limit for one mistake. It includes the start of the process, and Orrery's shrinking. */
export const CPU_SECONDS = Number(process.env.CPU ?? 10);

export interface Search {
  readonly kind: Outcome["kind"] | "out of time";
  readonly text: string;
}

/** Runs a program that looks for a violation, and prints an `Outcome`. */
export function search(words: readonly string[], cpuSeconds: number | "unlimited"): Search {
  const { status, seconds, stdout, stderr } = runLimited(cpuSeconds, words);
  const cost = `${seconds.toFixed(1)} CPU s`;
  if (status === null) return { kind: "out of time", text: `nothing in ${cost}` };
  if (status !== 0) throw new Error(`${words.join(" ")} failed: ${stderr}`);
  if (process.argv.includes("--reports") && stderr !== "") console.log(stderr);
  const outcome: Outcome = JSON.parse(stdout);
  if (outcome.kind === "passed") return { kind: "passed", text: `passed in ${cost}` };
  return { kind: "found", text: `found in ${cost}: ${outcome.how}` };
}

/** The command that checks a protocol of check.ts, with a mistake or without. */
export const checkOf = (protocol: string, ...mistake: readonly string[]): string[] => [
  process.execPath,
  "--import",
  "tsx",
  CHECK,
  protocol,
  ...mistake,
];
