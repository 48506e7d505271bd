import type { Micros, Sink } from "../../kernel/index.js";
import {
  type Application,
  EVENT_RESULT,
  type OmahaRequest,
  type ServiceFact,
  type ServiceState,
  type ServiceStimulus,
} from "../../models/update/index.js";
import type { ReleaseSpec } from "./catalog.js";
import type { Change, ChangeResult, Refusal } from "./change.js";
import { makeChange } from "./changes/index.js";
import { addStray } from "./checks.js";
import { follow, hostRecord } from "./hosts.js";
import type { Contact, Exchanges, ServerFact } from "./messages.js";
import { holdHalted, recordProgress, syncRollouts, watchRollouts } from "./rollouts.js";
import { updateServer } from "./server.js";
import type { ServerState } from "./state.js";
import { type AppScope, appScope, type Step } from "./step.js";
import { TICK } from "./tick.js";

/** The changes that a mirror makes for an operator. Most others would write to the service without an order. */
export const MIRRORED_CHANGES: readonly Change["kind"][] = [
  "put-release",
  "approve-release",
  "publish",
  "put-group",
  "steer-rollout",
  "steer-release",
  "rename-host",
];

/** A simulated update service with one application. */
export interface Mirrored {
  readonly service: ServiceState;
  readonly app: Application;
  /** The name of the application. */
  readonly name: string;
  /** By machine ID. */
  readonly contacts: ReadonlyMap<string, Omit<Contact, "arch">>;
  /** By version. */
  readonly descriptions: ReadonlyMap<string, string>;
  readonly facts: Sink<ServerFact>;
  /** The service's clock. */
  now(): Micros;
  /** Delivers a stimulus to the service at once. Only `change` calls it. */
  order(stimulus: ServiceStimulus): void;
}

/** The simulation knows no processors. */
const ARCH = "amd64";

/** The author of what the service begins with. */
const SCENARIO = "scenario";

/** The author of what a timeline or `orrery ctl` does. */
const OPERATOR = "operator";

/**
 * The records of the real service, kept for one that a simulation runs. Watching changes nothing of the run: hosts don't
 * expire, and only a change of an operator gives orders.
 */
export class ServiceMirror {
  readonly state: ServerState;
  readonly #of: Mirrored;
  readonly #scope: AppScope;
  /** Moves of the waves of paused groups, by group. They matter only when a change ends the pause, so they wait for one. */
  readonly #deferred = new Map<string, ServiceStimulus>();
  #isChanging = false;

