import type { Diagnostic, NodeIndex, Parsed } from "../../core/kernel/index.js";
import { REAL_ADDONS, withAccepted } from "./accepted.js";
import { failedIn } from "./file-error.js";
import { type PlacedUnit, unitsOfCloudConfig, warnOfImages } from "./resolve/check-programs.js";
import { checkUnitFile } from "./resolve/check-texts.js";
import { resolveChecks } from "./resolve/checks.js";
import { resolveClient } from "./resolve/client.js";
import { nameClients, resolveClients } from "./resolve/clients.js";
import { resolveContainers, resolveUsers } from "./resolve/containers.js";
import { resolveDraws } from "./resolve/draws.js";
import { resolveExpectations } from "./resolve/expect.js";
import { resolveFaults } from "./resolve/faults.js";
import { unitsOfFirstBoot } from "./resolve/first-boot.js";
import { resolveHosts } from "./resolve/hosts.js";
import { userDataKey } from "./resolve/ignition.js";
import { resolveKubernetes } from "./resolve/kubernetes.js";
import { lockGroups } from "./resolve/lock-groups.js";
import { Names } from "./resolve/names.js";
import { resolveOperators } from "./resolve/operators.js";
import { clientSpecOf, resolvePlugins } from "./resolve/plugins.js";
import { resolveStart } from "./resolve/start.js";
import { resolveTimeZones } from "./resolve/time-zones.js";
import { resolveTimeline } from "./resolve/timeline.js";
import { resolveUpdate, warnOfUpdateGroups } from "./resolve/update.js";
import { resolveVariants } from "./resolve/variants.js";
import type { PluginSpec } from "./scenario.js";
import {
  type Defect,
  type DiscoverySpec,
  type LinkSpec,
  type NetworkSpec,
  type ProcessSpec,
  type Release,
  SCENARIO_VERSION,
  type Scenario,
  type UnitSpec,
} from "./scenario.js";
import { checkLimits } from "./schema/limits.js";
import { type RawSafeguards, type RawScenario, scenarioSchema } from "./schema/schema.js";
import { electionDefaults, NO_SAFEGUARDS, type Safeguards } from "./spec/catalogue.js";
import { withTrial } from "./trials.js";
import { type Path, SourceDocument } from "./yaml/document.js";
import { Includes, type ReadFile } from "./yaml/include.js";
import { reportIssues } from "./yaml/issues.js";
import { checkText, FILE_BYTES_MAX } from "./yaml/text.js";

/** Options of `parseScenario`. */
export interface ParseOptions {
  /** Name of the file, for diagnostics. */
  readonly file: string;
  /** The module of `workload.client`, if the caller has read it. It may then be in any folder. */
  readonly client?: PluginSpec | undefined;
  /** The caller will add a rollout, in which the client needs no write. @internal */
  readonly isRehearsal?: boolean;
  /** Reads included files. Without it, a scenario that includes files is refused. */
  readonly readFile?: ReadFile;
  /** Names of all invariants. Without them, any name is accepted. */
  readonly invariants?: readonly string[];
}

const EMPTY_ADVICE = "Start with `orrery: 1`, or copy a scenario that comes with Orrery.";

/**
 * Parses a scenario file and resolves all names, files and defaults. Never throws: problems are returned
 * as diagnostics with their positions, up to 50 at once.
 */
