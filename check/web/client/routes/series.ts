/** Runs the trials of one request, and keeps the findings that repeat. */
import { type Micros, SECOND } from "../../../../core/kernel/index.js";
import type { TrialFinding } from "../../../../sim/runs/index.js";
import type { RouteKind } from "../../../../sim/scenario/index.js";
import type { Snapshot } from "../stores/index.js";
import {
  confirms,
  HEALING_STATEMENTS_MAX,
  heldInSqlite,
  isWriteReply,
  isWriteRequest,
  messages,
  Story,
  tellingFileCalls,
} from "../trials/index.js";
import { type Bench, isUnserved, Untested } from "./bench.js";
import { type Court, type Difference, judgeFault, judgeRace } from "./judge.js";
import { type Outcome, rowsAt, strike, type Trial } from "./strike.js";
import type { Usual } from "./usual.js";

/** A difference that matters, and has repeated. */
export interface Found {
  readonly finding: TrialFinding;
  /** Puts its rows back, and waits for them to heal. Gives how long that has taken, or null. */
  heal(time: Micros): Promise<Micros | null>;
}

/** What the trials of one route have given. */
export interface Account {
  trials: number;
  missed: number;
  unrepeated: number;
  readonly notes: Set<string>;
  /** What its trials do not cover. Each follows "but". */
  readonly gaps: Set<string>;
  /** At most one of each kind. */
  readonly found: Map<RouteKind, Found>;
}

/** Each costs a start of the application. */
const KILLS_MAX = 6;
/** For a retry that a server keeps in its memory. A longer wait would let the recorded logins expire. */
const FIRST_WAIT: Micros = 40 * SECOND;

export class Series {
  /** Whether a trial has left rows that no read has told from the usual ones. */
  hasNote = false;
  /** The outcomes that have been judged. Most points of a request lead to the same few. */
  readonly #judged = new Set<string>();
  readonly #court: Court;

  /** @param isDue - whether findings of a kind are wanted. It may throw, to end the trials */
  constructor(
    private readonly bench: Bench,
    private readonly usual: Usual,
    views: Court["views"],
    private readonly account: Account,
    private readonly isDue: (kind: RouteKind) => boolean,
  ) {
    this.#court = { usual, views, retry: (state) => this.#retry(state) };
  }

  async run(): Promise<void> {
    const { bench, usual } = this;
    const { effects, once, step, delay } = usual;
    const points = messages(usual);
    for (const rival of usual.rivals)
      for (const point of [...points.filter(isWriteRequest), ...heldInSqlite(usual), null])
        await this.#try({ rival, point });
    for (const point of points.filter((each) => each.kind === "request" || isWriteReply(each)))
      await this.#try({ fault: "reset", point });
    for (const point of await this.#killPoints()) await this.#try({ fault: "SIGKILL", point });
    // If the server's memory has drifted away from the rows, then the trials have proved nothing.
    const { reply, state } = await this.#retry(step.before, delay);
    if (!confirms(reply, usual.reply) || !effects.isAmong(state, [once]))
      throw new Untested(
        `it no longer has its usual effect after ${this.account.trials} trials, and got ${bench.quote(reply)}`,
      );
  }

  /** A kill is tried only where it would leave rows that no reset has left. For SQLite, the file calls of its commits stand in. */
  async #killPoints(): Promise<Usual["points"]> {
    const { bench, usual } = this;
    const { effects, once } = usual;
    const chosen = bench.stores.hasFiles ? tellingFileCalls(usual.points).slice(1) : [];
    const commits = messages(usual).filter((each) => isWriteReply(each) && !each.isUncommitted);
    const seen = new Set(this.#judged);
    for (const point of this.#wants("half-done") ? commits.slice(0, -1) : []) {
      const left = await rowsAt(bench, usual, point);
      const key = left && `${[false, effects.effectOf(left)]}`;
      if (!left || !key || seen.has(key) || effects.isAmong(left, [once, effects.before])) continue;
      seen.add(key);
      chosen.push(point);
    }
    if (chosen.length > KILLS_MAX)
      this.account.gaps.add(
        `it was killed after only ${KILLS_MAX} of its ${chosen.length} commits`,
      );
    return chosen.slice(-KILLS_MAX);
  }

  #wants(kind: RouteKind): boolean {
    return this.isDue(kind) && !this.account.found.has(kind);
  }

