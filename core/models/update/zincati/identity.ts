import type { GraphQuery } from "../fcos-graph/index.js";
import type { LocalRelease } from "./choose.js";

/**
 * `[identity]` of Zincati's configuration. Values may have any type, because they come from a file.
 */
export interface IdentitySettings {
  /** "" means `default`. */
  readonly group?: unknown;
  /** 32 hexadecimal digits, with or without dashes. "": derived from the machine id. */
  readonly node_uuid?: unknown;
  readonly rollout_wariness?: unknown;
}

/** What the agent knows about its host without being told. */
export interface HostIdentity {
  readonly basearch: string;
  readonly stream: string;
  readonly platform: string;
  /** 32 hexadecimal digits. */
  readonly nodeUuid: string;
}

/** What the agent sends to servers. */
export interface Identity extends HostIdentity {
  readonly group: string;
  /** Null if the graph server derives it. A fraction is kept as it is sent, because states have only integers. */
  readonly rolloutWariness: number | string | null;
}

export type ReadIdentity =
  | { readonly ok: true; readonly identity: Identity }
  | { readonly ok: false; readonly error: string };

const GROUP = /^[a-zA-Z0-9.-]+$/;
const UUID = /^[0-9a-f]{32}$|^[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}$/i;

/** Combines the settings with what the host knows. */
export function readIdentity(settings: IdentitySettings, host: HostIdentity): ReadIdentity {
  const { group = "", node_uuid: uuid = "", rollout_wariness: wariness = null } = settings;
  if (typeof group !== "string") return failed("the group is not a text");
  if (typeof uuid !== "string") return failed("the node UUID is not a text");
  if (wariness !== null && typeof wariness !== "number") {
    return failed("the rollout wariness is not a number");
  }
  if (group !== "" && !GROUP.test(group)) {
    return failed(`invalid group label '${group}': not conforming to expression '${GROUP.source}'`);
  }
  if (uuid !== "" && !UUID.test(uuid)) return failed(`failed to parse node UUID: ${uuid}`);
  if (wariness !== null && !(wariness >= 0 && wariness <= 1)) {
    return failed(`rollout wariness is not between 0 and 1: ${wariness}`);
  }
  const nodeUuid = uuid === "" ? host.nodeUuid : uuid.toLowerCase().replaceAll("-", "");
  const rolloutWariness =
    wariness === null || Number.isInteger(wariness) ? wariness : sixDecimals(wariness);
  const identity = { ...host, nodeUuid, group: group || "default", rolloutWariness };
  return { ok: true, identity };
}

function failed(error: string): ReadIdentity {
  return { ok: false, error };
}

/** Returns the parameters of a request for the update graph. */
export function graphQuery(identity: Identity, booted: LocalRelease): GraphQuery {
  const { basearch, group, nodeUuid, platform, rolloutWariness, stream } = identity;
  return {
    basearch,
    stream,
    group,
    platform,
    node_uuid: nodeUuid,
    os_version: booted.version,
    os_checksum: booted.payload,
    ...(rolloutWariness !== null && { rollout_wariness: sixDecimals(Number(rolloutWariness)) }),
  };
}

/**
 * Formats a number from 0 to 1 as Rust's `{:.6}`, which rounds a half to even and keeps the sign of
 * −0. A double is only half-way between two such numbers if it is a multiple of 1/128.
 */
function sixDecimals(value: number): string {
  const sign = Object.is(value, -0) ? "-" : "";
  const isHalf = Number.isInteger(value * 128) && !Number.isInteger(value * 64);
  if (!isHalf) return sign + value.toFixed(6);
  const below = Math.floor(value * 1_000_000);
  return ((below + (below % 2)) / 1_000_000).toFixed(6);
}
