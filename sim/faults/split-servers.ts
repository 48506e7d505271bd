/** The partitions of a workload with `reads: everywhere`. Only a client that reaches both sides can see that a deposed leader still answers. */
import type { Fault, FaultBudget, Scenario } from "../scenario/index.js";

/** Empty unless there are several, and the client looks for stale reads. */
function serversOf({ workload, hosts }: Scenario): Scenario["hosts"][number]["index"][] {
  if (workload?.reads !== "everywhere" || hosts.length < 3) return [];
  return hosts.filter(({ name }) => name !== workload.host).map(({ index }) => index);
}

/** Takes the client out of a partition. */
export function amongServers(scenario: Scenario, fault: Fault): Fault {
  const servers = serversOf(scenario);
  if (fault.kind !== "partition" || servers.length === 0) return fault;
  const named = servers.filter((node) => fault.from.includes(node));
  const from =
    named.length % servers.length > 0
      ? named
      : servers.filter((_, i) => i === fault.at % servers.length);
  return { ...fault, from, to: servers.filter((node) => !from.includes(node)) };
}

/** A random partition seldom isolates the leader while all others are well. So in every fourth seed, the default faults cut off each server once. */
export function isolationsInTurn(
  scenario: Scenario,
  { from, until, optional }: FaultBudget,
  seed: number,
): Fault[] {
  const servers = optional === true && seed % 4 === 2 ? serversOf(scenario) : [];
  const turn = Math.floor((until - from) / servers.length);
  return servers.map((node, id) => ({
    id,
    at: from + id * turn,
    duration: Math.floor(turn * 0.8),
    kind: "partition",
    from: [node],
    to: servers.filter((other) => other !== node),
    oneWay: false,
  }));
}
