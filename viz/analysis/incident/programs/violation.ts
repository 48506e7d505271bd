import type { LogHeader, Micros } from "../../../../core/kernel/index.js";
import { fieldsOf, listOf, numberOf, textOf } from "../../../../core/view/index.js";

/** A user's property that a run violated. Properties are functions, so a log has only this result, in its header. */
export interface PropertyVerdict {
  readonly kind: string;
  readonly name: string;
  /** What a ready-made property says broke, or the error that a property threw; otherwise "". */
  readonly detail: string;
  readonly at: Micros;
  /** Numbers of the records with the claims that a ready-made property blames. */
  readonly claims?: readonly number[];
  /** Why it broke, if the judge of the pods knows. */
  readonly cause?: string;
  /** The servers don't work without faults either. `detail` then has the cause and the evidence of a run without any, in lines. */
  readonly needsNoFault?: true;
}

/** Returns the header of a run that violates a property. */
export function withVerdict(header: LogHeader, violated: PropertyVerdict): LogHeader {
  return { ...header, origin: { ...fieldsOf(header.origin), violated } };
}

/** The violated property in a header; null if it names none. */
export function verdictIn({ origin }: LogHeader): PropertyVerdict | null {
  const fields = fieldsOf(fieldsOf(origin).violated);
  if (textOf(fields, "name") === "") return null;
  const claims = listOf(fields, "claims").filter((seq) => typeof seq === "number");
  return {
    kind: textOf(fields, "kind"),
    name: textOf(fields, "name"),
    detail: textOf(fields, "detail"),
    at: numberOf(fields, "at"),
    claims,
    ...(textOf(fields, "cause") !== "" && { cause: textOf(fields, "cause") }),
    ...(fields.needsNoFault === true && { needsNoFault: true }),
  };
}

/** The value of the built-in client's lost write. */
export const lostValueOf = ({ detail }: Pick<PropertyVerdict, "detail">): string | undefined =>
  /(vq\d{6}).*, was lost$/s.exec(detail)?.[1];
