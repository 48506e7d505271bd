import { Console } from "node:console";
import { resolve } from "node:path";
import { isDeepStrictEqual } from "node:util";
import type { Settings } from "../../check/cluster/index.js";
import { sentenceOf } from "../../check/report/index.js";
import type { Micros } from "../../core/kernel/index.js";
import { isFields, printable } from "../../core/view/index.js";
import {
  importProperties,
  joinProperties,
  namedProperty,
  PROPERTY_KINDS,
  PROPERTY_NAMES,
  type Property,
  PropertyMistake,
  type PropertyModule,
  type PropertyMonitor,
  type PropertySet,
} from "../../sim/runs/index.js";
import {
  nearest,
  ownBudget,
  pluginSpecOf,
  readDuration,
  readVerbatim,
  type Scenario,
  withBootTime,
} from "../../sim/scenario/index.js";
import { EXIT } from "../terminal/exit.js";
import { accept, refuseIn } from "../terminal/refuse.js";
import { inputOf } from "./inputs.js";
import { hasClient, type Options } from "./options.js";

interface LoadedModule extends PropertyModule {
  readonly faults: unknown;
  /** The least time that a run of programs lasts after its faults. */
  readonly calmEnd: Micros;
}

/**
 * Loads a module of properties, with the `faults` that it may export for a program. Ends the program if there is none, or if
 * it exports none.
 *
 * @param hasOthers - other modules are given too, so this one may have only faults
 */
export async function loadProperties(path: string, hasOthers = false): Promise<LoadedModule> {
  const expected = `a module of properties${path.includes(".") ? "" : `, or ${PROPERTY_NAMES}`}`;
  const readyMade = namedProperty(path);
  const module = pluginSpecOf(path, readyMade ?? accept(readVerbatim(path, expected)));
  const { properties: list, exported } = await importProperties(module).catch((error: unknown) => {
    const message = error instanceof Error ? error.message : String(error);
    // The user has written no module, so its form is not the mistake.
    if (typeof readyMade === "string")
      refuseMistake(new PropertyMistake(`error: in --properties ${path}, ${message}`));
    return badModule(
      path,
      message,
      Object(error).code === "ERR_UNSUPPORTED_TYPESCRIPT_SYNTAX" ? NEEDS_LOADER : EXAMPLE,
    );
  });
  if (list.length === 0 && !(hasOthers && (exported.faults ?? exported.calmEnd) !== undefined)) {
    badModule(path, `a module that exports ${Object.keys(exported).join(", ") || "nothing"}`);
  }
  refuseMisspelt(path, exported);
  const calmEnd = readDuration(String(exported.calmEnd ?? "0s"));
  if (calmEnd === null)
    console.error(
      printable(
        `${path}: warning: the export calmEnd is ignored, because it is no duration such as "50s"`,
      ),
    );
  return { list, module, faults: exported.faults, calmEnd: calmEnd ?? 0 };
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
  flags: Options,
): Promise<{ readonly scenario: Scenario; readonly properties: PropertySet | undefined }> {
  const input = inputOf(flags);
  // Only this option needs the readers of logs.
  const measured =
    flags.durations &&
    (await import("./durations.js")).readMeasured(
      flags.durations,
      "--durations",
      "the policy's times.reboot",
    );
  const open = async (faults: Settings | "default" = "default"): Promise<Scenario> => {
    const scenario = await input.open(path, flags, faults);
    return measured ? withBootTime(scenario, measured.reboot) : scenario;
  };
  if (flags.properties === undefined) return { scenario: await open(), properties: undefined };
  // What the module prints must not end up in the JSON.
  if (flags.json === true) globalThis.console = new Console(process.stderr);
  const modules: LoadedModule[] = [];
  // The built-in client judges by itself, so a module may bring only faults.
  const files = new Map(flags.properties.map((file) => [resolve(file), file]));
  for (const file of files.values())
    modules.push(await loadProperties(file, files.size > 1 || hasClient(flags)));
  const properties = joinProperties(modules);
  if (properties.list.length === 0 && !hasClient(flags))
    badModule([...files.values()].join(", "), "only faults");
  const withFaults = modules.filter(({ faults }) => faults !== undefined);
  if (!input.hasPrograms) return { scenario: await open(), properties };
  if (withFaults.length === 0) return { scenario: withCalmEnd(await open(), modules), properties };
  try {
    const scenario = await open(ownBudget(joinFaults(withFaults)));
    return { scenario: withCalmEnd(scenario, modules), properties };
  } catch (error) {
    if (!(error instanceof TypeError)) throw error;
    const file = withFaults.map(({ module }) => module.module).join(", ");
    const expected = "an export `faults` with the keys of a budget";
    const advice = `${error.message} For example: export const faults = { pause: { count: 1, for: "10s" } };`;
    refuseIn(file, "other faults", expected, advice);
  }
}

/** Lengthens a run without moving its faults, so that each seed keeps them. */
function withCalmEnd(scenario: Scenario, modules: readonly LoadedModule[]): Scenario {
  const { faults, duration } = scenario;
  const calmEnd = Math.max(...modules.map((each) => each.calmEnd));
  if (faults.kind === "plan" || calmEnd === 0) return scenario;
  return { ...scenario, duration: Math.max(duration, faults.budget.until + calmEnd) };
}

/** Adds up the budgets that modules export. @throws TypeError if one is no object, or if two disagree */
function joinFaults(modules: readonly LoadedModule[]): object {
  const joined = new Map<string, unknown>();
  for (const { faults } of modules) {
    if (!isFields(faults))
      throw new TypeError(`faults: found ${JSON.stringify(faults)}, expected an object.`);
    for (const [key, value] of Object.entries(faults)) {
      if (joined.has(key) && !isDeepStrictEqual(joined.get(key), value)) {
        throw new TypeError(
          `Two modules give different values for ${key}; keep it in one of them.`,
        );
      }
      joined.set(key, value);
    }
  }
  return Object.fromEntries(joined);
}

const NEEDS_LOADER =
  "Node only removes types. For an enum and the like, compile the file, or set NODE_OPTIONS='--import tsx'.";

const EXAMPLE =
  'For example: export const always = { "etcd has a quorum": (now) => now.quorum() };';

function badModule(path: string, found: string, advice = EXAMPLE): never {
  const expected = `a JavaScript module that exports ${PROPERTY_KINDS.join(", ")}, or some of them`;
  refuseIn(path, found, expected, advice);
}

/**
 * The section `properties` of the report of one run.
 *
 * @param unjudged - for each property, why the run says nothing about it; null if it does
 */
export function propertyLines(
  properties: readonly Property[],
  monitor: PropertyMonitor,
  unjudged: readonly (string | null)[],
): string {
  const { broken, reached } = monitor;
  const lines = properties.flatMap((each, i) => {
    const { kind, name } = each;
    if (kind === "sometimes") return `${reached.has(each) ? "✓" : "·"} sometimes: ${name}`;
    if (broken !== null) return [];
    return unjudged[i] ? `? ${unjudged[i]}` : `✓ ${kind}: ${name}`;
  });
  const violated = broken === null ? [] : [`✗ ${sentenceOf(broken)}`];
  return `\nproperties\n${[...violated, ...lines].map((line) => `  ${line}\n`).join("")}`;
}
