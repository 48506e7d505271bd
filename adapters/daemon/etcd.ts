/** The calls of a daemon to the v2 API of a real etcd. */
import { type Micros, SECOND } from "../../core/kernel/index.js";
import type { EtcdReply, V2Request } from "../../core/models/etcd/index.js";
import type { EtcdV2Client, V2Call } from "../clients/etcd/index.js";
import { DaemonError, warn } from "./error.js";
import type { EtcdAccess } from "./options.js";

/** setTimeout turns a longer time into 1 ms. */
const TIMEOUT_MAX: Micros = (2 ** 31 - 1) * 1_000;

/** How long the start waits for a member that does not reply. */
const PROBE_TIMEOUT: Micros = 2 * SECOND;

/** With the v2 API, a missing key has the status 404 too, but also the error code 100. */
const lacksV2 = (reply: EtcdReply): boolean =>
  "errorCode" in reply && reply.errorCode === 0 && reply.status === 404;

const noV2Error = (endpoints: readonly string[]): DaemonError =>
  new DaemonError(
    `etcd at ${endpoints.join(" or ")} has no v2 API, which the effect etcd-call needs. Start etcd 3.5 or older with --enable-v2=true; 3.6 has removed that API`,
  );

export class EtcdCalls {
  readonly #client: EtcdV2Client | null;
  readonly #endpoints: readonly string[];
  /** Oldest first. As in the simulator, two may have the same id. */
  readonly #pending = new Set<{ readonly id: number; readonly call: V2Call }>();
  #hasWarned = false;

  private constructor(client: EtcdV2Client | null, endpoints: readonly string[]) {
    this.#client = client;
    this.#endpoints = endpoints;
  }

  /**
   * Asks each member for its v2 API. A member that is down is no error, because a daemon must be able to start before etcd.
   *
   * @throws DaemonError if a member has no v2 API
   */
  static async to(access: EtcdAccess | null): Promise<EtcdCalls> {
    if (access === null) return new EtcdCalls(null, []);
    // That folder also loads gRPC and SSH.
    const clients = await import("../clients/etcd/index.js");
    const files = Object.entries(access.tls ?? {}).filter(([, pem]) => pem !== undefined);
    const tls = Object.fromEntries(files.map(([name, pem]) => [name, Buffer.from(pem)]));
    const probe = async (endpoint: string): Promise<void> => {
      const client = new clients.EtcdV2Client({ ...access, tls, endpoints: [endpoint] });
      const reply = await client.ask({ op: "get", key: "/" }, PROBE_TIMEOUT);
      client.close();
      if (lacksV2(reply)) throw noV2Error([endpoint]);
    };
    await Promise.all(access.endpoints.map(probe));
    return new EtcdCalls(new clients.EtcdV2Client({ ...access, tls }), access.endpoints);
  }

  /**
   * As in the simulator, a timeout of 0 is none.
   *
   * @param fail - called instead of `replied` if the member has no v2 API, which the start could not see
   */
  call(
    id: number,
    request: V2Request,
    timeout: Micros,
    replied: (reply: EtcdReply) => void,
    fail: (error: DaemonError) => void,
  ): void {
    const finish = (reply: EtcdReply): void => {
      this.#pending.delete(pending);
      if (lacksV2(reply)) fail(noV2Error(this.#endpoints));
      else replied(reply);
    };
    const limit = timeout === 0 ? null : Math.min(timeout, TIMEOUT_MAX);
    const call = this.#client?.call(request, limit, finish) ?? this.#refuse(finish);
    const pending = { id, call };
    this.#pending.add(pending);
  }

  cancel(id: number): void {
    const pending = [...this.#pending].find((each) => each.id === id);
    if (pending === undefined) return;
    pending.call.cancel();
    this.#pending.delete(pending);
  }

  close(): void {
    for (const { call } of this.#pending) call.cancel();
    this.#pending.clear();
    this.#client?.close();
  }

  /** Replies as a simulated host without etcd does. It does so later, so that a daemon which retries at once cannot block the process. */
  #refuse(finish: (reply: EtcdReply) => void): V2Call {
    if (!this.#hasWarned)
      warn(
        'calls to etcd are refused. Give runDaemon an option such as etcd: "http://127.0.0.1:2379"',
      );
    this.#hasWarned = true;
    const timer = setTimeout(finish, 1, { ok: false, unreachable: "refused" });
    return { cancel: () => clearTimeout(timer) };
  }
}
