import { type Micros, SECOND } from "../../../kernel/index.js";
import type { LogData, Revision, V3Write } from "../../../models/etcd/index.js";
import type { Entry } from "../../../models/raft/index.js";
import type { Replay } from "../replay.js";
import type { Change } from "../request.js";
import { emptyV3, performV3, type V3Effect, type V3State } from "./v3-model.js";

/** A write of the log with its effect. */
export interface V3Moment {
  readonly write: V3Write;
  /** Who requested it; null without a login. */
  readonly user: string | null;
  readonly effect: V3Effect;
  /** When the first member applied it. */
  readonly at: Micros;
}

/** Members that work are never further behind. */
export const LAG: Micros = SECOND;

/** The v3 store after each entry of the log, according to the model. */
export class V3Timeline {
  readonly moments: V3Moment[] = [];
  /** The last state of each revision. */
  readonly states = new Map<Revision, V3State>();
  readonly #changes = new Map<Revision, readonly Change[]>();
  readonly #byWrite = new Map<string, V3Moment[]>();
  readonly #first: V3State;
  #last: V3State;
  #term = 0;
  /** When the first entry of the last term was applied. */
  ledSince: Micros = 0;

  /** @param ttlMin - the shortest time to live of a lease in seconds */
  constructor(ttlMin: number) {
    this.#first = emptyV3(ttlMin);
    this.#last = this.#first;
    this.states.set(this.#first.revision, this.#first);
  }

  /** Adds the next committed entry. `at` is when the first member applied it. */
  add(entry: Entry<LogData>, at: Micros): void {
    if (entry.term !== this.#term) {
      this.#term = entry.term;
      this.ledSince = at;
    }
    const data = entry.type === "EntryNormal" ? entry.data : null;
    if (data?.kind !== "v3") return;
    const { write } = data;
    const effect = performV3(this.#last, write, data.auth ?? null);
    if (effect === null) return;
    const { state, changes } = effect;
    this.#last = state;
    this.states.set(state.revision, state);
    if (changes.length > 0) this.#changes.set(state.revision, changes);
    const moment = { write, user: data.auth?.user ?? null, effect, at };
    this.moments.push(moment);
    const name = JSON.stringify(write);
    const same = this.#byWrite.get(name);
    if (same === undefined) this.#byWrite.set(name, [moment]);
    else same.push(moment);
  }

  get last(): V3State {
    return this.#last;
  }

  /** The entries with this write that members applied between two times. */
  written(write: V3Write, from: Micros, until: Micros): V3Moment[] {
    const moments = this.#byWrite.get(JSON.stringify(write)) ?? [];
    return moments.filter(({ at }) => at >= from && at <= until);
  }

  /** The store at a time: that of the member that had applied most. */
  at(time: Micros): V3State {
    return this.moments[this.#before(time) - 1]?.effect.state ?? this.#first;
  }

  /** All states that the store had between two times. */
  during(from: Micros, until: Micros): V3State[] {
    const later = this.moments.slice(this.#before(from), this.#before(until));
    return [this.at(from), ...later.map(({ effect }) => effect.state)];
  }

  /** Number of entries that were applied by a time. */
  #before(time: Micros): number {
    let low = 0;
    let high = this.moments.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((this.moments[middle]?.at ?? 0) <= time) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  /** Whether a user's logins ended between two times: by a new password, with the user, or with authentication. */
  voided(user: string | null, from: Micros, until: Micros): boolean {
    return this.moments.some(({ write, effect, at }) => {
      if (at <= from || at > until || typeof effect.reply === "string") return false;
      if (write.op === "auth-disable") return true;
      const isOfUser = write.op === "auth-user-delete" || write.op === "auth-user-change-password";
      return isOfUser && write.name === user;
    });
  }

  /** The changes, as the checks of watches need them. */
  replay(): Replay {
    return { states: new Map(), changes: this.#changes, last: this.#last.revision };
  }
}
