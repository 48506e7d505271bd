import { type LoggedKind, type Predicate, printable, textOf } from "../../../../core/view/index.js";
import { factsBack, findFact, type LoggedFact, type Timeline } from "../../timeline/index.js";
import { lapseAt } from "../unit-history.js";
import type { Asked } from "./question.js";
import { joinReasons, type Reason } from "./reason.js";
import { rootCause } from "./root-cause.js";
import { lastOn } from "./why-down.js";

export type Shown = readonly (LoggedFact | null)[];

/** What the unit of a question did, with a root cause that its facts show. */
export function unitDid(
  { name, host }: Asked,
  text: Predicate,
  kind: string,
  ...shown: Shown
): Reason {
  const cause = { ...rootCause(kind, [host], ...shown), unit: name };
  return { who: [name], text, facts: cause.facts, cause };
}

/** What the unit of a question did, for another reason. */
export function unitSuffered(
  { name }: Asked,
  text: Predicate,
  why: Reason,
  ...shown: Shown
): Reason {
  return {
    ...why,
    lead: "",
    who: [name],
    text,
    facts: [...why.facts, ...shown.filter((fact) => fact !== null)],
  };
}

/** Another unit and what it did, as `tunnel.service, which was killed`. */
export function which(unit: string, why: Reason): string {
  if (why.text === "") return unit;
  return why.who.join() === unit && !why.lead
    ? `${unit}, which ${why.text}`
    : `${unit} (${joinReasons([why]).text})`;
}

/** The last record of the moment of a question. Some facts follow the one with which a unit stopped. */
export const endOf = (timeline: Timeline, { index }: Asked) =>
  timeline.seekTime(timeline.store.at(index));

/** The last state of a unit on a host that passes a test, in the boot of a record. */
export function stateOf(
  timeline: Timeline,
  host: string,
  unit: string,
  index: number,
  isIt = (_: LoggedFact<"systemd.unit">) => true,
): LoggedFact<"systemd.unit"> | null {
  const last = findFact(
    factsBack(timeline, ["systemd.unit", "host.up"], index, { host }),
    (fact) => {
      return fact.kind === "host.up" || (fact.fields.unit === unit && isIt(fact));
    },
  );
  return last?.kind === "systemd.unit" ? last : null;
}

export const isFailed = ({ data }: LoggedFact) => data.active === "failed";

/** The last fact of some kinds on the host, since the unit last began to start, that passes a test. */
export function ofThisStart<Kind extends LoggedKind>(
  timeline: Timeline,
  question: Asked,
  kinds: readonly Kind[],
  isIt: (fact: LoggedFact<Kind>) => boolean,
): LoggedFact<Kind> | null {
  const { host, name, index } = question;
  const before = stateOf(
    timeline,
    host,
    name,
    index,
    ({ fields, at }) =>
      at < timeline.store.at(index) && /^(?:failed|inactive)$/.test(fields.active),
  );
  const until = before?.index ?? lastOn(timeline, host, index, "host.up")?.index ?? 0;
  const end =
    question.to === null && lapseAt(timeline, host, name, index)?.how === "starting"
      ? timeline.length - 1
      : endOf(timeline, question);
  return findFact(factsBack(timeline, kinds, end, { host, until }), isIt);
}

export const said = ({ data }: LoggedFact, field: string) => printable(textOf(data, field));
