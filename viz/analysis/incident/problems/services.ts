import { type Micros, SECOND } from "../../../../core/kernel/index.js";
import { printable } from "../../../../core/view/index.js";
import { facts, type Span, type Timeline } from "../../timeline/index.js";
import type { Question } from "../rules/question.js";
import { isEtcdUnit } from "../rules/why-ended.js";
import { overlap } from "./outages.js";
import type { Problem } from "./problem.js";
import { ASKS_MAX, extentOf, joinEqual, lengthOf, OTHER_TIMES_MAX, spanned } from "./spanned.js";
import { isService, stopCommand } from "./units.js";

/** The record with which a copy stopped running. */
interface End {
  readonly host: string;
  readonly index: number;
  readonly at: Micros;
}

/** A time in which no copy of a service ran. */
interface Outage extends Span {
  readonly ends: readonly End[];
}

/** The copies of one unit. */
interface Service {
  readonly running: Set<string>;
  /** By host. */
  readonly ended: Map<string, End>;
  readonly outages: Outage[];
}

/** A quicker restart of all copies is over before their clients give up. */
const OUTAGE_MIN = SECOND;

/** The times in which a unit ran on none of the several hosts that had run it. */
function outagesByUnit(timeline: Timeline): Map<string, Service> {
  const services = new Map<string, Service>();
  for (const fact of facts(timeline, ["systemd.unit", "host.down"])) {
    const { host, index, at } = fact;
    const end = ({ running, ended, outages }: Service) => {
      if (!running.delete(host)) return;
      ended.set(host, { host, index, at });
      if (running.size === 0 && ended.size > 1)
        outages.push({ from: at, to: null, ends: [...ended.values()] });
    };
    if (fact.kind === "host.down") {
      for (const service of services.values()) end(service);
      continue;
    }
    const { unit, active, sub } = fact.fields;
    const service = services.getOrInsert(unit, {
      running: new Set(),
      ended: new Map(),
      outages: [],
    });
    if (sub === "running") {
      service.running.add(host);
      service.ended.delete(host);
      const last = service.outages.at(-1);
      if (last?.to === null) last.to = at;
    } else if (active !== "reloading") end(service);
  }
  return services;
}

/**
 * Adds the services of which all copies were down to the problems of units on their hosts. If those already cover an outage, they
 * are marked instead. Units of fleet and members of etcd have measures of their own.
 */
export function withServiceOutages(timeline: Timeline, ofHosts: readonly Problem[]): Problem[] {
  const problems = [...ofHosts];
  const added: Problem[] = [];
  const length = (...spans: readonly Span[]) => lengthOf({ spans }, timeline.duration);
  for (const [unit, service] of outagesByUnit(timeline)) {
    if (timeline.latest.units.has(unit) || isEtcdUnit(unit)) continue;
    const outages = service.outages.filter(
      (outage) => length(outage) >= OUTAGE_MIN && isMissed(timeline, unit, outage),
    );
    const own = problems.find(({ names }) => names.includes(unit));
    const isCovered = (outage: Outage) => own?.spans.some((span) => overlap(span, outage)) === true;
    if (own !== undefined && outages.every(isCovered)) {
      if (2 * length(...outages) >= length(...own.spans))
        problems[problems.indexOf(own)] = { ...own, isTotal: true };
      continue;
    }
    const spans = outages.map(({ from, to }) => ({ from, to }));
    const [main, ...others] = outages
      .toSorted((a, b) => length(b) - length(a))
      .map(({ ends, to }) =>
        ends.slice(-ASKS_MAX).map(
          ({ host, index, at: from }): Question => ({
            why: "unit",
            hosts: [host],
            name: unit,
            index,
            from,
            to,
          }),
        ),
      );
    for (const problem of spanned(timeline, "unit", [unit], `${unit} ran on no host`, spans)) {
      const otherTimes = others.slice(0, OTHER_TIMES_MAX);
      added.push({
        ...problem,
        what: "all copies",
        isTotal: true,
        asks: main ?? [],
        otherTimes,
      });
    }
  }
  const restOf = ({ spans }: Problem) => ` ran on no host${extentOf(timeline, spans)}`;
  return [...problems, ...joinEqual(added.map((one) => [one, restOf(one)]))];
}

/** Nobody misses a job that is done, or a service whose last copy an operator has stopped on purpose. */
function isMissed(timeline: Timeline, unit: string, { ends }: Outage): boolean {
  const last = ends.at(-1);
  if (last === undefined || !isService(timeline, last.host, unit, last.index)) return false;
  return stopCommand(timeline, last.host, unit, last.index)?.fields.verb !== "stop";
}

/** Workloads of Kubernetes that had no ready pod. */
export function workloadProblems(timeline: Timeline): Problem[] {
  const outages = new Map<string, Span[]>();
  const kinds = ["kubernetes.workload-down", "kubernetes.workload-up"] as const;
  for (const { kind, fields, at } of facts(timeline, kinds)) {
    const name = printable(fields.workload);
    const spans = outages.getOrInsert(name, []);
    const last = spans.at(-1);
    if (kind === "kubernetes.workload-down") spans.push({ from: at, to: null });
    else if (last?.to === null) last.to = at;
  }
  return [...outages].flatMap(([name, all]) => {
    const spans = all.filter(
      (span) => lengthOf({ spans: [span] }, timeline.duration) >= OUTAGE_MIN,
    );
    const ask = { why: "workload", hosts: [], name } as const;
    return spanned(timeline, "unit", [name], `${name} had no ready pod`, spans, ask).map(
      (problem) => ({ ...problem, isTotal: true as const }),
    );
  });
}
