import { expect, test } from "vitest";
import { verdictOfCrash } from "../../../sim/runs/judges/judge.js";
import type { Runner } from "../../../sim/runs/runners/runner.js";
import { type FaultPlan, parseScenario, type Scenario } from "../../../sim/scenario/index.js";
import { shrinkScenario } from "./scenario.js";
import { writeScenario } from "./scenario-text.js";

/** Runs break the invariant after 2 s as long as there is a host named db, and without the bug never. */
const runner: Runner = {
  size: 2,
  run({ scenario: { hosts, bugs }, seed }) {
    const fails = bugs.length > 0 && hosts.some(({ name }) => name === "db");
    const broken = fails ? ["update-bootable-slot"] : [];
    return Promise.resolve({ ...verdictOfCrash(seed, ""), crash: null, at: 1_999_500, broken });
  },
};

const TEXT = `# A comment
orrery: 1
name: late
duration: 20s
hosts:
  - { group: web, count: 4, member: false, os: { version: 1.0.0 }, boot: 10ms } # the fleet
  - { name: db, member: false, os: { version: 1.0.0 }, boot: 10ms }
releases: [{ version: 2.0.0 }]
timeline:
  - { at: 3s, do: reboot, hosts: db }
  - { at: 4s, do: reboot, hosts: web-1 }
expect: &all
  - { hosts_on: 1.0.0, count: 1.., at: 1s }
  - { hosts_on: 2.0.0, count: 1, at: 2s }
variants:
  slower: { about: Hosts boot slowly., hosts: [{ name: db, boot: 1s }], expect: *all }
`;

function read(text: string): Scenario | null {
  const parsed = parseScenario(text, { file: "late.yaml" });
  return parsed.ok ? { ...parsed.value, bugs: ["etcd-14370"] } : null;
}

const NO_FAULTS: FaultPlan = { faults: [] };

test("a scenario keeps only what its failure needs, and ends with it", async () => {
  const scenario = read(TEXT);
  if (scenario === null) throw new Error("the scenario is not valid");
  const verdict = await runner.run({ scenario, seed: 1, plan: null, ends: "failure" });
  const limits = { source: { text: TEXT, read }, plan: NO_FAULTS, runsMax: 100 };
  const smaller = await shrinkScenario(runner, limits, verdict);
  expect(smaller?.text).toBe(`# A comment
orrery: 1
name: late
duration: 2s
hosts:
  - { name: db, member: false, os: { version: 1.0.0 }, boot: 10ms }
`);
});

test("a written scenario begins with what it shows, and keeps other comments", () => {
  const text = writeScenario(
    TEXT,
    ["{id: 1, at: 1s, for: 1s, kind: pause, host: db}"],
    "Two\nlines",
  );
  expect(text).toMatch(/^# Two\n# lines\norrery: 1\n/);
  expect(text).toContain("# the fleet");
  expect(read(text)?.faults).toMatchObject({ plan: { faults: [{ kind: "pause", host: 4 }] } });
});
