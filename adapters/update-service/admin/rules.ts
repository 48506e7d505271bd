/** The keys of a group's policy that Nebraska doesn't have. */

import * as z from "zod";
import type { NebraskaPolicy } from "../../../core/models/update/index.js";
import { fields } from "../../protocols/web/index.js";
import type { Json } from "./call.js";
import { interval, writeInterval } from "./values.js";

const PPM_PER_PERCENT = 10_000;

const error = "a percentage from 0 to 100";
const percent = z
  .number({ error })
  .min(0, { error })
  .max(100, { error })
  .transform((value) => Math.round(value * PPM_PER_PERCENT));

// A misspelt rule must not be dropped, so these objects may have no other fields.
const wave = z
  .strictObject({ at: interval, percent, hosts: fields.list(fields.id, 1_000).optional() })
  .transform(({ at, percent: share, hosts }) => ({ at, share, ...(hosts && { machines: hosts }) }));

const throttle = z
  .strictObject({ over: interval, from_percent: percent })
  .transform(({ over, from_percent: from }) => ({ over, from }));

const halt = z
  .strictObject({
    failures: fields.count.exactOptional(),
    percent: percent.exactOptional(),
    silent: fields.count.exactOptional(),
  })
  .transform(({ percent: rate, ...counts }) => ({
    ...counts,
    ...(rate !== undefined && { rate }),
  }));

/** A field that is missing keeps its rule, because Nebraska's scripts know none of them. Null removes the rule. */
export const ownRules = z.object({
  policy_halt: halt.nullish(),
  policy_stage: fields.whole(1, 100).nullish(),
  policy_soak: interval.nullish(),
  policy_safe_mode_soak: interval.nullish(),
  policy_waves: fields.list(wave, 100).nullish(),
  policy_throttle: throttle.nullish(),
  policy_keeps_places: fields.flag.nullish(),
  policy_slow_start: fields.flag.nullish(),
  policy_remembers_failures: fields.flag.nullish(),
});

export function withOwnRules(old: NebraskaPolicy, given: z.infer<typeof ownRules>): NebraskaPolicy {
  const policy = { ...old };
  const set = <Key extends keyof NebraskaPolicy>(key: Key, value?: NebraskaPolicy[Key] | null) => {
    if (value === null) delete policy[key];
    else if (value !== undefined) policy[key] = value;
  };
  set("halt", given.policy_halt);
  set("stage", given.policy_stage);
  set("soak", given.policy_soak);
  set("safeModeSoak", given.policy_safe_mode_soak);
  set("waves", given.policy_waves);
  set("throttle", given.policy_throttle);
  set("keepsPlaces", given.policy_keeps_places);
  set("slowStart", given.policy_slow_start);
  set("remembersFailures", given.policy_remembers_failures);
  return policy;
}

export function ownRulesJson(policy: NebraskaPolicy): Json {
  const { halt, stage, soak, waves, throttle, keepsPlaces, slowStart, remembersFailures } = policy;
  const { rate, ...counts } = halt ?? {};
  return {
    policy_halt: halt ? { ...counts, percent: rate && rate / PPM_PER_PERCENT } : null,
    policy_stage: stage ?? null,
    policy_soak: soak === undefined ? null : writeInterval(soak),
    policy_safe_mode_soak:
      policy.safeModeSoak === undefined ? null : writeInterval(policy.safeModeSoak),
    policy_waves:
      waves?.map(({ at, share, machines }) => ({
        at: writeInterval(at),
        percent: share / PPM_PER_PERCENT,
        hosts: machines,
      })) ?? null,
    policy_throttle: throttle
      ? { over: writeInterval(throttle.over), from_percent: throttle.from / PPM_PER_PERCENT }
      : null,
    policy_keeps_places: keepsPlaces ?? null,
    policy_slow_start: slowStart ?? null,
    policy_remembers_failures: remembersFailures ?? null,
  };
}
