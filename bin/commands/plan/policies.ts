import { existsSync } from "node:fs";
import { basename, extname } from "node:path";
import {
  type FoundController,
  readControllerManifest,
  settingsIn,
  type WholeInventory,
} from "../../../adapters/inventory/index.js";
import type { Diagnostic, Micros } from "../../../core/kernel/index.js";
import { CONTROLLER_NAMES } from "../../../core/models/drain-controller/index.js";
import { UTC_TABLE } from "../../../core/models/update/index.js";
import { HORIZON, type RolloutRequest } from "../../../sim/plan/index.js";
import {
  errorIn,
  type PlanSetting,
  parsePolicyFile,
  readText,
  zoneTable,
} from "../../../sim/scenario/index.js";
import { accept } from "../../flags/scenario.js";

/** A policy and its name in reports. */
export interface NamedPolicy extends Pick<RolloutRequest, "policy" | "controller" | "doubts"> {
  readonly name: string;
  /** Whether its controller installs the release itself, so that no host waits for an update service. */
  readonly isStaged?: boolean;
}

/** Policies that come with Orrery, as the makers of these systems have them. */
const BUILT_IN: ReadonlyMap<string, string> = new Map([
  ["fcos", "family: fedora-coreos\nthrottle: { over: 48h }\n"],
  ["bottlerocket", "family: bottlerocket\nreboot: { strategy: rolling, max_reboots: 1 }\n"],
  ...CONTROLLER_NAMES.map((name) => [name, `reboot: { controller: ${name} }\n`] as const),
]);

export const BUILT_IN_POLICIES: readonly string[] = [...BUILT_IN.keys()];

/**
 * Reads policies by file or name. Without any, those of the cluster's own controllers count. If it has none, the log of a
 * rollout implies the driver, nodes with pods are drained one by one, and other hosts update as soon as they can.
 */
export function openPolicies(
  names: readonly string[] | undefined,
  inventory: WholeInventory,
  asked: Pick<PlanSetting, "start" | "isStaged" | "isDriven">,
): readonly NamedPolicy[] {
  const { controllers = [], doubts: gaps = [] } = inventory;
  const { start } = asked;
  const setting: PlanSetting = {
    ...asked,
    wasDriven: inventory.recorded?.wasDriven === true && controllers.length === 0,
    hosts: inventory.hosts.map(({ name, group, groups = [] }) => ({
      name,
      groups: group === "" ? groups : [group, ...groups],
    })),
    drains: (inventory.kubernetes?.pods.length ?? 0) > 0,
  };
  if (names !== undefined) return names.map((name) => openPolicy(name, controllers, setting));
  if (asked.isDriven || setting.wasDriven) {
    const policy = accept(parsePolicyFile("", "", { ...setting, isDriven: true }));
    const leftOut = setting.wasDriven
      ? ["the policy of the logged rollout, if it had one: give it with --policy"]
      : policy.leftOut;
    return [{ name: "orrery rollout", policy: { ...policy, leftOut } }];
  }
  if (controllers.length > 0) return controllers.map((each) => policyOf(each, each.source, start));
  const doubts = gaps.flatMap(({ about, reason }) => (about === "policy" ? [reason] : []));
  if (setting.drains) return [{ ...builtInPolicy("rolling", setting), doubts }];
  return [{ name: "no policy", policy: accept(parsePolicyFile("family: coreos", "")), doubts }];
}

function builtInPolicy(name: string, setting: PlanSetting): NamedPolicy {
  return {
    name,
    policy: accept(
      parsePolicyFile(BUILT_IN.get(name) ?? "", name, { ...setting, wasDriven: false }),
    ),
  };
}

function openPolicy(
  path: string,
  running: readonly FoundController[],
  setting: PlanSetting,
): NamedPolicy {
  if (BUILT_IN.has(path) && !existsSync(path)) return builtInPolicy(path, setting);
  const text = accept(readText(path, `a policy file, or one of ${BUILT_IN_POLICIES.join(", ")}`));
  const name = basename(path, extname(path));
  const manifest = readControllerManifest(text, path);
  if (manifest === null) return { name, policy: accept(parsePolicyFile(text, path, setting)) };
  if (setting.isDriven) {
    const diagnostic: Diagnostic = errorIn(
      path,
      "a controller's manifest",
      "a policy file, which --driver needs",
      "Plan the controller without --driver.",
    );
    accept({ ok: false, diagnostics: [diagnostic] });
  }
  const found = accept(manifest);
  // New settings don't free a lock or resume a node.
  const { holders, paused } =
    running.find(({ settings }) => settings.name === found.settings.name)?.settings ??
    found.settings;
  return policyOf(
    { ...found, settings: { ...found.settings, holders, paused } },
    name,
    setting.start,
  );
}

function policyOf(found: FoundController, name: string, start: Micros): NamedPolicy {
  const kind = found.settings.name;
  const doubts = found.doubts.map((doubt) => `${kind}: ${doubt}`);
  const controller = settingsIn(found, (zone) => {
    const table = zoneTable(zone, start, HORIZON);
    if (table === null) doubts.push(`${kind}: its time zone ${zone} isn't known`);
    return table ?? UTC_TABLE;
  });
  const policy = accept(parsePolicyFile(BUILT_IN.get(kind) ?? "", name));
  return { name, policy, controller, doubts, isStaged: kind !== "kured" && kind !== "fluo" };
}
