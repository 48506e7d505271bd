import type { z } from "zod";
import type { Diagnostic, Parsed } from "../../core/kernel/index.js";
import { type Action, holdsNodes } from "./actions/index.js";
import type { FaultKind } from "./fault-kinds/index.js";
import { errorIn } from "./file-error.js";
import { type Scenario, serviceNodes } from "./scenario.js";
import { faultPlanJson, scenarioJson } from "./schema/stored.js";
import type { FaultPlan } from "./spec/fault-plan.js";
import type { TestAction } from "./spec/script.js";
import { hostsOfStart } from "./spec/start.js";

/**
 * Reads the scenario in the header of a log. Checks types and ranges, and that all node indexes exist.
 *
 * @param file - name of the log, for diagnostics
 */
export function scenarioFromJson(value: unknown, file: string): Parsed<Scenario> {
  const parsed = scenarioJson.safeParse(value);
  if (!parsed.success) return refuse(file, "scenario", parsed.error.issues);
  const scenario = parsed.data;
  const problem = incoherence(scenario);
  if (problem !== null) return refuseWith(file, problem);
  return { ok: true, value: scenario, warnings: [] };
}

/** Reads the fault plan in the header of a log, for the scenario in the same header. */
export function faultPlanFromJson(
  value: unknown,
  scenario: Scenario,
  file: string,
): Parsed<FaultPlan> {
  const parsed = faultPlanJson.safeParse(value);
  if (!parsed.success) return refuse(file, "faults", parsed.error.issues);
  const stray = parsed.data.faults.find((fault) => !knows(scenario, nodesOf(fault)));
  if (stray !== undefined) return refuseWith(file, `fault ${stray.id} on an unknown node`);
  // The log's facts have each fault's keys in the order of its header, which after a sweep is not that of the schema.
  const written = (value as FaultPlan).faults;
  const faults = parsed.data.faults.map((fault, i) => ({ ...written[i], ...fault }));
  return { ok: true, value: { faults }, warnings: [] };
}

function incoherence(scenario: Scenario): string | null {
  const { hosts, zones, clients, timeline, faults } = scenario;
  const misplaced = hosts.find((host, i) => host.index !== i || host.zone >= zones.length);
  if (misplaced !== undefined) return `host ${misplaced.name} with a wrong index`;
  const services = serviceNodes(scenario);
  if (services.some((node, i) => node !== hosts.length + i)) return "a service with a wrong index";
  const firstClient = hosts.length + services.length;
  if (clients.some(({ node }, i) => node !== firstClient + i)) return "a client with a wrong index";
  if (clients.some(({ members }) => members.some((host) => host >= hosts.length))) {
    return "a client of an unknown host";
  }
  if (timeline.some((entry) => !knows(scenario, actionNodes(entry.action)))) {
    return "an action on an unknown node";
  }
  if (scenario.script?.some(({ does }) => !knows(scenario, stepNodes(does)))) {
    return "a step of a test on an unknown node";
  }
  if (scenario.start && hostsOfStart(scenario.start).some((host) => host >= hosts.length)) {
    return "a start of an unknown host";
  }
  if (scenario.kubernetes?.hosts.some((host) => host >= hosts.length)) {
    return "a Kubernetes node on an unknown host";
  }
  if (faults.kind === "plan" && faults.plan.faults.some((f) => !knows(scenario, nodesOf(f)))) {
    return "a fault on an unknown node";
  }
  if (faults.kind === "budget") {
    const { allowances, peers = [] } = faults.budget;
    const targets = [...allowances.flatMap((allowance) => allowance.hosts), ...peers];
    if (targets.some((host) => host >= hosts.length)) return "a fault budget for an unknown host";
  }
  return null;
}

function knows(scenario: Scenario, nodes: readonly number[]): boolean {
  const { hosts, clients } = scenario;
  const all = hosts.length + serviceNodes(scenario).length + clients.length;
  return nodes.every((node) => node < all);
}

function stepNodes(does: TestAction): readonly number[] {
  if (does.kind === "operate") return actionNodes(does.action);
  if (does.kind === "fault") return nodesOf(does.fault);
  return does.kind === "call" ? [does.host] : [];
}

function nodesOf(fault: FaultKind): readonly number[] {
  if ("host" in fault) return [fault.host];
  if ("hosts" in fault) return fault.hosts;
  return "from" in fault ? [...fault.from, ...fault.to] : [];
}

function actionNodes(action: Action): readonly number[] {
  return Object.entries(action).flatMap(([key, value]) =>
    holdsNodes(action, key) ? (value ?? []) : [],
  ) as number[];
}

function refuse(file: string, what: string, issues: readonly z.core.$ZodIssue[]): Parsed<never> {
  const [issue] = issues;
  const place = [what, ...(issue?.path ?? []).map(String)].join(".");
  return refuseWith(file, `${place}: ${issue?.message ?? "not valid"}`);
}

function refuseWith(file: string, found: string): Parsed<never> {
  const diagnostic: Diagnostic = errorIn(
    file,
    found,
    "a scenario as Orrery writes it to logs",
    "The log is from another version, or was edited. Run the scenario again.",
    "E_LOG_HEADER",
  );
  return { ok: false, diagnostics: [diagnostic] };
}
