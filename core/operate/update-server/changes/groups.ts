import {
  createApplication,
  createGroup,
  type NebraskaPolicy,
  wavesSince,
} from "../../../models/update/index.js";
import type { GroupSpec } from "../catalog.js";
import { groupOf } from "../checks.js";
import { soakOf, withHalt } from "../defaults.js";
import { forgetHosts } from "../hosts.js";
import { retire } from "../rollouts.js";
import {
  type AppScope,
  archOf,
  type GroupScope,
  groupScope,
  groupScopes,
  isFixed,
  rolloutOf,
  type Step,
} from "../step.js";
import { waveProblemOf } from "../wave-order.js";
import { findChannel } from "./channels.js";
import {
  admit,
  type ChangeStep,
  expectValid,
  findApp,
  missing,
  others,
  type Rows,
  refuse,
} from "./row.js";

const APPS_MAX = 50;
const GROUPS_MAX = 200;

function checkPolicy(
  { zone, decided }: ChangeStep,
  policy: NebraskaPolicy,
  before: NebraskaPolicy | undefined,
): void {
  const { officeHours, timezone, waves, throttle, periodInterval, updateTimeout } = policy;
  const hasZone = !officeHours || timezone === "UTC" || zone !== undefined;
  expectValid(
    hasZone,
    "timezone",
    timezone,
    "a time zone such as Europe/Berlin, for the office hours",
  );
  expectValid(periodInterval > 0, "periodInterval", periodInterval, "a duration above zero");
  expectValid(updateTimeout > 0, "updateTimeout", updateTimeout, "a duration above zero");
  if (waves === undefined) return;
  expectValid(waves.length > 0, "waves", waves, "at least one wave, or no such field");
  expectValid(throttle === undefined, "throttle", throttle, "either waves or a throttle");
  // A stored policy may have its waves in any order, and the rest of its group must stay editable.
  const isNew = decided === undefined && JSON.stringify(waves) !== JSON.stringify(before?.waves);
  const problem = isNew ? waveProblemOf(waves) : null;
  if (problem !== null) refuse("invalid", problem.sentence);
}

/** Two groups must not claim the same hosts. */
function checkTrack(scope: AppScope, { id, track, channelId }: GroupSpec): void {
  if (channelId === null) return;
  const { arch } = findChannel(scope, channelId).spec;
  const rival = groupScopes(scope).find(
    ({ group, record }) =>
      group.id !== id && record.spec.track === track && archOf(scope, group.channelId) === arch,
  );
  if (rival === undefined) return;
  refuse(
    "conflict",
    `The group ${rival.record.spec.name} has the track ${track} for ${arch}. Choose another track.`,
  );
}

/** The parts of a group that decide about updates, in the words of the activity. */
const PARTS: Readonly<
  Record<Exclude<keyof NebraskaPolicy, "safeModeSoak"> | "channelId" | "track", string>
> = {
  track: "track",
  channelId: "channel",
  updatesEnabled: "updates on or off",
  safeMode: "safe mode",
  officeHours: "office hours",
  timezone: "time zone",
  maxUpdatesPerPeriod: "limit",
  periodInterval: "period",
  updateTimeout: "timeout",
  waves: "waves",
  throttle: "throttle",
  halt: "halt rules",
  remembersFailures: "retries",
  stage: "stage",
  soak: "soak time",
  slowStart: "slow start",
  keepsPlaces: "places of silent hosts",
};

function changedParts({ group, record }: GroupScope, wanted: GroupSpec): string[] {
  const before = {
    ...group.policy,
    soak: soakOf(group.policy),
    channelId: group.channelId,
    track: record.spec.track,
  };
  const after = { ...wanted, ...wanted.policy, soak: soakOf(wanted.policy) };
  return (Object.keys(PARTS) as (keyof typeof PARTS)[])
    .filter((key) => JSON.stringify(before[key]) !== JSON.stringify(after[key]))
    .map((key) => PARTS[key]);
}

function changeGroup(step: ChangeStep, scope: GroupScope, { channelId, policy }: GroupSpec): void {
  const { app, group, record } = scope;
  const ids = { appId: app.id, groupId: group.id };
  const rollout = rolloutOf(step.state, scope);
  const keepsOutcomes = isFixed(step.state) && rollout?.haltReason !== "first-failure";
  step.order({ kind: "set-policy", ...ids, policy, ...(keepsOutcomes && { keepsOutcomes }) });
  // The next denials say what the new policy plans.
  if (rollout !== undefined) rollout.plannedUntil = Math.min(rollout.plannedUntil, step.now);
  if (channelId === group.channelId) return;
  const steering = group.steering ?? { isPaused: false, since: wavesSince(app, group, step.now) };
  step.order({ kind: "set-group-channel", ...ids, channelId });
  if (rollout === undefined || app.channels.get(channelId ?? "")?.packageId !== rollout.releaseId) {
    // A release of another channel, and perhaps of another processor, is nothing to return to.
    retire(step, scope, step.author);
    record.provenRelease = null;
    return;
  }
  // The release is the same, so its rollout goes on, or stays stopped.
  step.order({ kind: "steer-group", ...ids, steering });
}

