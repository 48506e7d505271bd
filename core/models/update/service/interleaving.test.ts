import * as fc from "fast-check";
import { expect, test } from "vitest";
import { DAY, HOUR, MINUTE, type Micros, stepInPlace } from "../../../kernel/index.js";
import { runs } from "../../../kernel/testing/sample.js";
import { type OmahaEvent, type OmahaRequest, updateService } from "../index.js";
import { APP, serviceConfig } from "../testing/world.js";

const OLD = "1.0.0";
const NEW = "2.0.0";
const PERIOD = 2 * HOUR;

interface Host {
  readonly id: string;
  version: string;
  boot: number;
  /** The request whose reply it waits for; 0 for none. */
  waitsFor: number;
  phase: "idle" | "downloading" | "installed";
  /** What the next check reports as the version before the last update. */
  previous: string;
}

type Act = "ask" | "arrive" | "reply" | "lose" | "go on" | "fail" | "switch";

/** Hosts, the service, and requests and replies that take any time, get lost or overtake each other. */
class Network {
  now: Micros = 10 * DAY;
  isEnabled = true;
  readonly hosts: readonly Host[] = ["a", "b", "c", "d"].map((id) => ({
    id,
    version: OLD,
    boot: 1,
    waitsFor: 0,
    phase: "idle",
    previous: "",
  }));
  readonly grants: { readonly host: string; readonly at: Micros; readonly isEnabled: boolean }[] =
    [];
  readonly #state;
  #requests: { readonly id: number; readonly request: OmahaRequest }[] = [];
  #replies: { readonly id: number; readonly isUpdate: boolean }[] = [];
  #nextId = 1;

  constructor(max: number) {
    const policy = { maxUpdatesPerPeriod: max, periodInterval: PERIOD, updateTimeout: HOUR };
    this.#state = updateService.create(
      serviceConfig([OLD, NEW], NEW, { profile: "fixed", policy }),
    );
  }

  act(act: Act, index: number): void {
    const host = this.hosts[index % this.hosts.length] as Host;
    switch (act) {
      case "ask":
        if (host.phase !== "idle") return;
        // A host that waits has lost its patience: its old request may still arrive.
        host.waitsFor = this.#send(
          host,
          { type: 3, result: 2, previousVersion: host.previous },
          true,
        );
        host.previous = "";
        return;
      case "arrive":
        this.#arrive(index);
        return;
      case "reply": {
        const [reply] = this.#replies.splice(index % Math.max(1, this.#replies.length), 1);
        const waiting = this.hosts.find(({ waitsFor }) => waitsFor === reply?.id);
        if (reply === undefined || waiting === undefined) return;
        waiting.waitsFor = 0;
        if (reply.isUpdate) waiting.phase = "downloading";
        return;
      }
      case "lose":
        this.#replies.splice(index % Math.max(1, this.#replies.length), 1);
        return;
      case "go on":
        if (host.phase === "downloading") {
          host.phase = "installed";
          this.#deliver(host, { type: 3, result: 1 });
        } else if (host.phase === "installed") {
          // Requests of an earlier boot don't arrive any more.
          this.#requests = this.#requests.filter(({ request }) => request.machineId !== host.id);
          host.previous = host.version;
          host.version = NEW;
          host.boot += 1;
          host.phase = "idle";
        }
        return;
      case "fail":
        if (host.phase !== "downloading") return;
        host.phase = "idle";
        this.#deliver(host, { type: 3, result: 0, errorCode: 9 });
        return;
      case "switch":
        this.isEnabled = !this.isEnabled;
        stepInPlace(
          updateService,
          this.#state,
          { kind: "set-updates", appId: APP, groupId: "g", enabled: this.isEnabled },
          this.now,
        );
        return;
    }
  }

  #send(host: Host, event: OmahaEvent, updateCheck: boolean): number {
    const id = this.#nextId++;
    const request: OmahaRequest = {
      appId: APP,
      track: "g",
      machineId: host.id,
      version: host.version,
      bootId: String(host.boot),
      events: [event],
      ping: updateCheck,
      updateCheck,
    };
    this.#requests.push({ id, request });
    return id;
  }

  /** Sends a report that arrives at once. */
  #deliver(host: Host, event: OmahaEvent): void {
    this.#send(host, event, false);
    this.#arrive(this.#requests.length - 1);
  }

  #arrive(index: number): void {
    const [sent] = this.#requests.splice(index % Math.max(1, this.#requests.length), 1);
    if (sent === undefined) return;
    const { effects, facts } = stepInPlace(
      updateService,
      this.#state,
      { kind: "omaha-request", ...sent },
      this.now,
    );
    for (const fact of facts) {
      if (fact.kind !== "service.granted") continue;
      this.grants.push({ host: fact.host, at: this.now, isEnabled: this.isEnabled });
    }
    for (const effect of effects) {
      if (effect.kind !== "omaha-response" || !sent.request.updateCheck) continue;
      const isUpdate = effect.response.updateCheck?.status === "ok";
      this.#replies.push({ id: sent.id, isUpdate });
    }
  }
}

const acts = fc.array(
  fc.tuple(
    fc.constantFrom<Act[]>(
      ...(["ask", "ask", "arrive", "arrive", "reply", "reply"] as const),
      ...(["lose", "go on", "fail", "switch"] as const),
    ),
    fc.nat(7),
    fc.constantFrom(0, 0, MINUTE, HOUR, DAY),
  ),
  { maxLength: 120, size: "max" },
);

// Catches a place that is freed while its host is still updating, and a grant that is not counted.
test("with the fixed profile, grants stay within the policy however requests and replies are delayed", async () => {
  await fc.assert(
    fc.property(acts, fc.integer({ min: 1, max: 3 }), (steps, max) => {
      const network = new Network(max);
      for (const [act, index, wait] of steps) {
        network.now += wait;
        network.act(act, index);
        const updating = network.hosts.filter(({ phase }) => phase !== "idle");
        expect(updating.length).toBeLessThanOrEqual(max);
      }
      for (const { at, isEnabled } of network.grants) {
        expect(isEnabled).toBe(true);
        const recent = network.grants.filter((grant) => grant.at <= at && grant.at > at - PERIOD);
        expect(new Set(recent.map(({ host }) => host)).size).toBeLessThanOrEqual(max);
      }
    }),
    { numRuns: runs(300) },
  );
});
