import { compareNames, counted, groupBy, listNames, textOf } from "../../../../core/view/index.js";
import { facts, type Span, type Timeline } from "../../timeline/index.js";
import { disturbances, NOTICED_MIN } from "../disturbances.js";
import type { Question } from "../rules/question.js";
import { failedUpdates, hangs } from "../rules/troubles.js";
import { isEtcdUnit } from "../rules/why-ended.js";
import { merged } from "./outages.js";
import type { Problem, ProblemKind } from "./problem.js";
import { ASKS_MAX, joinEqual, lengthOf, spanned } from "./spanned.js";

/** Something that one host had for a time. */
interface Case extends Span {
  readonly host: string;
  readonly index: number;
  /** Cases with the same name are one problem. */
  readonly name: string;
}

function joined(
  timeline: Timeline,
  cases: readonly Case[],
  why: Question["why"],
  say: (name: string, hosts: string) => readonly [kind: ProblemKind, text: string],
): Problem[] {
  const noticed = cases.filter(
    (one) => lengthOf({ spans: [one] }, timeline.duration) >= NOTICED_MIN,
  );
  return [...groupBy(noticed, ({ name }) => name)].flatMap(([name, own]) => {
    const hosts = [...new Set(own.map(({ host }) => host))].sort(compareNames);
    const [kind, text] = say(name, listNames(hosts));
    const asks = own
      .slice(0, ASKS_MAX)
      .map(({ host, ...rest }) => ({ ...rest, why, hosts: [host] }));
    return spanned(timeline, kind, why === "unit" ? [name] : hosts, text, merged(own)).map(
      (problem) => ({ ...problem, parts: own, what: `broken ${name}`, asks, otherTimes: [] }),
    );
  });
}

/** Units that were active, but did not work. */
export function hangProblems(timeline: Timeline): Problem[] {
  const cases = hangs(timeline).map(({ fact: { host, index }, unit: name, from, to }) => ({
    host,
    index,
    name,
    from,
    to,
  }));
  return joined(timeline, cases, "unit", (unit, hosts) => [
    isEtcdUnit(unit) ? "member" : "unit",
    `${unit} was active on ${hosts}, but did not work`,
  ]).map((problem) => ({ ...problem, isHang: true }));
}

/** Hosts that had lost a part of their network's setup. */
export function setupProblems(timeline: Timeline): Problem[] {
  const cases = disturbances(timeline)
    .filter(({ kind }) => kind === "setup-lost")
    .map(({ fact: { host, index, data }, from, to }) => ({
      host,
      index,
      name: textOf(data, "name"),
      from,
      to,
    }));
  return joined(timeline, cases, "stalled", (_, hosts) => [
    "hosts",
    `the network of ${hosts} was broken`,
  ]);
}

/** Hosts whose updates failed because of their disk or their boot loader. */
export function failedUpdateProblems(timeline: Timeline): Problem[] {
  const problems = [...failedUpdates(timeline)].flatMap(([host, all]) =>
    all.map(({ attempts, from, to }): [Problem, string] => {
      const index = attempts[0]?.index ?? 0;
      const times = new Set(attempts.map(({ at }) => at));
      const reboots = [...facts(timeline, ["host.rebooting"], index, { host })].filter(({ at }) =>
        times.has(at),
      ).length;
      const count = counted(attempts.length, "attempt");
      const tried = `(${count}${reboots === 0 ? "" : `, and ${counted(reboots, "reboot")} that did not help`})`;
      const text = `${host} could not finish its update ${tried}`;
      const span = { from, to };
      const asks = [{ why: "waits" as const, hosts: [host], name: "", index, ...span }];
      return [
        { kind: "release", names: [host], ...span, index, spans: [span], text, asks },
        ` could not finish their updates ${tried}`,
      ];
    }),
  );
  return joinEqual(problems);
}
