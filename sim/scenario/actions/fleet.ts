import * as z from "zod";
import {
  type FleetctlCommand,
  fleetctl,
  fleetctlApi,
  writeMachineMetadata,
} from "../../../core/models/fleet/index.js";
import { oneOrMore, text, via } from "../schema/fields.js";
import * as json from "../schema/json-fields.js";
import type { Setup } from "../stage.js";
import { clusterOf } from "./clusters.js";
import { defineAction } from "./define.js";
import { keysSession } from "./etcd-sessions.js";

/** fleet's default `etcd_key_prefix`. */
const FLEET_PREFIX = "/_coreos.com/fleet";

/** Actions of fleetctl. */
export const FLEETCTL_ACTIONS = [
  "fleet-submit",
  "fleet-load",
  "fleet-start",
  "fleet-stop",
  "fleet-unload",
  "fleet-destroy",
] as const;

/** One of `FLEETCTL_ACTIONS`. */
export type FleetctlAction = (typeof FLEETCTL_ACTIONS)[number];

/** Runs fleetctl: through fleet's API with gRPC, where the registry is not in etcd, else through etcd. */
export const fleetCommand = defineAction({
  kinds: FLEETCTL_ACTIONS,
  about: "The fleetctl command of that name",
  keys: { units: oneOrMore(text).describe("Units to act on, such as web@{1..3}.service"), via },
  fields: {
    /** Full names: `web@1.service`. */
    units: json.texts,
    via: json.via,
  },
  resolve(entry, { names, path }) {
    // fleetctl submits and destroys templates, but never runs them.
    const templates = entry.do === "fleet-submit" || entry.do === "fleet-destroy";
    return { units: names.unitList([...path, "units"], entry.units, templates) };
  },
  perform(action, { scenario }, operator) {
    const command = action.kind.slice("fleet-".length) as FleetctlCommand;
    const { fleetProfile } = scenario.safeguards;
    for (const unit of action.units) {
      const file = unitText(scenario, unit);
      const what = `${command} ${unit}`;
      if (scenario.fleet.enableGrpc)
        operator.fleet(fleetctlApi(command, unit, file), action.via, what);
      else
        operator.etcd(fleetctl(FLEET_PREFIX, command, unit, file, fleetProfile), action.via, what);
    }
  },
});

/** Returns the text of a unit or of its template. */
function unitText({ units }: Setup, unit: string): string | null {
  const template = unit.replace(/@[^.]*\./, "@.");
  const named = (wanted: string) => units.find((candidate) => candidate.name === wanted);
  return (named(unit) ?? named(template))?.text ?? null;
}

/** Writes the dynamic metadata of a machine, as a PATCH of fleet's `/machines` does. */
export const fleetMetadata = defineAction({
  kinds: ["fleet-metadata"],
  about: "Change the dynamic metadata of a machine in fleet",
  keys: {
    host: text.describe("Host whose metadata changes"),
    set: z.record(text, z.string().max(4_096)).describe('Keys to set; the value "" deletes a key'),
    via,
  },
  fields: { host: json.node, set: json.textMap, via: json.via },
  perform(action, world, operator) {
    const machine = world.scenario.hosts[action.host]?.machineId ?? "";
    const writes = Object.entries(action.set).map(([key, value]) =>
      writeMachineMetadata(FLEET_PREFIX, machine, key, value),
    );
    operator.etcd(
      keysSession(writes),
      action.via ?? clusterOf(world, action.host),
      "PATCH /machines",
    );
  },
});
