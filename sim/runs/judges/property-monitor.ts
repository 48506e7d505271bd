import type { HostState } from "../../../core/host/index.js";
import {
  type LogHeader,
  type LogRecord,
  MINUTE,
  type Micros,
  nameMatches,
  SECOND,
} from "../../../core/kernel/index.js";
import {
  Claims,
  type ClusterView,
  fieldsOf,
  LiveView,
  listOf,
  movingNow,
  type Now,
  type NowOptions,
  nowOf,
  textOf,
} from "../../../core/view/index.js";
import { NO_ETCD } from "../../simulation/index.js";
import { InputCounter } from "../counts/count-inputs.js";
import type { TestedProperty } from "../counts/tested.js";
import { type Broken, brokenIn } from "../properties/broken.js";
import { evaluate, isOfHistory, type Property, PropertyMistake } from "../properties/property.js";
import { REFUSES_UNKNOWN_FIELDS } from "../properties/unknown-fields.js";
import type { RunJudge } from "./run-judge.js";
import { StoredKeys } from "./stored-keys.js";

/** What properties have seen in a run. Plain data, because it leaves the thread of the run. */
export interface Coverage {
  /** Positions of the properties of kind `sometimes` that were true. */
  readonly reached: readonly number[];
  /** The units that properties asked for, and whether any host had loaded them. */
  readonly units: readonly (readonly [name: string, isLoaded: boolean])[];
  /** The words that programs have said. */
  readonly words: readonly string[];
  /** See `PropertyMonitor.started`. */
  readonly started: boolean;
}

/** The daemons of a run's plugins. */
export interface WatchedDaemons {
  readonly isAny: boolean;
  /** Grows whenever a state may have changed. */
  steps(): number;
  nameOf(node: number): string;
  statesOf(program: string): unknown[];
}

/** Bounds the memory of a long run. */
const UNSEEN_MAX = 10_000;

/** An `eventually` that a run has waited for must stay true so long. Otherwise a service in a crash loop would meet it. */
const STAYS_TRUE: Micros = MINUTE;

/** A property that has not been decided yet. */
interface Open {
  readonly property: Property;
  readonly isOfHistory: boolean;
  /** Since when an exception lasts; null if none does. */
  exceptionSince: Micros | null;
  /** Whether that exception was open at the end of the scenario, so that the run goes on for it. */
  isAwaited: boolean;
  /** Of an `eventually` that was false at the end: since when it has been true. */
  trueSince: Micros | null;
  readonly inputs: InputCounter;
  /** Whether it has asked for the states of a daemon. */
  readsStates: boolean;
  /** Whether it has had the wanted answer. */
  isSatisfied: boolean;
}

/**
 * Checks properties while records come in, from a run or from a log. Properties are evaluated after the last record of
 * each time at which there is one, and at every full second.
 */
export class PropertyMonitor {
  /** The first violation. Nothing is evaluated after it. */
  broken: Broken | null = null;
  /** Properties of kind `sometimes` that were true. */
  readonly reached = new Set<Property>();
  /** The units that properties asked for, and whether any host had loaded them. */
  readonly units = new Map<string, boolean>();
  /** Whether histories wait for `finish` or `judgeHistories`. */
  defersHistories = false;

