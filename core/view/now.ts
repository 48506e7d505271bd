import { type Micros, nameMatches, SECOND } from "../kernel/index.js";
import type { Claims, ProgramNow, Said } from "./claims.js";
import { isActive } from "./draft.js";
import { type ClusterView, type HostView, type RoleLabel, roleLabel } from "./view.js";

/** A host at one time. */
export interface HostNow {
  readonly name: string;
  readonly group: string;
  readonly zone: string;
  readonly up: boolean;
  /** The OS version that it runs or ran last; "" before its first boot. */
  readonly version: string;
  /** What its etcd does: `leader`, `follower`, `stopped`, …; `none` if it has none, `down` if the host is. */
  readonly etcd: RoleLabel;
  /** systemd's state of each unit that the host has loaded: `active`, `inactive`, `failed`, `activating`, …. */
  readonly units: ReadonlyMap<string, string>;
}

/** A key of etcd's v3 store. Key and value are read as UTF-8. */
export interface StoredKey {
  readonly key: string;
  readonly value: string;
  /** The revisions at which it was created and last changed. */
  readonly created: number;
  readonly modified: number;
  /** Number of puts since it was created. */
  readonly version: number;
  /** ID of its lease; null if it has none. */
  readonly lease: string | null;
}

/** A cluster at one time, in the words of its operators. Properties are functions of it. */
export interface Now {
  /** Simulated time since the start of the run, in seconds. */
  readonly seconds: number;
  /**
   * The hosts on which a unit is active, by name. With a glob, such as `web@*.service`, a host is there once for
   * each unit that it runs.
   */
  running(unit: string): readonly string[];
  /** The host whose etcd leads in the latest term, or null. A leader that is cut off may not know it yet. */
  leader(): string | null;
  /** Whether etcd has elected a leader before, and a majority of its voters run and reach each other. */
  quorum(): boolean;
  readonly hosts: readonly HostNow[];
  /** Returns a host by its name, and throws a RangeError if there is none. */
  host(name: string): HostNow;
  /** The keys of etcd's v2 store with their values, such as `/services/web`. Logs of runs don't contain them. */
  readonly keys: ReadonlyMap<string, string>;
  /** Hosts that hold the reboot lock. */
  readonly lockHolders: readonly string[];
  /** Kinds of the faults that last, such as `partition`. */
  readonly faults: readonly string[];
  /**
   * The states of the copies of a daemon that run, in the order of their hosts. Don't change them. A paused copy counts when it
   * resumes, because nobody can notice what it believes until then.
   */
  states<State>(daemon: {
    readonly program: string;
    create(process: never): State;
  }): Readonly<State>[];
  /**
   * All that your programs have said with `say(what, value)`, and all facts of this kind that your daemons have pushed. They are in
   * order, and include those of processes that have ended.
   */
  said<Value = unknown>(what: string): Said<Value>[];
  /** The copies of your programs that run or are paused, each with its latest claims. */
  readonly programs: ProgramNow[];
  /** The keys of etcd's v3 store that begin with `prefix`, in order. Logs of runs don't contain them. */
  stored(prefix?: string): StoredKey[];
}

/**
 * What a property can read: a member of `Now`; a `field` of one of its programs; the state of hosts, etcd and faults
 * (`cluster`), which is never empty; the claims that matter to a `ready-made` property; or the `operations` of a history.
 */
export type PropertyInput =
  | "cluster"
  | "programs"
  | "field"
  | "said"
  | "states"
  | "running"
  | "stored"
  | "keys"
  | "lockHolders"
  | "ready-made"
  | "operations";

/** What a `Now` needs beside the view. */
export interface NowOptions {
  /** The time, if it is later than that of the last record. */
  readonly at?: Micros;
  /** Reads the keys. Default: an error that says that logs have none. */
  readonly keys?: () => ReadonlyMap<string, string>;
  /** Reads the keys of v3. Default: the same error. */
  readonly stored?: (prefix: string) => StoredKey[];
  /** Reads the states of a daemon, by its program. Default: the same error. */
  readonly states?: ((program: string) => unknown[]) | undefined;
  /** What programs have said. Default: an error. */
  readonly claims?: Claims;
  /** Called with each unit that `running` is asked for. */
  readonly onUnit?: (unit: string) => void;
  /** Called with each word that `said` is asked for. */
  readonly onWord?: (word: string) => void;
  /** Called whenever the state of etcd is read. */
  readonly onEtcd?: () => void;
  /** The prototype of the cluster, its hosts and its stored keys. It can refuse a field that they lack. */
  readonly prototype?: object;
  /** Called with each input that is read, and the number of its items. */
  readonly onInput?: (kind: PropertyInput, name: string, size: number) => void;
  /** True: `onInput` also gets the fields of programs. These are then proxies, which `structuredClone` refuses. */
  readonly watchesFields?: boolean;
}

/**
 * Returns the cluster as properties see it. `view` may come from a run or from any record of a log:
 *
 *     nowOf(timeline.at(timeline.seekTime(60_000_000))).running("web.service");
 */
export function nowOf(view: ClusterView, options: NowOptions = {}): Now {
  return movingNow(() => view, Math.max(options.at ?? 0, view.at), options);
}

