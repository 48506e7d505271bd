import { HOUR } from "../../../kernel/index.js";
import type { HostReading, HostStatus, MemberStatus, SlotStatus } from "../status.js";

export const slot = (
  name: string,
  version: string | null,
  more: Partial<SlotStatus> = {},
): SlotStatus => ({
  name,
  version,
  isBooted: false,
  isNext: false,
  state: "good",
  ...more,
});

/** A host that has run version 1 for an hour, and waits for nothing. */
export function idle(name: string, more: Partial<HostStatus> = {}): HostReading {
  const status: HostStatus = {
    name,
    machineId: `id-${name}`,
    bootId: `boot-${name}`,
    uptime: HOUR,
    os: "os",
    version: "1",
    system: "rauc",
    isInstalling: false,
    installError: "",
    needsReboot: false,
    slots: [slot("A", "1", { isBooted: true, isNext: true }), slot("B", "0")],
    agents: [],
    etcd: null,
    failedUnits: [],
  };
  return { name, status: { ...status, ...more } };
}

/** Version 2 waits for its reboot. */
export const STAGED: Partial<HostStatus> = {
  needsReboot: true,
  slots: [slot("A", "1", { isBooted: true }), slot("B", "2", { isNext: true, state: "trying" })],
};

export const silent = (name: string): HostReading => ({ name, status: null, error: "no reply" });

/** A member of a cluster of three. */
export const member = (
  role: MemberStatus["role"],
  more: Partial<MemberStatus> = {},
): Pick<HostStatus, "etcd"> => ({
  etcd: { id: "a", role, term: 2, voters: 3, cluster: "c", ...more },
});
