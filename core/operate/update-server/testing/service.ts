import { expect } from "vitest";
import { MINUTE, stepInPlace } from "../../../kernel/index.js";
import {
  type Answer,
  type Change,
  type Exchanges,
  firstChanges,
  type Question,
  type RolloutAction,
  TICK,
  updateServer,
} from "../index.js";
import { byAda, FLATCAR, omaha } from "./questions.js";

/** A new service, with what tests do to it. The id of a host may begin with its track and a slash. */
export class Service {
  readonly state = updateServer.create({ profile: "fixed", epoch: 0 });
  now = 0;

  constructor(...changes: Change[]) {
    this.change(...firstChanges(), ...changes);
  }

  ask<Kind extends keyof Exchanges>(question: Question<Kind> & { kind: Kind }) {
    return stepInPlace(updateServer, this.state, question as Question, this.now).effects[0]
      ?.answer as Answer<Kind>;
  }

  change(...changes: Change[]) {
    for (const change of changes) expect(this.ask(byAda(change))).toEqual({ ok: true });
  }

  steer(action: RolloutAction) {
    this.change({ kind: "steer-rollout", rollout: this.state.rolloutCount, action });
  }

  wait(duration: number) {
    for (const end = this.now + duration; this.now < end;) {
      this.now += TICK;
      stepInPlace(updateServer, this.state, { kind: "tick" }, this.now);
    }
  }

  send(...said: Parameters<typeof omaha>) {
    const { kind, request, contact } = omaha(...said);
    const track = /^(.+)\//.exec(request.machineId)?.[1] ?? request.track;
    const arch = track === "arm" ? "aarch64" : contact.arch;
    return this.ask({ kind, request: { ...request, track }, contact: { ...contact, arch } });
  }

  /** Returns the version that a Flatcar host is offered. */
  check(host: string, version = "1.0.0") {
    const { updateCheck } = this.send(host, version);
    return updateCheck?.status === "ok" ? updateCheck.manifest.version : null;
  }

  fail(host: string) {
    this.check(host);
    this.send(host, "1.0.0", { type: 3, result: 0, errorCode: 10 });
  }

  update(host: string) {
    const version = this.check(host) ?? "";
    this.wait(3 * MINUTE);
    this.send(host, "1.0.0", { type: 3, result: 1 });
    this.wait(7 * MINUTE);
    this.send(host, version, { type: 3, result: 2, previousVersion: "1.0.0" }, "second");
  }

  get rollout() {
    return this.state.rollouts.get(this.state.rolloutCount);
  }

  get flatcar() {
    return this.state.apps.get(FLATCAR.appId);
  }
}
