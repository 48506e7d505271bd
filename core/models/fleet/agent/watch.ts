import { SECOND } from "../../../kernel/index.js";
import type { EtcdReply, Revision } from "../../etcd/index.js";
import { arm, callEtcd, fixesOf, forget, type Step } from "../process/index.js";
import { isNews, isTrigger, watchJobs } from "../registry/index.js";

/**
 * fleet's event stream: a long poll on `/job` starting now, then a pause of one second, then the
 * event wakes the agent and the engine if it concerns them. Events during the pause are missed.
 * fleet has one stream for each of the two. They start together and see the same events, so one
 * stream serves both here.
 */
const PAUSE = SECOND;

/** Starts watching. Profile `fixed` first reads the registry, then watches from that index. */
export function beginWatching(step: Step): void {
  const { state } = step;
  state.agent.upToDate = false;
  state.watchFrom = null;
  if (!fixesOf(step).watchesMissNothing) poll(step, null);
}

/**
 * Profile `fixed`: the agent has read the registry, or had no reason to. The poll restarts where it
 * stopped, because a reply may have been lost.
 *
 * @param index - index of the registry that is being read; null if it isn't read
 */
export function watchOn(step: Step, index: Revision | null): void {
  const { state } = step;
  if (!fixesOf(step).watchesMissNothing || state.phase !== "running") return;
  if (index !== null) state.watchFrom ??= index + 1;
  if (state.watchFrom === null) return;
  forget(step, "watch");
  poll(step, state.watchFrom);
}

function poll(step: Step, from: Revision | null): void {
  step.state.watchTriggered = false;
  callEtcd(step, "watch", watchJobs(step.state.config.keyPrefix, from));
}

/** Handles the reply to a poll. Returns whether agent and engine must run a pass now. */
export function watchReplied(step: Step, reply: EtcdReply): boolean {
  const { state } = step;
  if (state.phase !== "running") return false;
  if (!fixesOf(step).watchesMissNothing) {
    state.watchTriggered = reply.ok && isTrigger(reply.node.key);
    arm(step, "watch", PAUSE);
  } else if (reply.ok) {
    const { key, modifiedIndex } = reply.node;
    if (isNews(key)) state.agent.upToDate = false;
    state.watchFrom = modifiedIndex + 1;
    poll(step, state.watchFrom);
    return isTrigger(key);
  } else {
    // Later changes are unknown, so the whole registry must be read.
    state.agent.upToDate = false;
    state.watchFrom = null;
    arm(step, "watch", PAUSE);
  }
  return false;
}

/** Handles the end of the pause. Returns whether agent and engine must run a pass now. */
export function watchPauseOver(step: Step): boolean {
  if (fixesOf(step).watchesMissNothing) return true;
  const { watchTriggered } = step.state;
  poll(step, null);
  return watchTriggered;
}
