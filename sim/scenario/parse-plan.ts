import * as z from "zod";
import type { NodeIndex, Parsed } from "../../core/kernel/index.js";
import { resolvePlan } from "./resolve/faults.js";
import { Names } from "./resolve/names.js";
import type { Scenario } from "./scenario.js";
import { faultSchema } from "./schema/faults.js";
import type { FaultPlan } from "./spec/fault-plan.js";
import { SourceDocument } from "./yaml/document.js";
import { reportIssues } from "./yaml/issues.js";
import { checkText } from "./yaml/text.js";

const planSchema = z.array(faultSchema).max(10_000);

/** Parses a fault plan in the format of a scenario's `faults.plan`, from a file or a flag. */
export function parseFaultPlan(text: string, file: string, scenario: Scenario): Parsed<FaultPlan> {
  const checked = checkText(text, file);
  if (!checked.ok) return checked;
  const source = new SourceDocument(text, file);
  const values = source.values();
  if (source.problems.length > 0) return { ok: false, diagnostics: source.problems };
  const raw = planSchema.safeParse(values);
  if (!raw.success) {
    reportIssues(source, values, raw.error.issues);
    return { ok: false, diagnostics: source.problems };
  }
  const plan = resolvePlan(source, [], raw.data, namesOf(source, scenario), scenario.duration);
  if (source.problems.length > 0) return { ok: false, diagnostics: source.problems };
  return { ok: true, value: plan, warnings: [] };
}

function namesOf(source: SourceDocument, scenario: Scenario): Names {
  const services = new Map<string, NodeIndex>();
  if (scenario.discovery !== null) services.set("discovery", scenario.discovery.node);
  if (scenario.update !== null) services.set("update", scenario.update.node);
  if (scenario.containers !== undefined) services.set("registry", scenario.containers.node);
  for (const { name, node } of scenario.clients) services.set(name, node);
  return new Names(
    source,
    scenario.hosts,
    scenario.zones,
    new Set(scenario.releases.map((release) => release.version)),
    new Set(scenario.units.map((unit) => unit.name)),
    services,
  );
}