  /** A pool may hand out a broken connection once more. */
  async #retry(state: Snapshot, delay = this.usual.delay): ReturnType<Court["retry"]> {
    const { bench, usual } = this;
    await bench.rewind(state);
    const first = await bench.execute(usual.step, delay);
    if (!isUnserved(first.reply)) return first;
    await bench.recover(usual.step);
    await bench.rewind(state);
    return bench.execute(usual.step, delay);
  }

  #judge(trial: Trial, outcome: Outcome): Promise<Difference | null> {
    return "rival" in trial
      ? judgeRace(this.#court, trial.rival, outcome)
      : judgeFault(this.#court, outcome);
  }

  async #try(trial: Trial): Promise<void> {
    const { bench, usual, account } = this;
    const kinds: RouteKind[] = "rival" in trial ? ["race"] : ["half-done", "wrong-effect"];
    if (!kinds.some((kind) => this.#wants(kind))) return;
    const outcome = (await strike(bench, usual, trial)) ?? (await strike(bench, usual, trial));
    account.trials++;
    if (outcome === null) return void account.missed++;
    const { reply, other, state } = outcome;
    const ofRival =
      "rival" in trial ? [trial.rival.step.index, other && confirms(other, trial.rival.reply)] : [];
    const key = `${[...ofRival, confirms(reply, usual.reply), usual.effects.effectOf(state)]}`;
    if (this.#judged.has(key)) return;
    this.#judged.add(key);
    const difference = await this.#judge(trial, outcome);
    if (difference === null || !this.#wants(difference.kind)) return;
    this.hasNote ||= difference.shown === null;
    if (difference.shown === null) return void account.notes.add(difference.what);
    const found = await this.#repeat(trial, difference.kind);
    if (found === null) {
      account.unrepeated++;
      account.gaps.add(`a finding (${difference.kind}) did not repeat`);
    } else if ((await found.heal(FIRST_WAIT)) !== null)
      account.notes.add(`${difference.what}, for some seconds`);
    else account.found.set(difference.kind, found);
  }

  /** The second try gets the story and the user's line. */
  async #repeat(trial: Trial, kind: RouteKind): Promise<Found | null> {
    const { bench, usual } = this;
    const { route } = usual.step;
    const story = new Story(bench.client, `${route}: ${kind}`, true);
    bench.story = story;
    const outcome = await strike(bench, usual, trial).finally(() => (bench.story = null));
    const difference = outcome && (await this.#judge(trial, outcome));
    if (!outcome || difference?.kind !== kind || difference.shown === null) return null;
    const { what, state, allowed, shown } = difference;
    const rows = usual.effects.describe(state, kind === "race" ? allowed : [usual.once]);
    const evidence = [...shown, ...rows].map(bench.client.hide);
    const { cause } = outcome;
    return {
      finding: {
        trial: story.trial,
        route,
        what: `${route} ${what}`,
        cause,
        rows: story.rows,
        evidence,
      },
      heal: (time) => this.#heal(difference, time),
    };
  }

  /** Only the tables that were wrong count, because much else may age meanwhile. */
  async #heal({ state, allowed, shown }: Difference, time: Micros): Promise<Micros | null> {
    const { client, wire, stores } = this.bench;
    const { effects } = this.usual;
    const keys = effects.tablesThatDiffer(state, allowed);
    const [beganAt, statementsMax] = [client.now, wire.statementCount + HEALING_STATEMENTS_MAX];
    let now = state;
    await stores.rewind(state);
    for (let pause = SECOND; client.now < beganAt + time && wire.statementCount < statementsMax;) {
      await client.sleep(pause);
      pause = Math.min(2 * pause, FIRST_WAIT / 2);
      now = await stores.read();
      if (effects.isAmong(now, allowed, keys)) return client.now - beganAt;
    }
    if (effects.isAmong(now, [state], keys) || shown?.length === 0) return null;
    const isKept = ([key]: readonly [string, unknown]): boolean => !keys.has(key);
    const tables = [
      ...[...state.tables].filter(isKept),
      ...[...now.tables].filter((each) => !isKept(each)),
    ];
    const mended = { tables: new Map(tables), counters: now.counters };
    return (await this.#court.views.difference(mended, allowed)) === null
      ? client.now - beganAt
      : null;
  }
}
