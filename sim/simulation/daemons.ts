/** What a run knows about the daemons of its plugins: where their copies are, and their states. */
import { ownStateOf } from "../../core/checks/guard/index.js";
import type { NodeIndex } from "../../core/kernel/index.js";
import type { Scenario } from "../scenario/index.js";
import type { World } from "../world/index.js";

/** The base names of the executables that the units in these parts of a scenario start. */
export function programsStartedIn(parts: unknown): ReadonlySet<string> {
  const commands = JSON.stringify(parts).matchAll(/ExecStart *= *[-@+!:]*([^\s\\"']+)/g);
  return new Set([...commands].map(([, path = ""]) => path.slice(path.lastIndexOf("/") + 1)));
}

type Peers = ReadonlyMap<string, NodeIndex>;

/** All seeds of a scenario have the same peers. */
const knownPeers = new WeakMap<Scenario, Map<string, Peers>>();

/**
 * The hosts on which a daemon may run: those whose configuration has a unit for it. If fleet or the timeline brings the unit,
 * it may run on any host.
 */
export function peersOf(scenario: Scenario, program: string): Peers {
  const known = knownPeers.getOrInsert(scenario, new Map<string, Peers>());
  return known.getOrInsertComputed(program, () => findPeers(scenario, program));
}

function findPeers({ hosts, units, timeline }: Scenario, program: string): Peers {
  const configured = hosts.filter((host) => programsStartedIn(host).has(program));
  const isAnywhere = configured.length === 0 || programsStartedIn([units, timeline]).has(program);
  return new Map((isAnywhere ? hosts : configured).map(({ name, index }) => [name, index]));
}

/** The states of the processes of a daemon, without those on paused hosts. */
export function statesOf(world: Pick<World, "hosts" | "isPaused">, program: string): unknown[] {
  const states: unknown[] = [];
  const { hosts } = world;
  for (let node = 0; node < hosts.length; node++) {
    if (world.isPaused(node)) continue;
    for (const { name, machine } of hosts[node]?.daemons.values() ?? []) {
      if (name === program && machine !== undefined) states.push(ownStateOf(machine.state));
    }
  }
  return states;
}
