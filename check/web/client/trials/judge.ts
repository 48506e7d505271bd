/** Decides whether a trial has ended as some execution without faults does, one request at a time. */

import type { Micros } from "../../../../core/kernel/index.js";
import type { Driver, Execution, Sent } from "./driver.js";
import type { Trial } from "./kinds.js";
import {
  type Learned,
  type Order,
  serialsOf,
  showsEffect,
  stateAfter,
  type Usual,
} from "./learn.js";
import { hasTimedOut, PATIENCE, Retries } from "./retries.js";
import type { Strike } from "./strike.js";
import type { State } from "./views/index.js";

/** A state that is wrong, or a result that deserves a warning. */
export interface Problem {
  readonly what: string;
  readonly isWarning?: true;
  /** Even a new key does not work, so no later trial could be judged. */
  readonly isFinal?: true;
  /** A view or a new request gets 5xx or no reply. That is wrong whichever views one chooses. */
  readonly isOutage?: boolean;
  /** The service has replied, but has not confirmed a new request. */
  readonly isRefusal?: boolean;
  readonly found?: State;
  readonly allowed?: readonly State[];
  /** A request that shows it, with its reply. */
  readonly evidence?: string | undefined;
  /** Looks again, much later. */
  readonly hasHealed?: () => Promise<boolean>;
}

const isServerError = (status: string): boolean => /^5|^no reply/.test(status);
const statusOf = (sent: Sent | null): string => String(sent?.status ?? "no reply");

export class Judge {
  /** By view, in how many trials it could not be read, because a failed request gave no id. */
  readonly skipped = new Map<number, number>();

  constructor(
    private readonly driver: Driver,
    private readonly learned: Learned,
  ) {}

