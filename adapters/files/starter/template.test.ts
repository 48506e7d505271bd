import { readFileSync } from "node:fs";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { parseScenario } from "../../../sim/index.js";
import { lintText } from "../../../sim/lint/index.js";
import { type Answers, FAULTS, SYSTEMS } from "./system.js";
import { scenarioText } from "./template.js";

const answers = fc
  .record({
    os: fc.constantFrom(...SYSTEMS),
    hosts: fc.integer({ min: 1, max: 20 }),
    members: fc.integer({ min: 1, max: 9 }),
    unit: fc.constantFrom("web", "my-app", "web-", "etcd", "true", "null", null),
    update: fc.boolean(),
    fault: fc.constantFrom(...FAULTS),
  })
  .filter(({ hosts, members }) => members <= hosts);

test("whatever the answers, the scenario is valid and lint finds nothing in it", async () => {
  await fc.assert(
    fc.property(answers, fc.option(fc.constant("schema.json")), (drawn, schema) => {
      const text = scenarioText("cluster", drawn, { file: "cluster.yaml", schema });
      const parsed = parseScenario(text, { file: "cluster.yaml" });
      expect(parsed).toMatchObject({ ok: true, warnings: [] });
      expect(lintText("cluster.yaml", text, "scenario")).toEqual([]);
    }),
  );
});

const SAMPLE: Answers = {
  os: "flatcar",
  hosts: 3,
  members: 3,
  unit: "web",
  update: true,
  fault: "crash",
};
const sampleText = (changes: Partial<Answers> = {}): string =>
  scenarioText(
    "sample-cluster",
    { ...SAMPLE, ...changes },
    { file: "sample-cluster", schema: "schema.json" },
  );

test("the shipped sample cluster is the one that init writes", () => {
  expect(readFileSync("scenarios/sample-cluster.yaml", "utf8")).toBe(sampleText());
});
