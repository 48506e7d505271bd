/** What the two clients send during an update, in order. Each script yields the time until its next step. */

import {
  chance,
  type Generator as Dice,
  MINUTE,
  type Micros,
  nextBetween,
} from "../../../../kernel/index.js";
import type { OmahaEvent } from "../../../../models/update/index.js";
import type { Answer, Arch, Exchanges, Health, Question } from "../../index.js";
import { fleetLock, graph, omaha } from "../questions.js";
import { type Defect, LATE, OLD, type Story } from "./story.js";

/** The true state of a host, which the service never sees. */
export interface Host {
  readonly id: string;
  readonly group: number;
  readonly arch: Arch;
  readonly defect: Defect | null;
  readonly bornAt: Micros;
  version: string;
  boots: number;
  /** When a request of it last reached the service. */
  heardAt: Micros;
  /** So many of its requests were lost in a row that it could not be told from a host that is gone. */
  seemedGone: boolean;
  /** It did so before its first reboot. The service may then have passed its wave, which a later update does not undo. */
  missedItsTurn: boolean;
  /** None of its requests arrives before this time. */
  cutOffUntil: Micros;
  /** It has rebooted between its last request before an outage and its first one after it. */
  hasBootedUnseen: boolean;
  /** `boots` at `heardAt`. */
  bootsHeard: number;
  isUp: boolean;
  /** It is dead or replaced. */
  isGone: boolean;
  hasRolledBack: boolean;
}

export interface Network {
  readonly story: Story;
  readonly dice: Dice;
  /** Returns null if the request or its reply is lost. */
  send<Kind extends keyof Exchanges>(
    host: Host,
    question: Question<Kind> & { kind: Kind },
  ): Answer<Kind> | null;
  /** What a look at the etcd of the host's group shows. */
  healthOf(host: Host): Health;
}

export type Script = Generator<Micros, void, void>;

export const trackOf = (group: number): string => `track-${group}`;

function* reboot(host: Host, version: string): Script {
  host.isUp = false;
  yield 3 * MINUTE;
  host.boots += 1;
  host.isGone = host.defect === "no-boot";
  host.isUp = !host.isGone;
  host.hasRolledBack ||= host.defect === "rollback";
  if (host.isGone) yield Infinity;
  if (host.defect !== "rollback") host.version = version;
}

/** Follows the first check with a new release. */
function* failLate(host: Host): Script {
  if (host.defect !== "dies" && host.defect !== "returns") return;
  yield LATE;
  host.isGone = host.defect === "dies";
  host.isUp = !host.isGone;
  if (host.isGone) yield Infinity;
  host.hasRolledBack = true;
  host.version = OLD;
  host.boots += 1;
}

function* updateEngine(host: Host, network: Network): Script {
  const { dice, story } = network;
  const send = (event: OmahaEvent) => {
    const { request, contact, kind } = omaha(
      host.id,
      host.version,
      event,
      `${host.id}-${host.boots}`,
    );
    const track = trackOf(host.group);
    return network.send(host, {
      kind,
      request: { ...request, track },
      contact: { ...contact, arch: host.arch },
    });
  };
  let previousVersion = "";
  yield nextBetween(dice, 1, 45) * MINUTE;
  for (;;) {
    const check = send({ type: 3, result: 2, previousVersion })?.updateCheck;
    if (previousVersion !== "" && host.version !== OLD) yield* failLate(host);
    previousVersion = "";
    if (check?.status === "ok") {
      send({ type: 13, result: 1 });
      yield 2 * MINUTE;
      if (host.defect === "download") send({ type: 3, result: 0, errorCode: 10 });
      else if (!chance(dice, story.restarted)) {
        send({ type: 14, result: 1 });
        send({ type: 3, result: 1 });
        yield 5 * MINUTE;
        previousVersion = host.version;
        yield* reboot(host, check.manifest.version);
        yield 7 * MINUTE;
        continue;
      }
    }
    yield nextBetween(dice, 40, 50) * MINUTE;
  }
}

function* zincati(host: Host, network: Network): Script {
  const { dice, story } = network;
  const group = trackOf(host.group);
  const lock = (purpose: "pre-reboot" | "steady-state") =>
    network.send(host, fleetLock(purpose, host.id, network.healthOf(host), group))?.status === 200;
  let hasBooted = false;
  yield nextBetween(dice, 1, 5) * MINUTE;
  for (;;) {
    const question = graph(host.id, host.version);
    const basearch = host.arch === "amd64" ? "x86_64" : host.arch;
    const reply = network.send(host, {
      ...question,
      query: { ...question.query, stream: group, basearch },
    });
    if (hasBooted && host.version !== OLD) yield* failLate(host);
    hasBooted = false;
    const next = reply?.ok ? reply.graph.nodes[1]?.version : undefined;
    yield 5 * MINUTE;
    // It remembers a release that it has rolled back from.
    if (next === undefined || host.defect === "download" || host.hasRolledBack) continue;
    if (!chance(dice, story.restarted)) {
      while (!lock("pre-reboot")) yield 5 * MINUTE;
      yield* reboot(host, next);
      hasBooted = true;
    }
    while (!lock("steady-state")) yield MINUTE;
  }
}

export const CLIENTS = { update_engine: updateEngine, zincati } as const;