  #usual(step: number): Usual {
    const usual = this.learned.usuals[step];
    if (usual === undefined) throw new Error(`step ${step} was not learned`);
    return usual;
  }

  /** Null as soon as the views show an allowed state. */
  async #wrongState(
    what: string,
    look: () => Promise<State>,
    allowed: readonly State[],
    time = PATIENCE,
  ) {
    const { comparer } = this.learned;
    let found: State = { before: [], after: [] };
    const hasHealed = async (): Promise<boolean> => {
      found = await look();
      return comparer.isAmong(found, allowed);
    };
    if (await this.driver.eventually(hasHealed, time)) return null;
    const isOutage = allowed.every((each) =>
      comparer
        .differences(found, each)
        .some((one) => one.aspect === "error" && one.found > 0 && isServerError(one.token)),
    );
    return { what, found, allowed, hasHealed, isOutage } satisfies Problem;
  }

  async judge(trial: Trial, { execution, replies }: Strike): Promise<Problem | null> {
    const [own = null, other] = replies;
    if (trial.kind.fault === "resets") return null;
    const problem = await (other === undefined
      ? this.#judgeOne(trial.step, execution, own)
      : this.#judgeRace(trial, execution, own, other));
    if (problem !== null || trial.kind.fault !== "SIGTERM" || own?.isConfirmed) return problem;
    // Most servers do that, so it would bury the warnings of a check that nobody has asked for.
    if (!this.driver.requests.areChosen) return null;
    return { what: "a request under way is dropped at SIGTERM", isWarning: true };
  }

  /** A refusal such as 409 or 500 is right. A request that was confirmed must be one in the matching order too. */
  async #judgeRace(
    { step, kind }: Trial,
    execution: Execution,
    own: Sent | null,
    other: Sent | null,
  ): Promise<Problem | null> {
    const usual = this.#usual(step);
    const twin = kind.rival === "twin" ? "B" : "A";
    const confirmed = `${own?.isConfirmed ? "A" : ""}${other?.isConfirmed ? twin : ""}`;
    const orders: Order[] = twin === "B" ? ["AB", "BA", "A", "B", ""] : ["AA", "A", ""];
    const fitting = serialsOf(usual, orders).filter((each) => each.confirmed.includes(confirmed));
    const name = `two overlapping requests ${this.driver.nameOf(step)}`;
    const allowed = (fitting.length > 0 ? fitting : serialsOf(usual, orders.slice(0, 2))).map(
      ({ state }) => state,
    );
    const { replies } = execution;
    const look = async (): Promise<State> => {
      const state = await this.driver.look(execution);
      if (twin === "B" || this.learned.comparer.isAmong(state, allowed)) return state;
      // Each of two equal requests has given an id, and either may have been the first.
      return this.driver.look({
        ...execution,
        replies: [...replies.slice(0, step), ...replies.slice(step).reverse()],
      });
    };
    if (fitting.length === 0) {
      const found = await look();
      const what = `${name} were both confirmed, although the second is refused if it comes after the first`;
      // With one effect, that is harmless for a second "like", but not for a second order. Only another view could tell.
      const isUnclear = twin === "A" && this.learned.comparer.isAmong(found, allowed);
      return { what, found, allowed, ...(isUnclear && { isWarning: true }) };
    }
    const what = `${name} got ${statusOf(own)} and ${statusOf(other)}, with a result that no order of them gives`;
    const problem = await this.#wrongState(what, look, allowed);
    return problem &&
      allowed.every((each) => this.learned.comparer.admitsFailure(problem.found, each))
      ? null
      : problem;
  }

  async #judgeOne(step: number, execution: Execution, own: Sent | null): Promise<Problem | null> {
    // The server may still be at work on a request that the client has given up.
    if (hasTimedOut(own)) await this.driver.client.sleep(PATIENCE / 2);
    const problem = await (own?.isConfirmed
      ? this.#judgeConfirmed(step, execution)
      : this.#judgeFailed(step, execution));
    if (problem === "done") return null;
    return problem?.isWarning === undefined && problem !== null
      ? problem
      : ((await this.#judgeLaterSteps(step, execution)) ?? problem);
  }

  /** `done`: the state is right, but not the usual one from which the later steps begin. */
  async #judgeConfirmed(step: number, execution: Execution): Promise<Problem | "done" | null> {
    const { comparer } = this.learned;
    const usual = this.#usual(step);
    const problem = await this.#wrongState("", () => this.driver.look(execution), [
      stateAfter(usual, "A"),
    ]);
    if (problem === null) return null;
    if (comparer.admitsFailure(problem.found, stateAfter(usual, "A"))) return "done";
    const isLike = (order: Order): boolean =>
      comparer.isAmong(problem.found, [stateAfter(usual, order)]);
    const how = isLike("")
      ? "shows no effect"
      : isLike("AA")
        ? "took effect twice"
        : "has another result than usual";
    return { ...problem, what: `${this.driver.nameOf(step)} was confirmed, but ${how}` };
  }

  /** A request that failed must have had all its effects or none. Unless it had all, its client sends it again. */
  async #judgeFailed(step: number, execution: Execution): Promise<Problem | "done" | null> {
    const { driver } = this;
    const { comparer } = this.learned;
    const usual = this.#usual(step);
    const [none, once] = [stateAfter(usual, ""), stateAfter(usual, "A")];
    const twice = serialsOf(usual, ["AA"]).map(({ state }) => state);
    let left: State = none;
    const half = await this.#wrongState(
      "",
      async () => (left = await driver.lookWithoutReply(execution)),
      [none, once],
    );
    const unread = left.after.flatMap((look, view) =>
      look === null && once.after[view] ? view : [],
    );
    // If another view shows that nothing was made, there is nothing to read.
    const isClear = left.after.some(
      (look, view) =>
        look !== null && comparer.differences(once, none).some((each) => each.view === view),
    );
    for (const view of isClear || execution.hasSoughtId ? [] : unread)
      this.skipped.set(view, (this.skipped.get(view) ?? 0) + 1);
    if (half !== null && comparer.admitsFailure(half.found, once)) return "done";
    if (half === null && !comparer.isAmong(left, [none])) return null;
    const retries = new Retries(driver, execution, step);
    // A refusal of the retry, as in "exists already", is right if the first try had its effect after all.
    await retries.untilConfirmed(unread.length > 0);
    await driver.client.sleep(driver.delays[step] ?? 0);
    const name = driver.nameOf(step);
    const what = `${name} failed${half ? " and was left half done" : ""}, and a retry does not give the usual result`;
    const problem = await this.#wrongState(what, () => driver.look(execution), [once, ...twice]);
    if (problem !== null)
      return {
        ...problem,
        hasHealed: () => retries.next().then(problem.hasHealed),
      };
    if (half !== null)
      return {
        ...half,
        what: `${name} stays half done unless its client retries`,
        isWarning: true,
        isOutage: false,
      };
    // If no view shows the step, it may rightly have been done twice.
    return showsEffect(comparer, usual) ? null : "done";
  }

  /** Damage that no view shows may show in a later step. */
  async #judgeLaterSteps(step: number, execution: Execution): Promise<Problem | null> {
    const { driver } = this;
    const { comparer, usuals } = this.learned;
    const look = (): Promise<State> => driver.look(execution);
    if (
      step === usuals.length - 1 ||
      !comparer.isAmong(await look(), [stateAfter(this.#usual(step), "A")])
    )
      return null;
    for (let later = step + 1; later < usuals.length; later++) {
      if ((await driver.sendAndWait(execution, later)) === null) return null;
      const what = `after a fault in ${driver.nameOf(step)}, ${driver.nameOf(later)} has another result than usual`;
      const problem = await this.#wrongState(what, look, [stateAfter(this.#usual(later), "A")]);
      if (problem !== null) return problem;
    }
    return null;
  }

  /** Executes a step with a new key and without any fault. Null if that gives the usual state. */
  async #executeCalmly(step: number): Promise<Problem | null> {
    const { driver } = this;
    const execution = await driver.begin(step, false);
    const reply = await driver.sendAndWait(execution, step);
    driver.logInAgainAfter(reply);
    const name = driver.nameOf(step);
    if (!reply?.isConfirmed) {
      const evidence = reply ? driver.describe({ request: name, reply }) : undefined;
      const isOutage = isServerError(statusOf(reply));
      return { what: `a new ${name} fails`, evidence, isOutage, isRefusal: !isOutage };
    }
    const what = `a new ${name} has another result than usual`;
    return this.#wrongState(
      what,
      () => driver.look(execution),
      [stateAfter(this.#usual(step), "A")],
      this.learned.watch,
    );
  }

  /** Null as soon as a step works as usual. */
  async judgeRecovery(step: number, time: Micros = PATIENCE): Promise<Problem | null> {
    let problem = null as Problem | null;
    const hasHealed = async (): Promise<boolean> => {
      problem = await this.#executeCalmly(step);
      return problem === null;
    };
    await this.driver.eventually(hasHealed, time);
    return (
      problem && {
        ...problem,
        what: `the service does not recover: ${problem.what}`,
        isFinal: true,
        hasHealed,
      }
    );
  }
}
