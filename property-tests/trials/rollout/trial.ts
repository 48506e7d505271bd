import {
  chance,
  createGenerator,
  DAY,
  type Generator,
  HOUR,
  MINUTE,
  type Micros,
  nextBelow,
  pick,
  SECOND,
} from "../../../core/kernel/index.js";
import { Nebraska, type Orders, type Reply } from "../../../core/selfcheck/checks/index.js";
import {
  type OmahaEvent,
  type OmahaRequest,
  type Package,
  type ServiceEffect,
  type ServiceFact,
  type ServiceStimulus,
  updateService,
} from "../../../core/update/index.js";
import { trialPackage } from "./trial-package.js";

/** All versions, the oldest first. They differ in each part, and have prereleases. */
const VERSIONS: readonly string[] = [
  "9.0.0",
  "10.0.0-alpha.2",
  "10.0.0-alpha.10",
  "10.0.0-beta",
  "10.0.0",
  "10.0.2",
  "10.0.10",
  "10.1.0",
  "11.0.0",
];

const APP = "os";
const HOSTS = ["a", "b", "c", "d", "e"] as const;
/** Hosts of another group. What they do has no effect on the first one. */
const OTHERS = ["v", "w", "x", "y", "z"] as const;

/** A policy without limits. */
const FREE = {
  updatesEnabled: true,
  safeMode: false,
  officeHours: false,
  timezone: "",
  maxUpdatesPerPeriod: 900_000,
  periodInterval: HOUR,
  updateTimeout: HOUR,
};

/** Requests of one trial. */
const REQUESTS = 80;

const HALF = 500_000;
const RARELY = 60_000;

/** A Monday at midnight, in µs since 1970. */
const MONDAY: Micros = 4 * DAY;

/** What hosts report, with a check or alone. */
const EVENTS: readonly (readonly OmahaEvent[])[] = [
  [],
  [{ type: 3, result: 2, previousVersion: "" }],
  [{ type: 3, result: 2, previousVersion: "" }],
  [{ type: 3, result: 2, previousVersion: "0.0.0.0" }],
  [{ type: 3, result: 2, previousVersion: "9.0.0" }],
  [{ type: 3, result: 0, errorCode: 9 }],
  [{ type: 3, result: 1 }],
  [{ type: 3, result: 9, errorCode: 40 }],
  [{ type: 13, result: 1 }],
  [{ type: 14, result: 1 }],
  [{ type: 800, result: 1 }],
];

/**
 * Asks an update service of its own many questions, and compares its replies with the rules. This reaches what no
 * scenario can describe: mandatory versions, banned releases, time zones, hosts that were silent for days, and versions
 * of any form. Returns the first difference; null if there is none.
 */
export function tryService(seed: number): string | null {
  const g = createGenerator(seed, "update service");
  const summer = MONDAY + nextBelow(g, 5 * 24) * HOUR;
  const offsets = [pick(g, [-8, 0, 1, 5.5]) * HOUR, pick(g, [-7, 0, 2, 5.5]) * HOUR] as const;
  const orders: Orders = {
    target: pick(g, [...VERSIONS.keys()]),
    floors: [...VERSIONS.keys()].filter(() => chance(g, HALF / 2)),
    banned: chance(g, RARELY) ? [nextBelow(g, VERSIONS.length)] : [],
    policy: drawPolicy(g),
    isEnabled: true,
    offset: (utc) => (utc >= summer ? offsets[1] : offsets[0]),
    epoch: MONDAY,
  };
  const rules = new Nebraska(orders, VERSIONS);
  const zone = {
    name: "Trial/Zone",
    table: {
      offset: offsets[0] / SECOND,
      changes: [{ from: summer / SECOND, offset: offsets[1] / SECOND }],
    },
  };
  const state = updateService.create({
    profile: "faithful",
    grantLatency: 0,
    epoch: MONDAY,
    zones: [zone],
    applications: [
      {
        id: APP,
        packages: VERSIONS.map((_, version) => packageOf(version, orders)),
        channels: [{ id: "stable", packageId: idOf(orders.target), floors: floorsOf(orders) }],
        groups: [
          { id: "all", track: "stable", channelId: "stable", policy: policyOf(orders) },
          { id: "others", track: "beta", channelId: "stable", policy: FREE },
        ],
      },
    ],
  });
  const facts: ServiceFact[] = [];
  const effects: ServiceEffect[] = [];
  const tell = (stimulus: ServiceStimulus, at: Micros) => {
    facts.length = 0;
    effects.length = 0;
    updateService.step(state, stimulus, at, { facts, effects });
  };
  const running = new Map<string, number>();
  let now: Micros = 0;
  for (let id = 1; id <= REQUESTS; id++) {
    now += pick(g, [SECOND, MINUTE, 10 * MINUTE, HOUR]) * (1 + nextBelow(g, 5));
    if (chance(g, RARELY / 3)) now += DAY;
    if (chance(g, RARELY)) for (const order of changeOrders(g, orders)) tell(order, now);
    const other: OmahaRequest = {
      appId: APP,
      version: VERSIONS[0] ?? "",
      track: "beta",
      machineId: pick(g, OTHERS),
      bootId: "1",
      events: pick(g, EVENTS),
      ping: true,
      updateCheck: chance(g, HALF),
    };
    if (chance(g, HALF)) tell({ kind: "omaha-request", id: -id, request: other }, now);
    const host = pick(g, HOSTS);
    const version = running.get(host) ?? nextBelow(g, VERSIONS.length);
    const updateCheck = !chance(g, HALF / 2);
    const request: OmahaRequest = {
      appId: APP,
      version: VERSIONS[version] ?? "",
      track: "stable",
      machineId: host,
      bootId: String(id),
      events: pick(g, EVENTS),
      ping: updateCheck || chance(g, HALF),
      updateCheck,
    };
    const expected = rules.answer(request, now);
    tell({ kind: "omaha-request", id, request }, now);
    const found = readReply(facts, effects, id);
    if (found !== expected) {
      return `a host with ${request.version} gets ${nameOf(found)}, not ${nameOf(expected)}`;
    }
    // Some hosts install what they are offered, and others fail or return to an old version.
    running.set(host, typeof found === "number" && chance(g, HALF) ? found : version);
    if (chance(g, RARELY)) running.delete(host);
  }
  return null;
}