export function parseScenario(written: string, options: ParseOptions): Parsed<Scenario> {
  const { file } = options;
  // The YAML library does not know the line ends of old Mac files.
  const text = written.includes("\n") ? written : written.replaceAll("\r", "\n");
  if (text.length > FILE_BYTES_MAX) {
    const found = `${text.length} characters`;
    return refuse(
      file,
      "E_FILE_TOO_LARGE",
      found,
      `at most ${FILE_BYTES_MAX}`,
      "Move long texts to files of their own.",
    );
  }
  const checked = checkText(text, file);
  if (!checked.ok) return checked;
  if (text.trim() === "") {
    return refuse(file, "E_SCENARIO_EMPTY", "an empty file", "a scenario", EMPTY_ADVICE);
  }
  const source = new SourceDocument(text, file);
  const values = source.values();
  if (source.problems.length > 0) return { ok: false, diagnostics: source.problems };
  if (values === null || values === undefined) {
    return refuse(file, "E_SCENARIO_EMPTY", "a file without values", "a scenario", EMPTY_ADVICE);
  }
  const raw = scenarioSchema.safeParse(values);
  if (!raw.success) {
    reportIssues(source, values, raw.error.issues);
    return { ok: false, diagnostics: inOrder(source.problems) };
  }
  const { warnings } = source;
  const noFiles: ReadFile = () => ({ ok: false, reason: "files cannot be included here" });
  const includes = new Includes(source, options.readFile ?? noFiles);
  if (!checkLimits(source, raw.data)) return { ok: false, diagnostics: inOrder(source.problems) };
  const plain = resolve(source, raw.data, options, includes, warnings);
  const read = (data: RawScenario): Scenario =>
    checkLimits(source, data) ? resolve(source, data, options, includes, warnings) : plain;
  const own = { problems: source.problems.length, warnings: warnings.length };
  const variants = resolveVariants(source, values, raw.data, plain, read);
  const problems = withoutRepeats(source.problems, own.problems);
  const hints = withoutRepeats(warnings, own.warnings);
  if (problems.length > 0) return { ok: false, diagnostics: inOrder([...problems, ...hints]) };
  return {
    ok: true,
    value: withTrial({ ...plain, ...variants }, plain.workload?.trial),
    warnings: inOrder(hints),
  };
}

