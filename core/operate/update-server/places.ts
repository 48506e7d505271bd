import { giveUp } from "../../models/update/index.js";
import { hasPayloadWorked } from "./promotion.js";
import { silenceOf } from "./silence.js";
import { type AppScope, groupScopes, type Step } from "./step.js";

/**
 * Frees the places of hosts that have been silent for the update timeout. Without safe mode, a host that only waits for its reboot
 * frees its place one timeout after its grant, as in Nebraska, if the payload has worked. Any other that still reports keeps it.
 */
export function freePlaces({ state, now }: Step, inApp: AppScope): void {
  const { app, records } = inApp;
  const scopes = new Map(groupScopes(inApp).map((scope) => [scope.group.id, scope]));
  for (const instance of app.instances.values()) {
    if (!instance.updateInProgress || instance.isLost) continue;
    const scope = scopes.get(instance.groupId);
    if (scope === undefined || scope.group.policy.keepsPlaces === true) continue;
    const { safeMode, updateTimeout } = scope.group.policy;
    const { host, status, lastGranted, lastUpdateVersion, awaitsReboot } = instance;
    const waits = !safeMode && status === "Installed" && now - lastGranted > updateTimeout;
    if (silenceOf(state, records.hosts.get(host)?.heardAt ?? now, now) > updateTimeout)
      giveUp(state.service, app, instance, "isLost", now);
    else if (waits && !awaitsReboot && hasPayloadWorked(scope, lastUpdateVersion ?? ""))
      giveUp(state.service, app, instance, "awaitsReboot", now);
  }
}
