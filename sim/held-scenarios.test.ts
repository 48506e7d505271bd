import { expect, test } from "vitest";
import { judge, loadScenario } from "./index.js";
import { sampled, scenariosIn } from "./testing/sampled.js";

/** Folders whose scenarios hold with every seed. */
const FOLDERS = ["fleet/cases", "swarm", "systemd"];

const files = FOLDERS.flatMap((folder) =>
  scenariosIn(`scenarios/${folder}`).map((name) => `${folder}/${name}`),
);

test.each(sampled(files))("%s holds", (name) => {
  const loaded = loadScenario(`scenarios/${name}`);
  expect(loaded.ok ? loaded.warnings : loaded.diagnostics).toEqual([]);
  if (!loaded.ok) return;
  for (const seed of [1, 2]) {
    const verdict = judge({ scenario: loaded.value, seed });
    expect(verdict).toMatchObject({ failed: false, broken: [], crash: null });
  }
});

test("a host may panic before it gets the reply to the release of its lock (a false alarm of reboot-lock-own)", () => {
  const loaded = loadScenario("scenarios/update/reboot-lock.yaml");
  if (!loaded.ok) throw new Error("the scenario is not valid");
  expect(judge({ scenario: loaded.value, seed: 25 })).toMatchObject({ broken: [], crash: null });
});
