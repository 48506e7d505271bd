import {
  type CasRegisterInput,
  type CasRegisterOutput,
  casRegister,
  checkLinearizable,
  type Model,
  type Operation,
  type RegisterInput,
  type RegisterOutput,
  register,
} from "../../core/clients/linearizability/index.js";
import {
  claimsOf,
  fieldsOf,
  type Now,
  noteRelevant,
  printable,
  type Said,
} from "../../core/view/index.js";
import { Breach, ofHistory, type Predicate, PropertyMistake } from "../../sim/runs/index.js";
import { CALLS_OF, CONTENDERS, RESULTS_OF } from "../report/index.js";

/** Steps after which the search for an order gives up: a few seconds. */
const STEPS_MAX = 5_000_000;

/** No value is said twice under this word, by any copy: `unique("issued")`. */
export function unique(what: string): Predicate {
  needWords("unique", what);
  /** By the first claim of a run, the claims that were compared, by their values. */
  const compared = new WeakMap<Said, Map<string, Said>>();
  const check = (said: readonly Said[]): void => {
    if (said[0] === undefined) return;
    const first = compared.getOrInsert(said[0], new Map<string, Said>());
    for (const claim of said.slice(first.size)) {
      const earlier = first.get(keyOf(claim.value));
      if (earlier === undefined) first.set(keyOf(claim.value), claim);
      else {
        const value = shown(claim.value);
        const text = /ed$/.test(what) ? `${value} was ${what}` : `${what} ${value} was said`;
        throw new Breach(`${text} twice`, [earlier, claim]);
      }
    }
  };
  return reading(what, (now) => {
    check(now.said(what));
    return true;
  });
}

/**
 * Of the copies that execute, at most one has last said a true value under this word: `say("leads", true)`. A paused
 * copy cannot take its claim back, so it counts only when it resumes.
 */
export function oneLeader(what = "leads"): Predicate {
  needWords("oneLeader", what);
  return reading(what, (now) => {
    const claims = claimsOf(now);
    const leaders = claims.living
      .filter((copy) => !claims.isPaused(copy))
      .flatMap(({ latest }) => latest.get(what) ?? [])
      .filter(({ value }) => value === undefined || Boolean(value))
      .sort((a, b) => a.seq - b.seq);
    noteRelevant(now, `true claims of "${what}"`, leaders.length);
    const [one, other] = leaders;
    if (one === undefined || other === undefined) return true;
    throw new Breach(`${one.who} and ${other.who} led at the same time`, [one, other]);
  });
}

/**
 * At most one copy is between `say(enter)` and `say(leave)`. A value names the lock, if there are several. A process
 * that ends has left, but a paused one has not.
 */
export function exclusive(enter = "enter", leave = "leave"): Predicate {
  needWords("exclusive", enter, leave);
  return reading(enter, (now) => {
    const since = new Map(claimsOf(now).living.map((copy) => [copy.name, copy.since]));
    const contenders = new Set(now.said(enter).map(({ who }) => who));
    if (contenders.size > 0) noteRelevant(now, CONTENDERS, contenders.size);
    const inside = new Map<string, Said>();
    for (const claim of inOrder(now.said(enter), now.said(leave))) {
      if (claim.seq < (since.get(claim.who) ?? Number.POSITIVE_INFINITY)) continue;
      const place = keyOf([claim.who, claim.value]);
      if (claim.what === enter) inside.set(place, claim);
      else inside.delete(place);
    }
    const holders = new Map<string, Said>();
    for (const claim of inside.values()) {
      const holder = holders.get(keyOf(claim.value));
      holders.set(keyOf(claim.value), claim);
      if (holder === undefined) continue;
      const lock = claim.value === undefined ? "the lock" : shown(claim.value);
      const text = `${holder.who} and ${claim.who} held ${lock} at the same time`;
      throw new Breach(text, [holder, claim]);
    }
    return true;
  });
}

type Input = CasRegisterInput & { readonly key: string };
type Step = Operation<Input, CasRegisterOutput>;

const REGISTERS: Model<number | null, Input, CasRegisterOutput> = {
  ...casRegister,
  init: () => 0,
  partition: ({ key }) => key,
};

type PlainInput = RegisterInput & { readonly key: string };

/** Without swaps, the search can look ahead. Otherwise twenty writes that have waited for the end of an outage are too many. */
const PLAIN_REGISTERS: Model<number | null, PlainInput, RegisterOutput> = {
  ...register,
  init: () => 0,
  partition: ({ key }) => key,
};

const isPlain = (step: Step): step is Operation<PlainInput, RegisterOutput> =>
  step.input.op !== "cas";

/**
 * The operations that programs say have an order that respects real time and explains all results.
 * docs/reference/properties.md has the values of `call` and `return`.
 */
