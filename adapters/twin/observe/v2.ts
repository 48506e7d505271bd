import { SECOND } from "../../../core/kernel/index.js";
import type { EtcdReply, V2Node } from "../../../core/models/etcd/index.js";
import type {
  ObservedChange,
  ObservedPair,
  ObserveStimulus,
} from "../../../core/operate/observe/index.js";
import type { EtcdV2Client, V2Call } from "../../clients/etcd/index.js";
import type { EtcdObserveEffect, ObserveWorld } from "./perform.js";
import { renderValue } from "./render.js";
import { Secrets } from "./secrets.js";

type Answer = (stimulus: ObserveStimulus) => void;
type Request<Kind extends EtcdObserveEffect["kind"]> = Extract<
  EtcdObserveEffect,
  { readonly kind: Kind }
>;

const TIMEOUT = 5 * SECOND;
const KEY_NOT_FOUND = 100;
const EVENT_INDEX_CLEARED = 401;

/**
 * Performs an observer's requests over the v2 keys API.
 *
 * That API has no revisions to read at, no pages and no versions of keys: a range is one recursive GET, and
 * a key's `version` is 0. It keeps the last 1,000 events, so a longer interruption is a gap.
 */
export class ObserveV2Performer implements ObserveWorld {
  readonly #client: EtcdV2Client;
  readonly #valueLimit: number;
  readonly #secrets: Secrets;
  /** Keys that exist, because etcd reports the deletion of a directory as one event. */
  readonly #keys: Set<string>;
  #watch: { readonly id: number; call: V2Call | null } | null = null;

  /** @param keys - keys that the observer knows from an earlier start */
  constructor(
    client: EtcdV2Client,
    valueLimit: number,
    keys: Iterable<string> = [],
    secrets = new Secrets(),
  ) {
    this.#secrets = secrets;
    this.#client = client;
    this.#valueLimit = valueLimit;
    this.#keys = new Set(keys);
  }

  perform(effect: EtcdObserveEffect, answer: Answer): void {
    switch (effect.kind) {
      case "range":
        void this.#range(effect, answer);
        return;
      case "watch":
        void this.#open(effect, answer);
        return;
      case "watch-cancel":
        if (this.#watch?.id === effect.id) this.close();
        return;
      case "watch-ask-progress":
        void this.#proveLife(effect, answer);
        return;
    }
  }

  close(): void {
    this.#watch?.call?.cancel();
    this.#watch = null;
  }

  async #range({ id, prefix }: Request<"range">, answer: Answer): Promise<void> {
    const key = folderOf(prefix);
    const reply = await this.#client.ask(
      { op: "get", key, recursive: true, quorum: true },
      TIMEOUT,
    );
    if (!reply.ok && !isMissing(reply)) return answer(failure(id, reply));
    const leaves = reply.ok
      ? leavesOf(reply.node).filter((node) => node.key.startsWith(prefix))
      : [];
    leaves.sort((left, right) => (left.key < right.key ? -1 : 1));
    this.#keys.clear();
    for (const { key } of leaves) this.#keys.add(key);
    const pairs = leaves.map((node) => this.#pair(node));
    answer({
      kind: "range-page",
      id,
      ...this.#server(),
      revision: indexOf(reply),
      pairs,
      more: false,
    });
  }

