/** Reads what kubectl prints about a failed request, for real requests and dry runs alike. */
import { REFUSED_BY_SERVER, UNANSWERED } from "../../inventory/index.js";
import { withoutSecrets } from "../status/index.js";

interface Complaint {
  /** That of the API server, such as `NotFound`, or "". kubectl doesn't print the status code. */
  readonly reason: string;
  /** Such as `pods "web" is forbidden: `, or "". Without it, equal complaints about several pods can share a line. */
  readonly subject: string;
  /** The rest, on one line. */
  readonly message: string;
}

const MESSAGE_MAX = 1_000;

/** Leaves out warnings, logs and secrets. */
export function complaintIn(stderr: string): Complaint {
  const lines = stderr
    .trim()
    .split("\n")
    .filter((line) => !/^(Warning: |[IWE]\d{4} )/.test(line));
  // A plugin that logs in may have printed something before.
  const start = lines.findIndex((line) => REFUSED_BY_SERVER.test(line));
  const ownStart = lines.findLastIndex(
    (line) => line.startsWith("error: ") || UNANSWERED.test(line),
  );
  const words = lines
    .slice(start >= 0 ? start : Math.max(ownStart, 0))
    .join(" ")
    .trim()
    .split(/\s+/);
  const text = words.map(withoutSecrets).join(" ");
  const [prefix = "", named] = /^Error from server(?: \((\w+)\))?: /.exec(text) ?? [];
  const [subject = "", what] =
    /^(?:The )?\w+(?: "[^"]*")? is (forbidden|invalid)[: ]*/.exec(text.slice(prefix.length)) ?? [];
  return {
    reason: named ?? (what === "invalid" ? "Invalid" : ""),
    subject,
    message: text.slice(prefix.length + subject.length).slice(0, MESSAGE_MAX),
  };
}

/** Matches the message if a webhook or an admission policy has refused the request. */
export const DENIED =
  /^(admission webhook "[^"]*"|ValidatingAdmissionPolicy .*?) denied (the )?request/;

/** A denial may have any words, so it comes first. */
const EVICTION_CAUSES = [
  ["denied", DENIED],
  ["budget", /disruption budget|more than one PodDisruptionBudget/],
  ["namespace-ends", /because it is being terminated/],
  ["gone", /^pods "[^"]*" not found/],
] as const;

/** Why an eviction has failed. Null if the message is not about the pod, but about the API or the user's rights. */
export function evictionCause(message: string): (typeof EVICTION_CAUSES)[number][0] | null {
  return EVICTION_CAUSES.find(([, pattern]) => pattern.test(message))?.[0] ?? null;
}
