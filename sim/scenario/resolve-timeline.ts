import type { NodeIndex } from "../../core/kernel/index.js";
import type { Action, TimelineEntry } from "./action.js";
import { type Path, type SourceDocument, show } from "./document.js";
import { lockGroupOf, lockGroups } from "./lock-groups.js";
import type { Names } from "./names.js";
import { writeDuration } from "./quantity.js";
import { resolvePolicyChange } from "./resolve-update.js";
import type { Scenario } from "./scenario.js";
import type { RawTimelineEntry } from "./schema-timeline.js";
import { resolveSides } from "./sides.js";
import { updateGroups } from "./update-spec.js";

/** Resolves the timeline, sorted by time. Entries with the same time keep their order. */
export function resolveTimeline(
  source: SourceDocument,
  entries: readonly RawTimelineEntry[],
  names: Names,
  duration: number,
  update: Scenario["update"],
): TimelineEntry[] {
  const timeline = entries.map((entry, i): TimelineEntry => {
    const path: Path = ["timeline", i];
    if (entry.at > duration) {
      source.report(
        [...path, "at"],
        "E_SCENARIO_VALUE",
        writeDuration(entry.at),
        `a time within the run, which lasts ${writeDuration(duration)}`,
        "Use an earlier time, or make the run longer.",
      );
    }
    return { at: entry.at, action: resolveAction(source, path, entry, names, update) };
  });
  return timeline.sort((left, right) => left.at - right.at);
}

