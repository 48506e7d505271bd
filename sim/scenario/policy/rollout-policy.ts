import * as z from "zod";
import type { Micros, NodeIndex } from "../../../core/kernel/index.js";
import { count, duration, micros, nodes, ppm, text } from "../schema/json-fields.js";

/** New values of a policy; null leaves a field unchanged. */
export type PolicyChange = { readonly [K in keyof GroupPolicySpec]: GroupPolicySpec[K] | null };

/** Rollout policy of an update group, as in Nebraska and CoreUpdate. */
export interface GroupPolicySpec {
  readonly enabled: boolean;
  readonly maxUpdatesPerPeriod: number;
  readonly period: Micros;
  readonly updateTimeout: Micros;
  readonly safeMode: boolean;
  readonly officeHours: boolean;
  /** IANA name of the zone of the office hours. Default: UTC. */
  readonly timezone?: string | undefined;
  /** Shares of the hosts that may have a release, by the time since the channel got it. */
  readonly waves?: readonly Wave[] | undefined;
  /** Instead of waves: the share grows linearly. */
  readonly throttle?: { readonly over: Micros; readonly fromPpm: number } | undefined;
  /** When the rollout of a release stops. */
  readonly halt?: HaltRule | undefined;
  /** A release is not offered again to a host on which it failed. */
  readonly remembersFailures?: boolean | undefined;
}

export interface Wave {
  readonly at: Micros;
  readonly sharePpm: number;
  /** Only these hosts; absent for all. */
  readonly hosts?: readonly NodeIndex[] | undefined;
}

/** Each field that is present stops the rollout when it is reached. */
export interface HaltRule {
  readonly failures?: number | undefined;
  /** Share of the updates that have ended. */
  readonly ratePpm?: number | undefined;
  /** Hosts that were granted the release and are silent since. */
  readonly silent?: number | undefined;
}

const extensions = {
  timezone: text,
  waves: z.array(z.strictObject({ at: micros, sharePpm: ppm, hosts: nodes.optional() })),
  throttle: z.strictObject({ over: duration, fromPpm: ppm }),
  halt: z.strictObject({
    failures: count.optional(),
    ratePpm: ppm.optional(),
    silent: count.optional(),
  }),
  remembersFailures: z.boolean(),
};

/** Schemas for log headers. */
export const policyJson: z.ZodType<GroupPolicySpec> = z.strictObject({
  enabled: z.boolean(),
  maxUpdatesPerPeriod: count,
  period: duration,
  updateTimeout: duration,
  safeMode: z.boolean(),
  officeHours: z.boolean(),
  ...z.strictObject(extensions).partial().shape,
});

export const policyChangeJson: z.ZodType<PolicyChange> = z.strictObject({
  enabled: z.boolean().nullable(),
  maxUpdatesPerPeriod: count.nullable(),
  period: duration.nullable(),
  updateTimeout: duration.nullable(),
  safeMode: z.boolean().nullable(),
  officeHours: z.boolean().nullable(),
  ...z.strictObject(extensions).partial().shape,
});
