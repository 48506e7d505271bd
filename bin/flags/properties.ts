import { resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { Option } from "commander";
import {
  againOf,
  checkProperties,
  gapsOf,
  ownBudget,
  PROPERTY_KINDS,
  type Property,
  type PropertyMonitor,
  propertiesOf,
  sentenceOf,
  storyOf,
} from "../../adapters/cluster/index.js";
import { isFields } from "../../core/view/index.js";
import type { Scenario } from "../../sim/scenario/index.js";
import { changesOf, choiceOf } from "../commands/check/subjects.js";
import { Interruption, interruptedLine } from "../terminal/interruption.js";
import { commandLine } from "../terminal/invocation.js";
import { openSubject, type ProgramFlags, subjectWords } from "./program.js";
import { refuse, type ScenarioFlags } from "./scenario.js";

/** The option `--properties` of `run` and `check`. */
export function propertiesOption(): Option {
  return new Option(
    "--properties <file>",
    "also check the properties that this JavaScript module exports",
  );
}

/** Loads a module of properties. Ends the program if there is none, or if it exports none. */
export async function loadProperties(path: string): Promise<readonly Property[]> {
  try {
    const module = await importFile(path);
    const properties = propertiesOf(module);
    if (properties.length > 0) return properties;
    const found = Object.keys(module).join(", ") || "nothing";
    return badModule(path, `a module that exports ${found}`);
  } catch (error) {
    return badModule(path, error instanceof Error ? error.message : String(error));
  }
}

function importFile(path: string): Promise<Readonly<Record<string, unknown>>> {
  return import(pathToFileURL(resolve(path)).href);
}

/** Opens a scenario or program with its properties. Their module may also export the `faults` of a program. */
export async function openWithProperties(
  path: string | undefined,
  flags: ScenarioFlags & ProgramFlags & { readonly properties?: string },
): Promise<{ readonly scenario: Scenario; readonly properties: readonly Property[] | null }> {
  const file = flags.properties;
  if (file === undefined) return { scenario: await openSubject(path, flags), properties: null };
  const properties = await loadProperties(file);
  const { faults } = await importFile(file);
  if (flags.program === undefined || faults === undefined) {
    return { scenario: await openSubject(path, flags), properties };
  }
  try {
    if (!isFields(faults))
      throw new TypeError(`faults: found ${JSON.stringify(faults)}, expected an object.`);
    return { scenario: await openSubject(path, flags, ownBudget(faults)), properties };
  } catch (error) {
    if (!(error instanceof TypeError)) throw error;
    const position = { file, line: 1, column: 1 };
    const expected = "an export `faults` with the keys of a budget";
    const advice = `${error.message} For example: export const faults = { pause: { count: 1, for: "10s" } };`;
    refuse([
      { code: "E_FLAG", severity: "error", position, found: "other faults", expected, advice },
    ]);
  }
}

function badModule(path: string, found: string): never {
  const position = { file: path, line: 1, column: 1 };
  const expected = `a JavaScript module that exports ${PROPERTY_KINDS.join(", ")}, or some of them`;
  const advice =
    'For example: export const always = { "etcd has a quorum": (now) => now.quorum() };';
  refuse([{ code: "E_FLAG", severity: "error", position, found, expected, advice }]);
}

/** Options of `check` that apply to properties. */
export interface PropertyFlags extends ScenarioFlags, ProgramFlags {
  readonly properties?: string;
  readonly seeds?: number;
  readonly from: number;
  readonly json?: true;
}

/** `orrery check SCENARIO --properties FILE`. All runs are in this thread, since functions cannot be sent to others. */
export async function checkWithProperties(
  path: string | undefined,
  flags: PropertyFlags,
): Promise<void> {
  const { scenario, properties } = await openWithProperties(path, flags);
  const { from, invariants, seeds = 100 } = flags;
  const isShown = process.stderr.isTTY === true && flags.json !== true;
  const show = (text: string) => isShown && process.stderr.write(`\r\u001b[2K${text}`);
  const interruption = new Interruption();
  const { signal } = interruption;
  const report = await checkProperties(
    scenario,
    properties ?? [],
    { from, invariants, seeds, signal },
    (runs) => show(`${runs} of ${seeds} seeds`),
  );
  show("");
  const { failure, untested, runs } = report;
  const reproduce =
    failure === null ? null : reproduction(path, flags, againOf(scenario, failure).options);
  const reached = Object.fromEntries([...report.reached].map(([{ name }, count]) => [name, count]));
  if (flags.json === true) {
    const violated = failure === null ? null : { seed: failure.seed, ...failure.broken };
    const result = {
      interrupted: signal.aborted,
      runs,
      violated,
      reached,
      untested,
      reproduce,
      difference: report.difference,
    };
    process.stdout.write(`${JSON.stringify(result, null, 2)}\n`);
  } else {
    if (signal.aborted) console.log(interruptedLine(runs, seeds));
    const name = flags.program ?? scenario.name;
    console.log(`${name}: ${runs} seeds checked, ${failure === null ? 0 : 1} failed`);
    for (const [name, count] of Object.entries(reached)) console.log(`  ${name}: in ${count} runs`);
    if (failure !== null) {
      console.log(`\n${storyOf(scenario, failure)}\n\nreproduce:\n  ${reproduce}`);
    } else if (untested.length > 0) console.log(`\n${gapsOf(report)}`);
  }
  interruption.finish(failure !== null || untested.length > 0);
}

function reproduction(
  path: string | undefined,
  flags: PropertyFlags,
  run: readonly string[],
): string {
  const { properties, invariants } = flags;
  return commandLine(
    "run",
    ...subjectWords(path, flags),
    ...(properties === undefined ? [] : ["--properties", properties]),
    ...run,
    ...(invariants === undefined ? [] : ["--invariants", invariants]),
    ...choiceOf(flags),
    ...changesOf(flags),
  );
}

/** The section `properties` of the report of one run. */
export function propertyLines(properties: readonly Property[], monitor: PropertyMonitor): string {
  const { broken, reached } = monitor;
  const lines = properties.flatMap((each) => {
    const { kind, name } = each;
    if (kind === "sometimes") return `${reached.has(each) ? "✓" : "·"} sometimes: ${name}`;
    return broken === null ? `✓ ${kind}: ${name}` : [];
  });
  const violated = broken === null ? [] : [`✗ ${sentenceOf(broken)}`];
  return `\nproperties\n${[...violated, ...lines].map((line) => `  ${line}\n`).join("")}`;
}
