import { APP_ID } from "../../core/host/index.js";
import type { ServiceConfig } from "../../core/models/update/index.js";
import { type Scenario, servicePolicy, updateGroups } from "../scenario/index.js";

/** Returns the configuration of a scenario's update service, for Nebraska's model. */
export function serviceConfig(scenario: Scenario): ServiceConfig {
  const { update, releases } = scenario;
  if (update === null) throw new Error("no update service in this scenario");
  return {
    profile: "faithful",
    grantLatency: update.grantDelay ?? 0,
    epoch: 0,
    zones: scenario.timeZones ?? [],
    applications: [
      {
        id: APP_ID,
        packages: releases.map((release) => ({
          id: release.version,
          version: release.version,
          urls: ["http://update.invalid/"],
          filename: "update.gz",
          sizeBytes: release.size,
          sha256: "",
          disablePayloadBackoff: true,
          channelsBlacklist: [],
        })),
        channels: update.channels.map(({ channel, version }) => ({
          id: channel,
          packageId: version === "" ? null : version,
          ...(update.floors === undefined ? {} : { floors: update.floors }),
        })),
        groups: updateGroups(update).map(({ group, channel, policy }) => ({
          id: group,
          track: group,
          channelId: channel,
          policy: servicePolicy(policy, scenario.hosts),
        })),
      },
    ],
  };
}
