import { fleetlock } from "../../models/update/index.js";
import { type Refusal, waitCause } from "../../rules/waits/index.js";
import { addStray } from "./checks.js";
import {
  beginReturn,
  drainProblem,
  followDrain,
  isBeforeGrant,
  lookForDrain,
} from "./drains/index.js";
import { hostRecord } from "./hosts.js";
import type { Answer, LookRequest, Question, ServerFact } from "./messages.js";
import { hasFreePlace, type KnownHost, movePlace, yieldPlace } from "./places.js";
import { hasYielded } from "./promotion.js";
import { noteProgress, noteReply, noteWait } from "./reboot-alarms.js";
import { noteGrant, noteRequest } from "./reboot-loops.js";
import type { Drain, HostRecord, RebootGroup, ServerState } from "./state.js";
import { appScopes, groupScope, type Step } from "./step.js";
import { reportStaged } from "./zincati.js";

type Conditions = Pick<Question<"fleet-lock">, "health" | "closedUntil">;

const DONE: fleetlock.FleetLockAnswer = { status: 200, body: "" };

/** Reads a FleetLock request. A valid one names a reboot group of the service. */
export function slotRequestOf(
  state: ServerState,
  request: fleetlock.FleetLockRequest,
): fleetlock.Received {
  const groups = new Map([...state.rebootGroups].map(([name, { spec }]) => [name, spec.slots]));
  return fleetlock.receive({ profile: "fixed", groups }, request);
}

/** The look at its node on which the answer to a request depends; null if there is none. */
export function lookForSlot(
  state: ServerState,
  { purpose, group: name, id: host }: fleetlock.SlotRequest,
  conditions: Conditions,
): LookRequest | null {
  const group = state.rebootGroups.get(name);
  if (group === undefined || purpose === "unlock") return null;
  const refusal = releaseProblem(state, host) ?? slotProblem(state, group, host, conditions);
  return refusal === null ? lookForDrain(state, host) : null;
}

/** Says how the drain of a host's node goes on. */
export function answerNode(step: Step, question: Question<"node">): Answer<"node"> {
  const stop = releaseProblem(step.state, question.host);
  noteReply(step, question);
  const next = followDrain(step, question, stop && waitCause(stop));
  const isCancelled = step.state.drains?.get(question.host)?.phase === "cancelled";
  if (isCancelled && stop === null && step.decided === undefined)
    yieldPlace(step, findHost(step.state, question.host));
  return { next };
}

/** Answers a FleetLock request. Its host need not get its updates from this service. */
export function answerFleetLock(
  step: Step,
  question: Question<"fleet-lock">,
): fleetlock.FleetLockAnswer {
  const { state, facts } = step;
  const received = slotRequestOf(state, question.request);
  if (!received.valid) {
    const { client } = received;
    if (client !== undefined)
      addStray(step, {
        appId: "",
        track: client.group,
        arch: "all",
        host: client.id,
        reason: "reboot-group",
      });
    return received.answer;
  }
  const { purpose, group: name, id: host } = received.request;
  const group = state.rebootGroups.get(name) as RebootGroup;
  const drain = drainWithSlot(state, host);
  if (purpose === "unlock") {
    noteWait(step, name, host, null);
    // The slot of a drain is free only when its node is back.
    if (drain !== undefined) beginReturn(step, drain, "its host no longer wants to reboot");
    if (drain?.group !== name && group.holders.delete(host))
      facts.push({ kind: "fleetlock.released", group: name, host });
    return DONE;
  }
  const known = findHost(state, host);
  if (known?.scope.app.dialect === "zincati") reportStaged(step, known.scope, known.instance);
  const record = known && hostRecord(step, known.scope, host);
  const hadGrant = drain === undefined ? group.holders.has(host) : drain.phase === "granted";
  if (drain?.group === name) drain.askedAt = step.now;
  const reason =
    step.decided === undefined
      ? judge(step, group, host, question)
      : recalledRefusal(step.decided, record);
  if (reason !== null && reason !== record?.refusal)
    facts.push({ kind: "server.reboot-refused", host, reason });
  if (record !== undefined) record.refusal = reason || null;
  if (record === undefined && reason && !state.drains?.has(host))
    addStray(step, {
      appId: "",
      track: name,
      arch: "all",
      host,
      reason: "no-slot",
      detail: reason,
    });
  // A holder that was held back has its full time for the reboot.
  if (reason === null && state.rebootWatch?.waits.has(host)) group.holders.set(host, step.now);
  noteWait(step, name, host, reason);
  noteRequest(step, host);
  if (reason !== null) return fleetlock.failure(409, "failed_lock", reason);
  if (hadGrant) return DONE;
  noteProgress(state, name);
  noteGrant(step, name, host, known === undefined ? "" : updateOf(known));
  group.holders.set(host, step.now);
  if (record !== undefined) record.boots += 1;
  // The hosts that still wait are listed again with their next request.
  for (const [key, stray] of state.strays)
    if (stray.reason === "no-slot" && stray.track === name) state.strays.delete(key);
  facts.push({ kind: "fleetlock.granted", group: name, host });
  return DONE;
}