function resolve(
  source: SourceDocument,
  raw: RawScenario,
  options: ParseOptions,
  includes: Includes,
  warnings: Diagnostic[],
): Scenario {
  const { hosts, zones } = resolveHosts(source, raw, includes, warnings);
  const versions = [...raw.releases, ...raw.hosts.map(({ os }) => os)].map((each) => each.version);
  const placed = hostUnits(source, raw, hosts);
  const units = resolveUnits(source, ["units"], raw.units, includes, placed);
  const services = new Map<string, NodeIndex>();
  const discovery = resolveDiscovery(raw, hosts.length, services);
  const updateNode = hosts.length + services.size;
  if (raw.update !== undefined) services.set("update", updateNode);
  const containers = resolveContainers(
    source,
    raw.containers,
    hosts.length + services.size,
    services,
  );
  const firstClient = hosts.length + services.size;
  const others = new Map(services);
  nameClients(raw.clients).forEach(({ name }, i) => {
    others.set(name, firstClient + i);
  });
  const names = new Names(
    source,
    hosts,
    zones,
    new Set(versions),
    new Set(units.map((unit) => unit.name)),
    others,
  );
  const clients = resolveClients(source, raw.clients, names, raw.duration, firstClient);
  const releases = resolveReleases(source, raw, names);
  const update = resolveUpdate(source, raw, updateNode, names);
  warnOfDiscovery(source, raw, hosts, discovery, warnings);
  const safeguards = resolveSafeguards(source, raw);
  warnOfImages(placed, containers, warnings);
  warnOfUnusedKeys(source, raw, lockGroups({ hosts }), warnings);
  warnOfUpdateGroups(source, raw, hosts, update, warnings);
  // Plugins may add names, which are checked when they are loaded.
  const invariants = raw.plugins.length === 0 ? options.invariants : undefined;
  const { bugs, ...skipped } = resolveChecks(source, raw, names, invariants);
  const allowUntested = [...raw.allow_untested, ...(raw.real_addons ? [REAL_ADDONS] : [])];
  const scenario: Scenario = {
    orrery: SCENARIO_VERSION,
    name: raw.name,
    about: raw.about.trim(),
    source: raw.source,
    assumptions: raw.assumptions,
    ...(raw.sometimes.length === 0 ? {} : { sometimes: raw.sometimes }),
    duration: raw.duration,
    ...(raw.date === undefined ? {} : { date: raw.date }),
    ...resolveTimeZones(source, raw, hosts),
    etcd: {
      version: raw.etcd.version,
      heartbeat: raw.etcd.heartbeat.low,
      election: raw.etcd.election.low,
      snapshotCount: raw.etcd.snapshot_count.low,
      ...(raw.etcd.catch_up_entries === undefined
        ? {}
        : { catchUpEntries: raw.etcd.catch_up_entries.low }),
      fidelity: raw.etcd.fidelity ?? "raft",
    },
    fleet: {
      agentTtl: raw.fleet.agent_ttl.low,
      engineReconcile: raw.fleet.engine_reconcile_interval.low,
      etcdRequestTimeout: raw.fleet.etcd_request_timeout.low,
      enableGrpc: raw.fleet.enable_grpc,
    },
    discovery,
    zones,
    hosts,
    releases,
    update,
    network: resolveNetwork(raw, names),
    processes: resolveProcesses(raw, names),
    units,
    ...(containers === null ? {} : { containers }),
    ...resolveUsers(source, raw.users, names, containers),
    ...(raw.reboot.lock_expires === undefined ? {} : { lockExpiry: raw.reboot.lock_expires }),
    timeline: resolveTimeline(source, raw, names, update),
    ...resolveOperators(source, raw.operators, names, raw.duration),
    faults: resolveFaults(source, raw, names),
    safeguards,
    bugs,
    ...resolvePlugins(raw, includes, options.file),
    ...(allowUntested.length === 0 ? {} : { allowUntested }),
    ...skipped,
    clients,
    probe: raw.probe ?? null,
    expect: resolveExpectations(source, ["expect"], raw.expect, {
      names,
      duration: raw.duration,
      probed: raw.probe !== undefined,
      used: raw.users !== undefined,
      invariants,
      hasPlugins: raw.plugins.length > 0,
    }),
    counterfactual: null,
    variants: {},
    ...resolveDraws(source, raw, hosts, clients),
    ...resolveStart(source, raw, names, safeguards.maxReboots),
    ...resolveWithoutEtcd(source, raw, hosts),
    ...resolveServers(
      source,
      raw,
      hosts,
      (name) => options.client ?? clientSpecOf(name, includes, options.file),
      options.isRehearsal === true,
    ),
    ...resolveLocalhost(source, raw, hosts),
    ...(raw.dependencies && {
      dependencies: names
        .hostList(["dependencies"], raw.dependencies)
        .flatMap((node) => hosts[node]?.name ?? []),
    }),
    ...(raw.quiet_time === undefined ? {} : { quietTime: raw.quiet_time }),
    ...resolveKubernetes(source, raw, hosts, names, includes),
  };
  return withAccepted(scenario, raw.accept);
}

function resolveWithoutEtcd(
  source: SourceDocument,
  raw: RawScenario,
  hosts: Scenario["hosts"],
): Pick<Scenario, "withoutEtcd"> {
  if (!raw.without_etcd) return {};
  const member = hosts.find((host) => host.member);
  if (member !== undefined) {
    source.report(
      ["without_etcd"],
      "E_SCENARIO_VALUE",
      `the member ${member.name}`,
      "no etcd member",
      "Give its group `member: false`, or remove `without_etcd`.",
    );
  }
  return { withoutEtcd: true };
}

function resolveServers(
  source: SourceDocument,
  { procfile, workload }: RawScenario,
  hosts: Scenario["hosts"],
  readModule: (name: string) => PluginSpec | undefined,
  isRehearsal: boolean,
): Pick<Scenario, "procfile" | "workload"> {
  for (const [key, names = []] of Object.entries({
    procfile: procfile?.hosts,
    workload: workload && [workload.host],
  })) {
    for (const name of names.filter((each) => hosts.every((host) => host.name !== each)))
      source.report([key], "E_SCENARIO_VALUE", name, "the name of a host", "Add it to `hosts`.");
  }
  return {
    ...(procfile && { procfile }),
    ...(workload && { workload: resolveClient(source, workload, readModule, isRehearsal) }),
  };
}

