import type { Micros } from "../kernel/index.js";
import { compareNebraskaVersions, targetOf } from "../models/update/index.js";
import {
  type AppScope,
  appScopes,
  type GroupScope,
  type GroupSurvey,
  groupName,
  groupScopes,
  type RebootGroup,
  type ServerState,
  surveyOf,
} from "../operate/update-server/index.js";
import { drainText } from "../rules/waits/index.js";
import { dated, type Moment } from "./moment.js";
import type { AppView, GroupView, Overview, RebootGroupView, RolloutSummary } from "./overview.js";
import { briefly, rolloutSummary } from "./rollouts.js";
import { strayViews } from "./strays.js";

/**
 * Returns the part of the overview that follows from a service's state. It walks over all hosts once.
 *
 * @param now - the time of the service's clock
 * @param epoch - the instant at which that clock showed 0
 */
export function serviceOverview(
  state: ServerState,
  now: Micros,
  epoch: Micros = state.service.config.epoch,
): Pick<Overview, "now" | "apps" | "rollouts" | "rebootGroups" | "strays" | "activity"> {
  const moment = { state, now, epoch };
  const rollouts: RolloutSummary[] = [];
  const apps = appScopes(state).map((inApp) => {
    const surveys = surveyOf(state.service, inApp.app, now);
    const groups = groupScopes(inApp).map((scope) => {
      const survey = surveys.get(scope.group.id) as GroupSurvey;
      for (const rollout of state.rollouts.values()) {
        if (rollout.appId === inApp.app.id && rollout.groupId === scope.group.id)
          rollouts.push(rolloutSummary(moment, scope, rollout, survey.counts));
      }
      return groupView(moment, scope, survey);
    });
    return { ...catalogOf(moment, inApp), groups };
  });
  return {
    now: epoch + now,
    apps,
    rollouts: rollouts.sort((a, b) => b.id - a.id),
    rebootGroups: [...state.rebootGroups.values()].map((group) => rebootGroupView(moment, group)),
    strays: strayViews(moment),
    activity: dated(moment, briefly(state.activity)),
  };
}

function catalogOf({ epoch }: Moment, { app, records }: AppScope): Omit<AppView, "groups"> {
  return {
    ...records.spec,
    releases: [...records.releases.values()]
      .map(({ spec, createdAt, ...authors }) => ({
        ...spec,
        ...authors,
        createdAt: epoch + createdAt,
      }))
      .sort((a, b) => compareNebraskaVersions(b.version, a.version)),
    channels: [...records.channels.values()].map(({ spec, floors }) => ({
      ...spec,
      releaseId: app.channels.get(spec.id)?.packageId ?? null,
      floors: [...floors.keys()],
    })),
    stops: [...(records.stops ?? [])].map(([version, { rollCall, ...stop }]) => ({
      ...stop,
      version,
      at: epoch + stop.at,
    })),
  };
}

function groupView(
  { epoch }: Moment,
  scope: GroupScope,
  { census, counts }: GroupSurvey,
): GroupView {
  const { app, group, record } = scope;
  return {
    ...record.spec,
    label: groupName(scope),
    channelId: group.channelId,
    policy: { ...group.policy },
    version: targetOf(app, group)?.version ?? null,
    rollout: record.rollout,
    counts,
    versions: [...record.censuses, census].map(({ at, versions }) => ({
      at: epoch + at,
      versions,
    })),
  };
}

function rebootGroupView(
  { state, epoch }: Moment,
  { spec, holders }: RebootGroup,
): RebootGroupView {
  const nameOf = (host: string): string =>
    [...state.apps.values()].map(({ hosts }) => hosts.get(host)?.alias).find(Boolean) ?? host;
  return {
    ...spec,
    holders: [...holders].map(([host, at]) => {
      const drain = state.drains?.get(host);
      return {
        host,
        name: nameOf(host),
        since: epoch + at,
        ...(drain && { drain: drainText(drain) }),
      };
    }),
  };
}
