import { MINUTE } from "../../../core/kernel/index.js";
import type { HaltRules } from "../../../core/policy/index.js";
import type { PolicyChange, RolloutPolicy } from "./rollout-policy.js";
import type { DriverRules } from "./schema.js";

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

export function haltRules({ failures, rate, silent }: NonNullable<DriverRules["halt"]>): HaltRules {
  return {
    ...(failures === undefined ? {} : { failures }),
    ...(rate === undefined ? {} : { rate }),
    ...(silent === undefined ? {} : { silent }),
  };
}

export function haltRule(halt: NonNullable<PolicyChange["halt"]>): HaltRules {
  return haltRules({ ...halt, rate: halt.ratePpm });
}
