import { describe, expect, test } from "vitest";
import { INVARIANTS } from "../../core/checks/cluster/index.js";
import type { LogRecord, Parsed } from "../../core/kernel/index.js";
import { runToEnd } from "../runs/index.js";
import { parseScenario, retiredIn, type Scenario, scenarioFromJson } from "./index.js";
import { scenarioOf } from "./testing.js";

const IDLE = `orrery: 1
name: idle
duration: 1s
hosts: [{ name: h, os: { version: 1.0.0 }, boot: 10ms }]
`;

const parse = (more: string): Parsed<Scenario> =>
  parseScenario(`${IDLE}${more}\n`, { file: "old.yaml", invariants: Object.keys(INVARIANTS) });

describe("a scenario of an earlier release", () => {
  test.each([
    ["expect: [{ invariant: fleet-trial, is: held }]", "fleet-trial", true],
    ["bugs: [raft-half-elects]", "raft-half-elects", true],
    ["sometimes: [etcd-auto-compaction]", "etcd-auto-compaction", true],
    ["clients: [{ group: app, explore: v3 }]", "explore", true],
    ["skip_invariants: [reboot-lock-own]", "reboot-lock-own", false],
  ])("with %s parses, and warns of %s", (line, name, leavesGap) => {
    const parsed = parse(line);
    if (!parsed.ok) throw new Error(JSON.stringify(parsed.diagnostics));
    expect(parsed.warnings.filter(({ code }) => code === "E_RETIRED")).toMatchObject([
      {
        found: `${name}, which is no longer checked`,
        position: { line: 5 },
      },
    ]);
    expect(retiredIn(parsed.value)).toEqual(leavesGap ? [name] : []);
  });

  test.each(["held", "violated"])("fails if it expects that a self-check is %s", (is) => {
    const scenario = scenarioOf(`${IDLE}expect: [{ invariant: rollout-policy-kept, is: ${is} }]`);
    const records: LogRecord[] = [];
    const { verdict } = runToEnd({ scenario, seed: 1 }, { record: (each) => records.push(each) });
    expect(verdict).toBe("violated");
    expect(records.filter(({ kind }) => kind === "expectation.failed")).toMatchObject([
      { data: { found: "that it is no longer checked" } },
    ]);
  });

  test("in the header of a log may have explorers, which become usual clients", () => {
    const scenario = scenarioOf(`${IDLE}clients: [{ group: app, explore: auth }]\n`);
    const clients = scenario.clients.map(({ explored: _, ...client }) => ({
      ...client,
      does: { kind: "explores", api: "auth", pause: { low: 20_000, high: 80_000 } },
    }));
    const stored = JSON.parse(JSON.stringify({ ...scenario, clients }));
    expect(scenarioFromJson(stored, "old.orlog")).toMatchObject({ ok: true, value: scenario });
  });
});

test.each([
  "expect: [{ invariant: fleet-trail, is: held }]",
  "bugs: [raft-half-elect]",
  "sometimes: [raft-two-leader]",
  "skip_invariants: [reboot-lock-owns]",
])("the misspelt name in %s is refused", (line) => {
  expect(parse(line)).toMatchObject({ ok: false, diagnostics: [{ code: "E_SCENARIO_REFERENCE" }] });
});