function resolveLocalhost(
  source: SourceDocument,
  { localhost }: RawScenario,
  hosts: Scenario["hosts"],
): Pick<Scenario, "localhost"> {
  if (localhost === undefined) return {};
  for (const [port, host] of Object.entries(localhost)) {
    if (
      /^[1-9]\d*$/.test(port) &&
      Number(port) <= 65_535 &&
      hosts.some(({ name }) => name === host)
    )
      continue;
    source.report(
      ["localhost", port],
      "E_SCENARIO_VALUE",
      `${port}: ${host}`,
      "a port from 1 to 65535, and the name of a host",
      `Write, for example, 6379: ${hosts[0]?.name}.`,
    );
  }
  return { localhost };
}

function resolveDiscovery(
  raw: RawScenario,
  node: NodeIndex,
  services: Map<string, NodeIndex>,
): DiscoverySpec | null {
  if (raw.discovery === undefined) return null;
  services.set("discovery", node);
  const { url, size } = raw.discovery;
  return { node, url, token: url.slice(url.lastIndexOf("/") + 1), size };
}

function resolveReleases(source: SourceDocument, raw: RawScenario, names: Names): Release[] {
  const releases = new Map<string, Release>();
  raw.releases.forEach((release, i) => {
    if (releases.has(release.version)) {
      const found = `a second release ${release.version}`;
      const path = ["releases", i, "version"];
      source.report(
        path,
        "E_SCENARIO_DUPLICATE",
        found,
        "each release once",
        "Merge the two entries.",
      );
    }
    const defects = release.defects.map(({ hosts, share, from, ...defect }, n): Defect => {
      const path = ["releases", i, "defects", n, "hosts"];
      if ("skipping" in defect && defect.skipping !== undefined) {
        names.release(["releases", i, "defects", n, "skipping"], defect.skipping);
      }
      const somewhere = {
        ...(hosts === undefined ? {} : { hosts: names.hostList(path, hosts) }),
        ...(share === undefined ? {} : { sharePpm: share }),
        ...(from === undefined ? {} : { from }),
      };
      if (defect.kind !== "network") return { ...defect, ...somewhere };
      return { kind: "network", lossPpm: defect.loss, delay: defect.delay, ...somewhere };
    });
    releases.set(release.version, {
      version: release.version,
      size: release.size,
      etcd: release.etcd ?? null,
      defects,
    });
  });
  for (const { os } of raw.hosts) {
    if (releases.has(os.version)) continue;
    releases.set(os.version, { version: os.version, size: 300_000_000, etcd: null, defects: [] });
  }
  return [...releases.values()];
}

function resolveUnits(
  source: SourceDocument,
  at: Path,
  raw: RawScenario["units"],
  includes: Includes,
  placed: PlacedUnit[],
): UnitSpec[] {
  return Object.entries(raw).map(([name, unit]) => {
    const path: Path = [...at, name];
    const inline = typeof unit === "string";
    const text = inline ? unit : includes.file([...path, "file"], unit.file);
    if (text !== null) {
      checkUnitFile(source, inline ? path : [...path, "file"], text);
      placed.push({
        unit: name,
        text,
        at: (line) =>
          inline ? source.positionWithin(path, line, 1) : { file: unit.file, line, column: 1 },
      });
    }
    return { name, text: text ?? "" };
  });
}

/** Returns the unit files in the cloud-configs of all host groups. */
function hostUnits(
  source: SourceDocument,
  raw: RawScenario,
  hosts: Scenario["hosts"],
): PlacedUnit[] {
  return raw.hosts.flatMap((group, i) => {
    const host = hosts.find((each) => each.group === (group.group ?? group.name));
    const text = host?.cloudConfig;
    if (host?.ignition !== undefined) {
      const at = () => source.position(["hosts", i, userDataKey(group)]);
      return unitsOfFirstBoot(host.ignition).map(({ unit, text }) => ({ unit, text, at }));
    }
    const included = group.cloud_config_file ?? null;
    return unitsOfCloudConfig(source, ["hosts", i, "cloud_config"], text ?? "", included);
  });
}

