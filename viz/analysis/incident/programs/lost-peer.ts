/** Tells why a server hangs, if it awaits the reply of a host that has lost power. Such a host closes no connection. */
import { type Micros, SECOND } from "../../../../core/kernel/index.js";
import { listOf, type TraceNote, textOf } from "../../../../core/view/index.js";
import { facts as factsOf, type Timeline } from "../../timeline/index.js";
import { asCause, asLoss, factRow, noteText, type Row, shortSite } from "./trace.js";

/** A peer that has had longer may never have meant to reply. */
const REPLY_WITHIN: Micros = 5 * SECOND;

/** Null unless the last message of a silent server has reached a peer just before its power failed. */
export function lostPeer(
  timeline: Timeline,
  notes: readonly TraceNote[],
): { readonly why: string; readonly rows: Row[] } | null {
  const [audit] = factsOf(timeline, ["program.audited"]);
  if (audit?.data.outcome !== "unavailable") return null;
  if (!textOf(audit.data, "detail").includes("no reply within")) return null;
  const messages = notes.filter(({ kind }) => kind === "message");
  const ends = [...factsOf(timeline, ["program.ended"])];
  for (const server of listOf(audit.data, "servers")) {
    const last = messages.findLast(({ host, peer }) => host === server && peer !== audit.host);
    if (last?.arrivedAt === undefined) continue;
    const endOf = (name: unknown) => ends.find(({ host, at }) => host === name && at >= last.at);
    const end = endOf(last.peer);
    if (end?.data.reason !== "host-down" || end.at - last.at > REPLY_WITHIN || endOf(server))
      continue;
    const later = messages.filter(({ id, peer }) => id > last.id && peer === server);
    // Without later requests, the trace may just have reached its limit.
    if (later.some(({ host }) => host === end.host) || later.every(({ at }) => at <= end.at))
      continue;
    return {
      why: `${end.host} lost power before it replied to ${last.host}${shortSite(last)}, which never asked again; does that call have a timeout?`,
      rows: [
        { at: last.at, text: noteText(last) },
        asCause({
          ...factRow(timeline, end),
          text: `${end.host} lost power, which closes no connection`,
        }),
        asLoss(factRow(timeline, audit)),
      ],
    };
  }
  return null;
}
