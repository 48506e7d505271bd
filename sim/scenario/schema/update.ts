import * as z from "zod";
import {
  duration,
  durationSpan,
  hosts,
  keys,
  name,
  positiveCount,
  positiveCountSpan,
  positiveDuration,
  positiveDurationSpan,
  share,
  text,
  version,
} from "./fields.js";

const about = (field: z.ZodType): string => field.description ?? "";

const waveSchema = keys({
  at: duration.describe("Time since the channel got the release"),
  share: share.describe("Share of the group's hosts that may have the release from then on"),
  hosts: hosts.optional().describe("Only these hosts. Default: all"),
});

/** Fields of an update group's policy that an operator may change. */
export const policyFields = {
  enabled: z.boolean().optional().describe("Whether the group offers updates. Default: true"),
  max_updates_per_period: positiveCount
    .optional()
    .describe(
      "Maximum number of hosts that may start an update within one period. Default: unlimited",
    ),
  period: positiveDuration.optional().describe("Length of the rollout period. Default: 1m"),
  update_timeout: positiveDuration
    .optional()
    .describe("When an update that has not completed counts as failed. Default: 1h"),
  safe_mode: z
    .boolean()
    .optional()
    .describe("Update one host at a time, and disable updates after the first failure"),
  office_hours: z.boolean().optional().describe("Offer updates on working days from 9 to 17 only"),
  timezone: text
    .optional()
    .describe("Time zone of the office hours, such as Europe/Berlin. Default: UTC"),
  waves: z
    .array(waveSchema)
    .max(1_000)
    .optional()
    .describe("Shares of the hosts that may have a release, by its age"),
  throttle: keys({
    over: positiveDuration.describe("Time until all hosts may have the release"),
    from: share.prefault("0%").describe("Share of the hosts that may have it immediately"),
  })
    .optional()
    .describe("Instead of waves: the share of the hosts grows steadily"),
  halt: keys({
    failures: positiveCount.optional().describe("Number of failed updates"),
    rate: share.optional().describe("Share of failed updates among those that have ended"),
    silent: positiveCount.optional().describe("Number of hosts that vanished during the update"),
  })
    .optional()
    .describe("When the rollout of a release stops, for every host that has not installed it"),
  remember_failures: z
    .boolean()
    .optional()
    .describe("Don't offer a release again to a host on which it failed"),
};

const rangedFields = {
  ...policyFields,
  max_updates_per_period: positiveCountSpan
    .optional()
    .describe(about(policyFields.max_updates_per_period)),
  period: positiveDurationSpan.optional().describe(about(policyFields.period)),
  update_timeout: positiveDurationSpan.optional().describe(about(policyFields.update_timeout)),
};

const groupFields = {
  channel: name.optional().describe("Channel that the group follows. Default: stable"),
  version: version.optional().describe("Release that the channel has when the run starts"),
  ...rangedFields,
};

/** The update service. Its own policy fields are the defaults of the groups. */
export const updateSchema = keys({
  group: text.optional().describe("Name of the only update group. Default: default"),
  ...groupFields,
  groups: z
    .record(text, keys(groupFields))
    .optional()
    .describe("Update groups by name, instead of `group`. Keys beside it apply to all of them"),
  first_check: durationSpan
    .prefault("2m..12m")
    .describe("Time from the boot to a host's first update check"),
  check_every: positiveDurationSpan
    .prefault("40m..50m")
    .describe("Time between two update checks of a host"),
  floors: z
    .array(version)
    .max(1_000)
    .optional()
    .describe("Releases that no host may skip: it installs each before any newer one"),
  grant_delay: positiveDuration
    .optional()
    .describe(
      "Time from the service's look at its limits to a grant, during which others pass too. Default: none",
    ),
  fleet_lock: positiveCount
    .optional()
    .describe("How many hosts with Fedora CoreOS may reboot at the same time. Default: all"),
  operator: keys({
    max_concurrent: positiveCount
      .prefault(1)
      .describe("How many nodes may be updated at the same time"),
    drain: z
      .union([z.literal("never"), durationSpan])
      .prefault("30s")
      .describe("Time until a node's work has moved; never if a disruption budget forbids it"),
  })
    .optional()
    .describe("Bottlerocket's update operator, which drains a node before its reboot"),
});

export type RawUpdate = z.output<typeof updateSchema>;
export type RawPolicy = Omit<z.output<ReturnType<typeof keys<typeof groupFields>>>, "version">;
