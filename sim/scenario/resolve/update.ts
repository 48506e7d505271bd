import type { Diagnostic, NodeIndex } from "../../../core/kernel/index.js";
import { parseCloudConfig } from "../../../core/models/cloudconfig/index.js";
import { resolveServicePolicy } from "../policy/resolve.js";
import type { GroupPolicySpec } from "../policy/rollout-policy.js";
import type { RawScenario } from "../schema/schema.js";
import type { RawPolicy, RawUpdate } from "../schema/update.js";
import type { HostSpec } from "../spec/host.js";
import {
  type NodeOperatorSpec,
  type UpdateGroup,
  type UpdateSpec,
  updateGroups,
} from "../spec/update.js";
import type { Path, SourceDocument } from "../yaml/document.js";
import { nearest } from "../yaml/issues.js";
import { updateVariables } from "./first-boot.js";
import { userDataKey } from "./ignition.js";
import type { Names } from "./names.js";

/** Resolves the update service with its groups and channels, also those that only the timeline names. */
export function resolveUpdate(
  source: SourceDocument,
  raw: RawScenario,
  node: NodeIndex,
  names: Names,
): UpdateSpec | null {
  const { update } = raw;
  if (update === undefined) return null;
  const written = writtenGroups(source, update);
  const groups = written.map(({ name, path, raw: own }): UpdateGroup & { version: string } => ({
    group: name,
    channel: own.channel ?? "stable",
    policy: resolvePolicy(path, own, names),
    version: own.version ?? "",
  }));
  const channels = new Map<string, string>();
  groups.forEach(({ channel, version }, i) => {
    const path = written[i]?.path ?? [];
    const other = channels.get(channel);
    if (version !== "") names.release([...path, "version"], version);
    if (other !== undefined && other !== "" && version !== "" && other !== version) {
      const found = `${version} for the channel ${channel}, which already has ${other}`;
      const advice = "Give the group a channel of its own, or remove its version.";
      source.report([...path, "version"], "E_SCENARIO_DUPLICATE", found, "one release", advice);
    }
    if (version !== "" || other === undefined) channels.set(channel, version);
  });
  const policy = resolvePolicy(["update"], update, names);
  const followed = new Set(groups.map(({ group }) => group));
  for (const entry of raw.timeline) {
    if (entry.do !== "publish" || entry.channel === undefined) continue;
    const { channel } = entry;
    const isNew = !channels.has(channel) && !followed.has(channel);
    if (!isNew || !names.hosts.some((host) => updateGroupOf(host) === channel)) continue;
    channels.set(channel, "");
    groups.push({ group: channel, channel, policy, version: "" });
  }
  const [first, ...others] = groups.map(({ version: _, ...group }) => group);
  if (first === undefined) return null;
  const { floors = [] } = update;
  for (const [i, floor] of floors.entries()) names.release(["update", "floors", i], floor);
  return {
    node,
    ...first,
    channels: [...channels].map(([channel, version]) => ({ channel, version })),
    ...(others.length === 0 ? {} : { otherGroups: others }),
    checks: { first: update.first_check, every: update.check_every },
    ...(floors.length === 0 ? {} : { floors }),
    ...(update.grant_delay === undefined ? {} : { grantDelay: update.grant_delay }),
    ...(update.fleet_lock === undefined ? {} : { fleetLock: update.fleet_lock }),
    ...(update.operator === undefined ? {} : { operator: resolveOperator(update.operator) }),
  };
}

function resolveOperator({
  drain,
  max_concurrent: maxConcurrent,
}: NonNullable<RawUpdate["operator"]>): NodeOperatorSpec {
  return { maxConcurrent, drain: drain === "never" ? null : drain };
}

interface WrittenGroup {
  readonly name: string;
  readonly path: Path;
  readonly raw: Omit<RawUpdate, "group" | "groups" | "first_check" | "check_every" | "operator">;
}

/** Returns the groups with the keys that apply to all of them. */
function writtenGroups(source: SourceDocument, update: RawUpdate): WrittenGroup[] {
  const { group, groups, first_check: _, check_every: __, ...common } = update;
  const path = ["update"];
  if (groups === undefined) {
    if (update.version === undefined) {
      const expected = "the release that the channel has when the run starts";
      source.report(path, "E_SCENARIO_MISSING_KEY", 'no "version"', expected, "Add it.");
    }
    return [{ name: group ?? "default", path, raw: common }];
  }
  const names = Object.keys(groups);
  if (group !== undefined || names.length === 0) {
    const found = group === undefined ? "no group" : "both group and groups";
    const advice = `Write groups: { ${group ?? "stable"}: {} }.`;
    source.report([...path, "groups"], "E_SCENARIO_VALUE", found, "groups by name", advice, "key");
  }
  return names.map((name) => {
    const own = Object.entries(groups[name] ?? {}).filter(([, value]) => value !== undefined);
    return {
      name,
      path: [...path, "groups", name],
      raw: { ...common, ...Object.fromEntries(own) },
    };
  });
}

/** Returns the group of hosts that name none. */
export function defaultUpdateGroup(update: RawUpdate | undefined): string {
  const names = Object.keys(update?.groups ?? {});
  const [only = "default", ...more] = names;
  if (more.length === 0) return update?.group ?? only;
  return names.includes("stable") ? "stable" : "default";
}

function resolvePolicy(path: Path, raw: Partial<RawPolicy>, names: Names): GroupPolicySpec {
  // Each run draws its own value of a range.
  const lowest = {
    max_updates_per_period: raw.max_updates_per_period?.low,
    period: raw.period?.low,
    update_timeout: raw.update_timeout?.low,
  };
  return resolveServicePolicy({ ...raw, ...lowest }, { path, names });
}

/** Returns the group that a host reports to the update service. */
export function updateGroupOf(
  host: Pick<HostSpec, "cloudConfig" | "updateGroup" | "ignition">,
): string {
  const before = updateVariables(host.ignition).get("GROUP") ?? host.updateGroup;
  // Parsing takes time, and most hosts don't set it.
  if (!/\bgroup\b/.test(host.cloudConfig)) return before;
  const config = parseCloudConfig(host.cloudConfig, "");
  const set = config.ok ? config.value.coreos.update.group : "";
  return set === "" ? before : set;
}

/** Warns of hosts whose update group the update service does not know. */
export function warnOfUpdateGroups(
  source: SourceDocument,
  raw: RawScenario,
  hosts: readonly HostSpec[],
  update: UpdateSpec | null,
  warnings: Diagnostic[],
): void {
  if (update === null) return;
  const known = updateGroups(update).map(({ group }) => group);
  raw.hosts.forEach((group, i) => {
    const host = hosts.find((each) => each.group === (group.group ?? group.name));
    if (host === undefined) return;
    const written = updateGroupOf(host);
    if (known.includes(written)) return;
    const key = written !== host.updateGroup ? userDataKey(group) : "update_group";
    const meant = nearest(written, known);
    const advice =
      meant === null ? "Use the same name in both places." : `Did you mean "${meant}"?`;
    warnings.push({
      code: "E_SCENARIO_REFERENCE",
      severity: "warning",
      position: source.position(["hosts", i, key]),
      found: `the update group "${written}" of ${host.group}`,
      expected:
        known.length === 1
          ? `the group of the update service, "${known[0]}"`
          : `a group of the update service: ${known.join(", ")}`,
      advice: `${advice} The service refuses hosts of an unknown group.`,
    });
  });
}
