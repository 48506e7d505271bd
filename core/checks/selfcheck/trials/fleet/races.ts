import {
  type Bugs,
  createGenerator,
  type Generator,
  nextBelow,
  nextBetween,
  pick,
  SECOND,
} from "../../../../kernel/index.js";
import {
  FLEET_DEFAULTS,
  type FleetBug,
  type FleetConfig,
  writeLease,
  writeMachineMetadata,
} from "../../../../models/fleet/index.js";
import { registryIn } from "../../checks/index.js";
import { Difference, differenceIn } from "../difference.js";
import {
  AGENT_TTL,
  command,
  JOB,
  PREFIX,
  runners,
  SERVICE,
  SETTLE,
  startMany,
  wait,
  waitUntil,
} from "./race-steps.js";
import { reportWhileSlow, respectReports, unloadAtRepublish } from "./report-races.js";
import { TrialRules } from "./rules.js";
import { checkSettled } from "./settled.js";
import { IDS } from "./units.js";
import { type TrialHost, TrialWorld } from "./world.js";

/** Number of trials. All of them hold with a fleet without mistakes. */
export const FLEET_RACES = 234;

const LEASE = `${PREFIX}/lease/engine-leader`;

type Race = readonly [
  run: (world: TrialWorld, g: Generator) => void,
  settings?: Partial<FleetConfig>,
];

const RACES: readonly [Race, ...Race[]] = [
  [loseEtcd],
  [loseEtcd],
  [endTwice],
  [shutDown],
  [replaceFile],
  [followOldEngine],
  [loseEtcdWhileStarting],
  [missTwice],
  [unloadAtRepublish],
  [reportWhileSlow],
  [respectReports],
  [stopAfterUnload],
  [stopInReload, { profile: "faithful" }],
];

/**
 * Runs trial `seed`, from 0 to `FLEET_RACES - 1`: takes two machines, mostly with profile `fixed`, through a sequence of events
 * that random ones rarely form. Returns the first difference from what fleet promises; null if there is none.
 */
export function tryFleetRace(seed: number, plantedBugs?: Bugs<FleetBug>): string | null {
  const g = createGenerator(seed, "fleet-race");
  const [race, settings] = RACES[seed % RACES.length] ?? RACES[0];
  const configs = IDS.slice(0, 2).map(
    (machineId): FleetConfig => ({
      ...FLEET_DEFAULTS,
      machineId,
      profile: "fixed",
      agentTtl: AGENT_TTL,
      ...settings,
      ...(plantedBugs && { plantedBugs }),
    }),
  );
  const world = new TrialWorld(g, configs, SECOND / 2);
  world.observer = new TrialRules(world);
  for (const host of world.hosts) world.later(nextBelow(g, SECOND), () => world.start(host));
  return differenceIn(() => race(world, g));
}

/** A machine loses etcd, and may get SIGTERM too. Its units must stop before its presence expires, and then move. */
function loseEtcd(world: TrialWorld, g: Generator): void {
  wait(world, 2 * SECOND);
  const units = startMany(world, 12);
  wait(world, SETTLE + nextBelow(g, AGENT_TTL));
  const host = pick(g, world.hosts);
  const link = pick(g, ["cut", "refused"] as const);
  world.disturb(host, link, 10 * AGENT_TTL);
  if (nextBelow(g, 2) === 0) {
    wait(world, nextBelow(g, AGENT_TTL / 2));
    world.stop(host, "SIGTERM");
  }
  wait(world, 3 * AGENT_TTL + SETTLE);
  for (const unit of units) {
    const hosts = runners(world, unit);
    if (hosts.length === 1 && hosts[0] !== host) continue;
    throw new Difference(`${unit} doesn't move from a machine whose connection is ${link}`);
  }
}

/** A unit that ends by itself runs once for each start of an operator, even if its machine reboots afterwards. */
function endTwice(world: TrialWorld, g: Generator): void {
  const runToEnd = (): TrialHost => {
    command(world, "start", JOB);
    wait(world, SETTLE);
    const [host] = runners(world, JOB);
    if (host?.systemd.end(JOB) !== true) throw new Difference(`${JOB} doesn't run after a start`);
    // The agent's first report of the end may be lost.
    if (nextBelow(g, 2) === 0) world.disturb(host, "cut", SECOND / 2);
    wait(world, SETTLE);
    return host;
  };
  runToEnd();
  command(world, "stop", JOB);
  wait(world, SETTLE);
  const host = runToEnd();
  world.losePower(host);
  world.later(nextBelow(g, 2 * AGENT_TTL), () => world.start(host));
  wait(world, 3 * AGENT_TTL + SETTLE);
  if (runners(world, JOB).length > 0) throw new Difference(`${JOB} runs again after a reboot`);
}

/**
 * A machine shuts down and returns. A unit that systemd has stopped has not ended by itself, so it runs again, and the
 * metadata that an operator has set is still there.
 */
