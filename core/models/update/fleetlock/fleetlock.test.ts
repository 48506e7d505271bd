import * as fc from "fast-check";
import { expect, test } from "vitest";
import { stepInPlace } from "../../../kernel/index.js";
import { toBytes } from "../../../text/go/index.js";
import {
  CONFLICT,
  type FleetLockAnswer,
  type FleetLockConfig,
  type FleetLockEffect,
  type FleetLockStimulus,
  fleetLockServer,
} from "./index.js";

const PATHS = { lock: "/v1/pre-reboot", unlock: "/v1/steady-state" } as const;

/** A server and its store, which replies when the test says so. */
class World {
  readonly #state;
  readonly answers = new Map<number, FleetLockAnswer>();
  readonly store = new Map<string, { value: string; version: number }>();
  readonly waiting: FleetLockEffect[] = [];
  #id = 0;

  constructor(config: Partial<FleetLockConfig> = {}) {
    this.#state = fleetLockServer.create({
      profile: "faithful",
      groups: new Map([["default", 1]]),
      ...config,
    });
  }

  send(purpose: keyof typeof PATHS, id: string, group = "default"): number {
    const body = toBytes(JSON.stringify({ client_params: { id, group } }));
    const request = { path: PATHS[purpose], protocol: "true", body };
    this.#step({ kind: "request", id: ++this.#id, request });
    return this.#id;
  }

  /** The store carries out one of the waiting requests. */
  reply(which = 0): void {
    const [effect] = this.waiting.splice(which % this.waiting.length, 1);
    if (effect === undefined || effect.kind === "answer") throw new Error("nothing to reply to");
    const { id, key } = effect;
    const stored = this.store.get(key);
    if (effect.kind === "load") {
      const loaded = stored ?? { value: effect.initial, version: 1 };
      this.store.set(key, loaded);
      this.#step({ kind: "loaded", id, ...loaded });
      return;
    }
    const swapped = stored?.version === effect.version;
    if (swapped) this.store.set(key, { value: effect.value, version: effect.version + 1 });
    this.#step({ kind: "written", id, swapped });
  }

  /** The store fails the oldest waiting request. */
  fail(error: string): void {
    this.#step({ kind: "store-failed", id: this.waiting.shift()?.id ?? 0, error });
  }

  ask(purpose: keyof typeof PATHS, id: string, group?: string): FleetLockAnswer | undefined {
    const request = this.send(purpose, id, group);
    while (this.waiting.length > 0) this.reply();
    return this.answers.get(request);
  }

  holders(): string[] {
    const [stored] = this.store.values();
    return stored === undefined ? [] : JSON.parse(stored.value).holders;
  }

  #step(stimulus: FleetLockStimulus): void {
    for (const effect of stepInPlace(fleetLockServer, this.#state, stimulus, 0).effects) {
      if (effect.kind === "answer") this.answers.set(effect.id, effect.answer);
      else this.waiting.push(effect);
    }
  }
}

test("a full group answers 500 like airlock, and 409 in the fixed profile", () => {
  for (const [profile, status] of [
    ["faithful", 500],
    ["fixed", 409],
  ] as const) {
    const world = new World({ profile });
    expect(world.ask("lock", "a")).toEqual({ status: 200, body: "" });
    expect(world.ask("lock", "b")).toEqual({
      status,
      body: '{"kind":"failed_lock","value":"all 1 semaphore slots currently locked"}\n',
    });
    expect(world.ask("lock", "a")?.status).toBe(200);
    expect(world.ask("unlock", "a")?.status).toBe(200);
    expect(world.ask("lock", "b")?.status).toBe(200);
  }
});

test("only the fixed profile refuses group names that the protocol forbids", () => {
  const groups = new Map([["with space", 1]]);
  expect(new World({ groups }).ask("lock", "a", "with space")?.status).toBe(200);
  const answer = new World({ groups, profile: "fixed" }).ask("lock", "a", "with space");
  expect(answer?.status).toBe(400);
  expect(answer?.body).toContain("invalid_client_identity");
});

test("of two simultaneous requests one fails with a conflict, and changes nothing", () => {
  const world = new World({ groups: new Map([["default", 2]]) });
  const [a, b] = [world.send("lock", "a"), world.send("lock", "b")];
  while (world.waiting.length > 0) world.reply();
  expect(world.answers.get(a)?.status).toBe(200);
  expect(world.answers.get(b)).toEqual(CONFLICT);
  expect(world.holders()).toEqual(["a"]);
});

// Catches a write that doesn't compare the version, and an answer that is sent before the write.
test("however requests overlap, hosts that may reboot have a slot, and there are never too many", async () => {
  const action = fc.record({
    purpose: fc.constantFrom("lock" as const, "unlock" as const),
    host: fc.constantFrom("a", "b", "c", "d"),
    replies: fc.array(fc.nat(7), { maxLength: 4 }),
  });
  await fc.assert(
    fc.property(
      fc.array(action, { maxLength: 30 }),
      fc.integer({ min: 0, max: 3 }),
      (run, slots) => {
        const world = new World({ groups: new Map([["default", slots]]) });
        const busy = new Map<string, { readonly id: number; readonly purpose: string }>();
        const settle = () => {
          expect(world.holders().length).toBeLessThanOrEqual(slots);
          for (const [host, { id, purpose }] of busy) {
            const answer = world.answers.get(id);
            if (answer === undefined) continue;
            busy.delete(host);
            if (answer.status === 200)
              expect(world.holders().includes(host)).toBe(purpose === "lock");
          }
        };
        for (const { purpose, host, replies } of run) {
          if (!busy.has(host)) busy.set(host, { id: world.send(purpose, host), purpose });
          for (const which of replies) {
            if (world.waiting.length > 0) world.reply(which);
            settle();
          }
        }
      },
    ),
  );
});

test.each([
  ["read", 0, "failed_sem_init"],
  ["write", 1, "failed_lock"],
])("a store that fails to %s gives 500 and no slot", (_, replies, kind) => {
  const world = new World();
  const request = world.send("lock", "a");
  for (let i = 0; i < replies; i++) world.reply();
  world.fail("timed out");
  const body = expect.stringMatching(`"kind":"${kind}".*timed out`);
  expect(world.answers.get(request)).toEqual({ status: 500, body });
  expect(world.holders()).toEqual([]);
});
