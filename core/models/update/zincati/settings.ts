import { SECOND } from "../../../kernel/index.js";
import type { ZoneTable } from "../../../rules/policy/index.js";
import type { Strategy, ZincatiConfig } from "./agent-state.js";
import { type HostIdentity, type IdentitySettings, readIdentity } from "./identity.js";
import { type PeriodicSettings, readSchedule } from "./weekly.js";

/** Zincati's configuration, as merged from the files in `/etc/zincati/config.d`. */
export interface ZincatiSettings {
  readonly agent?: { readonly timing?: { readonly steady_interval_secs?: number } };
  readonly identity?: IdentitySettings;
  readonly updates?: {
    /** Default: true. */
    readonly enabled?: boolean;
    /** Default: false. */
    readonly allow_downgrade?: boolean;
    /** `immediate` (default), `periodic` or `fleet_lock`. */
    readonly strategy?: string;
    readonly periodic?: PeriodicSettings;
    readonly fleet_lock?: { readonly base_url?: string };
  };
}

type FromSettings = Pick<
  ZincatiConfig,
  "profile" | "identity" | "enabled" | "allowDowngrade" | "strategy" | "steadyInterval"
>;

export type ReadSettings =
  | { readonly ok: true; readonly config: FromSettings }
  /** The agent doesn't start, so the host gets no updates. */
  | { readonly ok: false; readonly error: string };

/**
 * Reads the settings of an agent.
 *
 * @param zones - the time zones that the host knows besides UTC
 */
export function readSettings(
  { agent, identity = {}, updates = {} }: ZincatiSettings,
  host: HostIdentity,
  zones: readonly { readonly name: string; readonly table: ZoneTable }[],
  profile: ZincatiConfig["profile"],
): ReadSettings {
  const seconds = agent?.timing?.steady_interval_secs ?? 300;
  if (!Number.isInteger(seconds) || seconds < 1) {
    return { ok: false, error: `steady_interval_secs is not a whole number above 0: ${seconds}` };
  }
  const own = readIdentity(identity, host);
  if (!own.ok) return own;
  const strategy = readStrategy(updates, zones, profile);
  if (typeof strategy === "string") return { ok: false, error: strategy };
  const config = {
    profile,
    identity: own.identity,
    enabled: updates.enabled ?? true,
    allowDowngrade: updates.allow_downgrade ?? false,
    strategy,
    steadyInterval: seconds * SECOND,
  };
  return { ok: true, config };
}

/** Returns the strategy, or the error. */
function readStrategy(
  { fleet_lock: lock, periodic = {}, strategy = "" }: NonNullable<ZincatiSettings["updates"]>,
  zones: Parameters<typeof readSchedule>[1],
  profile: ZincatiConfig["profile"],
): Strategy | string {
  switch (strategy) {
    case "":
    case "immediate":
      return { kind: "immediate" };
    case "fleet_lock":
      return lock?.base_url ? { kind: "fleet_lock" } : "empty fleet_lock base URL";
    case "periodic": {
      const read = readSchedule(periodic, zones, profile);
      return read.ok ? { kind: "periodic", schedule: read.schedule } : read.error;
    }
    default:
      return `unsupported strategy '${strategy}'`;
  }
}
