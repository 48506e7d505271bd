import type { z } from "zod";
import type { HostState } from "../../../core/host/index.js";
import type { Micros } from "../../../core/kernel/index.js";
import type { Fields } from "../../../core/view/index.js";
import type { BareStage, Setup, Stage } from "../stage.js";
import type { Parameter } from "./parameters.js";
import type { Target } from "./targets.js";

/** What all faults have. */
interface Timed {
  readonly id: number;
  readonly at: Micros;
  readonly duration: Micros;
}

/** What a kind of fault is and does. `F` is a fault of that kind, without its time. */
interface Behaviour<F> {
  /** One line for editors, in `faults.plan`. */
  readonly about: string;
  /** The same in `faults.budget`, if it differs. */
  readonly aboutBudget?: string;
  /** Service that the scenario must have. */
  readonly needs?: "update" | "discovery" | "registry";
  /** It takes `aim`, and then looks for its host when it begins. */
  readonly aims?: true;
  /** It stops its host or a part of it: it is an outage, and a host has one such fault at a time. */
  readonly halts?: true;
  /** The host gets a new etcd member. A cluster has one such fault at a time. */
  readonly replacesMember?: true;
  /** With the budget's `lasting`, it may last until the run is over. */
  readonly mayLast?: true;
  /** Its hosts may lose their presence in fleet although they run, which invariants then excuse. */
  readonly silences?: true;
  /**
   * A swarm draws such a kind apart from the others, so that a budget can gain or lose it while those
   * keep their IDs, hosts and times. The value names the random stream of that draw, so kinds with the same one come together.
   */
  readonly extra?: "extra" | "syncs" | "containers";
  /** Its duration is a grace period. Shrinking keeps it, because a shorter one is harsher and would fail a correct program too. */
  readonly isGracePeriod?: true;
  /**
   * Until when its hosts are unavailable; null if they stay available. `end` is the end of the fault plus the
   * time for an election. Default: `end` if it halts, otherwise null.
   */
  downUntil?(fault: F, scenario: Setup, end: Micros): Micros | null;
  /** How wrong it makes a clock: by a share of the time that passes, and by jumps in µs. */
  clockError?(fault: F & Timed): { readonly drift?: number; readonly jumps?: Micros };
  /** Whether it takes the first host for which `find` succeeds, beginning with its own. */
  searches?(fault: F): boolean;
  /** Returns the parameters that it has on this host; null if the host does not fit. */
  find?(fault: F & Timed, host: HostState): Partial<F> | null;
  /** Whether a host with power has what the fault acts on, so that it counts as struck. Default: true. */
  hasTarget?(fault: F, host: HostState): boolean;
  /** For a fault that waits for a program: whether a fact about its host, some time `after` it began, shows that it struck. */
  isEffect?(
    fault: F & Timed,
    fact: { readonly kind: string; readonly fields: Fields; readonly after: Micros },
  ): boolean;
}

interface OnHosts<F> {
  /** Begins the fault. Returns the function that ends it. */
  begin(fault: F & Timed, world: Stage): () => void;
}

interface WithoutOs<F> {
  /** In place of `begin`, for a fault that daemons alone can have too. */
  beginWithoutOs(fault: F & Timed, world: BareStage): () => void;
}

/** A row of the table of faults. */
export interface FaultRow<F> extends Behaviour<F>, OnHosts<F>, Partial<WithoutOs<F>> {
  readonly kind: F extends { readonly kind: infer Kind } ? Kind : never;
  readonly on: Target<object>;
  readonly parameters: Parameters;
  readonly shrinks: readonly string[];
}

/** Parameters by their names in a resolved fault. */
type Parameters = Readonly<Record<string, Parameter<unknown, unknown>>>;

type Flat<T> = { readonly [K in keyof T]: T[K] } & {};
type Resolved<Kind, Where, P extends Parameters> = Flat<
  { kind: Kind } & Where & { [K in keyof P]: z.output<P[K]["json"]> }
>;

/**
 * Defines a kind of fault. Its type, its schemas, and how it is drawn, written and shrunk all follow from its
 * target and its parameters.
 */
export function defineFault<
  const Kind extends string,
  Where extends object,
  P extends Parameters = Record<never, never>,
>(
  row: {
    readonly kind: Kind;
    /** What it affects: `HOST`, `links(…)` or `CLUSTER`. */
    readonly on: Target<Where>;
    /** They are drawn in this order, so a new one goes last. */
    readonly parameters?: P;
    /** Order in which shrinking tries the parameters. Default: as they are listed. */
    readonly shrinks?: readonly NoInfer<keyof P & string>[];
  } & Behaviour<NoInfer<Resolved<Kind, Where, P>>> &
    (OnHosts<NoInfer<Resolved<Kind, Where, P>>> | WithoutOs<NoInfer<Resolved<Kind, Where, P>>>),
): FaultRow<Resolved<Kind, Where, P>> {
  const parameters = row.parameters ?? {};
  const begin = "begin" in row ? row.begin : row.beginWithoutOs;
  return { shrinks: Object.keys(parameters), ...row, parameters, begin } as FaultRow<
    Resolved<Kind, Where, P>
  >;
}
