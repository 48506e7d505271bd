import { counted } from "../../../text/words/index.js";
import { enter } from "../drains/index.js";
import { forgetFailures, forgetHosts, hostRecord, introduce } from "../hosts.js";
import { actionsOf, holdBack, steer } from "../rollouts.js";
import { appScopes, currentRollout, groupName, rolloutScopes, type Step } from "../step.js";
import { obeyStops, releaseActions, steerRelease } from "../stops.js";
import { admit, expectValid, findApp, missing, type Rows, refuse } from "./row.js";

const REBOOT_GROUPS_MAX = 200;

const DID = { pause: "paused", resume: "resumed", abort: "aborted" } as const;

function findHost(step: Step, { appId, host }: { readonly appId: string; readonly host: string }) {
  const scope = findApp(step, appId);
  const instance = scope.app.instances.get(host) ?? missing("host", host);
  const record = hostRecord(step, scope, host);
  return { scope, instance, record, host, name: record.alias || host };
}

/** Changes of rollouts, hosts and reboot slots, and the service's own. */
export const OPERATIONS: Rows<
  | `steer-${"rollout" | "release"}`
  | `${"forget" | "retry"}-hosts`
  | `${"rename" | "forget" | "retry"}-host`
  | `${"put" | "delete"}-reboot-group`
  | "free-slot"
  | "restore"
  | "set-clock"
  | "configure"
  | "set-forecast"
  | "mark-notified"
> = {
  "steer-rollout"(step, { rollout: id, action }) {
    const rollout = step.state.rollouts.get(id) ?? missing("rollout", id);
    const scope = currentRollout(step.state, id);
    const actions = actionsOf(rollout);
    if (scope === undefined || !actions.includes(action)) {
      const advice =
        actions.length === 0
          ? "Publish a release to begin a new one"
          : `You can ${actions.join(" or ")} it`;
      refuse(
        "conflict",
        `Cannot ${action} rollout ${id}, because it is ${rollout.status}. ${advice}.`,
      );
    }
    const { author } = step;
    const isOfRelease = action === "abort" || rollout.status === "halted";
    steer(step, scope, action, author);
    if (isOfRelease)
      steerRelease(step, scope, {
        version: rollout.version,
        action,
        author,
        group: groupName(scope),
      });
    obeyStops(step, scope, author);
    return null;
  },

  "steer-release"(step, { appId, version, action }) {
    const scope = findApp(step, appId);
    const { releases, stops } = scope.records;
    if (![...releases.values()].some(({ spec }) => spec.version === version))
      missing("release", version);
    if (!releaseActions(step.state, scope, version).includes(action)) {
      const stop = stops?.get(version)?.status;
      const advice =
        stop === "aborted"
          ? "It was aborted. Publish it again to begin anew"
          : "None of its rollouts allows that";
      refuse("conflict", `Cannot ${action} ${version}. ${advice}.`);
    }
    steerRelease(step, scope, { version, action, author: step.author, group: "" });
    return { text: `${DID[action]} the release ${version}`, version };
  },

  "rename-host"(step, change) {
    const { scope, instance, record, host, name } = findHost(step, change);
    record.alias = change.alias;
    record.isRenamed = change.alias !== "";
    introduce(step, scope, instance);
    return { text: `renamed the host ${name} to ${change.alias || host}`, host };
  },

  "forget-host"(step, change) {
    const { scope, instance, host, name } = findHost(step, change);
    forgetHosts(step.state, scope, [instance]);
    return { text: `forgot the host ${name}`, host };
  },

  "retry-host"(step, change) {
    const { host, name } = findHost(step, change);
    forgetFailures(step.state, new Set([host]));
    return { text: `let the host ${name} try again`, host };
  },

  "forget-hosts"(step, { appId, hosts }) {
    const scope = findApp(step, appId);
    const instances = [...new Set(hosts)].flatMap((host) => scope.app.instances.get(host) ?? []);
    forgetHosts(step.state, scope, instances);
    return { text: `forgot ${counted(instances.length, "host")}` };
  },

  "retry-hosts"(step, { appId, hosts }) {
    const { instances } = findApp(step, appId).app;
    const known = new Set(hosts.filter((host) => instances.has(host)));
    forgetFailures(step.state, known);
    return { text: `let ${counted(known.size, "host")} try again` };
  },

  "put-reboot-group"({ state: { rebootGroups, strays } }, { group: spec }) {
    const { name } = spec;
    expectValid(/^[a-zA-Z0-9.-]+$/.test(name), "name", name, "letters, digits, dots and dashes");
    for (const url of [...spec.gates, ...spec.etcd]) {
      if (/^\w+:\/\/[^/]*@/.test(url))
        refuse("invalid", "A URL has a user or a password, which viewers could read. Remove them.");
    }
    const verb = admit(rebootGroups, name, "reboot groups", REBOOT_GROUPS_MAX);
    rebootGroups.set(name, { holders: new Map(), ...rebootGroups.get(name), spec });
    for (const [key, { reason, track }] of strays)
      if (reason === "reboot-group" && track === name) strays.delete(key);
    return { text: `${verb} the reboot group ${name}` };
  },

  "delete-reboot-group"({ state: { rebootGroups } }, { name }) {
    const { holders } = rebootGroups.get(name) ?? missing("reboot group", name);
    if (holders.size > 0)
      refuse("conflict", `Hosts hold slots of ${name}. Wait for them, or free the slots.`);
    rebootGroups.delete(name);
    return { text: `deleted the reboot group ${name}` };
  },

  "free-slot"(step, { name, host }) {
    const { state, facts } = step;
    const { holders } = state.rebootGroups.get(name) ?? missing("reboot group", name);
    if (!holders.delete(host)) missing("slot of the host", host);
    facts.push({ kind: "fleetlock.released", group: name, host });
    const drain = state.drains?.get(host);
    if (drain?.group === name) enter(step, drain, "freed");
    return { text: `freed the slot of ${host} in the reboot group ${name}`, host };
  },

  restore(step) {
    for (const inApp of appScopes(step.state))
      for (const scope of rolloutScopes(step.state, inApp)) holdBack(step, scope, step.author);
    return null;
  },

  "set-clock"({ state }, { epoch, setBack }) {
    state.service.config = { ...state.service.config, epoch };
    state.setBack = setBack;
    return null;
  },

  configure({ state }, { settings }) {
    state.settings = settings;
    return null;
  },

  "set-forecast"({ state }, { rollout: id, band }) {
    const rollout = state.rollouts.get(id) ?? missing("rollout", id);
    rollout.band = band;
    return null;
  },

  "mark-notified"({ state }, { activity }) {
    state.notified = Math.max(state.notified, activity);
    return null;
  },
};
