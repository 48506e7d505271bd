import { relative } from "node:path";
import { nextTick } from "node:process";
import { fileURLToPath } from "node:url";
import { type Micros, SECOND } from "../../../core/kernel/index.js";
import { factFields, formatDuration, type Now } from "../../../core/view/index.js";
import { DaemonWorld } from "../../daemons/index.js";
import type { Scenario, ScriptStep, TestAction } from "../../scenario/index.js";
import { type Run, type Script, Simulation } from "../../simulation/index.js";
import { type Property, PropertyMistake } from "../properties/property.js";
import { nextSecond } from "./property-monitor.js";
import { CallLost, type Wait, WaitTimeout, WatchedPromise } from "./test-waits.js";
import type { WatchedRun } from "./watched-run.js";

/** The body of a test, as a property of kind `sometimes`: it is true in the runs in which the body reaches its end. */
export interface TestProperty extends Property {
  readonly body: (run: TestRun) => Promise<unknown>;
}

export const testAmong = (properties: readonly Property[] = []): TestProperty | undefined =>
  properties.find((each): each is TestProperty => "body" in each);

/** A test begins when all hosts have booted. */
export const beginOfTest = ({ hosts }: Scenario): Micros =>
  Math.max(0, ...hosts.map(({ boot }) => boot.high));

/** Before an `eventually` is judged: for TCP's backoff, and then for a lease to expire. */
const CALM: Micros = 30 * SECOND;

/** A loop of waits that end at once would take days to reach the limit of time. */
const WAITS_MAX = 100_000;

const FOREIGN =
  "during: the test waits for something outside of the simulation, such as a timer, a file or a request. Await only the calls of world: world.sleep() lets time pass, and world.call() runs code on a host. Do other work before check()";

/** Node calls a tick of a microtask once no other microtask is left. The event loop does not run, so nothing real can finish. */
const drained = (): Promise<void> =>
  new Promise((resolve) => queueMicrotask(() => nextTick(resolve)));

/** The first line of the user's code in the stack of an error; "" if there is none. */
function placeOf({ stack = "" }: Error): string {
  const frames = stack.matchAll(
    /^\s+at (?:.*\()?(?:async )?(file:.+|\/.+|\w:\\.+):(\d+):\d+\)?$/gm,
  );
  const [, file, line] = frames.find(([frame]) => !frame.includes("node_modules")) ?? [];
  if (file === undefined) return "";
  return `${relative(".", file.startsWith("file:") ? fileURLToPath(file) : file)}:${line}`;
}

interface OpenWait extends Wait {
  readonly since: Micros;
  readonly settle: Pick<PromiseWithResolvers<unknown>, "resolve" | "reject">;
}

/** Runs the body of a test beside one run. Time stands still while the body runs, and its actions take effect 1 µs later. */
export class TestRun {
  readonly #watched: WatchedRun;
  readonly #simulation: Run;
  readonly #script: Script;
  readonly #open = new Set<OpenWait>();
  readonly #promises = new Map<WatchedPromise<unknown>, string>();
  readonly #answers = new Map<number, { readonly outcome: string; readonly value: string }>();
  #ending: PromiseSettledResult<unknown> | null = null;
  /** `PropertyMonitor.changes` when the waits were last polled. */
  #polled = -1;
  /** Whether other runs have the event loop, so that only something real can have resumed the body. */
  #isSuspended = false;

  /** @param nextStop - how far the run may advance; null once its verdict is known */
  constructor(
    watched: WatchedRun,
    private readonly nextStop: () => Micros | null,
  ) {
    const { simulation } = watched;
    if (simulation.script === null) throw new RangeError("a test needs a scenario with a script");
    this.#watched = watched;
    this.#simulation = simulation;
    this.#script = simulation.script;
    if (!(simulation instanceof Simulation)) return;
    simulation.listen((_host, kind, data) => {
      if (kind !== "test.answered") return;
      const answer = factFields(kind, data);
      this.#answers.set(answer.step, answer);
    });
  }

  get scenario(): Scenario {
    return this.#simulation.scenario;
  }

  get at(): Micros {
    return this.#simulation.at;
  }

  get now(): Now {
    return this.#watched.monitor.nowAt(this.at);
  }

  /** The steps that repeat the run. They end it where it has ended, even if the body has not. */
  get script(): readonly ScriptStep[] {
    const { steps } = this.#script;
    if (steps.at(-1)?.does.kind === "end") return steps;
    const at = this.at + 1;
    return [...steps, { at, text: "was stopped", does: { kind: "end", endsAt: at } }];
  }

