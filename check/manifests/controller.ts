/** Chooses who drains and reboots the nodes of a rehearsal: the controller of the policy, that of the cluster, or else Orrery's driver. */

import type { FoundController } from "../../adapters/inventory/index.js";
import {
  createGenerator,
  MINUTE,
  type Micros,
  type Parsed,
  SECOND,
} from "../../core/kernel/index.js";
import {
  type ControllerSettings,
  controllerConfig,
  type Procedure,
} from "../../core/models/drain-controller/index.js";
import { NODE_NAME, type Node } from "../../core/models/kubernetes/index.js";
import { UTC_TABLE } from "../../core/models/update/index.js";
import { controllerOfPolicy, isInPool } from "../../sim/plan/index.js";
import {
  type PolicyFile,
  type PolicyTimes,
  parsePolicyFile,
  type RehearsalSpec,
  readText,
  whoReboots,
} from "../../sim/scenario/index.js";

/** kured polls once an hour, but each node at its own time. So the next drain can begin this soon in a real cluster too. */
const PERIOD_MAX: Micros = 10 * SECOND;
/** Real pods cannot sleep through a delay, so each simulated second costs. */
const DELAY_MAX: Micros = 3 * MINUTE;

/** A controller in a rehearsal. */
export interface Controlled {
  readonly settings: ControllerSettings;
  readonly shortened: RehearsalSpec["shortened"];
  /** The names of the nodes that it reboots. */
  readonly nodes: readonly string[];
  /** Undefined without a policy. */
  readonly times: PolicyTimes | undefined;
  readonly untested: readonly string[];
}

/** Null if Orrery's driver reboots the nodes. @param found - the controllers of the cluster */
export function chooseController(
  path: string | undefined,
  found: readonly FoundController[],
  nodes: readonly Node[],
): Parsed<Controlled | null> {
  const text =
    path === undefined ? ({ ok: true, value: "{}" } as const) : readText(path, "a policy file");
  if (!text.ok) return text;
  const chosen = whoReboots(text.value, path ?? "");
  if (!chosen.ok) return chosen;
  const [own, ...others] = found;
  if (chosen.value === "driver" || (chosen.value === "anyone" && own === undefined))
    return { ok: true, value: null, warnings: [] };
  const policy = parsePolicyFile(text.value, path ?? "");
  if (!policy.ok) return policy;
  const { times, leftOut } = policy.value;
  const [settings, untested] =
    chosen.value === "anyone" && own !== undefined
      ? [
          own.settings,
          [
            ...own.doubts.map((doubt) => `${own.source}: ${doubt}`),
            ...others.map(({ source }) => source),
          ],
        ]
      : [settingsOfPolicy(policy.value, nodes), leftOut];
  return { ...policy, value: { ...rehearsed(settings, nodes), times, untested } };
}

/** A plan gives each host a label for its pool. Here the pools select their nodes by name. */
function settingsOfPolicy(policy: PolicyFile, nodes: readonly Node[]): ControllerSettings {
  const settings = controllerOfPolicy(policy, UTC_TABLE);
  const pools = settings.pools.map((pool, i) => {
    const written = policy.reboot.controller?.pools?.[i];
    if (written === undefined) return pool;
    const values = nodes
      .filter((node) => isInPool(written, { name: node.name, group: "", isMember: false }, node))
      .map(({ name }) => name);
    return { ...pool, selector: [{ key: NODE_NAME, operator: "In" as const, values }] };
  });
  return { ...settings, pools };
}

const delaysOf = ({ drainDelay, rebootDelay, returnDelay, releaseDelay }: Procedure): Micros[] => [
  drainDelay,
  rebootDelay,
  returnDelay.max,
  releaseDelay,
];

/** Without its window too. Of a pool's procedure, only the keys that it has are changed. */
function withShortDelays<Given extends Partial<Procedure>>(procedure: Given): Given {
  const cut = (delay: Micros): Micros => Math.min(delay, DELAY_MAX);
  const { drainDelay, rebootDelay, returnDelay, releaseDelay } = procedure;
  return {
    ...procedure,
    window: null,
    ...(drainDelay && { drainDelay: cut(drainDelay) }),
    ...(rebootDelay && { rebootDelay: cut(rebootDelay) }),
    ...(returnDelay && { returnDelay: { min: cut(returnDelay.min), max: cut(returnDelay.max) } }),
    ...(releaseDelay && { releaseDelay: cut(releaseDelay) }),
  };
}

/** A rehearsal asks what happens once the controller begins. So its window is open, no pool is paused, and nobody has its lock. */
function rehearsed(
  given: ControllerSettings,
  nodes: readonly Node[],
): Pick<Controlled, "settings" | "shortened" | "nodes"> {
  const procedures = given.pools.map(({ procedure }) => ({ ...given, ...procedure }));
  const pools = given.pools.map((pool) => ({
    ...pool,
    isPaused: false,
    ...(pool.procedure && { procedure: withShortDelays(pool.procedure) }),
  }));
  const period = given.choice === "poll" ? Math.min(given.period, PERIOD_MAX) : given.period;
  const settings = { ...withShortDelays(given), pools, period, holders: [] };
  const { nodes: controlled } = controllerConfig(settings, nodes, 0, createGenerator(0, "order"));
  const isShortened = {
    polls: period < given.period,
    delays: procedures.flatMap(delaysOf).some((delay) => delay > DELAY_MAX),
    window: procedures.some(({ window }) => window !== null),
  };
  return {
    settings,
    shortened: (["polls", "delays", "window"] as const).filter((what) => isShortened[what]),
    nodes: controlled.flatMap(({ name, pool, isPaused }) =>
      pool === null || isPaused ? [] : name,
    ),
  };
}

/** The model of a controller needs the model of the cluster. So with the real API, Orrery's driver gets its settings, and waits for no moved pod. */
export function inPlaceOf({ settings, nodes }: Controlled, given: RehearsalSpec): RehearsalSpec {
  const { drain: own, ...rehearsal } = given;
  const { pools, drain, drainTimeout, afterTimeout, releaseDelay } = settings;
  const limits = pools.map(({ max }) =>
    max.isPercent ? Math.floor((max.value * nodes.length) / 100) : max.value,
  );
  const isForced = afterTimeout === "reboot" && drainTimeout !== null;
  return {
    ...rehearsal,
    policy: { ...given.policy, maxReboots: Math.max(1, ...limits), healthyFor: releaseDelay },
    ...(drain &&
      own && {
        drain: {
          timeout: isForced ? drainTimeout : own.timeout,
          afterTimeout: isForced ? "reboot" : own.afterTimeout,
          force: drain.force,
          deleteEmptyDirData: drain.deleteEmptyDirData,
        },
      }),
  };
}
