import * as z from "zod";
import { type Failures, rolloutView } from "../../../core/dashboard/index.js";
import { SECOND } from "../../../core/kernel/index.js";
import {
  actionsOf,
  type Comparison,
  comparisonText,
  type ForecastBand,
  type Rollout,
  type RolloutAction,
  type RolloutStatus,
  type ServerState,
} from "../../../core/operate/update-server/index.js";
import { fields, timeText } from "../../protocols/web/index.js";
import { utcOf } from "../utc.js";
import { type Call, type Json, missing, type Route } from "./call.js";
import { anyText } from "./values.js";

/** Every status that a rollout can have. */
export const ROLLOUT_STATUSES: readonly RolloutStatus[] = [
  "running",
  "paused",
  "halted",
  "done",
  "aborted",
  "replaced",
];

const filter = z.object({
  appIDorProductID: anyText,
  groupID: anyText,
  status: fields.parameter(z.enum(ROLLOUT_STATUSES).optional()),
});

/** Rollouts, which Nebraska doesn't have. */
export const ROLLOUTS: readonly Route[] = [
  ["get", "/rollouts", list],
  ["get", "/rollouts/:rollout", (call) => rolloutJson(call.state, rolloutOf(call))],
  ["get", "/rollouts/:rollout/progress", progress],
  ["post", "/rollouts/:rollout/pause", (call) => steer(call, "pause")],
  ["post", "/rollouts/:rollout/resume", (call) => steer(call, "resume")],
  ["post", "/rollouts/:rollout/abort", (call) => steer(call, "abort")],
];

/** A rollout as scripts and the webhook get it. */
export function rolloutJson(state: ServerState, rollout: Rollout): Json {
  const app = state.apps.get(rollout.appId);
  const { at, ...hosts } = rollout.progress.at(-1) ?? {};
  return {
    id: rollout.id,
    application_id: rollout.appId,
    application_name: app?.spec.name ?? "",
    group_id: rollout.groupId,
    group_name: app?.groups.get(rollout.groupId)?.spec.name ?? "",
    package_id: rollout.releaseId,
    version: rollout.version,
    author: rollout.author,
    created_ts: utcOf(state, rollout.startedAt),
    current: rollout.isCurrent,
    status: rollout.status,
    status_ts: utcOf(state, rollout.statusAt),
    halt_reason: rollout.haltReason,
    stalled: rollout.isStalled,
    missing_hosts: rollout.missing?.hosts ?? [],
    hosts: at === undefined ? null : hosts,
    comparison: rollout.comparison ? comparisonJson(rollout.comparison) : null,
    actions: actionsOf(rollout),
  };
}

function comparisonJson(comparison: Comparison): Json {
  const sides = ({ updated, others }: Pick<Comparison, "updated" | "others">): Json => ({
    updated: { hosts: updated.hosts, silent: updated.lost + (updated.overdue ?? 0) },
    others: { hosts: others.hosts, silent: others.lost },
  });
  return {
    text: comparisonText(comparison),
    ...sides(comparison),
    ...(comparison.rebooting && { rebooting: comparison.rebooting }),
    sleepers: comparison.sleepers,
    by_platform: comparison.byPlatform.map((row) => ({ platform: row.platform, ...sides(row) })),
  };
}

export function failuresJson({ byCause, byPlatform, ...counts }: Failures): Json {
  return {
    ...counts,
    by_cause: byCause.map(({ platforms, ...cause }) => ({
      ...cause,
      platforms: Object.fromEntries(platforms),
    })),
    by_platform: byPlatform,
  };
}

/** By percent of the hosts that needed the release: after how many seconds they run it. */
export function bandJson({ hosts, running }: ForecastBand): Json {
  return { hosts, running_after_s: running.map(secondsJson) };
}

export function secondsJson({ low, middle, high }: ForecastBand["running"][number]): Json {
  const seconds = (time: number | null): number | null => time && Math.round(time / SECOND);
  return { low: seconds(low), middle: seconds(middle), high: seconds(high) };
}

function progress(call: Call): Json {
  const id = call.part("rollout");
  const view = rolloutView(call.state, Number(id), call.now) ?? missing("rollout", id);
  return {
    text: view.sentence,
    hosts: view.counts,
    failures: view.causes && failuresJson(view.causes),
    waves: view.waves.map(({ share, opensAt, counts }) => ({
      percent: share / 10_000,
      opens_ts: opensAt === null ? null : timeText(opensAt),
      hosts: counts,
    })),
    timeline: view.progress.map(({ at, ...hosts }) => ({ ts: timeText(at), hosts })),
    forecast: view.band && bandJson(view.band),
  };
}

function rolloutOf(call: Call): Rollout {
  const id = call.part("rollout");
  return call.state.rollouts.get(Number(id)) ?? missing("rollout", id);
}

function list(call: Call): Json {
  const { appIDorProductID, groupID, status } = call.query(filter);
  const appId = appIDorProductID && call.app(appIDorProductID).id;
  const found = [...call.state.rollouts.values()]
    .filter((rollout) => appId === "" || rollout.appId === appId)
    .filter((rollout) => groupID === "" || rollout.groupId === groupID)
    .filter((rollout) => status === undefined || rollout.status === status);
  return call.page("rollouts", found.reverse(), (rollout) => rolloutJson(call.state, rollout));
}

async function steer(call: Call, action: RolloutAction): Promise<Json> {
  await call.change({ kind: "steer-rollout", rollout: rolloutOf(call).id, action });
  return rolloutJson(call.state, rolloutOf(call));
}
