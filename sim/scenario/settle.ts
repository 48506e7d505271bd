import {
  createGenerator,
  type Generator,
  type NodeIndex,
  nextBelow,
  permutation,
} from "../../core/kernel/index.js";
import type { Action, FleetctlAction, SystemctlVerb, TimelineEntry } from "./actions/index.js";
import type { ClientSpec, Defect, FaultSource, OperatorSpec, Scenario } from "./scenario.js";
import type { Setting } from "./spec/setting-draw.js";
import { drawFrom, drawScaled } from "./values/span.js";

/**
 * Returns the scenario as this seed runs it, with a value for each setting that the seed draws. A scenario
 * without such settings is returned unchanged, so it does no harm to settle one twice.
 */
export function settle(scenario: Scenario, seed: number): Scenario {
  const drawn = withDefects(scenario, seed);
  const { draws = [], operators = [], ...plain } = drawn;
  if (draws.length + operators.length === 0) return drawn;
  const commands = operators.flatMap((operator, i) =>
    drawCommands(operator, createGenerator(seed, `operators/${i}`)),
  );
  const timeline = [...plain.timeline, ...commands].sort((left, right) => left.at - right.at);
  const start: Scenario = { ...plain, timeline };
  return draws.reduce((settled, { setting, from }) => {
    const group = "nodes" in setting ? ` ${setting.nodes[0]}` : "";
    // A stream of its own, so that another range does not change what this one gives.
    const stream = createGenerator(seed, `settings/${setting.of}.${setting.key}${group}`);
    return withSetting(settled, setting, drawScaled(stream, from));
  }, start);
}

/** Draws the hosts with each defect that shows on a share of them only. */
function withDefects(scenario: Scenario, seed: number): Scenario {
  const { releases, hosts } = scenario;
  if (!releases.some(({ defects }) => defects.some((each) => each.sharePpm !== undefined))) {
    return scenario;
  }
  const everywhere = hosts.map(({ index }) => index);
  const drawn = releases.map((release) => {
    const defects = release.defects.map((defect, i): Defect => {
      const { sharePpm, ...rest } = defect;
      if (sharePpm === undefined) return defect;
      const stream = createGenerator(seed, `defects/${release.version}/${i}`);
      return { ...rest, hosts: drawShare(stream, defect.hosts ?? everywhere, sharePpm) };
    });
    return { ...release, defects };
  });
  return { ...scenario, releases: drawn };
}

/** Draws a share of the nodes. A part of a node that remains is the probability of one more. */
function drawShare(
  stream: Generator,
  nodes: readonly NodeIndex[],
  sharePpm: number,
): readonly NodeIndex[] {
  const exact = nodes.length * sharePpm;
  const more = nextBelow(stream, 1_000_000) < exact % 1_000_000 ? 1 : 0;
  const order = permutation(stream, nodes.length);
  const count = Math.floor(exact / 1_000_000) + more;
  const chosen = Array.from(order.slice(0, count), (i) => nodes[i] as NodeIndex);
  return chosen.sort((left, right) => left - right);
}

/** The commands that operators run with this seed. */
function drawCommands(
  { from, until, count, does, units, hosts }: OperatorSpec,
  stream: Generator,
): TimelineEntry[] {
  const oneOf = <T>(items: readonly T[]): T[] =>
    items.slice(nextBelow(stream, items.length)).slice(0, 1);
  return Array.from({ length: drawFrom(stream, count) }, () => {
    const at = drawFrom(stream, { low: from, high: until });
    const [unit = ""] = oneOf(units);
    const [verb = "start"] = oneOf(does);
    const action: Action = isFleetctl(verb)
      ? { kind: verb, units: [unit], via: null }
      : { kind: "systemctl", verb, unit, hosts: oneOf(hosts) };
    return { at, action };
  });
}

const isFleetctl = (verb: SystemctlVerb | FleetctlAction): verb is FleetctlAction =>
  verb.startsWith("fleet-");

function withSetting(scenario: Scenario, setting: Setting, value: number): Scenario {
  const { update } = scenario;
  switch (setting.of) {
    case "etcd":
      return { ...scenario, etcd: changed(scenario.etcd, setting.key, value) };
    case "fleet":
      return { ...scenario, fleet: changed(scenario.fleet, setting.key, value) };
    case "policy":
      if (update === null) return scenario;
      return {
        ...scenario,
        update: { ...update, policy: changed(update.policy, setting.key, value) },
      };
    case "clients":
      return setting.key === "count"
        ? withClients(scenario, setting.nodes.slice(value), (client) => ({ ...client, idle: true }))
        : withClients(scenario, setting.nodes, (client) => ({ ...client, valueBytes: value }));
    case "hosts":
      return withoutHosts(scenario, new Set(setting.nodes.slice(value)));
  }
}

function changed<K extends string, T extends { readonly [key in K]?: number | undefined }>(
  settings: T,
  key: K,
  value: number,
): T {
  return { ...settings, [key]: value };
}

function withClients(
  scenario: Scenario,
  nodes: readonly NodeIndex[],
  change: (client: ClientSpec) => ClientSpec,
): Scenario {
  const clients = scenario.clients.map((each) => (nodes.includes(each.node) ? change(each) : each));
  return { ...scenario, clients };
}

/** Hosts that a seed leaves out keep their place, but never boot, and nothing relies on them. */
function withoutHosts(scenario: Scenario, out: ReadonlySet<NodeIndex>): Scenario {
  const kept = (nodes: readonly NodeIndex[]) => nodes.filter((node) => !out.has(node));
  const hosts = scenario.hosts.map((host) =>
    out.has(host.index) ? { ...host, present: false, member: false } : host,
  );
  const members = hosts.filter((host) => host.member && host.present).map(({ index }) => index);
  const clients = scenario.clients.map((client, i) => {
    const left = kept(client.members);
    const other = members.slice(i % Math.max(1, members.length)).slice(0, 1);
    return { ...client, members: left.length > 0 ? left : other };
  });
  const { discovery, faults } = scenario;
  return {
    ...scenario,
    hosts,
    clients,
    faults: onlyOn(faults, kept),
    discovery:
      discovery === null
        ? null
        : { ...discovery, size: Math.min(discovery.size, Math.max(1, members.length)) },
  };
}

function onlyOn(
  faults: FaultSource,
  kept: (nodes: readonly NodeIndex[]) => readonly NodeIndex[],
): FaultSource {
  if (faults.kind === "plan") return faults;
  const allowances = faults.budget.allowances.map((allowance) => ({
    ...allowance,
    hosts: kept(allowance.hosts),
  }));
  return { kind: "budget", budget: { ...faults.budget, allowances } };
}
