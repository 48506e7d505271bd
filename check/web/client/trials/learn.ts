/** Executes the steps without faults, to learn their points, how long their effects take, and the right states. */
import { type Micros, SECOND } from "../../../../core/kernel/index.js";
import { type Driver, type Execution, NoVerdict } from "./driver.js";
import { Comparer, type State, shortPath, type Twin } from "./views/index.js";
import type { Point } from "./wire.js";

/** Which twins of a step are sent, one after the other. */
export type Order = "" | "A" | "B" | "AA" | "AB" | "BA";

/** How an order ends. */
export interface Serial {
  readonly state: State;
  /** The twins that were confirmed, sorted. */
  readonly confirmed: string;
}

/** What is usual for one step. */
export interface Usual {
  readonly points: readonly Point[];
  /** Those of reading the views before the step, with empty caches. */
  readonly viewPoints: readonly Point[];
  /** Whether work goes on after the reply. */
  readonly isLate: boolean;
  /** Without `{value}` there is no twin B. */
  readonly serials: ReadonlyMap<Order, Serial>;
  /** The same if the second request does not wait for the work of the first. A queue may merge equal jobs then. */
  readonly hastySerials: ReadonlyMap<Order, Serial>;
}

export interface Learned {
  readonly comparer: Comparer;
  readonly usuals: readonly Usual[];
  /** How long a statement of a step may be in coming. */
  readonly watch: Micros;
}

/** Most workers look for jobs every few seconds. Some do each minute, but waiting for that costs CPU. */
const WATCHES: readonly Micros[] = [12 * SECOND, 70 * SECOND];
/** For work that the reply did not wait for, but that began at once. */
const MOMENT: Micros = SECOND / 20;

export function stateAfter({ serials }: Usual, order: Order): State {
  const serial = serials.get(order);
  if (serial === undefined) throw new Error(`the order "${order}" was not executed`);
  return serial.state;
}

/** All ways in which these orders end. */
export const serialsOf = ({ serials, hastySerials }: Usual, orders: readonly Order[]): Serial[] =>
  orders.flatMap((order) => [serials.get(order) ?? [], hastySerials.get(order) ?? []].flat());

export const showsEffect = (comparer: Comparer, usual: Usual): boolean =>
  !comparer.isAmong(stateAfter(usual, "A"), [stateAfter(usual, "")]);

/** A step may only prepare later ones, as the sign-up of a buyer does. The last one must show. */
export async function learn(driver: Driver): Promise<Learned> {
  let doubt: unknown;
  for (const watch of WATCHES) {
    try {
      const learned = await new Learner(driver, watch).learn();
      if (watch === WATCHES.at(-1) || !(await changesLater(driver, learned))) return learned;
    } catch (error) {
      if (!(error instanceof Unclear)) throw error;
      doubt = error;
    }
  }
  throw doubt;
}

/** The views may be clear after a longer wait. */
class Unclear extends NoVerdict {}

/** Whether the words of an execution still spread after the short watch. */
async function changesLater(driver: Driver, { comparer, usuals }: Learned): Promise<boolean> {
  const execution = await driver.begin(usuals.length, false);
  const early = await driver.look(execution);
  await driver.client.sleep(WATCHES.at(-1) ?? 0);
  return !comparer.isAmong(await driver.look(execution), [early]);
}

class Learner {
  readonly #comparer: Comparer;

  constructor(
    private readonly driver: Driver,
    private readonly watch: Micros,
  ) {
    this.#comparer = new Comparer(driver.requests.ignore);
  }

