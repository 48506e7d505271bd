import { join } from "node:path";
import { withCrate } from "../cargo.js";
import { print } from "../report.js";
import { CPU_SECONDS, checkOf, search } from "./search.js";

/** The mistakes of raft.mjs, which the model in `peers/stateright` has too. Orrery's search was tuned on them, so they give no score of it. */
const MISTAKES = [
  { name: "vote-of-old-term", servers: 3 },
  { name: "vote-cleared-by-append", servers: 3 },
  { name: "follower-commits-its-tail", servers: 3 },
  { name: "match-from-rejection", servers: 3 },
  { name: "match-kept-across-terms", servers: 5 },
] as const;

const STRATEGIES = ["simulation", "simulation-with-duplicates", "breadth-first"] as const;

/** Counts the mistakes of Raft that Orrery finds. With `--peers`, also those that Stateright finds in a model, which cargo builds. */
export function benchRaftMistakes(): void {
  score("Orrery, which was tuned on them", (servers, ...mistake) =>
    checkOf(`raft-${servers}`, ...mistake),
  );
  if (!process.argv.includes("--peers")) return;
  withCrate("stateright", {}, (programs) => {
    const model = join(programs, "raft-model");
    for (const strategy of STRATEGIES) {
      score(`Stateright, ${strategy}`, (servers, ...mistake) => [
        model,
        strategy,
        String(servers),
        ...mistake,
      ]);
    }
  });
}

function score(tool: string, commandOf: (servers: number, ...mistake: string[]) => string[]): void {
  console.log(`mistakes of Raft, with ${CPU_SECONDS} CPU s each: ${tool}`);
  let found = 0;
  for (const { name, servers } of MISTAKES) {
    const { kind, text } = search(commandOf(servers, name), CPU_SECONDS);
    if (kind === "found") found++;
    print(name, text);
  }
  print("found", `${found}/${MISTAKES.length}`);
  const { kind, text } = search(commandOf(3), CPU_SECONDS);
  if (kind === "found") process.exitCode = 1;
  print("without a mistake", text);
}
