/** Judges a service by the true state of its hosts. It reads facts, and shares no rule with the service. */

import { HOUR, type Micros } from "../../../../kernel/index.js";
import { type NebraskaPolicy, paceOf, turnOf } from "../../../../models/update/index.js";
import { DEFAULT_POLICY, type ServerFact } from "../../index.js";
import type { Host } from "./clients.js";
import { ALL, NEW, PUBLISHED_AT, type Story } from "./story.js";
import { MEMBERS, World } from "./world.js";

export interface Judged {
  /** A halt passes only because Zincati sends no boot IDs. That excuse is broad, so a test bounds its share. */
  readonly isExcused: boolean;
  readonly world: World;
  /** The hosts that were offered the release. */
  readonly reached: ReadonlySet<Host>;
  /** Each begins with the name of its promise. */
  readonly violations: readonly string[];
}

function policyOf({ groups }: Story, group: number): NebraskaPolicy {
  const { safeModeSoak, ...plain } = DEFAULT_POLICY;
  return { ...plain, ...groups[group]?.policy };
}

const has = ({ incidents }: Story, kind: string): boolean =>
  incidents.some(([, incident]) => incident === kind);

const ADMISSIONS: readonly ServerFact["kind"][] = [
  "service.granted",
  "server.place-regained",
  "fleetlock.granted",
];

/** Runs a story, and checks the promises. */
export function judge(story: Story, span?: Micros): Judged {
  const violations: string[] = [];
  const offers = new Map<Host, number>();
  let isStopped = false;
  let isSuspected = false;
  /** The rollouts that an operator has paused or aborted. */
  const held = new Set<number>();
  /** The hosts whose nodes the service has ever called lost. */
  const lost = new Set<Host>();
  /** The hosts that have given up their places, and have had no place or slot since. */
  const aside = new Set<Host>();
  let isForNodes = false;
  const world = new World(story, (fact, at) => {
    const host = "host" in fact ? at.hosts.get(fact.host) : undefined;
    const found = [
      host &&
        fact.kind === "fleetlock.granted" &&
        (isStopped && offers.has(host) && !has(story, "recreate")
          ? "stop: a slot"
          : quorum(at, host)),
      fact.kind === "service.granted" &&
        (host === undefined
          ? "stop: a grant for a monitor"
          : isStopped
            ? "stop: a grant"
            : soak(at, host)),
      fact.kind === "server.rollout" && fact.event === "done" && done(at, fact),
      fact.kind === "server.rollout" &&
        isOwnResume(fact) &&
        resume(at, held.has(fact.rollout), isForNodes),
      host && fact.kind === "server.node-lost" && blame(at, host),
      host &&
        fact.kind === "service.granted" &&
        host.bornAt === 0 &&
        at.cluster?.nodes.error &&
        "api: a grant without an answer",
    ];
    for (const text of found)
      if (text) violations.push(`${text} (${at.now / HOUR} h, ${JSON.stringify(fact)})`);
    // Zincati reports nothing, so three offers that come to nothing look like a failure.
    if (host && fact.kind === "server.update-failed" && story.client === "zincati")
      isSuspected ||= (offers.get(host) ?? 0) >= 3;
    if (host && fact.kind === "service.granted") offers.set(host, (offers.get(host) ?? 0) + 1);
    if (host && fact.kind === "server.node-lost") lost.add(host);
    if (host && fact.kind === "server.place-yielded") aside.add(host);
    if (host && ADMISSIONS.includes(fact.kind)) aside.delete(host);
    if (fact.kind !== "server.rollout") return;
    if (!isStopped && fact.event === "halted") isForNodes = fact.reason === "nodes";
    isStopped ||= fact.event === "halted" || fact.event === "aborted";
    if (isOwnResume(fact)) isStopped = false;
    if (fact.event === "paused" || fact.event === "aborted") held.add(fact.rollout);
    if (fact.event === "resumed") held.delete(fact.rollout);
  });
  let missed: string | null = null;
  world.run(span, () => {
    missed ??= notice(world, lost, isStopped);
  });
  const reached = new Set(offers.keys());
  const end = !(isSuspected && story.defect === null) && ending(world, reached, held.size > 0);
  const isExcused = end === WITHOUT_BOOT_IDS;
  // A host that could not be drained has only staged the release. If it has booted, it counts whatever the service says.
  const triers = [...reached].filter((host) => !aside.has(host) || host.boots > 0);
  for (const text of [
    reach(story, triers.length),
    harm(world),
    missed,
    ...(world.cluster?.violations ?? []),
    !isExcused && end,
  ])
    if (text) violations.push(text);
  return { world, reached, violations, isExcused };
}

const isOwnResume = ({ event, author }: Extract<ServerFact, { kind: "server.rollout" }>): boolean =>
  event === "resumed" && author === null;

