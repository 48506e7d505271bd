import { listNames, textOf } from "../../core/view/index.js";
import { factsBack, type Timeline } from "../timeline/index.js";
import { whyDown } from "./hosts.js";
import { clause, joinReasons, type Reason } from "./reason.js";
import { rootsOf, whyUnitDown } from "./units.js";

const SECOND = 1_000_000;

/** Says why requests of users failed from a record on: the hosts or units behind the load balancer. */
export function whyRequestsFailed(timeline: Timeline, index: number): readonly Reason[] {
  const at = timeline.store.at(index);
  const hosts = new Set<string>();
  // A load balancer reports only that a backend begins to fail.
  const end = timeline.seekTime(at + SECOND);
  for (const { data, at: then } of factsBack(timeline, ["balancer.fails"], end)) {
    if (then < at - 5 * SECOND && hosts.size > 0) break;
    const [host = ""] = textOf(data, "backend").split(":");
    if (host !== "") hosts.add(host);
  }
  const { hosts: views } = timeline.at(index);
  const reasons = [...hosts].map((host): Reason => {
    const view = views.find(({ name }) => name === host);
    if (view === undefined)
      return { lead: "the load balancer still sent some to", who: [host], text: "", facts: [] };
    if (view?.power !== "up") {
      const { text, facts } = whyDown(timeline, host, index);
      const lead = "the load balancer still sent some to";
      return { lead, who: [host], text: `after it ${text}`, facts };
    }
    const unit = stoppedOn(timeline, host, at);
    return unit === null ? whyNoAnswer(timeline, host, index) : whyStopped(timeline, unit, index);
  });
  if (reasons.length > 0) return reasons;
  const stopped = [...timeline.chronicle.units.values()].filter(({ outages }) =>
    outages.some(({ from, to }) => {
      return from >= at - 60 * SECOND && from <= at && (to === null || to > at);
    }),
  );
  if (stopped.length === 0) {
    const ran = [...timeline.at(index).units.values()].filter(
      ({ activeOn }) => activeOn.length > 0,
    );
    const names = listNames(ran.map(({ name }) => name));
    const although = names === "" ? "" : `, although ${names} ran`;
    return [clause(`the load balancer knew no backend${although}`)];
  }
  return rootsOf(stopped.flatMap(({ name }) => whyUnitDown(timeline, name, index)));
}

/** The host runs, and so does all that ran there before. */
function whyNoAnswer(timeline: Timeline, host: string, index: number): Reason {
  const units = [...timeline.at(index).units.values()].filter(({ activeOn }) =>
    activeOn.includes(host),
  );
  const ran = units.map(({ name }) => name);
  const text = ran.length === 0 ? ", where no unit ran" : `, where only ${listNames(ran)} ran`;
  return { lead: "the load balancer sent some to", who: [host], text, facts: [] };
}

function whyStopped(timeline: Timeline, unit: string, index: number): Reason {
  const why = joinReasons(whyUnitDown(timeline, unit, index));
  return { who: [unit], text: `had stopped: ${why.text}`, facts: why.facts };
}

/** The unit of fleet that stopped last on a host. */
function stoppedOn({ chronicle }: Timeline, host: string, at: number): string | null {
  const ended = [...chronicle.units.values()].flatMap(({ name, active }) =>
    active.flatMap((span) => {
      const isIt = span.host === host && span.to !== null && span.to <= at + SECOND;
      return isIt ? [{ name, to: span.to ?? 0 }] : [];
    }),
  );
  return ended.sort((a, b) => b.to - a.to)[0]?.name ?? null;
}
