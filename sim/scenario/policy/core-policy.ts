import { MINUTE, type NodeIndex } from "../../../core/kernel/index.js";
import type { NebraskaPolicy as ServicePolicy } from "../../../core/models/update/index.js";
import type { HaltRules } from "../../../core/rules/policy/index.js";
import type { GroupPolicySpec, PolicyChange } from "./rollout-policy.js";
import type { Pace } from "./schema.js";

/** The hosts of a scenario, for waves that name some. */
type Hosts = readonly { readonly machineId: string }[];

/** A policy in the words of `core/models/update`. */
export function servicePolicy(policy: GroupPolicySpec, hosts: Hosts = []): ServicePolicy {
  return {
    updatesEnabled: policy.enabled,
    safeMode: policy.safeMode,
    officeHours: policy.officeHours,
    timezone: "UTC",
    maxUpdatesPerPeriod: policy.maxUpdatesPerPeriod,
    periodInterval: policy.period,
    updateTimeout: Math.max(policy.updateTimeout, MINUTE),
    ...extensionsOf(policy, hosts),
  };
}

/** Returns a policy after an operator's change. */
export function changedPolicy(
  policy: ServicePolicy,
  change: PolicyChange,
  hosts: Hosts,
): ServicePolicy {
  return {
    ...policy,
    updatesEnabled: change.enabled ?? policy.updatesEnabled,
    safeMode: change.safeMode ?? policy.safeMode,
    officeHours: change.officeHours ?? policy.officeHours,
    maxUpdatesPerPeriod: change.maxUpdatesPerPeriod ?? policy.maxUpdatesPerPeriod,
    periodInterval: change.period ?? policy.periodInterval,
    updateTimeout: change.updateTimeout ?? policy.updateTimeout,
    ...extensionsOf(change, hosts),
  };
}

/** The rules that Nebraska does not have, as far as they are set. */
function extensionsOf(policy: PolicyChange, hosts: Hosts): Partial<ServicePolicy> {
  const { timezone, waves, throttle, halt, remembersFailures } = policy;
  const idsOf = (nodes: readonly NodeIndex[]) =>
    nodes.flatMap((node) => hosts[node]?.machineId ?? []);
  return {
    ...(timezone != null && { timezone }),
    ...(waves && {
      waves: waves.map(({ at, sharePpm, hosts: only }) => ({
        at,
        share: sharePpm,
        ...(only && { machines: idsOf(only) }),
      })),
    }),
    ...(throttle && { throttle: { over: throttle.over, from: throttle.fromPpm } }),
    ...(halt && { halt: haltRules({ ...halt, rate: halt.ratePpm }) }),
    ...(remembersFailures != null && { remembersFailures }),
  };
}

export function haltRules({ failures, rate, silent }: NonNullable<Pace["halt"]>): HaltRules {
  return {
    ...(failures !== undefined && { failures }),
    ...(rate !== undefined && { rate }),
    ...(silent !== undefined && { silent }),
  };
}
