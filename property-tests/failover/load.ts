import { setTimeout as sleep } from "node:timers/promises";
import { omahaXml } from "../../adapters/update-service/testing/omaha-xml.js";
import { ELSEWHERE } from "../../adapters/update-service/testing/served.js";
import type { OmahaEvent } from "../../core/models/update/index.js";
import type { Change, ServerState } from "../../core/operate/update-server/index.js";
import { FLATCAR, omaha } from "../../core/operate/update-server/testing/questions.js";
import type { Member, Pair } from "./pair.js";

const { appId } = FLATCAR;
const MANY = 1_000_000;
const SCARCE_SLOTS = 3;

/** With fewer answers of a kind, the load has not worked. */
const ANSWERS_MIN = 5;

/** The releases of this channel and group fail. */
const BAD = "bad";

/** It asks again and again, which would repair a loss. So it is not among the hosts that are checked. */
const REGULAR = "regular";

/** Hosts and an operator, who talk to both processes and remember what they were answered. */
export class Load {
  readonly granted = new Set<string>();
  /** Hosts with a slot that they never give back. */
  readonly keepers = new Set<string>();
  /** Versions whose second failure was answered. */
  readonly halted = new Set<string>();
  readonly #pair: Pair;
  /** Hosts that have one of the scarce slots, and those that may have one. */
  readonly #holders = new Set<string>();
  readonly #toRelease: string[] = [];
  #count = 0;
  #isOver = false;
  readonly #clients: Promise<void>[] = [];

  constructor(pair: Pair) {
    this.#pair = pair;
  }