  async learn(): Promise<Learned> {
    const { driver, watch } = this;
    const { client, wire, requests } = driver;
    // What the start and the login have stored says nothing about the steps.
    wire.mayExpire = false;
    await client.sleep(watch);
    wire.isIdle = true;
    await client.sleep(watch);
    wire.isIdle = false;
    const usuals: Usual[] = [];
    for (const step of requests.steps.keys()) usuals.push(await this.#learnStep(step));
    const last = usuals.at(-1);
    if (last !== undefined && !showsEffect(this.#comparer, last))
      throw new Unclear(
        `no view shows an effect of ${driver.nameOf(usuals.length - 1)}; add a --view that does`,
      );
    return { comparer: this.#comparer, usuals, watch };
  }

  #expectEqual(one: State, other: State, step: number): void {
    const [difference] = this.#comparer.learn(one, other);
    if (difference === undefined) return;
    const view = this.driver.client.hide(this.driver.requests.views[difference.view] ?? "");
    const advice =
      difference.aspect === "error"
        ? `it sometimes gets ${difference.token}`
        : `the request's word is not always in ${shortPath(difference)}. If that is a list with pages, read one entry or the newest first`;
    throw new Unclear(
      `even without faults, "${view}" differs after equal requests ${this.driver.nameOf(step)}: ${advice}`,
    );
  }

  async #pointsDuring(work: () => Promise<unknown>): Promise<Point[]> {
    const points: Point[] = [];
    this.driver.wire.onPoint = (point) => void points.push(point);
    await work();
    this.driver.wire.onPoint = null;
    return points;
  }

  /** One execution that is watched for long. */
  async #observe(step: number) {
    const { driver } = this;
    const cold = await driver.begin(step, false);
    const viewPoints = await this.#pointsDuring(() => driver.look(cold));
    const execution = await driver.begin(step);
    let repliedAt = 0;
    const points = await this.#pointsDuring(async () => {
      const sent = await driver.send(execution, step);
      if (!sent?.isConfirmed)
        throw new Unclear(
          `even without faults, ${driver.nameOf(step)} works only once or sometimes${sent ? `: it got ${driver.client.quote(sent)}` : ""}. Each execution needs its own data, so give the steps a {key}`,
        );
      driver.usualReplies[step] = sent;
      repliedAt = driver.client.now;
      await driver.client.sleep(this.watch);
    });
    const state = await driver.look(execution);
    // A view may count its readers, or show an age.
    await driver.client.sleep(2 * SECOND);
    this.#expectEqual(state, await driver.look(execution), step);
    return { points, viewPoints, state, repliedAt };
  }

  /** The second execution follows the first one's effect at once, and so waits for a whole round of a worker that polls. */
  async #delayOfViews(step: number, usual: State): Promise<Micros> {
    const { driver } = this;
    let longest = 0;
    for (let round = 0; round < (longest > 0 ? 3 : 1); round++) {
      const execution = await driver.begin(step);
      await driver.send(execution, step);
      const repliedAt = driver.client.now;
      await driver.client.sleep(MOMENT);
      for (let waited = 0; waited < this.watch && !(await this.#shows(execution, usual));) {
        await driver.client.sleep(Math.max(SECOND / 4, Math.floor(waited / 4)));
        waited = driver.client.now - repliedAt;
        longest = Math.max(longest, waited);
      }
    }
    return longest;
  }

  async #shows(execution: Execution, usual: State): Promise<boolean> {
    return this.#comparer.isAmong(await this.driver.look(execution), [usual]);
  }

  async #learnStep(step: number): Promise<Usual> {
    const { driver } = this;
    const [first, second] = [await this.#observe(step), await this.#observe(step)];
    this.#expectEqual(first.state, second.state, step);
    // The others were chance, such as the first statements of a new connection.
    const common = (own: readonly Point[], others: readonly Point[]): Point[] =>
      own.filter(({ name }) => others.some((each) => each.name === name));
    const points = common(second.points, first.points);
    const lags = [first, second].flatMap((each) =>
      common(each.points, points).map(({ at }) => at - each.repliedAt),
    );
    const lag = Math.max(...lags, await this.#delayOfViews(step, second.state));
    const isLate = lag > 0;
    driver.delays[step] = isLate ? Math.min(this.watch, 2 * lag + 2 * SECOND) : MOMENT;
    const hasTwin = driver.requests.steps[step]?.includes("{value}");
    const [serials, hastySerials] = [new Map<Order, Serial>(), new Map<Order, Serial>()];
    for (const order of hasTwin
      ? (["", "A", "B", "AA", "AB", "BA"] as const)
      : (["", "A", "AA"] as const)) {
      const [one, other] = [await this.#execute(step, order), await this.#execute(step, order)];
      this.#expectEqual(one.state, other.state, step);
      serials.set(order, other);
      if (isLate && order.length > 1)
        hastySerials.set(order, await this.#execute(step, order, true));
    }
    return {
      points,
      viewPoints: common(second.viewPoints, first.viewPoints),
      isLate,
      serials,
      hastySerials,
    };
  }

  async #execute(step: number, order: Order, isHasty = false): Promise<Serial> {
    const { driver } = this;
    const execution = await driver.begin(step);
    const confirmed: Twin[] = [];
    for (const [place, letter] of [...order].entries()) {
      const twin = letter === "A" ? "A" : "B";
      const sent = await (isHasty && place === 0
        ? driver.send(execution, step, twin)
        : driver.sendAndWait(execution, step, twin));
      if (sent?.isConfirmed) confirmed.push(twin);
    }
    return { state: await driver.look(execution), confirmed: confirmed.sort().join("") };
  }
}
