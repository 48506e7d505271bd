import type { Scenario } from "../../sim/scenario/index.js";
import { meaningOf } from "./finding.js";

/** What the test of a failure checks. */
export interface TestedFailure {
  readonly scenario: Scenario;
  readonly seed: number;
  /** Invariants and expectations that must not be broken. */
  readonly names: readonly string[];
  /** What broke, in words. */
  readonly sentence: string;
  readonly variant: Partial<{ counterfactual: boolean | undefined; variant: string | undefined }>;
  /** Whether options have changed the scenario's safeguards. */
  readonly isSafer: boolean;
}

/** Returns a test for `node --test` that runs `failure.yaml` beside it, and fails if an invariant is broken again. */
export function testText(tested: TestedFailure): string {
  const { scenario, seed, names, sentence, variant, isSafer } = tested;
  const { bugs, safeguards } = scenario;
  const plugins = scenario.plugins ?? scenario.programs;
  const title = names.map((name) => meaningOf(name, scenario) || name).join(", and ");
  const choice =
    variant.variant !== undefined
      ? `variantOf(read.value, ${JSON.stringify(variant.variant)})`
      : variant.counterfactual === true
        ? "counterfactual(read.value)"
        : "read.value";
  const [chooser] = /^\w+(?=\()/.exec(choice) ?? [];
  const imports = [
    ...(chooser === undefined ? [] : [chooser]),
    "judge",
    "loadScenario",
    ...(plugins === undefined ? [] : ["loadPlugins"]),
  ].sort();
  const changes = [
    choice === "read.value" ? "...read.value" : `...${choice}`,
    ...(isSafer ? [`safeguards: ${JSON.stringify(safeguards)}`] : []),
    ...(bugs.length === 0 ? [] : ["bugs"]),
    ...(scenario.programs === undefined ? [] : [`programRules: ${scenario.programRules}`]),
    ...(scenario.programs === undefined || scenario.date === undefined
      ? []
      : [`date: ${scenario.date}`]),
    ...(scenario.fileSystem === undefined ? [] : [`fileSystem: "${scenario.fileSystem}"`]),
    ...(scenario.spins === undefined ? [] : [`spins: ${JSON.stringify(scenario.spins)}`]),
  ];
  const bugLines = [
    "",
    "// The deliberate bugs of the run. Without them the test passes: ORRERY_BUGS= node --test failure.test.mjs",
    `const bugs = (process.env.ORRERY_BUGS ?? ${JSON.stringify(bugs.join())}).split(",").filter(Boolean);`,
  ];
  return `${[
    `// ${sentence.replace(/\s+/g, " ")}`,
    'import assert from "node:assert/strict";',
    'import { test } from "node:test";',
    'import { fileURLToPath } from "node:url";',
    `import { ${imports.join(", ")} } from "orrery/sim";`,
    ...(bugs.length === 0 ? [] : bugLines),
    "",
    `test(${JSON.stringify(title)}, ${plugins === undefined ? "" : "async "}() => {`,
    '  const read = loadScenario(fileURLToPath(new URL("failure.yaml", import.meta.url)));',
    "  assert.ok(read.ok, JSON.stringify(read));",
    `  const scenario = { ${changes.join(", ")} };`,
    ...(plugins === undefined ? [] : ["  assert.ok((await loadPlugins(scenario)).ok);"]),
    `  const { broken, crash } = judge({ scenario, seed: ${seed} });`,
    "  assert.equal(crash, null);",
    `  const unwanted = ${JSON.stringify(names)};`,
    "  assert.deepEqual(broken.filter((name) => unwanted.includes(name)), []);",
    "});",
  ].join("\n")}\n`;
}
