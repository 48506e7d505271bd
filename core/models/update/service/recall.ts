import type { Micros } from "../../../kernel/index.js";
import { blameFor, denialKey, errorCodeOf } from "./events.js";
import { heard } from "./halt.js";
import { noteContact, register, setGranted, setStatus, trialOf } from "./instances.js";
import { ERROR_CODE, EVENT_RESULT, type OmahaRequest } from "./omaha.js";
import type { Application, Group, ServiceFact, ServiceState } from "./state.js";

/** A request, and the facts that some version of the service has reported for it. */
interface Decided {
  readonly app: Application;
  readonly group: Group;
  readonly request: OmahaRequest;
  readonly facts: readonly ServiceFact[];
}

/** Writes what was decided about a request, without asking any rule. Returns the facts for the caller's books. */
export function recallRequest(state: ServiceState, decided: Decided, now: Micros): ServiceFact[] {
  const { app, group, request, facts } = decided;
  const { machineId: host, bootId, events } = request;
  const context = { app, group, request, id: 0, now };
  const out = { facts: [] as ServiceFact[], effects: [] };
  const isKnown = app.instances.has(host) || facts.some(({ kind }) => kind === "service.instance");
  const registers = isKnown && (request.ping || request.updateCheck);
  if (registers) register(state, context, out);
  noteContact(state, context);
  const instance = app.instances.get(host);
  if (instance === undefined) return [];
  const error = events.find(({ result }) => result === EVENT_RESULT.error);
  const code = errorCodeOf(error);
  const blame = blameFor(code);
  const isBlamed =
    blame === "version" || (blame === "download" && state.config.profile !== "fixed");
  // The report of a new version repeats the status that the host had.
  for (const fact of facts) {
    if (fact.kind === "service.denied") out.facts.push(fact);
    else if (fact.kind === "service.granted") {
      out.facts.push(fact);
      setGranted(state, app, instance, fact.version, bootId, now, out);
      group.rolloutInProgress = true;
      group.started.add(fact.version);
    } else if (
      fact.kind === "service.instance" &&
      fact.status !== "none" &&
      fact.status !== instance.status
    ) {
      const isRollback =
        fact.status === "Error" &&
        (error === undefined || code === ERROR_CODE.rolledBack || instance.status === "Complete");
      const trial = trialOf(app, instance);
      if (isRollback) state.denied.add(denialKey(host, instance.lastUpdateVersion ?? ""));
      const isRevised = isRollback
        ? instance.status === "Complete"
        : fact.status === "Complete" && !instance.updateInProgress;
      if (isRevised && trial) heard(trial, host, now);
      const isBad = isRollback || (fact.status === "Error" && isBlamed);
      setStatus(
        state,
        app,
        instance,
        fact.status,
        now,
        out,
        fact.status === "Complete" || (isBad ? false : null),
      );
      instance.version = fact.version;
    }
  }
  // Events come before the registration, which has the last word on the version.
  if (registers) register(state, context, out);
  return out.facts;
}
