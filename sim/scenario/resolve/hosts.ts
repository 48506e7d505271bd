import { isAgentless } from "../../../core/host/index.js";
import { createGenerator, type Diagnostic, nextUint32 } from "../../../core/kernel/index.js";
import {
  checkUpdate,
  classifyUserData,
  parseCloudConfig,
} from "../../../core/models/cloudconfig/index.js";
import { version } from "../schema/fields.js";
import { resolvePackages } from "../schema/packages.js";
import type { RawHostGroup, RawScenario } from "../schema/schema.js";
import type { HostSpec } from "../spec/host.js";
import type { Path, SourceDocument } from "../yaml/document.js";
import type { Includes } from "../yaml/include.js";
import { mergeCloudConfig } from "../yaml/merge-cloud-config.js";
import { checkCloudConfig } from "./check-texts.js";
import { IgnitionConfigs } from "./ignition.js";
import { ignitionFormat } from "./ignition-format.js";
import { Names } from "./names.js";
import { resolveReboot } from "./reboot.js";
import { defaultUpdateGroup } from "./update.js";

/** Maximum number of hosts in a scenario. */
export const HOSTS_MAX = 10_000;
const ZONES_MAX = 250;
/** Names with a special meaning in lists of hosts. */
export const RESERVED_NAMES: ReadonlySet<string> = new Set([
  "discovery",
  "update",
  "all",
  "exactly-one",
  "none",
]);

/** Resolves the hosts of a scenario: expands groups and distributes their hosts over the zones. */
export function resolveHosts(
  source: SourceDocument,
  raw: RawScenario,
  includes: Includes,
  warnings: Diagnostic[],
): { hosts: HostSpec[]; zones: string[] } {
  const zones: string[] = [];
  const hosts: HostSpec[] = [];
  const ignition = new IgnitionConfigs(source, raw, includes, warnings);
  raw.hosts.forEach((group, i) => {
    const path: Path = ["hosts", i];
    const name = group.group ?? group.name;
    const members = group.count?.high ?? 1;
    if (name === undefined || (group.group !== undefined && group.name !== undefined)) {
      const found = name === undefined ? "neither" : "both group and name";
      source.report(
        path,
        "E_SCENARIO_MISSING_KEY",
        found,
        "either group (with count) or name",
        "Use group for hosts called group-1, group-2, …; name for a single host.",
      );
      return;
    }
    if (group.name !== undefined && group.count !== undefined) {
      source.report(
        [...path, "count"],
        "E_SCENARIO_VALUE",
        "count together with name",
        "group instead of name",
        `Write group: ${name}.`,
      );
      return;
    }
    if (hosts.length + members > HOSTS_MAX) {
      source.report(
        [...path, "count"],
        "E_SCENARIO_VALUE",
        `${hosts.length + members} hosts`,
        `at most ${HOSTS_MAX} hosts`,
        "Simulate a part of the fleet.",
      );
      return;
    }
    checkOs(source, [...path, "os"], group, raw);
    const cloudConfig = ignition.addGroup(path, name, group)
      ? ""
      : groupCloudConfig(source, path, group, includes, warnings);
    if (group.oem_config !== undefined) {
      checkCloudConfig(source, [...path, "oem_config"], group.oem_config, null, warnings);
    }
    if (
      group.only_unit !== undefined &&
      (group.cloud_config ?? group.cloud_config_file ?? group.butane ?? group.oem_config) !==
        undefined
    ) {
      source.report(
        [...path, "only_unit"],
        "E_SCENARIO_VALUE",
        "only_unit beside user data",
        "one of the two",
        "Move the unit into the user data.",
      );
    }
    const settings = resolveReboot(source, raw, path, group, cloudConfig);
    addGroup(source, path, group, name, members, raw, settings, zones, hosts);
  });
  reportTwins(source, hosts, raw);
  const changed = withAdditions(source, raw, hosts, zones, ignition, warnings);
  return { hosts: changed.map((host) => ignition.provision(host)), zones };
}

