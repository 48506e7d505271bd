import { existsSync } from "node:fs";
import { dirname, relative } from "node:path";
import { fileURLToPath } from "node:url";
import { parse } from "yaml";
import { INVARIANTS } from "../../core/checks/cluster/index.js";
import { type Diagnostic, formatDiagnostic, type Parsed } from "../../core/kernel/index.js";
import { layoutOf } from "../../sim/daemons/index.js";
import {
  afterStart,
  hasOnlyDeploy,
  ignitionFormat,
  imageOfProgram,
  jobsOf,
  type PluginSpec,
  parseScenario,
  pluginSpecOf,
  programFaults,
  REHEARSED_RELEASE,
  RULES,
  readBeside,
  readClient,
  readDuration,
  readProgram,
  readText,
  type Scenario,
  StartSecrets,
  startTimeOf,
  withClient,
  withRealPaths,
  writeDuration,
} from "../../sim/scenario/index.js";
import { withPlugins } from "../../sim/simulation/index.js";
import type { Additions } from "./additions.js";
import { daemonFaults, daemonGroups, unitOfDaemon } from "./daemons.js";
import { dependenciesIn, withDatabases } from "./databases.js";
import { defaultFaults, withoutKinds } from "./default-faults.js";
import { dependenciesAmong } from "./dependencies.js";
import type { ClusterOptions, Settings } from "./options.js";
import {
  BUTANE_HOST_VERSION,
  HOST_VERSION,
  lockEndpoints,
  withImpliedUpdate,
} from "./os-update.js";
import {
  dropInsOf,
  engineOf,
  filesOf,
  groupOf,
  type Program,
  pathOf,
  programGroups,
  programUpgrades,
  servedPorts,
} from "./programs.js";
import { rehearsed } from "./rollout.js";
import { refuseUnknownOptions } from "./unknown-options.js";
import { hasOnlyNodePrograms } from "./without-os.js";

/** Hosts after these are no members of etcd. */
const MEMBERS_MAX = 5;
const HOSTS_MAX = 200;
/** The newest etcd of the model. fleet and locksmith need the v2 API, which that has lost. */
const ETCD = "3.6";
const ETCD_WITH_V2 = "3.4";
/** The last quarter of a run has no faults. It must outlast the 30 s in which fleet gives a host up, and the start of its units. */
const DURATION_WITH_FLEET = "3m";
const DURATION_WITHOUT_FLEET = "70s";

/** A scenario with its text, and the path of its file if the text is that of a file. */
export interface ScenarioFile {
  readonly scenario: Scenario;
  readonly text: string;
  readonly path: string | null;
}

/**
 * Builds the scenario of a cluster.
 *
 * @throws TypeError that names the option or call that is wrong
 */
export function scenarioOf(
  options: ClusterOptions,
  additions: Additions,
): ScenarioFile & { readonly isUpdateImplied: boolean } {
  if (additions.databases !== undefined) return scenarioOf(options, withDatabases(additions));
  const { faults } = options;
  if (typeof faults === "object" && faults !== null && "except" in faults) {
    refuseUnknownOptions("faults", faults, { except: true });
    return scenarioOf({ ...options, faults: undefined }, { ...additions, except: faults.except });
  }
  const updated = withImpliedUpdate(options, additions);
  const members = Math.min(options.hosts ?? 3, MEMBERS_MAX);
  const hasLock = updated !== null && options.etcd !== false && additions.programs.length > 0;
  const all = hasLock
    ? { ...additions, cloudConfigs: lockEndpoints(additions, members) }
    : additions;
  return { ...fileOf(updated ?? options, withKeptSecrets(all)), isUpdateImplied: updated !== null };
}

/** The scenario becomes part of every log, so it gets references in place of the secrets with which its programs start. */
function withKeptSecrets(additions: Additions): Additions {
  const { programs, procfile, environment = {} } = additions;
  const own = programs.filter(({ host }) => host === undefined);
  const secrets = new StartSecrets([environment, ...own.map((each) => each.environment ?? {})]);
  return {
    ...additions,
    programs: secrets.within(programs),
    ...(procfile && { procfile: secrets.within(procfile) }),
  };
}

