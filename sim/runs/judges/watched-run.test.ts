import { expect, test } from "vitest";
import { drawFaultPlan } from "../../faults/index.js";
import { parseScenario } from "../../index.js";
import { property } from "../properties/property.js";
import { runWatched } from "./watched-run.js";

test("properties see the state that a warm-up left", () => {
  const text = `{ orrery: 1, name: warm, duration: 2s, start: { down: n-2 },
    hosts: [{ group: n, count: 2, os: { version: 1.0.0 } }] }`;
  const parsed = parseScenario(text, { file: "warm.yaml" });
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.diagnostics));
  const origin = { scenario: parsed.value, seed: 1, plan: drawFaultPlan(parsed.value, 1) };
  const seen: boolean[][] = [];
  const watches = property("always", "looks", ({ hosts }) => {
    seen.push(hosts.map(({ up }) => up));
    return true;
  });
  expect(runWatched(origin, [watches]).broken).toBeNull();
  expect(seen[0]).toEqual([true, false]);
});
