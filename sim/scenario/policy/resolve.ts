import { HOUR, MINUTE, type NodeIndex } from "../../../core/kernel/index.js";
import type { Names } from "../resolve/names.js";
import type { Path } from "../yaml/document.js";
import type { GroupPolicySpec, PolicyChange } from "./rollout-policy.js";
import type { Pace } from "./schema.js";

/** Where a scenario has a policy, and its names. Only a scenario's service has waves with hosts. */
interface Scope {
  readonly path: Path;
  readonly names: Names;
}

/** Resolves the policy of an update group, in a scenario or in a plan. */
export function resolveServicePolicy(pace: Pace, scope?: Scope): GroupPolicySpec {
  return {
    enabled: pace.enabled ?? true,
    maxUpdatesPerPeriod: pace.max_updates_per_period ?? 999_999,
    period: pace.period ?? MINUTE,
    updateTimeout: pace.update_timeout ?? HOUR,
    safeMode: pace.safe_mode ?? false,
    officeHours: pace.office_hours ?? false,
    ...resolveExtensions(pace, scope),
  };
}

/** Resolves a change of a policy by an operator. */
export function resolvePolicyChange(pace: Pace, scope: Scope): PolicyChange {
  return {
    enabled: pace.enabled ?? null,
    maxUpdatesPerPeriod: pace.max_updates_per_period ?? null,
    period: pace.period ?? null,
    updateTimeout: pace.update_timeout ?? null,
    safeMode: pace.safe_mode ?? null,
    officeHours: pace.office_hours ?? null,
    ...resolveExtensions(pace, scope),
  };
}

/** The keys of a policy that extend Nebraska's. */
function resolveExtensions(
  { timezone, waves, throttle, halt, remember_failures: remembersFailures }: Pace,
  scope: Scope | undefined,
): Pick<GroupPolicySpec, "timezone" | "waves" | "throttle" | "halt" | "remembersFailures"> {
  const only = (hosts: readonly string[] | undefined, wave: number): { hosts?: NodeIndex[] } =>
    hosts && scope
      ? { hosts: scope.names.hostList([...scope.path, "waves", wave, "hosts"], hosts) }
      : {};
  return {
    ...(timezone !== undefined && { timezone }),
    ...(waves && {
      waves: waves.map(({ at, share, hosts }, i) => ({ at, sharePpm: share, ...only(hosts, i) })),
    }),
    ...(throttle && { throttle: { over: throttle.over, fromPpm: throttle.from } }),
    ...(halt && { halt: { failures: halt.failures, ratePpm: halt.rate, silent: halt.silent } }),
    ...(remembersFailures !== undefined && { remembersFailures }),
  };
}
