import { Console } from "node:console";
import { Option } from "commander";
import { ownBudget } from "../../adapters/check/cluster/index.js";
import { sentenceOf } from "../../adapters/check/report/index.js";
import { isFields, printable } from "../../core/view/index.js";
import {
  importProperties,
  namedProperty,
  PROPERTY_KINDS,
  PROPERTY_NAMES,
  type Property,
  PropertyMistake,
  type PropertyMonitor,
  type PropertySet,
} from "../../sim/campaign/index.js";
import { nearest, pluginSpecOf, readText, type Scenario } from "../../sim/scenario/index.js";
import { EXIT } from "../terminal/exit.js";
import { openSubject, type ProgramFlags } from "./program.js";
import { accept, refuse, type ScenarioFlags } from "./scenario.js";

/** The option `--properties` of `run` and `check`. */
export function propertiesOption(): Option {
  return new Option(
    "--properties <file>",
    `also check the properties that this JavaScript module exports, or one of ${PROPERTY_NAMES}`,
  );
}

/**
 * Loads a module of properties, with the `faults` that it may export for a program. Ends the program if there is none, or if
 * it exports none.
 */
export async function loadProperties(
  path: string,
): Promise<PropertySet & { readonly faults: unknown }> {
  const expected = `a module of properties${path.includes(".") ? "" : `, or ${PROPERTY_NAMES}`}`;
  const module = pluginSpecOf(path, namedProperty(path) ?? accept(readText(path, expected)));
  const { properties: list, exported } = await importProperties(module).catch((error: unknown) =>
    badModule(path, error instanceof Error ? error.message : String(error)),
  );
  if (list.length === 0) {
    badModule(path, `a module that exports ${Object.keys(exported).join(", ") || "nothing"}`);
  }
  refuseMisspelt(path, exported);
  return { list, module, faults: exported.faults };
}

/** Properties under a name such as `allways` would never be checked, so a pass would be false. Other values only get a warning. */
function refuseMisspelt(path: string, exported: Readonly<Record<string, unknown>>): void {
  for (const [name, value] of Object.entries(exported)) {
    const meant = nearest(name, PROPERTY_KINDS);
    if (meant === null || meant === name || !isFields(value) || value === exported[meant]) continue;
    const entries = Object.values(value);
    if (entries.length > 0 && entries.every(hasPredicate)) {
      badModule(path, `an export ${name}`, `Did you mean ${meant}? If not, rename it.`);
    }
    console.error(
      printable(`${path}: warning: the export ${name} is ignored. Did you mean ${meant}?`),
    );
  }
}

/** A property is a function, alone or beside its options. */
const hasPredicate = (entry: unknown): boolean =>
  [entry, ...Object.values(Object(entry))].some((each) => typeof each === "function");

/** Ends the program after a mistake in a property, and throws any other error again. */
export function refuseMistake(error: unknown): never {
  if (!(error instanceof PropertyMistake)) throw error;
  console.error(printable(error.message));
  process.exit(EXIT.badInput);
}

/** Opens a scenario or program with its properties. */
export async function openWithProperties(
  path: string | undefined,
  flags: ScenarioFlags & ProgramFlags & { readonly properties?: string; readonly json?: boolean },
): Promise<{ readonly scenario: Scenario; readonly properties: PropertySet | undefined }> {
  const file = flags.properties;
  if (file === undefined)
    return { scenario: await openSubject(path, flags), properties: undefined };
  // What the module prints must not end up in the JSON.
  if (flags.json === true) globalThis.console = new Console(process.stderr);
  const { faults, ...properties } = await loadProperties(file);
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

const EXAMPLE =
  'For example: export const always = { "etcd has a quorum": (now) => now.quorum() };';

function badModule(path: string, found: string, advice = EXAMPLE): never {
  const position = { file: path, line: 1, column: 1 };
  const expected = `a JavaScript module that exports ${PROPERTY_KINDS.join(", ")}, or some of them`;
  refuse([{ code: "E_FLAG", severity: "error", position, found, expected, advice }]);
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