/** A node is lost only if the release keeps it from being ready for too long, and the API says so. */
function blame({ cluster, story }: World, host: Host): string | null {
  const isInTime = story.cluster?.kubelet === "slow" && host.isUp;
  return cluster?.isHarmed(host) && cluster.nodes.error === "" && !isInTime
    ? null
    : `blame: the release has not broken ${host.id}`;
}

/** A node that the release breaks is lost within minutes. If it breaks all, the first one halts it, unless a policy allows more. */
function notice(
  { cluster, story }: World,
  lost: ReadonlySet<Host>,
  isStopped: boolean,
): string | null {
  // Without its reports, the service cannot know that a host has installed anything.
  if (story.lost > 0 || has(story, "recreate")) return null;
  for (const host of cluster?.overdue ?? []) {
    if (host.cutOffUntil > 0) continue;
    if (!lost.has(host)) return `notice: the node of ${host.id} is broken, but not lost`;
    // A node that is back on its old release looks like a success until its host says so.
    if (story.defect?.kind === "returns") continue;
    const isStrict = (policyOf(story, host.group).halt?.failures ?? 0) <= 2;
    if (story.cluster?.kubelet === "broken" && isStrict && !isStopped)
      return `notice: the node of ${host.id} is lost, and no halt`;
  }
  return null;
}

/** The service ends no stop of an operator, and no halt of a release that it could know to have killed a host. */
function resume(
  { story, hosts, now, state }: World,
  isHeld: boolean,
  isForNodes: boolean,
): string | null {
  if (isHeld) return "resume: an operator has stopped it";
  if (isForNodes) return story.cluster?.kubelet === "broken" ? "resume: no node is back" : null;
  if (story.client === "zincati") return "resume: without boot IDs";
  if (story.replaced > 0 || has(story, "recreate")) return null;
  const dead = [...hosts.values()].find(
    ({ isGone, heardAt }) => isGone && now - Math.max(heardAt, state.listeningSince) > 2 * HOUR,
  );
  return dead === undefined ? null : `resume: ${dead.id} is dead`;
}

/** Promise 1: if all holders of a slot reboot now, etcd keeps its quorum. */
function quorum(world: World, host: Host): string | null {
  const members = world.membersOf(host.group);
  const holders = world.state.rebootGroups.get(`track-${host.group}`)?.holders;
  const left = members.filter(({ id, isUp }) => isUp && !holders?.has(id)).length;
  return members.includes(host) && left <= MEMBERS / 2 ? `quorum: ${left} members are left` : null;
}

/** Promise 2: a release that fails on every host, within the soak time, stays in the first wave and stage that have hosts. */
function soak({ story, hosts, state }: World, host: Host): string | null {
  const { defect } = story;
  // A group that is added again has forgotten its hosts, and in a fleet that replaces hosts a wave may be empty for a while.
  if (defect?.share !== ALL || has(story, "recreate") || story.replaced > 0) return null;
  const isLate = defect.kind === "dies" || defect.kind === "returns";
  const own = policyOf(story, host.group);
  const groups = [...state.service.applications.values()].flatMap((app) => [
    ...app.groups.values(),
  ]);
  const group = groups.find(({ id }) => id === String(host.group));
  const pace = group === undefined ? own : paceOf(group);
  for (const other of hosts.values()) {
    const theirs = policyOf(story, other.group);
    if ((isLate && theirs.soak === undefined) || other.missedItsTurn) continue;
    if ((theirs.stage ?? Infinity) < (own.stage ?? Infinity))
      return `soak: it has passed the stage of ${other.id}`;
    const isLater = (turnOf(pace, other.id, NEW) ?? 0) < (turnOf(pace, host.id, NEW) ?? 0);
    if (other.group === host.group && own.soak !== undefined && isLater)
      return `soak: it has passed the wave of ${other.id}`;
  }
  return null;
}

/** A release that works on no host reaches as many as the loosest policy lets begin, and as many as it takes to halt. */
function reach(story: Story, triers: number): string | null {
  const { defect, groups } = story;
  if (defect?.share !== ALL || has(story, "recreate")) return null;
  const policies = groups.map((_, index) => policyOf(story, index));
  const isLate = defect.kind === "dies" || defect.kind === "returns";
  if (isLate && policies.some((policy) => policy.soak === undefined || policy.waves !== undefined))
    return null;
  const limits = policies.flatMap(({ safeMode, maxUpdatesPerPeriod, halt }) => [
    safeMode || maxUpdatesPerPeriod > 100 ? 1 : maxUpdatesPerPeriod,
    halt?.failures ?? 2,
    halt?.silent ?? 2,
    2,
  ]);
  const limit = Math.max(...limits) * (isLate ? groups.length : 1);
  return triers > limit ? `reach: ${triers} hosts, and not ${limit}` : null;
}

