import { APP_ID } from "../../../core/host/index.js";
import type { Micros } from "../../../core/kernel/index.js";
import { aligned } from "../../../core/view/index.js";
import {
  type Action,
  nearest,
  type PolicyChange,
  readCount,
  readDuration,
  type Scenario,
} from "../../../sim/scenario/index.js";
import type { Simulation } from "../../../sim/simulation/index.js";
import { Refusal } from "./refusal.js";

/** What the update service knows of each host: its group, its version, and Nebraska's status of its last update. */
export function listUpdates({ hosts, services }: Simulation): string {
  if (services.update === null) throw new Refusal("this scenario has no update service");
  const instances = [...(services.update.applications.get(APP_ID)?.instances.values() ?? [])];
  if (instances.length === 0) return "no host has asked for updates yet";
  const rows = instances.map(({ host, groupId, version, status, lastUpdateVersion }) => {
    const name = hosts.find(({ config }) => config.machineId === host)?.config.name ?? host;
    const last = lastUpdateVersion === null ? "no update yet" : `${lastUpdateVersion}: ${status}`;
    return [name, groupId, version, last];
  });
  return aligned(rows).join("\n");
}

/** Reads `publish VERSION [CHANNEL]`. */
export function readPublish(
  { releases, update }: Scenario,
  [version = "", channel = update?.channel ?? ""]: readonly string[],
): Action {
  if (update === null) throw new Refusal("this scenario has no update service");
  const channels = update.channels.map((each) => each.channel);
  if (!channels.includes(channel)) {
    throw new Refusal(`unknown channel "${channel}". Channels: ${channels.join(", ")}.`);
  }
  const versions = releases.map((release) => release.version);
  if (!versions.includes(version)) {
    throw new Refusal(`unknown release "${version}". Releases: ${versions.join(", ")}.`);
  }
  return { kind: "publish", channel, version };
}

/** Reads `set-policy KEY=VALUE ...`, with the keys of a timeline's set-policy. */
export function readSetPolicy({ update }: Scenario, words: readonly string[]): Action {
  if (update === null) throw new Refusal("this scenario has no update service");
  const given = new Map<string, string>();
  for (const word of words) {
    const [key = "", value = ""] = word.split(/=(.*)/s, 2);
    if (!KEYS.includes(key)) {
      const like = nearest(key, KEYS);
      const advice = like === null ? `Keys: ${KEYS.join(", ")}.` : `Did you mean ${like}?`;
      throw new Refusal(`unknown key "${key}". ${advice}`);
    }
    given.set(key, value);
  }
  if (given.keys().every((key) => key === "group")) {
    throw new Refusal(`missing change, such as enabled=false. Keys: ${KEYS.join(", ")}.`);
  }
  const read = <Value>(key: string, reader: (text: string) => Value | null, expected: string) => {
    const text = given.get(key);
    if (text === undefined) return null;
    const value = reader(text);
    if (value !== null) return value;
    throw new Refusal(`invalid ${key} "${text}": expected ${expected}`);
  };
  const flag = (key: string) => read(key, readFlag, "true or false");
  const policy: PolicyChange = {
    enabled: flag("enabled"),
    maxUpdatesPerPeriod: read("max_updates_per_period", positive(readCount), "a number from 1"),
    period: read("period", positive(readDuration), "a duration such as 10m"),
    updateTimeout: read("update_timeout", positive(readDuration), "a duration such as 1h"),
    safeMode: flag("safe_mode"),
    officeHours: flag("office_hours"),
  };
  const group = given.get("group") ?? update.group;
  const groups = [update, ...(update.otherGroups ?? [])].map((each) => each.group);
  if (!groups.includes(group)) {
    throw new Refusal(`unknown group "${group}". Groups: ${groups.join(", ")}.`);
  }
  return { kind: "set-policy", policy, group };
}

const KEYS = [
  "group",
  "enabled",
  "max_updates_per_period",
  "period",
  "update_timeout",
  "safe_mode",
  "office_hours",
];

function readFlag(text: string): boolean | null {
  return text === "true" || text === "false" ? text === "true" : null;
}

function positive(read: (text: string) => Micros | null): (text: string) => number | null {
  return (text) => {
    const value = read(text);
    return value !== null && value > 0 ? value : null;
  };
}
