import { parseJson } from "../kernel/index.js";
import { GONE, isAgentExit, UNREACHABLE } from "./facts/index.js";
import { type Fields, fieldsOf, textOf } from "./fields.js";
import type { FoldRecord } from "./fold-record.js";
import type { HostNames } from "./host-names.js";

const FLEET = "/_coreos.com/fleet/";
const LOCK = "/coreos.com/updateengine/rebootlock/semaphore";

/**
 * Returns the fact that a run would have for a record of real hosts: a connection of `orrery drive` that is made or lost, or a
 * key that `orrery observe` has recorded. Null for other records.
 */
export function factOfRecording(record: FoldRecord, names: HostNames): FoldRecord | null {
  if (record.kind === "link.up") {
    const rebooted = fieldsOf(record.data).rebooted === true;
    return { ...record, kind: "host.up", data: { version: "", ...(rebooted ? { rebooted } : {}) } };
  }
  if (record.kind !== "link.down") return factOfKey(record, names);
  if (isAgentExit(textOf(fieldsOf(record.data), "reason"))) return null;
  return { ...record, kind: "host.down", data: { reason: UNREACHABLE } };
}

/**
 * Returns what a key says that `orrery observe` has recorded: fleet's machines, units and states, and locksmith's lock, as the
 * fact that a run would have for it. Null for other keys, and if only a lease was renewed.
 */
function factOfKey(record: FoldRecord, names: HostNames): FoldRecord | null {
  const isPut = record.kind === "observed.put";
  if (!isPut && record.kind !== "observed.delete") return null;
  const fields = fieldsOf(record.data);
  const key = textOf(fields, "key");
  const before = textOf(fieldsOf(fields.previous), "value");
  const value = isPut ? textOf(fields, "value") : "";
  if (value === before) return null;
  const fact = (kind: string, data: Fields, host = ""): FoldRecord => {
    return { ...record, type: "fact", kind, host, data };
  };
  if (key === LOCK && isPut) return fact("lock.semaphore", fieldsOf(parseJson(value)));
  if (!key.startsWith(FLEET)) return null;
  const [folder = "", name = "", last = ""] = key.slice(FLEET.length).split("/");
  switch (`${folder} ${folder === "job" || folder === "machines" ? last : ""}`.trim()) {
    case "machines object": {
      if (names.hasStatus(name)) return null;
      const host = nameOf(fieldsOf(parseJson(value === "" ? before : value)), name);
      names.learn(name, host);
      if (value === "") return fact("host.down", { reason: GONE }, host);
      return before === "" ? fact("host.up", { version: "" }, host) : null;
    }
    case "states": {
      const state = fieldsOf(parseJson(value));
      const [active, sub] = [textOf(state, "activeState"), textOf(state, "subState")];
      const data = { unit: name, active: active || "inactive", sub: sub || "dead" };
      const how = fields.expired === true ? { expired: true } : {};
      return fact("fleet.unit-state", { ...data, ...how }, names.ofMachine(last));
    }
    case "job target":
      return value === ""
        ? fact("fleet.unscheduled", { unit: name, machine: before, reason: "" })
        : fact("fleet.scheduled", { unit: name, machine: value, reason: "" });
    case "job target-state": {
      const action = ACTIONS[value] ?? "fleet-destroy";
      return before === "" && value === "inactive"
        ? null
        : fact("operator.action", { do: action, units: [name] });
    }
    case "lease":
      return name === "engine-leader" && isPut
        ? fact("fleet.engine-leader", { machine: textOf(fieldsOf(parseJson(value)), "MachineID") })
        : null;
    default:
      return null;
  }
}

/** What an operator did to give a unit of fleet its target state. */
const ACTIONS: Readonly<Record<string, string>> = {
  launched: "fleet-start",
  loaded: "fleet-stop",
  inactive: "fleet-unload",
};

/** A machine by its name, address or ID. */
function nameOf(machine: Fields, id: string): string {
  return textOf(machine, "Hostname") || textOf(machine, "PublicIP") || id.slice(0, 8);
}
