import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import type { Example, RolloutForecast } from "../../../core/operate/plan/index.js";
import { plan } from "./testing/cluster.js";

const HOSTS = readFileSync(new URL("../../../samples/hosts.csv", import.meta.url));

async function examples(flags: string): Promise<Example[]> {
  const { text } = await plan(`rollout --to 2.0.0 -w 1 --json ${flags}`, { "hosts.csv": HOSTS });
  const { rollouts } = JSON.parse(text) as { rollouts: [RolloutForecast] };
  const [{ example, moreExamples }] = rollouts;
  return [example, ...moreExamples];
}

test("the example of a plan that may lose the quorum is a run in which two members are down at once", async () => {
  const [example] = await examples("-n 50");
  const [harm] = example?.harms ?? [];
  if (example === undefined || harm?.kind !== "quorum") throw new Error("the quorum holds");
  const down = example.names.filter(
    (_, host) => Number(example.down[host]) <= harm.at && harm.at < Number(example.up[host]),
  );
  expect(harm.names).toHaveLength(2);
  expect(down).toEqual(expect.arrayContaining([...harm.names]));
});

test("each kind of harm and each broken limit has a run, and no run only repeats them", async () => {
  const all = await examples("--require down=1 --require done=45m");
  const shown = new Set<string>();
  for (const { harms } of all) {
    const before = shown.size;
    for (const harm of harms) shown.add(harm.kind === "limit" ? harm.limit.kind : harm.kind);
    expect(shown.size).toBeGreaterThan(before);
  }
  expect([...shown].sort()).toEqual(["done", "down", "groups", "quorum"]);
});
