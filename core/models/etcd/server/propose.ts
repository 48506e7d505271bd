import { alwaysByReference, type Micros, SECOND, without } from "../../../kernel/index.js";
import { propose, proposeConfChange, type StepError } from "../../raft/index.js";
import type { Caller } from "../api/index.js";
import { confChangeFor, type LogData, logDataBytes, type Origin } from "../storage/index.js";
import type { EtcdOut } from "./reply.js";
import type { AfterApply, EtcdState, PendingRequest, Running } from "./state.js";

/** Range of request numbers for one start of the process. */
export const REQUESTS_PER_START = 2 ** 30;

/** Timeout of a request: 5 s and two election timeouts (etcd's ReqTimeout). */
export function requestTimeout(state: EtcdState): Micros {
  return 5 * SECOND + 2 * state.config.electionTicks * state.config.tick;
}

/** A number for a new request of this member. */
export function newOrigin(run: Running): Origin {
  return { member: run.id, request: run.nextRequest++ };
}

alwaysByReference<Origin>({ member: 0, request: 0 }, "member", "request");

/**
 * Proposes an entry and records its caller, who gets the reply once it is applied. Returns the reason if raft
 * drops the proposal at once. The request then stays pending until its timeout, as etcd's v2 requests do.
 */
export function proposeFor(
  state: EtcdState,
  run: Running,
  caller: Caller | null,
  purpose: PendingRequest["purpose"],
  data: LogData,
  now: Micros,
  out: EtcdOut,
  after?: AfterApply,
): StepError | null {
  const deadline = now + requestTimeout(state);
  const pending: PendingRequest = { caller, purpose, since: now, deadline };
  run.requests.set(data.origin.request, after === undefined ? pending : { ...pending, after });
  return submit(run, data, out);
}

/**
 * Removes and returns the pending request that an entry came from; undefined if it is not one of this member.
 */
export function removePending(run: Running, origin: Origin): PendingRequest | undefined {
  if (origin.member !== run.id) return undefined;
  const pending = run.requests.get(origin.request);
  if (pending !== undefined) run.requests = without(run.requests, origin.request);
  return pending;
}

/** Proposes an entry. Without a leader it waits in `run.unsent`, as in etcd's node. */
export function submit(run: Running, data: LogData, out: EtcdOut): StepError | null {
  if (run.node.lead === 0) {
    run.unsent.push({ data });
    return null;
  }
  if (data.kind === "member-change") {
    return proposeConfChange(run.node, confChangeFor(data.change, data), out.facts);
  }
  if (run.inStep === undefined) return propose(run.node, data, logDataBytes(data), out.facts);
  run.inStep.push(data);
  return null;
}

/** Proposes the waiting entries whose requests have not timed out. */
export function submitUnsent(run: Running, out: EtcdOut): void {
  if (run.unsent.length === 0) return;
  const { unsent } = run;
  run.unsent = [];
  for (const { data } of unsent) {
    if (run.requests.has(data.origin.request)) submit(run, data, out);
  }
}
