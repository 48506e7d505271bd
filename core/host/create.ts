import { createGenerator } from "../kernel/index.js";
import { type SystemdState, systemd } from "../models/systemd/index.js";
import {
  installedSlots,
  type Slots,
  UPDATE_ENGINE_SLOTS,
  type UpdateState,
  updateEngine,
} from "../models/update/index.js";
import { newAgent } from "./agent.js";
import { newContainers } from "./containers.js";
import type { HostConfig, HostState } from "./state.js";

/** Returns a newly installed host: powered off, with one good slot and no configuration. */
export function createHost(config: HostConfig): HostState {
  const containers = newContainers(config);
  const agent = newAgent(config);
  return {
    config,
    power: "off",
    boots: 0,
    slots: newSlots(config),
    running: null,
    files: new Map(),
    member: null,
    systemd: newSystemd(config),
    daemons: new Map(),
    held: [],
    etcd: null,
    fleet: null,
    update: newUpdateEngine(config),
    updateRunning: false,
    locksmith: null,
    cloudInit: null,
    calls: new Map(),
    clients: new Map(),
    nextCall: 1,
    endpoint: config.index,
    probe: null,
    halting: null,
    generator: createGenerator(config.seed, `host ${config.index}`),
    // Last, because JavaScript engines store properties that follow a spread in a slower place.
    ...(containers === undefined ? {} : { containers }),
    ...(agent === undefined ? {} : { agent }),
  };
}

function newSlots({ osVersion, firstSlot }: HostConfig): Slots {
  const slots = installedSlots(osVersion);
  return firstSlot === "USR-B" ? { "USR-A": slots["USR-B"], "USR-B": slots["USR-A"] } : slots;
}

/** Returns a systemd without configuration in /etc. */
export function newSystemd(config: HostConfig): SystemdState {
  return systemd.create({ hostname: config.name, machineId: config.machineId });
}

/** Returns an update_engine without stored preferences. */
export function newUpdateEngine(config: HostConfig): UpdateState {
  return updateEngine.create({
    appId: APP_ID,
    machineId: config.machineId,
    track: config.update.track,
    enabled: config.updateNode !== null,
    officialServer: true,
    rollbackDetection: config.flatcar === true,
    slots: UPDATE_ENGINE_SLOTS,
    ...(config.safeguards.markGoodGate ? { markGoodGate: true } : {}),
    checks: { first: config.update.firstCheck, every: config.update.period },
    seed: config.seed,
  });
}

/** The Omaha application id of the OS. */
export const APP_ID = "e96281a6-d1af-4bde-9a0a-97b76e56dc57";
