import type { WatchMessage, WatchResponse } from "../api/index.js";
import type { V3Response } from "../server/index.js";
import { ask, call, deliver, runFor, stateOf, type TestCluster } from "./cluster.js";

/** A client's watch stream on a member. */
export interface TestStream {
  readonly cluster: TestCluster;
  readonly member: string;
  readonly id: number;
  seen: number;
}

/** One response, with the revision of its header. */
export type Seen = WatchResponse & { readonly revision: number };

export function openWatches(cluster: TestCluster, member: string): TestStream {
  return { cluster, member, id: ask(cluster, member, { op: "watch-stream" }), seen: 0 };
}

/** Sends a message on the stream, then runs for `wait`. */
export function sendMessage(stream: TestStream, message: WatchMessage, wait = 0): void {
  const { cluster, member, id } = stream;
  deliver(cluster, member, { kind: "client-message", id, message });
  runFor(cluster, wait);
}

/** Creates a watch. */
export function watch(
  stream: TestStream,
  options: Omit<Extract<WatchMessage, { readonly type: "create" }>, "type">,
): void {
  sendMessage(stream, { type: "create", ...options });
}

/** Makes the client stop reading, or read again. */
export function block(stream: TestStream, blocked: boolean): void {
  deliver(stream.cluster, stream.member, { kind: "client-flow", id: stream.id, blocked });
}

/** The responses since the last call. */
export function received(stream: TestStream): Seen[] {
  const replies = stream.cluster.replies.get(stream.id) ?? [];
  const fresh = replies.slice(stream.seen);
  stream.seen = replies.length;
  return fresh.map((reply) => {
    if (!("header" in reply) || reply.result.op !== "watch-response") {
      throw new Error(`not a response of a watch: ${JSON.stringify(reply)}`);
    }
    return { ...reply.result, revision: reply.header.revision };
  });
}

/** The responses since the last call as text: `ID@REVISION` and their content. */
export function receivedInShort(stream: TestStream): string[] {
  return received(stream).map(inShort);
}

function inShort(seen: Seen): string {
  const { watchId, revision, created, canceled, compactRevision, events, fragment } = seen;
  const said = events.map(({ type, kv, prevKv }) => {
    const what = type === "put" ? `${kv.key}=${kv.value}` : `-${kv.key}`;
    return `${what}@${kv.modRevision}${prevKv === undefined ? "" : `<${prevKv.value}`}`;
  });
  if (created) said.push("created");
  if (canceled) said.push(compactRevision === 0 ? "canceled" : `compacted ${compactRevision}`);
  if (fragment) said.push("…");
  if (said.length === 0) said.push("progress");
  return [`${watchId}@${revision}`, ...said].join(" ");
}

/** Sends a v3 request and returns its response. */
export function answerOf(
  cluster: TestCluster,
  member: string,
  request: Parameters<typeof call>[2],
): V3Response {
  const reply = call(cluster, member, request);
  if (reply === null || !("header" in reply || "code" in reply)) {
    throw new Error(`${request.op} was not answered: ${JSON.stringify(reply)}`);
  }
  return reply;
}

/** Puts a key and returns its revision. */
export function put(
  cluster: TestCluster,
  member: string,
  key: string,
  value = "v",
  lease = "",
): number {
  const answer = answerOf(cluster, member, { op: "kv-put", key, value, lease });
  if (!answer.ok) throw new Error(answer.message);
  return answer.header.revision;
}

/** Number of watchers in each group of a member. */
export function places(
  cluster: TestCluster,
  member: string,
): Record<"synced" | "unsynced" | "victims", number> {
  const hub = stateOf(cluster, member).run?.watches;
  return {
    synced: hub?.synced.all.size ?? 0,
    unsynced: hub?.unsynced.all.size ?? 0,
    victims: hub?.victims.size ?? 0,
  };
}
