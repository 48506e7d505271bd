/** A campaign names its code by hashes. A worker runs it only with the files that it was given itself. */
import { basename } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { programNames } from "../../core/host/index.js";
import { formatDiagnostic, type Parsed } from "../../core/kernel/index.js";
import { joinProperties, type PropertyModule, type Subject } from "../../sim/runs/index.js";
import {
  type FaultPlan,
  faultPlanFromJson,
  loadDotenvs,
  type PluginSpec,
  type Scenario,
  scenarioFromJson,
} from "../../sim/scenario/index.js";
import type { QueueTask } from "./task.js";

/** What a worker has agreed to run. */
export interface OwnFiles {
  readonly programs: readonly PluginSpec[];
  readonly properties: readonly PropertyModule[];
  /** Those of its options files. */
  readonly scenarios: readonly Scenario[];
}

export const hasContainers = ({ programs = [] }: Scenario): boolean =>
  programs.some(({ container }) => container !== undefined);

const isSame = (own: PluginSpec, { module, hash }: PluginSpec): boolean =>
  own.hash === hash && basename(own.module) === basename(module);

const namesOf = (programs: readonly PluginSpec[] = []): string[] =>
  programNames(programs.map(({ module }) => module));

function accepted<Value>(read: Parsed<Value>): Value {
  if (!read.ok) throw new Error(read.diagnostics.map(formatDiagnostic).join("\n"));
  return read.value;
}

/** The subject of a campaign, with the paths of this machine. @throws Error if the worker lacks a file */
export function subjectOf(name: string, task: QueueTask, own: OwnFiles): Subject {
  const given = accepted(scenarioFromJson(task.scenario, name));
  if (given.plugins !== undefined) throw new Error(`${name} has plugins, which workers do not run`);
  const missing = ({ module, hash }: PluginSpec, option: string): never => {
    throw new Error(
      `${name} runs ${basename(module)} with SHA-256 ${hash}; give this worker that file with ${option}, or the check's --options`,
    );
  };
  const read = hasContainers(given) ? withOwnContainers(name, given, own.scenarios) : given;
  const names = namesOf(read.programs);
  const programs = read.programs?.map((spec, i) => {
    if (spec.container !== undefined) return spec;
    const isIt = (each: PluginSpec) =>
      isSame(each, spec) && `/${each.module}`.endsWith(`/${names[i]}`);
    // The check has chosen the engine. Only the path is this machine's.
    return { ...spec, module: (own.programs.find(isIt) ?? missing(spec, "--program")).module };
  });
  // Units name their programs, so other names would run other files.
  if (namesOf(programs).join() !== names.join())
    throw new Error(
      `${name} runs ${names.join(" and ")}; give this worker the files by these paths`,
    );
  let workload = read.workload && { ...read.workload, ...task.search };
  if (workload?.client !== undefined) {
    const wanted = workload.client;
    const { module } =
      own.programs.find((each) => isSame(each, wanted)) ?? missing(wanted, "--program");
    workload = { ...workload, client: { ...wanted, module } };
  }
  accepted(loadDotenvs(read));
  const modules = task.properties?.map(
    (wanted) =>
      own.properties.find(({ module }) => isSame(module, wanted)) ??
      missing(wanted, "--properties"),
  );
  return {
    scenario: { ...read, programs, ...(workload && { workload }) },
    properties: modules && joinProperties(modules),
  };
}

/** @throws Error if it is no plan for that subject */
export const planOf = (
  name: string,
  { plan }: QueueTask,
  { scenario }: Subject,
): FaultPlan | null => (plan ? accepted(faultPlanFromJson(plan, scenario, name)) : null);

/** The parts of a scenario that say what its containers are and which files they get, without the paths of a machine. */
const PARTS: Readonly<Record<string, (scenario: Scenario) => unknown>> = {
  images: ({ programs = [] }) =>
    programs.map(({ container, hash }) => container && [container.name, hash]),
  "settings of containers": ({ programs = [] }) =>
    programs.map(({ container }) => ({
      ...container,
      file: "",
      volumes: container?.volumes?.map((each) =>
        each.type === "bind" ? { ...each, source: "" } : each,
      ),
    })),
  // The options file of a worker may lack the requests, and with them the host of the client.
  units: ({ hosts, workload }) =>
    hosts
      .filter(({ name }) => name !== workload?.host)
      .map(({ cloudConfig, ignition }) => [cloudConfig, ignition]),
  "volumes of pods": ({ pods }) =>
    pods?.workloads.map(({ volumes }) => volumes.map((each) => ({ ...each, place: "" }))),
  "env files": ({ procfile }) => procfile?.dotenv?.map((each) => ({ ...each, module: "" })),
};

/** As it comes out of the queue. */
const asJson = (value: unknown): unknown => JSON.parse(JSON.stringify(value ?? null));

/** Mounts name files of this machine, so they come from the worker's own options file, and never from the queue. */
function withOwnContainers(
  name: string,
  given: Scenario,
  scenarios: readonly Scenario[],
): Scenario {
  const differenceTo = (own: Scenario): string | undefined =>
    Object.entries(PARTS).find(
      ([, of]) => !isDeepStrictEqual(asJson(of(own)), asJson(of(given))),
    )?.[0];
  const own = scenarios.find((each) => differenceTo(each) === undefined);
  if (own === undefined) {
    const namesake = scenarios.find((each) => each.name === given.name);
    throw new Error(
      namesake === undefined
        ? `${name} has containers; give this worker the check's options file with --options`
        : `${name} has other ${differenceTo(namesake)} than the options file of this worker; give both the same files and options`,
    );
  }
  const programs = given.programs?.map((spec, i) => (spec.container && own.programs?.[i]) ?? spec);
  const { folders = [], dotenv } = own.procfile ?? {};
  const procfile = given.procfile && { ...given.procfile, folders, ...(dotenv && { dotenv }) };
  return { ...given, programs, ...(procfile && { procfile }) };
}
