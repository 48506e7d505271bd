/** The requests of a workload may have values of `.env`. Scenarios and printed commands have references, and the client reveals them. */
import type { Secrets } from "./secrets.js";

/** Any other text of a workload may have a secret. */
const NO_REQUESTS = ["host", "client", "reads"];

/** What makes a text a request stays readable: its method and first slash, or the name of a header, and its placeholders. */
const SYNTAX = /(^[\w-]+:|^\S+ *\/?|\{(?:key|value)\})/;

/** Replaces the secrets in a request or a header by references. */
export const concealRequest = (text: string, { mask, hideShort }: Secrets): string =>
  hideShort(
    text
      .split(SYNTAX)
      .map((part, i) => (i % 2 === 0 ? mask(part) : part))
      .join(""),
  );

/** Changes each request and header of a workload. Values of a wrong type are left to its schema. */
export function mapRequests<Requests extends object>(
  workload: Requests,
  change: (text: string) => string,
): Requests {
  const changed = (value: unknown): unknown => {
    if (Array.isArray(value)) return value.map(changed);
    return typeof value === "string" ? change(value) : value;
  };
  const given = Object.entries(workload).filter(([key]) => !NO_REQUESTS.includes(key));
  return { ...workload, ...Object.fromEntries(given.map(([key, each]) => [key, changed(each)])) };
}