function fileOf(options: ClusterOptions, additions: Additions): ScenarioFile {
  const { plugins: givenPlugins = [], ...others } = options;
  const { rollout, programs, daemons = [] } = additions;
  if (daemons.length > 0 && programs.length > 0)
    throw new TypeError(
      "cluster: programs run in another thread, which daemon() cannot reach; make the daemon a plugin's module",
    );
  const plugins = [
    ...givenPlugins,
    ...daemons.map(({ definition }) => ({ daemons: [definition] })),
  ];
  const releases = [...(others.releases ?? []), { version: REHEARSED_RELEASE, size: "1MB" }];
  const given =
    rollout === undefined ? others : { ...others, faults: others.faults ?? "none", releases };
  const plain = withoutPlugins(given, additions, plugins.length > 0);
  const file =
    rollout === undefined
      ? plain
      : { ...plain, scenario: withWarnings(rehearsed(plain.scenario, programs, rollout)) };
  if (plugins.length === 0) return file;
  const scenario = withPlugins(file.scenario, plugins);
  // Only the parsed scenario shows whether any option or action needs whole hosts.
  const isMisjudged =
    daemons.length > 0 &&
    options.etcd === false &&
    !additions.needsHosts &&
    layoutOf(scenario) === null;
  return isMisjudged
    ? fileOf(options, { ...additions, needsHosts: true })
    : { ...file, scenario, path: null };
}

/** @param isOpen - whether plugins will add names of invariants */
function withoutPlugins(
  options: ClusterOptions,
  additions: Additions,
  isOpen: boolean,
): ScenarioFile {
  const { scenario: given, ...changes } = options;
  const base = given === undefined ? null : readGiven(given);
  const isChanged =
    (additions.workload ?? additions.daemons ?? additions.except) !== undefined ||
    Object.values(changes).some((value) => value !== undefined) ||
    additions.units.length + additions.timeline.length + additions.programs.length > 0;
  if (base !== null && !isChanged) return base;
  if (options.etcd === false) checkWithoutEtcd(options, additions);
  const ownFiles = base?.scenario.programs?.map(({ module }) => module) ?? [];
  const files = [...ownFiles, ...filesOf(additions.programs)];
  const file = base?.path ?? "cluster";
  const client = clientOf(additions);
  const lines = linesOf(
    withServers(
      rawOf(changes, base, additions, files),
      withDropIns(additions, files),
      client && relative(dirname(file), client.module),
    ),
    additions,
    files,
  );
  const text = `{\n${lines.map(({ json }) => json).join("\n")}\n}\n`;
  const parsed = parseScenario(text, {
    file,
    client,
    isRehearsal: additions.rollout !== undefined,
    ...(isOpen ? {} : { invariants: Object.keys(INVARIANTS) }),
    ...(base?.path == null ? {} : { readFile: readBeside(base.path) }),
  });
  if (parsed.ok) {
    const programs = [...(parsed.value.programs ?? []), ...specsOf(additions.programs)];
    if (programs.length === 0) return { scenario: parsed.value, text, path: null };
    const fromFile = (path: string): string => relative(dirname(file), path);
    const paths = JSON.stringify(
      programs
        .filter(({ container }) => imageOfProgram(parsed.value, container?.name) === undefined)
        .map(({ module, container }) =>
          container ? withRealPaths(container, fromFile) : fromFile(module),
        ),
    );
    const whole = text.replace(/^"programs": .*\n/m, "").replace("\n", `\n"programs": ${paths},\n`);
    return {
      scenario: { ...parsed.value, programs, programRules: RULES },
      text: whole,
      path: null,
    };
  }
  throw refusal(parsed.diagnostics, ({ position }) => lines[position.line - 2]?.call ?? file);
}

/** Only here are the names of all programs known, by which units start them. */
function withDropIns(additions: Additions, files: readonly string[]): Additions {
  const { procfile, programs } = additions;
  if (procfile?.next === undefined) return additions;
  const next = { ...procfile.next, units: dropInsOf(programs, files, procfile.next.hosts) };
  return { ...additions, procfile: { ...procfile, next } };
}

