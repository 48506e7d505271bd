import type { Micros } from "../../../core/kernel/index.js";
import { counted, factSentence, HAS, says } from "../../../core/view/index.js";
import { facts, type Timeline } from "../timeline/index.js";
import type { Explanation } from "./explanation.js";
import { Inquiry } from "./inquiry.js";

const EVENTS = ["program.started", "program.ended", "program.struck", "program.file-lost"] as const;
const EVENTS_MAX = 12;
const PRINTED_MAX = 6;

/** Tells the life of a host's program up to a moment. Null if it has none, or if the run is about OS updates. */
export function explainServer(timeline: Timeline, name: string, at: Micros): Explanation | null {
  const inquiry = new Inquiry(timeline, name, at);
  const own = [...facts(timeline, [...EVENTS, "program.printed"])].filter(
    (fact) => fact.host === name && fact.at <= at,
  );
  const starts = own.filter(({ kind }) => kind === "program.started");
  const [update] = facts(timeline, ["update.checked", "rollout.started"]);
  if (starts.length === 0 || update !== undefined) return null;
  const writes = [...facts(timeline, ["program.confirmed"])].filter(
    (fact) => fact.data.server === name && fact.at <= at,
  );
  const work = writes.length === 0 ? "" : `, and confirmed ${counted(writes.length, "write")}`;
  const last = inquiry.last("program.started", "program.ended");
  const end = last?.kind === "program.ended" ? `; then ${factSentence(last, timeline.names)}` : "";
  return inquiry.explain(
    says`${HAS} started its program ${starts.length === 1 ? "once" : `${starts.length} times`}${work}${end}`,
    "",
    "",
    ...own.filter(({ kind }) => kind !== "program.printed").slice(-EVENTS_MAX),
    ...own.filter(({ kind }) => kind === "program.printed").slice(-PRINTED_MAX),
    writes.at(-1) ?? null,
  );
}
