import {
  type AnyDaemon,
  type DaemonDefinition,
  type DaemonFact,
  type DaemonTable,
  daemonKindOf,
  daemonTable,
  programKindOf,
} from "../../host/index.js";
import type { NodeIndex } from "../../kernel/index.js";
import { type Now, type NowOptions, nowOf } from "../../view/index.js";
import { guarded, mistakeOf, type StepRecords } from "../guard/index.js";
import type { Invariant } from "./invariants/index.js";
import { MEANINGS } from "./names.js";
import { RETIRED_CHECKS } from "./retired.js";

/** An invariant of a plugin. */
export interface PluginInvariant {
  /** What it says, such as `at most one host reboots`. */
  readonly about: string;
  /** Called after each fact of a host. `fact` has its `kind`, its `host` and its fields. */
  holds(now: Now, fact: DaemonFact): boolean;
}

/** What users add to the simulator. docs/reference/daemons.md has an example. */
export interface Plugin {
  readonly daemons?: readonly DaemonDefinition[];
  /**
   * A sentence for each kind of fact of the daemons, such as `{host} took the lock`. Names in braces are fields of the
   * fact. Logs store the sentences, so that they can be read without the plugin. Without this key, a fact may have any kind,
   * and properties find it in `now.said(kind)`.
   */
  readonly facts?: Readonly<Record<string, string>>;
  readonly invariants?: Readonly<Record<string, PluginInvariant>>;
}

/** Defines a plugin, with its type. */
export function definePlugin(plugin: Plugin): Plugin {
  return plugin;
}

/** A plugin that cannot be used. */
export class PluginError extends Error {
  override readonly name = "PluginError";
}

/** The plugins of a run, as hosts and the monitor take them. */
export interface CombinedPlugins {
  readonly daemons: DaemonTable;
  readonly invariants: Readonly<Record<string, Invariant>>;
}

/** What the daemons and invariants of plugins get from their run. */
export interface PluginWorld {
  /** The hosts of a daemon's copies, by name. */
  peersOf(program: string): ReadonlyMap<string, NodeIndex>;
  statesOf(program: string): unknown[];
  readonly steps: StepRecords;
  /** As `GuardOptions.onStep`. */
  onStep?(program: string, hasWorked: boolean): void;
}

/**
 * @param programs - the files of users' programs
 * @throws PluginError if two daemons or two invariants have the same name
 */
export function combinePlugins(
  plugins: readonly Plugin[],
  programs: readonly { readonly module: string }[] = [],
  world?: PluginWorld,
): CombinedPlugins {
  const taken = new Set([...daemonTable([]).byName.keys()].map((name) => `daemon ${name}`));
  const take = (what: string): void => {
    if (taken.has(what)) throw new PluginError(`there already is the ${what}`);
    taken.add(what);
  };
  const invariants: Record<string, Invariant> = {};
  for (const [name, invariant] of plugins.flatMap((each) =>
    Object.entries(each.invariants ?? {}),
  )) {
    if (MEANINGS.has(name) || RETIRED_CHECKS.has(name)) taken.add(`invariant ${name}`);
    take(`invariant ${name}`);
    invariants[name] = invariantOf(invariant, world?.statesOf);
  }
  const receiversOf = (program: string) =>
    [...(world?.peersOf(program) ?? [])].map(([host, node]) => [host, { node, program }] as const);
  const all = plugins.flatMap(({ daemons = [] }) =>
    daemons.flatMap(({ program }) => receiversOf(program)),
  );
  const kinds = plugins.flatMap(({ daemons = [], facts: sentences }) =>
    daemons.map((daemon) => {
      take(`daemon ${daemon.program}`);
      const own = receiversOf(daemon.program);
      // On a host with several daemons, a copy of the sender gets the message.
      const receivers = new Map([...all, ...own]);
      const steps = world?.steps ?? "counted";
      const onStep = (hasWorked: boolean): void => world?.onStep?.(daemon.program, hasWorked);
      const options = { sentences, steps, onStep, peers: [...receivers.keys()] };
      const peers = own.map(([host]) => host);
      return daemonKindOf(guarded(daemon as AnyDaemon, options), { peers, receivers });
    }),
  );
  if (programs.length > 0) kinds.push(programKindOf(programs.map(({ module }) => module)));
  return { daemons: daemonTable(kinds), invariants };
}

function invariantOf(invariant: PluginInvariant, states: NowOptions["states"]): Invariant {
  const { about } = invariant;
  return {
    about,
    watch: ({ view, violate }) => ({
      on: {
        "*"({ kind, host, fields }) {
          if (host === "") return;
          try {
            const result: unknown = invariant.holds(nowOf(view.latest, { states }), {
              ...fields,
              kind,
              host,
            });
            if (result === false) violate(`it is not true that ${about}`, []);
            else if (result !== true)
              violate(`holds returned ${typeof result}, expected true or false`, []);
          } catch (cause) {
            violate(`holds threw ${mistakeOf(cause)}`, []);
          }
        },
      },
    }),
  };
}

/**
 * Returns what keeps a value from being a plugin, in words; null if it is one.
 *
 * @param isTaken - whether a kind of fact is one of Orrery's
 */
export function problemOfPlugin(value: unknown, isTaken: (kind: string) => boolean): string | null {
  if (typeof value !== "object" || value === null)
    return `${value === undefined ? "no" : `a ${typeof value} as the`} plugin`;
  const { daemons = [], facts = {}, invariants = {}, ...others } = value as Record<string, unknown>;
  const [other] = Object.keys(others);
  if (other !== undefined) return `a plugin with the key ${other}`;
  if (!Array.isArray(daemons)) return "daemons that are not an array";
  for (const daemon of daemons) {
    const { program, create, step } = Object(daemon) as Record<string, unknown>;
    if (typeof program !== "string" || !/^[^/\s]+$/.test(program))
      return "a daemon whose program is not the base name of an executable";
    if (typeof create !== "function" || typeof step !== "function")
      return `the daemon ${program} without the functions create and step`;
  }
  for (const [kind, sentence] of Object.entries(Object(facts))) {
    if (!/^[\w-]+\.[\w.-]+$/.test(kind))
      return `the fact ${kind}, which is not named like daemon.what-happened`;
    if (isTaken(kind)) return `the fact ${kind}, whose first word belongs to Orrery's own facts`;
    if (typeof sentence !== "string") return `the fact ${kind}, whose sentence is not a string`;
  }
  for (const [name, invariant] of Object.entries(Object(invariants))) {
    const { about, holds } = Object(invariant) as Record<string, unknown>;
    if (typeof about !== "string" || typeof holds !== "function")
      return `the invariant ${name} without the text about and the function holds`;
  }
  return null;
}
