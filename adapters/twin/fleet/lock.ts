import { setTimeout as sleep } from "node:timers/promises";
import { concatMap, first, repeat, type Subscription, timer } from "rxjs";
import { SECOND } from "../../../core/kernel/index.js";
import type { EtcdReply, V2Request } from "../../../core/models/etcd/index.js";
import type { EtcdPort } from "./ports.js";

const TTL_S = 6;
const RENEW_MS = 1_500;
const [KEY_NOT_FOUND, COMPARE_FAILED, EXISTS] = [100, 101, 105];

/** The key that says which driver runs a fleet. */
export function driverKey(keyPrefix: string): string {
  return `${keyPrefix}/orrery-drive`;
}

/** A key in etcd that lets only one driver at a time change a cluster. */
export class DriverLock {
  readonly #etcd: EtcdPort;
  readonly #key: string;
  readonly #value: string;
  readonly #renewMs: number;
  #renewals: Subscription | undefined;
  #released = false;

  /** @param value - names this driver for people, and differs from that of any other */
  constructor(etcd: EtcdPort, keyPrefix: string, value: string, renewMs = RENEW_MS) {
    this.#etcd = etcd;
    this.#key = driverKey(keyPrefix);
    this.#value = value;
    this.#renewMs = renewMs;
  }

  /**
   * Takes the lock, after that of a dead driver has expired. Returns null, or who holds and renews it.
   *
   * @param lost - called if another driver has taken the lock, because etcd was out of reach for too long
   * @throws Error if etcd refuses or does not reply
   */
  async take(lost: (holder: string) => void): Promise<string | null> {
    let seen: number | null = null;
    for (;;) {
      const created = await this.#create();
      if (created.ok) break;
      if (codeOf(created) !== EXISTS) {
        throw new Error("unreachable" in created ? "no reply" : created.message);
      }
      await sleep(this.#renewMs / 5);
      const held = await this.#read();
      if (!held.ok) continue;
      // etcd leaves out the TTL of a key that has expired, but is not yet deleted.
      const { value = "", modifiedIndex, expiration } = held.node;
      seen ??= modifiedIndex;
      if (seen !== modifiedIndex || expiration === undefined) return value;
    }
    this.#renewals = timer(this.#renewMs)
      .pipe(
        concatMap(() => this.#renew()),
        repeat(),
        first((holder) => holder !== null),
      )
      .subscribe(lost);
    return null;
  }

  async release(): Promise<void> {
    this.#released = true;
    this.#renewals?.unsubscribe();
    await this.#ask({ op: "delete", key: this.#key, prevValue: this.#value });
  }

  /** Returns the holder if it is another driver. */
  async #renew(): Promise<string | null> {
    const own = { key: this.#key, prevValue: this.#value };
    const code = codeOf(await this.#ask({ op: "put", ...own, ttl: TTL_S, refresh: true }));
    if (code === KEY_NOT_FOUND && !this.#released) await this.#create();
    if (code !== COMPARE_FAILED) return null;
    const held = await this.#read();
    return held.ok ? (held.node.value ?? "") : null;
  }

  #create(): Promise<EtcdReply> {
    return this.#ask({
      op: "put",
      key: this.#key,
      value: this.#value,
      ttl: TTL_S,
      prevExist: false,
    });
  }

  #read(): Promise<EtcdReply> {
    return this.#ask({ op: "get", key: this.#key, quorum: true });
  }

  #ask(request: V2Request): Promise<EtcdReply> {
    return new Promise((resolve) => void this.#etcd.call(request, 3 * SECOND, resolve));
  }
}

function codeOf(reply: EtcdReply): number | null {
  return "errorCode" in reply ? reply.errorCode : null;
}
