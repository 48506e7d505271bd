import type { LogRecord, Micros } from "../../../core/kernel/index.js";
import { factFields } from "../../../core/view/index.js";
import { PROPERTY_KINDS, type Property } from "./property.js";
import type { TrialFinding } from "./trial-results.js";

/** What a run violated first. */
export interface Broken {
  /** The kind of the property, or what else has failed. */
  readonly kind: Property["kind"] | "invariant" | "expectation" | "crash";
  /** The name of the property, the invariant or the expectation. */
  readonly name: string;
  /** More about it, such as the message of a failed assertion; "" if there is no more to say. */
  readonly detail: string;
  /** When it was violated. */
  readonly at: Micros;
  /** Of an `eventually`: how long the run has gone on for it after its end. */
  readonly waited?: Micros;
  /** Of a ready-made or built-in property: the numbers of the records that show it, such as claims that contradict each other. */
  readonly claims?: readonly number[];
  /** @internal The servers don't work without faults either. `detail` is then from a run without any. */
  readonly needsNoFault?: true;
  /** What kubelets have seen of its cause. */
  readonly cause?: string;
  /** Present if a trial of requests has failed. */
  readonly trial?: TrialFinding;
}

/**
 * Returns the violated invariant or the failed expectation that a record reports, or null.
 *
 * @param expected - invariants that the scenario expects to be violated
 */
export function brokenIn(
  { kind, at, data }: LogRecord,
  expected: ReadonlySet<string>,
): Broken | null {
  if (kind === "invariant.violated") {
    const { invariant: name, detail } = factFields(kind, data);
    return expected.has(name) ? null : { kind: "invariant", name, detail, at };
  }
  if (kind !== "expectation.failed") return null;
  const { expectation: name, found } = factFields(kind, data);
  const detail = found === "" ? "" : `found ${found}`;
  return { kind: "expectation", name, detail, at };
}

/** @param cause - what was thrown, or why the run gave no verdict */
export function brokenByCrash(cause: unknown, at: Micros): Broken {
  const detail = cause instanceof Error ? (cause.stack ?? cause.message) : String(cause);
  return { kind: "crash", name: "the simulator", detail, at };
}

/** Whether it is a user's property, in contrast to an invariant, an expectation or a crash. */
export function isProperty({ kind }: Broken): boolean {
  return PROPERTY_KINDS.some((each) => each === kind);
}

/** Its name in `RunVerdict.broken`. That of a property has its kind, so that it cannot be taken for an invariant. */
export function labelOf(broken: Broken): string {
  return isProperty(broken) ? `${broken.kind}: ${broken.name}` : broken.name;
}
