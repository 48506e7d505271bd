import { HOUR, MINUTE } from "../../../core/kernel/index.js";
import { type HaltRules, updateService } from "../../../core/update/index.js";
import { trialPackage } from "./trial-package.js";

type Application = Parameters<typeof updateService.create>[0]["applications"][number];

/** An update service with profile `fixed`. Its only group follows the first channel, and only `halt` stops a rollout. */
export function trialService(
  versions: readonly string[],
  channels: Application["channels"],
  halt: HaltRules,
): ReturnType<typeof updateService.create> {
  const id = channels[0]?.id ?? "";
  const policy = {
    updatesEnabled: true,
    safeMode: false,
    officeHours: false,
    timezone: "",
    maxUpdatesPerPeriod: 100,
    periodInterval: MINUTE,
    updateTimeout: HOUR,
    halt,
  };
  const groups = [{ id, track: id, channelId: id, policy }];
  return updateService.create({
    profile: "fixed",
    grantLatency: 0,
    epoch: 0,
    zones: [],
    applications: [{ id: "os", packages: versions.map(trialPackage), channels, groups }],
  });
}