const updateOf = ({ instance }: KnownHost): string =>
  `${instance.version} ${instance.lastUpdateVersion ?? ""}`;

function drainWithSlot({ drains }: ServerState, host: string): Drain | undefined {
  const drain = drains?.get(host);
  return drain?.phase === "freed" ? undefined : drain;
}

/**
 * Returns why a host may not reboot now. A holder that asks again has not rebooted yet, so it is judged again. It keeps its slot
 * either way, unless that would keep a node cordoned.
 */
function judge(
  step: Step,
  group: RebootGroup,
  host: string,
  { node, ...conditions }: Question<"fleet-lock">,
): string | null {
  const { name } = group.spec;
  const drain = drainWithSlot(step.state, host);
  const refusal =
    releaseProblem(step.state, host) ?? slotProblem(step.state, group, host, conditions);
  if (refusal !== null) {
    if (drain?.group === name) beginReturn(step, drain, waitCause(refusal));
    return waitCause(refusal);
  }
  const known = findHost(step.state, host);
  const needsPlace = known !== undefined && hasYielded(known.scope, host);
  const hold: Refusal | null =
    needsPlace && !hasFreePlace(step, known) ? { rule: "no-place" } : null;
  const problem =
    node === undefined && drain === undefined
      ? hold
      : drainProblem(step, { host, group: name }, node ?? null, hold);
  if (problem?.rule === "cordon-waits" || problem?.rule === "no-node") yieldPlace(step, known);
  else if (needsPlace && (problem === null || problem.rule === "draining"))
    movePlace(step, known, "server.place-regained");
  return problem && waitCause(problem);
}

/** A log has a refusal only when its reason changes, and a grant only when the host had no slot. */
function recalledRefusal(
  decided: readonly ServerFact[],
  record: HostRecord | undefined,
): string | null {
  if (decided.some(({ kind }) => kind === "fleetlock.granted")) return null;
  const refused = decided.find((fact) => fact.kind === "server.reboot-refused");
  return refused?.reason ?? record?.refusal ?? "";
}

export function findHost(state: ServerState, host: string): KnownHost | undefined {
  return appScopes(state).flatMap((inApp) => {
    const instance = inApp.app.instances.get(host);
    const scope = instance && groupScope(inApp, instance.groupId);
    return instance && scope ? [{ scope, instance }] : [];
  })[0];
}

/** A host must not reboot into a release whose rollout was stopped. */
function releaseProblem(state: ServerState, host: string): Refusal | null {
  const known = findHost(state, host);
  if (!known?.instance.updateInProgress) return null;
  const { scope, instance } = known;
  const staged = instance.lastUpdateVersion ?? "";
  const stop = scope.records.stops?.get(staged);
  if (stop !== undefined) return { rule: `release-${stop.status}`, version: staged };
  const own = [...state.rollouts.values()].filter(
    ({ appId, groupId }) => appId === scope.app.id && groupId === scope.group.id,
  );
  const ofRelease = own.findLast(({ version }) => version === staged);
  if (ofRelease?.status === "aborted")
    return { rule: "release-aborted", version: ofRelease.version };
  if (ofRelease?.haltReason != null) return { rule: "release-halted", version: ofRelease.version };
  // The host may be on its way through a floor.
  const { status, version = "" } = own.at(-1) ?? {};
  return status === "paused" || status === "halted"
    ? { rule: "release-stopped", version, status }
    : null;
}

function slotProblem(
  { drains }: ServerState,
  { spec, holders }: RebootGroup,
  host: string,
  { health, closedUntil }: Conditions,
): Refusal | null {
  const others = holders.size - (holders.has(host) ? 1 : 0);
  if (others >= spec.slots && !holders.has(host)) return { rule: "no-free-slot", group: spec.name };
  // A drain may turn a gate red by itself, so gates decide only before the cordon.
  const drain = drains?.get(host);
  const isOut = drain?.group === spec.name && (isBeforeGrant(drain) || drain.phase === "granted");
  // So does the window, or a drain that takes longer than it would evict pods in vain each time.
  if (!isOut && closedUntil !== undefined) return { rule: "window-closed", opening: closedUntil };
  if ((isOut || spec.gates.length === 0) && spec.etcd.length === 0) return null;
  if (health === null) return { rule: "health-unknown" };
  if (!isOut && health.failing.length > 0)
    return { rule: "gate-fails", gates: health.failing.join("; ") };
  if (spec.etcd.length === 0) return null;
  if (health.etcd === null) return { rule: "quorum-unknown" };
  // FleetLock doesn't say which member a host is. So each holder counts as one that is healthy and about to go.
  const { voters, healthy } = health.etcd;
  const left = Math.max(0, healthy - others - 1);
  const needed = Math.floor(voters / 2) + 1;
  return left >= needed ? null : { rule: "quorum-at-risk", needed, voters, left };
}
