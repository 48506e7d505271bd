/**
 * What the servers of a scenario are, whichever file they came from. The list is derived and never stored, so it changes no log.
 * Pods are not in it, because they move between hosts.
 */
import { isDatabase } from "./databases.js";
import { dependenciesOf, jobsOf } from "./dependencies.js";
import { lacksPolicies } from "./restart-policy.js";
import type { Scenario } from "./scenario.js";
import type { ServiceSpec } from "./schema/servers.js";
import { type Start, startsIn } from "./unit-starts.js";

/** One server on one host. */
export interface Role {
  /** What the user calls it. */
  readonly name: string;
  readonly host: string;
  /** For a template, a glob of its instances. */
  readonly unit: string;
  /** The code of a `dependency` is not the user's. A `job` is meant to end. A `program` is a copy of a `--program`, and need not serve. */
  readonly kind: "application" | "dependency" | "job" | "program";
  /** Whose rules start it. Under `systemd`, the user's own unit applies, with a limit of five starts in ten seconds. */
  readonly supervisor: "orrery" | "compose" | "systemd";
  /** Whether it is started again after a kill. */
  readonly restarts: boolean;
  /** Of a container of Compose: the length of its longest chain of `depends_on`, and its time to stop in ms. */
  readonly compose?: { readonly rank: number; readonly stopMs: number };
}

/** The unit of each entry of a Procfile and each service of a Compose file. Users never write this name. */
export const SERVER_UNIT = "server.service";

/** The entries of a Procfile come first, in their order. */
export function rolesOf(scenario: Scenario): Role[] {
  const { procfile, programs, pods, hosts, workload } = scenario;
  const entries = procfile?.hosts ?? [];
  const others =
    programs === undefined || pods !== undefined
      ? []
      : hosts.filter(({ name }) => !entries.includes(name) && name !== workload?.host);
  return [
    ...entries.map((host) => roleOfEntry(scenario, host)),
    ...others.flatMap((host) =>
      host.ignition
        ? rolesOfUnits(scenario, host.name, startsIn(host.ignition))
        : rolesOfCopy(scenario, host),
    ),
  ];
}

function roleOfEntry(scenario: Scenario, host: string): Role {
  const { procfile } = scenario;
  const unlessJob = dependenciesOf(scenario).includes(host) ? "dependency" : "application";
  const service = procfile?.services?.find((each) => each.host === host);
  return {
    name: host,
    host,
    unit: SERVER_UNIT,
    kind: jobsOf(procfile).includes(host) ? "job" : unlessJob,
    supervisor: procfile?.services === undefined ? "orrery" : "compose",
    restarts: true,
    ...(service && {
      compose: { rank: rankOf(service, procfile?.services ?? []), stopMs: service.stop_ms ?? 0 },
    }),
  };
}

function rankOf(service: ServiceSpec, all: readonly ServiceSpec[]): number {
  let rank = 0;
  for (let level = [service]; rank < all.length; rank++) {
    const hosts = level.flatMap(({ needs }) => needs.map(({ host }) => host));
    level = all.filter(({ host }) => hosts.includes(host));
    if (level.length === 0) break;
  }
  return rank;
}

/** The copies of a program form a group with the name of their unit, and the default faults aim at that unit. */
function rolesOfCopy({ faults }: Scenario, { name, group }: Scenario["hosts"][number]): Role[] {
  const unit = `${group}.service`;
  const allowances = faults.kind === "budget" ? faults.budget.allowances : [];
  if (!allowances.some(({ units }) => units.includes(`${unit}*`))) return [];
  return [{ name, host: name, unit, kind: "program", supervisor: "orrery", restarts: true }];
}

/** A unit is a dependency if its image is a known database, and the client asks another unit. Its name does not matter. */
function rolesOfUnits(
  { programs = [], workload }: Scenario,
  host: string,
  starts: readonly Start[],
): Role[] {
  if (!programs.some(({ container }) => container !== undefined)) return [];
  const isAsked = ({ ports }: { readonly ports: readonly number[] }): boolean =>
    ports.some((port) => workload?.ports.includes(port));
  const isBehind = (start: Start): boolean =>
    start.kind === "image" && isDatabase("", start.image) && !isAsked(start);
  // The earlier containers of a unit only prepare its last one.
  const mains = [...new Map(starts.map((start) => [start.unit, start])).values()];
  const hasApplication = mains.some((start) => !start.isJob && !isBehind(start));
  return mains.map((start) => {
    const unlessJob = hasApplication && isBehind(start) ? "dependency" : "application";
    return {
      name: start.unit.replace(/@?\.service$/, ""),
      host,
      unit: start.unit.replace(/@\.service$/, "@*"),
      kind: start.isJob ? "job" : unlessJob,
      supervisor: "systemd",
      restarts: start.restarts,
    };
  });
}

/** The roles on the first host of each group, which stands for its equal copies. */
export function distinctRolesOf(scenario: Scenario): Role[] {
  const { hosts } = scenario;
  const firsts = hosts.filter((host) => hosts.find(({ group }) => group === host.group) === host);
  return rolesOf(scenario).filter(({ host }) => firsts.some(({ name }) => name === host));
}

/**
 * Whether the service that the client asks has several copies. Nothing tells which other pods it needs, so in manifests each workload
 * must have several.
 */
export function hasCopies(scenario: Scenario): boolean {
  const { pods, procfile, workload } = scenario;
  if (pods !== undefined) {
    const lasting = pods.workloads.filter(({ kind }) => kind !== "Job");
    return lasting.length > 0 && lasting.every((each) => each.pods.length > 1);
  }
  const servers = rolesOf(scenario).filter(({ kind }) => kind !== "job" && kind !== "dependency");
  if (procfile !== undefined) return servers.length > 1 && (workload?.ports.length ?? 0) > 1;
  return servers.length > 0 && servers.length >= 2 * new Set(servers.map(({ unit }) => unit)).size;
}

/** Whether the programs are started by a command, so that none of their exports is called. */
export const hasCommands = ({ procfile }: Scenario): boolean => procfile !== undefined;

/** Whether the servers are containers of Compose, and none has a restart policy. */
export const isForDevelopment = ({ procfile }: Scenario): boolean =>
  procfile?.services !== undefined && lacksPolicies(procfile.services);

/** Whether a first start prepares a database. */
export const migratesAtStart = ({ procfile }: Scenario): boolean => procfile?.migrates === true;

/** The programs of the commands that run before a server. */
export const stepsBefore = ({ procfile }: Scenario, server: string): string[] =>
  (procfile?.starts ?? [])
    .filter((start) => start.server === server)
    .flatMap(({ steps }) => steps.flatMap(({ command }) => command?.module ?? []));
