import { status } from "@grpc/grpc-js";
import type {
  ObserveEffect,
  ObserveFailure,
  ObserveStimulus,
} from "../../../core/operate/observe/index.js";
import {
  EtcdCallError,
  type EtcdV3Client,
  type WatchResponse,
  type WatchStream,
} from "../../clients/etcd/index.js";
import { keyBytes, renderChange, renderPair, revisionOf } from "./render.js";
import { Secrets } from "./secrets.js";

type RangeEffect = Extract<ObserveEffect, { readonly kind: "range" }>;
type WatchEffect = Extract<ObserveEffect, { readonly kind: "watch" }>;
type Answer = (stimulus: ObserveStimulus) => void;

/** The observer's requests to etcd: all its effects except timers and `exit`. */
export type EtcdObserveEffect = Exclude<
  ObserveEffect,
  { readonly kind: "arm-timer" | "cancel-timer" | "exit" }
>;

/** Performs the etcd requests of one observer. */
export interface ObserveWorld {
  /** Sends a request. `answer` is called for each reply, later. */
  perform(effect: EtcdObserveEffect, answer: (stimulus: ObserveStimulus) => void): void;
  /** Ends the watch, if there is one. */
  close(): void;
}

/** Carries out what an observer asks of etcd over the v3 API. Values longer than `valueLimit` bytes are cut. */
export class ObservePerformer implements ObserveWorld {
  readonly #client: EtcdV3Client;
  readonly #valueLimit: number;
  readonly #secrets: Secrets;
  #watch: (WatchEffect & { readonly stream: WatchStream }) | null = null;
  /** Id of a watch that waits for the login. */
  #opening = 0;

  constructor(client: EtcdV3Client, valueLimit: number, secrets = new Secrets()) {
    this.#secrets = secrets;
    this.#client = client;
    this.#valueLimit = valueLimit;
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
        if (this.#watch?.id !== effect.id) return;
        this.#watch.stream.askProgress();
        void this.#proveQuiet(this.#watch, answer);
        return;
    }
  }

  close(): void {
    this.#watch?.stream.cancel();
    this.#watch = null;
    this.#opening = 0;
  }

  async #range(effect: RangeEffect, answer: Answer): Promise<void> {
    const { id, prefix, after, revision, limit } = effect;
    const start = after === null ? prefixStart(prefix) : successor(keyBytes(after));
    const { endpoint } = this.#client;
    try {
      const response = await this.#client.range({
        key: start,
        range_end: prefixEnd(Buffer.from(prefix)),
        limit: String(limit),
        revision: String(revision),
      });
      answer({
        kind: "range-page",
        id,
        cluster: hexOf(response.header.cluster_id),
        endpoint,
        revision: revisionOf(response.header.revision),
        pairs: response.kvs.map((kv) => renderPair(kv, this.#valueLimit, this.#secrets)),
        more: response.more,
      });
    } catch (error) {
      answer(failure(id, error));
    }
  }

  /**
   * Newer releases ignore a request for progress until the first revision of the watch exists (watchable_store.go of etcd 3.6). A read
   * then shows that the watch has missed nothing. If it fails, the watch stays silent, and the observer connects again.
   */
  async #proveQuiet({ id, prefix, startRevision }: WatchEffect, answer: Answer): Promise<void> {
    const read = await this.#client.range({ key: prefixStart(prefix) }).catch(() => null);
    const isQuiet = read !== null && revisionOf(read.header.revision) < startRevision;
    if (isQuiet && this.#watch?.id === id) answer({ kind: "watch-progress", id, revision: 0 });
  }

  async #open(effect: WatchEffect, answer: Answer): Promise<void> {
    const { id, prefix, startRevision } = effect;
    this.close();
    this.#opening = id;
    try {
      await this.#client.login();
    } catch (error) {
      if (this.#opening === id) answer(failure(id, error));
      return;
    }
    if (this.#opening !== id) return;
    const stream = this.#client.watch(
      {
        key: prefixStart(prefix),
        range_end: prefixEnd(Buffer.from(prefix)),
        start_revision: String(startRevision),
        prev_kv: true,
        progress_notify: true,
        fragment: true,
      },
      {
        response: (response, endpoint) => this.#receive(id, response, endpoint, answer),
        ended: (error) => {
          if (this.#watch?.id === id) this.#watch = null;
          answer(failure(id, error));
        },
      },
    );
    this.#watch = { ...effect, stream };
  }

  #receive(id: number, response: WatchResponse, endpoint: string, answer: Answer): void {
    const { header } = response;
    if (response.created) {
      const cluster = hexOf(header.cluster_id);
      answer({
        kind: "watch-created",
        id,
        cluster,
        endpoint,
        revision: revisionOf(header.revision),
      });
    }
    if (response.canceled) {
      const compacted = revisionOf(response.compact_revision);
      if (this.#watch?.id === id) this.close();
      if (compacted > 0) answer({ kind: "watch-compacted", id, compactRevision: compacted });
      else answer({ kind: "failed", id, failure: "refused", message: response.cancel_reason });
    } else if (response.events.length > 0) {
      const changes = response.events.map((event) =>
        renderChange(event, this.#valueLimit, this.#secrets),
      );
      answer({ kind: "watch-events", id, changes, fragment: response.fragment });
    } else if (!response.created) {
      // In etcd before 3.4.25 a requested progress notification (watch id -1) can overtake events (etcd
      // #15220). It proves that the watch works, but not that it is complete. A periodic one proves both.
      const revision = response.watch_id === "-1" ? 0 : revisionOf(header.revision);
      answer({ kind: "watch-progress", id, revision });
    }
  }
}

/** The first key with a prefix. One zero byte selects all keys. */
function prefixStart(prefix: string): Buffer {
  return prefix === "" ? Buffer.from([0]) : Buffer.from(prefix);
}

/** The end of the range of keys with a prefix, exclusive. One zero byte means up to the last key. */
export function prefixEnd(prefix: Buffer): Buffer {
  for (let i = prefix.length - 1; i >= 0; i--) {
    const byte = prefix[i] ?? 0;
    if (byte < 0xff) return Buffer.concat([prefix.subarray(0, i), Buffer.from([byte + 1])]);
  }
  return Buffer.from([0]);
}

function successor(key: Buffer): Buffer {
  return Buffer.concat([key, Buffer.from([0])]);
}

function hexOf(digits: string): string {
  return BigInt(digits).toString(16);
}

function failure(id: number, error: unknown): ObserveStimulus {
  const message = error instanceof Error ? error.message : String(error);
  return { kind: "failed", id, failure: kindOf(error), message };
}

function kindOf(error: unknown): ObserveFailure {
  if (!(error instanceof EtcdCallError)) return "refused";
  switch (error.code) {
    case status.UNAVAILABLE:
      return "unreachable";
    case status.DEADLINE_EXCEEDED:
      return "deadline";
    case status.RESOURCE_EXHAUSTED:
      return "too-large";
    case status.OUT_OF_RANGE:
      return "compacted";
    default:
      return "refused";
  }
}
