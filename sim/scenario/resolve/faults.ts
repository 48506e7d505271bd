import { FACT_KINDS } from "../../../core/view/index.js";
import { FAULT_ROWS, type FaultKind, faultRow, parametersOf } from "../fault-kinds/index.js";
import type { FaultSource } from "../scenario.js";
import type { RawAllowance, RawBudget, RawFault } from "../schema/faults.js";
import type { RawScenario } from "../schema/schema.js";
import type { FaultAllowance, FaultBudget } from "../spec/fault-budget.js";
import {
  type Fault,
  type FaultPlan,
  faultPlan,
  NO_FAULTS,
  type Trigger,
} from "../spec/fault-plan.js";
import { writeDuration } from "../values/quantity.js";
import type { Path, SourceDocument } from "../yaml/document.js";
import type { Names } from "./names.js";

/** Resolves `faults`: an explicit plan or a budget. Without either, the plan has no faults. */
export function resolveFaults(
  source: SourceDocument,
  { faults: raw, duration, without_etcd: lacksEtcd }: RawScenario,
  names: Names,
): FaultSource {
  if (raw.plan !== undefined && raw.budget !== undefined) {
    source.report(
      ["faults", "budget"],
      "E_SCENARIO_DUPLICATE",
      "both plan and budget",
      "one of them",
      "Remove one. A plan lists the faults; from a budget each seed draws its own plan.",
      "key",
    );
  }
  if (raw.budget !== undefined) {
    // To keep the quorum of no members, no host could ever be away.
    const budget: RawBudget = lacksEtcd ? { ...raw.budget, keep: "nothing" } : raw.budget;
    return { kind: "budget", budget: resolveBudget(source, budget, names, duration) };
  }
  const plan = raw.plan ?? [];
  if (plan.length === 0) return { kind: "plan", plan: NO_FAULTS };
  return { kind: "plan", plan: resolvePlan(source, ["faults", "plan"], plan, names, duration) };
}

/** Resolves the names in a fault plan, and numbers its faults. */
export function resolvePlan(
  source: SourceDocument,
  path: Path,
  raw: readonly RawFault[],
  names: Names,
  duration: number,
): FaultPlan {
  const given = new Set(raw.flatMap((fault) => (fault.id === undefined ? [] : [fault.id])));
  const ids = new Set<number>();
  let free = 0;
  const faults = raw.map((fault, i): Fault => {
    while (given.has(free)) free++;
    const id = fault.id ?? free++;
    if (ids.has(id)) {
      const found = `a second fault with the id ${id}`;
      const advice = "Change one of them.";
      source.report([...path, i, "id"], "E_SCENARIO_DUPLICATE", found, "each id once", advice);
    }
    ids.add(id);
    if (fault.at >= duration) {
      source.report(
        [...path, i, "at"],
        "E_SCENARIO_VALUE",
        writeDuration(fault.at),
        `a time before the end of the run at ${writeDuration(duration)}`,
        "Use an earlier time, or make the run longer.",
      );
    }
    const kind = resolveFault(source, [...path, i], fault, names);
    const aim = fault.aim !== undefined ? { aim: fault.aim } : {};
    const when = resolveTrigger(source, [...path, i], fault, names);
    return { id, at: fault.at, duration: fault.for, ...aim, ...(when && { when }), ...kind };
  });
  return faultPlan(faults);
}

function resolveTrigger(
  source: SourceDocument,
  path: Path,
  { when: fact, wait, aim }: RawFault,
  names: Names,
): Trigger | null {
  const refuse = (key: string, found: string, expected: string, advice: string): void =>
    source.report([...path, key], "E_SCENARIO_VALUE", found, expected, advice, "key");
  if (fact === undefined) {
    if (wait !== undefined) refuse("wait", "wait without when", "both", "Add when, or use at.");
    return null;
  }
  if (aim !== undefined) refuse("aim", "both aim and when", "one of them", "Remove one.");
  const [kind = ""] = fact.split(" ");
  if (!FACT_KINDS.includes(kind))
    names.unknown([...path, "when"], "kind of fact", kind, FACT_KINDS);
  return { fact, wait: wait ?? 0 };
}

