import type { Generator, Micros } from "../../../kernel/index.js";
import type {
  Caller,
  EtcdProfile,
  ResponseHeader,
  Revision,
  WatchMessage,
  WatchResponse,
} from "../api/index.js";
import type { Row } from "../mvcc/index.js";
import { addRange, type RangeTree, removeRange, stab } from "../mvcc/index.js";

/** One watch. Source of this file: etcd's mvcc/watchable_store.go and etcdserver/api/v3rpc/watch.go. */
export interface Watcher {
  /** Unique in this process, in the order of creation. */
  readonly number: number;
  /** Id of the request that opened its stream. */
  readonly stream: number;
  readonly watchId: number;
  readonly key: string;
  /** "" watches the key alone, null everything from the key on. */
  readonly end: string | null;
  readonly noPut: boolean;
  readonly noDelete: boolean;
  readonly prevKv: boolean;
  readonly fragment: boolean;
  /** As requested; 0 for the next change. */
  readonly startRevision: Revision;
  /** The first revision that was not sent yet. */
  minRevision: Revision;
  /**
   * `synced`: has all changes and gets new ones at once. `unsynced`: reads history. `victim`: its last batch
   * did not fit into the stream. `gone`: asked for compacted history; its watch id is still taken.
   */
  place: "synced" | "unsynced" | "victim" | "gone";
  /** Whether the next progress turn sends a notification; null if the client did not request them. */
  progress: boolean | null;
}

/** Changes for one watcher. */
export interface Batch {
  rows: Row[];
  /** Number of distinct revisions. */
  revisions: number;
  /** The first revision left out of a full batch; 0 if there is none. */
  more: Revision;
}

/** An item of a stream's channel: changes, a compaction error, or (with neither) a progress notification. */
export interface WatchNotice {
  readonly watchId: number;
  /** Revision in the header. */
  readonly revision: Revision;
  readonly compactRevision: Revision;
  readonly rows: readonly Row[];
}

/** One message to the client. */
export interface WatchReply {
  readonly ok: true;
  readonly header: ResponseHeader;
  readonly result: WatchResponse;
}

/** A client's watch stream. */
export interface WatchStream {
  readonly caller: Caller;
  /** Time between two progress notifications. */
  readonly progressInterval: Micros;
  /** Time of the next one. */
  progressAt: Micros;
  /** A notification is due but the client does not read. */
  progressDue: boolean;
  /** Watcher numbers by watch id. */
  watches: Map<number, number>;
  nextWatchId: number;
  /** Items from watchers; at most `CHANNEL_SIZE`. */
  channel: WatchNotice[];
  /** Replies to the client's messages. */
  control: WatchReply[];
  /** Client messages that wait because `control` is full. */
  unread: WatchMessage[];
  /** How many at the front of `unread` are handled already. */
  read: number;
  /** Watch ids whose creation was sent to the client; what arrives before that waits in `early`. */
  announced: Set<number>;
  early: Map<number, WatchReply[]>;
  /** Messages being sent; not empty only while the client does not read. */
  sending: WatchReply[];
  blocked: boolean;
}

/** Watchers by key and range. */
export interface WatcherGroup {
  all: Set<number>;
  points: Map<string, Set<number>>;
  ranges: RangeTree;
}

/** All watches of a running member. */
export interface WatchHub {
  readonly profile: EtcdProfile;
  readonly startedAt: Micros;
  /** --experimental-watch-progress-notify-interval. */
  readonly progressInterval: Micros;
  /** Responses of at least this size are split if the client allows it. */
  readonly fragmentBytes: number;
  /** Draws what etcd leaves to chance: jitter, and which of two channels is read first. */
  generator: Generator;
  streams: Map<number, WatchStream>;
  watchers: Map<number, Watcher>;
  nextNumber: number;
  synced: WatcherGroup;
  unsynced: WatcherGroup;
  victims: Map<number, Batch>;
  /** Next turn of unsynced watchers, victims and progress notifications; null if none is needed. */
  syncAt: Micros | null;
  victimsAt: Micros | null;
  progressAt: Micros | null;
  /** When the timer fires; null if it is not armed. */
  timerAt: Micros | null;
}

/** Items that fit into a stream's channel before its watchers become victims. */
export const CHANNEL_SIZE = 128;

export function createWatchHub(
  settings: Pick<WatchHub, "profile" | "startedAt" | "progressInterval" | "fragmentBytes">,
  generator: Generator,
): WatchHub {
  return {
    profile: settings.profile,
    startedAt: settings.startedAt,
    progressInterval: settings.progressInterval,
    fragmentBytes: settings.fragmentBytes,
    generator,
    streams: new Map(),
    watchers: new Map(),
    nextNumber: 1,
    synced: createGroup(),
    unsynced: createGroup(),
    victims: new Map(),
    syncAt: null,
    victimsAt: null,
    progressAt: null,
    timerAt: null,
  };
}

export function createGroup(): WatcherGroup {
  return { all: new Set(), points: new Map(), ranges: null };
}

export function joinGroup(group: WatcherGroup, watcher: Watcher): void {
  const { number, key, end } = watcher;
  group.all.add(number);
  if (end !== "") {
    group.ranges = addRange(group.ranges, key, end, number);
    return;
  }
  const numbers = group.points.get(key);
  if (numbers === undefined) group.points.set(key, new Set([number]));
  else numbers.add(number);
}

export function leaveGroup(group: WatcherGroup, watcher: Watcher): void {
  const { number, key, end } = watcher;
  if (!group.all.delete(number)) return;
  if (end !== "") {
    group.ranges = removeRange(group.ranges, key, end, number);
    return;
  }
  const numbers = group.points.get(key);
  numbers?.delete(number);
  if (numbers?.size === 0) group.points.delete(key);
}

/** Numbers of the watchers of a key, unordered. */
export function watchersOf(group: WatcherGroup, key: string): number[] {
  const found: number[] = [];
  const numbers = group.points.get(key);
  if (numbers !== undefined) for (const number of numbers) found.push(number);
  stab(group.ranges, key, found);
  return found;
}

/** Moves a watcher to another group. */
export function place(hub: WatchHub, watcher: Watcher, where: Watcher["place"]): void {
  if (watcher.place === "synced") leaveGroup(hub.synced, watcher);
  if (watcher.place === "unsynced") leaveGroup(hub.unsynced, watcher);
  if (watcher.place === "victim") hub.victims.delete(watcher.number);
  watcher.place = where;
  if (where === "synced") joinGroup(hub.synced, watcher);
  if (where === "unsynced") joinGroup(hub.unsynced, watcher);
}
