import { existsSync } from "node:fs";
import { basename, extname } from "node:path";
import { isDeepStrictEqual } from "node:util";
import {
  type FoundController,
  readControllerManifest,
  settingsIn,
  type WholeInventory,
} from "../../../adapters/inventory/index.js";
import type { Diagnostic } from "../../../core/kernel/index.js";
import { CONTROLLER_NAMES } from "../../../core/models/drain-controller/index.js";
import { UTC_TABLE, type ZoneTable } from "../../../core/models/update/index.js";
import { groupedHosts, HORIZON, type RolloutRequest } from "../../../sim/plan/index.js";
import {
  errorIn,
  type PlanSetting,
  parsePolicyFile,
  readText,
  zoneTable,
} from "../../../sim/scenario/index.js";
import { accept } from "../../terminal/refuse.js";
import { onPlatform } from "./platforms.js";
import { chooseControllers, cordonDoubts, inventoryFor, releaseOf } from "./upgrades.js";

const NODES_WITHOUT_PODS =
  "the input has no pods, and only they show whether a drain would hang; add them, or give a --policy without a controller if no node is drained";

/** A policy and its name in reports. */
export interface NamedPolicy
  extends Pick<
      RolloutRequest,
      | "policy"
      | "controller"
      | "platformPools"
      | "doubts"
      | "due"
      | "restarts"
      | "waits"
      | "warnings"
    >,
    Partial<Pick<RolloutRequest, "inventory" | "version">> {
  readonly name: string;
  /** Whether its controller installs the release itself, so that no host waits for an update service. */
  readonly isStaged?: boolean;
}

interface Asked extends Pick<PlanSetting, "start" | "isStaged" | "isDriven"> {
  /** The release that the user names. */
  readonly to?: string | undefined;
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
  asked: Asked,
): readonly NamedPolicy[] {
  const { controllers = [], doubts: gaps = [], upgrades } = inventory;
  const setting: PlanSetting & Asked = {
    ...asked,
    isInventory: true,
    wasDriven: inventory.recorded?.wasDriven === true && controllers.length === 0,
    hosts: groupedHosts(inventory),
    drains: (inventory.kubernetes?.pods.length ?? 0) > 0,
  };
  const onSystem = (named: NamedPolicy) =>
    withoutService(onPlatform(named, inventory, asked), inventory);
  const lacksPods = inventory.kubernetes?.pods.length === 0 ? [NODES_WITHOUT_PODS] : [];
  if (names !== undefined)
    return names.map((name) => {
      const named = onSystem(openPolicy(name, inventory, setting));
      if (named.policy.reboot.controller === undefined) return named;
      return { ...named, doubts: [...(named.doubts ?? []), ...lacksPods] };
    });
  if (asked.isDriven || setting.wasDriven) {
    const policy = accept(parsePolicyFile("", "", { ...setting, isDriven: true }));
    const leftOut = setting.wasDriven
      ? ["the policy of the logged rollout, if it had one: give it with --policy"]
      : policy.leftOut;
    return [{ name: "orrery rollout", policy: { ...policy, leftOut } }];
  }
  const { chosen, leftOut } = chooseControllers(inventory, asked.to);
  const policies = chosen.map(({ found, warnings }): NamedPolicy => {
    const named = policyOf(found, found.source, inventory, asked);
    return { ...named, warnings: [...(named.warnings ?? []), ...warnings] };
  });
  if (policies.length === 0) {
    const doubts = gaps.flatMap(({ about, reason }) => (about === "policy" ? [reason] : []));
    const isManaged = inventory.kubernetes?.pools?.some(({ upgrade }) => upgrade !== undefined);
    const usual =
      setting.drains || isManaged
        ? builtInPolicy("rolling", setting)
        : { name: "no policy", policy: accept(parsePolicyFile("family: coreos", "")) };
    const named = onSystem({ ...usual, doubts: [...doubts, ...lacksPods] });
    const platforms = new Set(named.platformPools?.map(({ platform }) => platform));
    policies.push({ ...named, name: [...platforms].join(" and ") || named.name });
  }
  const unread = (upgrades?.unknownKinds ?? []).map(
    (kind) =>
      `objects of the kind ${kind} may decide how nodes reboot, and aren't read; describe that with --policy`,
  );
  return policies.map(({ doubts = [], policy, ...others }) => ({
    ...others,
    doubts: [...doubts, ...unread],
    policy: { ...policy, leftOut: [...policy.leftOut, ...leftOut] },
  }));
}

/** Nodes of Talos or of a platform ask no update service, so they wait for no check. A policy that has rules for such a service keeps them. */
function withoutService(named: NamedPolicy, { upgrades }: WholeInventory): NamedPolicy {
  const { driver, reboot } = named.policy;
  const isTalos = upgrades?.isTalos || /^(talos|omni)/.test(reboot.controller?.controller ?? "");
  if (!(isTalos || named.platformPools) || driver !== undefined) return named;
  const serviceOf = ({ family, groups, policy }: NamedPolicy["policy"]) => [family, groups, policy];
  const usual = accept(parsePolicyFile("family: coreos", ""));
  const hasRules = !isDeepStrictEqual(serviceOf(named.policy), serviceOf(usual));
  return hasRules ? named : { ...named, isStaged: true };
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
  inventory: WholeInventory,
  setting: PlanSetting & Asked,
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
  const running = inventory.controllers?.find(
    ({ restarts, settings }) =>
      settings.name === found.settings.name && restarts === found.restarts,
  );
  const { holders, paused } = (running ?? found).settings;
  const settings = { ...found.settings, holders, paused };
  return policyOf({ ...found, settings }, name, inventory, setting);
}

function policyOf(
  found: FoundController,
  name: string,
  inventory: WholeInventory,
  { start, to }: Asked,
): NamedPolicy {
  const { restarts, settings, waits } = found;
  const { due, stalls, version, warnings, ...release } = releaseOf(found, inventory, to);
  const doubts = [...found.doubts, ...release.doubts, ...cordonDoubts(found, inventory)];
  const zoneOf = (zone: string): ZoneTable => {
    const table = zoneTable(zone, start, HORIZON);
    if (table === null) doubts.push(`its time zone ${zone} isn't known`);
    return table ?? UTC_TABLE;
  };
  const controller = { ...settingsIn(found, zoneOf, [start, start + HORIZON]), stalls };
  return {
    name,
    policy: accept(parsePolicyFile(BUILT_IN.get(settings.name) ?? "", name)),
    controller,
    doubts: [...new Set(doubts)].map((doubt) => `${found.program ?? settings.name}: ${doubt}`),
    isStaged: settings.name !== "kured" && settings.name !== "fluo",
    inventory: inventoryFor(found, inventory),
    due,
    version,
    restarts,
    waits,
    warnings,
  };
}
