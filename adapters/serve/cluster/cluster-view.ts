import type { Button, SimulatedCluster, SimulatedHost } from "../../../core/dashboard/index.js";
import type { HostState } from "../../../core/host/index.js";
import { viewUnit } from "../../../core/models/systemd/index.js";
import type { Simulation } from "../../../sim/simulation/index.js";
import { EtcdView } from "../../../sim/verdict/index.js";
import { type Control, SERVICES } from "./control.js";
import { isServing, type ServedWorld } from "./world.js";

const button = (label: string, ...words: string[]): Button => ({ label, words });

/** The hosts, etcd and the faults of a served cluster, with the commands of `orrery ctl` that apply now. */
export function clusterView(world: ServedWorld, control: Control): SimulatedCluster {
  const { simulation, speed } = world;
  const { hosts, scenario, invariants } = simulation;
  const active = [...simulation.activeFaults.values()];
  const cutOff = hosts.filter(({ config }) => world.areClientsCut(config.index));
  const outages = Object.entries(SERVICES).flatMap(([command, serviceOf]) => {
    const [isThere, name] = serviceOf(scenario);
    const isUp = isThere && active.every(({ kind }) => kind !== command);
    return isUp ? [button(`Stop the ${name}`, command)] : [];
  });
  return {
    speed,
    hosts: hosts.map((host) => simulatedHost(simulation, host)),
    etcd: etcdOf(simulation),
    faults: [
      ...active.map((fault) => ({
        text: control.describe(fault),
        end: button("End", "end", String(fault.id)),
      })),
      ...cutOff.map(({ config }) => ({
        text: `clients are cut off from ${config.name}`,
        end: button("Heal all links", "heal"),
      })),
    ],
    buttons: active.length > 1 ? [...outages, button("End all faults", "end", "all")] : outages,
    violations: invariants.violations.map(({ invariant, detail }) => `${invariant}: ${detail}`),
  };
}

function etcdOf(simulation: Simulation): SimulatedCluster["etcd"] {
  const { hosts, network } = simulation;
  const members = hosts.flatMap(({ member }, node) => (member === null ? [] : [node]));
  if (members.length === 0) return null;
  const etcd = new EtcdView(hosts, network);
  // Only a running member knows the voters.
  const voters = etcd.mostAdvanced() < 0 ? members : etcd.voters();
  const up = voters.filter((node) => isServing(hosts[node]) && !simulation.isPaused(node));
  const leader = etcd.leaders().find((node) => up.includes(node) && up.length * 2 > voters.length);
  return {
    voters: voters.length,
    up: up.length,
    leader: leader === undefined ? null : simulation.name(leader),
  };
}

function simulatedHost(simulation: Simulation, host: HostState): SimulatedHost {
  const { config, power, running, slots, systemd } = host;
  const raft = isServing(host) ? host.member?.run?.node : undefined;
  const units = (power === "up" ? [...systemd.units.keys()] : [])
    .filter((name) => name.endsWith(".service"))
    .sort()
    .map((name) => ({ name, state: viewUnit(systemd, name)?.activeState ?? "inactive" }))
    .filter(({ state }) => state !== "inactive");
  return {
    name: config.name,
    power: simulation.isPaused(config.index) ? "paused" : power,
    version: running === null ? "" : (slots[running].version ?? ""),
    etcd: raft === undefined ? null : { role: raft.role, term: raft.term },
    units,
    buttons: buttonsOf(simulation, host),
  };
}

function buttonsOf({ activeFaults, hosts }: Simulation, host: HostState): Button[] {
  const { name, index } = host.config;
  const has = (kind: string): boolean =>
    activeFaults
      .values()
      .some((fault) => fault.kind === kind && "host" in fault && fault.host === index);
  if (has("crash")) return [button("Power on", "start", name)];
  if (has("pause")) return [button("Unfreeze", "resume", name)];
  const isUp = host.power === "up";
  const offers: readonly (readonly [applies: boolean, Button])[] = [
    [true, button("Cut power", "crash", name)],
    [isUp, button("Reboot", "reboot", name)],
    [isUp, button("Freeze", "pause", name)],
    [isUp && hosts.length > 1, button("Partition", "partition", name)],
    [isServing(host), button("Kill etcd", "kill-process", name)],
    [isServing(host) && !has("slow-disk"), button("Slow disk", "slow-disk", name, "500ms")],
  ];
  return offers.flatMap(([applies, offer]) => (applies ? [offer] : []));
}
