import {
  LOG_VERSION,
  type LogRecord,
  MILLISECOND,
  type Micros,
  type Outcome,
} from "../../../core/kernel/index.js";
import {
  type ServerEffect,
  type ServerFact,
  type ServerStimulus,
  updateServer,
} from "../../../core/operate/update-server/index.js";
import { SERVICE_PROGRAM } from "../../../core/view/index.js";
import { contentOf, packRoutine, Recorder } from "../../live/index.js";
import type { Recovered } from "./recover.js";
import { DataProblem, type OpenFile, type Storage } from "./storage.js";

/** Where the log goes on. */
export type Position = Omit<Recovered, "steps" | "skipped" | "recalled">;

const PACKED_RECORDS_MIN = 16;

/** No file is at this place. */
const NOWHERE = "a backup";

/** The file of the log that is being written. Methods throw `DataProblem`; then only `abandon` is left to call. */
export class Segment {
  readonly #file: OpenFile;
  readonly #recorder: Recorder;
  #isRoutine = false;

  /** @param staysCopy - a new file looks like a copy to `provenanceOf`, because the rollouts are not yet paused */
  constructor(
    storage: Storage,
    { state, seq, at, file, end, untold }: Position,
    staysCopy: boolean,
  ) {
    const started = new Date(state.service.config.epoch / MILLISECOND).toISOString();
    const origin = { program: SERVICE_PROGRAM, started, file, firstSeq: seq };
    this.#file =
      end === null
        ? storage.begin(file, (place) => ({
            orrery: LOG_VERSION,
            kind: "recording",
            origin: { ...origin, place: staysCopy ? NOWHERE : place },
          }))
        : storage.resume(file, end);
    const { writer } = this.#file;
    // A writer repeats its failure, so `persist` and `end` report it.
    const sink = {
      write: (record: LogRecord) => void writer.write(record),
      flush() {},
      close() {},
    };
    this.#recorder = new Recorder(
      packRoutine(sink, () => this.#isRoutine, PACKED_RECORDS_MIN),
      seq,
      at,
    );
    for (const outcome of untold?.outcomes ?? [])
      this.#recorder.write(outcome, "", untold?.cause.seq ?? null);
    this.#recorder.flush();
  }

  /** Adds a step. Those without facts are packed, and reach the file with the next other step, or after a minute. */
  add(
    at: Micros,
    stimulus: ServerStimulus,
    { facts, effects }: Outcome<ServerFact, ServerEffect>,
  ): void {
    const { name } = updateServer;
    const recorder = this.#recorder;
    recorder.advance(at);
    const cause = recorder.write(contentOf("stimulus", name, stimulus), "", null);
    for (const fact of facts) recorder.write(contentOf("fact", name, fact), "", cause);
    for (const effect of effects) recorder.write(contentOf("effect", name, effect), "", cause);
    this.#isRoutine = facts.length === 0 && effects[0]?.mustPersist !== true;
    recorder.flush();
    this.#isRoutine = false;
  }

  /** Resolves with true once all steps that are not packed survive a power loss; with false if they were abandoned. */
  persist(): Promise<boolean> {
    return this.#file.persist();
  }

  /** Completes the file. Returns the `seq` of the next record. */
  end(): number {
    this.#recorder.end();
    const problem = this.#file.writer.close();
    if (problem !== null) throw new DataProblem(problem);
    return this.#recorder.seq;
  }

  /** Removes the steps whose answers still wait for the disk, so that what is refused has not happened. */
  abandon(): void {
    this.#file.abandon();
  }
}
