import { XMLValidator } from "fast-xml-parser";
import { answerGraph, answerOmaha, readTarget } from "../../adapters/protocols/etcd/index.js";
import { MINUTE, stepInPlace } from "../../core/kernel/index.js";
import {
  fcosGraph,
  fleetlock,
  type OmahaRequest,
  type OmahaResponse,
  type ServiceFact,
  type ServiceState,
  updateService,
} from "../../core/models/update/index.js";
import { rawBytes } from "./fleet-api.js";
import { promise, size } from "./promises.js";

/** Runs the answer to a request; `ask` replies at once. */
function finish<Question, Answer, Reply>(
  answer: Generator<Question, Answer, Reply>,
  ask: (question: Question) => Reply,
): Answer {
  let turn = answer.next();
  while (!turn.done) turn = answer.next(ask(turn.value));
  return turn.value;
}

const APP = "e96281a6-d1af-4bde-9a0a-97b76e56dc57";
const VERSIONS = ["1000.0.0", "1010.0.0", "1020.0.0"];

/** A service with a floor, on which one host has a grant, and one is downloading. */
function newService(profile: "faithful" | "fixed"): ServiceState {
  const policy = {
    updatesEnabled: true,
    safeMode: false,
    officeHours: false,
    timezone: "UTC",
    maxUpdatesPerPeriod: 3,
    periodInterval: 10 * MINUTE,
    updateTimeout: 60 * MINUTE,
  };
  const state = updateService.create({
    profile,
    grantLatency: 0,
    epoch: 0,
    zones: [],
    applications: [
      {
        id: APP,
        packages: VERSIONS.map((version) => ({
          id: version,
          version,
          urls: ["http://a/"],
          filename: "update.gz",
          sizeBytes: 1,
          sha256: "",
          disablePayloadBackoff: true,
          channelsBlacklist: [],
        })),
        channels: [{ id: "stable", packageId: "1020.0.0", floors: ["1010.0.0"] }],
        groups: [{ id: "stable", track: "stable", channelId: "stable", policy }],
      },
    ],
  });
  const host = { appId: APP, version: "1000.0.0", track: "stable", bootId: "b", ping: true };
  const ask = (machineId: string, type: number, updateCheck: boolean): void => {
    const events = type === 0 ? [] : [{ type, result: 1 }];
    const request = { ...host, machineId, events, updateCheck };
    stepInPlace(updateService, state, { kind: "omaha-request", id: 0, request }, 0);
  };
  ask("m1", 0, true);
  ask("m2", 0, true);
  ask("m2", 13, false);
  return state;
}

/** Reasons for which the service does not register a host. */
const REFUSED = ["unknown-application", "unknown-group", "registration-failed"];

/** Sends the bodies of Omaha requests, which empty lines separate, one minute after the other. */
export function askOmaha(text: string): readonly string[] {
  const state = newService(text.length % 2 === 0 ? "faithful" : "fixed");
  const traits: string[] = [];
  let id = 0;
  const ask = (request: OmahaRequest): OmahaResponse => {
    const stimulus = { kind: "omaha-request", id: ++id, request } as const;
    const { facts, effects } = stepInPlace(updateService, state, stimulus, id * MINUTE);
    const [reply] = effects;
    promise(effects.length === 1 && reply?.kind === "omaha-response", "a request has one answer");
    promise(reply.id === id, "an answer is that of its request");
    const { response } = reply;
    const isRefused = facts.some(
      (fact) => fact.kind === "service.denied" && REFUSED.includes(fact.reason),
    );
    if (request.updateCheck && !isRefused) {
      const { instances } = state.applications.get(request.appId) ?? {};
      promise(instances?.has(request.machineId) === true, "a host that checks is known");
    }
    traits.push(response.appStatus, response.updateCheck?.status ?? "", ...facts.map(traitOf));
    return response;
  };
  for (const body of text.split("\n\n")) {
    const before = id;
    const document = finish(answerOmaha(Buffer.from(rawBytes(body), "latin1")), ask);
    const answered = document.split("<app ").length - 1;
    promise(answered === id - before, "each application is answered");
    if (answered > 0 && text.length % 8 === 0)
      promise(XMLValidator.validate(document) === true, "the answer is XML");
    traits.push(size("applications", answered));
  }
  return traits;
}