function deleteGroup({ state }: Step, scope: GroupScope): void {
  const { app, records, group } = scope;
  forgetHosts(
    state,
    scope,
    [...app.instances.values()].filter(({ groupId }) => groupId === group.id),
  );
  for (const { id, appId, groupId } of state.rollouts.values()) {
    if (appId === app.id && groupId === group.id) state.rollouts.delete(id);
  }
  records.groups.delete(group.id);
  app.groups.delete(group.id);
}

export const GROUPS: Rows<"put-app" | "delete-app" | "put-group" | "delete-group"> = {
  "put-app"({ state, now }, { app: spec }) {
    const { id, name, dialect, productId } = spec;
    const verb = admit(state.apps, id, "applications", APPS_MAX);
    expectValid(
      /^[^A-Z{}\s]+$/.test(id),
      "id",
      id,
      "an id in lower case, without braces and spaces",
    );
    const before = state.apps.get(id);
    const first = before?.spec.dialect ?? dialect;
    expectValid(dialect === first, "dialect", dialect, `${first}, because an application keeps it`);
    const taken = others(state.apps, id).map((other) => other.productId?.toLowerCase());
    if (productId !== null && taken.includes(productId.toLowerCase())) {
      refuse(
        "conflict",
        `Another application has the product ID ${productId}. Choose another one.`,
      );
    }
    const empty = { releases: new Map(), channels: new Map(), groups: new Map(), hosts: new Map() };
    state.apps.set(id, { createdAt: now, ...empty, ...before, spec });
    if (before === undefined) {
      state.service.applications.set(
        id,
        createApplication({ id, dialect, packages: [], channels: [], groups: [] }),
      );
    }
    return { text: `${verb} the application ${name}` };
  },

  "delete-app"(step, { appId }) {
    const scope = findApp(step, appId);
    for (const inGroup of groupScopes(scope)) deleteGroup(step, inGroup);
    step.state.apps.delete(appId);
    step.state.service.applications.delete(appId);
    return { text: `deleted the application ${scope.records.spec.name}` };
  },

  "put-group"(step, { appId, group: given }) {
    const scope = findApp(step, appId);
    const { app, records } = scope;
    const wanted = {
      ...given,
      track: given.track || given.id,
      policy: isFixed(step.state) ? withHalt(given.policy) : given.policy,
    };
    const { channelId, policy, ...spec } = wanted;
    const { id } = spec;
    const verb = admit(records.groups, id, "groups", GROUPS_MAX);
    checkPolicy(step, policy, app.groups.get(id)?.policy);
    checkTrack(scope, wanted);
    if (step.zone !== undefined)
      step.order({ kind: "add-zone", name: policy.timezone, table: step.zone });
    const known = groupScope(scope, id);
    const parts = known === undefined ? "" : changedParts(known, wanted).join(", ");
    if (known === undefined) {
      const observed = { install: [], reboot: [] };
      records.groups.set(id, {
        createdAt: step.now,
        spec,
        rollout: null,
        provenRelease: null,
        censuses: [],
        observed,
      });
      // The service knows no processors, so `groupOf` finds the group and passes its id as the track.
      app.groups.set(id, createGroup({ id, track: id, channelId, policy }));
    } else {
      // An edit on the page keeps the words of a script.
      known.record.spec = { ...known.record.spec, ...spec };
      changeGroup(step, known, wanted);
    }
    for (const [key, stray] of step.state.strays) {
      if (
        stray.reason === undefined &&
        stray.appId === appId &&
        groupOf(scope, stray.track, stray.arch)
      )
        step.state.strays.delete(key);
    }
    return { text: `${verb} the group ${spec.name}${parts && ` (${parts})`}`, groupId: id };
  },

  "delete-group"(step, { appId, groupId }) {
    const scope = groupScope(findApp(step, appId), groupId) ?? missing("group", groupId);
    deleteGroup(step, scope);
    return { text: `deleted the group ${scope.record.spec.name}` };
  },
};
