import type { Micros, Sink } from "../../kernel/index.js";
import {
  type Application,
  type Group,
  type ServiceStimulus,
  updateService,
} from "../../models/update/index.js";
import type { Arch } from "./catalog.js";
import type { ServerFact } from "./messages.js";
import type {
  Activity,
  AppRecord,
  GroupRecord,
  ReleaseRecord,
  Rollout,
  ServerState,
} from "./state.js";

/** What the functions of one step share. */
export interface Step {
  readonly state: ServerState;
  readonly now: Micros;
  readonly facts: Sink<ServerFact>;
  /** Delivers an operator's stimulus to `state.service` at once. */
  order(stimulus: ServiceStimulus): void;
  /** The facts of a step that is only recalled from a log. Then no rule may decide anything. See `recall`. */
  readonly decided?: readonly ServerFact[];
}

/** Begins a step. */
export function newStep(state: ServerState, now: Micros, facts: Sink<ServerFact>): Step {
  // The facts of an order are dropped, because the change reports the same with names and an author.
  const order = (ordered: ServiceStimulus): void =>
    updateService.step(state.service, ordered, now, { facts: [], effects: [] });
  return { state, now, facts, order };
}

/** Profile `faithful` is Nebraska, which knows no rules that span groups. */
export const isFixed = ({ service }: ServerState): boolean => service.config.profile === "fixed";

/** An application as the service has it, and its records. */
export interface AppScope {
  readonly app: Application;
  readonly records: AppRecord;
}

/** The same for one of its groups. */
export interface GroupScope extends AppScope {
  readonly group: Group;
  readonly record: GroupRecord;
}

export function appScope(state: ServerState, appId: string): AppScope | undefined {
  const app = state.service.applications.get(appId);
  const records = state.apps.get(appId);
  return app && records && { app, records };
}

export function appScopes(state: ServerState): AppScope[] {
  return [...state.apps.keys()].flatMap((id) => appScope(state, id) ?? []);
}

export function groupScope({ app, records }: AppScope, groupId: string): GroupScope | undefined {
  const group = app.groups.get(groupId);
  const record = records.groups.get(groupId);
  return group && record && { app, records, group, record };
}

export function groupScopes(scope: AppScope): GroupScope[] {
  return [...scope.records.groups.keys()].flatMap((id) => groupScope(scope, id) ?? []);
}

export function archOf({ records }: AppScope, channelId: string | null): Arch | undefined {
  return records.channels.get(channelId ?? "")?.spec.arch;
}

/** The groups of one processor, which get the same payload of each version. */
export function groupsFor(scope: AppScope, arch: Arch | undefined): Group[] {
  return [...scope.app.groups.values()].filter(
    ({ channelId }) => archOf(scope, channelId) === arch,
  );
}

/** Returns the name of a group. Groups often have the same name for each processor, so it says what tells them apart. */
export function groupName({ app, records, record }: Omit<GroupScope, "group">): string {
  const { id, name, track } = record.spec;
  const archIn = (groupId: string): string | undefined =>
    archOf({ app, records }, app.groups.get(groupId)?.channelId ?? null);
  const arch = archIn(id);
  let [isShared, sharesArch] = [false, false];
  for (const { spec } of records.groups.values()) {
    if (spec.name !== name || spec.id === id) continue;
    isShared = true;
    sharesArch ||= archIn(spec.id) === arch;
  }
  return isShared ? `${name} (${sharesArch ? `${track}, ` : ""}${arch ?? "no channel"})` : name;
}

/** Returns the release with a version on a group's way: a floor, or the one that it is offered. */
export function releaseOf(
  { app, group, records }: GroupScope,
  version: string,
): ReleaseRecord | undefined {
  const channel = app.channels.get(group.channelId ?? "");
  return [group.steering?.pinned, channel?.packageId, ...(channel?.floors ?? [])]
    .map((id) => records.releases.get(id ?? ""))
    .find((release) => release?.spec.version === version);
}

export function rolloutOf(state: ServerState, { record }: GroupScope): Rollout | undefined {
  return state.rollouts.get(record.rollout ?? 0);
}

/** A group with its current rollout. */
export interface RolloutScope extends GroupScope {
  readonly rollout: Rollout;
}

/** The current rollouts of an application; with `version`, only those of that release. */
export function rolloutScopes(
  state: ServerState,
  scope: AppScope,
  version?: string,
): RolloutScope[] {
  return groupScopes(scope).flatMap((inGroup) => {
    const rollout = rolloutOf(state, inGroup);
    const fits = rollout !== undefined && (version ?? rollout.version) === rollout.version;
    return fits ? { ...inGroup, rollout } : [];
  });
}

/** Finds a rollout by its number, if it is its group's current one. */
export function currentRollout(state: ServerState, id: number): RolloutScope | undefined {
  const rollout = state.rollouts.get(id);
  const inApp = rollout?.isCurrent ? appScope(state, rollout.appId) : undefined;
  const scope = rollout && inApp && groupScope(inApp, rollout.groupId);
  return rollout && scope && { ...scope, rollout };
}

const ACTIVITY_MAX = 1_000;

/** So many failures stay when the activity is full. More of them would push out the halt that they have caused. */
const FAILURES_KEPT = 200;

export function addActivity({ state, now }: Step, entry: Omit<Activity, "id" | "at">): void {
  const { activity } = state;
  activity.push({ id: (activity.at(-1)?.id ?? 0) + 1, at: now, ...entry });
  if (activity.length <= ACTIVITY_MAX) return;
  const isFailure = ({ kind }: Activity): boolean => kind === "update-failed";
  const hasMany = activity.filter(isFailure).length > FAILURES_KEPT;
  activity.splice(hasMany ? activity.findIndex(isFailure) : 0, 1);
}
