import { expect, test } from "vitest";
import { judge } from "./runs/index.js";
import { loadScenario } from "./scenario/index.js";
import { sampled, scenariosIn } from "./testing/sampled.js";

const FOLDER = "scenarios/etcd";
const names = sampled(scenariosIn(FOLDER));

function brokenIn(name: string, seed: number, bugs: readonly "raft-half-elects"[] = []) {
  const loaded = loadScenario(`${FOLDER}/${name}`);
  if (!loaded.ok) throw new Error(loaded.diagnostics[0]?.found);
  return judge({ scenario: { ...loaded.value, bugs }, seed, invariants: "every-step" }).broken;
}

test.each(names)("%s holds, with raft's invariants checked after every step", (name) => {
  expect(brokenIn(name, 1)).toEqual([]);
});

test("half of the voters elect no leader of four members", () => {
  expect(brokenIn("members.yaml", 1, ["raft-half-elects"])).toContain("raft-elected-by-quorum");
});
