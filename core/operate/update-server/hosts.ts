import type { Micros } from "../../kernel/index.js";
import {
  type Instance,
  type OmahaRequest,
  placeOf,
  type ServiceFact,
  unregister,
} from "../../models/update/index.js";
import { countBoot } from "./control-group/index.js";
import { followDownload, isFailedDownload } from "./downloads.js";
import { historyOf, packHistory } from "./history.js";
import { beginWatch } from "./readiness/index.js";
import { halted, watchRollouts } from "./rollouts.js";
import { takeRoom } from "./slow-start.js";
import type { HostEvent, HostRecord, ServerState } from "./state.js";
import {
  type AppScope,
  addActivity,
  type GroupScope,
  groupScope,
  isFixed,
  rolloutOf,
  type Step,
} from "./step.js";

/** Durations that a group remembers for forecasts. */
const OBSERVED_MAX = 200;

/** Up to so many hosts are counted after each update. With more, the end of a rollout is noticed at the next tick. */
const COUNTED_AT_ONCE = 500;

/** Returns the record of a host that the service has registered. Adds it if it is new. */
export function hostRecord({ now }: Step, { records }: AppScope, host: string): HostRecord {
  if (!records.hosts.has(host)) {
    records.hosts.set(host, {
      createdAt: now,
      alias: "",
      isRenamed: false,
      address: "",
      heardAt: now,
      denial: null,
      refusal: null,
      boots: 0,
      offers: 0,
      history: "",
    });
  }
  return records.hosts.get(host) as HostRecord;
}

/** Boots that a host's record remembers, and the characters of each. */
const BOOTS_KEPT = 16;
const MARK_LENGTH = 8;

/** Notes the boot that a request comes from. For a known host, call it before the service gets the request. */
export function noteBoot(
  step: Step,
  scope: GroupScope,
  host: HostRecord,
  request: OmahaRequest,
): void {
  const { machineId, bootId, version } = request;
  const before = host.bootMarks;
  markBoot(step, scope, machineId, host, bootId);
  if (before === undefined || before === host.bootMarks) countBoot(host, "same", step.now);
  else {
    const instance = scope.app.instances.get(machineId);
    const isExpected = instance?.updateInProgress || instance?.version !== version;
    countBoot(host, isExpected ? "expected" : "unexpected", step.now);
  }
}

/** Notices clones with one machine id, because no machine returns to an earlier boot. What was inferred of them is undone. */
function markBoot(
  { state }: Step,
  { group }: GroupScope,
  id: string,
  host: HostRecord,
  bootId: string,
): void {
  const mark = bootId.slice(-MARK_LENGTH).padStart(MARK_LENGTH);
  const { bootMarks = "" } = host;
  if (bootId === "" || bootMarks.endsWith(mark)) return;
  host.bootMarks = (bootMarks + mark).slice(-BOOTS_KEPT * MARK_LENGTH);
  if (host.isShared || bootMarks.indexOf(mark) % MARK_LENGTH !== 0) return;
  host.isShared = true;
  forgetFailures(state, new Set([id]));
  for (const { ended, failed } of group.trials.values()) if (failed.delete(id)) ended.delete(id);
}

/** Says in the log what a host is called and where it belongs. */
export function introduce(step: Step, scope: AppScope, { host, groupId }: Instance): void {
  const { alias, address } = hostRecord(step, scope, host);
  const group = scope.records.groups.get(groupId)?.spec.name ?? "";
  step.facts.push({
    kind: "server.host",
    host,
    alias,
    appId: scope.app.id,
    groupId,
    group,
    address,
  });
}

/** Removes hosts with all that is known of them. Their reboot slots stay taken, because they may be down. */
export function forgetHosts(
  state: ServerState,
  { app, records }: AppScope,
  instances: readonly Instance[],
): void {
  for (const instance of instances) {
    unregister(app, instance);
    records.hosts.delete(instance.host);
  }
  if (instances.length > 0) forgetFailures(state, new Set(instances.map(({ host }) => host)));
}

export function forgetFailures({ service }: ServerState, hosts: ReadonlySet<string>): void {
  for (const key of service.denied) {
    if (hosts.has(key.slice(0, key.lastIndexOf(" ")))) service.denied.delete(key);
  }
}

/** Lets all hosts have a version again. */
export function forgetFailuresOf(
  { service }: ServerState,
  { app }: AppScope,
  version: string,
): void {
  for (const key of service.denied) {
    const at = key.lastIndexOf(" ");
    if (key.slice(at + 1) === version && app.instances.has(key.slice(0, at)))
      service.denied.delete(key);
  }
}

/**
 * Keeps the books for the facts of one step of the service that no operator caused, and passes on those that are news.
 *
 * @param errorCode - what the host reported in that step; 0 if nothing
 */
export function follow(
  step: Step,
  scope: AppScope,
  facts: readonly ServiceFact[],
  errorCode = 0,
): void {
  let hasEnded = false;
  for (const fact of facts) {
    if (fact.kind === "service.channel") step.facts.push(fact);
    else if (fact.kind === "service.rollout") followRollout(step, scope, fact);
    else {
      const instance = scope.app.instances.get(fact.host);
      const inGroup = instance && groupScope(scope, instance.groupId);
      if (instance === undefined || inGroup === undefined) continue;
      followHost(step, inGroup, instance, fact, errorCode);
      hasEnded ||= "status" in fact && (fact.status === "Complete" || fact.status === "Error");
    }
  }
  if (hasEnded && scope.app.instances.size <= COUNTED_AT_ONCE) watchRollouts(step, scope);
}

