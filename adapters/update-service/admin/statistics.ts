import { DAY } from "../../../core/kernel/index.js";
import {
  compareNebraskaVersions,
  type InstanceStatus,
  targetOf,
} from "../../../core/models/update/index.js";
import type { Census } from "../../../core/operate/update-server/index.js";
import { STATUSES } from "../../../core/operate/update-server/index.js";
import { type Call, type Json, lookUp, type Route } from "./call.js";
import { GROUP, groupOf } from "./groups.js";
import { recentInstances } from "./instances.js";
import { lookBack } from "./values.js";

/** The hosts of a group in numbers. */
export const STATISTICS: readonly Route[] = [
  ["get", `${GROUP}/version_breakdown`, versionBreakdown],
  ["get", `${GROUP}/instances_stats`, statusCounts],
  ["get", `${GROUP}/version_timeline`, (call) => timeline(call, versionsOf, 0)],
  ["get", `${GROUP}/status_timeline`, (call) => timeline(call, statusesOf, {})],
];

function tally<Key>(keys: readonly Key[]): Map<Key, number> {
  const counts = new Map<Key, number>();
  for (const key of keys) counts.set(key, (counts.get(key) ?? 0) + 1);
  return counts;
}

function versionBreakdown(call: Call): Json[] {
  const versions = recentInstances(call, DAY).map(({ version }) => version);
  return [...tally(versions)]
    .sort(([left], [right]) => compareNebraskaVersions(right, left))
    .map(([version, instances]) => ({
      version,
      instances,
      // Nebraska's description demands this spelling.
      instance: instances,
      percentage: (100 * instances) / versions.length,
    }));
}

const COUNTED: Readonly<Record<string, InstanceStatus>> = {
  undefined: "Undefined",
  update_granted: "UpdateGranted",
  error: "Error",
  complete: "Complete",
  installed: "Installed",
  downloaded: "Downloaded",
  downloading: "Downloading",
  // Nebraska sends the first, but its description demands the second.
  onhold: "OnHold",
  onHold: "OnHold",
};

/** A host that runs the group's release without ever having had a grant counts as complete. */
function statusCounts(call: Call): Json {
  const app = call.app();
  const target = targetOf(app.service, groupOf(app, call.part("group")))?.version;
  const statuses = recentInstances(call).map(
    ({ status, version }) => status ?? (version === target ? "Complete" : "Undefined"),
  );
  const counts = tally(statuses);
  const named = Object.entries(COUNTED).map(([name, status]) => [name, counts.get(status) ?? 0]);
  return { total: statuses.length, ...Object.fromEntries(named) };
}

/** Returns the census at each step, by its time. All steps have the same keys; `empty` fills the gaps. */
function timeline(call: Call, write: (census: Census) => Json, empty: unknown): Json {
  const { censuses } = lookUp(call.app().groups, "group", call.part("group"));
  const { length, step } = call.query(lookBack).duration;
  const points = Array.from({ length: length / step + 1 }, (_, index): [string, Json] => {
    const time = call.now - length + index * step;
    const census = censuses.findLast(({ at }) => at <= time);
    return [call.time(time), census === undefined ? {} : write(census)];
  });
  const keys = points.flatMap(([, counts]) => Object.keys(counts));
  const gaps = Object.fromEntries(keys.map((key) => [key, empty]));
  return Object.fromEntries(points.map(([time, counts]) => [time, { ...gaps, ...counts }]));
}

function versionsOf({ versions }: Census): Json {
  return Object.fromEntries(versions);
}

function statusesOf({ statuses }: Census): Json {
  const counts: Record<number, Json> = {};
  for (const [status, version, hosts] of statuses) {
    const number = STATUSES.indexOf(status);
    if (status !== null) counts[number] = { ...counts[number], [version]: hosts };
  }
  return counts;
}
