/** Brings the state of a snapshot up to date with the log that follows it. */

import type { LogRecord, Micros } from "../../../core/kernel/index.js";
import {
  type LoggedStep,
  recall,
  type ServerEffect,
  type ServerFact,
  type ServerState,
  type ServerStimulus,
  updateServer,
} from "../../../core/operate/update-server/index.js";
import { Rederiver, splitKind, unpackRoutine, WORLD_ROUTINE } from "../../live/index.js";

export interface Replayed {
  readonly steps: number;
  /** The records of the last step that a kill kept out of the log. */
  readonly untold: Rederiver["untold"];
  /**
   * Null if this version has decided the same. Otherwise the log was taken at its word, a snapshot should follow at once, and
   * this has a sentence for each change that this version cannot make.
   */
  readonly recalled: readonly string[] | null;
}

/** Steps `state` in place through the records of one part of the log. */
export type Replay = (records: Iterable<LogRecord>, state: ServerState) => Replayed;

class DecidesDifferently extends Error {}

/**
 * Calls `read`, which loads a snapshot and replays all that follows. The machine repeats the steps, which restores the state
 * exactly. If it would decide anything differently, as after an upgrade, `read` is called again, and the logged decisions apply.
 */
export function withReplay<Result>(read: (replay: Replay) => Result): Result {
  try {
    return read(repeatSteps);
  } catch (error) {
    if (error instanceof DecidesDifferently) return read(recallSteps);
    throw error;
  }
}

export function rederiverOf(state: ServerState): Rederiver {
  const rederiver = new Rederiver();
  rederiver.restore("", updateServer, state);
  return rederiver;
}

function repeatSteps(records: Iterable<LogRecord>, state: ServerState): Replayed {
  const rederiver = rederiverOf(state);
  const { ok, stimuli } = rederiver.pushAll(records);
  if (!ok) throw new DecidesDifferently();
  return { steps: stimuli, untold: rederiver.untold, recalled: null };
}

function recallSteps(records: Iterable<LogRecord>, state: ServerState): Replayed {
  const recalled: string[] = [];
  let steps = 0;
  for (const step of stepsOf(records)) {
    const problem = recall(state, step, step.at);
    if (problem !== null) recalled.push(`The change at seq ${step.seq} is left out: ${problem}`);
    steps++;
  }
  return { steps, untold: null, recalled };
}

interface PlacedStep extends LoggedStep {
  readonly seq: number;
  readonly at: Micros;
}

/** The checksums have shown that a service wrote these records, so their data has the types of its messages. */
function* stepsOf(records: Iterable<LogRecord>): Generator<PlacedStep> {
  let step: (PlacedStep & { facts: ServerFact[]; answer?: ServerEffect["answer"] }) | null = null;
  for (const packed of records) {
    for (const record of packed.kind === WORLD_ROUTINE ? unpackRoutine(packed) : [packed]) {
      const { type, kind, seq, at } = record;
      const data = record.data as object;
      if (type === "stimulus") {
        if (step !== null) yield step;
        const stimulus = { ...data, kind: splitKind(kind)?.kind } as ServerStimulus;
        step = { seq, at, stimulus, facts: [] };
      } else if (type === "fact") step?.facts.push({ ...data, kind } as ServerFact);
      else if (type === "effect" && step !== null) step.answer = (data as ServerEffect).answer;
    }
  }
  if (step !== null) yield step;
}
