import { type Machine, unreachable } from "../../kernel/index.js";
import { updateService } from "../../models/update/index.js";
import { makeChange } from "./changes/index.js";
import { answerOmaha } from "./checks.js";
import { DEFAULT_SETTINGS } from "./defaults.js";
import { judgeNodes } from "./losses.js";
import type { Answer, ServerEffect, ServerFact, ServerStimulus } from "./messages.js";
import { followListing } from "./readiness/index.js";
import { watchReboots } from "./reboot-alarms.js";
import { answerFleetLock, answerNode } from "./reboots.js";
import type { ServerConfig, ServerState } from "./state.js";
import { newStep, type Step } from "./step.js";
import { spread, stopFloor } from "./stops.js";
import { tick } from "./tick.js";
import { answerGraph } from "./zincati.js";

/** The update service. It answers each question in the same step. */
export const updateServer: Machine<
  ServerConfig,
  ServerState,
  ServerStimulus,
  ServerFact,
  ServerEffect
> = {
  name: "server",

  create: ({ profile, epoch }) => ({
    service: updateService.create({ profile, epoch, applications: [], grantLatency: 0, zones: [] }),
    settings: DEFAULT_SETTINGS,
    apps: new Map(),
    rollouts: new Map(),
    rolloutCount: 0,
    rebootGroups: new Map(),
    strays: new Map(),
    activity: [],
    notified: 0,
    tickedAt: 0,
    listeningSince: 0,
  }),

  step(state, stimulus, now, out) {
    const facts: ServerFact[] = [];
    const step = newStep(state, now, facts);
    const answer = carryOut(step, stimulus);
    // The loop also meets the facts that it adds.
    for (const fact of facts) {
      spread(step, fact);
      out.facts.push(fact);
    }
    stopFloor(step, facts);
    if (answer === undefined) return;
    // A repeated request for a slot has no fact, but the first one may not be on disk yet.
    const isSlot = stimulus.kind === "fleet-lock" && "status" in answer && answer.status === 200;
    // The same holds for the drain on whose behalf a node is changed.
    const isOrder = "next" in answer && answer.next !== null;
    const mustPersist =
      stimulus.kind === "change" || isSlot || isOrder || !facts.every(isRepairable);
    out.effects.push({ kind: "reply", answer, mustPersist });
  },
};

/** Returns the answer to a question. A tick has none. */
export function carryOut(step: Step, question: ServerStimulus): Answer | undefined {
  switch (question.kind) {
    case "tick":
      tick(step);
      return undefined;
    case "omaha":
      return answerOmaha(step, question.request, question.contact);
    case "graph":
      return answerGraph(step, question.query, question.address);
    case "fleet-lock":
      return answerFleetLock(step, question);
    case "node":
      return answerNode(step, question);
    case "nodes":
      followListing(step, question);
      if (question.listing !== null && step.decided === undefined) judgeNodes(step);
      return { ok: true };
    case "reboots":
      watchReboots(step, question);
      return { ok: true };
    case "change":
      return makeChange(step, question);
    default:
      return unreachable(question);
  }
}

/** Whether the host's next request would cause the same fact, if this one were lost. */
function isRepairable(fact: ServerFact): boolean {
  if (fact.kind === "service.instance") return fact.status === "none" || fact.status === "OnHold";
  return (
    fact.kind === "service.denied" ||
    fact.kind === "server.host" ||
    fact.kind === "server.reboot-refused"
  );
}
