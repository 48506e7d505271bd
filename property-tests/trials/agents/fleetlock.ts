import {
  createGenerator,
  type Generator,
  nextBelow,
  nextBetween,
  pick,
} from "../../../core/kernel/index.js";
import { Difference, differenceIn } from "../../../core/selfcheck/trials/index.js";
import { fleetlock } from "../../../core/update/index.js";

const HOSTS = ["a", "b", "c", "d"] as const;
const STEPS = 120;

/** A group with its key in the store. */
interface Group {
  readonly name: string;
  readonly slots: number;
  /** The hosts that must hold a slot. */
  readonly holders: Set<string>;
}

/** A request that has no answer yet. */
interface Call {
  readonly id: number;
  readonly host: string;
  readonly group: Group;
  readonly locks: boolean;
  /** What the server has asked of the store. */
  waitsFor: Exclude<fleetlock.FleetLockEffect, { readonly kind: "answer" }> | null;
}

/**
 * Lets hosts take and return slots at the same time, while the store fails now and then. Returns the first wrong answer or
 * write; null if there is none.
 */
export function tryFleetLock(seed: number): string | null {
  return differenceIn(() => new Trial(createGenerator(seed, "fleetlock")).run());
}

class Trial {
  readonly #g: Generator;
  readonly #groups: readonly Group[];
  readonly #state: fleetlock.FleetLockState;
  readonly #store = new Map<string, { readonly value: string; readonly version: number }>();
  readonly #calls = new Set<Call>();

  constructor(g: Generator) {
    this.#g = g;
    this.#groups = ["web", "db"].map((name) => ({
      name,
      slots: nextBetween(g, 1, 3),
      holders: new Set(),
    }));
    const groups = new Map(this.#groups.map(({ name, slots }) => [name, slots]));
    this.#state = fleetlock.fleetLockServer.create({
      profile: pick(g, ["faithful", "fixed"]),
      groups,
    });
  }

  run(): void {
    for (let id = 1; id <= STEPS; id++) {
      if (this.#calls.size <= nextBelow(this.#g, 3)) this.#request(id);
      else this.#serve(pick(this.#g, [...this.#calls]));
    }
  }

  #request(id: number): void {
    const g = this.#g;
    const [host, group, locks] = [pick(g, HOSTS), pick(g, this.#groups), nextBelow(g, 3) > 0];
    const call: Call = { id, host, group, locks, waitsFor: null };
    this.#calls.add(call);
    const body = JSON.stringify({ client_params: { id: host, group: group.name } });
    const path = locks ? "/v1/pre-reboot" : "/v1/steady-state";
    this.#tell(call, { kind: "request", id, request: { path, protocol: "true", body } }, null);
  }

  /** The store carries out what a request waits for. */
  #serve(call: Call): void {
    const { id, host, group, locks, waitsFor: effect } = call;
    if (effect === null) throw new Difference("a request gets no answer");
    const stored = this.#store.get(effect.key);
    if (nextBelow(this.#g, 10) === 0) {
      this.#tell(call, { kind: "store-failed", id, error: "timeout" }, false);
    } else if (effect.kind === "load") {
      const loaded = stored ?? { value: effect.initial, version: 1 };
      this.#store.set(effect.key, loaded);
      const holds = group.holders.has(host);
      const isDecided = locks && (holds || group.holders.size >= group.slots);
      this.#tell(call, { kind: "loaded", id, ...loaded }, isDecided ? holds : null);
    } else {
      const swapped = stored?.version === effect.version;
      if (swapped) {
        this.#store.set(effect.key, { value: effect.value, version: effect.version + 1 });
        checkWrite(call, effect.value);
      }
      this.#tell(call, { kind: "written", id, swapped }, swapped);
    }
  }

  /** @param succeeds - whether the answer must be a success; null if there must be none yet */
  #tell(call: Call, stimulus: fleetlock.FleetLockStimulus, succeeds: boolean | null): void {
    const effects: fleetlock.FleetLockEffect[] = [];
    fleetlock.fleetLockServer.step(this.#state, stimulus, 0, { facts: [], effects });
    let succeeded: boolean | null = null;
    call.waitsFor = null;
    for (const effect of effects) {
      if (effect.kind === "answer") succeeded = effect.answer.status === 200;
      else call.waitsFor = effect;
    }
    if (succeeded !== null) this.#calls.delete(call);
    if (succeeded === succeeds) return;
    const { host, locks, group } = call;
    const answer = succeeded === null ? "no answer" : succeeded ? "a success" : "a refusal";
    throw new Difference(
      `${host} gets ${answer} for its ${locks ? "lock" : "unlock"} after "${stimulus.kind}", with ${group.slots} slots and the holders [${[...group.holders]}]`,
    );
  }
}

/** A write changes the slot of its own host, and nothing else. */
function checkWrite({ host, group, locks }: Call, value: string): void {
  const { holders, slots } = group;
  if (locks) holders.add(host);
  else holders.delete(host);
  if (holders.size > slots) throw new Difference(`${holders.size} hosts hold ${slots} slots`);
  const expected = JSON.stringify({ total_slots: slots, holders: [...holders].sort() });
  if (value.replace("null", "[]") !== expected) {
    throw new Difference(`a FleetLock server writes ${value}, not ${expected}`);
  }
}
