import { parseCloudConfig } from "../../../core/models/cloudconfig/index.js";
import type { HostSpec } from "../spec/host.js";
import { updateVariables } from "./first-boot.js";

type Configured = Pick<HostSpec, "cloudConfig" | "ignition">;

/** Returns the group of a host's reboot lock: `coreos.locksmith.group` in its cloud-config, or `LOCKSMITHD_GROUP`; "" by default. */
export function lockGroupOf(host: Configured): string {
  return settingsOf(host).group;
}

/** Returns the groups of the reboot locks that hosts use: [""] if no host has a group. */
export function lockGroups({ hosts }: { readonly hosts: readonly HostSpec[] }): readonly string[] {
  // The hosts of a group have the same text, and parsing it takes time.
  const differs = (host: HostSpec, i: number) =>
    host.cloudConfig !== hosts[i - 1]?.cloudConfig || host.ignition !== hosts[i - 1]?.ignition;
  const settings = hosts.filter(differs).map(settingsOf);
  const groups = new Set(settings.flatMap(({ locks, group }) => (locks ? [group] : [])));
  return groups.size === 0 ? [""] : [...groups];
}

interface LockSettings {
  readonly group: string;
  /** Whether the host takes the lock before it reboots. */
  readonly locks: boolean;
}

function settingsOf({ cloudConfig, ignition }: Configured): LockSettings {
  const variables = updateVariables(ignition);
  const settings = (
    group = variables.get("LOCKSMITHD_GROUP") ?? "",
    strategy = "",
  ): LockSettings => ({
    group,
    locks: !["off", "reboot"].includes(strategy || (variables.get("REBOOT_STRATEGY") ?? "")),
  });
  // Parsing takes time, and most hosts have the default settings.
  if (!/locksmith|reboot-strategy/.test(cloudConfig)) return settings();
  const parsed = parseCloudConfig(cloudConfig, "");
  if (!parsed.ok) return settings();
  const { locksmith, update } = parsed.value.coreos;
  return settings(locksmith.get("group"), update.rebootStrategy);
}