/** A `Now` that asks for the view whenever a property needs it. Its owner sets `seconds`, and so can use it again and again. */
export function movingNow(
  view: () => ClusterView,
  at: Micros,
  options: NowOptions,
): Now & { seconds: number } {
  const { onInput = ignore, onEtcd = ignore, prototype = Object.prototype } = options;
  const hostNow = (host: HostView): HostNow => hostOf(host, prototype, onEtcd);
  const claims = (): Claims => {
    if (options.claims === undefined) throw new Error("this view has no claims of programs");
    return options.claims;
  };
  const now: Now = {
    seconds: at / SECOND,
    running(unit) {
      options.onUnit?.(unit);
      const hosts = view().hosts.flatMap((host) => activeUnits(host, unit).map(() => host.name));
      onInput("running", unit, hosts.length);
      return hosts;
    },
    leader() {
      onEtcd();
      onInput("cluster", "", 1);
      return view().leader?.host ?? null;
    },
    quorum() {
      onEtcd();
      onInput("cluster", "", 1);
      return view().elections > 0 && view().withoutQuorum.length === 0;
    },
    get hosts() {
      onInput("cluster", "", 1);
      return view().hosts.map(hostNow);
    },
    host(name) {
      const found = view().hosts.find((host) => host.name === name);
      const names = view()
        .hosts.map((host) => host.name)
        .join(", ");
      if (found === undefined) throw new RangeError(`no host ${name}; there are ${names}`);
      onInput("cluster", "", 1);
      return hostNow(found);
    },
    get keys() {
      if (options.keys === undefined) throw new Error("the log of a run does not contain keys");
      const keys = options.keys();
      onInput("keys", "", keys.size);
      return keys;
    },
    get lockHolders() {
      onInput("lockHolders", "", view().lock.holders.length);
      return view().lock.holders;
    },
    get faults() {
      onInput("cluster", "", 1);
      return view().faults.map(({ kind }) => kind);
    },
    states<State>({ program }: { readonly program: string }) {
      if (options.states === undefined) throw new Error("only a run has the states of its daemons");
      const states = options.states(program);
      onInput("states", program, states.length);
      return states as State[];
    },
    said<Value>(what: string) {
      options.onWord?.(what);
      const said = claims().said(what);
      onInput("said", what, said.length);
      return said.slice() as Said<Value>[];
    },
    get programs() {
      const programs = claims().living.map(({ name, latest }) => ({
        ...Object.fromEntries([...latest].map(([what, { value }]) => [what, value])),
        name,
      }));
      onInput("programs", "", programs.length);
      return options.watchesFields === true ? watchFields(programs, onInput) : programs;
    },
    stored(prefix = "") {
      if (options.stored === undefined) throw new Error("the log of a run does not contain keys");
      const stored = options.stored(prefix);
      onInput("stored", prefix, stored.length);
      return stored.map((key) => Object.setPrototypeOf({ ...key }, prototype));
    },
  };
  return Object.setPrototypeOf(
    Object.assign(now, { [CLAIMS]: claims, [ON_INPUT]: onInput }),
    prototype,
  );
}

const CLAIMS = Symbol.for("orrery.claims");
const ON_INPUT = Symbol.for("orrery.onInput");

function ignore(): void {}

/** Only a proxy sees that a property asks for a field that no program has. */
function watchFields(
  programs: readonly ProgramNow[],
  onInput: NonNullable<NowOptions["onInput"]>,
): ProgramNow[] {
  const handler: ProxyHandler<ProgramNow> = {
    get(program, field) {
      if (typeof field === "string" && isWord(field)) {
        onInput("field", field, Number(field in program));
      }
      return Reflect.get(program, field);
    },
  };
  return programs.map((program) => new Proxy(program, handler));
}

/** False for the name of a copy, and for fields that JavaScript reads by itself. */
function isWord(field: string): boolean {
  return field !== "name" && field !== "toJSON" && !(field in Object.prototype);
}

/** Lets a ready-made property report how many of the claims could have made it fail. */
export function noteRelevant(
  now: Now,
  name: string,
  count: number,
  kind: PropertyInput = "ready-made",
): void {
  // A `Now` of an older copy of Orrery lacks it.
  Reflect.get(now, ON_INPUT)?.(kind, name, count);
}

/** The claims behind a `Now`, for ready-made properties, which also ask since when a copy lives. */
export function claimsOf(now: Now): Claims {
  return Reflect.get(now, CLAIMS)();
}

function activeUnits(host: HostView, pattern: string): string[] {
  if (!/[*?[]/.test(pattern)) {
    return isActive(host.units.get(pattern)?.active ?? "") ? [pattern] : [];
  }
  // Properties ask at every change, and most units fail at their first letters.
  const prefix = pattern.slice(0, pattern.search(/[*?[\\]/));
  const names: string[] = [];
  for (const [name, { active }] of host.units)
    if (name.startsWith(prefix) && isActive(active) && nameMatches(pattern, name)) names.push(name);
  return names;
}

function hostOf(host: HostView, prototype: object, onEtcd: () => void): HostNow {
  const { name, group, zone, version } = host;
  const fields: HostNow = {
    name,
    group,
    zone,
    version,
    up: host.power === "up",
    get etcd() {
      onEtcd();
      return roleLabel(host);
    },
    get units() {
      return new Map([...host.units].map(([unit, { active }]) => [unit, active]));
    },
  };
  return Object.setPrototypeOf(fields, prototype);
}