  async #open({ id, prefix, startRevision }: Request<"watch">, answer: Answer): Promise<void> {
    this.close();
    const watch = { id, call: null };
    this.#watch = watch;
    const reply = await this.#client.ask({ op: "get", key: folderOf(prefix) }, TIMEOUT);
    if (this.#watch !== watch) return;
    if (!reply.ok && !isMissing(reply)) {
      this.close();
      answer(failure(id, reply));
      return;
    }
    answer({ kind: "watch-created", id, ...this.#server(), revision: indexOf(reply) });
    this.#poll(id, prefix, startRevision, answer);
  }

  /** Waits for the next event: a watch of the v2 API replies once. */
  #poll(id: number, prefix: string, waitIndex: number, answer: Answer): void {
    if (this.#watch?.id !== id) return;
    const request = { op: "watch", key: folderOf(prefix), recursive: true, waitIndex } as const;
    this.#watch.call = this.#client.call(request, null, (reply) => {
      if (this.#watch?.id !== id) return;
      if (!reply.ok) {
        this.close();
        const cleared = "errorCode" in reply && reply.errorCode === EVENT_INDEX_CLEARED;
        if (!cleared) answer(failure(id, reply));
        else answer({ kind: "watch-compacted", id, compactRevision: reply.index + 1 });
        return;
      }
      const revision = reply.node.modifiedIndex;
      const changes = this.#changes(reply, prefix);
      if (changes.length > 0) answer({ kind: "watch-events", id, changes, fragment: false });
      else answer({ kind: "watch-progress", id, revision });
      this.#poll(id, prefix, revision + 1, answer);
    });
  }

  async #proveLife({ id }: Request<"watch-ask-progress">, answer: Answer): Promise<void> {
    const reply = await this.#client.ask({ op: "get", key: "/" }, TIMEOUT);
    if (reply.ok && this.#watch?.id === id) answer({ kind: "watch-progress", id, revision: 0 });
  }

  #changes(reply: Extract<EtcdReply, { readonly ok: true }>, prefix: string): ObservedChange[] {
    const { action, node, prevNode } = reply;
    const isDelete = action === "delete" || action === "expire" || action === "compareAndDelete";
    const revision = node.modifiedIndex;
    const previous =
      prevNode?.value === undefined
        ? {}
        : { previous: { ...this.#value(prevNode), revision: prevNode.modifiedIndex } };
    if (!isDelete) {
      if (node.dir === true || !node.key.startsWith(prefix)) return [];
      this.#keys.add(node.key);
      return [{ type: "put", pair: this.#pair(node), ...previous }];
    }
    const gone = [...this.#keys].filter(
      (key) => key === node.key || key.startsWith(`${node.key}/`),
    );
    for (const key of gone) this.#keys.delete(key);
    const how = action === "expire" ? { expired: true as const } : {};
    return gone
      .sort()
      .map((key) => ({ type: "delete", key: { key }, revision, ...how, ...previous }));
  }

  #pair(node: V2Node): ObservedPair {
    const { key, modifiedIndex: revision, createdIndex: created } = node;
    return { key, ...this.#value(node), revision, created, version: 0 };
  }

  #value({ key, value = "" }: V2Node) {
    const bytes = Buffer.from(value);
    return this.#secrets.hide(Buffer.from(key), bytes) ?? renderValue(bytes, this.#valueLimit);
  }

  #server(): { readonly cluster: string; readonly endpoint: string } {
    return { cluster: this.#client.cluster, endpoint: this.#client.endpoint };
  }
}

/** The deepest directory that holds all keys with a prefix. */
function folderOf(prefix: string): string {
  return prefix.slice(0, prefix.lastIndexOf("/")) || "/";
}

function leavesOf(node: V2Node): V2Node[] {
  return node.dir === true ? (node.nodes ?? []).flatMap(leavesOf) : [node];
}

function isMissing(reply: EtcdReply): boolean {
  return !reply.ok && "errorCode" in reply && reply.errorCode === KEY_NOT_FOUND;
}

function indexOf(reply: EtcdReply): number {
  if (reply.ok) return reply.etcdIndex;
  return "index" in reply ? reply.index : 0;
}

function failure(id: number, reply: Exclude<EtcdReply, { readonly ok: true }>): ObserveStimulus {
  if ("unreachable" in reply) {
    const isLate = reply.unreachable === "timeout";
    const message = isLate ? "no reply in time" : `connection ${reply.unreachable}`;
    return { kind: "failed", id, failure: isLate ? "deadline" : "unreachable", message };
  }
  const message = `${reply.message} (status ${reply.status})`;
  return { kind: "failed", id, failure: "refused", message };
}
