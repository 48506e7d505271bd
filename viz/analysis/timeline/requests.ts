/** The requests of a run's clients, as the clients saw them. */
import type { LogHeader, Micros } from "../../../core/kernel/index.js";
import { fieldsOf, numberOf, printable, textOf } from "../../../core/view/index.js";
import { cached } from "./cached.js";
import { facts, type LoggedFact } from "./facts.js";
import type { Timeline } from "./timeline.js";

export interface ClientRequest {
  /** Of the record with its outcome. */
  readonly index: number;
  readonly sent: Micros;
  readonly ended: Micros;
  readonly server: string;
  /** Such as `POST /notes`. */
  readonly text: string;
  /** A status from 400 to 499 is `rejected`, because it may be the right answer. */
  readonly outcome: "served" | "rejected" | "failed";
  /** Its status, or what happened instead. "" for a success without one. */
  readonly got: string;
}

/** The host of the built-in client; null if the run has none. */
export const clientOf = ({ origin }: LogHeader): string | null =>
  textOf(fieldsOf(fieldsOf(origin.scenario).workload), "host") || null;

const OF_HTTP = ["program.request", "program.abandoned"] as const;

/** What the built-in client says itself. Only in a rehearsal does it record its failures too. */
const OF_CLIENT = ["program.confirmed", "program.unserved"] as const;

/** In the order in which they were sent. Those of the built-in client, or else the HTTP requests of all programs. */
export const requestsOf = cached((timeline: Timeline): readonly ClientRequest[] => {
  const client = clientOf(timeline.header);
  // In a rehearsal, an error of a standby is no failure, and only the client knows that.
  const isRehearsal = fieldsOf(timeline.header.origin.scenario).rehearsal !== undefined;
  const ofHttp = (isRehearsal && client !== null ? [] : [...facts(timeline, OF_HTTP)]).filter(
    ({ host, data }) => (client === null ? data.unit !== "" : host === client),
  );
  const all = ofHttp.length > 0 ? ofHttp : [...facts(timeline, OF_CLIENT)];
  const missesFrom = lostWritesAreReadFrom(timeline);
  return all
    .map(requestOf)
    .map(
      (each): ClientRequest =>
        each.outcome === "rejected" && each.sent >= missesFrom
          ? { ...each, outcome: "failed" }
          : each,
    )
    .sort((a, b) => a.sent - b.sent || a.index - b.index);
});

/** From when a 404 is a failure, because the audit reads writes that are lost. After a delete it is the right answer. */
function lostWritesAreReadFrom(timeline: Timeline): Micros {
  const [audit] = facts(timeline, ["program.audited"]);
  const workload = fieldsOf(fieldsOf(timeline.header.origin.scenario).workload);
  const isLost = audit?.data.outcome === "lost" && workload.delete === undefined;
  return isLost && typeof workload.auditAt === "number"
    ? workload.auditAt
    : Number.POSITIVE_INFINITY;
}

function requestOf({ at, data, index, kind }: LoggedFact): ClientRequest {
  const text = textOf(data, "request") || `${textOf(data, "method")} ${textOf(data, "path")}`;
  const sent = typeof data.sent === "number" ? data.sent : at;
  const request = { index, sent, ended: at, server: textOf(data, "server"), text: printable(text) };
  if (kind === "program.confirmed") return { ...request, outcome: "served", got: "" };
  if (kind !== "program.request") {
    const got = printable(textOf(data, "got").replace(/^"(.*)"$/s, "$1")) || "no reply";
    return { ...request, outcome: "failed", got };
  }
  const status = numberOf(data, "status");
  const outcome = status >= 500 ? "failed" : status >= 400 ? "rejected" : "served";
  return { ...request, outcome, got: String(status) };
}
