import { clientName, fieldsOf, numberOf, printable, textOf } from "../../../core/view/index.js";
import type { LoggedFact } from "../timeline/index.js";
import type { StoryStep } from "./problems/problem.js";

/** A request of a client as a moment of a story; null for any other record. */
export function clientStep(fact: LoggedFact): StoryStep | null {
  const { index, seq, at, host } = fact;
  const text = requestPhrase(fact);
  return text === null ? null : { index, seq, at, host, text, role: "step", basis: "seen" };
}

function requestPhrase({ kind, host, fields }: LoggedFact): string | null {
  if (kind !== "outside.packet") return null;
  const { packet } = fields;
  const request = fieldsOf(packet.request);
  const who = clientName(printable(textOf(packet, "client")));
  const op = textOf(request, "op");
  if (op === "lease-grant")
    return `${who} got a lease of ${numberOf(request, "ttl")} s from ${host}`;
  if (op === "lease-keep-alive") return `${who} sent its last keepalive to ${host}`;
  const key = printable(textOf(request, "key"));
  return `${who} set ${key === "" ? "the key in a transaction" : key} with this lease`;
}