/** Adds what may name other hosts: the keys for package updates, and the scenario's `cloud_config` and `butane`. */
function withAdditions(
  source: SourceDocument,
  raw: RawScenario,
  hosts: HostSpec[],
  zones: readonly string[],
  ignition: IgnitionConfigs,
  warnings: Diagnostic[],
): HostSpec[] {
  const none = new Set<string>();
  const names = new Names(source, hosts, zones, none, none, new Map());
  const packages = new Map(
    raw.hosts.map((group, i) => [
      group.group ?? group.name,
      resolvePackages(group, ["hosts", i], names),
    ]),
  );
  const result = hosts.map((host) => ({ ...host, ...packages.get(host.group) }));
  const all = (["cloud_config", "butane"] as const).flatMap((key) =>
    Object.entries(raw[key]).map(([selector, addition]) => ({ key, selector, addition })),
  );
  for (const { key, selector, addition } of all) {
    const path: Path = [key, selector];
    if (key === "butane" || ignitionFormat(addition) !== null) {
      ignition.addTo(
        names.hostList(path, [selector]).flatMap((node) => hosts[node] ?? []),
        path,
        addition,
      );
      continue;
    }
    checkCloudConfig(source, path, addition, null, warnings);
    const merged = new Map<string, string>();
    for (const node of names.hostList(path, [selector])) {
      const host = result[node];
      if (host === undefined) continue;
      const old = host.cloudConfig;
      const cloudConfig = merged.getOrInsertComputed(old, () => mergeCloudConfig(old, addition));
      result[node] = { ...host, cloudConfig };
    }
  }
  return result;
}

function groupCloudConfig(
  source: SourceDocument,
  path: Path,
  group: RawHostGroup,
  includes: Includes,
  warnings: Diagnostic[],
): string {
  const text = includes.text(
    path,
    group.cloud_config,
    "cloud_config",
    group.cloud_config_file,
    "cloud_config_file",
  );
  if (text === null || text === "") return "";
  const key = group.cloud_config === undefined ? "cloud_config_file" : "cloud_config";
  const file = group.cloud_config_file ?? null;
  const found: Diagnostic[] = [];
  checkCloudConfig(source, [...path, key], text, file, found);
  warnings.push(...found.filter((warning) => !wasValid(warning, group.os.version)));
  const line = lineOfOldEtcd(text);
  if (line > 0) {
    warnings.push({
      code: "E_CLOUD_CONFIG",
      severity: "warning",
      position:
        file === null ? source.positionWithin([...path, key], line, 1) : { file, line, column: 1 },
      found: "etcd 0.4 (`coreos.etcd`, etcd.service)",
      expected: "`coreos.etcd2` and etcd2.service",
      advice: "etcd 0.4 is not modelled. etcd.service starts, but does nothing.",
    });
  }
  return text;
}

/** Whether the validator rejects a value that the coreos-cloudinit of this OS version accepted. */
function wasValid({ found }: Diagnostic, osVersion: string): boolean {
  const rebootStrategy = /^invalid value (\S+)$/.exec(found)?.[1];
  if (rebootStrategy === undefined) return false;
  const update = { rebootStrategy, group: "", server: "" };
  return checkUpdate(update) !== null && checkUpdate(update, osVersion) === null;
}

/** Returns the line of a cloud-config that sets options of etcd 0.4 or starts it, or 0. */
function lineOfOldEtcd(text: string): number {
  if (classifyUserData(text) !== "cloud-config") return 0;
  const parsed = parseCloudConfig(text, "");
  if (!parsed.ok) return 0;
  const { etcd, units } = parsed.value.coreos;
  const starts = (service: string) =>
    units.some(
      ({ name, command, enable }) => name === service && (enable || command.endsWith("start")),
    );
  const isReplaced = units.some(({ name, content }) => name === "etcd.service" && content !== "");
  if (isReplaced || !(starts("etcd.service") || (etcd.size > 0 && !starts("etcd2.service")))) {
    return 0;
  }
  return text.split("\n").findIndex((line) => /^\s+etcd:|\betcd\.service\b/.test(line)) + 1;
}

function addGroup(
  source: SourceDocument,
  path: Path,
  group: RawHostGroup,
  name: string,
  members: number,
  raw: RawScenario,
  { cloudConfig, ...reboot }: ReturnType<typeof resolveReboot>,
  zones: string[],
  hosts: HostSpec[],
): void {
  const dealt = (group.zones ?? ["a"]).map((zone) => zoneIndex(zones, zone));
  if (zones.length > ZONES_MAX) {
    const found = `${zones.length} zones`;
    source.report([...path, "zones"], "E_SCENARIO_VALUE", found, `at most ${ZONES_MAX}`, "");
    return;
  }
  const seats = raw.discovery?.size ?? HOSTS_MAX;
  let seated = hosts.filter((host) => host.member).length;
  for (let n = 0; n < members; n++) {
    const index = hosts.length;
    const zone = dealt[n % dealt.length] ?? 0;
    const hostName = group.name ?? `${name}-${n + 1}`;
    const member = group.member ?? (group.present && seated < seats);
    if (member) seated++;
    hosts.push({
      index,
      name: hostName,
      group: name,
      zone,
      address: address(group.address, zone, n, index),
      machineId: group.machine_id ?? machineId(hostName),
      present: group.present,
      member,
      osVersion: group.os.version,
      ...osOf(group),
      updateGroup: group.update_group ?? defaultUpdateGroup(raw.update),
      metadata: group.metadata,
      ...(Object.keys(group.labels).length === 0 ? {} : { labels: group.labels }),
      ...reboot,
      cloudConfig,
      ...(group.oem_config === undefined ? {} : { oemConfig: group.oem_config }),
      ...(group.only_unit === undefined ? {} : { onlyUnit: group.only_unit }),
      boot: group.boot,
      disk: group.disk,
      clock: {
        offset: group.clock.offset,
        driftPpm: group.clock.drift,
        ...(group.clock.sync === undefined ? {} : { sync: group.clock.sync }),
      },
    });
  }
}