  async prepare(leader: Member): Promise<void> {
    const policy = { ...FLATCAR.group.policy, safeMode: false, maxUpdatesPerPeriod: MANY };
    const changes: Change[] = [
      FLATCAR.policy(policy),
      FLATCAR.release("2.0.0", ELSEWHERE),
      FLATCAR.publish("2.0.0"),
      {
        kind: "put-channel",
        appId,
        channel: { id: BAD, name: BAD, color: "", arch: "amd64" },
        releaseId: null,
      },
      {
        kind: "put-group",
        appId,
        group: { ...FLATCAR.group, id: BAD, name: BAD, track: BAD, channelId: BAD, policy },
      },
      { kind: "put-reboot-group", group: { name: "plenty", slots: 10_000, gates: [], etcd: [] } },
      {
        kind: "put-reboot-group",
        group: { name: "scarce", slots: SCARCE_SLOTS, gates: [], etcd: [] },
      },
    ];
    for (const change of changes)
      if (!(await this.#change(leader, change))) throw new Error(`${change.kind} was not answered`);
    // Until a release has worked on one host, only two get it.
    await this.#omaha(leader, "first", "stable");
    const body = omahaXml(
      omaha("first", "2.0.0", { type: 3, result: 2, previousVersion: "1.0.0" }, "second"),
    );
    await this.#pair.ask(leader, "POST /v1/update/", { body });
  }

  /** Starts clients of one process. They end with it. */
  join(member: Member): void {
    const acts: readonly (readonly [pauseMs: number, act: () => Promise<unknown>])[] = [
      ...Array.from({ length: 4 }, () => [20, () => this.#takeGrant(member)] as const),
      [50, () => this.#keepSlot(member)],
      [10, () => this.#competeForSlot(member)],
      [30, () => this.#releaseSlot(member)],
      [300, () => this.#haltRelease(member)],
      [100, () => this.probe(member)],
    ];
    const clients = acts.map(async ([pauseMs, act]) => {
      while (!this.#isOver && this.#pair.members.includes(member)) {
        await act();
        await sleep(pauseMs);
      }
    });
    this.#clients.push(
      ...clients.map((client) => client.catch((error) => this.#pair.violate(String(error)))),
    );
  }

  /** Asks what a stale state could answer without a write: a repeated grant, page data and the health. */
  async probe(member: Member): Promise<void> {
    const reads = ["GET /ui/overview", "GET /api/rollouts", "GET /health"];
    await Promise.all([
      ...reads.map((line) => this.#pair.ask(member, line)),
      this.#omaha(member, REGULAR, "stable"),
    ]);
  }

  async stop(): Promise<void> {
    this.#isOver = true;
    await Promise.all(this.#clients);
  }

  /** Notes each answer that the stored state lacks. */
  compareWith(state: ServerState): void {
    const instances = state.service.applications.get(appId)?.instances;
    const holds = (group: string) => (host: string) =>
      state.rebootGroups.get(group)?.holders.has(host);
    const kinds: readonly (readonly [string, Set<string>, (key: string) => unknown])[] = [
      ["grant", this.granted, (host) => instances?.get(host)?.updateInProgress],
      ["slot", this.keepers, holds("plenty")],
      ["halt", this.halted, (version) => state.apps.get(appId)?.stops?.has(version)],
    ];
    for (const [kind, answered, isStored] of kinds) {
      if (answered.size < ANSWERS_MIN) this.#pair.violate(`too few ${kind}s were answered`);
      for (const key of answered)
        if (!isStored(key)) this.#pair.violate(`an answered ${kind} is lost`);
    }
    if (![...this.#holders].every(holds("scarce"))) this.#pair.violate("an answered slot is lost");
  }

  #newHost(): string {
    return `host-${this.#count++}`;
  }

  async #change(member: Member, body: Change): Promise<boolean> {
    const reply = await this.#pair.ask(member, "POST /ui/change", { body });
    if (reply !== null && reply.status !== 200) throw new Error(`${body.kind}: ${reply.text}`);
    return reply !== null;
  }

  async #omaha(
    member: Member,
    host: string,
    track: string,
    event?: OmahaEvent,
  ): Promise<string | undefined> {
    const question = omaha(host, "1.0.0", event);
    const body = omahaXml({ ...question, request: { ...question.request, track } });
    return (await this.#pair.ask(member, "POST /v1/update/", { body }))?.text;
  }

  async #lock(
    member: Member,
    path: string,
    id: string,
    group: string,
  ): Promise<number | undefined> {
    const sent = {
      body: { client_params: { id, group } },
      headers: { "fleet-lock-protocol": "true" },
    };
    return (await this.#pair.ask(member, `POST /v1/${path}`, sent))?.status;
  }

  async #takeGrant(member: Member): Promise<void> {
    const host = this.#newHost();
    if ((await this.#omaha(member, host, "stable"))?.includes("<manifest")) this.granted.add(host);
  }

  async #keepSlot(member: Member): Promise<void> {
    const host = this.#newHost();
    if ((await this.#lock(member, "pre-reboot", host, "plenty")) === 200) this.keepers.add(host);
  }

  async #competeForSlot(member: Member): Promise<void> {
    const host = this.#newHost();
    const mayServe = member.deposedMs === Infinity;
    const status = await this.#lock(member, "pre-reboot", host, "scarce");
    if (status === 200) this.#holders.add(host);
    if (status === 200 || (status === undefined && mayServe)) this.#toRelease.push(host);
    if (this.#holders.size > SCARCE_SLOTS)
      this.#pair.violate("more hosts have a slot than there are");
  }

  async #releaseSlot(member: Member): Promise<void> {
    const host = member.deposedMs === Infinity ? this.#toRelease.shift() : undefined;
    if (host === undefined) return;
    this.#holders.delete(host);
    if ((await this.#lock(member, "steady-state", host, "scarce")) !== 200)
      this.#toRelease.push(host);
  }

  async #haltRelease(member: Member): Promise<void> {
    const version = `3.0.${this.#count++}`;
    if (!(await this.#change(member, FLATCAR.release(version, ELSEWHERE)))) return;
    if (
      !(await this.#change(member, { kind: "publish", appId, channelId: BAD, releaseId: version }))
    )
      return;
    for (const host of [this.#newHost(), this.#newHost()]) {
      if (!(await this.#omaha(member, host, BAD))?.includes(`<manifest version="${version}"`))
        return;
      if (
        (await this.#omaha(member, host, BAD, { type: 3, result: 0, errorCode: 10 })) === undefined
      )
        return;
    }
    this.halted.add(version);
  }
}