function traitOf(fact: ServiceFact): string {
  switch (fact.kind) {
    case "service.instance":
      return `instance ${fact.status}`;
    case "service.denied":
      return `denied ${fact.reason}`;
    case "service.rollout":
      return `rollout ${fact.rollout}`;
    default:
      return fact.kind;
  }
}

/** Sends requests for the update graph, given as the targets of their request lines, one minute after the other. */
export function askGraph(text: string): readonly string[] {
  const traits: string[] = [];
  for (const [line, target] of text.split("\n").entries()) {
    const url = new URL("http://graph");
    url.search = readTarget(target)?.query ?? "";
    const query = fcosGraph.readGraphQuery(url.searchParams);
    const view = { service: SERVICE, now: line * MINUTE };
    const reply = query === null ? REFUSAL : answerGraph(view, query);
    const { status, body } = fcosGraph.graphResponse(reply);
    promise([200, 400, 500].includes(status), `status ${status}`);
    promise((status === 200) === (body !== ""), "only a graph has a body");
    traits.push(`status ${status}`);
    if (status !== 200) continue;
    const { nodes, edges }: fcosGraph.Graph = JSON.parse(body);
    const inside = edges.every(([from, to]) => from < to && nodes[to] !== undefined);
    promise(inside, "an edge leads to a newer release");
    const isOwn = nodes[0]?.payload !== fcosGraph.commitOf(nodes[0]?.version ?? "");
    traits.push(`edges ${JSON.stringify(edges)}`, `own ${isOwn}`);
  }
  return traits;
}

const SERVICE = newService("faithful");
const REFUSAL = { ok: false, status: 400 } as const;

const SLOTS = 2;

/**
 * Sends requests to a FleetLock server: path, protocol header and body, each on a line. With `&` before it, a request begins
 * before the one above has ended.
 */
export function askFleetLock(text: string): readonly string[] {
  const server = fleetlock.fleetLockServer.create({
    profile: text.length % 2 === 0 ? "faithful" : "fixed",
    groups: new Map([["default", SLOTS]]),
  });
  const store = new Map<string, { value: string; version: number }>();
  const answers = new Map<number, number>();
  const traits: string[] = [];
  let waiting: fleetlock.FleetLockEffect[] = [];
  const step = (stimulus: fleetlock.FleetLockStimulus): void => {
    const { facts, effects } = stepInPlace(fleetlock.fleetLockServer, server, stimulus, 0);
    waiting.push(...effects);
    for (const { kind, group, host } of facts) {
      traits.push(kind);
      const key = `com.coreos.airlock/groups/${group}/v1/semaphore`;
      const { holders }: { holders: string[] } = JSON.parse(store.get(key)?.value ?? "");
      promise(holders.length <= SLOTS, "no more hosts have a slot than there are");
      if (kind === "fleetlock.refused") continue;
      promise(holders.includes(host) === (kind === "fleetlock.granted"), "the answer is true");
    }
  };
  const perform = (effect: fleetlock.FleetLockEffect): void => {
    const { id } = effect;
    if (effect.kind === "answer") {
      const { status } = effect.answer;
      answers.set(id, (answers.get(id) ?? 0) + 1);
      traits.push(`status ${status}`);
    } else if (effect.kind === "load") {
      const known = store.get(effect.key) ?? { value: effect.initial, version: 1 };
      store.set(effect.key, known);
      step({ kind: "loaded", id, ...known });
    } else {
      const { key, value, version } = effect;
      const swapped = store.get(key)?.version === version;
      if (swapped) store.set(key, { value, version: version + 1 });
      step({ kind: "written", id, swapped });
    }
  };
  const lines = text.split("\n");
  for (const [id, line] of lines.entries()) {
    const [, path = "", protocol = "", body = ""] = /^&?(\S*) ?(\S*) ?(.*)$/s.exec(line) ?? [];
    const request = { path, protocol: protocol || null, body: rawBytes(body) };
    step({ kind: "request", id, request });
    while (waiting.length > 0 && lines[id + 1]?.startsWith("&") !== true) {
      const turn = waiting;
      waiting = [];
      for (const effect of turn) perform(effect);
    }
  }
  promise(answers.size === lines.length, "each request is answered");
  promise(
    [...answers.values()].every((count) => count === 1),
    "a request has one answer",
  );
  promise(server.pending.size === 0, "no request is left");
  return traits;
}
