import { listNames, textOf } from "../../core/view/index.js";
import {
  compareNames,
  facts,
  factsBack,
  type LoggedFact,
  type Span,
  type Timeline,
} from "../timeline/index.js";
import type { Problem } from "./problem.js";
import { spanned } from "./spanned.js";

const SECOND = 1_000_000;

/** Outages of units that begin within this time are one problem. */
const TOGETHER_MAX = 30 * SECOND;

/** Units that ran nowhere although they should have, together if they stopped together. */
export function unitProblems(timeline: Timeline): Problem[] {
  const { chronicle, latest } = timeline;
  const groups: { names: string[]; spans: Span[]; isNever: boolean }[] = [];
  const add = (name: string, spans: readonly Span[], isNever: boolean) => {
    const [first] = spans;
    if (first === undefined) return;
    const lasts = spans.at(-1)?.to === null;
    const group = groups.find((one) => {
      const [other] = one.spans;
      const isNear = Math.abs((other?.from ?? 0) - first.from) <= TOGETHER_MAX;
      return isNear && one.isNever === isNever && (one.spans.at(-1)?.to === null) === lasts;
    });
    if (group === undefined) groups.push({ names: [name], spans: [...spans], isNever });
    else group.names.push(name);
  };
  for (const [name, { outages }] of chronicle.units) {
    const unit = latest.units.get(name);
    if (unit?.wanted !== true) continue;
    if (unit.firstActive === null) add(name, [{ from: unit.since, to: null }], true);
    else add(name, outages, false);
  }
  return groups.flatMap(({ names, spans, isNever }) => {
    const sorted = [...names].sort(compareNames);
    if (!isNever)
      return spanned(
        timeline,
        "unit",
        sorted,
        `${listNames(sorted)} ${sorted.length === 1 ? "was" : "were"} down`,
        spans,
      );
    const [{ from } = { from: 0 }] = spans;
    const index = timeline.seekTime(from);
    return [
      {
        kind: "unit" as const,
        names: sorted,
        from,
        to: null,
        index,
        spans,
        text: `${listNames(sorted)} never ran`,
      },
    ];
  });
}

/** Services that the OS brings along. */
const OF_THE_OS =
  /^(?:etcd2?|fleet|flanneld|locksmithd|update-engine|docker|zincati|systemd-.*)\.service$/;

/** Units that fleet does not manage, and that failed at the end. */
export function hostUnitProblems(timeline: Timeline): Problem[] {
  const failed = new Map<string, LoggedFact[]>();
  for (const { name, power, units } of timeline.latest.hosts) {
    for (const [unit, { active, result }] of power === "up" ? units : []) {
      const isOwn = timeline.chronicle.units.has(unit) || /-cloudinit\.service$/.test(unit);
      if (isOwn || (active !== "failed" && !(active === "activating" && result !== "success")))
        continue;
      const first = firstFailure(timeline, name, unit);
      if (first !== null) failed.set(unit, [...(failed.get(unit) ?? []), first]);
    }
  }
  return [...failed].flatMap(([unit, facts]) => {
    const [first, ...others] = [...facts].sort((a, b) => a.index - b.index);
    if (first === undefined) return [];
    const { at: from, index } = first;
    const on = listNames([first, ...others].map(({ host }) => host).sort(compareNames));
    const text = `${unit} failed on ${on}`;
    // Of the units of the OS, those that matter cause other problems.
    const kind = OF_THE_OS.test(unit) ? "setup" : "unit";
    const asks = [{ why: "unit" as const, hosts: [first.host], name: unit, index, from, to: null }];
    return [
      { kind, names: [unit], from, to: null, index, spans: [{ from, to: null }], text, asks },
    ];
  });
}

/** The fact with which a unit began to fail on a host, since it last ran there. */
function firstFailure(timeline: Timeline, host: string, unit: string): LoggedFact | null {
  let first: LoggedFact | null = null;
  for (const fact of factsBack(timeline, ["systemd.unit"], timeline.length - 1)) {
    if (fact.host !== host || textOf(fact.data, "unit") !== unit) continue;
    if (textOf(fact.data, "active") === "active" && first !== null) break;
    if (textOf(fact.data, "active") === "failed") first = fact;
  }
  return first;
}

/** Units that ran on several hosts although fleet runs them once. */
export function copyProblems(timeline: Timeline): Problem[] {
  return [...timeline.chronicle.units.values()].flatMap(({ name, active }) => {
    const placed = [...facts(timeline, ["fleet.scheduled"])].some(
      ({ data }) => textOf(data, "unit") === name,
    );
    const spans = active.flatMap((span, i) => {
      const other = active
        .slice(0, i)
        .find(
          (before) => before.host !== span.host && (before.to === null || before.to > span.from),
        );
      return other === undefined ? [] : [{ from: span.from, to: earlier(span.to, other.to) }];
    });
    if (!placed || spans.length === 0) return [];
    return spanned(timeline, "copies", [name], `${name} ran on several hosts at a time`, spans);
  });
}

function earlier(a: number | null, b: number | null): number | null {
  if (a === null) return b;
  return b === null ? a : Math.min(a, b);
}