function drawPolicy(g: Generator): Orders["policy"] {
  return {
    maxUpdatesPerPeriod: pick(g, [1, 2, 3, 899_999, 900_000]),
    period: pick(g, [MINUTE, HOUR, 6 * HOUR]),
    updateTimeout: pick(g, [10 * MINUTE, HOUR, 5 * HOUR]),
    safeMode: chance(g, HALF),
    officeHours: chance(g, HALF / 2),
  };
}

/** An operator publishes a version, changes the mandatory ones or the policy, or enables updates again. */
function changeOrders(g: Generator, orders: Orders): readonly ServiceStimulus[] {
  const ids = { appId: APP, channelId: "stable", groupId: "all" } as const;
  switch (nextBelow(g, 4)) {
    case 0:
      orders.target = chance(g, RARELY) ? null : nextBelow(g, VERSIONS.length);
      return [{ kind: "set-channel", ...ids, packageId: idOf(orders.target) }];
    case 1:
      orders.floors = [...VERSIONS.keys()].filter(() => chance(g, HALF / 2));
      return [{ kind: "set-floors", ...ids, floors: floorsOf(orders) }];
    case 2:
      orders.policy = drawPolicy(g);
      return [{ kind: "set-policy", ...ids, policy: policyOf(orders) }];
    default:
      orders.isEnabled = !orders.isEnabled;
      return [{ kind: "set-updates", ...ids, enabled: orders.isEnabled }];
  }
}

function readReply(
  facts: readonly ServiceFact[],
  effects: readonly ServiceEffect[],
  id: number,
): Reply | null {
  for (const fact of facts) if (fact.kind === "service.denied") return fact.reason;
  for (const effect of effects) {
    if (effect.kind !== "omaha-response" || effect.id !== id) continue;
    const { updateCheck } = effect.response;
    if (updateCheck?.status === "ok") {
      return VERSIONS.indexOf(updateCheck.manifest.version);
    }
    if (updateCheck?.status === "noupdate") return "noupdate";
  }
  return null;
}

function packageOf(version: number, { banned }: Orders): Package {
  return {
    ...trialPackage(VERSIONS[version] ?? ""),
    id: idOf(version) ?? "",
    channelsBlacklist: banned.includes(version) ? ["stable"] : [],
  };
}

function policyOf({ policy, isEnabled }: Orders) {
  return {
    updatesEnabled: isEnabled,
    safeMode: policy.safeMode,
    officeHours: policy.officeHours,
    timezone: "Trial/Zone",
    maxUpdatesPerPeriod: policy.maxUpdatesPerPeriod,
    periodInterval: policy.period,
    updateTimeout: policy.updateTimeout,
  };
}

function floorsOf({ floors }: Orders): string[] {
  return floors.flatMap((version) => idOf(version) ?? []);
}

function idOf(version: number | null): string | null {
  return version === null ? null : `package-${version}`;
}

function nameOf(reply: Reply | null): string {
  return typeof reply === "number"
    ? (VERSIONS[reply] ?? "an unknown version")
    : (reply ?? "nothing");
}
