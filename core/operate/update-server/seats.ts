/** Keeps the waves of each group fitted to its hosts, so that a wave of 30 % has three hosts of ten. */

import { DAY } from "../../kernel/index.js";
import { fitWaves, type Instance, targetOf } from "../../models/update/index.js";
import {
  type AppScope,
  type GroupScope,
  groupScopes,
  isFixed,
  rolloutOf,
  type Step,
} from "./step.js";

/** Up to so many hosts are seated again for each newcomer. In a larger group, the newcomers between two ticks hardly change a share. */
const SEATED_AT_ONCE = 500;

/** Fits the waves of all groups of an application. */
export function seatHosts(step: Step, inApp: AppScope): void {
  for (const scope of groupScopes(inApp)) seatGroup(step, scope, []);
}

/** Makes room for a host that the waves of a group don't count yet. Call it before the service gets the host's request. */
export function seatNewcomer(step: Step, scope: GroupScope, host: string): void {
  const { seating } = scope.group;
  if (seating === undefined || seating.hosts > SEATED_AT_ONCE) return;
  const instance = scope.app.instances.get(host);
  if (instance === undefined || !isSeated(step, scope, instance)) seatGroup(step, scope, [host]);
}

/** Hosts that have been gone for a day would make the shares of the others too large. */
const isSeated = ({ now }: Step, { group }: GroupScope, instance: Instance): boolean =>
  instance.groupId === group.id && now - instance.lastCheck < DAY;

function seatGroup(step: Step, scope: GroupScope, newcomers: readonly string[]): void {
  const { app, group } = scope;
  const { waves } = group.policy;
  const version = waves && targetOf(app, group)?.version;
  if (waves === undefined || version === undefined || !isFixed(step.state)) {
    delete group.seating;
    return;
  }
  const startedAt = rolloutOf(step.state, scope)?.startedAt ?? Infinity;
  const hosts = new Set(newcomers);
  const begun = new Set<string>();
  for (const instance of app.instances.values()) {
    const { groupId, host, lastGranted, lastUpdateVersion } = instance;
    const hasBegun = groupId === group.id && lastUpdateVersion !== null && lastGranted >= startedAt;
    if (hasBegun) begun.add(host);
    if (hasBegun || isSeated(step, scope, instance)) hosts.add(host);
  }
  const before = { begun, waves: group.seating?.waves ?? [] };
  group.seating = { hosts: hosts.size, waves: fitWaves(waves, [...hosts], version, before) };
}
