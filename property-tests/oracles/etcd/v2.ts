import { setTimeout as sleep } from "node:timers/promises";
import type { V2Request } from "../../../core/models/etcd/index.js";
import {
  type Answer,
  answerOf,
  httpRequest,
  normalise,
  resolveStep,
  type Step as V2Step,
} from "../../differential/etcd-v2.js";
import type { Mismatch } from "./mismatch.js";
import type { ModelCluster } from "./model.js";
import type { RealCluster } from "./real.js";

/** How long a real member may take to notify a watcher after the model has, in ms. */
const NOTIFY_MS = 3_000;

/** A long poll without a response on either side. */
interface OpenWatch {
  readonly request: V2Request;
  readonly model: number;
  readonly abort: AbortController;
  readonly done: Promise<void>;
  answer: Answer | null;
}

/** The v2 part of a pair. Members must have applied all entries before a step, so that local reads are deterministic. */
export class V2Pair {
  #open: OpenWatch[] = [];
  readonly #base: number;

  constructor(
    readonly real: RealCluster,
    readonly model: ModelCluster,
  ) {
    this.#base = model.v2Store.index;
  }

  async step(member: number, step: V2Step): Promise<Mismatch | null> {
    const request = resolveStep({ store: this.model.v2Store, base: this.#base }, step);
    const abort = new AbortController();
    const id = this.model.askV2(member, request);
    const response = await fetch(...httpRequest(this.real.url(member), request, abort.signal));
    if (request.op !== "watch" || response.status !== 200) {
      return this.#compare(id, answerOf(response, await response.text()));
    }
    const watch: OpenWatch = {
      request,
      model: id,
      abort,
      answer: null,
      done: response.text().then(
        (text) => {
          watch.answer = answerOf(response, text);
        },
        () => {},
      ),
    };
    this.#open.push(watch);
    return null;
  }

  /** Compares the long polls that received a response since the last call. */
  async compareEvents(): Promise<Mismatch | null> {
    for (const watch of this.#open) {
      const answered = this.model.v2Answer(watch.model) !== null;
      if (answered) await Promise.race([watch.done, sleep(NOTIFY_MS, undefined, { ref: false })]);
      if (!answered && watch.answer === null) continue;
      this.#open = this.#open.filter((other) => other !== watch);
      watch.abort.abort();
      const difference = this.#compare(watch.model, watch.answer);
      if (difference !== null) return difference;
    }
    return null;
  }

  end(): void {
    for (const { abort } of this.#open) abort.abort();
  }

  #compare(id: number, answer: Answer | null): Mismatch | null {
    const response = this.model.v2Answer(id);
    const expected = JSON.stringify(answer ?? "waiting");
    const actual = JSON.stringify(response === null ? "waiting" : normalise(response));
    return expected === actual ? null : { expected, actual };
  }
}
