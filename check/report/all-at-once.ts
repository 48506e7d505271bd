import { formatTime, listNames, nodeNames, textOf } from "../../core/view/index.js";
import { ALL_AT_ONCE } from "../../sim/faults/index.js";
import type { Scenario } from "../../sim/scenario/index.js";
import { facts, type Timeline } from "../../viz/analysis/timeline/index.js";

const STOPS: readonly string[] = ["crash", "kill-process", "stop-unit"];

/**
 * Some stores only promise to survive the loss of a minority. Their owners must learn that a failure had more, and how to test what
 * they do promise. Of several such moments, this names the first after a lost write, and for other failures the last.
 */
export function allAtOnceIn(timeline: Timeline, { faults }: Scenario): { allAtOnce?: string } {
  const peers = (faults.kind === "budget" && faults.budget.peers) || [];
  const stops = [...facts(timeline, ["fault.begin"])].filter(({ fields }) =>
    STOPS.includes(textOf(fields.fault, "kind")),
  );
  const together = stops
    .map(({ at }) => {
      const all = stops.filter((each) => each.at === at).map(({ fields }) => fields.fault);
      const hosts = new Set(all.flatMap((fault) => nodeNames(timeline.names, fault, "host")));
      return { at, hosts: [...hosts].sort(), isPower: all.every(({ kind }) => kind === "crash") };
    })
    .filter(({ hosts }) => peers.length > 0 && hosts.length > peers.length / 2);
  const [audit] = facts(timeline, ["program.audited"]);
  const lost = [...facts(timeline, ["program.confirmed"])].find(
    ({ data }) => data.request === audit?.data.request,
  );
  const moment = lost ? together.find(({ at }) => at >= lost.at) : together.at(-1);
  if (moment === undefined) return {};
  const who = moment.hosts.length === peers.length ? "all servers" : listNames(moment.hosts);
  const what = moment.isPower ? "lost power" : "were stopped";
  return {
    allAtOnce: `At ${formatTime(moment.at).trim()} ${who} ${what} at once. If they only promise to survive the loss of a minority, pass --accept ${ALL_AT_ONCE}`,
  };
}
