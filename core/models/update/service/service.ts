import { type Machine, unreachable } from "../../../kernel/index.js";
import { beginAnew, promote, setChannel, setPolicy, setUpdates } from "./operator.js";
import { grantDue, requested } from "./request.js";
import type {
  Application,
  ApplicationConfig,
  Channel,
  Group,
  GroupConfig,
  ServiceConfig,
  ServiceEffect,
  ServiceFact,
  ServiceState,
  ServiceStimulus,
} from "./state.js";

/**
 * An update service like Nebraska and CoreUpdate. Groups follow channels, channels point to
 * packages, and a policy decides which host may update.
 *
 * Source: flatcar/nebraska backend pkg/omaha/omaha.go, pkg/api/updates.go, events.go, instances.go.
 */
export const updateService: Machine<
  ServiceConfig,
  ServiceState,
  ServiceStimulus,
  ServiceFact,
  ServiceEffect
> = {
  name: "service",

  create(config) {
    return {
      config,
      applications: new Map(config.applications.map((app) => [app.id, createApplication(app)])),
      pending: [],
      denied: new Set(),
    };
  },

  step(state, stimulus, now, out) {
    switch (stimulus.kind) {
      case "omaha-request":
        requested(state, stimulus, now, out);
        break;
      case "timer":
        // The timer of a promotion needs nothing but the end of this step.
        grantDue(state, stimulus.timer, now, out);
        break;
      case "set-channel": {
        const app = state.applications.get(stimulus.appId);
        const channel = app?.channels.get(stimulus.channelId);
        if (app === undefined || channel === undefined) break;
        setChannel(app, channel, stimulus.packageId, now, out);
        break;
      }
      case "add-channel": {
        const { channelId: id, packageId } = stimulus;
        state.applications.get(stimulus.appId)?.channels.set(id, createChannel({ id, packageId }));
        break;
      }
      case "add-package":
        state.applications.get(stimulus.appId)?.packages.set(stimulus.package.id, stimulus.package);
        break;
      case "set-floors": {
        const channel = state.applications.get(stimulus.appId)?.channels.get(stimulus.channelId);
        if (channel !== undefined) channel.floors = [...stimulus.floors];
        break;
      }
      case "set-group-channel": {
        const group = state.applications.get(stimulus.appId)?.groups.get(stimulus.groupId);
        if (group === undefined || group.channelId === stimulus.channelId) break;
        group.channelId = stimulus.channelId;
        beginAnew(group);
        break;
      }
      case "set-updates": {
        const app = state.applications.get(stimulus.appId);
        const group = app?.groups.get(stimulus.groupId);
        if (app === undefined || group === undefined) break;
        setUpdates(app, group, stimulus.enabled, now, out);
        break;
      }
      case "set-policy": {
        const group = state.applications.get(stimulus.appId)?.groups.get(stimulus.groupId);
        if (group === undefined) break;
        if (stimulus.keepsOutcomes) group.policy = { ...stimulus.policy };
        else setPolicy(group, stimulus.policy, now);
        break;
      }
      case "steer-group": {
        const group = state.applications.get(stimulus.appId)?.groups.get(stimulus.groupId);
        if (group === undefined) break;
        if (group.steering?.pinned !== stimulus.steering.pinned) group.trials.clear();
        group.steering = stimulus.steering;
        break;
      }
      case "add-zone": {
        const { name, table } = stimulus;
        const others = state.config.zones.filter((zone) => zone.name !== name);
        state.config = { ...state.config, zones: [...others, { name, table }] };
        break;
      }
      default:
        unreachable(stimulus);
    }
    for (const app of state.applications.values()) promote(app, now, out);
  },
};

export function createApplication(config: ApplicationConfig): Application {
  return {
    id: config.id,
    dialect: config.dialect ?? "flatcar",
    packages: new Map(config.packages.map((item) => [item.id, item])),
    channels: new Map(config.channels.map((channel) => [channel.id, createChannel(channel)])),
    groups: new Map(config.groups.map((group) => [group.id, createGroup(group)])),
    instances: new Map(),
  };
}

export function createChannel(config: ApplicationConfig["channels"][number]): Channel {
  const { id, packageId, floors = [], follows = null } = config;
  return { id, packageId, since: null, floors: [...floors], follows, promotionAt: null };
}

export function createGroup({ policy, ...group }: GroupConfig): Group {
  return {
    ...group,
    policy: { ...policy },
    rolloutInProgress: false,
    resumedAt: 0,
    started: new Set(),
    trials: new Map(),
    counts: null,
  };
}
