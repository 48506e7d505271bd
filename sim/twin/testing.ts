import {
  DEFAULT_DRIVER_POLICY,
  type HostLook,
  type RolloutConfig,
} from "../../core/operate/rollout/index.js";
import type { HostStatus } from "../../core/operate/status/index.js";

/** The status of a host with RAUC on version 1, in an etcd cluster of three that h1 leads. */
export function raucHost(n: number, changes: Partial<HostStatus> = {}): HostStatus {
  return {
    name: `h${n}`,
    machineId: n.toString(16).padStart(32, "a"),
    bootId: `boot-${n}`,
    uptime: 1_000_000,
    os: "debian",
    version: "1",
    system: "rauc",
    slots: [
      { name: "rootfs.0", version: "1", isBooted: true, isNext: true, state: "good" },
      { name: "rootfs.1", version: null, isBooted: false, isNext: false, state: "bad" },
    ],
    isInstalling: false,
    installError: "",
    needsReboot: false,
    agents: [],
    etcd: n > 3 ? null : { id: `${n}`, role: n === 1 ? "leader" : "follower", term: 2, voters: 3 },
    failedUnits: [],
    ...changes,
  };
}

export function looksOf(statuses: readonly HostStatus[]): HostLook[] {
  return statuses.map((status) => ({
    reading: { name: status.name, status },
    claim: null,
    note: null,
  }));
}

export function configFor(
  looks: readonly HostLook[],
  changes: Partial<RolloutConfig> = {},
): RolloutConfig {
  return {
    driver: "test",
    hosts: looks.map(({ reading }) => reading.name),
    version: "2",
    policy: DEFAULT_DRIVER_POLICY,
    // A Thursday, at noon.
    epoch: Date.UTC(2026, 0, 1, 12) * 1_000,
    retry: false,
    rehearsed: [],
    ...changes,
  };
}
