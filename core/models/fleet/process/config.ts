import { type Micros, SECOND } from "../../../kernel/index.js";
import type { FleetProfile } from "../profile.js";
import type { MachinePresence } from "../registry/index.js";

/**
 * Settings of fleet.conf and the identity of the host. Source: fleetd/fleetd.go, config/config.go.
 */
export interface FleetConfig {
  /**
   * /etc/machine-id, 32 hex digits. Two hosts with the same ID overwrite each other's records, as
   * with fleet.
   */
  readonly machineId: string;
  readonly publicIp: string;
  /** Static metadata of the host. Dynamic metadata in the registry takes precedence. */
  readonly metadata: Readonly<Record<string, string>>;
  /** TTL of presence, heartbeats and unit states, in whole seconds. */
  readonly agentTtl: Micros;
  readonly engineReconcileInterval: Micros;
  readonly etcdRequestTimeout: Micros;
  readonly disableEngine: boolean;
  /** `enable_grpc`: the leading engine serves the registry of units over gRPC. */
  readonly enableGrpc: boolean;
  readonly profile: FleetProfile;
  /** Directory of unit files, without a trailing slash. */
  readonly unitsDirectory: string;
  /** Root of fleet's keys in etcd, without a trailing slash. */
  readonly keyPrefix: string;
}

/** fleet's defaults for everything except the host's identity. */
export const FLEET_DEFAULTS = {
  publicIp: "",
  metadata: {},
  agentTtl: 30 * SECOND,
  engineReconcileInterval: 2 * SECOND,
  etcdRequestTimeout: SECOND,
  disableEngine: false,
  enableGrpc: false,
  profile: "faithful",
  unitsDirectory: "/run/fleet/units",
  keyPrefix: "/_coreos.com/fleet",
} as const satisfies Omit<FleetConfig, "machineId">;

/** The machine's record in the registry. */
export function presenceOf(config: FleetConfig): MachinePresence {
  const { machineId, publicIp, metadata, disableEngine, enableGrpc } = config;
  const capabilities = { disableEngine, grpc: enableGrpc };
  return { id: machineId, publicIp, metadata, capabilities };
}