  readonly #header: LogHeader;
  /** Null until it is needed. */
  #live: LiveView | null = null;
  readonly #claims: Claims;
  readonly #open: readonly Open[];
  readonly #judges: readonly RunJudge[];
  readonly #keys: StoredKeys | null;
  readonly #daemons: WatchedDaemons | null;
  readonly #lacksEtcd: boolean;
  readonly #expected: ReadonlySet<string>;
  #changed = true;
  #records = 0;
  #at: Micros = 0;
  /** The time of `finish`. */
  #finishedAt: Micros = Infinity;
  /** No run goes on after this time. */
  #latestEnd: Micros = Infinity;
  /** Count of the changes of keys at the last evaluation; -1 if no property reads them. */
  #keysRead = -1;
  /** The same for the steps of daemons. */
  #stepsRead = -1;
  /** A new `Now` would cost more than a step of a daemon, so this one moves on. */
  #moving: (Now & { seconds: number }) | null = null;
  /** That of the present evaluation, in a run without daemons. */
  #still: Now | null = null;
  /** The records that the view lacks. Properties of daemons seldom ask for it. */
  readonly #unseen: LogRecord[] = [];
  /** The property that is being evaluated. */
  #current: Open | null = null;
  #watchesFields = true;
  #readsEtcd = false;
  readonly #onEtcd = (): void => {
    this.#readsEtcd = true;
  };
  readonly #onInput: NonNullable<NowOptions["onInput"]> = (kind, name, size) =>
    this.#current?.inputs.note(kind, name, size);

  /** @param hosts - the hosts of a run, from which keys are read; null for a log */
  constructor(
    header: LogHeader,
    properties: readonly Property[],
    hosts: readonly HostState[] | null = null,
    judges: readonly RunJudge[] = [],
    daemons: WatchedDaemons | null = null,
  ) {
    this.#daemons = daemons;
    this.#judges = judges;
    this.#header = header;
    this.#claims = new Claims(
      (node) => daemons?.nameOf(node) ?? this.#view.names.ofNode(node),
      REFUSES_UNKNOWN_FIELDS,
    );
    this.#open = properties.map((property) => ({
      property,
      isOfHistory: isOfHistory(property),
      exceptionSince: null,
      isAwaited: false,
      trueSince: null,
      inputs: new InputCounter(),
      readsStates: false,
      isSatisfied: false,
    }));
    this.#keys = hosts === null ? null : new StoredKeys(hosts);
    this.#lacksEtcd = fieldsOf(fieldsOf(header.origin).scenario).withoutEtcd === true;
    this.#expected = expectedViolations(header);
  }

  /** The state of the cluster after the last record. */
  get view(): ClusterView {
    this.#catchUp();
    return this.#view.latest;
  }

  /** Whether any host has had a leader of etcd or a machine of fleet, a program, or a unit that a property asks for. If none asks for etcd or a unit, a host that has booted is enough. */
  get started(): boolean {
    if (this.#claims.hasStarted) return true;
    const { elections, hosts } = this.view;
    return (
      elections > 0 ||
      hosts.some((host) => host.registered) ||
      [...this.units.values()].includes(true) ||
      (!this.#readsEtcd && this.units.size === 0 && hosts.some(({ boots }) => boots > 0))
    );
  }

  /** @internal Grows whenever anything but the time changes that a property can read. */
  get changes(): number {
    return (
      this.#records +
      (this.#keysRead < 0 ? 0 : (this.#keys?.changes ?? 0)) +
      (this.#daemons?.steps() ?? 0)
    );
  }

  /** @internal What a property would see. Reading it counts for none of them. */
  nowAt(at: Micros): Now {
    this.#current = null;
    this.#still = null;
    return this.#now(at);
  }

  /** The words that programs have said. */
  get words(): readonly string[] {
    return this.#claims.words;
  }

  /** What the properties have seen so far. */
  get coverage(): Coverage {
    const reached = this.#open.flatMap(({ property }, i) => (this.reached.has(property) ? i : []));
    const { words, started } = this;
    return { reached, units: [...this.units], words, started };
  }

  /** What each property has had to judge so far. */
  get tested(): readonly TestedProperty[] {
    return this.#open.map((open) => {
      const { inputs, hasJudged } = open.inputs.summary();
      return {
        kind: open.property.kind,
        name: open.property.name,
        judged: Number(hasJudged),
        satisfied: Number(open.isSatisfied),
        pending: Number(open.exceptionSince !== null && open.exceptionSince <= this.#finishedAt),
        ...(open.trueSince !== null &&
          !open.isAwaited && { late: { runs: 1, by: open.trueSince - this.#finishedAt } }),
        inputs,
      };
    });
  }

  /** Takes the next record. */
  record(record: LogRecord): void {
    // Only a run that is logged has these, and it must be judged like any other.
    if (record.kind === "host.daemon-stepped") return;
    if (this.#unseen.push(record) >= UNSEEN_MAX || !this.#daemons?.isAny) this.#catchUp();
    this.#claims.append(record);
    if (this.broken === null) for (const judge of this.#judges) judge.record(record);
    this.#changed = true;
    this.#records++;
    this.broken ??= brokenIn(record, this.#expected);
  }

  /** Takes the next record of a log, whose time tells that all records of earlier times have come. */
  follow(record: LogRecord): void {
    while (record.at > this.#at) {
      this.settle(this.#at);
      this.#at = Math.min(record.at, nextSecond(this.#at));
    }
    this.record(record);
  }

  /** Evaluates the properties if anything has changed, or at a full second. All records up to `at` must have come. */
  settle(at: Micros): void {
    const keysChanged = this.#keysRead >= 0 && this.#keys?.changes !== this.#keysRead;
    const statesChanged = this.#stepsRead >= 0 && this.#daemons?.steps() !== this.#stepsRead;
    if (this.broken !== null) return;
    if (this.#changed || keysChanged || at % SECOND === 0) {
      this.#changed = false;
      this.#evaluate(at, false);
    } else if (statesChanged) {
      for (const open of this.#open)
        if (open.readsStates && this.#isDue(open, false))
          this.broken ??= this.#judge(open, at, false);
    }
  }

  /**
   * Evaluates what must be true at the end of the scenario. Only the first call counts.
   *
   * @param withinMax - the longest `within` for whose exception the caller lets the run go on
   */
  finish(at: Micros, withinMax: Micros): void {
    if (this.broken !== null || this.#finishedAt <= at) return;
    this.#finishedAt = at;
    this.#latestEnd = at + withinMax;
    this.defersHistories = false;
    this.#evaluate(at, true);
    for (const open of this.#open)
      open.isAwaited = open.exceptionSince !== null && open.property.within <= withinMax;
  }

  /** Judges the histories of a run that ends before its scenario. */
  judgeHistories(at: Micros): void {
    if (this.broken !== null || !this.defersHistories) return;
    this.defersHistories = false;
    this.#still = null;
    for (const open of this.#open)
      if (open.isOfHistory) this.broken ??= this.#judge(open, at, false);
  }

  /**
   * The time by which each exception that was open at `finish` has ended or has outlasted its `within`; null once all have.
   * Later exceptions don't count, or properties that take turns would keep a run going for ever.
   */
  get undecidedUntil(): Micros | null {
    if (this.broken !== null) return null;
    const expiries = this.#open.flatMap(({ isAwaited, exceptionSince, trueSince, property }) => {
      if (!isAwaited || exceptionSince === null) return [];
      return trueSince === null ? exceptionSince + property.within : this.#steadyAt(trueSince);
    });
    // Without any record, the next evaluation comes at a full second.
    return expiries.length === 0 ? null : Math.ceil(Math.max(...expiries) / SECOND) * SECOND;
  }

  #steadyAt(trueSince: Micros): Micros {
    return Math.min(trueSince + STAYS_TRUE, this.#latestEnd);
  }

  get #view(): LiveView {
    this.#live ??= new LiveView(this.#header);
    return this.#live;
  }

  #catchUp(): void {
    for (const record of this.#unseen) this.#view.append(record);
    this.#unseen.length = 0;
  }

  #now(at: Micros): Now {
    if (!this.#daemons?.isAny) {
      this.#still ??= nowOf(this.view, { ...this.#options(), at });
      return this.#still;
    }
    this.#moving ??= movingNow(() => this.view, at, this.#options());
    this.#moving.seconds = at / SECOND;
    return this.#moving;
  }

  #options(): NowOptions {
    const [keys, daemons] = [this.#keys, this.#daemons];
    return {
      ...(daemons && {
        states: (program) => {
          this.#stepsRead = daemons.steps();
          if (this.#current !== null) this.#current.readsStates = true;
          return daemons.statesOf(program);
        },
      }),
      claims: this.#claims,
      onInput: this.#onInput,
      onEtcd: this.#onEtcd,
      prototype: REFUSES_UNKNOWN_FIELDS,
      watchesFields: this.#watchesFields,
      onUnit: (unit) => {
        if (!this.units.has(unit)) this.units.set(unit, false);
      },
      ...(keys === null
        ? {}
        : {
            keys: () => {
              this.#noteRead("now.keys", keys);
              return keys.read();
            },
            stored: (prefix) => {
              this.#noteRead("now.stored", keys);
              return keys.under(prefix);
            },
          }),
    };
  }

  #noteRead(input: string, keys: StoredKeys): void {
    if (this.#lacksEtcd) throw new PropertyMistake(`${input} reads keys, but ${NO_ETCD}`);
    this.#keysRead = keys.changes;
  }

  #evaluate(at: Micros, ends: boolean): void {
    this.#still = null;
    for (const open of this.#open) {
      if (!this.#isDue(open, ends)) continue;
      this.broken = this.#judge(open, at, ends);
      if (this.broken !== null) return;
    }
    for (const judge of this.#judges) this.broken ??= judge.brokenAt(at, ends);
    // A run that has failed does not wait, and the user's own property comes before the built-in ones.
    const awaited = ends && this.broken !== null ? this.#open.find(isUnmetEventually) : undefined;
    if (awaited !== undefined) this.broken = this.#judge(awaited, at, ends, 0) ?? this.broken;
    this.#findUnits();
  }

  #isDue({ property, isOfHistory, isAwaited }: Open, ends: boolean): boolean {
    if (property.kind === "eventually") return ends || isAwaited;
    if (property.kind === "sometimes") return !this.reached.has(property);
    return !(isOfHistory && this.defersHistories);
  }

  #judge(open: Open, at: Micros, isEnd: boolean, within = open.property.within): Broken | null {
    const { kind, name } = open.property;
    const ends = isEnd || kind === "eventually";
    this.#current = open;
    open.inputs.at = at;
    let answer = evaluate(open.property, this.#now(at), ends);
    if (this.#watchesFields && typeof answer === "string" && answer.startsWith("DataCloneError")) {
      // Counting must not fail a property that clones `now.programs`.
      this.#watchesFields = false;
      this.#moving = null;
      this.#still = null;
      answer = evaluate(open.property, this.#now(at), ends);
    }
    const isWanted = answer === (kind !== "never");
    open.isSatisfied ||= isWanted;
    if (kind === "sometimes") {
      if (isWanted) this.reached.add(open.property);
      return null;
    }
    if (isWanted) {
      if (kind === "eventually" && open.isAwaited) open.trueSince ??= at;
      if (open.trueSince !== null && at < this.#steadyAt(open.trueSince)) return null;
      open.exceptionSince = null;
      open.isAwaited = false;
      return null;
    }
    open.trueSince = null;
    open.exceptionSince ??= at;
    const waited = at - open.exceptionSince;
    if (waited < within) return null;
    const wait = kind === "eventually" && waited > 0 && { waited };
    if (typeof answer !== "object")
      return { kind, name, detail: typeof answer === "string" ? answer : "", at, ...wait };
    const last = open.isOfHistory ? answer.claims.at(-1) : undefined;
    return {
      kind,
      name,
      detail: answer.message,
      at: last === undefined ? at : Math.round(last.seconds * SECOND),
      claims: answer.claims.map(({ seq }) => seq),
      ...wait,
    };
  }

  /** Notes which of the units that properties asked for exist. */
  #findUnits(): void {
    for (const [unit, found] of this.units) {
      if (found) continue;
      const exists = this.view.hosts.some(
        ({ units }) => units.has(unit) || [...units.keys()].some((name) => nameMatches(unit, name)),
      );
      if (exists) this.units.set(unit, true);
    }
  }
}

const isUnmetEventually = ({ property, exceptionSince }: Open): boolean =>
  property.kind === "eventually" && exceptionSince !== null;

/** Invariants that the scenario of a log expects to be violated. */
function expectedViolations({ origin }: LogHeader): ReadonlySet<string> {
  const expected = listOf(fieldsOf(fieldsOf(origin).scenario), "expect").map(fieldsOf);
  const violated = expected.filter(({ kind, is }) => kind === "invariant" && is === "violated");
  return new Set(violated.map((each) => textOf(each, "name")));
}

/** The first full second after a time. */
export function nextSecond(at: Micros): Micros {
  return (Math.floor(at / SECOND) + 1) * SECOND;
}
