import * as z from "zod";
import type { NodeIndex } from "../../../core/kernel/index.js";
import { hosts } from "../schema/fields.js";
import type { Path, SourceDocument } from "../yaml/document.js";
import type { Names } from "./names.js";

/** The links from one set of nodes to another, and unless `oneWay` also back. */
export interface Sides {
  readonly from: readonly NodeIndex[];
  readonly to: readonly NodeIndex[];
  readonly oneWay: boolean;
}

/** Two sets of nodes; or one set that is isolated from all other nodes. */
export const sideKeys = {
  between: z
    .tuple([hosts, hosts])
    .optional()
    .describe("The two sides of the cut: [[core-1], [core-2, update]]"),
  isolate: hosts.optional().describe("Hosts to cut off from all other nodes"),
};

/** Description of the key `one_way`. */
export const ONE_WAY = "Affect only packets from the first side to the second";

/** Returns the two sides of `between`, or the hosts of `isolate` and all other nodes. */
export function resolveSides(
  source: SourceDocument,
  path: Path,
  entry: {
    readonly between?: readonly [readonly string[], readonly string[]] | undefined;
    readonly isolate?: readonly string[] | undefined;
  },
  names: Names,
): { from: NodeIndex[]; to: NodeIndex[] } {
  if ((entry.between === undefined) === (entry.isolate === undefined)) {
    source.report(
      path,
      "E_SCENARIO_MISSING_KEY",
      entry.between === undefined ? "neither between nor isolate" : "both between and isolate",
      "between: [[…], […]], or isolate: […]",
      "Use one of them. isolate cuts hosts off from all other nodes.",
    );
    return { from: [], to: [] };
  }
  if (entry.between !== undefined) {
    const from = names.nodeList([...path, "between", 0], entry.between[0]);
    const to = names.nodeList([...path, "between", 1], entry.between[1]);
    const both = from.find((node) => to.includes(node));
    if (both !== undefined) {
      source.report(
        [...path, "between"],
        "E_SCENARIO_VALUE",
        `${names.hosts[both]?.name ?? "a service"} on both sides`,
        "two sides without a common node",
        "Remove it from one of them.",
      );
    }
    return { from, to };
  }
  const from = names.nodeList([...path, "isolate"], entry.isolate ?? []);
  const inside = new Set(from);
  const to: NodeIndex[] = [];
  for (let node = 0; node < names.nodeCount; node++) if (!inside.has(node)) to.push(node);
  return { from, to };
}

/** Calls `change` for each link. */
export function eachLink(
  { from, to, oneWay }: Sides,
  change: (from: NodeIndex, to: NodeIndex) => void,
): void {
  for (const a of from) {
    for (const b of to) {
      if (a === b) continue;
      change(a, b);
      if (!oneWay) change(b, a);
    }
  }
}

/** Returns the hosts on both sides, without services and clients. */
export function hostsOn({ from, to }: Sides, hostCount: number): NodeIndex[] {
  return [...new Set([...from, ...to])].filter((node) => node < hostCount);
}