  /** Returns the number of the step. */
  act(text: string, does: TestAction): number {
    if (this.#isSuspended) throw new PropertyMistake(FOREIGN);
    if (this.#ending !== null && does.kind !== "end")
      throw new PropertyMistake("during: the world was used after the end of its test");
    const simulation = this.#simulation;
    if (
      does.kind === "operate" &&
      simulation instanceof DaemonWorld &&
      simulation.needsOs(does.action)
    )
      throw new PropertyMistake(
        `during: ${does.action.kind} needs an OS, which daemons without etcd lack; remove etcd: false`,
      );
    const step = { at: this.at + 1, text, does };
    if (simulation instanceof Simulation) simulation.addStep(step);
    else this.#script.steps.push(step);
    return this.#script.steps.length - 1;
  }

  /** The reply to the call of a step, if it has come. */
  answerTo(step: number): { readonly outcome: string; readonly value: string } | undefined {
    return this.#answers.get(step);
  }

  /** The wait is first polled after the actions before it have taken effect. */
  wait<Value>(wait: Wait<Value>): Promise<Value> {
    if (this.#isSuspended) throw new PropertyMistake(FOREIGN);
    if (this.#promises.size >= WAITS_MAX)
      throw new PropertyMistake(
        `during: the test has waited ${WAITS_MAX} times, last in ${wait.text}; end its loop`,
      );
    const promise = new WatchedPromise<unknown>((resolve, reject) => {
      this.#open.add({ ...wait, since: this.at, settle: { resolve, reject } });
    });
    promise.silence();
    this.#promises.set(promise, wait.text);
    return promise as Promise<Value>;
  }

  /**
   * Advances the run until the body or the run has ended. The caller must await the promises that it yields.
   *
   * @param needsCalm - whether the run goes on after the body, until the faults are over and the cluster could recover
   */
  *drive(test: TestProperty, needsCalm: boolean): Generator<Promise<void> | undefined> {
    const begin = beginOfTest(this.scenario);
    while (this.at < begin) if (!(yield* this.#advance(begin, false))) return;
    void Promise.allSettled([test.body(this)]).then(([ending]) => {
      this.#ending = ending;
    });
    for (yield drained(); this.#ending === null; yield drained()) {
      if (this.#open.size === 0) throw new PropertyMistake(FOREIGN);
      if (!(yield* this.#awaitAny())) return;
    }
    if (this.#ending.status === "rejected") return this.#fail(this.#ending.reason);
    for (const [{ isAwaited }, text] of this.#promises)
      if (!isAwaited) throw new PropertyMistake(`during: the test did not await world.${text}`);
    this.#watched.monitor.reached.add(test);
    this.act("ended", { kind: "end", endsAt: this.#endOfRun(needsCalm) });
  }

  /** Advances until a wait has ended. Returns false if the run ends first. */
  *#awaitAny(): Generator<Promise<void> | undefined, boolean> {
    const waits = [...this.#open];
    const isWatching = waits.some((wait) => wait.isWatching);
    const deadline = Math.min(...waits.map((wait) => wait.deadline));
    const first = this.at + 1;
    for (
      let until = first;
      yield* this.#advance(until, isWatching);
      until = Math.max(deadline, first)
    ) {
      if (this.#poll()) return true;
      if (this.at % SECOND === 0) yield;
    }
    if (this.at >= this.#script.endsAt) {
      const [limit, last] = [formatDuration(this.#script.endsAt), waits[0]?.text];
      const advice = "end its loop, or raise the option duration";
      this.#fail(new WaitTimeout(`after ${limit} it still waited in ${last}; ${advice}`));
    }
    return false;
  }

  /** Returns whether the run goes on. @param stopsAtNews - whether to return at the first time at which `now` may change */
  *#advance(until: Micros, stopsAtNews: boolean): Generator<Promise<void>, boolean> {
    const simulation = this.#simulation;
    const most = this.nextStop();
    if (most === null) return false;
    let stop = Math.min(most, until, nextSecond(this.at));
    if (simulation instanceof Simulation) {
      const ready = simulation.whenReady(stop, stopsAtNews);
      this.#isSuspended = true;
      if (ready !== undefined) yield ready;
      this.#isSuspended = false;
      stop = simulation.prepareAdvance(stop, stopsAtNews);
    } else if (stopsAtNews) stop = Math.min(stop, simulation.nextAt);
    return this.#watched.advance(stop) && this.nextStop() !== null;
  }

  /** Returns whether a wait has ended. */
  #poll(): boolean {
    const { at } = this;
    const { changes } = this.#watched.monitor;
    const hasChanged = changes !== this.#polled || at % SECOND === 0;
    this.#polled = changes;
    const before = this.#open.size;
    for (const wait of this.#open) {
      const isOverdue = at >= wait.deadline;
      if (!hasChanged && !isOverdue && at > wait.since + 1) continue;
      try {
        const result = wait.poll(isOverdue);
        if (result === null) continue;
        wait.settle.resolve(result.value);
      } catch (error) {
        if (error instanceof PropertyMistake) throw error;
        wait.settle.reject(error);
      }
      this.#open.delete(wait);
    }
    return this.#open.size < before;
  }

  #fail(error: unknown): void {
    if (error instanceof PropertyMistake) throw error;
    const { at } = this;
    const { monitor } = this.#watched;
    this.#simulation.stop();
    // The rest of the test has no basis, but what has happened so far is judged.
    if (error instanceof CallLost) return;
    if (error instanceof WaitTimeout)
      monitor.broken ??= { kind: "eventually", name: "the test ends", detail: error.message, at };
    else {
      const place = error instanceof Error ? placeOf(error) : "";
      const detail = `${String(error).trim().replace(/\n+/g, "\n")}${place && `\nat ${place}`}`;
      monitor.broken ??= { kind: "always", name: "the test passes", detail, at };
    }
  }

  /** No entry of the timeline is left out. */
  #endOfRun(needsCalm: boolean): Micros {
    const last = Math.max(this.at + 1, this.scenario.timeline.at(-1)?.at ?? 0);
    if (!needsCalm) return last;
    const own = this.#script.steps.map(({ at, does }) =>
      does.kind === "fault" ? at + does.duration : at,
    );
    const drawn = this.#simulation.plan.faults.map(({ at, duration }) => at + duration);
    return nextSecond(Math.max(last, ...own, ...drawn) + CALM);
  }
}