function checkWithoutEtcd(options: ClusterOptions, { programs, units, daemons }: Additions): void {
  const refuse = (problem: string): never => {
    throw new TypeError(`cluster: with etcd: false ${problem}`);
  };
  for (const option of ["scenario", "hosts", "butane", "fleet", "clients"] as const) {
    if (options[option] === undefined) continue;
    refuse(`there are only the hosts of programs and daemons; remove the option ${option}`);
  }
  if (units.length > 0) refuse("fleet cannot run; remove the calls of unit()");
  if (programs.length === 0 && daemons === undefined)
    refuse("there are no hosts; add a program() or a daemon()");
}

/** The files of programs. They may be anywhere, unlike those that a scenario file names. */
function specsOf(programs: readonly Program[]): PluginSpec[] {
  const versions = programs.flatMap((program) => [program, program.successor ?? program]);
  return filesOf(programs).map(
    (path) =>
      versions.find((each) => each.path === path)?.spec ?? {
        ...pluginSpecOf(path, accepted(readProgram(path))),
        ...(engineOf(programs, path) && { engine: engineOf(programs, path) }),
      },
  );
}

function readGiven(given: string | URL): ScenarioFile {
  const invariants = Object.keys(INVARIANTS);
  if (typeof given === "string" && given.includes("\n")) {
    const scenario = accepted(parseScenario(given, { file: "scenario", invariants }));
    return { scenario, text: given, path: null };
  }
  const path = typeof given === "string" ? given : fileURLToPath(given);
  if (!existsSync(path)) throw new TypeError(`cluster: there is no scenario file ${path}`);
  const text = accepted(readText(path));
  const options = { file: path, invariants, readFile: readBeside(path) };
  return { scenario: accepted(parseScenario(text, options)), text, path };
}

/** @throws TypeError with the file and line of each problem */
export function accepted<T>(parsed: Parsed<T>): T {
  if (parsed.ok) return parsed.value;
  throw refusal(parsed.diagnostics, ({ position: { file, line } }) => `${file}:${line}`);
}

function withWarnings<T>(parsed: Parsed<T>): T {
  for (const warning of parsed.ok ? parsed.warnings : []) console.warn(formatDiagnostic(warning));
  return accepted(parsed);
}

function refusal(
  diagnostics: readonly Diagnostic[],
  place: (diagnostic: Diagnostic) => string,
): TypeError {
  const problems = diagnostics.map((diagnostic) => {
    const { found, expected, advice } = diagnostic;
    return `${place(diagnostic)}: found ${found}, expected ${expected}. ${advice}`;
  });
  return new TypeError(problems.join("\n"), { cause: diagnostics });
}

/** Returns the values of the scenario, without what later calls add. `faults` may still be a word. */
function rawOf(
  changes: Omit<ClusterOptions, "scenario">,
  base: ScenarioFile | null,
  additions: Additions,
  files: readonly string[],
): Settings {
  const { programs, units, cloudConfigs, daemons = [] } = additions;
  const { hosts, butane, ...others } = changes;
  const given = Object.fromEntries(
    Object.entries(others).filter(([, value]) => value !== undefined),
  );
  if (base !== null) {
    const raw = parse(base.text) as Settings;
    const groups = [
      ...(raw.hosts as Settings[]),
      ...programGroups(programs, files),
      ...daemonGroups(daemons, [], true),
    ];
    if ((hosts ?? butane) === undefined) return { ...raw, hosts: groups, ...given };
    const option = hosts === undefined ? "butane" : "hosts";
    throw new TypeError(
      `cluster: the hosts are those of the scenario; remove the option ${option}`,
    );
  }
  const count = hosts ?? 3;
  if (!Number.isInteger(count) || count < 1 || count > HOSTS_MAX) {
    throw new TypeError(`cluster: hosts is ${count}; expected a number from 1 to ${HOSTS_MAX}`);
  }
  // Programs and daemons alone don't need fleet, whose requests would take most of the time of a run.
  const hasOwnCode = programs.length + daemons.length > 0;
  const hasFleet = !hasOwnCode || units.length > 0 || changes.fleet !== undefined;
  const needsOs = (changes.update ?? changes.reboot ?? changes.cloud_config) !== undefined;
  const groups = changes.etcd === false ? [] : hostGroups(count, hasFleet);
  return {
    orrery: 1,
    name: "cluster",
    duration: hasFleet ? DURATION_WITH_FLEET : DURATION_WITHOUT_FLEET,
    faults: "default",
    ...(hasOwnCode ? {} : { quiet_time: "skip" }),
    ...given,
    ...(changes.etcd === false
      ? { etcd: undefined, without_etcd: true }
      : {
          etcd: { version: hasFleet || needsOs || butane ? ETCD_WITH_V2 : ETCD, ...changes.etcd },
        }),
    hosts: [
      ...(butane === undefined ? groups : groups.map((group) => withButane(group, butane))),
      ...programGroups(programs, files, hasOnlyNodePrograms(changes, additions)),
      ...daemonGroups(daemons, changes.etcd === false ? [] : membersOf(count), needsOs),
    ],
    cloud_config:
      butane === undefined ? cloudConfigs : { ...cloudConfigsOf(groups), ...cloudConfigs },
    network: { transport: "tcp", ...changes.network },
    safeguards: { fleet_profile: "fixed", ...changes.safeguards },
  };
}