function resolveProcesses(raw: RawScenario, names: Names): ProcessSpec[] {
  const processes = Object.entries(raw.processes).map(
    ([match, process]): ProcessSpec => ({
      match,
      readyAfter: process.ready_after,
      exits: process.exits === "never" ? null : process.exits,
      stopTakes: process.stop_takes === "never" ? null : process.stop_takes,
      ...(process.hosts === undefined
        ? {}
        : { hosts: names.hostList(["processes", match, "hosts"], process.hosts) }),
    }),
  );
  processes.push({
    match: "*",
    readyAfter: { low: 0, high: 0 },
    exits: null,
    stopTakes: { low: 10_000, high: 10_000 },
  });
  return processes;
}

type RawLink = RawScenario["network"]["default"];

function resolveNetwork(raw: RawScenario, names: Names): NetworkSpec {
  const link = ({ latency, loss, duplicate, bandwidth }: RawLink): LinkSpec => ({
    latency,
    lossPpm: loss,
    duplicatePpm: duplicate,
    bandwidth: bandwidth ?? null,
  });
  const zone = (i: number, side: number, name: string): number => {
    const index = names.zones.indexOf(name);
    if (index < 0)
      names.unknown(["network", "links", i, "between", side], "zone", name, names.zones);
    return index;
  };
  const { network } = raw;
  return {
    ...(network.transport === "tcp" && { transport: "tcp" }),
    default: link(network.default),
    betweenZones: link(network.between_zones ?? network.default),
    services: link(network.services),
    clients: link(network.clients ?? network.default),
    links: network.links.map((entry, i) => {
      const ends = [zone(i, 0, entry.between[0]), zone(i, 1, entry.between[1])] as const;
      return { zones: [Math.min(...ends), Math.max(...ends)], link: link(entry) };
    }),
  };
}

function resolveSafeguards(source: SourceDocument, raw: RawScenario): Safeguards {
  const { etcd } = raw;
  const settings = { pre_vote: "etcd's --pre-vote", check_quorum: "Raft's CheckQuorum" } as const;
  for (const key of ["pre_vote", "check_quorum"] as const) {
    if (raw.safeguards[key] === undefined || etcd[key] === undefined) continue;
    source.report(
      ["safeguards", key],
      "E_SCENARIO_DUPLICATE",
      `${key} here and under etcd`,
      "one of them",
      `Remove one of them. Both set ${settings[key]}.`,
      "key",
    );
  }
  const defaults = electionDefaults(etcd.version);
  const preVote = etcd.pre_vote ?? defaults.preVote;
  const checkQuorum = etcd.check_quorum ?? defaults.checkQuorum;
  const maxReboots = raw.reboot.max_reboots ?? NO_SAFEGUARDS.maxReboots;
  return withGiven({ ...NO_SAFEGUARDS, preVote, checkQuorum, maxReboots }, raw.safeguards);
}

function withGiven(base: Safeguards, given: RawSafeguards): Safeguards {
  return {
    rebootHealthGate: given.reboot_health_gate ?? base.rebootHealthGate,
    quorumGate: given.quorum_gate ?? base.quorumGate,
    markGoodGate: given.mark_good_gate ?? base.markGoodGate,
    removeBeforeAdd: given.remove_before_add ?? base.removeBeforeAdd,
    preVote: given.pre_vote ?? base.preVote,
    checkQuorum: given.check_quorum ?? base.checkQuorum,
    fleetProfile: given.fleet_profile ?? base.fleetProfile,
    ...((given.update_profile ?? base.updateProfile) === "fixed" ? { updateProfile: "fixed" } : {}),
    maxReboots: given.max_reboots ?? base.maxReboots,
    agentTtl: given.agent_ttl ?? base.agentTtl,
  };
}

