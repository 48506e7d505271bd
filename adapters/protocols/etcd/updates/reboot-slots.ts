import { SECOND, stepInPlace, unreachable } from "../../../../core/kernel/index.js";
import { fleetlock } from "../../../../core/models/update/index.js";
import { fromBytes, toBytes } from "../../../../core/text/go/index.js";
import type { MemberPort } from "../port.js";
import { resultOf } from "../status.js";

/** Time that etcd has for each transaction; airlock's default. */
const TIMEOUT = 3 * SECOND;

type V3Request = Parameters<MemberPort["ask"]>[0];

/** A FleetLock server like airlock, whose slots are in the etcd cluster that is served. */
export class RebootSlots {
  readonly #members: readonly MemberPort[];
  readonly #state;
  /** The keys, if the cluster has no etcd. */
  readonly #memory = new Map<string, { readonly value: string; readonly version: number }>();
  readonly #waiting = new Map<number, (answer: fleetlock.FleetLockAnswer) => void>();
  #requests = 0;

  /**
   * @param members - the members of the cluster; the first that runs is used. Without any, the slots are kept in memory
   * @param groups - the groups of hosts, and how many hosts of each may reboot at the same time
   */
  constructor(members: readonly MemberPort[], groups: ReadonlyMap<string, number>) {
    this.#members = members;
    this.#state = fleetlock.fleetLockServer.create({ profile: "faithful", groups });
  }

  /** Handles a request, with any path. */
  ask(request: fleetlock.FleetLockRequest): Promise<fleetlock.FleetLockAnswer> {
    return new Promise((resolve) => {
      const id = ++this.#requests;
      this.#waiting.set(id, resolve);
      this.#step({ kind: "request", id, request });
    });
  }

  #step(stimulus: fleetlock.FleetLockStimulus): void {
    const { effects } = stepInPlace(fleetlock.fleetLockServer, this.#state, stimulus, 0);
    for (const effect of effects) this.#perform(effect);
  }

  #perform(effect: fleetlock.FleetLockEffect): void {
    const { id } = effect;
    switch (effect.kind) {
      case "answer":
        this.#waiting.get(id)?.(effect.answer);
        this.#waiting.delete(id);
        return;
      case "load": {
        const { key, initial } = effect;
        if (this.#members.length === 0) {
          const stored = this.#memory.get(key) ?? { value: initial, version: 0 };
          this.#step({ kind: "loaded", id, ...stored });
          return;
        }
        const read = { op: "kv-range", key } as const;
        const create = { op: "kv-put", key, value: toBytes(initial) } as const;
        this.#transact(id, key, 0, [create, read], [read], ({ responses }) => {
          const last = responses.at(-1);
          const kv = last?.op === "kv-range" ? last.kvs[0] : undefined;
          const [value, version] = [fromBytes(kv?.value ?? ""), kv?.version ?? 0];
          this.#step({ kind: "loaded", id, value, version });
        });
        return;
      }
      case "write": {
        const { key, value, version } = effect;
        if (this.#members.length === 0) {
          // Nothing can come between a load from memory and its write.
          this.#memory.set(key, { value, version: version + 1 });
          this.#step({ kind: "written", id, swapped: true });
          return;
        }
        const write = { op: "kv-put", key, value: toBytes(value) } as const;
        this.#transact(id, key, version, [write], [], ({ succeeded }) =>
          this.#step({ kind: "written", id, swapped: succeeded }),
        );
        return;
      }
      default:
        unreachable(effect);
    }
  }

  /** Carries out `success` if the key has this version, else `failure`. */
  #transact(
    id: number,
    key: string,
    version: number,
    success: Transaction["success"],
    failure: Transaction["failure"],
    done: (result: TransactionResult) => void,
  ): void {
    const fail = (error: string): void => this.#step({ kind: "store-failed", id, error });
    const member = this.#members.find((each) => each.state() !== null);
    if (member === undefined) {
      fail("context deadline exceeded");
      return;
    }
    const timer = member.every(TIMEOUT, () => {
      timer.stop();
      call.hangUp();
      fail("context deadline exceeded");
    });
    const target = { field: "version", operand: version } as const;
    const compare = [{ key, result: "equal", target } as const];
    const call = member.ask({ op: "kv-txn", compare, success, failure }, {}, (reply) => {
      timer.stop();
      try {
        const { result } = resultOf(reply);
        if (result.op === "kv-txn") done(result);
      } catch (error) {
        fail(error instanceof Error ? error.message : String(error));
      }
    });
  }
}

type Transaction = Extract<V3Request, { readonly op: "kv-txn" }>;
type TransactionResult = Extract<ReturnType<typeof resultOf>["result"], { readonly op: "kv-txn" }>;
