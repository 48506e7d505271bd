import { APP_ID } from "../../core/host/index.js";
import type { RolloutPolicy, ServiceConfig } from "../../core/update/index.js";
import {
  coreRules,
  haltRule,
  type PolicyChange,
  type Scenario,
  updateGroups,
} from "../scenario/index.js";
import { plantedBugs } from "./hostconfig.js";

/** Returns a policy after an operator's change. */
export function changedPolicy(
  scenario: Scenario,
  policy: RolloutPolicy,
  change: PolicyChange,
): RolloutPolicy {
  return {
    ...policy,
    updatesEnabled: change.enabled ?? policy.updatesEnabled,
    safeMode: change.safeMode ?? policy.safeMode,
    officeHours: change.officeHours ?? policy.officeHours,
    maxUpdatesPerPeriod: change.maxUpdatesPerPeriod ?? policy.maxUpdatesPerPeriod,
    periodInterval: change.period ?? policy.periodInterval,
    updateTimeout: change.updateTimeout ?? policy.updateTimeout,
    ...furtherRules(scenario, change),
  };
}

/** Returns the rules of a policy that Nebraska does not have, as far as they are set. */
function furtherRules({ hosts }: Scenario, policy: PolicyChange) {
  const { timezone, waves, throttle, halt, remembersFailures } = policy;
  return {
    ...(timezone == null ? {} : { timezone }),
    ...(waves == null
      ? {}
      : {
          waves: waves.map(({ at, sharePpm, hosts: only }) => ({
            at,
            share: sharePpm,
            ...(only === undefined
              ? {}
              : { machines: only.flatMap((node) => hosts[node]?.machineId ?? []) }),
          })),
        }),
    ...(throttle == null ? {} : { throttle: { over: throttle.over, from: throttle.fromPpm } }),
    ...(halt == null ? {} : { halt: haltRule(halt) }),
    ...(remembersFailures == null ? {} : { remembersFailures }),
  };
}

/** Returns the configuration of a scenario's update service. */
export function serviceConfig(scenario: Scenario): ServiceConfig {
  const { update, releases } = scenario;
  if (update === null) throw new Error("no update service in this scenario");
  return {
    profile: scenario.safeguards.updateProfile ?? "faithful",
    ...plantedBugs(scenario),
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
          policy: {
            ...coreRules(policy),
            ...furtherRules(scenario, policy),
          },
        })),
      },
    ],
  };
}