const DISCOVERY_URL = /https?:\/\/[^\s/"']+\/[0-9a-f]{32}\b/g;
const ANY_DISCOVERY_URL = /(?<=(?:--discovery|ETCD_DISCOVERY)[= ]["']?)https?:\/\/[^\s"']+/g;

/**
 * Warns of keys and actions that have no effect. They remain valid, because scenarios may have them.
 *
 * @param groups - groups of all reboot locks
 */
function warnOfUnusedKeys(
  source: SourceDocument,
  raw: RawScenario,
  groups: readonly string[],
  warnings: Diagnostic[],
): void {
  const warn = (path: Path, why: string): void => {
    warnings.push({
      code: "E_SCENARIO_UNKNOWN_KEY",
      severity: "warning",
      position: source.position(path, "key"),
      found: `the key "${path.filter((step) => typeof step === "string").join(".")}"`,
      expected: "only keys that have an effect",
      advice: `Remove it. ${why}`,
    });
  };
  if (raw.etcd.fidelity !== undefined) {
    warn(["etcd", "fidelity"], "Members always exchange Raft messages.");
  }
  raw.releases.forEach((release, i) => {
    if (release.etcd === undefined) return;
    warn(["releases", i, "etcd"], "All hosts run the version in `etcd.version`.");
  });
  raw.timeline.forEach((entry, i) => {
    if (entry.do !== "set-max" || entry.group !== undefined || groups.includes("")) return;
    warnings.push({
      code: "E_SCENARIO_VALUE",
      severity: "warning",
      position: source.position(["timeline", i]),
      found: "set-max for the lock without a group",
      expected: `a group that hosts use: ${groups.join(", ")}`,
      advice: `Add \`group: ${groups[0]}\`.`,
    });
  });
  if (raw.update !== undefined) return;
  raw.hosts.forEach((group, i) => {
    if (group.update_group === undefined) return;
    warn(["hosts", i, "update_group"], "The scenario has no update service; `update:` adds one.");
  });
}

/** Warns of unknown discovery tokens: mostly a mistake, but a scenario may need one. */
function warnOfDiscovery(
  source: SourceDocument,
  raw: RawScenario,
  hosts: Scenario["hosts"],
  discovery: DiscoverySpec | null,
  warnings: Diagnostic[],
): void {
  raw.hosts.forEach((group, i) => {
    const host = hosts.find((each) => each.group === (group.group ?? group.name));
    const text = [host?.cloudConfig, ...Object.values(host?.ignition?.files ?? {})].join("\n");
    // A cloud-config has a check of its own for a URL without a token.
    const pattern = host?.ignition === undefined ? DISCOVERY_URL : ANY_DISCOVERY_URL;
    for (const [url] of text.matchAll(pattern)) {
      if (url === discovery?.url) continue;
      warnings.push({
        code: "E_SCENARIO_REFERENCE",
        severity: "warning",
        position: source.position(["hosts", i, userDataKey(group)]),
        found: `the discovery URL ${url}`,
        expected: discovery === null ? "a scenario with `discovery`" : discovery.url,
        advice:
          "Use the same URL in both places. Hosts with an unknown token never form a cluster.",
      });
    }
  });
  const present = hosts.filter((host) => host.present).length;
  if (discovery !== null && discovery.size > present) {
    warnings.push({
      code: "E_SCENARIO_VALUE",
      severity: "warning",
      position: source.position(["discovery", "size"]),
      found: `a discovery size of ${discovery.size} with ${present} hosts`,
      expected: `at most ${present}`,
      advice: "Reduce the size, or add hosts. Members wait until that many have registered.",
    });
  }
}

/** Drops problems that a variant has in common with the scenario, whose own are the first `count`. */
function withoutRepeats(problems: readonly Diagnostic[], count: number): readonly Diagnostic[] {
  const keyOf = ({ position, found }: Diagnostic) => JSON.stringify([position, found]);
  const known = new Set(problems.slice(0, count).map(keyOf));
  return problems.filter((each, i) => {
    if (i < count) return true;
    const isNew = !known.has(keyOf(each));
    known.add(keyOf(each));
    return isNew;
  });
}

function inOrder(problems: readonly Diagnostic[]): Diagnostic[] {
  return problems.toSorted(
    (left, right) =>
      left.position.line - right.position.line || left.position.column - right.position.column,
  );
}

function refuse(
  file: string,
  code: Diagnostic["code"],
  found: string,
  expected: string,
  advice: string,
): Parsed<never> {
  return failedIn(file, found, expected, advice, code);
}
