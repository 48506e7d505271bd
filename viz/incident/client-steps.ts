import { fieldsOf, formatDuration, numberOf, printable, textOf } from "../../core/view/index.js";
import type { LoggedFact } from "./facts.js";
import type { StoryStep } from "./problem.js";

/** A request of a client, or its failure, as a moment of a story; null for any other record. */
export function clientStep(fact: LoggedFact): StoryStep | null {
  const { index, seq, at, host, kind } = fact;
  const text = kind === "request.failed" ? failurePhrase(fact) : requestPhrase(fact);
  return text === null ? null : { index, seq, at, host, text, role: "step" };
}

/** No client gives up so soon, µs. */
const HELD_MAX = 50_000;

function failurePhrase({ host, data }: LoggedFact): string {
  const text = (name: string) => printable(textOf(data, name));
  const took = formatDuration(numberOf(data, "took"));
  const what = `${text("op")} ${text("key")}`.trimEnd();
  const error = text("error");
  // A paused host reads a request only when it resumes, when the client is long gone.
  const isHeld = numberOf(data, "took") < HELD_MAX;
  const how =
    error === "no reply"
      ? `got no reply${isHeld ? "" : ` within ${took}`}`
      : error === "late reply"
        ? `got its reply after ${took}`
        : `failed after ${took}: ${error}`;
  return `${what} of ${clientName(text("client"))} to ${host} ${how}`;
}

function requestPhrase({ kind, host, data }: LoggedFact): string | null {
  if (kind !== "outside.packet") return null;
  const packet = fieldsOf(data.packet);
  const request = fieldsOf(packet.request);
  const who = clientName(printable(textOf(packet, "client")));
  const op = textOf(request, "op");
  if (op === "lease-grant")
    return `${who} got a lease of ${numberOf(request, "ttl")} s from ${host}`;
  if (op === "lease-keep-alive") return `${who} sent its last keepalive to ${host}`;
  const key = printable(textOf(request, "key"));
  return `${who} set ${key === "" ? "the key in a transaction" : key} with this lease`;
}

/** `Patroni/3.2 (127.0.0.1:40112)` */
function clientName(client: string): string {
  const [address = "", ...program] = client.split(" ");
  if (address === "") return "a client";
  return program.length === 0 ? address : `${program.join(" ")} (${address})`;
}
