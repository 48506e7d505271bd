export type EtcdOperation =
  | { readonly op: "put"; readonly key: string; readonly value: string }
  | { readonly op: "get"; readonly key: string }
  | { readonly op: "delete"; readonly key: string };

/** A condition of a transaction on one key. A missing key has revisions and version 0, and no value. */
export type EtcdCompare =
  | {
      readonly target: "value";
      readonly key: string;
      readonly result: EtcdRelation;
      readonly value: string;
    }
  | {
      readonly target: "version" | "create" | "mod";
      readonly key: string;
      readonly result: EtcdRelation;
      readonly value: number;
    };

export type EtcdRelation = "=" | "!=" | "<" | ">";

export type EtcdRequest =
  | EtcdOperation
  | {
      readonly op: "txn";
      readonly compare: readonly EtcdCompare[];
      readonly success: readonly EtcdOperation[];
      readonly failure: readonly EtcdOperation[];
    };

/** A key with its revisions, as in a response or as far as they are known. */
export interface EtcdKeyValue<Revision = number> {
  readonly value: string;
  readonly create: Revision;
  readonly mod: Revision;
  readonly version: number;
}

export type EtcdResult =
  | { readonly op: "put" }
  | { readonly op: "get"; readonly kv: EtcdKeyValue | null }
  | { readonly op: "delete"; readonly deleted: number };

export interface EtcdOutput {
  /** Revision in the response's header; null if it was not recorded. */
  readonly revision: number | null;
  /** Whether the compares of a transaction held; true for other requests. */
  readonly succeeded: boolean;
  /** One result for every operation that ran. */
  readonly results: readonly EtcdResult[];
}

/** A revision that equals `at`, or is at least `at`. */
export interface Bound {
  readonly at: number;
  readonly exact: boolean;
}

export interface EtcdWorld {
  readonly revision: Bound;
  readonly keys: ReadonlyMap<string, EtcdKeyValue<Bound>>;
}

/** The bound after a response has reported a revision; null if they contradict each other. */
export function narrow(bound: Bound, told: number | null): Bound | null {
  if (told === null) return bound;
  if (bound.exact ? told !== bound.at : told < bound.at) return null;
  return { at: told, exact: true };
}
