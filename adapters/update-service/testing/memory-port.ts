import { Subject } from "rxjs";
import { type Micros, stepInPlace } from "../../../core/kernel/index.js";
import {
  type Answer,
  type Question,
  type ServerFact,
  type ServerStimulus,
  updateServer,
} from "../../../core/operate/update-server/index.js";
import type { ServerConfig } from "../../../core/operate/update-server/state.js";
import { type ServicePort, withZone, type ZoneLookup } from "../port.js";

export interface MemoryPort extends ServicePort {
  /** Moves the clock, and delivers one tick. The service has not been down in between. */
  advance(duration: Micros): void;
}

/** An empty service without a disk, on a clock that the test moves. */
export function memoryPort({
  zones = () => null,
  ...config
}: ServerConfig & { readonly zones?: ZoneLookup }): MemoryPort {
  const state = updateServer.create(config);
  const facts = new Subject<ServerFact>();
  let now = 0;
  const step = (stimulus: ServerStimulus): Answer | undefined => {
    const outcome = stepInPlace(updateServer, state, stimulus, now);
    for (const fact of outcome.facts) facts.next(fact);
    return outcome.effects[0]?.answer;
  };
  return {
    state,
    facts,
    problem: null,
    confirm: async () => true,
    now: () => now,
    ask: async (question) =>
      step(withZone(question as Question, zones, config.epoch + now)) as Answer,
    advance(duration) {
      now += duration;
      state.tickedAt = now;
      step({ kind: "tick" });
    },
  };
}
