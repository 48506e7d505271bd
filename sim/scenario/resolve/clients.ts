import { NO_REQUESTS, WORKLOAD_OPS } from "../../../core/clients/workload/index.js";
import type { ClientSpec } from "../scenario.js";
import type { RawClientGroup } from "../schema/clients.js";
import type { HostSpec } from "../spec/host.js";
import { MIXES } from "../spec/mixes.js";
import { writeDuration } from "../values/quantity.js";
import type { Path, SourceDocument } from "../yaml/document.js";
import type { Names } from "./names.js";

/** The name of a client, with the index of its group and its place in the group. */
export interface ClientName {
  readonly name: string;
  readonly group: number;
  readonly place: number;
}

/** Names all clients: GROUP, or with a count GROUP-1, GROUP-2 and so on. */
export function nameClients(groups: readonly RawClientGroup[]): ClientName[] {
  return groups.flatMap(({ group: name, count }, group) =>
    count === undefined
      ? [{ name, group, place: 0 }]
      : Array.from({ length: count.high }, (_, place) => ({
          name: `${name}-${place + 1}`,
          group,
          place,
        })),
  );
}

/** Resolves the clients of a scenario. Their nodes start at `first`. */
export function resolveClients(
  source: SourceDocument,
  groups: readonly RawClientGroup[],
  names: Names,
  duration: number,
  first: number,
): ClientSpec[] {
  const taken = new Set(names.hosts.map((host) => host.name));
  return nameClients(groups).flatMap(({ name, group: index, place }, i): ClientSpec[] => {
    const group = groups[index];
    if (group === undefined) return [];
    const path: Path = ["clients", index];
    if (taken.has(name)) {
      const found = `a second ${name}`;
      source.report(
        [...path, "group"],
        "E_SCENARIO_DUPLICATE",
        found,
        "names of hosts and clients used once",
        "Rename the group.",
      );
    }
    taken.add(name);
    if (group.explore !== undefined) source.warnOfRetired([...path, "explore"], "explore");
    const until = group.until ?? duration;
    if (group.from > until || until > duration) {
      source.report(
        [...path, group.until === undefined ? "from" : "until"],
        "E_SCENARIO_VALUE",
        `clients from ${writeDuration(group.from)} until ${writeDuration(until)}`,
        `times within the run, which lasts ${writeDuration(duration)}`,
        "Change the times, or make the run longer.",
      );
    }
    return [
      {
        node: first + i,
        name,
        members: membersOf(group, names, path, place),
        from: group.from,
        until,
        keys: group.keys,
        timeout: group.timeout,
        ...(group.value_size === undefined ? {} : { valueBytes: group.value_size.low }),
        does: taskOf(source, group, path),
        ...(group.explore !== undefined && { explored: true as const }),
      },
    ];
  });
}

function membersOf(group: RawClientGroup, names: Names, path: Path, place: number): number[] {
  if (typeof group.members !== "string") {
    return names.hostList([...path, "members"], group.members);
  }
  const all = names.hosts.filter(isMember).map((host) => host.index);
  const one = all[place % Math.max(1, all.length)];
  return group.members === "any" || one === undefined ? all : [one];
}

const isMember = (host: HostSpec): boolean => host.member && host.present;

function taskOf(source: SourceDocument, group: RawClientGroup, path: Path): ClientSpec["does"] {
  const { watch, mix = "etcd", pause } = group;
  const tasks = (["mix", "watch"] as const).filter((key) => group[key] !== undefined);
  if (tasks.length > 1) {
    source.report(
      [...path, tasks[1] ?? "watch"],
      "E_SCENARIO_DUPLICATE",
      `both ${tasks.slice(0, 2).join(" and ")}`,
      "one of them",
      "Make two groups, one for each.",
      "key",
    );
  }
  if (watch !== undefined) {
    const { from, before, after, lasts, progress, stalls } = watch;
    const task = { kind: "watches", from, before, after, lasts, progressEvery: progress } as const;
    return stalls ? { ...task, stalls } : task;
  }
  const weights = typeof mix === "string" ? { ...NO_REQUESTS, ...MIXES[mix] } : mix;
  if (WORKLOAD_OPS.every((op) => (weights[op] ?? 0) === 0)) {
    source.report(
      [...path, "mix"],
      "E_SCENARIO_VALUE",
      "a mix without requests",
      "at least one weight above 0",
      "Add put: 1, for example.",
    );
  }
  return { kind: "requests", mix: weights, pause };
}
