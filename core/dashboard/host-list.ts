import { HOUR, type Micros } from "../kernel/index.js";
import type { Instance } from "../models/update/index.js";
import {
  type AppScope,
  appScopes,
  groupName,
  groupScopes,
  type HostRecord,
  type ReleaseProgress,
  type ServerState,
  standingOf,
} from "../operate/update-server/index.js";
import { compareNames } from "../view/index.js";
import { causeOf, hasTried } from "./failures.js";
import { hostRow, hostScope, isBarred, platformOf } from "./hosts.js";
import type { Moment } from "./moment.js";
import type { HostFilter, HostPage, HostQuery, HostRow, HostSort } from "./overview.js";
import { pageInOrder } from "./page-order.js";

/** Hosts choose their platforms, so a page names only so many. */
const PLATFORMS_MAX = 50;

/** Sorted by their standing, the hosts that need somebody come first. */
export const URGENCY: Readonly<Record<ReleaseProgress, number>> = {
  failed: 0,
  silent: 1,
  updating: 2,
  waiting: 3,
  done: 4,
};

export type SortKey = string | number;

export const compareKeys = (left: SortKey, right: SortKey): number =>
  typeof left === "number" ? left - Number(right) : compareNames(left, String(right));

type OfHost<T> = (instance: Instance, host: HostRecord) => T;

function sortKeys(
  { state, now }: Moment,
  scope: AppScope,
): Record<Exclude<HostSort, "name">, OfHost<SortKey>> {
  const groups = new Map(groupScopes(scope).map((each) => [each.group.id, groupName(each)]));
  return {
    standing: (instance) => URGENCY[standingOf(state.service, scope.app, instance, now)],
    version: ({ version }) => version,
    group: ({ groupId }) => groups.get(groupId) ?? "",
    platform: (_, host) => platformOf(host),
    firstVersion: (_, { firstVersion = "" }) => firstVersion,
    address: (_, { address }) => address,
    heardAt: (_, { heardAt }) => heardAt,
  };
}

/** Returns the conditions of a filter, the cheapest first. */
function conditionsOf(moment: Moment, scope: AppScope, filter: HostFilter): OfHost<boolean>[] {
  const { state, now } = moment;
  const {
    groupId,
    standing,
    search = "",
    platform,
    version,
    failedOn,
    cause,
    mark,
    silentHours,
  } = filter;
  const pattern = new RegExp(RegExp.escape(search.trim()), "i");
  const conditions: (OfHost<boolean> | false)[] = [
    groupId !== undefined && ((instance) => instance.groupId === groupId),
    version !== undefined && ((instance) => instance.version === version),
    platform !== undefined && ((_, host) => platformOf(host) === platform),
    silentHours !== undefined && ((_, { heardAt }) => now - heardAt >= silentHours * HOUR),
    mark === "shared" && ((_, { isShared }) => isShared === true),
    mark === "refused" && ((_, { refusal }) => refusal !== null),
    mark === "barred" && ((instance) => isBarred(state, scope.app, instance)),
    standing !== undefined &&
      ((instance) => standingOf(state.service, scope.app, instance, now) === standing),
    search.trim() !== "" &&
      ((instance, { alias, address }) =>
        pattern.test(alias) ||
        pattern.test(instance.host) ||
        pattern.test(address) ||
        pattern.test(instance.version)),
    failedOn !== undefined && ((instance) => hasTried(scope, instance, failedOn)),
    (failedOn ?? cause) !== undefined &&
      ((instance, host) => {
        const found = causeOf(moment, scope, instance, host);
        return (
          found !== null &&
          (cause === "reported" ? found !== "silence" : found === (cause ?? found))
        );
      }),
  ];
  return conditions.filter((condition) => condition !== false);
}

interface Matches {
  readonly total: number;
  /** Makes the rows from place `from` to before `to`, each when it is asked for. A host that is gone by then is skipped. */
  rows(from: number, to: number): Iterable<HostRow>;
}

/** Walks over all hosts once, and makes no object for any. */
function matchesOf(moment: Moment, filter: HostFilter): Matches {
  const { appId, sort = "name", order } = filter;
  const scopes = appScopes(moment.state).filter(({ app }) => app.id === (appId ?? app.id));
  const ids: string[] = [];
  const names: string[] = [];
  const keys: SortKey[] = [];
  /** For each application, how many hosts match up to its last one. */
  const ends = scopes.map((scope) => {
    const { app, records } = scope;
    const conditions = conditionsOf(moment, scope, filter);
    const keyOf = sort === "name" ? null : sortKeys(moment, scope)[sort];
    // Both maps get and lose their hosts together, so a walk in step saves the lookups.
    const instances = app.instances.values();
    records.hosts.forEach((host, id) => {
      if (conditions.length > 0 || keyOf !== null) {
        const { value } = instances.next();
        const instance = value?.host === id ? value : app.instances.get(id);
        if (instance === undefined) return;
        for (const holds of conditions) if (!holds(instance, host)) return;
        if (keyOf !== null) keys.push(keyOf(instance, host));
      }
      names.push(host.alias || id);
      ids.push(id);
    });
    return ids.length;
  });
  const sign = order === "descending" ? -1 : 1;
  const byName = (a: number, b: number): number =>
    compareNames(names[a] as string, names[b] as string);
  const compare = (a: number, b: number): number =>
    sort === "name"
      ? sign * byName(a, b)
      : sign * compareKeys(keys[a] as SortKey, keys[b] as SortKey) || byName(a, b);
  return {
    total: ids.length,
    *rows(from, to) {
      for (const index of pageInOrder(ids.length, compare, from, to)) {
        const inApp = scopes[ends.findIndex((end) => index < end)];
        const scope = inApp && hostScope(inApp, ids[index] ?? "");
        if (scope !== undefined) yield hostRow(moment, scope);
      }
    },
  };
}

function platformsOf({ apps }: ServerState): string[] {
  const counts = new Map<string, number>();
  for (const { hosts } of apps.values()) {
    for (const host of hosts.values())
      counts.set(platformOf(host), (counts.get(platformOf(host)) ?? 0) + 1);
  }
  const common = [...counts].sort(([, left], [, right]) => right - left).slice(0, PLATFORMS_MAX);
  return common.map(([platform]) => platform).sort(compareNames);
}

/** Returns one page of the hosts that match. */
export function hostPage(
  state: ServerState,
  { offset, limit, ...filter }: HostQuery,
  now: Micros,
  epoch: Micros = state.service.config.epoch,
): HostPage {
  const { total, rows } = matchesOf({ state, now, epoch, limits: new Map() }, filter);
  return { total, hosts: [...rows(offset, offset + limit)], platforms: platformsOf(state) };
}

/** Returns all hosts that match now. Their rows are made one by one, so a reader can let the service go on in between. */
export function everyHost(
  state: ServerState,
  filter: HostFilter,
  now: Micros,
  epoch: Micros = state.service.config.epoch,
): Iterable<HostRow> {
  const { total, rows } = matchesOf({ state, now, epoch, limits: new Map() }, filter);
  return rows(0, total);
}
