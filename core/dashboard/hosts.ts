import type { Micros } from "../kernel/index.js";
import {
  type Application,
  compareNebraskaVersions,
  denialKey,
  type Instance,
  type InstanceStatus,
} from "../models/update/index.js";
import {
  type AppScope,
  appScope,
  groupName,
  groupScope,
  type HostEvent,
  type HostRecord,
  historyOf,
  type ServerState,
  standingOf,
} from "../operate/update-server/index.js";
import { updateErrorText } from "../view/index.js";
import { HOST_SENTENCES, type HostScope } from "./host-sentence.js";
import type { Moment } from "./moment.js";
import type { HostRow, HostView } from "./overview.js";

export function hostScope(scope: AppScope, id: string): HostScope | undefined {
  const instance = scope.app.instances.get(id);
  const host = scope.records.hosts.get(id);
  const inGroup = instance && groupScope(scope, instance.groupId);
  return instance && host && inGroup && { ...inGroup, instance, host };
}

export const UNKNOWN_PLATFORM = "unknown";

export const platformOf = ({ platform }: HostRecord): string => platform ?? UNKNOWN_PLATFORM;

export function hostRow(moment: Moment, scope: HostScope): HostRow {
  const { state, now, epoch } = moment;
  const { app, instance, host } = scope;
  const standing = standingOf(state.service, app, instance, now);
  const [sentence, until = null] = HOST_SENTENCES[standing](moment, scope);
  return {
    appId: app.id,
    id: instance.host,
    name: host.alias || instance.host,
    groupId: instance.groupId,
    group: groupName(scope),
    address: host.address,
    version: instance.version,
    platform: platformOf(host),
    firstVersion: host.firstVersion ?? "",
    isShared: host.isShared === true,
    refusal: host.refusal,
    standing,
    heardAt: epoch + host.heardAt,
    sentence,
    until: until === null ? null : epoch + until,
  };
}

/** Whether a release that the host still needs is not offered to it until an operator lets it try again. */
export function isBarred({ service }: ServerState, app: Application, instance: Instance): boolean {
  const { host, version: own, lastUpdateVersion } = instance;
  if (lastUpdateVersion === null || service.denied.size === 0) return false;
  for (const { version } of app.packages.values()) {
    if (service.denied.has(denialKey(host, version)) && compareNebraskaVersions(own, version) < 0)
      return true;
  }
  return false;
}

const EVENTS: Readonly<Record<InstanceStatus | "none", (event: HostEvent) => string>> = {
  none: ({ version }) => `Checked with ${version}`,
  Undefined: ({ version }) => `Checked with ${version}, and was no longer updating`,
  OnHold: () => "Was told to wait",
  UpdateGranted: ({ version }) => `Was granted ${version}`,
  Downloading: ({ version }) => `Began to download ${version}`,
  Downloaded: ({ version }) => `Downloaded ${version}`,
  Installed: ({ version }) => `Installed ${version}`,
  Complete: ({ version }) => `Completed the update to ${version}`,
  Error: ({ version, errorCode }) =>
    `The update to ${version} failed: ${updateErrorText(errorCode)}`,
};

/** Returns a host with its history; null if it is unknown. */
export function hostView(
  state: ServerState,
  appId: string,
  id: string,
  now: Micros,
  epoch: Micros = state.service.config.epoch,
): HostView | null {
  const inApp = appScope(state, appId);
  const scope = inApp && hostScope(inApp, id);
  if (scope === undefined) return null;
  const { app, instance, host } = scope;
  return {
    ...hostRow({ state, now, epoch }, scope),
    history: historyOf(host)
      .map((event) => ({ at: epoch + event.at, text: EVENTS[event.status ?? "none"](event) }))
      .reverse(),
    actions: [
      "rename-host",
      "forget-host",
      ...(isBarred(state, app, instance) ? (["retry-host"] as const) : []),
    ],
  };
}
