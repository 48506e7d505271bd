import { MINUTE } from "../../../../core/kernel/index.js";
import { fieldsOf, groupBy, listNames, listOf, printable } from "../../../../core/view/index.js";
import { facts, findFact, type LoggedFact, type Timeline } from "../../timeline/index.js";
import type { Rule } from "../rules/question.js";
import { clause, joinReasons } from "../rules/reason.js";
import { lastOn } from "../rules/why-down.js";
import { scenarioOf } from "../settings.js";
import type { Problem } from "./problem.js";
import { ASKS_MAX, spanned } from "./spanned.js";

type Start = LoggedFact<"container.started">;

/** A container that ran until its host went down. */
interface Lost {
  readonly start: Start;
  readonly down: LoggedFact;
}

/** A host that has been up for less may still be starting its containers. */
const START_MAX = MINUTE;

/**
 * Containers that ran until their host went down, and never again although the host is up.
 *
 * @param ofUnits - a unit that is still down stands for its containers
 */
export function containerProblems(timeline: Timeline, ofUnits: readonly Problem[]): Problem[] {
  const isReported = ({ host, fields }: Start) =>
    ofUnits.some(
      ({ names, to, asks = [] }) =>
        to === null &&
        names.includes(fields.unit) &&
        asks.some(({ hosts }) => hosts.includes(host)),
    );
  const missing = lostIn(timeline).filter((one) => !isReported(one.start) && isDue(timeline, one));
  return [...groupBy(missing, ({ start }) => nameOf(start))].flatMap(([name, all]) => {
    const hosts = new Set(all.map(({ start }) => start.host));
    const text = `the container ${name} was down on ${listNames([...hosts])}`;
    const parts = all.map(({ down }) => ({ from: down.at, to: null }));
    const asks = all.slice(0, ASKS_MAX).map(({ down: { host, index, at } }) => ({
      why: "container" as const,
      hosts: [host],
      name,
      index,
      from: at,
      to: null,
    }));
    return spanned(timeline, "unit", [name], text, parts.slice(0, 1)).map((problem) => ({
      ...problem,
      index: all[0].down.index,
      what: "container",
      hasOtherSubject: true,
      parts,
      asks,
    }));
  });
}

/** The name that docker invents means nothing to the user, and differs between runs. */
const nameOf = ({ fields: { name, image } }: Start): string =>
  printable(name.startsWith("unnamed_") ? image : name);

/** The containers that went down with their host and have no successor, the earliest first. */
function lostIn(timeline: Timeline): Lost[] {
  const running = new Map<string, Map<string, Start>>();
  const known = new Set<string>();
  const lost: Lost[] = [];
  const kinds = ["container.started", "container.exited", "host.rebooting", "host.down"] as const;
  for (const fact of facts(timeline, kinds)) {
    const own = running.getOrInsert(fact.host, new Map<string, Start>());
    if (fact.kind === "container.exited") own.delete(fact.fields.name);
    else if (fact.kind === "container.started") {
      const { host, fields } = fact;
      const key = `${host} ${fields.name}`;
      // A container that its host has not run before may be a lost one that was renamed or moved.
      const isNew = !known.has(key);
      const replaced = lost.findIndex(({ start }) => {
        const isNamesake = start.fields.name === fields.name;
        if (start.host !== host) return isNew && nameOf(start) === nameOf(fact);
        return isNew ? start.fields.image === fields.image : isNamesake;
      });
      if (replaced >= 0) lost.splice(replaced, 1);
      known.add(key);
      own.set(fields.name, fact);
    } else {
      for (const start of own.values()) lost.push({ start, down: fact });
      own.clear();
    }
  }
  return lost;
}

/** Whether a container should run again by the end of the log. */
function isDue(timeline: Timeline, { start, down }: Lost): boolean {
  const { host } = start;
  const { unit, image } = start.fields;
  const view = timeline.latest.hosts.find(({ name }) => name === host);
  const up = lastOn(timeline, host, timeline.length - 1, "host.up");
  if (view?.power !== "up" || up === null || timeline.duration - up.at < START_MAX) return false;
  // fleet decides where its units run, and they have a measure of their own.
  if (timeline.latest.units.has(unit) || view.units.get(unit)?.active === "activating")
    return false;
  const before = timeline.at(down.index - 1).hosts.find(({ name }) => name === host);
  if (before?.units.get(unit)?.active === "activating" || isJob(timeline, image)) return false;
  const retired = findFact(
    facts(timeline, ["operator.action"], start.index),
    ({ data, fields }) =>
      data.unit === unit &&
      fields.hosts.includes(host) &&
      ["stop", "disable", "mask"].some((verb) => verb === data.verb),
  );
  return retired === null;
}

/** Whether the containers of an image end by themselves, and without an error. */
function isJob(timeline: Timeline, image: string): boolean {
  return listOf(fieldsOf(scenarioOf(timeline).containers), "images")
    .map(fieldsOf)
    .some(
      ({ name, exits }) => [name, `${name}:latest`].includes(image) && fieldsOf(exits).code === 0,
    );
}

/** Why the host of a lost container went down, and that its next boot did not start the container. */
export const notStartedAtBoot: Rule = (timeline, { host, name, index, explain }) => {
  const down = findFact(facts(timeline, ["host.down"], index, { host }), () => true);
  const up = findFact(facts(timeline, ["host.up"], index, { host }), () => true);
  const why = explain("down", { index: down?.index ?? index });
  const next = `start the container ${name}, and run it with --restart=always or from a unit that starts at boot`;
  const parts = [
    { ...why, cause: why.cause && { ...why.cause, next } },
    { ...clause("nothing started the container after the boot", up), isAside: true },
  ];
  return { ...joinReasons(parts), parts };
};
