import { expect, test } from "vitest";
import { judge } from "./runs/index.js";
import { loadScenario } from "./scenario/index.js";
import { sampled, scenariosIn } from "./testing/sampled.js";

const FOLDER = "scenarios/etcd";
const names = sampled(scenariosIn(FOLDER));

function brokenIn(name: string, seed: number) {
  const loaded = loadScenario(`${FOLDER}/${name}`);
  if (!loaded.ok) throw new Error(loaded.diagnostics[0]?.found);
  return judge({ scenario: loaded.value, seed }).broken;
}

test.each(names)("%s holds", (name) => {
  expect(brokenIn(name, 1)).toEqual([]);
});
