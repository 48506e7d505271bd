import { randomInt } from "node:crypto";
import { mkdirSync, mkdtempDisposableSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { place, shell } from "../../property-tests/lab/index.js";
import { type Fault, Host } from "./host.js";
import type { ClusterNode, Program } from "./programs.js";

interface Step {
  readonly how: Fault;
  readonly whom: "leader" | "anyone";
  /** The wait before the next step, or before all faults are repaired. */
  readonly thenSeconds: number;
}

/** The faults of each kind of run. */
export const KINDS: Readonly<Record<string, readonly Step[]>> = {
  healthy: [],
  killed: [{ how: "killed", whom: "anyone", thenSeconds: 30 }],
  frozen: [{ how: "frozen", whom: "leader", thenSeconds: 30 }],
  "cut-off": [{ how: "cut-off", whom: "anyone", thenSeconds: 30 }],
  "two-down": [
    { how: "stopped", whom: "anyone", thenSeconds: 12 },
    { how: "killed", whom: "leader", thenSeconds: 25 },
  ],
};

const FORMING_SECONDS_MAX = 120;
/** Lines count as start-up for this long after the cluster has formed. */
const SETTLING_SECONDS = 20;
const HEALTHY_SECONDS = 30;
const RECOVERY_SECONDS = 35;

const NAMES = [
  ["node1", "node2", "node3"],
  ["db-1", "db-2", "db-3"],
  ["alder", "birch", "cedar"],
  ["fra-a", "fra-b", "fra-c"],
  ["vm101", "vm102", "vm103"],
];

export interface Run {
  /** Distinguishes the links and addresses of simultaneous runs. From 1 to 255. */
  readonly id: number;
  readonly name: string;
  readonly program: Program;
  readonly kind: string;
  readonly steps: readonly Step[];
  /** Gets `logs/NODE.log` and `truth.json`. */
  readonly output: string;
}

/** Runs a cluster of three nodes through its faults. @throws if it does not form or a node exits, in which case only the logs remain */
export async function stage(run: Run): Promise<void> {
  using scratch = mkdtempDisposableSync(join(tmpdir(), "cluster-"));
  const subnet = `10.${run.id}.${randomInt(1, 10)}`;
  const bridge = `bridge${run.id}`;
  shell(
    'ip link add name "$1" up type bridge; ip address add "$2.254/24" dev "$1"',
    bridge,
    subnet,
  );
  rmSync(run.output, { recursive: true, force: true });
  mkdirSync(join(run.output, "logs"), { recursive: true });
  const nodes = drawNodes(run.id, subnet, scratch.path);
  const hosts = nodes.map((node) => {
    const log = join(run.output, "logs", `${node.name}.log`);
    return new Host(node, bridge, run.program.configure(node, nodes), log);
  });
  try {
    for (const host of hosts) host.connect(nodes);
    const truth = await play(run, hosts);
    place(run.output, "truth.json", `${JSON.stringify(truth, null, 1)}\n`);
  } finally {
    await Promise.all(hosts.map((host) => host.kill()));
  }
}

/** Names and addresses are random, so that a rule cannot derive one from the other. */
function drawNodes(id: number, subnet: string, scratch: string): ClusterNode[] {
  const isNamedAfterHost = randomInt(2) === 0;
  const octets = shuffle(Array.from({ length: 80 }, (_, index) => 20 + index));
  return shuffle(pick(NAMES)).map((name, index) => {
    const letters = shuffle([..."bcdfghjkmnpqrstvwxz"]).slice(0, 4);
    const host = isNamedAfterHost ? name : `srv-${letters.join("")}`;
    const address = `${subnet}.${octets[index]}`;
    return { name, host, address, namespace: `run${id}-${index}`, folder: join(scratch, host) };
  });
}

/** Starts the hosts, strikes and repairs them, and returns the contents of `truth.json`. */
async function play({ name, program, kind, steps }: Run, hosts: readonly Host[]): Promise<object> {
  const countLines = (): Map<Host, number> =>
    new Map(hosts.map((host) => [host, host.countLines()]));
  const began = new Date();
  for (const host of hosts) host.start();
  await findLeader(program, hosts);
  const formed = new Date();
  await sleep(SETTLING_SECONDS * 1_000);
  // Asked again in case the first leader did not last. No client connects after this, so none shows in the logs.
  const leader = await findLeader(program, hosts);
  await sleep(2_000);
  const linesOfStartUp = countLines();
  await sleep(randomInt(35_000, 48_000));

  const linesBeforeFault = countLines();
  const struck: { host: Host; how: Fault; from: Date }[] = [];
  const isLeaderReserved = steps.some(({ whom }) => whom === "leader");
  for (const { how, whom, thenSeconds } of steps) {
    const host =
      whom === "leader"
        ? leader
        : pick(hosts.filter((each) => each !== leader || !isLeaderReserved));
    struck.push({ host, how, from: new Date() });
    host.strike(how);
    await sleep(thenSeconds * 1_000);
  }
  if (steps.length === 0) await sleep(HEALTHY_SECONDS * 1_000);
  const linesBeforeRepair = countLines();
  const to = steps.length === 0 ? null : new Date();
  const duringFault = hosts.map((host) => [
    host.node.name,
    to === null ? 0 : host.countLines() - Number(linesBeforeFault.get(host)),
  ]);
  await Promise.all(struck.map(({ host, how }) => host.repair(how)));
  await sleep(RECOVERY_SECONDS * 1_000);
  // The truth would lack that fault.
  assertRunning(hosts);

  return {
    program: name,
    kind,
    struck: struck.map(({ host, how, from }) => ({
      node: host.node.name,
      how,
      from,
      wasLeader: host === leader,
      to,
    })),
    from: struck[0]?.from ?? null,
    to,
    began,
    formed,
    end: new Date(),
    leader: leader.node.name,
    fileIsNamedAfterHost: leader.node.name === leader.node.host,
    nodes: hosts.map((host) => ({
      name: host.node.name,
      host: host.node.host,
      address: host.node.address,
      runningAtEnd: host.isRunning(),
      linesOfStartUp: linesOfStartUp.get(host),
      linesBeforeRepair: linesBeforeRepair.get(host),
    })),
    linesDuringFault: Object.fromEntries(duringFault),
  };
}

/** Waits until one node leads and the others follow. It asks only once a second, because some programs log each connection. */
async function findLeader(program: Program, hosts: readonly Host[]): Promise<Host> {
  const nodes = hosts.map(({ node }) => node);
  const deadline = performance.now() + FORMING_SECONDS_MAX * 1_000;
  while (performance.now() < deadline) {
    await sleep(1_000);
    assertRunning(hosts);
    const roles = await Promise.all(
      nodes.map((node) => program.role(node, nodes).catch(() => "joining")),
    );
    const leader = hosts[roles.indexOf("leader")];
    const followers = roles.filter((role) => role === "follower");
    if (leader !== undefined && followers.length === hosts.length - 1) return leader;
  }
  throw new Error(`the cluster did not form within ${FORMING_SECONDS_MAX} s`);
}

function assertRunning(hosts: readonly Host[]): void {
  const exited = hosts.find((host) => !host.isRunning());
  if (exited !== undefined)
    throw new Error(`${exited.node.name} has exited by itself; see its log`);
}

function pick<Item>(items: readonly Item[]): Item {
  return items[randomInt(items.length)] as Item;
}

function shuffle<Item>(items: readonly Item[]): Item[] {
  const rest = [...items];
  return items.flatMap(() => rest.splice(randomInt(rest.length), 1));
}
