import { DAY, HOUR, MINUTE, type Micros } from "../../kernel/index.js";
import { FLATCAR_APP_ID, type NebraskaPolicy } from "../../models/update/index.js";
import type { ServerSettings } from "./catalog.js";
import type { Change } from "./change.js";

/** Zincati sends no application id, so this one is Orrery's own. */
export const FCOS_APP_ID = "0f6c1c1e-7b0a-4c55-9d43-5a1e0c05fc05";

export const DEFAULT_SETTINGS: ServerSettings = { expireAfter: 30 * DAY, hostsMax: 150_000 };

/** The rules of a group that names none. */
export const DEFAULT_HALT = { failures: 2 } as const;

/** Gives a policy a halt rule if it has none. */
export function withHalt(policy: NebraskaPolicy): NebraskaPolicy {
  return Object.keys(policy.halt ?? {}).length > 0 ? policy : { ...policy, halt: DEFAULT_HALT };
}

/** How many hosts a release may cost, by failure or silence, before it has worked on more. */
export function lossLimit({ halt }: NebraskaPolicy): number {
  return halt?.silent ?? Math.max(DEFAULT_HALT.failures, halt?.failures ?? 0);
}

/**
 * One host first, and after its soak time two at a time. The second failure halts a rollout.
 * A dead host is missed only after two hours, in which a release without a soak time reaches all of a small fleet.
 */
export const DEFAULT_POLICY: Readonly<NebraskaPolicy> = {
  updatesEnabled: true,
  safeMode: true,
  officeHours: false,
  timezone: "UTC",
  maxUpdatesPerPeriod: 2,
  periodInterval: 15 * MINUTE,
  updateTimeout: HOUR,
  safeModeSoak: 2 * HOUR,
  halt: DEFAULT_HALT,
  remembersFailures: true,
};

/** The soak time that is in force; 0 if there is none. */
export function soakOf({ soak, safeMode, safeModeSoak = 0 }: NebraskaPolicy): Micros {
  return soak ?? (safeMode ? safeModeSoak : 0);
}

const FIRST_APPS = [
  {
    app: { id: FLATCAR_APP_ID, name: "Flatcar", dialect: "flatcar" },
    // Nebraska's ids, which scripts may contain.
    channelId: "e06064ad-4414-4904-9a6e-fd465593d1b2",
    groupId: "9a2deb70-37be-4026-853f-bfdd6b347bbe",
    group: "stable",
  },
  {
    app: { id: FCOS_APP_ID, name: "Fedora CoreOS", dialect: "zincati" },
    channelId: "3d0b7a52-18c4-4f0e-8b6d-2c9f41e7a301",
    groupId: "b84e5f19-62d7-4a3c-a0f5-7e13c8d94602",
    group: "fcos-stable",
  },
] as const;

/** Returns the catalog of a new service: a group for the stable amd64 hosts of each OS, without a release, and one reboot slot. */
export function firstChanges(): Change[] {
  const apps = FIRST_APPS.flatMap(({ app, channelId, groupId, group: name }): Change[] => {
    const channel = { id: channelId, name: "stable", color: "", arch: "amd64" } as const;
    const group = { id: groupId, name, description: "", track: "stable", channelId };
    return [
      { kind: "put-app", app: { ...app, description: "", productId: null } },
      { kind: "put-channel", appId: app.id, channel, releaseId: null },
      { kind: "put-group", appId: app.id, group: { ...group, policy: DEFAULT_POLICY } },
    ];
  });
  const group = { name: "default", slots: 1, gates: [], etcd: [] };
  return [...apps, { kind: "put-reboot-group", group }];
}
