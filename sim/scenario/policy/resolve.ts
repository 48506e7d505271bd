import type { Path } from "../document.js";
import type { Names } from "../resolve/names.js";
import type { RawPolicy } from "../schema/update.js";
import type { PolicyChange, RolloutPolicy } from "./rollout-policy.js";

/** The keys of a policy that extend Nebraska's. */
type Extensions = Pick<
  RolloutPolicy,
  "timezone" | "waves" | "throttle" | "halt" | "remembersFailures"
>;

/** Resolves a change of a policy by an operator. */
export function resolvePolicyChange(path: Path, raw: RawPolicyChange, names: Names): PolicyChange {
  return {
    enabled: raw.enabled ?? null,
    maxUpdatesPerPeriod: raw.max_updates_per_period ?? null,
    period: raw.period ?? null,
    updateTimeout: raw.update_timeout ?? null,
    safeMode: raw.safe_mode ?? null,
    officeHours: raw.office_hours ?? null,
    ...resolveExtensions(path, raw, names),
  };
}

type RawExtensions = Pick<
  RawPolicy,
  "timezone" | "waves" | "throttle" | "halt" | "remember_failures"
>;
type RawPolicyChange = RawExtensions &
  Pick<RawPolicy, "enabled" | "safe_mode" | "office_hours"> & {
    readonly max_updates_per_period?: number | undefined;
    readonly period?: number | undefined;
    readonly update_timeout?: number | undefined;
  };

export function resolveExtensions(
  path: Path,
  raw: Partial<RawExtensions>,
  names: Names,
): Extensions {
  const { timezone, waves, throttle, halt, remember_failures: remembersFailures } = raw;
  return {
    ...(timezone === undefined ? {} : { timezone }),
    ...(waves === undefined
      ? {}
      : {
          waves: waves.map(({ at, share, hosts }, i) => {
            if (hosts === undefined) return { at, sharePpm: share };
            const only = names.hostList([...path, "waves", i, "hosts"], hosts);
            return { at, sharePpm: share, hosts: only };
          }),
        }),
    ...(throttle === undefined
      ? {}
      : { throttle: { over: throttle.over, fromPpm: throttle.from } }),
    ...(halt === undefined
      ? {}
      : { halt: { failures: halt.failures, ratePpm: halt.rate, silent: halt.silent } }),
    ...(remembersFailures === undefined ? {} : { remembersFailures }),
  };
}
