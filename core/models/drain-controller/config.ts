import { type Generator, type Micros, permutation } from "../../kernel/index.js";
import { type Node, selectsNode } from "../kubernetes/index.js";
import type { ControllerSettings, Procedure, Stall } from "./settings.js";

/** Settings applied to the nodes of a cluster. Nodes and pools are known by their numbers. */
export interface ControllerConfig {
  readonly settings: ControllerSettings;
  /** UTC time at which the machine's clock showed 0, in µs since 1970. */
  readonly epoch: Micros;
  readonly nodes: readonly ControlledNode[];
  readonly pools: readonly ControlledPool[];
}

export interface ControlledNode {
  readonly name: string;
  /** Null if the controller leaves it alone. */
  readonly pool: number | null;
  /** Its place in the order. */
  readonly rank: number;
  readonly isCordoned: boolean;
  readonly isReady: boolean;
  readonly isPaused: boolean;
  readonly isHolder: boolean;
  readonly stall?: Stall;
}

export interface ControlledPool {
  readonly name: string;
  /** 0 if it is paused. */
  readonly max: number;
  readonly after: readonly number[];
  readonly procedure: Procedure;
}

const ZONE = "topology.kubernetes.io/zone";

/** @param random - draws the order, if that is `random`. With other orders one config serves any number of runs. */
export function controllerConfig(
  settings: ControllerSettings,
  nodes: readonly Node[],
  epoch: Micros,
  random: Generator,
): ControllerConfig {
  const { pools } = settings;
  const paused = new Set([
    ...settings.paused,
    ...pools.flatMap(({ skipped = [] }) => skipped.map(({ node }) => node)),
  ]);
  const stalls = new Map(settings.stalls?.map((stall) => [stall.node, stall]));
  const ranks = ranksOf(settings, nodes, random);
  const controlled = nodes.map((node, id): ControlledNode => {
    const { isCordoned, isReady, name } = node;
    const found = pools.findIndex(({ selector }) => selectsNode([[selector]], node));
    const pool = found < 0 ? null : found;
    const stall = stalls.get(name);
    return {
      name,
      pool,
      rank: ranks[id] ?? id,
      isCordoned,
      isReady,
      isPaused: paused.has(name),
      isHolder: pool !== null && settings.holders.includes(name),
      ...(stall && { stall }),
    };
  });
  const isAlone = settings.name === "mco" && nodes.length === 1;
  return {
    settings,
    epoch,
    nodes: controlled,
    pools: pools.map(({ after, isPaused, max, name, procedure }, id) => {
      const size = controlled.filter(({ pool }) => pool === id).length;
      const count = max.isPercent ? Math.max(1, Math.floor((size * max.value) / 100)) : max.value;
      return {
        name,
        max: isPaused ? 0 : count,
        after: pools.flatMap((other, at) => (after.includes(other.name) ? [at] : [])),
        procedure: { ...settings, ...procedure, ...(isAlone ? { drain: null } : {}) },
      };
    }),
  };
}

function ranksOf(
  { listed, order }: ControllerSettings,
  nodes: readonly Node[],
  random: Generator,
): readonly number[] {
  if (order === "random") return permutation(random, nodes.length);
  const places = new Map(listed.map((name, at) => [name, at]));
  const keyed = nodes.map(({ labels, name }, id) => ({
    id,
    // Nodes without a zone come last.
    text: order === "name" ? name : order === "zone" ? (labels[ZONE] ?? "\uffff") : "",
    place: places.get(name) ?? listed.length + id,
  }));
  keyed.sort((a, b) => (a.text === b.text ? a.place - b.place : a.text < b.text ? -1 : 1));
  const ranks = nodes.map(() => 0);
  for (const [rank, { id }] of keyed.entries()) ranks[id] = rank;
  return ranks;
}
