import {
  createGenerator,
  type Generator,
  MINUTE,
  type Micros,
  nextBetween,
  nextUint32,
  SECOND,
  stepInPlace,
} from "../../../core/kernel/index.js";
import {
  copySlots,
  installedSlots,
  type OmahaReply,
  type OmahaRequest,
  otherSlot,
  type SlotName,
  UPDATE_ENGINE_SLOTS,
  type UpdateEffect,
  type UpdateState,
  type UpdateStimulus,
  updateEngine,
} from "../../../core/models/update/index.js";
import { FLATCAR_APP_ID } from "../../../core/operate/update-server/index.js";
import { EventQueue } from "../../../sim/agenda/index.js";

export const TRACK = "fleet";
export const FIRST_VERSION = "1.0.0";

/** These differ from the planner's defaults, so a forecast has to learn them from an earlier rollout. */
const DOWNLOAD = [2 * MINUTE, 6 * MINUTE] as const;
const WRITE = [30 * SECOND, 90 * SECOND] as const;
const REBOOT = [MINUTE, 8 * MINUTE] as const;
const STARTS = [0, 45 * MINUTE] as const;

/** Delivers a request, and calls back with the reply and the time of its arrival. */
export type Send = (
  request: OmahaRequest,
  replied: (reply: OmahaReply, at: Micros) => void,
) => void;

interface Host {
  readonly engine: UpdateState;
  readonly generator: Generator;
  /** What was under way in an earlier boot is lost. */
  boot: number;
}

/** Hosts that run the machine of update_engine, and reboot as soon as an update is installed. The caller moves their clock. */
export class Hosts {
  /** From now on, hosts come back with their old version. */
  rollsBack = false;
  /** Ids of hosts that do nothing any more. */
  readonly dead = new Set<string>();
  readonly #queue = new EventQueue();
  readonly #tasks: (() => void)[] = [];
  readonly #send: Send;
  #now: Micros = 0;

  constructor(count: number, seed: number, send: Send) {
    this.#send = send;
    for (let i = 0; i < count; i++) {
      const generator = createGenerator(seed, `host/${i}`);
      const word = (): string => nextUint32(generator).toString(16).padStart(8, "0");
      const engine = updateEngine.create({
        appId: FLATCAR_APP_ID,
        machineId: Array.from({ length: 4 }, word).join(""),
        track: TRACK,
        enabled: true,
        officialServer: false,
        rollbackDetection: true,
        slots: UPDATE_ENGINE_SLOTS,
        seed,
      });
      engine.slots = installedSlots(FIRST_VERSION);
      this.#boot({ engine, generator, boot: 0 }, "USR-A", STARTS);
    }
  }

  /** When the next event is due. */
  get time(): Micros {
    return this.#queue.peekTime();
  }

  /** Executes the next event. */
  next(): void {
    this.#now = this.time;
    this.#tasks[this.#queue.pop()]?.();
  }

  #boot(host: Host, running: SlotName, span: readonly [Micros, Micros]): void {
    const slots = copySlots(host.engine.slots);
    this.#after(span, host, { kind: "start", running, slots, bootId: `boot-${++host.boot}` });
  }

  #after(span: readonly [Micros, Micros], host: Host, stimulus: UpdateStimulus): void {
    this.#at(this.#now + nextBetween(host.generator, ...span), host, stimulus);
  }

  #at(time: Micros, host: Host, stimulus: UpdateStimulus): void {
    const { boot, engine } = host;
    this.#tasks[this.#queue.push(time)] = () => {
      if (host.boot !== boot || this.dead.has(engine.config.machineId)) return;
      for (const effect of stepInPlace(updateEngine, engine, stimulus, time).effects) {
        if (host.boot === boot) this.#perform(host, effect);
      }
    };
  }

  #perform(host: Host, effect: UpdateEffect): void {
    if (effect.kind === "arm-timer") {
      this.#at(this.#now + effect.delay, host, { kind: "timer", timer: effect.timer });
    } else if (effect.kind === "omaha") {
      const { id, request } = effect;
      this.#send(request, (reply, at) => this.#at(at, host, { kind: "omaha-reply", id, reply }));
    } else if (effect.kind === "download") {
      this.#after(DOWNLOAD, host, { kind: "download-done", id: effect.id, verdict: "good" });
    } else if (effect.kind === "slot-write" && effect.step === "finish") {
      this.#after(WRITE, host, { kind: "slot-written", id: effect.id, verdict: "good" });
    } else if (effect.kind === "status-signal" && effect.status === "UPDATED_NEED_REBOOT") {
      const running = host.engine.running ?? "USR-A";
      this.#boot(host, this.rollsBack ? running : otherSlot(running), REBOOT);
    }
  }
}
