/** Rows find a difference, and the command's own reads decide whether a user could see it. */

import { replyText } from "../../../client/index.js";
import type { Snapshot } from "../stores/index.js";
import { Comparer, differenceLines, lookOf, type State, VIEW_LENGTH_MAX } from "../trials/index.js";
import type { Bench } from "./bench.js";
import type { Step } from "./record.js";
import type { Usual } from "./usual.js";

const OF_LOGIN = /auth|cookie|token|key|session/;
/** A request that has failed uses up ids, and two that overlap may take them in any order. */
const IDS = ["id", "_id", "ID", "pk"];

/** Replaces the last part of a URL that has a new value. The earlier ones name its parents. */
function withLastId(url: string, ids: ReadonlyMap<string, string>): string {
  const parts = url.split(/([/?=&])/);
  const at = parts.findLastIndex((part) => ids.has(part));
  return at < 0 ? url : parts.with(at, ids.get(parts[at] ?? "") ?? "").join("");
}

export class Views {
  /** Whether a reply was so long that only its status was compared. */
  hasOversized = false;
  /** The reads whose URLs have no id of a new row. */
  #unmapped: ReadonlySet<Step> = new Set();
  readonly #comparer: Comparer;
  readonly #known = new Map<Snapshot, State>();
  /** The views whose status differs even between equal states. */
  readonly #distrusted = new Set<number>();

  constructor(
    private readonly bench: Bench,
    private readonly usual: Usual,
    private readonly reads: readonly Step[],
  ) {
    this.#comparer = new Comparer([...IDS, ...(bench.client.workload.ignore ?? [])]);
  }

  /** Learns what varies in the reads. Returns whether any of them shows the effect of the request. */
  async learn(): Promise<boolean> {
    const { once, twins, effects, step } = this.usual;
    if (this.reads.length === 0) return false;
    const earlier = this.reads.filter(({ index }) => index < step.index);
    this.#unmapped = new Set(earlier);
    const twin = twins.get(once) ?? once;
    const ids = effects.idsIn(twin, step.after);
    const [usual, mapped] = [await this.#look(once), await this.#look(twin)];
    // The first order has the same number as the first user, so a small id in a URL may be that of another row.
    const isInDoubt = ({ url }: Step): boolean =>
      url.split(/[/?=&]/).some((part) => /^\d{1,6}$/.test(part) && ids.has(part));
    const doubtful = this.reads.filter(isInDoubt);
    this.#unmapped = new Set([...earlier, ...doubtful]);
    const plain = doubtful.length === 0 ? mapped : await this.#look(twin);
    const distanceOf = (look: State, read: Step): number =>
      this.#comparer.differences(look, usual).filter(({ view }) => this.reads[view] === read)
        .length;
    const ofOthers = doubtful.filter((read) => distanceOf(plain, read) <= distanceOf(mapped, read));
    this.#unmapped = new Set([...earlier, ...ofOthers]);
    const after = this.reads.map(
      (read, i) => (ofOthers.includes(read) ? plain : mapped).after[i] ?? null,
    );
    this.#learn(usual, { before: [], after });
    const before = await this.#look(effects.before);
    this.#known.set(once, usual).set(effects.before, before);
    return !this.#comparer.isAmong(this.#trusted(usual), [before]);
  }

  /** The lines that show a state beside the allowed ones; null if no read tells them apart. It leaves any rows behind. */
  async difference(
    state: Snapshot,
    allowed: readonly Snapshot[],
    onlyErrors = false,
  ): Promise<string[] | null> {
    if (this.reads.length === 0) return null;
    const first = await this.#look(state);
    for (const each of allowed)
      if (!this.#known.has(each)) this.#known.set(each, await this.#look(each));
    const known = allowed.flatMap((each) => this.#known.get(each) ?? []);
    if (!this.#differs(first, known, onlyErrors)) return null;
    // A server's memory may have changed since those reads, so all are made again, between two of the state in doubt.
    const before = await this.#look(state);
    const usual: State[] = [];
    for (const each of allowed) {
      const look = await this.#look(each);
      this.#learn(look, await this.#look(this.usual.twins.get(each) ?? each));
      this.#known.set(each, look);
      usual.push(look);
    }
    const after = await this.#look(state);
    this.#learn(before, after);
    if (!this.#differs(after, usual, onlyErrors)) return null;
    const { bench } = this;
    return differenceLines(
      this.#comparer,
      this.#trusted(after),
      usual,
      ({ request, reply }) => `${request} got ${bench.quote(reply)}`,
    );
  }

  #differs(look: State, usual: readonly State[], onlyErrors: boolean): boolean {
    const [found, comparer] = [this.#trusted(look), this.#comparer];
    return usual.every((each) => {
      const differences = comparer.differences(found, each);
      return onlyErrors
        ? differences.some(
            (one) => one.aspect === "error" && one.found > 0 && !one.token.startsWith("4"),
          )
        : differences.length > 0 && !comparer.admitsFailure(found, each);
    });
  }

  #trusted({ before, after }: State): State {
    return { before, after: after.map((look, view) => (this.#distrusted.has(view) ? null : look)) };
  }

  #learn(one: State, other: State): void {
    for (const { view } of this.#comparer.learn(this.#trusted(one), other))
      this.#distrusted.add(view);
    this.#comparer.learn(this.#trusted(one), other);
  }

  /** Sends the reads with the login of the write, and with the ids that its rows have in this state. */
  async #look(state: Snapshot): Promise<State> {
    const { bench } = this;
    const { step, effects } = this.usual;
    const login = Object.entries(step.headers).filter(([name]) => OF_LOGIN.test(name));
    const ids = effects.idsIn(state, step.after);
    const after: State["after"][number][] = [];
    await bench.rewind(state);
    for (const read of this.reads) {
      const url = this.#unmapped.has(read) ? read.url : withLastId(read.url, ids);
      const call = { ...read, url, headers: { ...read.headers, ...Object.fromEntries(login) } };
      const reply = await bench.send(call);
      if (reply.headers === undefined) await bench.recover(call);
      const comparesBody = replyText(reply).length <= VIEW_LENGTH_MAX;
      this.hasOversized ||= !comparesBody;
      after.push(lookOf(bench.short(call), reply, 0, comparesBody));
    }
    return { before: [], after };
  }
}
