import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { withCluster } from "./cluster.js";
import { MISTAKES, type Mistake } from "./mistakes.js";
import { RAFT_SCRIPTS } from "./raft-scripts.js";
import { OffScript, Script } from "./script.js";
import { VIEWS_SCRIPTS } from "./views-scripts.js";

const SCRIPTS = { raft: RAFT_SCRIPTS, views: VIEWS_SCRIPTS };
/** A script does harm in most seeds. It does none if the client, which writes at random times, leaves out a moment that matters. */
const SEEDS = [1, 2, 3, 4];

test.each(["raft", "views"] as const)(
  "the table and the scripts have all mistakes of %s.mjs",
  (store) => {
    const source = readFileSync(new URL(`${store}.mjs`, import.meta.url), "utf8");
    const switches = [...source.matchAll(/BUG\.has\("(.+?)"\)/g)].map(([, name]) => name).sort();
    const names = MISTAKES.filter((mistake) => mistake.store === store).map(({ name }) => name);
    expect(names.sort()).toEqual(switches);
    expect(Object.keys(SCRIPTS[store]).sort()).toEqual(switches);
  },
);

test("of each pair after the first six mistakes, the one with the lower hash is tuned", () => {
  const hashOf = ({ name }: Mistake): string => createHash("sha256").update(name).digest("hex");
  for (let first = 6; first < MISTAKES.length; first += 2) {
    const pair = MISTAKES.slice(first, first + 2).sort((a, b) => (hashOf(a) < hashOf(b) ? -1 : 1));
    expect(pair.map(({ half }) => half)).toEqual(["tuned", "aside"]);
  }
});

/** Follows the mistake's script in one seed after another, until it does harm. Returns what happened in each. */
async function harmsOf({ store, name }: Mistake, folder: string): Promise<string[]> {
  const outcomes: string[] = [];
  for (const seed of SEEDS) {
    const script = new Script(folder, name, seed);
    try {
      await SCRIPTS[store][name]?.(script);
    } catch (error) {
      if (!(error instanceof OffScript)) throw error;
      outcomes.push(error.message);
      continue;
    }
    const correct = await script.judge("none");
    expect(correct, `the correct store in seed ${seed}`).toMatchObject({
      failed: false,
      audit: { outcome: "kept" },
    });
    const { failed, first } = await script.judge(name);
    outcomes.push(first?.name ?? "no harm");
    if (failed) break;
  }
  return outcomes;
}

// The titles name no mistake, so that a run of the tests does not reveal the half that is set aside.
test.each(MISTAKES)(
  "mistake %$ does harm under a plan that the correct store passes",
  async (mistake) => {
    const { store, name } = mistake;
    const outcomes = await withCluster({ store, bug: name, members: 3 }, (folder) =>
      harmsOf(mistake, folder),
    );
    expect(outcomes, name).toContain(
      name.startsWith("read-") ? "linearizable" : "no confirmed write is lost",
    );
  },
);
