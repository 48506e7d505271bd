import fc from "fast-check";
import { expect, test } from "vitest";
import { lintText, parseScenario } from "../../../sim/index.js";
import { FAULTS, SYSTEMS, scenarioText } from "./template.js";

const answers = fc
  .record({
    os: fc.constantFrom(...SYSTEMS),
    hosts: fc.integer({ min: 1, max: 20 }),
    members: fc.integer({ min: 1, max: 9 }),
    unit: fc.constantFrom("web", "my-app", null),
    update: fc.boolean(),
    fault: fc.constantFrom(...FAULTS),
  })
  .filter(({ hosts, members }) => members <= hosts);

test("whatever the answers, the scenario is valid and lint finds nothing in it", () => {
  fc.assert(
    fc.property(answers, fc.option(fc.constant("schema.json")), (drawn, schema) => {
      const text = scenarioText("cluster", drawn, { file: "cluster.yaml", schema });
      const parsed = parseScenario(text, { file: "cluster.yaml" });
      expect(parsed).toMatchObject({ ok: true, warnings: [] });
      expect(lintText("cluster.yaml", text, "scenario")).toEqual([]);
    }),
  );
});
