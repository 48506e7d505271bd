import type { CallName, CallRequest } from "../../../adapters/clients/etcd-wire/index.js";
import type { Revision, WatchMessage } from "../../../core/models/etcd/index.js";
import type { Step as V2Step } from "../../differential/etcd-v2.js";

/** A revision that is only known when the step runs. */
export interface RevisionAt {
  readonly at: "current" | "compacted";
  readonly plus: number;
}

/**
 * A value with placeholders for revisions and for strings that begin with `@` (see `Known` and `fill`). They are
 * filled in when the step runs, so that steps still make sense after earlier ones are removed.
 */
export type Draft<T> = T extends number
  ? T | RevisionAt
  : T extends readonly (infer Item)[]
    ? readonly Draft<Item>[]
    : T extends object
      ? { readonly [Key in keyof T]: Draft<T[Key]> }
      : T;

/** One action of a client. Members and streams are counted from 0. */
export type Step =
  | { readonly kind: "call"; readonly member: number; readonly request: CallDraft }
  | {
      readonly kind: "watch";
      readonly member: number;
      readonly stream: number;
      readonly message: Draft<WatchMessage>;
    }
  | { readonly kind: "v2"; readonly member: number; readonly step: V2Step }
  /** Grants a short lease with keys, and waits until it expires. */
  | {
      readonly kind: "expire";
      readonly member: number;
      readonly lease: string;
      readonly keys: readonly string[];
    };

export type CallDraft = { [Name in CallName]: Draft<CallRequest<Name>> }[CallName];

/** The values for the placeholders of a draft. */
export interface Known {
  readonly revision: Revision;
  readonly compactRevision: Revision;
  /** The id for a name such as `@member-0` on one side. */
  id(name: string): string;
}

/** Replaces the placeholders of a draft. */
export function resolve<T>(draft: Draft<T>, known: Known): T {
  // A draft differs from its value only in the placeholders, which are replaced here.
  return fill(draft, known) as T;
}

function fill(value: unknown, known: Known): unknown {
  if (typeof value === "string") return value.startsWith("@") ? named(value, known) : value;
  if (Array.isArray(value)) return value.map((item) => fill(item, known));
  if (value === null || typeof value !== "object") return value;
  if (isRevisionAt(value)) {
    const base = value.at === "current" ? known.revision : known.compactRevision;
    return base + value.plus;
  }
  return Object.fromEntries(
    Object.entries(value).map(([field, inner]) => [field, fill(inner, known)]),
  );
}

/** `@fill-1000` becomes a string of that many bytes. All other names become ids. */
function named(name: string, known: Known): string {
  const filling = /^@fill-(\d+)$/.exec(name);
  return filling === null ? known.id(name) : "v".repeat(Number(filling[1]));
}

function isRevisionAt(value: object): value is RevisionAt {
  return "at" in value && "plus" in value;
}

/** Formats a step in one line. */
export function describeStep(step: Step): string {
  switch (step.kind) {
    case "call": {
      const { op, ...rest } = step.request;
      return `member ${step.member}: ${op} ${JSON.stringify(rest)}`;
    }
    case "watch":
      return `member ${step.member}, watch stream ${step.stream}: ${JSON.stringify(step.message)}`;
    case "expire":
      return `member ${step.member}: lease ${step.lease} on ${JSON.stringify(step.keys)} runs out`;
    case "v2":
      return `member ${step.member}: v2 ${JSON.stringify(step.step)}`;
  }
}
