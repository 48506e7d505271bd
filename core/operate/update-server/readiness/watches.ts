import { HOUR, MINUTE, type Micros } from "../../../kernel/index.js";
import type { Instance } from "../../../models/update/index.js";
import type { Resident } from "../../rollout/index.js";
import { STALE_READINESS } from "../drains/index.js";
import type { Question } from "../messages.js";
import type { HostRecord, KnownNode, NodeWatch } from "../state.js";
import {
  type AppScope,
  appScopes,
  type GroupScope,
  groupScope,
  rolloutOf,
  type Step,
} from "../step.js";
import { applyListing, isStale, nodeOfHost } from "./listing.js";
import { witnessesOf } from "./looks.js";
import {
  areResidentsBack,
  compareResidents,
  expectResidents,
  lostPodsText,
  missesResident,
} from "./residents.js";

/** A node that fails after it was ready for so long more likely has another reason. */
const PROVEN_AFTER: Micros = HOUR;

/** Kubernetes misses the nodes of one outage within this time. */
const TOGETHER: Micros = 5 * MINUTE;

/** A server can spend many minutes in its firmware, so a host without a sign of its new boot gets so many timeouts. */
const BOOT_TIMEOUTS = 2;

/** A drain lifts its cordon after one timeout, and a resident may need that. */
const DRAINED_TIMEOUTS = 2;

interface Watched {
  readonly scope: GroupScope;
  readonly watch: NodeWatch;
  readonly node: KnownNode;
  readonly instance: Instance;
  readonly record: HostRecord;
}

/** Notes how the node of a host is when that gets a release. */
export function beginWatch({ state, now }: Step, scope: GroupScope, instance: Instance): void {
  const { host, lastUpdateVersion: version } = instance;
  const node = nodeOfHost(state, host);
  if (node === undefined || version === null) return;
  scope.records.watches ??= new Map();
  scope.records.watches.set(host, {
    host,
    node: node.name,
    version,
    target: rolloutOf(state, scope)?.version ?? version,
    bootId: node.bootId,
    phase: node.isReady ? "pending" : "spared",
    since: now,
  });
}

/** Takes a listing of the nodes. Only that makes a loss, so time alone never does. */
export function followListing(
  step: Step,
  { listing, looks = [], timeout }: Question<"nodes">,
): void {
  const { state, now } = step;
  if (listing === null) {
    if (state.cluster !== undefined) state.cluster.answers = false;
    return;
  }
  const wasBlind = state.cluster !== undefined && isStale(state.cluster, now);
  applyListing(step, listing);
  const all = appScopes(state).flatMap((inApp) => openWatches(step, inApp));
  const seen = new Map(looks.map(({ node, residents }) => [node, residents]));
  for (const each of all) takeLook(step, each, seen);
  for (const each of all) advance(step, each);
  const suspects = new Map(
    all
      .filter(({ watch }) => watch.phase !== "spared" || watch.hasBooted)
      .map((each) => [each.node.name, each.watch]),
  );
  for (const { watch, node } of all) {
    if (watch.phase !== "away") continue;
    const fellAt = node.fellAt ?? watch.residents?.loss?.since ?? null;
    // Afterwards its kubelet needs time to report again.
    if (wasBlind || isOutage(step, { ...node, fellAt }, suspects)) watch.since = now;
    else if (isOverdue(step, watch, node, timeout)) {
      enter(step, watch, "lost");
      watch.lostInBoot = node.bootId;
    }
  }
}

function isOverdue(
  { state, now }: Step,
  watch: NodeWatch,
  node: KnownNode,
  timeout: Micros,
): boolean {
  const waited = now - watch.since;
  if (!node.isReady) return waited >= timeout * (watch.hasBooted ? 1 : BOOT_TIMEOUTS);
  const isReturning = state.drains?.get(watch.host)?.phase === "returning";
  return missesResident(watch, now) && waited >= timeout * (isReturning ? DRAINED_TIMEOUTS : 1);
}

/** @param looks - by node */
function takeLook(
  { state, now }: Step,
  { scope, watch, node, instance }: Watched,
  looks: ReadonlyMap<string, readonly Resident[]>,
): void {
  const seen = looks.get(node.name);
  if (seen === undefined || !node.isReady) return;
  const look = { at: now, bootId: node.bootId, seen };
  const witnessed = (): Resident[] =>
    witnessesOf(state, scope, watch.version)
      .filter((name) => name !== node.name)
      .flatMap((name) => looks.get(name) ?? []);
  if (node.bootId === watch.bootId && instance.version !== watch.version)
    expectResidents(watch, look);
  else compareResidents(watch, look, witnessed);
}