function resolveFault(
  source: SourceDocument,
  path: Path,
  fault: RawFault,
  names: Names,
): FaultKind {
  const row = faultRow(fault);
  needService(source, [...path, "kind"], names, row.needs);
  const values = parametersOf(row).map(([name, { key }]) => [name, fault[key]]);
  return {
    kind: row.kind,
    ...row.on.resolve(source, path, fault, names),
    ...Object.fromEntries(values.filter(([, value]) => value !== undefined)),
  };
}

const NOTHING = { low: 0, high: 0 };

function resolveBudget(
  source: SourceDocument,
  raw: RawBudget,
  names: Names,
  duration: number,
): FaultBudget {
  const path: Path = ["faults", "budget"];
  const until = raw.until ?? duration;
  if (raw.from >= until || until > duration) {
    source.report(
      [...path, raw.until === undefined ? "from" : "until"],
      "E_SCENARIO_VALUE",
      `faults from ${writeDuration(raw.from)} until ${writeDuration(until)}`,
      `times within the run, which lasts ${writeDuration(duration)}`,
      "Change the times, or make the run longer.",
    );
  }
  const members = names.hosts.filter((host) => host.member).length;
  const minority = Math.max(0, Math.floor((members - 1) / 2));
  return {
    from: raw.from,
    until,
    keep: raw.keep,
    ...(raw.swarm ? { swarm: true } : {}),
    ...(raw.optional ? { optional: true } : {}),
    ...(raw.except && { except: raw.except }),
    ...(raw.early > 0 ? { earlyPpm: raw.early } : {}),
    ...(raw.lasting > 0 ? { lastingPpm: raw.lasting } : {}),
    hostsAtOnce: raw.hosts_at_once ?? (raw.keep === "quorum" ? minority : names.hosts.length),
    allowances: resolveAllowances(source, path, raw, names),
  };
}

function resolveAllowances(
  source: SourceDocument,
  path: Path,
  raw: RawBudget,
  names: Names,
): FaultAllowance[] {
  const present = names.hosts.filter((host) => host.present).map((host) => host.index);
  return FAULT_ROWS.flatMap((row) => {
    const { kind } = row;
    const entry: RawAllowance | undefined = Reflect.get(raw, kind);
    if (entry === undefined || raw.except?.includes(kind)) return [];
    needService(source, [...path, kind], names, row.needs);
    const all = row.on.draw === undefined ? [] : present;
    const fields: Record<string, unknown> = {};
    const ranges: Record<string, unknown> = {};
    for (const [name, { key, budgetKey = key, field }] of parametersOf(row)) {
      if (field !== undefined) fields[field] = entry[budgetKey];
      else if (entry[budgetKey] !== undefined) ranges[name] = entry[budgetKey];
    }
    return {
      kind,
      count: entry.count,
      duration: entry.for,
      hosts:
        entry.hosts === undefined ? all : names.hostList([...path, kind, "hosts"], entry.hosts),
      oneWayPpm: 0,
      lossPpm: NOTHING,
      duplicatePpm: NOTHING,
      delay: NOTHING,
      loseUnsyncedPpm: NOTHING,
      loseDiskPpm: 0,
      step: NOTHING,
      driftPpm: NOTHING,
      learnerPpm: 0,
      units: [],
      ...(entry.aim === undefined
        ? {}
        : { aims: entry.aim.map((aim) => (aim === "any" ? null : aim)) }),
      ...fields,
      ...(Object.keys(ranges).length === 0 ? {} : { ranges }),
    };
  });
}

function needService(source: SourceDocument, path: Path, names: Names, service?: string): void {
  if (service === undefined || names.services.has(service)) return;
  const key = service === "registry" ? "containers" : service;
  const found = `no \`${key}\` in the scenario`;
  const expected = `a scenario with ${key}`;
  source.report(path, "E_SCENARIO_REFERENCE", found, expected, `Add \`${key}:\`.`, "key");
}
