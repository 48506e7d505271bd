import { MINUTE } from "../../../core/kernel/index.js";
import type { PolicyChange, RolloutPolicy } from "./rollout-policy.js";

/** The rules of a policy that every update service has, in the words of `core/update`. */
export function coreRules(policy: RolloutPolicy) {
  return {
    updatesEnabled: policy.enabled,
    safeMode: policy.safeMode,
    officeHours: policy.officeHours,
    timezone: policy.timezone ?? "UTC",
    maxUpdatesPerPeriod: policy.maxUpdatesPerPeriod,
    periodInterval: policy.period,
    updateTimeout: Math.max(policy.updateTimeout, MINUTE),
  };
}

export function haltRule({ failures, ratePpm, silent }: NonNullable<PolicyChange["halt"]>) {
  return {
    ...(failures === undefined ? {} : { failures }),
    ...(ratePpm === undefined ? {} : { rate: ratePpm }),
    ...(silent === undefined ? {} : { silent }),
  };
}
