import { SECOND } from "../../../../core/kernel/index.js";
import { agreeing, headerHosts, listNames, says, textOf } from "../../../../core/view/index.js";
import { factsBack, type Timeline } from "../../timeline/index.js";
import type { Asked, Rule } from "./question.js";
import { clause, joinReasons, type Reason } from "./reason.js";
import { hungOn } from "./troubles.js";

/** The hosts behind the load balancer that began to fail. */
const backendsFailed: Rule = (timeline, question) => {
  const { from, index } = question;
  const hosts = new Set<string>();
  // A load balancer reports only that a backend begins to fail.
  for (const { fields, at } of factsBack(
    timeline,
    ["balancer.fails"],
    timeline.seekTime(from + SECOND),
  )) {
    if (at < from - 5 * SECOND && hosts.size > 0) break;
    const [host = ""] = fields.backend.split(":");
    const spec = headerHosts(timeline.header).find(({ address }) => address === host);
    if (host !== "") hosts.add(spec === undefined ? host : textOf(spec, "name"));
  }
  const { hosts: views } = timeline.at(index);
  const reasons = [...hosts].map((host): Reason => {
    const lead = "the load balancer still sent some to";
    const view = views.find(({ name }) => name === host);
    if (view === undefined) return { lead, who: [host], text: "", facts: [] };
    if (view.power !== "up") {
      const why = question.explain("down", { hosts: [host] });
      return {
        ...why,
        lead,
        who: [host],
        text: why.text && says`after ${agreeing("it", "they")} ${why.text}`,
      };
    }
    return (
      hungOn(timeline, host, from) ??
      stoppedOn(timeline, question, host) ??
      question.ask("apart", { hosts: [host], name: balancerOf(timeline, index), to: from }) ??
      noAnswer(timeline, host, index)
    );
  });
  return reasons.length === 0 ? null : joinReasons(reasons);
};

function balancerOf(timeline: Timeline, index: number): string {
  const [error] = factsBack(timeline, ["users.error"], index);
  return error?.fields.balancer ?? "";
}

/** Why the unit of fleet that stopped last on a host did so. */
function stoppedOn(timeline: Timeline, question: Asked, host: string): Reason | null {
  const ended = [...timeline.chronicle.units.values()].flatMap(({ name, active }) =>
    active.flatMap(({ host: where, to }) =>
      where === host && to !== null && to <= question.from + SECOND ? [{ name, to }] : [],
    ),
  );
  const [last] = ended.sort((a, b) => b.to - a.to);
  if (last === undefined || question.from - last.to > NOTICED_MAX) return null;
  const why = question.explain("unit", {
    hosts: [host],
    name: last.name,
    index: timeline.seekTime(last.to),
  });
  return why.text === "" ? { ...why, who: [last.name], text: "had stopped" } : why;
}

/** A balancer drops a backend whose key has expired within this time. */
const NOTICED_MAX = 120 * SECOND;

/** The host runs, and so does all that ran there before. */
function noAnswer(timeline: Timeline, host: string, index: number): Reason {
  const ran = [...timeline.at(index).units.values()].flatMap(({ name, activeOn }) =>
    activeOn.includes(host) ? name : [],
  );
  const text = ran.length === 0 ? ", where no unit ran" : `, where only ${listNames(ran)} ran`;
  return { lead: "the load balancer sent some to", who: [host], text, facts: [] };
}

const unitsDown: Rule = (timeline, question) => {
  const reasons = [...timeline.chronicle.units.values()].flatMap(({ name, outages }) => {
    const outage = outages.find(
      ({ from, to }) =>
        from >= question.from - NOTICED_MAX &&
        from <= question.from &&
        (to === null || to > question.from),
    );
    return outage === undefined
      ? []
      : question.explain("unit", {
          hosts: [],
          name,
          index: timeline.seekTime(outage.from),
          ...outage,
        });
  });
  return reasons.length === 0 ? null : joinReasons(reasons);
};

const balancerDown: Rule = (timeline, question) => {
  const host = balancerOf(timeline, question.index);
  const view = timeline.at(question.index).hosts.find(({ name }) => name === host);
  return view === undefined || view.power === "up" ? null : question.ask("down", { hosts: [host] });
};

const noBackend: Rule = (timeline, { index }) => {
  const [fails] = factsBack(timeline, ["balancer.fails"], index);
  if (fails?.data.backend !== "") return null;
  const ran = listNames(
    [...timeline.at(index).units.values()].flatMap(({ name, activeOn }) =>
      activeOn.length > 0 ? name : [],
    ),
  );
  const missing = ["why no backend was announced: see the keys that confd watches"];
  return {
    ...clause(`the load balancer knew no backend${ran && `, although ${ran} ran`}`, fails),
    missing,
  };
};

/** Why requests of users failed. */
export const REQUESTS: readonly Rule[] = [balancerDown, backendsFailed, unitsDown, noBackend];
