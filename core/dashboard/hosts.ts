import type { Micros } from "../kernel/index.js";
import { compareVersions, denialKey, type Instance, type InstanceStatus } from "../update/index.js";
import {
  type AppScope,
  appScope,
  appScopes,
  groupScope,
  type HostEvent,
  historyOf,
  type ServerState,
  standingOf,
} from "../update-server/index.js";
import { updateErrorText } from "../view/index.js";
import { HOST_SENTENCES, type HostScope } from "./host-sentence.js";
import type { Moment } from "./moment.js";
import { pageOfNames } from "./name-order.js";
import type { HostPage, HostQuery, HostRow, HostView } from "./overview.js";

export function hostScope(scope: AppScope, id: string): HostScope | undefined {
  const instance = scope.app.instances.get(id);
  const host = scope.records.hosts.get(id);
  const inGroup = instance && groupScope(scope, instance.groupId);
  return instance && host && inGroup && { ...inGroup, instance, host };
}

export function hostRow(moment: Moment, scope: HostScope): HostRow {
  const { state, now, epoch } = moment;
  const { app, record, instance, host } = scope;
  const standing = standingOf(state.service, app, instance, now);
  const [sentence, until = null] = HOST_SENTENCES[standing](moment, scope);
  return {
    appId: app.id,
    id: instance.host,
    name: host.alias || instance.host,
    groupId: instance.groupId,
    group: record.spec.name,
    address: host.address,
    version: instance.version,
    standing,
    heardAt: epoch + host.heardAt,
    sentence,
    until: until === null ? null : epoch + until,
  };
}

/** Returns one page of the hosts that match. It walks over all hosts once, and makes objects only for those on the page. */
export function hostPage(
  state: ServerState,
  { appId, groupId, standing, search = "", offset, limit }: HostQuery,
  now: Micros,
  epoch: Micros = state.service.config.epoch,
): HostPage {
  const literal = search.trim().replace(/[\\^$.*+?()[\]{}|]/g, "\\$&");
  const pattern = literal === "" ? null : new RegExp(literal, "i");
  const isFiltered = groupId !== undefined || standing !== undefined || pattern !== null;
  const scopes = appScopes(state).filter(({ app }) => appId === undefined || app.id === appId);
  const names: string[] = [];
  const ids: string[] = [];
  /** For each application, how many hosts match up to its last one. */
  const ends = scopes.map(({ app, records }) => {
    const matches = (instance: Instance | undefined, alias: string, address: string): boolean =>
      instance !== undefined &&
      (groupId === undefined || instance.groupId === groupId) &&
      (standing === undefined || standingOf(state.service, app, instance, now) === standing) &&
      (pattern === null ||
        pattern.test(alias) ||
        pattern.test(instance.host) ||
        pattern.test(address) ||
        pattern.test(instance.version));
    // Both maps get and lose their hosts together, so a walk in step saves the lookups.
    const instances = app.instances.values();
    const instanceOf = (id: string): Instance | undefined => {
      const { value } = instances.next();
      return value?.host === id ? value : app.instances.get(id);
    };
    records.hosts.forEach(({ alias, address }, id) => {
      if (isFiltered && !matches(instanceOf(id), alias, address)) return;
      names.push(alias || id);
      ids.push(id);
    });
    return ids.length;
  });
  const moment: Moment = { state, now, epoch, limits: new Map() };
  const hosts = pageOfNames(names, offset, offset + limit).flatMap((index) => {
    const inApp = scopes[ends.findIndex((end) => index < end)];
    const scope = inApp && hostScope(inApp, ids[index] ?? "");
    return scope === undefined ? [] : [hostRow(moment, scope)];
  });
  return { total: ids.length, hosts };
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
  const isBarred = [...app.packages.values()].some(
    ({ version }) =>
      state.service.denied.has(denialKey(id, version)) &&
      compareVersions(instance.version, version) < 0,
  );
  return {
    ...hostRow({ state, now, epoch }, scope),
    history: historyOf(host)
      .map((event) => ({ at: epoch + event.at, text: EVENTS[event.status ?? "none"](event) }))
      .reverse(),
    actions: ["rename-host", "forget-host", ...(isBarred ? (["retry-host"] as const) : [])],
  };
}