function osOf({ os, install }: RawHostGroup): Partial<HostSpec> {
  return {
    ...(os.family === "coreos" ? {} : { osFamily: os.family }),
    ...(os.id === undefined ? {} : { osId: os.id }),
    ...(os.attempts === undefined ? {} : { bootAttempts: os.attempts }),
    ...(os.marks_good === undefined ? {} : { marksGood: os.marks_good }),
    ...(install === undefined ? {} : { install }),
  };
}

/** Reports settings of an OS that its family lacks, and a version that the update service cannot order. */
function checkOs(source: SourceDocument, path: Path, { os }: RawHostGroup, raw: RawScenario): void {
  const isCounted = os.family === "rauc" || os.family === "sysupdate";
  for (const key of ["attempts", "marks_good"] as const) {
    if (isCounted || os[key] === undefined) continue;
    const found = `${key} for the family ${os.family}`;
    const expected = "the family rauc or sysupdate";
    source.report([...path, key], "E_SCENARIO_VALUE", found, expected, "Remove it.", "key");
  }
  if (raw.update === undefined || isAgentless(os.family)) return;
  if (version.safeParse(os.version).success) return;
  const advice = "The update service compares versions by their numbers.";
  const expected = "a version such as 1010.0.0";
  source.report([...path, "version"], "E_SCENARIO_VALUE", `"${os.version}"`, expected, advice);
}

function reportTwins(source: SourceDocument, hosts: readonly HostSpec[], raw: RawScenario): void {
  const groupOf = (host: HostSpec): Path => {
    const i = raw.hosts.findIndex((group) => (group.group ?? group.name) === host.group);
    return ["hosts", Math.max(i, 0)];
  };
  const names = new Set<string>();
  const groups = new Set(hosts.map((host) => host.group));
  const addresses = new Map<string, string>();
  for (const host of hosts) {
    if (RESERVED_NAMES.has(host.name) || RESERVED_NAMES.has(host.group)) {
      const found = `a host or group called ${host.group}`;
      const taken = [...RESERVED_NAMES].join(", ");
      source.report(groupOf(host), "E_SCENARIO_DUPLICATE", found, `a name other than ${taken}`, "");
    }
    if (names.has(host.name) || (groups.has(host.name) && host.name !== host.group)) {
      source.report(
        groupOf(host),
        "E_SCENARIO_DUPLICATE",
        `a second ${host.name}`,
        "unique names of hosts and groups",
        "Rename one of the groups.",
      );
    }
    names.add(host.name);
    const twin = addresses.get(host.address);
    if (twin !== undefined) {
      source.report(
        [...groupOf(host), "address"],
        "E_SCENARIO_DUPLICATE",
        `address ${host.address} for ${host.name}, which is the address of ${twin}`,
        "a unique address for each host",
        "Change the first address of one group.",
      );
    }
    addresses.set(host.address, host.name);
  }
}

function zoneIndex(zones: string[], zone: string): number {
  const known = zones.indexOf(zone);
  return known >= 0 ? known : zones.push(zone) - 1;
}

/** Returns the group's first address plus `n`, or 10.zone.x.y derived from the host's index. */
function address(first: string | undefined, zone: number, n: number, index: number): string {
  if (first === undefined) {
    const low = index + 10;
    return `10.${zone}.${low >>> 8}.${low & 255}`;
  }
  const value = first.split(".").reduce((sum, part) => sum * 256 + Number(part), 0) + n;
  return [24, 16, 8, 0].map((shift) => Math.floor(value / 2 ** shift) % 256).join(".");
}

/**
 * Derives a machine id from the host's name alone, so that a new host does not change the others'.
 */
function machineId(name: string): string {
  const generator = createGenerator(0, `machine-id/${name}`);
  let id = "";
  for (let i = 0; i < 4; i++) id += nextUint32(generator).toString(16).padStart(8, "0");
  return id;
}