function clientOf({ workload }: Additions): PluginSpec | undefined {
  const read = readClient(workload?.client === undefined ? undefined : pathOf(workload.client));
  if (!read.ok) throw refusal(read.diagnostics, () => "workload");
  return read.value;
}

const hasImageFile = ({ containers }: Settings): boolean =>
  Object.values(Object(containers).images ?? {}).some((image) => Object(image).file !== undefined);

/** Adds the keys of a Procfile and of the built-in client, which gets a host of its own. */
function withServers(
  raw: Settings,
  { programs, procfile, workload, ports: published = [], candidates = [] }: Additions,
  client?: string,
): Settings {
  const [start, duration] = [startTimeOf({ procfile }), readDuration(String(raw.duration))];
  const all = {
    ...raw,
    ...(procfile && { procfile }),
    ...(start > 0 && duration && { duration: writeDuration(start + duration) }),
  };
  if (workload === undefined) return all;
  if (programs.length === 0 && raw.programs === undefined && !hasImageFile(raw))
    throw new TypeError("workload: there is no server; add a procfile() or a program()");
  const host = programs.map(groupOf).includes("client") ? "orrery-client" : "client";
  const ports = workload.ports ?? published;
  const servers = procfile?.hosts.filter((each) => !jobsOf(procfile).includes(each)) ?? [];
  const dependencies = Array.isArray(ports)
    ? dependenciesAmong(candidates, servers, { ...workload, ports })
    : [];
  return withClient(
    { ...all, ...(dependencies.length > 0 && { procfile: { ...procfile, dependencies } }) },
    { ...workload, ports, ...(client && { client }) },
    { host, position: programs.length, secrets: { procfile, programs } },
  );
}

/** A line of the scenario, and the call that it comes from. */
interface Line {
  readonly json: string;
  readonly call: string;
}

/** Writes the scenario with one line for each option and call, so that a diagnostic can name it. */
function linesOf(
  raw: Settings,
  { units, timeline, programs, procfile, daemons = [], needsHosts, except }: Additions,
  files: readonly string[],
): Line[] {
  const { units: givenUnits = {}, timeline: givenTimeline = [], faults, duration, ...others } = raw;
  const allUnits = [
    ...Object.entries(givenUnits as Settings).map(([name, value]) => ({
      name,
      value,
      call: "units",
    })),
    ...units.map(({ name, text }) => ({
      name,
      value: text,
      call: `unit(${JSON.stringify(name)})`,
    })),
  ];
  const names = allUnits.map(({ name }) => name);
  // Their hosts are idle by the time of the faults.
  const jobs = jobsOf(procfile);
  const start = startTimeOf({ procfile });
  const chosen =
    faults === "default" && programs.length > 0
      ? programFaults(
          (readDuration(String(duration)) ?? 0) - start,
          [...new Set(programs.map(({ unit }) => unit))],
          raw.without_etcd !== true,
          programs.map(groupOf).filter((host) => !jobs.includes(host)),
          procfile?.services?.map(({ host }) => host).filter((host) => !jobs.includes(host)),
        )
      : faults === "default" && daemons.length > 0 && names.length === 0
        ? daemonFaults(
            readDuration(String(duration)) ?? 0,
            daemons,
            raw.without_etcd === true && !needsHosts,
          )
        : faultsOf(faults, String(duration), [...names, ...daemons.map(unitOfDaemon)]);
  // The built-in client may write to the database itself.
  const dependencies = raw.workload === undefined ? dependenciesIn(programs) : [];
  const options = {
    ...(dependencies.length > 0 && { dependencies }),
    ...others,
    ...servedPorts(programs),
    duration,
    faults: withoutKinds(afterStart(chosen, start), except),
  };
  const upgraded = programs.filter(
    ({ host }) => host === undefined || !hasOnlyDeploy({ procfile }),
  );
  const entries = [
    ...(givenTimeline as Settings[]).map((entry) => ({
      json: JSON.stringify(entry),
      call: "timeline",
    })),
    ...programUpgrades(upgraded, files, readDuration(String(duration)) ?? 0).map((entry) => ({
      json: JSON.stringify(entry),
      call: "upgradeTo",
    })),
    ...timeline.map(({ at, action, call }) => ({ json: JSON.stringify({ at, ...action }), call })),
  ];
  return [
    ...Object.entries(options).flatMap(([key, value]) =>
      value === undefined
        ? []
        : [{ json: `${JSON.stringify(key)}: ${JSON.stringify(value)},`, call: key }],
    ),
    { json: '"units": {', call: "units" },
    ...allUnits.map(({ name, value, call }, i) => {
      const comma = i < allUnits.length - 1 ? "," : "";
      return { json: `${JSON.stringify(name)}: ${JSON.stringify(value)}${comma}`, call };
    }),
    { json: '},"timeline": [', call: "timeline" },
    ...entries.map(({ json, call }, i) => ({
      json: i < entries.length - 1 ? `${json},` : json,
      call,
    })),
    { json: "]", call: "timeline" },
  ];
}

