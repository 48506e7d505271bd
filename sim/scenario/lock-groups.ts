import { parseCloudConfig } from "../../core/cloudconfig/index.js";
import type { HostSpec } from "./host-spec.js";

/** Returns the group of a host's reboot lock: `coreos.locksmith.group` in its cloud-config; "" by default. */
export function lockGroupOf(host: Pick<HostSpec, "cloudConfig">): string {
  return settingsOf(host).group;
}

/** Returns the groups of the reboot locks that hosts use: [""] if no host has a group. */
export function lockGroups({ hosts }: { readonly hosts: readonly HostSpec[] }): readonly string[] {
  // The hosts of a group have the same text, and parsing it takes time.
  const texts = new Set(hosts.map(({ cloudConfig }) => cloudConfig));
  const settings = [...texts].map((cloudConfig) => settingsOf({ cloudConfig }));
  const groups = new Set(settings.flatMap(({ locks, group }) => (locks ? [group] : [])));
  return groups.size === 0 ? [""] : [...groups];
}

interface LockSettings {
  readonly group: string;
  /** Whether the host takes the lock before it reboots. */
  readonly locks: boolean;
}

function settingsOf({ cloudConfig }: Pick<HostSpec, "cloudConfig">): LockSettings {
  // Parsing takes time, and most hosts have the default settings.
  if (!/locksmith|reboot-strategy/.test(cloudConfig)) return { group: "", locks: true };
  const parsed = parseCloudConfig(cloudConfig, "");
  if (!parsed.ok) return { group: "", locks: true };
  const { locksmith, update } = parsed.value.coreos;
  const locks = update.rebootStrategy !== "off" && update.rebootStrategy !== "reboot";
  return { group: locksmith.get("group") ?? "", locks };
}