export function linearizable(call = "call", result = "return"): Predicate {
  needWords("linearizable", call, result);
  const check = remembering((said) => {
    const history = historyOf(said, call);
    const answered = history.filter(({ output }) => output !== null).map(({ input }) => input.op);
    if (isLinearizable(history)) return answered;
    // The shortest beginning of the history that has no order ends with the result to blame.
    let [low, high] = [0, said.length];
    while (high - low > 1) {
      const middle = (low + high) >> 1;
      if (isLinearizable(historyOf(said.slice(0, middle), call))) low = middle;
      else high = middle;
    }
    const returned = said[high - 1];
    const called = said.slice(0, high).findLast((each) => {
      return each.what === call && returned !== undefined && idOf(each) === idOf(returned);
    });
    if (returned === undefined || called === undefined) return answered;
    const { op, key } = fieldsOf(called.value);
    const { value = null, swapped } = fieldsOf(returned.value);
    const outcome =
      op === "read" ? `returned ${shown(value)}` : swapped === true ? "succeeded" : "failed";
    const operation = `${called.who}'s ${op}${key === undefined ? "" : ` of ${shown(key)}`}`;
    const text = `${operation} ${outcome}, which no order of the operations explains`;
    throw new Breach(text, [called, returned]);
  });
  const holds = reading(result, (now) => {
    const [calls, results] = [now.said(call), now.said(result)];
    const last = results.at(-1)?.seq ?? -1;
    const judged = calls.filter(({ seq }) => seq < last);
    noteOperations(now, calls, check(inOrder(judged, results)) ?? []);
    return true;
  });
  return ofHistory(holds);
}

/** Counts the calls and results of each kind of operation, because a store that never answers keeps any order. */
function noteOperations(now: Now, calls: readonly Said[], answered: readonly string[]): void {
  // Any order explains writes alone.
  noteRelevant(now, "results of read or cas", answered.filter((op) => op !== "write").length);
  for (const op of ["read", "write", "cas"]) {
    const called = calls.filter(({ value }) => fieldsOf(value).op === op).length;
    if (called === 0) continue;
    const returned = answered.filter((each) => each === op).length;
    noteRelevant(now, CALLS_OF + op, called, "operations");
    noteRelevant(now, RESULTS_OF + op, returned, "operations");
  }
}

function isLinearizable(history: readonly Step[]): boolean {
  const options = { stepsMax: STEPS_MAX };
  const { verdict } = history.every(isPlain)
    ? checkLinearizable(PLAIN_REGISTERS, history, options)
    : checkLinearizable(REGISTERS, history, options);
  if (verdict !== "unknown") return verdict === "linearizable";
  throw new PropertyMistake("the history is too long to decide; use more keys or fewer operations");
}

/** Pairs calls with their results. The model knows only integers, so values are numbered; null is 0. */
function historyOf(said: readonly Said[], call: string): Step[] {
  const numbers = new Map([[keyOf(null), 0]]);
  const numbered = (value: unknown): number => {
    const key = keyOf(value ?? null);
    if (!numbers.has(key)) numbers.set(key, numbers.size);
    return numbers.get(key) ?? 0;
  };
  const history: Step[] = [];
  const open = new Map<string, number>();
  for (const claim of said) {
    const { op, key, value, from, to, swapped } = fieldsOf(claim.value);
    if (claim.what === call) {
      const register = keyOf(key);
      let input: Input;
      if (op === "read") input = { op, key: register };
      else if (op === "write") input = { op, key: register, value: numbered(value) };
      else if (op === "cas") input = { op, key: register, from: numbered(from), to: numbered(to) };
      else throw mistake(claim, 'an op "read", "write" or "cas"');
      open.set(idOf(claim), history.length);
      history.push({ client: history.length, call: claim.seq, return: null, output: null, input });
      continue;
    }
    const id = idOf(claim);
    const index = open.get(id) ?? -1;
    const step = history[index];
    if (step === undefined) throw mistake(claim, `say("${call}") before it, with the same id`);
    const isSwap = step.input.op === "cas";
    if (isSwap && typeof swapped !== "boolean") throw mistake(claim, "swapped: true or false");
    open.delete(id);
    const output = isSwap ? { swapped: swapped === true } : { value: numbered(value) };
    history[index] = {
      client: index,
      call: step.call,
      return: claim.seq,
      output,
      input: step.input,
    };
  }
  return history;
}

const idOf = ({ who, value }: Said): string => `${who} ${keyOf(fieldsOf(value).id)}`;

export function mistake({ who, what, value }: Said, expected: string): PropertyMistake {
  return new PropertyMistake(`${who} said ${what} ${shown(value)}; expected ${expected}`);
}

/** Skips the check, which throws if it fails, until there is a new claim. Most events of a run bring none. */
function remembering<Result>(
  check: (said: readonly Said[]) => Result,
): (said: readonly Said[]) => Result | undefined {
  const passed = new WeakMap<Said, Result>();
  return (said) => {
    const last = said.at(-1);
    if (last === undefined) return undefined;
    if (!passed.has(last)) passed.set(last, check(said));
    return passed.get(last);
  };
}

export function inOrder(one: readonly Said[], other: readonly Said[]): Said[] {
  return [...one, ...other].sort((a, b) => a.seq - b.seq);
}

/** Equal for equal values, whatever the order of their fields. */
function keyOf(value: unknown): string {
  if (typeof value !== "object" || value === null) return JSON.stringify(value) ?? "";
  if (Array.isArray(value)) return `[${value.map(keyOf).join()}]`;
  const fields = Object.entries(value).map(([name, each]) => `${keyOf(name)}:${keyOf(each)}`);
  return `{${fields.sort().join()}}`;
}

function shown(value: unknown): string {
  return printable(JSON.stringify(value) ?? "nothing");
}

export function reading(word: string, holds: Predicate): Predicate {
  return Object.assign(holds, { word });
}

export function needWords(name: string, ...words: readonly unknown[]): void {
  if (words.every((word) => typeof word === "string" && word !== "")) return;
  throw new PropertyMistake(`${name} needs the words that your program passes to say, as text`);
}
