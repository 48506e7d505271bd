import type { z } from "zod";
import { chance, type Generator, type NodeIndex, pick } from "../../../core/kernel/index.js";
import type { Names } from "../resolve/names.js";
import { ONE_WAY, resolveSides, type Sides, sideKeys } from "../resolve/sides.js";
import { hosts, text } from "../schema/fields.js";
import * as json from "../schema/json-fields.js";
import type { Setup } from "../stage.js";
import type { Path, SourceDocument } from "../yaml/document.js";
import { flag, type Parameter } from "./parameters.js";

/** What a seed draws the target of a fault from. */
interface Choice {
  readonly generator: Generator;
  readonly scenario: Setup;
  /** Hosts that may be affected; at least one. */
  readonly hosts: readonly NodeIndex[];
  readonly hostsAtOnce: number;
}

/** What a fault affects. `Where` has its fields in a resolved fault. */
export interface Target<Where> {
  /** Its keys in a plan, and its fields in log headers. */
  readonly keys: z.ZodRawShape;
  readonly json: z.ZodRawShape;
  /** Parameters that every fault with this target has. */
  readonly parameters: Readonly<Record<string, Parameter<unknown, unknown>>>;
  /** `raw` has passed `keys`. */
  resolve(source: SourceDocument, path: Path, raw: object, names: Names): Partial<Where>;
  /** Absent if it has no hosts. */
  draw?(choice: Choice): Partial<Where>;
  /** Writes its keys as YAML. */
  write(where: Where, name: (node: NodeIndex) => string): readonly string[];
  /** Returns smaller targets. */
  simpler?(where: Where): readonly Partial<Where>[];
}

/** No host in particular, as with a service. */
export const CLUSTER: Target<Record<never, never>> = {
  keys: {},
  json: {},
  parameters: {},
  resolve: () => ({}),
  write: () => [],
};

/** One host. */
export const HOST: Target<{ readonly host: NodeIndex }> = {
  keys: { host: text.describe("Host that the fault affects") },
  json: { host: json.node },
  parameters: {},
  resolve: (_, path, raw: { host: string }, names) => ({
    host: names.host([...path, "host"], raw.host),
  }),
  draw: ({ generator, hosts }) => ({ host: pick(generator, hosts) }),
  write: ({ host }, name) => [`host: ${name(host)}`],
};

/** At least two hosts. A budget gives the fault all those that it allows, except that of the built-in client. */
export const HOSTS: Target<{ readonly hosts: readonly NodeIndex[] }> = {
  keys: { hosts: hosts.describe("Hosts among which the fault moves") },
  json: { hosts: json.nodes },
  parameters: {},
  resolve(source, path, raw: { hosts: string[] }, names) {
    const at = [...path, "hosts"];
    const found = names.hostList(at, raw.hosts);
    if (found.length === 1)
      source.report(
        at,
        "E_SCENARIO_VALUE",
        "one host",
        "at least two",
        "Name all servers that replicate.",
      );
    return { hosts: found };
  },
  draw: ({ scenario, hosts: allowed }) => ({
    hosts: allowed.filter((node) => scenario.hosts[node]?.name !== scenario.workload?.host),
  }),
  write: (where, name) => [`hosts: [${where.hosts.map(name).join(", ")}]`],
};

const oneWay = flag("one_way", ONE_WAY, "Probability that a fault affects one direction only");

/** The links from one set of nodes to another, and unless `oneWay` also back. */
export function links(draw: (choice: Choice) => Omit<Sides, "oneWay">): Target<Sides> {
  const less = (side: readonly NodeIndex[]) =>
    side.length < 2 ? [] : side.map((_, i) => side.filter((__, j) => j !== i));
  return {
    keys: sideKeys,
    json: { from: json.nodes, to: json.nodes },
    parameters: { oneWay: { ...oneWay, field: "oneWayPpm" } },
    resolve: resolveSides,
    draw,
    write: ({ from, to }, name) => [
      `between: [[${from.map(name).join(", ")}], [${to.map(name).join(", ")}]]`,
    ],
    simpler: ({ from, to }) => [
      ...less(from).map((side) => ({ from: side })),
      ...less(to).map((side) => ({ to: side })),
    ],
  };
}

/**
 * Isolates hosts from all others, and with a probability of one half each also from services and clients.
 * Draws which side is `from`.
 */
export function drawSides(
  { scenario, generator }: Choice,
  cut: readonly NodeIndex[],
): Omit<Sides, "oneWay"> {
  const services = [scenario.discovery?.node, scenario.update?.node, scenario.containers?.node];
  const nodes = scenario.hosts.map((host) => host.index);
  if (chance(generator, 500_000))
    for (const node of services) if (node !== undefined) nodes.push(node);
  // An isolated member that clients still reach may give them stale data.
  if (scenario.clients.length > 0 && chance(generator, 500_000)) {
    for (const { node } of scenario.clients) nodes.push(node);
  }
  const rest = nodes.filter((node) => !cut.includes(node));
  return chance(generator, 500_000) ? { from: cut, to: rest } : { from: rest, to: cut };
}
