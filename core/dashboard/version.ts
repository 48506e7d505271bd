import type { Micros } from "../kernel/index.js";
import {
  appScope,
  type GroupSurvey,
  type ReleaseProgress,
  type RolloutStatus,
  releaseActions,
  rolloutScopes,
  type ServerState,
  type Stop,
  soakOf,
  surveyOf,
} from "../operate/update-server/index.js";
import { compareNames, counted, formatCount, listNames, plural } from "../view/index.js";
import { failuresOf } from "./failures.js";
import type { Counts, Failures, StagedRollout, VersionView } from "./overview.js";
import { lossesText, silentHostsText } from "./rollout-sentence.js";
import { noHosts, rolloutSummary } from "./rollouts.js";

/** A release that is not stopped has the first of these that one of its rollouts has. */
const STATUSES: readonly RolloutStatus[] = ["halted", "running", "paused", "done", "aborted"];

const LAST_STAGE = Number.MAX_SAFE_INTEGER;

/** Returns a release with its rollouts and failures; null if it is unknown. */
export function versionView(
  state: ServerState,
  appId: string,
  version: string,
  now: Micros,
  epoch: Micros = state.service.config.epoch,
): VersionView | null {
  const scope = appScope(state, appId);
  const releases = [...(scope?.records.releases.values() ?? [])];
  if (scope === undefined || !releases.some(({ spec }) => spec.version === version)) return null;
  const moment = { state, now, epoch };
  const surveys = surveyOf(state.service, scope.app, now);
  const scopes = rolloutScopes(state, scope, version);
  const [lost] = scopes.flatMap(({ rollout }) => lossesText(rollout) ?? []);
  const losses = lost && `${lost}. Look at ${silentHostsText(moment, scope, version)}`;
  const [comparison] = scopes.flatMap(({ rollout }) => rollout.comparison ?? []);
  const rollouts = scopes
    .map((each): StagedRollout => {
      const { stage = null } = each.group.policy;
      const soak = soakOf(each.group.policy);
      const { counts } = surveys.get(each.group.id) as GroupSurvey;
      return { ...rolloutSummary(moment, each, each.rollout, counts), stage, soak };
    })
    .sort(
      (a, b) => (a.stage ?? LAST_STAGE) - (b.stage ?? LAST_STAGE) || compareNames(a.group, b.group),
    );
  const counts = noHosts();
  for (const rollout of rollouts.filter(({ status }) => status !== "aborted")) {
    for (const standing of Object.keys(counts) as ReleaseProgress[])
      counts[standing] += rollout.counts[standing];
  }
  let running = 0;
  for (const instance of scope.app.instances.values()) if (instance.version === version) running++;
  const stop = scope.records.stops?.get(version);
  const status =
    stop?.status ??
    STATUSES.find((one) => rollouts.some((rollout) => rollout.status === one)) ??
    null;
  const causes = failuresOf(moment, scope, version);
  const sentences = stop
    ? stopText(stop, causes, rollouts.length > 0, losses)
    : progressText(rollouts, counts);
  return {
    appId,
    version,
    status,
    sentence: sentences.map((sentence) => `${sentence}.`).join(" "),
    counts,
    running,
    rollouts,
    causes,
    ...(comparison && { comparison }),
    actions: releaseActions(state, scope, version),
  };
}

function stopText(
  { status, group }: Stop,
  { hosts, byCause: [most] }: Failures,
  hasRollouts: boolean,
  losses: string | undefined,
): string[] {
  if (status === "aborted") {
    const advice = hasRollouts ? "publish it again" : "resume it";
    return [
      "Aborted in every group, and no host is downgraded",
      `No host gets it until you ${advice}`,
    ];
  }
  const advice = "Abort it, or resume it if the release is not at fault";
  if (losses !== undefined) return [`Halted in every group, because ${losses}`, advice];
  const some =
    most?.hosts === hosts
      ? hosts === 1
        ? "There,"
        : "On each,"
      : `On ${formatCount(most?.hosts ?? 0)} of them,`;
  return [
    `Halted in every group by a halt rule of ${group}`,
    ...(most ? [`It has gone wrong on ${counted(hosts, "host")}`, `${some} ${most.text}`] : []),
    advice,
  ];
}

function progressText(rollouts: readonly StagedRollout[], counts: Counts): string[] {
  if (rollouts.length === 0) return ["No group has a rollout of this release"];
  const total = Object.values(counts).reduce((a, b) => a + b);
  const groupsIn = (status: RolloutStatus): string[] =>
    rollouts.flatMap((rollout) => (rollout.status === status ? rollout.group : []));
  return [
    `${formatCount(counts.done)} of ${counted(total, "host")} in ${counted(rollouts.length, "group")} ${plural(counts.done, "runs", "run")} it or a newer one`,
    ...(["halted", "paused", "aborted"] as const)
      .filter((status) => groupsIn(status).length > 0)
      .map((status) => `It is ${status} in ${listNames(groupsIn(status))}`),
  ];
}