/** So many dead hosts are no chance in a fleet that loses no others, even if the service is new. */
const DEAD_MAX = 12;

/** A release that kills hosts, also late or only some, ends halted or aborted. So does one from which they return. */
function harm({ story, hosts, rollouts }: World): string | null {
  if (story.replaced > 0 || has(story, "recreate")) return null;
  if (rollouts.some(({ status }) => status === "halted" || status === "aborted")) return null;
  const all = [...hosts.values()];
  // A host that keeps its place stalls the rollout instead.
  const dead = all.filter(
    ({ isGone, defect, group }) =>
      isGone && !(defect === "no-boot" && policyOf(story, group).keepsPlaces),
  );
  const back = all.filter(
    ({ hasRolledBack, group }) =>
      hasRolledBack && policyOf(story, group).halt?.failures !== undefined,
  );
  const harmed = dead.length + back.length;
  return harmed > DEAD_MAX ? `harm: ${harmed} of ${all.length} hosts, and no halt` : null;
}

/** Promise 4: done means that every host of the group runs the release, unless it came during the rollout or has been silent for hours. */
function done(
  { story, hosts, now }: World,
  { groupId }: Extract<ServerFact, { kind: "server.rollout" }>,
): string | null {
  // A group that is added again knows only the hosts that have checked since.
  if (has(story, "recreate")) return null;
  const { soak } = policyOf(story, Number(groupId));
  for (const { id, group, bornAt, version, isGone, defect, boots, heardAt } of hosts.values()) {
    if (String(group) !== groupId || bornAt > PUBLISHED_AT) continue;
    // Without a soak time, nobody waits for a late failure.
    if ((defect === "dies" || defect === "returns") && boots > 0 && soak === undefined) continue;
    if (!isGone && now - heardAt <= 2 * HOUR && version !== NEW)
      return `done: ${id} runs ${version}`;
  }
  return null;
}

const WITHOUT_BOOT_IDS = "excused";

/** A release that works ends unattended, and one that fails everywhere is never done. */
function ending(
  { story, rollouts, state, now }: World,
  reached: ReadonlySet<Host>,
  isHeld: boolean,
): string | null {
  const statuses = rollouts
    .filter(({ groupId }) => story.groups[Number(groupId)]?.hosts !== 0)
    .map(({ status }) => status);
  const { defect, groups } = story;
  if (defect?.share === ALL && defect.kind !== "dies" && defect.kind !== "returns")
    return statuses.includes("done") ? "done: with a release that works nowhere" : null;
  if (defect !== null || has(story, "abort")) return null;
  if (story.cluster?.kubelet === "broken") return null;
  if (story.cluster?.kubelet === "late") {
    // Such nodes update one by one, which can outlast the story.
    if (rollouts.some(({ progressAt }) => now - progressAt < 6 * HOUR)) return null;
    // A late node cannot end its halt if it was replaced or forgotten, or if a pause or the rule for silence holds too.
    const wasSilent = [...reached].some(
      ({ seemedGone, group }) => seemedGone && policyOf(story, group).halt?.silent !== undefined,
    );
    const isDisturbed = isHeld || wasSilent || story.replaced > 0 || has(story, "recreate");
    if (isDisturbed && statuses.includes("halted")) return null;
  }
  // With lost messages, a place serves about one host an hour. New hosts may come faster than that.
  const isOutrun = groups.some(
    ({ hosts }, index) =>
      (hosts * story.replaced) / ALL > policyOf(story, index).maxUpdatesPerPeriod,
  );
  if (isOutrun && !statuses.includes("halted")) return null;
  // Nobody can tell a host that is replaced during its update from one that the release has killed.
  const vanished = [...reached].filter(({ isGone }) => isGone).length;
  if (vanished > 0 && groups.some(({ policy }) => policy.keepsPlaces)) return null;
  const needsProof = groups.some(({ policy }) => policy.stage || (policy.soak && policy.waves));
  const hasStalled = state.activity.some(({ kind }) => kind === "rollout-stalled");
  if (vanished > 0 && needsProof && hasStalled) return null;
  if (vanished > 1 && statuses.includes("halted")) return null;
  // An outage needs an operator only if boot IDs cannot show that it was one, or the rollout was paused.
  const cutOff = [...reached].filter(({ cutOffUntil }) => cutOffUntil > 0);
  const isUnproven =
    vanished > 0 ||
    has(story, "recreate") ||
    cutOff.filter(({ hasBootedUnseen }) => hasBootedUnseen).length > 1;
  if (cutOff.length > 0 && (isHeld || isUnproven) && statuses.includes("halted")) return null;
  if (cutOff.length > 0 && story.client === "zincati" && statuses.includes("halted"))
    return WITHOUT_BOOT_IDS;
  return statuses.every((status) => status === "done") ? null : `end: ${statuses.join(", ")}`;
}
