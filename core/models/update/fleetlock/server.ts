import { type Machine, unreachable, without } from "../../../kernel/index.js";
import { CONFLICT, changeSlots } from "./change.js";
import {
  type FleetLockAnswer,
  type FleetLockConfig,
  type FleetLockRequest,
  failure,
  receive,
  type SlotRequest,
} from "./request.js";

/** A request that waits for the store. */
interface Pending {
  readonly request: SlotRequest;
  /** The answer if the pending write succeeds; null before it. */
  answer: FleetLockAnswer | null;
}

export interface FleetLockState {
  readonly config: FleetLockConfig;
  /** By the id of the request. */
  pending: Map<number, Pending>;
}

export type FleetLockStimulus =
  | { readonly kind: "request"; readonly id: number; readonly request: FleetLockRequest }
  /** The key's value and version. It was created with the initial value if it was missing. */
  | {
      readonly kind: "loaded";
      readonly id: number;
      readonly value: string;
      readonly version: number;
    }
  /** `swapped` is false if the key had another version. */
  | { readonly kind: "written"; readonly id: number; readonly swapped: boolean }
  /** The store is unreachable, or took too long. */
  | { readonly kind: "store-failed"; readonly id: number; readonly error: string };

export type FleetLockEffect =
  | { readonly kind: "answer"; readonly id: number; readonly answer: FleetLockAnswer }
  /** Creates the key unless it exists, and reads it. */
  | {
      readonly kind: "load";
      readonly id: number;
      readonly key: string;
      readonly initial: string;
    }
  /** Writes the key if it still has this version. */
  | {
      readonly kind: "write";
      readonly id: number;
      readonly key: string;
      readonly value: string;
      readonly version: number;
    };

/**
 * The answer to a valid request: the host may reboot, it has no slot any longer, or it was refused.
 */
export interface FleetLockFact {
  readonly kind: "fleetlock.granted" | "fleetlock.released" | "fleetlock.refused";
  readonly group: string;
  readonly host: string;
}

/**
 * A FleetLock server like airlock. It keeps nothing but the requests that it is answering: the
 * slots are in a store, such as etcd, that several servers can share.
 */
export const fleetLockServer: Machine<
  FleetLockConfig,
  FleetLockState,
  FleetLockStimulus,
  FleetLockFact,
  FleetLockEffect
> = {
  name: "fleetlock",

  create: (config) => ({ config, pending: new Map() }),

  step(state, stimulus, _now, out) {
    const { id } = stimulus;
    const reply = (answer: FleetLockAnswer): void => {
      const request = state.pending.get(id)?.request;
      state.pending = without(state.pending, id);
      out.effects.push({ kind: "answer", id, answer });
      if (request === undefined) return;
      const granted = request.purpose === "lock" ? "fleetlock.granted" : "fleetlock.released";
      const kind = answer.status === 200 ? granted : "fleetlock.refused";
      out.facts.push({ kind, group: request.group, host: request.id });
    };
    if (stimulus.kind === "request") {
      const received = receive(state.config, stimulus.request);
      if (!received.valid) {
        reply(received.answer);
        return;
      }
      const { request } = received;
      state.pending.set(id, { request, answer: null });
      out.effects.push({ kind: "load", id, key: request.key, initial: request.initial });
      return;
    }
    const pending = state.pending.get(id);
    if (pending === undefined) return;
    switch (stimulus.kind) {
      case "loaded": {
        const { write, answer } = changeSlots(state.config, pending.request, stimulus.value);
        if (write === null) {
          reply(answer);
          return;
        }
        pending.answer = answer;
        const { key } = pending.request;
        out.effects.push({ kind: "write", id, key, value: write, version: stimulus.version });
        return;
      }
      case "written":
        if (pending.answer !== null) reply(stimulus.swapped ? pending.answer : CONFLICT);
        return;
      case "store-failed":
        reply(storeFailure(pending, stimulus.error));
        return;
      default:
        unreachable(stimulus);
    }
  },
};

function storeFailure({ answer }: Pending, error: string): FleetLockAnswer {
  if (answer !== null) return failure(500, "failed_lock", error);
  return failure(500, "failed_sem_init", `failed to initialize semaphore manager: ${error}`);
}
