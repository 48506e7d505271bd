import type { Settings } from "../../../../check/cluster/options.js";
import { programOf } from "../../../../check/cluster/programs.js";
import { scenarioOf } from "../../../../check/cluster/scenario-file.js";
import { drawFaultPlan } from "../../../faults/index.js";
import { loadPlugins, Simulation } from "../../../index.js";
import { readDate, withRulesAndDate } from "../../../scenario/index.js";

/** A fact of a run; `seconds` is its time. */
interface Fact {
  readonly seconds: number;
  readonly host: string;
  readonly kind: string;
  readonly data: Readonly<Record<string, unknown>>;
}

/** Runs one case of a program in this folder on app-1 and app-2, beside the member host-1. */
export async function runCase(
  file: string,
  name: string,
  faults: Settings[] = [],
  duration = "40s",
  etcd?: Settings,
) {
  const options = { copies: 2, args: [name], restart: "no" } as const;
  const programs = [programOf("app.service", new URL(file, import.meta.url), options)];
  const { scenario: given } = scenarioOf(
    {
      hosts: 1,
      duration,
      ...(etcd && { etcd }),
      faults: faults.length === 0 ? "none" : { plan: faults },
    },
    { units: [], timeline: [], programs },
  );
  const scenario = withRulesAndDate(given, readDate("2031-02-03") ?? undefined);
  await loadPlugins(scenario);
  const facts: Fact[] = [];
  const simulation = new Simulation({
    scenario,
    seed: 1,
    plan: drawFaultPlan(scenario, 1),
    observer: {
      record(record) {
        if (record.type !== "fact") return;
        const { at, host, kind, data } = record;
        facts.push({ seconds: at / 1e6, host, kind, data: data as Fact["data"] });
      },
    },
  });
  simulation.advance(scenario.duration);
  const { violations } = simulation.finish(false);
  const of = (kind: string): Fact[] => facts.filter((fact) => fact.kind === kind);
  const claims = (what: string): Fact[] => of("program.said").filter((f) => f.data.what === what);
  const errors = of("program.ended").flatMap(({ data }) => data.error ?? []);
  if (errors.length > 0) throw new Error(errors.join("\n"));
  return {
    violations,
    of,
    said: (what: string): unknown[] =>
      claims(what).map(({ data }) => JSON.parse(String(data.value ?? "null"))),
    /** When each claim was made, in seconds. */
    times: (what: string): number[] => claims(what).map(({ seconds }) => seconds),
  };
}