/** Returns the watches that a listing may change, and drops those that say nothing about a release any more. */
function openWatches(step: Step, inApp: AppScope): Watched[] {
  const { app, records } = inApp;
  const open: Watched[] = [];
  for (const [host, watch] of records.watches ?? []) {
    const [instance, record] = [app.instances.get(host), records.hosts.get(host)];
    const scope = instance && groupScope(inApp, instance.groupId);
    const node = nodeOfHost(step.state, host);
    const each = instance && record && scope && node && { scope, watch, node, instance, record };
    if (each === undefined || isObsolete(each)) records.watches?.delete(host);
    else if (watch.phase !== "proven") open.push(each);
  }
  if (records.watches?.size === 0) delete records.watches;
  return open;
}

/** The rules for failures count a host that has rolled back. */
const isObsolete = ({ watch, instance, record }: Watched): boolean =>
  record.isShared === true || (!instance.updateInProgress && instance.version !== watch.version);

/** An operator who resumes or publishes has accepted the losses so far. */
function isAccepted({ state }: Step, { scope, watch }: Watched): boolean {
  if (watch.phase !== "lost" || scope.records.stops?.has(watch.target)) return false;
  return watch.since <= Math.max(scope.group.resumedAt, rolloutOf(state, scope)?.startedAt ?? 0);
}

function advance(step: Step, each: Watched): void {
  const { watch, node, instance, record } = each;
  if (isAccepted(step, each)) {
    enter(step, watch, "spared");
    delete watch.wasLost;
  }
  const hasReported = instance.version === watch.version;
  if (!hasReported && runsOldRelease(each)) {
    enter(step, watch, node.isReady ? "pending" : "spared");
    // After a boot, the old release may be the result of a rollback.
    if (node.bootId === watch.bootId) delete watch.wasLost;
    return;
  }
  const isNewBoot = node.bootId !== watch.bootId;
  if (!watch.hasBooted && (hasReported || isNewBoot)) {
    watch.hasBooted = true;
    if (watch.phase === "away") watch.since = step.now;
  }
  if (!node.isReady || ((hasReported || isNewBoot) && !areResidentsBack(watch, node))) {
    if (watch.phase === "pending" || watch.phase === "ready") enter(step, watch, "away");
    return;
  }
  const isFresh = isNewBoot || step.now - (record.updatedAt ?? 0) >= STALE_READINESS;
  enter(step, watch, hasReported && isFresh && !mayHaveRolledBack(each) ? "ready" : "pending");
  if (watch.phase === "ready" && step.now - watch.since >= PROVEN_AFTER)
    enter(step, watch, "proven");
}

/** A rollback is the usual repair of a lost node. Kubernetes doesn't show it, so only the host's next request rules it out. */
function mayHaveRolledBack({ watch, node, record }: Watched): boolean {
  if (!watch.wasLost || watch.phase === "ready" || node.bootId === watch.lostInBoot) return false;
  return watch.phase !== "pending" || record.heardAt < watch.since;
}

/** Whether a host that has not reported its release cannot have booted it either. */
function runsOldRelease({ scope, node, instance: { status }, record }: Watched): boolean {
  if (record.refusal !== null || record.heardAt > (node.fellAt ?? Infinity)) return true;
  // Without FleetLock, Zincati says nothing between its grant and its reboot.
  return scope.app.dialect !== "zincati" && status !== "Downloaded" && status !== "Installed";
}

function enter({ now, facts }: Step, watch: NodeWatch, phase: NodeWatch["phase"]): void {
  if (watch.phase === phase) return;
  const { host, node, version } = watch;
  if (phase === "lost" || watch.phase === "lost") {
    const kind = phase === "lost" ? "server.node-lost" : "server.node-cleared";
    const detail = phase === "lost" ? lostPodsText([watch]) : null;
    facts.push({ kind, host, node, version, ...(detail !== null && { detail }) });
  }
  if (phase === "lost") watch.wasLost = true;
  if (phase === "ready") watch.wasReady = true;
  watch.phase = phase;
  watch.since = now;
}

/**
 * Whether a third of the other nodes have failed with this one, or since. Nodes that were down long before show nothing.
 *
 * @param suspects - by node, the watches of those that a release may have broken
 */
function isOutage(
  { state }: Step,
  own: KnownNode,
  suspects: ReadonlyMap<string, NodeWatch>,
): boolean {
  let [ready, fallen, doubtful] = [0, 0, 0];
  for (const { name, isReady, fellAt } of state.cluster?.nodes.values() ?? []) {
    if (isReady) ready++;
    if (name === own.name || fellAt === null || fellAt < (own.fellAt ?? 0) - TOGETHER) continue;
    const watch = suspects.get(name);
    if (watch === undefined) fallen++;
    else if (watch.wasReady || !watch.hasBooted || watch.phase === "spared") doubtful++;
  }
  // All nodes may have just updated, or wait for their reboots. Then they are each other's only witnesses.
  return ready === 0 ? fallen + doubtful > 0 : 2 * fallen >= ready;
}
