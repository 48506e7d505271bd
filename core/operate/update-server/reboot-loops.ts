/** Notices a host that asks for a reboot after each boot, as it does if its check for a needed reboot is always true. */

import { MINUTE, type Micros } from "../../kernel/index.js";
import { silenceOf } from "./silence.js";
import type { RebootSeries, ServerState } from "./state.js";
import type { Step } from "./step.js";

/** FleetLock has no authentication, so anybody can invent hosts. */
export const WATCHED_HOSTS_MAX = 5_000;

/** It covers a slow boot, and the time until the host's next check. */
const SERIES_ENDS_AFTER: Micros = 30 * MINUTE;

/** A kernel, a firmware and a setting can each need a reboot of their own. */
const LOOP_GRANTS = 4;

/** A host that waits for a slot or a window stays in its series. */
export function noteRequest({ state, now }: Step, host: string): void {
  const series = state.rebootWatch?.series?.get(host);
  if (series !== undefined) series.askedAt = now;
}

/** Floors and rollbacks also take several reboots in a row, but each has another `update`. */
export function noteGrant({ state, now }: Step, group: string, host: string, update: string): void {
  const all = state.rebootWatch?.series;
  if (all === undefined || (all.size >= WATCHED_HOSTS_MAX && !all.has(host))) return;
  const before = all.get(host);
  const grants = before?.update === update ? before.grants + 1 : 1;
  all.set(host, { group, update, grants, askedAt: now });
}

export function endSeries({ state, now }: Step): void {
  const all = state.rebootWatch?.series;
  for (const [host, { askedAt }] of all ?? [])
    if (silenceOf(state, askedAt, now) > SERIES_ENDS_AFTER) all?.delete(host);
}

export const loopingHosts = ({ rebootWatch }: ServerState): [string, RebootSeries][] =>
  [...(rebootWatch?.series ?? [])].filter(([, { grants }]) => grants >= LOOP_GRANTS);
