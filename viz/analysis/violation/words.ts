import { fieldsOf, isMinorFact, nodeNames } from "../../../core/view/index.js";
import { type LoggedFact, phraseOf, type Timeline, withNames } from "../timeline/index.js";
import { moment, type ViolationMoment } from "./story.js";

/** A fact as a moment, with its sentence; null for a missing or minor fact. */
export function phrased(timeline: Timeline, fact: LoggedFact | null): ViolationMoment | null {
  if (fact === null || isMinorFact(fact, timeline.names)) return null;
  return moment(fact, withNames(timeline, phraseOf(timeline, fact)));
}

/** Hosts and other nodes that a fact is about: its own host, or those that its data names. */
export function hostsIn({ names }: Timeline, { kind, host, data }: LoggedFact): readonly string[] {
  if (host !== "") return [host];
  const fields = kind === "fault.begin" ? fieldsOf(data.fault) : data;
  return ["host", "hosts", "from", "to", "machine", "holders"].flatMap((field) =>
    nodeNames(names, fields, field),
  );
}
