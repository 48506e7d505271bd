import type { Micros, Sink } from "../kernel/index.js";
import type { Application, Group, ServiceStimulus } from "../update/index.js";
import type { ServerFact } from "./messages.js";
import type { Activity, AppRecord, GroupRecord, Rollout, ServerState } from "./state.js";

/** What the functions of one step share. */
export interface Step {
  readonly state: ServerState;
  readonly now: Micros;
  readonly facts: Sink<ServerFact>;
  /** Delivers an operator's stimulus to `state.service` at once. */
  order(stimulus: ServiceStimulus): void;
}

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

export function rolloutOf(state: ServerState, { record }: GroupScope): Rollout | undefined {
  return state.rollouts.get(record.rollout ?? 0);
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