function shutDown(world: TrialWorld, g: Generator): void {
  const host = pick(g, world.hosts);
  wait(world, 2 * SECOND);
  world.etcd(writeMachineMetadata(PREFIX, host.config.machineId, "disk", "ssd"));
  world.replaceFile(JOB, `${SERVICE}[X-Fleet]\nMachineMetadata=disk=ssd\n`, "launched");
  wait(world, SETTLE);
  host.systemd.request({ call: "stop", unit: JOB, mode: "replace" });
  wait(world, SECOND);
  world.stop(host, "SIGTERM");
  wait(world, 2 * SECOND);
  world.losePower(host);
  world.later(nextBelow(g, 2 * AGENT_TTL), () => world.start(host));
  wait(world, 3 * AGENT_TTL + SETTLE);
  if (runners(world, JOB).includes(host)) return;
  throw new Difference(`${JOB} doesn't return with the only machine that has its metadata`);
}

/** The file of a unit is replaced. The registry must show the new one, even if the unit's state stays the same. */
function replaceFile(world: TrialWorld, g: Generator): void {
  const state = pick(g, ["loaded", "loaded", "launched"] as const);
  for (const version of [1, 2, 3]) {
    world.replaceFile(JOB, `[Service]\nExecStart=/opt/program-${version}\n`, state);
    wait(world, 2 * SETTLE + nextBelow(g, SECOND));
    const registry = registryIn(world.store);
    if (registry === null) throw new Difference("fleet has never written to the registry");
    checkSettled(world, registry, new Set());
  }
}

/** An engine steals the lease from one of an older version, but schedules nothing while that one may still lead. */
function followOldEngine(world: TrialWorld, g: Generator): void {
  const ttl = nextBetween(g, 4, 8);
  world.etcd({ op: "put", key: LEASE, value: "old", ttl });
  command(world, "start", JOB);
  wait(world, (ttl - 1) * SECOND);
  const registry = registryIn(world.store);
  if (!IDS.includes(registry?.leader ?? "")) throw new Difference("an old engine keeps the lease");
  if (registry?.units.get(JOB)?.machine !== null) {
    throw new Difference("an engine schedules a unit before the lease that it stole has expired");
  }
  wait(world, 2 * SETTLE);
  if (runners(world, JOB).length === 0) throw new Difference("no engine follows an old one");
}

/** A machine loses etcd while its agent has many units to start. It must not go on when its presence runs out. */
function loseEtcdWhileStarting(world: TrialWorld, g: Generator): void {
  wait(world, SETTLE + nextBelow(g, AGENT_TTL));
  const host = pick(g, world.hosts);
  for (let i = 0; i < 12; i++) {
    const text = `${SERVICE}[X-Fleet]\nMachineID=${host.config.machineId}\n`;
    world.replaceFile(`web@${i}.service`, text, "loaded");
  }
  wait(world, SETTLE);
  startMany(world, 12);
  waitUntil(world, "a unit starts", () => host.systemd.running().size > 0);
  world.disturb(host, "cut", 10 * AGENT_TTL);
  wait(world, 3 * AGENT_TTL);
}

/** An engine misses a machine, loses the lead, and misses it again when it leads again. It must wait for it anew. */
function missTwice(world: TrialWorld, g: Generator): void {
  wait(world, 2 * SECOND);
  startMany(world, 2);
  wait(world, SETTLE + nextBelow(g, AGENT_TTL));
  const leader = registryIn(world.store)?.leader;
  const other = pick(
    g,
    world.hosts.filter(({ config }) => config.machineId !== leader),
  );
  const vanish = (): void => {
    world.losePower(other);
    const isGone = () => registryIn(world.store)?.machines.has(other.config.machineId) === false;
    waitUntil(world, "a presence expires", isGone);
  };
  vanish();
  wait(world, FLEET_DEFAULTS.engineReconcileInterval + SECOND / 5);
  world.etcd({ op: "delete", key: LEASE });
  world.etcd(writeLease(PREFIX, "another", 100, null));
  world.start(other);
  wait(world, SETTLE);
  vanish();
  world.etcd({ op: "delete", key: LEASE });
  wait(world, SETTLE);
}

/** A fleetd gets SIGTERM while units that it has just unloaded still stop. It must stay registered until they have. */
function stopAfterUnload(world: TrialWorld, g: Generator): void {
  wait(world, 2 * SECOND);
  const units = startMany(world, 4);
  wait(world, SETTLE);
  const host = pick(g, world.hosts);
  for (const unit of units) command(world, "unload", unit);
  waitUntil(world, "an agent unloads its units", () => host.systemd.files.size === 0);
  world.stop(host, "SIGTERM");
  waitUntil(world, "a fleetd stops", () => !host.runs);
}

/** In fleet 1.0, SIGTERM waits for a reload, which ends only when the machine's record is gone. Then fleetd must stop. */
function stopInReload(world: TrialWorld, g: Generator): void {
  const host = pick(g, world.hosts);
  wait(world, 2 * SECOND);
  world.hangUp(host);
  wait(world, nextBelow(g, SETTLE));
  world.stop(host, "SIGTERM");
  waitUntil(world, "a fleetd obeys a SIGTERM that it got during a reload", () => {
    world.etcd({ op: "delete", key: `${PREFIX}/machines/${host.config.machineId}/object` });
    return !host.runs;
  });
}
