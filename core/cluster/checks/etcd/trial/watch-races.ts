import { type Generator, MILLISECOND, nextBelow, pick, SECOND } from "../../../../kernel/index.js";
import { Difference } from "../../difference.js";
import { ALL_KEYS, LOG_LENGTH_MAX, type Stage, TICK } from "./stage.js";

/** A follower catches up from a snapshot. Its watch must receive every change in it, once and in order. */
export function watchAcrossSnapshot(stage: Stage, g: Generator): void {
  const leader = stage.awaitLeader();
  const follower = stage.follower(g);
  const received: number[] = [];
  const stream = stage.send(follower, { op: "watch-stream" }, (reply) => {
    if (!reply.ok || reply.result.op !== "watch-response") return;
    received.push(...reply.result.events.map(({ kv }) => kv.modRevision));
  });
  stage.write(follower, stream, { type: "create", ...ALL_KEYS });
  const written: number[] = [];
  const put = (count: number): void => {
    for (let i = 0; i < count; i++) {
      written.push(
        stage.ask(leader, { op: "kv-put", key: `k${i % 3}`, value: "1" }).header.revision,
      );
    }
  };
  put(nextBelow(g, 3));
  follower.isCutOff = true;
  put(2 * LOG_LENGTH_MAX);
  follower.isCutOff = false;
  stage.wait(nextBelow(g, 3 * TICK));
  put(nextBelow(g, 3));
  stage.wait(2 * SECOND);
  if (received.join() === written.join()) return;
  throw new Difference(
    `after a snapshot, a watch of ${follower.name} has received the revisions [${received.join(", ")}], not ${written[0]} to ${written.at(-1)}`,
  );
}

/** A follower catches up from a snapshot. It must then serve v2 watches of the changes that it has missed. */
export function waitAcrossSnapshot(stage: Stage, g: Generator): void {
  const leader = stage.awaitLeader();
  const follower = stage.follower(g);
  follower.isCutOff = true;
  const indexes = Array.from({ length: 2 * LOG_LENGTH_MAX }, (_, i) => {
    const reply = stage.attempt(leader, { op: "put", key: `/dir/${i % 3}`, value: "1" });
    return "node" in reply ? reply.node.modifiedIndex : 0;
  });
  follower.isCutOff = false;
  stage.wait(SECOND);
  const waitIndex = pick(g, indexes);
  const reply = stage.attempt(follower, { op: "watch", key: "/dir", recursive: true, waitIndex });
  if ("node" in reply && reply.node.modifiedIndex === waitIndex) return;
  throw new Difference(
    `after a snapshot, ${follower.name} answers a watch from ${waitIndex} with ${JSON.stringify(reply)}`,
  );
}

/**
 * One watch catches up on old changes while another one on its stream is cancelled. Notifications of progress, every second
 * and on request, must come, but never before the changes that they cover.
 */
export function notifyWhileBehind(stage: Stage, g: Generator): void {
  const member = pick(g, stage.members);
  const put = (): number =>
    stage.ask(member, { op: "kv-put", key: "key", value: "1" }).header.revision;
  const startRevision = put();
  let last = put();
  let received = startRevision - 1;
  let notified = 0;
  let isCancelled = false;
  const stream = stage.send(member, { op: "watch-stream" }, (reply) => {
    if (!reply.ok || reply.result.op !== "watch-response" || reply.result.created) return;
    const { watchId, events, canceled } = reply.result;
    if (watchId === 2) {
      if (isCancelled) throw new Difference("a watch goes on after it was cancelled");
      isCancelled = canceled;
    } else if (events.length > 0) received = events.at(-1)?.kv.modRevision ?? 0;
    else notified = reply.header.revision;
    if (notified <= received) return;
    throw new Difference(
      `a watch is notified of revision ${notified}, but has only received ${received}`,
    );
  });
  stage.write(member, stream, {
    type: "create",
    key: "key",
    watchId: 1,
    startRevision,
    progressNotify: true,
  });
  stage.write(member, stream, { type: "create", key: "key", watchId: 2 });
  for (let i = 0; i < 6; i++) {
    stage.write(member, stream, i === 3 ? { type: "cancel", watchId: 2 } : { type: "progress" });
    last = put();
    stage.wait(nextBelow(g, 60 * MILLISECOND));
  }
  stage.wait(3 * SECOND);
  if (!isCancelled) throw new Difference("the cancellation of a watch is not confirmed");
  if (notified !== last) throw new Difference(`an idle watch is not notified of revision ${last}`);
}