  constructor(of: Mirrored) {
    const { service, app, name } = of;
    const now = of.now();
    this.#of = of;
    this.state = {
      ...updateServer.create(service.config),
      service,
      tickedAt: now,
      listeningSince: now,
    };
    this.state.apps.set(app.id, {
      createdAt: now,
      spec: { id: app.id, name, description: "", productId: null, dialect: app.dialect },
      releases: new Map(),
      channels: new Map(),
      groups: new Map(),
      hosts: new Map(),
    });
    this.#scope = appScope(this.state, app.id) as AppScope;
    const step = this.#watching();
    // Hosts may have checked during a warm-up.
    for (const host of app.instances.keys()) this.#heard(step, host);
    this.#copyCatalog(now);
    syncRollouts(step, this.#scope, SCENARIO);
  }

  /** Call it before each step of the service. */
  before({ kind }: ServiceStimulus): void {
    if (this.#isChanging) return;
    this.tick();
    // The rollouts that end here keep their last counts.
    if (kind === "set-channel" || kind === "set-group-channel")
      recordProgress(this.#watching(), this.#scope);
  }

  /** Call it after each step of the service, with the facts of that step. */
  after(stimulus: ServiceStimulus, facts: readonly ServiceFact[]): void {
    if (this.#isChanging) return;
    const step = this.#watching();
    if (stimulus.kind === "omaha-request") this.#requested(step, stimulus.request, facts);
    else if (stimulus.kind === "timer") follow(step, this.#scope, facts);
    else {
      this.#copyCatalog(step.now);
      // A timeline may offer an aborted release again, and only a change could stop that.
      if (stimulus.kind === "set-channel") this.#scope.records.stops?.clear();
      syncRollouts(step, this.#scope, OPERATOR);
    }
    // A simulated update may be over before the next tick.
    if (facts.some(({ kind }) => kind === "service.granted")) recordProgress(step, this.#scope);
  }

  /** Counts the hosts if that is due. Call it before reading `state`. */
  tick(): void {
    const step = this.#watching();
    if (step.now - this.state.tickedAt < TICK) return;
    this.state.tickedAt = step.now;
    watchRollouts(step, this.#scope);
  }

  /** Makes a change as the real service does. Call it between two steps of the simulation. */
  change(question: Exchanges["change"]["question"]): ChangeResult {
    const change = this.#simulated(question.change);
    if ("ok" in change) return change;
    const step = { ...this.#watching(), order: (what: ServiceStimulus) => this.#of.order(what) };
    this.#isChanging = true;
    try {
      for (const [id, stimulus] of this.#deferred) {
        if (this.#scope.app.groups.get(id)?.steering?.isPaused === true) step.order(stimulus);
      }
      this.#deferred.clear();
      if (change.kind === "put-group") {
        // The real service does this at the halt, so that no other policy or channel ends it.
        const id = this.#scope.records.groups.get(change.group.id)?.rollout ?? 0;
        if (this.state.rollouts.get(id)?.status === "halted") holdHalted(step, id);
      }
      return makeChange(step, { ...question, change });
    } finally {
      this.#isChanging = false;
    }
  }

  /** Returns a change as the simulation can make it, or why it cannot. */
  #simulated(change: Change): Change | Refusal {
    const { groups, releases } = this.#scope.records;
    if (!MIRRORED_CHANGES.includes(change.kind))
      return fixed(`The change ${change.kind} is not possible`);
    if (change.kind === "put-group") {
      const { id, track, channelId } = change.group;
      if (channelId === null) {
        const message =
          "channelId: found null; expected a channel in a simulation. Switch the group's updates off instead.";
        return { ok: false, problem: "invalid", message };
      }
      const { stage, soak, keepsPlaces, slowStart } = change.group.policy;
      if ((stage ?? soak ?? keepsPlaces ?? slowStart) !== undefined) {
        const message =
          "Only a real update service obeys a stage, a soak time, a slow start and keepsPlaces. Leave them out.";
        return { ok: false, problem: "invalid", message };
      }
      if (groups.get(id)?.spec.track !== track) return fixed("Groups and their tracks are fixed");
    }
    if (change.kind !== "put-release") return change;
    const { id, version, description } = change.release;
    const [first] = releases.values();
    if (releases.has(id) || first === undefined) return fixed("A release cannot be changed");
    if (/[-+]/.test(version)) {
      const message = `version: found ${JSON.stringify(version)}; expected only numbers in a simulation, such as ${first.spec.version}.`;
      return { ok: false, problem: "invalid", message };
    }
    // Simulated hosts download nothing real, so it gets the payload of the first release.
    return {
      ...change,
      release: { ...first.spec, id, version, description, channelsBlacklist: [] },
    };
  }

  #watching(): Step {
    return {
      state: this.state,
      now: this.#of.now(),
      facts: this.#of.facts,
      isSimulated: true,
      order: (stimulus) => {
        if (stimulus.kind === "steer-group" && stimulus.steering.isPaused)
          this.#deferred.set(stimulus.groupId, stimulus);
      },
    };
  }

  #requested(step: Step, request: OmahaRequest, facts: readonly ServiceFact[]): void {
    const { appId, track, machineId, events } = request;
    if (
      facts.some((fact) => fact.kind === "service.denied" && fact.reason.startsWith("unknown-"))
    ) {
      const host = this.#of.contacts.get(machineId)?.alias ?? machineId;
      addStray(step, { appId, track, arch: ARCH, host });
    } else if (this.#scope.app.instances.has(machineId)) {
      this.#heard(step, machineId);
      const error = events.find(({ result }) => result === EVENT_RESULT.error);
      follow(step, this.#scope, facts, error?.errorCode);
    }
  }

  #heard(step: Step, id: string): void {
    const host = hostRecord(step, this.#scope, id);
    const { alias = "", address = "" } = this.#of.contacts.get(id) ?? {};
    if (!host.isRenamed) host.alias = alias;
    host.address = address;
    host.heardAt = step.now;
  }

  /** Makes the records of releases, channels and groups agree with the service. */
  #copyCatalog(createdAt: Micros): void {
    const { app, records } = this.#scope;
    for (const { urls, disablePayloadBackoff: _, ...item } of app.packages.values()) {
      const known = records.releases.get(item.id);
      const description = known?.spec.description ?? this.#of.descriptions.get(item.version) ?? "";
      const spec: ReleaseSpec = {
        ...item,
        arch: ARCH,
        description,
        url: urls[0] ?? "",
        sha1: "",
        extraFiles: [],
        type: 1,
      };
      records.releases.set(item.id, {
        createdAt,
        createdBy: SCENARIO,
        approvedBy: SCENARIO,
        ...known,
        spec,
      });
    }
    for (const { id, floors } of app.channels.values()) {
      records.channels.set(id, {
        createdAt: records.channels.get(id)?.createdAt ?? createdAt,
        spec: { id, name: id, color: "", arch: ARCH },
        floors: new Map(floors.map((floor) => [floor, { createdAt, reason: "" }])),
      });
    }
    for (const { id, track } of app.groups.values()) {
      if (records.groups.has(id)) continue;
      records.groups.set(id, {
        createdAt,
        spec: { id, name: id, description: "", track },
        rollout: null,
        provenRelease: null,
        censuses: [],
        observed: { install: [], reboot: [] },
      });
    }
  }
}

function fixed(what: string): Refusal {
  const message = `${what} in a simulation. Edit the scenario, and serve it again.`;
  return { ok: false, problem: "invalid", message };
}
