import type { WorkloadFact } from "../../clients/workload/index.js";
import type { HostFact } from "../../host/index.js";
import type { RegistryFact } from "../../models/discovery/index.js";
import type { KubernetesFact } from "../../models/drain-controller/index.js";
import type { bottlerocket, fcosGraph, fleetlock, ServiceFact } from "../../models/update/index.js";
import type { RolloutFact } from "../../operate/rollout/index.js";
import type { ClusterFact, StatusFact } from "../../operate/status/index.js";
import type { ServerFact } from "../../operate/update-server/index.js";
import { listNames, printable } from "../../text/words/index.js";
import { type Fields, listOf, numberOf, textOf } from "../fields.js";
import type { HostNames } from "../host-names.js";

/** The facts of all machines. */
type MachineFact =
  | HostFact
  | StatusFact
  | ClusterFact
  | ServiceFact
  | ServerFact
  | fcosGraph.GraphFact
  | fleetlock.FleetLockFact
  | bottlerocket.OperatorFact
  | RegistryFact
  | RolloutFact
  | KubernetesFact
  | WorkloadFact;

/** Leaves out `string`, which stands for the facts of plugins and would hide all other kinds. */
type KindOf<Fact> = Fact extends { readonly kind: infer Kind extends string }
  ? string extends Kind
    ? never
    : Kind
  : never;

/** The kinds of facts that machines write to a log. `raft.trace` is not part of logs. */
export type MachineFactKind = Exclude<KindOf<MachineFact>, "raft.trace">;

export type FieldOf<Kind, Fact = MachineFact> = Fact extends unknown
  ? Kind extends KindOf<Fact>
    ? Exclude<keyof Fact & string, "kind">
    : never
  : never;

/**
 * A fact as a row reads it. The compiler checks the names of its fields, but an old log may lack any of them: it is then
 * empty. All text is printable.
 */
export interface Reader<Field extends string = string> {
  /** The host of the record; "" for the cluster. */
  readonly host: string;
  readonly data: Fields;
  readonly names: HostNames;
  /** A field as text, with the name of the host for a machine ID. */
  readonly text: (field: Field) => string;
  readonly number: (field: Field, otherwise?: number) => number;
  /** A list of names, machine IDs or node numbers, or one of these, as `a, b and c`. */
  readonly list: (field: Field) => string;
}

/** Puts a fact into words. */
export type Words<Field extends string = string> = (fact: Reader<Field>) => string;

/** What readers of logs know about a kind of fact. */
export interface Row<Field extends string = string> {
  /** What the kind means, for the manual. */
  readonly about: string;
  /** The details for a list that also shows host and kind. Default: all fields. */
  readonly line?: Words<Field>;
  /** What happened, in the past tense and without a full stop. Default: `about` with the host and the line. */
  readonly sentence?: Words<Field>;
  /** Whether a short story skips the fact, because it is routine or another fact says the same. */
  readonly isMinor?: (fact: Reader<Field>) => boolean;
}

/** A row for every kind of fact whose name begins with one of these words. */
export type Rows<Prefix extends string> = {
  readonly [Kind in Extract<MachineFactKind, `${Prefix}.${string}`>]: Row<FieldOf<Kind>>;
};

/** The row of a fact that is printed as its fields. */
export function plain(about: string): Row<never> {
  return { about };
}

export function readerOf(host: string, data: Fields, names: HostNames): Reader {
  return {
    host: printable(host),
    data,
    names,
    text: (field) => printable(names.ofMachine(textOf(data, field))),
    number: (field, otherwise) => numberOf(data, field, otherwise),
    list: (field) => listNames(nodeNames(names, data, field)),
  };
}

/** The hosts that a field has by name, machine ID or node number. */
export function nodeNames(names: HostNames, data: Fields, field: string): string[] {
  const value = data[field];
  return (Array.isArray(value) ? listOf(data, field) : [value]).flatMap((node) => {
    if (typeof node === "number") return [names.ofNode(node)];
    return typeof node === "string" && node !== "" ? [names.ofMachine(node)] : [];
  });
}

/** Looks up a word from a log, which may also be `constructor`. */
export function lookUp<Value>(table: Readonly<Record<string, Value>>, word: string): Value | null {
  return Object.hasOwn(table, word) ? (table[word] ?? null) : null;
}

/** A reason to append to a line. */
export function because(reason: string): string {
  return reason === "" ? "" : `: ${reason}`;
}
