import type { Worker } from "node:worker_threads";
import type { ForecastAnswer, ForecastQuestion } from "../../core/dashboard/index.js";
import type { Micros } from "../../core/kernel/index.js";
import type { ForecastBand, Refusal, ServerState } from "../../core/operate/update-server/index.js";
import { startThread } from "../threads/index.js";
import { caseOf, type ServiceCase } from "./service-case.js";
import type { HostHabits } from "./service-durations.js";
import type { Tasks } from "./service-worker.js";

/** Limits of the queue, for each task. One release can start the rollouts of many groups. */
const JOBS_MAX: Readonly<Record<keyof Tasks, number>> = { answer: 32, band: 1_000 };
const HOSTS_MAX = 300_000;

const IDLE_MS = 5_000;

/** A small heap makes the thread collect its garbage early. */
const RESOURCE_LIMITS = { maxYoungGenerationSizeMb: 4, maxOldGenerationSizeMb: 256 };

const refusal = (message: string): Refusal => ({ ok: false, problem: "conflict", message });
const BUSY = refusal("Too many forecasts are waiting. Try again in a minute.");
const CANCELLED = refusal("The forecast was cancelled.");

interface Job {
  readonly task: keyof Tasks;
  readonly asked: ServiceCase;
  readonly resolve: (result: unknown) => void;
}

/**
 * Forecasts for a running update service. They are computed one after the other in a thread, which ends when it is idle. The
 * state is copied at once, that of a large group within a few turns of the event loop.
 * A forecast that is cancelled or whose thread fails is a refusal, and no exception.
 */
export class ServiceForecaster {
  readonly #habits: HostHabits;
  /** The first one is running. */
  readonly #jobs: Job[] = [];
  #worker: Worker | null = null;
  #idle: NodeJS.Timeout | undefined;
  #isClosed = false;
  /** At most so many hosts are being copied for questions that are not in the queue yet. */
  #copying = 0;

  constructor(habits: HostHabits = {}) {
    this.#habits = habits;
  }

  /** Says what would happen to the hosts of a group. */
  async forecast(
    state: ServerState,
    now: Micros,
    question: ForecastQuestion,
    signal?: AbortSignal,
  ): Promise<ForecastAnswer | Refusal> {
    return this.#ask("answer", state, now, question, signal);
  }

  /** Returns the expected course of a rollout; null unless it is running and hosts need it. Call it at the rollout's start. */
  async band(state: ServerState, now: Micros, rolloutId: number): Promise<ForecastBand | null> {
    const rollout = state.rollouts.get(rolloutId);
    if (rollout?.status !== "running") return null;
    const { appId, doneBefore, groupId, progress, startedAt, version } = rollout;
    const done = Math.max(0, (progress.at(-1)?.done ?? 0) - doneBefore);
    const rest = await this.#ask("band", state, now, { appId, groupId, version });
    return "ok" in rest || rest.hosts === 0 ? null : wholeBand(rest, done, now - startedAt);
  }

  /** Cancels all forecasts, and ends the thread. */
  close(): void {
    this.#isClosed = true;
    this.#stop();
    for (const { resolve } of this.#jobs.splice(0)) resolve(CANCELLED);
  }

  async #ask<Task extends keyof Tasks>(
    task: Task,
    state: ServerState,
    now: Micros,
    question: ForecastQuestion,
    signal?: AbortSignal,
  ): Promise<ReturnType<Tasks[Task]> | Refusal> {
    const early = this.#refusal(task, signal, task === "answer" ? this.#copying : 0);
    if (early !== null) return early;
    const size = task === "answer" ? (state.apps.get(question.appId)?.hosts.size ?? 0) : 0;
    this.#copying += size;
    const asked = await caseOf(state, now, question, this.#habits).finally(() => {
      this.#copying -= size;
    });
    if ("ok" in asked) return asked;
    const late = this.#refusal(task, signal, 0);
    if (late !== null) return late;
    return new Promise((resolve) => {
      const cancel = (): void => this.#cancel(job, CANCELLED);
      const job: Job = {
        task,
        asked,
        resolve(result) {
          signal?.removeEventListener("abort", cancel);
          resolve(result as ReturnType<Tasks[Task]> | Refusal);
        },
      };
      signal?.addEventListener("abort", cancel);
      if (this.#jobs.push(job) === 1) this.#runFirst();
    });
  }

  #refusal(task: keyof Tasks, signal: AbortSignal | undefined, copying: number): Refusal | null {
    if (this.#isClosed || signal?.aborted) return CANCELLED;
    const waiting = this.#jobs.filter((job) => job.task === task);
    const hosts = waiting.reduce((sum, { asked }) => sum + asked.initial.ids.length, copying);
    if (waiting.length >= JOBS_MAX[task] || hosts >= HOSTS_MAX) return BUSY;
    return null;
  }

  #cancel(job: Job, reason: Refusal): void {
    const at = this.#jobs.indexOf(job);
    this.#jobs.splice(at, 1);
    job.resolve(reason);
    if (at > 0) return;
    this.#stop();
    this.#runFirst();
  }

  #runFirst(): void {
    clearTimeout(this.#idle);
    const [job] = this.#jobs;
    if (job === undefined) {
      this.#worker?.unref();
      this.#idle = setTimeout(() => this.#stop(), IDLE_MS).unref();
      return;
    }
    try {
      this.#worker ??= this.#start();
      this.#worker.ref();
      this.#worker.postMessage([job.task, job.asked]);
    } catch (error) {
      this.#fail(error);
    }
  }

  #start(): Worker {
    const worker = startThread("service-worker", import.meta.url, {
      resourceLimits: RESOURCE_LIMITS,
    });
    worker.on("message", (result) => {
      if (worker !== this.#worker) return;
      this.#jobs.shift()?.resolve(result);
      this.#runFirst();
    });
    return worker.on("error", (error) => {
      if (worker === this.#worker) this.#fail(error);
    });
  }

  #fail(error: unknown): void {
    const [job] = this.#jobs;
    this.#stop();
    if (job !== undefined) this.#cancel(job, refusal(`The forecast failed: ${String(error)}`));
  }

  #stop(): void {
    clearTimeout(this.#idle);
    void this.#worker?.terminate();
    this.#worker = null;
  }
}

/** Adds the hosts that have got the release since the start of a rollout to the band of its rest. */
function wholeBand(rest: ForecastBand, done: number, elapsed: Micros): ForecastBand {
  const hosts = rest.hosts + done;
  const later = (time: Micros | null): Micros | null => (time === null ? null : elapsed + time);
  const running = rest.running.map((_, percent) => {
    const point = rest.running[Math.ceil((percent * hosts - 100 * done) / rest.hosts)];
    if (point === undefined) return { low: 0, middle: elapsed, high: elapsed };
    return { low: later(point.low), middle: later(point.middle), high: later(point.high) };
  });
  return { hosts, running };
}
