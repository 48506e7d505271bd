import type { LogHeader, Micros } from "../kernel/index.js";
import { appScopes, historyOf, type ServerState } from "../operate/update-server/index.js";
import { factFields } from "./facts/index.js";
import { type Fields, textOf } from "./fields.js";

/** `origin.program` of the log of `orrery update-service`. */
export const SERVICE_PROGRAM = "update-service";

export const isServiceLog = ({ origin }: LogHeader): boolean => origin.program === SERVICE_PROGRAM;

/** Where the log of a service shows something. The index is -1 if that was before its first record. */
export interface Since {
  readonly index: number;
  readonly at: Micros;
}

/** What an update service knows of a host from a record on. Texts are "" if the log doesn't tell. */
export interface ServedHost extends Since {
  readonly id: string;
  /** The alias, or else the id. */
  readonly name: string;
  /** See `groupKeyOf`. */
  readonly groupKey: string;
  readonly version: string;
  /** An `InstanceStatus`. */
  readonly status: string;
  readonly isGone: boolean;
  /** The last grant, and the failure since then. */
  readonly grant: (Since & { readonly version: string }) | null;
  readonly failure: (Since & { readonly version: string; readonly code: number }) | null;
  /** Why it was last denied an update, and refused its reboot. */
  readonly denial: (Since & { readonly reason: string; readonly earliest: Micros | null }) | null;
  readonly refusal: (Since & { readonly reason: string }) | null;
  /** The reboot group of which it holds a slot. */
  readonly slot: (Since & { readonly group: string }) | null;
}

/** A time in which a rollout had one `RolloutStatus`, or was `stalled` or `deleted`. */
export interface RolloutPhase extends Since {
  readonly status: string;
  /** Who began it, and the halt rule; "" without one. */
  readonly author: string;
  readonly reason: string;
  /** The comparison with the control group, if that has halted it. */
  readonly evidence?: string;
  /** When the rollout was done, if this phase only returns to that after a pause. */
  readonly doneAt?: Micros;
}

export interface ServedRollout {
  readonly id: number;
  readonly groupKey: string;
  readonly group: string;
  readonly version: string;
  /** Null if the log lacks its start. */
  readonly start: RolloutPhase | null;
  readonly phases: RolloutPhase[];
}

/** What was before the first record. The reader of a service's log adds it to the header as `origin.before`. */
export interface ServiceOpening {
  readonly hosts: readonly ServedHost[];
  readonly rollouts: readonly ServedRollout[];
}

/** Names of groups can change, and need not be unique. */
export const groupKeyOf = (ids: Fields): string =>
  `${textOf(ids, "appId")} ${textOf(ids, "groupId")}`;

export function unknownHost(id: string): ServedHost {
  return {
    index: -1,
    at: 0,
    id,
    name: id,
    groupKey: "",
    version: "",
    status: "",
    isGone: false,
    grant: null,
    failure: null,
    denial: null,
    refusal: null,
    slot: null,
  };
}

export const holdsGrant = ({ status }: ServedHost): boolean =>
  /^(UpdateGranted|Download|Installed)/.test(status);

type HostFold = (data: Fields, since: Since, host: ServedHost) => Partial<ServedHost>;

export const FORGET_HOST: HostFold = (_, __, { id, name, slot }) => ({
  ...unknownHost(id),
  name,
  slot,
  isGone: true,
});

/** What each kind of fact changes of the host that it names. */
export const SERVED_HOST_FOLDS: Readonly<Record<string, HostFold>> = {
  "server.host": (data, _, { id }) => ({
    name: factFields("server.host", data).alias || id,
    groupKey: groupKeyOf(data),
    isGone: false,
  }),
  "server.host-expired": FORGET_HOST,
  "service.instance": (data, _, host) => {
    const { status, version } = factFields("service.instance", data);
    return {
      status,
      version,
      refusal: null,
      denial: version === host.version ? host.denial : null,
    };
  },
  "service.granted": (data, since, host) => {
    const { version } = factFields("service.granted", data);
    const isRepeated = host.grant?.version === version && holdsGrant(host);
    return { grant: isRepeated ? host.grant : { ...since, version }, failure: null, denial: null };
  },
  "service.denied": (data, since) => {
    const { reason, earliest } = factFields("service.denied", data);
    return { denial: { ...since, reason, earliest } };
  },
  "server.update-failed": (data, since) => {
    const { version, code } = factFields("server.update-failed", data);
    return { failure: { ...since, version, code } };
  },
  "server.reboot-refused": (data, since, { refusal }) => {
    const { reason } = factFields("server.reboot-refused", data);
    return { refusal: refusal?.reason === reason ? refusal : { ...since, reason } };
  },
  // A drain has its slot before the grant.
  "server.drain": (data, since, { slot }) => {
    const { group, phase } = factFields("server.drain", data);
    return { slot: phase === "cordoning" ? { ...since, group } : slot };
  },
  "fleetlock.granted": (data, since) => ({
    slot: { ...since, group: factFields("fleetlock.granted", data).group },
    refusal: null,
  }),
  "fleetlock.released": () => ({ slot: null, refusal: null }),
};

/** Returns the hosts and current rollouts of a snapshot. Their times count from `origin`. */
export function openingOf(state: ServerState, origin: Micros): ServiceOpening {
  const since = (at = origin): Since => ({ index: -1, at: at - origin });
  const hosts = new Map<string, ServedHost>();
  for (const { app, records } of appScopes(state)) {
    for (const [id, record] of records.hosts) {
      const instance = app.instances.get(id);
      if (instance === undefined) continue;
      const { groupId, version, status, lastUpdateVersion, lastGranted } = instance;
      const { alias, denial, refusal } = record;
      const last = historyOf(record).findLast(
        (event) => event.status === "Error" || event.status === "UpdateGranted",
      );
      hosts.set(id, {
        ...unknownHost(id),
        name: alias || id,
        groupKey: groupKeyOf({ appId: app.id, groupId }),
        version,
        status: status ?? "none",
        grant:
          lastUpdateVersion === null ? null : { ...since(lastGranted), version: lastUpdateVersion },
        failure:
          last?.status === "Error"
            ? { ...since(last.at), version: last.version, code: last.errorCode }
            : null,
        denial: denial === null ? null : { ...since(), reason: denial, earliest: null },
        refusal: refusal === null ? null : { ...since(), reason: refusal },
      });
    }
  }
  for (const [group, { holders }] of state.rebootGroups) {
    for (const [id, at] of holders)
      hosts.set(id, { ...(hosts.get(id) ?? unknownHost(id)), slot: { ...since(at), group } });
  }
  const current = [...state.rollouts.values()].filter(({ isCurrent }) => isCurrent);
  const rollouts = current.map(({ id, appId, groupId, version, ...rollout }): ServedRollout => {
    const status = rollout.isStalled ? "stalled" : rollout.status;
    const entry = state.activity.findLast(
      (each) => each.rollout === id && each.kind === `rollout-${status}`,
    );
    return {
      id,
      version,
      groupKey: groupKeyOf({ appId, groupId }),
      group: state.apps.get(appId)?.groups.get(groupId)?.spec.name ?? "",
      start: { ...since(rollout.startedAt), status: "running", author: rollout.author, reason: "" },
      phases: [
        {
          ...since(entry?.at ?? rollout.statusAt),
          status,
          author: entry?.author ?? "",
          reason: rollout.haltReason ?? "",
        },
      ],
    };
  });
  return { hosts: [...hosts.values()], rollouts };
}