/** etcd's `initial-cluster` for so many hosts. */
const membersOf = (count: number): string[] =>
  Array.from(
    { length: Math.min(count, MEMBERS_MAX) },
    (_, i) => `host-${i + 1}=http://10.0.0.${i + 1}:2380`,
  );

function hostGroups(count: number, hasFleet: boolean): Settings[] {
  const peers = membersOf(count);
  const members = peers.length;
  const group = { os: { version: HOST_VERSION }, boot: "1s..2s" };
  const [member, worker] = [false, true].map((isProxy) => cloudConfig(peers, isProxy, hasFleet));
  return [
    { group: "host", count: members, address: "10.0.0.1", ...group, cloud_config: member },
    ...(count === members
      ? []
      : [
          {
            group: "worker",
            count: count - members,
            address: "10.0.1.1",
            member: false,
            ...group,
            cloud_config: worker,
          },
        ]),
  ];
}

/** A group has one user data, so its cloud-config becomes an addition: see `cloudConfigsOf`. */
function withButane(group: Settings, butane: string): Settings {
  const key = ignitionFormat(butane) ?? "butane";
  return { ...group, os: { version: BUTANE_HOST_VERSION }, cloud_config: undefined, [key]: butane };
}

/** The cloud-configs by group, without a reboot strategy that would replace the one in update.conf. */
function cloudConfigsOf(groups: readonly Settings[]): Settings {
  return Object.fromEntries(
    groups.map(({ group, cloud_config: text }) => [group, String(text).replace(NO_REBOOTS, "")]),
  );
}

const NO_REBOOTS = "  update:\n    reboot-strategy: off\n";

function cloudConfig(peers: readonly string[], isProxy: boolean, hasFleet: boolean): string {
  const member = `    initial-advertise-peer-urls: http://$private_ipv4:2380
    advertise-client-urls: http://$private_ipv4:2379
    listen-peer-urls: http://$private_ipv4:2380`;
  return `#cloud-config
coreos:
  etcd2:
    initial-cluster: ${peers.join(",")}
    listen-client-urls: http://0.0.0.0:2379
${isProxy ? "    proxy: on" : member}
${hasFleet ? "  fleet:\n    public-ip: $private_ipv4\n" : ""}${NO_REBOOTS}  units:
    - { name: etcd2.service, command: start }
${hasFleet ? "    - { name: fleet.service, command: start }\n" : ""}`;
}

/** Returns the faults as a scenario file has them. */
function faultsOf(faults: unknown, duration: string, units: readonly string[]): unknown {
  if (faults === "none") return {};
  if (faults !== "default") return faults;
  const quarter = Math.floor((readDuration(duration) ?? 0) / 4);
  return defaultFaults(quarter, 3 * quarter, units);
}
