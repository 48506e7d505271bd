import { type Generator, MILLISECOND, nextBelow, pick, SECOND } from "../../../../kernel/index.js";
import { Difference } from "../difference.js";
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

/** Numbers of watches and of changes: more than a stream buffers, than one batch has, and than one round serves. */
const LOADS = [
  [2, 200],
  [1, 1_200],
  [600, 2],
] as const;

/** A client stops reading its watches, which begin before or after many changes. Later each gets them all, once and in order. */
export function readSlowly(stage: Stage, g: Generator): void {
  const member = pick(g, stage.members);
  const [watches, changes] = pick(g, LOADS);
  const put = { op: "kv-put", key: "key", value: "1" } as const;
  const startRevision = stage.ask(member, put).header.revision;
  const next = new Map<number, number>();
  const stream = stage.send(member, { op: "watch-stream" }, (reply) => {
    if (!reply.ok || reply.result.op !== "watch-response") return;
    const { watchId, created, events } = reply.result;
    if (created) next.set(watchId, startRevision);
    for (const { modRevision } of events.map(({ kv }) => kv)) {
      const due = next.get(watchId) ?? "its confirmation";
      if (modRevision !== due) throw new Difference(`a slow watch gets ${modRevision}, not ${due}`);
      next.set(watchId, due + 1);
    }
  });
  const block = (blocked: boolean): void =>
    stage.cluster.tell(member, { kind: "client-flow", id: stream, blocked });
  const write = (): void => {
    for (let i = 0; i < changes; i++) stage.send(member, put, () => {});
    stage.wait(3 * TICK);
  };
  const isLate = nextBelow(g, 2) === 0;
  if (isLate) write();
  for (let i = 0; i < watches; i++) {
    stage.write(member, stream, { type: "create", key: "key", startRevision });
  }
  if (!isLate) stage.wait(nextBelow(g, 3 * TICK));
  block(true);
  if (isLate) stage.wait(3 * TICK);
  else write();
  block(false);
  const last = stage.ask(member, put).header.revision;
  stage.wait(2 * SECOND);
  const done = [...next.values()].filter((revision) => revision === last + 1).length;
  if (done !== watches) throw new Difference(`only ${done} of ${watches} slow watches catch up`);
}

/** A member keeps the last 1,000 changes for v2 watches. A watch of the one before must fail, not skip it. */
export function waitAtEndOfHistory(stage: Stage): void {
  const member = stage.awaitLeader();
  const put = { op: "put", key: "/key", value: "1" } as const;
  for (let i = 0; i < 1_000; i++) stage.call(member, put, () => {});
  const last = stage.attempt(member, put);
  const oldest = "node" in last ? last.node.modifiedIndex - 999 : 0;
  for (const waitIndex of [oldest, oldest - 1]) {
    const reply = stage.attempt(member, { op: "watch", key: "/key", waitIndex });
    const isCleared = "errorCode" in reply && reply.errorCode === 401;
    const isServed = "node" in reply && reply.node.modifiedIndex === waitIndex;
    if (waitIndex < oldest ? isCleared : isServed) continue;
    throw new Difference(
      `with a history from ${oldest}, a watch from ${waitIndex} gets ${JSON.stringify(reply)}`,
    );
  }
}