/** These facts are not passed on, because `server.rollout` takes their place. */
function followRollout(
  step: Step,
  scope: AppScope,
  fact: Extract<ServiceFact, { kind: "service.rollout" }>,
): void {
  const inGroup = groupScope(scope, fact.group);
  if (inGroup === undefined) return;
  if (fact.rollout === "halted") halted(step, inGroup, fact.cause);
  // Each profile has one reason to disable a group.
  if (fact.rollout === "disabled")
    halted(step, inGroup, isFixed(step.state) ? "first-failure" : "timed-out");
}

function followHost(
  step: Step,
  scope: GroupScope,
  instance: Instance,
  fact: Extract<ServiceFact, { host: string }>,
  errorCode: number,
): void {
  const host = hostRecord(step, scope, fact.host);
  if (fact.kind === "service.denied") {
    const rollout = rolloutOf(step.state, scope);
    if (rollout !== undefined)
      rollout.plannedUntil = Math.max(rollout.plannedUntil, fact.earliest ?? 0);
    if (host.denial !== fact.reason) step.facts.push(fact);
    host.denial = fact.reason;
    return;
  }
  step.facts.push(fact);
  if (fact.kind === "service.granted") {
    host.denial = null;
    host.offers += 1;
    beginWatch(step, scope, instance);
    const rollout = rolloutOf(step.state, scope);
    if (rollout !== undefined) takeRoom({ ...scope, rollout });
    return;
  }
  const history = historyOf(host);
  const event = eventOf(history, instance, fact);
  if (event === null) return;
  const next = { ...event, at: step.now, errorCode: event.status === "Error" ? errorCode : 0 };
  host.history = packHistory([...history, next]);
  host.offers = next.status === "UpdateGranted" ? 1 : 0;
  if (next.status === "Complete") host.updatedAt = step.now;
  if (next.status === "Error") failed(step, scope, fact.host, next);
  followDownload(step, scope, fact.host, history, next);
  if (next.status === "Installed" || next.status === "Complete")
    advanced(step, scope, fact.host, history, next);
}

/** Returns what a fact adds to a host's history; null if nothing. */
function eventOf(
  history: readonly HostEvent[],
  { lastUpdateVersion, updateInProgress }: Instance,
  { status, version }: Extract<ServiceFact, { kind: "service.instance" }>,
): Pick<HostEvent, "status" | "version"> | null {
  const last = history.findLast((event) => event.status !== null);
  const granted = lastUpdateVersion ?? version;
  if (status === "UpdateGranted" && updateInProgress && granted !== last?.version)
    return { status, version: granted };
  if (status !== "none" && status !== last?.status) {
    // The same step may have granted the next release already.
    const own = status === "UpdateGranted" ? granted : (last?.version ?? granted);
    const isIdle = status === "Complete" || status === "OnHold" || status === "Undefined";
    return { status, version: isIdle ? version : own };
  }
  const running = history.findLast((event) => event.status === null || event.status === "Complete");
  const isKnown = version === running?.version || (version === last?.version && status !== "Error");
  return isKnown ? null : { status: null, version };
}

function failed(step: Step, scope: GroupScope, host: string, event: HostEvent): void {
  const { version, errorCode } = event;
  step.facts.push({ kind: "server.update-failed", host, version, code: errorCode });
  const { app, group, record } = scope;
  const name = hostRecord(step, scope, host).alias || host;
  addActivity(step, {
    kind: "update-failed",
    author: null,
    text: isFailedDownload(event)
      ? `${name} could not download ${version}`
      : `${version} failed on ${name}`,
    appId: app.id,
    groupId: group.id,
    ...(record.rollout !== null && { rollout: record.rollout }),
    version,
    host,
  });
}

function advanced(
  step: Step,
  scope: GroupScope,
  host: string,
  history: readonly HostEvent[],
  { at, status }: HostEvent,
): void {
  const rollout = rolloutOf(step.state, scope);
  if (rollout !== undefined) {
    rollout.progressAt = at;
    rollout.isStalled = false;
  }
  const { install, reboot } = scope.record.observed;
  const grant = history.findLast((event) => event.status === "UpdateGranted");
  const last = history.at(-1);
  // The last updates to end are the slow ones, so a large group keeps a sample of its whole rollout.
  const { waiting = 0, updating = 0 } = rollout?.progress[0] ?? {};
  const isSampled =
    placeOf(host, `sample ${rollout?.id}`) * (waiting + updating) < OBSERVED_MAX * 1_000_000;
  const observe = (durations: Micros[], duration: Micros): void => {
    if (!isSampled && durations.length >= OBSERVED_MAX) return;
    if (durations.push(duration) > OBSERVED_MAX) durations.shift();
  };
  if (status === "Installed" && grant !== undefined) observe(install, at - grant.at);
  if (status !== "Complete" || grant === undefined || last === undefined) return;
  // Without a report of the installation, the last report before it divides the update.
  const isUnreported = last.status === "Downloaded" || last === grant;
  if (isUnreported) observe(install, last.at - grant.at);
  if (isUnreported || last.status === "Installed") observe(reboot, at - last.at);
}
