import type { Micros } from "../../kernel/index.js";
import * as raft from "../raft/index.js";
import { isDue, isNothingDue, planDueTasks } from "./due.js";
import {
  type EtcdOut,
  type EtcdState,
  type PeerMessage,
  type RaftMessage,
  type Running,
  recordContact,
} from "./server/index.js";

/**
 * A short way through `etcd.step` for a tick of a member that has nothing else to do. Its only effects are the
 * timer of the next tick, and the messages that it returns. Null if the event needs `etcd.step`; the state is
 * then unchanged.
 *
 * @param wasQuiet - whether the member's last event was quiet too, so that it is known to be idle
 */
export function tickQuietly(
  state: EtcdState,
  now: Micros,
  wasQuiet = false,
): readonly RaftMessage[] | null {
  const { run } = state;
  if (run === null || !(wasQuiet || isIdle(state, run))) return null;
  const isWriting = run.saving !== null;
  if (!isDue(run, now)) return raft.tickQuietly(run.node, isWriting, wasQuiet);
  if (run.node.lead === 0 || run.stopsAt !== null || !isNothingDue(run, now)) return null;
  const messages = raft.tickQuietly(run.node, isWriting, wasQuiet);
  if (messages !== null) planDueTasks(state, run, now, NO_OUT);
  return messages;
}

/** The same for a message from another member, a heartbeat or an acknowledgement. Its only effects are the messages. */
export function receiveQuietly(
  state: EtcdState,
  from: raft.RaftId,
  message: PeerMessage,
  now: Micros,
  wasQuiet = false,
): readonly RaftMessage[] | null {
  const { run } = state;
  if (run === null) return null;
  switch (message.type) {
    case "MsgHeartbeat":
    case "MsgHeartbeatResp":
    case "MsgAppResp": {
      if (!wasQuiet && !isIdle(state, run)) return null;
      const answers = raft.receiveQuietly(run.node, message, run.saving !== null, wasQuiet);
      if (answers !== null) recordContact(run, from, now);
      return answers;
    }
    case "link-heartbeat":
      if (!wasQuiet && !(isIdle(state, run) && raft.isIdle(run.node, run.saving !== null)))
        return null;
      recordContact(run, from, now);
      return NO_MESSAGES;
    default:
      return null;
  }
}

const NO_MESSAGES: readonly RaftMessage[] = [];

/** A member that knows a leader reports nothing when it looks for one. */
const NO_OUT: EtcdOut = { facts: { push: () => {} }, effects: { push: () => {} } };

/** Whether nothing waits for other members or for the end of a step. */
function isIdle({ config }: EtcdState, run: Running): boolean {
  return (
    run.ready &&
    run.removed.size === 0 &&
    run.waiting.length === 0 &&
    run.caughtUp.length === 0 &&
    run.leaseCalls.own.size === 0 &&
    run.leaseCalls.passed.size === 0 &&
    run.watches.watchers.size === 0 &&
    run.stores.applied.index - run.snapshotIndex <= config.snapshotCount
  );
}
