import { stepInPlace } from "../../core/kernel/index.js";
import { fleetlock } from "../../core/models/update/index.js";
import { toBytes } from "../../core/text/go/index.js";
import type { Suite } from "./suite.js";
import { forEachRow } from "./witness.js";

/** Reboot slots: answers and stored values, compared with airlock on etcd. */
export const fleetLock: Suite = {
  name: "fleetlock",
  about: "answers and stored semaphores of request sequences, against airlock a3585ed",
  run(dataDir, report) {
    const path = "rollouts/fleetlock/sequences.jsonl";
    forEachRow<Sequence>(dataDir, path, report, sequence, JSON.stringify);
  },
};

interface Step {
  readonly to: string;
  readonly group?: string;
  readonly id?: string;
  readonly body?: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly status: number;
  /** Fields of a JSON answer. */
  readonly kind?: string;
  readonly value?: string;
  /** An answer that is not JSON. */
  readonly text?: string;
  /** Values that changed, by the escaped name of the group. */
  readonly stored?: Readonly<Record<string, string>>;
}

interface Sequence {
  readonly id: string;
  readonly slots: Readonly<Record<string, number>>;
  readonly preset?: { readonly group: string; readonly value: string };
  readonly steps: readonly Step[];
}

function sequence({ slots, preset, steps }: Sequence) {
  const groups = new Map(Object.entries(slots));
  const server = new Server({ profile: "faithful", groups });
  if (preset !== undefined) server.store.set(keyOf(server.config, preset.group), preset.value);
  return {
    expected: steps.map(({ status, kind, value, text, stored }) => {
      const body = text ?? (kind === undefined ? "" : `${goJson({ kind, value })}\n`);
      return [status, body, stored ?? {}];
    }),
    actual: steps.map((step) => {
      const before = new Map(server.store);
      const { status, body } = server.answer(requestOf(step));
      const changed = [...server.store].filter(([key, value]) => before.get(key) !== value);
      const stored = changed.map(([key, value]) => [/groups\/(.*)\/v1/.exec(key)?.[1], value]);
      return [status, body, Object.fromEntries(stored)];
    }),
  };
}

/** The recorded answers were parsed; Go writes these characters as escapes. */
function goJson(value: unknown): string {
  return JSON.stringify(value).replace(/[<>&]/g, (c) => `\\u00${c.charCodeAt(0).toString(16)}`);
}

function requestOf({ to, group, id, body, headers }: Step): fleetlock.FleetLockRequest {
  const sent = Object.entries(headers ?? { "fleet-lock-protocol": "true" });
  return {
    path: to.startsWith("/") ? to : `/v1/${to}`,
    protocol: sent.find(([name]) => name.toLowerCase() === "fleet-lock-protocol")?.[1] ?? null,
    body: toBytes(body ?? JSON.stringify({ client_params: { id, group } })),
  };
}

function keyOf(config: fleetlock.FleetLockConfig, group: string): string {
  const received = fleetlock.receive(
    config,
    requestOf({ to: "pre-reboot", group, id: "x", status: 200 }),
  );
  if (!received.valid) throw new Error(`a preset for the unknown group ${group}`);
  return received.request.key;
}

/** A FleetLock server with a store that replies at once. */
class Server {
  readonly store = new Map<string, string>();
  readonly config: fleetlock.FleetLockConfig;
  readonly #state: fleetlock.FleetLockState;

  constructor(config: fleetlock.FleetLockConfig) {
    this.config = config;
    this.#state = fleetlock.fleetLockServer.create(config);
  }

  answer(request: fleetlock.FleetLockRequest): fleetlock.FleetLockAnswer {
    let stimulus: fleetlock.FleetLockStimulus = { kind: "request", id: 1, request };
    for (;;) {
      const effect = this.#step(stimulus);
      if (effect.kind === "answer") return effect.answer;
      if (effect.kind === "load") {
        const value = this.store.get(effect.key) ?? effect.initial;
        this.store.set(effect.key, value);
        stimulus = { kind: "loaded", id: 1, value, version: 1 };
      } else {
        this.store.set(effect.key, effect.value);
        stimulus = { kind: "written", id: 1, swapped: true };
      }
    }
  }

  /** Each step of the server has one effect. */
  #step(stimulus: fleetlock.FleetLockStimulus): fleetlock.FleetLockEffect {
    const [effect] = stepInPlace(fleetlock.fleetLockServer, this.#state, stimulus, 0).effects;
    if (effect === undefined) throw new Error("no answer");
    return effect;
  }
}