function resolveAction(
  source: SourceDocument,
  path: Path,
  entry: RawTimelineEntry,
  names: Names,
  update: Scenario["update"],
): Action {
  switch (entry.do) {
    case "fleet-submit":
    case "fleet-load":
    case "fleet-start":
    case "fleet-stop":
    case "fleet-unload":
    case "fleet-destroy": {
      // fleetctl submits and destroys templates, but never runs them.
      const templates = entry.do === "fleet-submit" || entry.do === "fleet-destroy";
      const units = names.unitList([...path, "units"], entry.units, templates);
      return { kind: entry.do, units, via: via(names, path, entry.via) };
    }
    case "lock":
    case "unlock": {
      const host = names.host([...path, "host"], entry.host);
      const own = names.hosts[host];
      const group = entry.group ?? (own === undefined ? "" : lockGroupOf(own));
      checkLockGroup(names, [...path, "group"], entry.group);
      return {
        kind: entry.do,
        host,
        ...(group === "" ? {} : { group }),
        via: via(names, path, entry.via),
      };
    }
    case "member-add":
    case "member-remove":
      return {
        kind: entry.do,
        host: names.host([...path, "host"], entry.host),
        via: via(names, path, entry.via),
      };
    case "move-leader":
      return { kind: "move-leader", to: names.host([...path, "to"], entry.to) };
    case "defragment":
      return { kind: "defragment", host: names.host([...path, "host"], entry.host) };
    case "systemctl":
      return {
        kind: "systemctl",
        verb: entry.verb,
        unit: entry.unit,
        hosts: names.hostList([...path, "hosts"], entry.hosts),
      };
    case "fleet-metadata":
      return {
        kind: "fleet-metadata",
        host: names.host([...path, "host"], entry.host),
        set: entry.set,
        via: via(names, path, entry.via),
      };
    case "etcd-set":
      return {
        kind: "etcd-set",
        key: entry.key,
        value: entry.value,
        via: via(names, path, entry.via),
      };
    case "etcd-delete":
      return { kind: "etcd-delete", key: entry.key, via: via(names, path, entry.via) };
    case "set-max": {
      const { max, group } = entry;
      checkLockGroup(names, [...path, "group"], group);
      return {
        kind: "set-max",
        max,
        ...(group === undefined ? {} : { group }),
        via: via(names, path, entry.via),
      };
    }
    case "power-off":
      return {
        kind: "power-off",
        hosts: names.hostList([...path, "hosts"], entry.hosts),
        loseUnsyncedPpm: entry.lose_unsynced,
      };
    case "power-on":
    case "reboot":
    case "rollback":
    case "terminate":
    case "add-host":
    case "attempt-update":
    case "login":
    case "logout":
      return { kind: entry.do, hosts: names.hostList([...path, "hosts"], entry.hosts) };
    case "replace-host": {
      const by = names.host([...path, "by"], entry.by);
      if (names.hosts[by]?.present === true) {
        source.report(
          [...path, "by"],
          "E_SCENARIO_VALUE",
          `${show(entry.by)}, which exists from the start`,
          "a host of a group with present: false",
          "Add a host group with present: false for the replacements.",
        );
      }
      const host = names.host([...path, "host"], entry.host);
      return { kind: "replace-host", host, by, overlap: entry.overlap };
    }
    case "publish":
    case "skip": {
      needUpdate(source, path, update);
      const channel = entry.channel ?? update?.channel ?? "stable";
      const known = update?.channels.map((each) => each.channel) ?? [];
      if (update !== null && !known.includes(channel)) {
        names.unknown([...path, "channel"], "channel", channel, known);
      }
      return {
        kind: entry.do,
        channel,
        version: names.release([...path, "version"], entry.version),
      };
    }
    case "set-policy":
      needUpdate(source, path, update);
      checkUpdateGroup(names, [...path, "group"], entry.group, update);
      return {
        kind: "set-policy",
        policy: resolvePolicyChange(path, entry, names),
        ...(entry.group === undefined ? {} : { group: entry.group }),
      };
    case "pin":
    case "unpin": {
      needUpdate(source, path, update);
      checkUpdateGroup(names, [...path, "group"], entry.group, update);
      const group = entry.group === undefined ? {} : { group: entry.group };
      if (entry.do === "unpin") return { kind: "unpin", ...group };
      const version = names.release([...path, "version"], entry.version);
      return { kind: "pin", version, ...group };
    }
    case "set-cloud-config":
      return {
        kind: "set-cloud-config",
        hosts: names.hostList([...path, "hosts"], entry.hosts),
        cloudConfig: entry.cloud_config.startsWith("#")
          ? entry.cloud_config
          : `#cloud-config\n${entry.cloud_config}`,
      };
    case "systemctl-edit":
      return {
        kind: "systemctl-edit",
        hosts: names.hostList([...path, "hosts"], entry.hosts),
        unit: entry.unit,
        content: entry.content,
      };
    case "partition":
      return {
        kind: "partition",
        ...resolveSides(source, path, entry, names),
        oneWay: entry.one_way,
      };
    case "heal":
      return { kind: "heal" };
    case "mark":
      return { kind: "mark", label: entry.label };
  }
}

function via(names: Names, path: Path, host: string | undefined): NodeIndex | null {
  return host === undefined ? null : names.host([...path, "via"], host);
}

/** Reports a lock group that no host uses. */
function checkLockGroup(names: Names, path: Path, group: string | undefined): void {
  if (group === undefined) return;
  const groups = lockGroups(names);
  if (!groups.includes(group)) {
    const named = groups.filter((each) => each !== "");
    names.unknown(path, "lock group", group, named);
  }
}

function checkUpdateGroup(
  names: Names,
  path: Path,
  group: string | undefined,
  update: Scenario["update"],
): void {
  if (group === undefined || update === null) return;
  const groups = updateGroups(update).map((each) => each.group);
  if (!groups.includes(group)) names.unknown(path, "update group", group, groups);
}

function needUpdate(source: SourceDocument, path: Path, update: Scenario["update"]): void {
  if (update !== null) return;
  const expected = "a scenario with an update service";
  const found = "no `update` in the scenario";
  source.report([...path, "do"], "E_SCENARIO_REFERENCE", found, expected, "Add `update:`.");
}
