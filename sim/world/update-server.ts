import { APP_ID, type OperatorRequest } from "../../core/host/index.js";
import { type Micros, type Outcome, stepInPlace } from "../../core/kernel/index.js";
import type {
  OmahaResponse,
  ServiceEffect,
  ServiceFact,
  ServiceStimulus,
} from "../../core/models/update/index.js";
import {
  type Answer,
  appScope,
  type Change,
  type Contact,
  type ServerFact,
  type ServerState,
  type ServerStimulus,
  TICK,
  updateServer,
} from "../../core/operate/update-server/index.js";
import type { Scenario } from "../scenario/index.js";
import { ARCH, changesFor, firstChangesOf } from "./update-changes.js";
import { serviceConfig } from "./update-config.js";

/** Besides the server's own facts, a change of the scenario that it has refused. */
export type SimulatedServerFact =
  ServerFact | { readonly kind: "operator.done"; readonly what: string; readonly result: string };

type ServerOutcome = Outcome<SimulatedServerFact, ServiceEffect>;

/** Sees each step of the server. It must not change the run. */
export type ServerWatcher = (facts: readonly ServerFact[], answer: Answer | undefined) => void;

/**
 * The machine of `orrery update-service` in a simulation. This class decides nothing: it delivers requests and ticks, as the
 * real process does, and turns the scenario and its timeline into an operator's changes.
 */
export class SimulatedServer {
  readonly state: ServerState = updateServer.create({ profile: "fixed", epoch: 0 });
  /** Why the server has refused changes of the scenario and its timeline, without repeats. */
  readonly refusals = new Set<string>();
  watcher: ServerWatcher | null = null;
  readonly #scenario: Scenario;
  readonly #isUp: () => boolean;
  /** By machine ID. */
  readonly #contacts: ReadonlyMap<string, Contact>;
  /** Those of the first changes, until the first step reports them. */
  #firstFacts: SimulatedServerFact[];

  constructor(scenario: Scenario, now: Micros, isUp: () => boolean) {
    this.#scenario = scenario;
    this.#isUp = isUp;
    this.#contacts = new Map(
      scenario.hosts.map(({ machineId, name, address }) => [
        machineId,
        { arch: ARCH, alias: name, address },
      ]),
    );
    const out: ServerOutcome = { facts: [], effects: [] };
    for (const change of firstChangesOf(scenario, serviceConfig(scenario)))
      this.#change(change, "scenario", now, out);
    this.#firstFacts = out.facts.filter(({ kind }) => kind !== "server.changed");
  }

  /** Takes what Nebraska's model takes, and an operator's changes. The first timer begins the ticks. */
  step(stimulus: ServiceStimulus | OperatorRequest, now: Micros, out: ServerOutcome): void {
    out.facts.push(...this.#firstFacts.splice(0));
    if (stimulus.kind === "omaha-request") {
      const { id, request } = stimulus;
      // A real client on a served port is no host of the scenario.
      const contact = this.#contacts.get(request.machineId) ?? STRANGER;
      const response = this.#ask({ kind: "omaha", request, contact }, now, out) as OmahaResponse;
      out.effects.push({ kind: "omaha-response", id, response });
    } else if (stimulus.kind === "timer") {
      // A service that is down doesn't tick, and learns from that gap that its hosts were not silent.
      if (this.#isUp()) this.#ask({ kind: "tick" }, now, out);
      out.effects.push({ kind: "arm-timer", timer: "tick", delay: TICK });
    } else if (stimulus.kind === "operator-request") this.#ask(stimulus.question, now, out);
    else {
      const scope = appScope(this.state, APP_ID);
      for (const change of scope ? changesFor(stimulus, scope) : [])
        this.#change(change, "operator", now, out);
    }
  }

  #change(change: Change, author: string, now: Micros, out: ServerOutcome): void {
    const timezone = change.kind === "put-group" ? change.group.policy.timezone : null;
    const zone = this.#scenario.timeZones?.find(({ name }) => name === timezone)?.table;
    const answer = this.#ask({ kind: "change", change, author, ...(zone && { zone }) }, now, out);
    if (answer === undefined || !("problem" in answer)) return;
    this.refusals.add(answer.message);
    out.facts.push({ kind: "operator.done", what: change.kind, result: answer.message });
  }

  #ask(stimulus: ServerStimulus, now: Micros, out: ServerOutcome): Answer | undefined {
    const { facts, effects } = stepInPlace(updateServer, this.state, stimulus, now);
    const answer = effects[0]?.answer;
    for (const fact of facts) {
      const shared = this.#sharedFact(fact, stimulus);
      out.facts.push(fact, ...(shared === null ? [] : [shared]));
    }
    this.watcher?.(facts, answer);
    return answer;
  }

  /** Returns the fact by which Nebraska's model reports the same event, because expectations and `sometimes` name that one. */
  #sharedFact(fact: ServerFact, stimulus: ServerStimulus): ServiceFact | null {
    if (fact.kind === "server.rollout") {
      const { event, groupId: group, version, reason } = fact;
      if (event === "started" || event === "done") {
        const rollout = event === "done" ? "finished" : event;
        return { kind: "service.rollout", group, rollout, version };
      }
      if (event !== "halted") return null;
      const cause = reason === "silent" || reason === "rate" ? reason : "failures";
      return { kind: "service.rollout", group, rollout: event, version, cause };
    }
    if (fact.kind !== "server.changed" || stimulus.kind !== "change") return null;
    if (stimulus.change.kind !== "publish") return null;
    const { appId, channelId: channel, releaseId } = stimulus.change;
    const version = this.state.apps.get(appId)?.releases.get(releaseId ?? "")?.spec.version ?? "";
    return { kind: "service.channel", channel, version };
  }
}

const STRANGER: Contact = { arch: ARCH, alias: "", address: "" };
