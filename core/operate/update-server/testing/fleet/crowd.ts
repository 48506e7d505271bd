/** Hundreds of update_engines that come, go and sleep. Unlike a story it loses no messages, and asks only whether a release halts. */

import {
  chance,
  createGenerator,
  MINUTE,
  nextBetween,
  stepInPlace,
} from "../../../../kernel/index.js";
import type { NebraskaPolicy, OmahaEvent } from "../../../../models/update/index.js";
import {
  DEFAULT_POLICY,
  firstChanges,
  type Rollout,
  type ServerState,
  type ServerStimulus,
  updateServer,
} from "../../index.js";
import { byAda, FLATCAR, omaha } from "../questions.js";
import { ALL, NEW, OLD } from "./story.js";

const DAY = 1_440;

/** Times are in minutes since the start of the service, and shares from 0 to 1. */
export interface Crowd {
  readonly seed: number;
  readonly hosts: number;
  readonly publishedAt: number;
  /** The hosts are dealt to so many groups with one channel. */
  readonly groups?: number;
  readonly policy?: Partial<NebraskaPolicy>;
  /** Of the hosts, each day. */
  readonly replaced?: number;
  readonly sleepers?: number;
  readonly failedDownloads?: number;
  /** The release kills hosts so long after their boot. */
  readonly kills?: { readonly share: number; readonly after: number; readonly platform?: string };
  /** The boot ID of each host's n-th request with a version. By default it boots once into each. */
  readonly bootId?: (version: string, request: number) => string;
  /** So many hosts are switched off for good. */
  readonly retired?: { readonly at: number; readonly hosts: number };
  /** The service is down; with `share`, so many of the hosts cannot reach it. */
  readonly outage?: { readonly from: number; readonly to: number; readonly share?: number };
}

interface Outcome {
  readonly state: ServerState;
  readonly rollout: Rollout;
  /** Hosts that have booted a release which kills them. */
  readonly harmed: number;
  /** When each host was granted the release. */
  readonly grants: readonly number[];
  /** When each host that it has killed was last heard of. */
  readonly lastRequests: ReadonlyMap<string, number>;
}

/** Runs until a halt, until the rollout has been done for two days, or to `until`. */
export function runCrowd(crowd: Crowd, until: number = crowd.publishedAt + 7 * DAY): Outcome {
  const { kills, outage, publishedAt, replaced = 0 } = crowd;
  const dice = createGenerator(crowd.seed, "crowd");
  const happens = (share = 0): boolean => chance(dice, Math.round(Math.min(1, share) * ALL));
  const state = updateServer.create({ profile: "fixed", epoch: 0 });
  const agenda: Generator<number>[][] = [];
  const seats: string[] = [];
  const grants: number[] = [];
  const lastRequests = new Map<string, number>();
  const tracks = Array.from({ length: crowd.groups ?? 1 }, (_, i) => (i ? `track-${i}` : "stable"));
  let [now, made, harmed] = [0, 0, 0];
  const ask = (stimulus: ServerStimulus) =>
    stepInPlace(updateServer, state, stimulus, now * MINUTE).effects[0]?.answer;
  const isOut = (): boolean => outage !== undefined && now >= outage.from && now < outage.to;

  function* live(seat: number): Generator<number> {
    const id = `host-${made++}`;
    seats[seat] = id;
    const [isAffected, isCutOff] = [happens(kills?.share), happens(outage?.share ?? 1)];
    const wakesAt = nextBetween(dice, 420, 600);
    const awakeFor = happens(crowd.sleepers) ? nextBetween(dice, 360, 600) : DAY;
    const platform = (isAffected && kills?.platform) || "qemu";
    let [version, diesAt, requests, heardAt] = [OLD, Infinity, 0, 0];
    const send = (event?: OmahaEvent): boolean => {
      if (seats[seat] !== id || now > diesAt || (isCutOff && isOut())) return false;
      const question = omaha(id, version, event, crowd.bootId?.(version, requests++) ?? version);
      const request = { ...question.request, track: tracks[seat % tracks.length] as string };
      const answer = ask({ ...question, request, contact: { ...question.contact, platform } });
      heardAt = now;
      return answer !== undefined && "updateCheck" in answer && answer.updateCheck?.status === "ok";
    };
    const after = (low: number, high: number): number => {
      const due = now + nextBetween(dice, low, high);
      const awake = (due - wakesAt + DAY) % DAY;
      return awake > awakeFor ? due + DAY - awake : due;
    };
    yield after(1, 45);
    while (seats[seat] === id && now <= diesAt) {
      if (send()) {
        grants.push(now);
        yield after(2, 6);
        if (happens(crowd.failedDownloads)) send({ type: 3, result: 0, errorCode: 9 });
        else {
          send({ type: 3, result: 1 });
          yield after(5, 5);
          [version, requests] = [NEW, 0];
          if (isAffected && kills) [diesAt, harmed] = [now + kills.after, harmed + 1];
          yield after(4, 14);
          continue;
        }
      }
      yield after(40, 50);
    }
    if (now > diesAt) lastRequests.set(id, heardAt);
  }
  const resume = (script: Generator<number>): void => {
    const { value: due } = script.next();
    if (due === undefined) return;
    agenda[due] ??= [];
    agenda[due].push(script);
  };

  const policy = FLATCAR.policy({ ...DEFAULT_POLICY, ...crowd.policy });
  for (const change of [...firstChanges(), policy, FLATCAR.release(NEW)]) ask(byAda(change));
  for (const track of tracks.slice(1)) {
    const own = { id: track, name: track, track, policy: { ...DEFAULT_POLICY, ...crowd.policy } };
    ask(byAda({ kind: "put-group", appId: FLATCAR.appId, group: { ...FLATCAR.group, ...own } }));
  }
  for (let seat = 0; seat < crowd.hosts; seat++) resume(live(seat));
  for (; now < until; now++) {
    if (now === publishedAt) ask(byAda(FLATCAR.publish(NEW)));
    if (now === crowd.retired?.at) seats.fill("", 0, crowd.retired.hosts);
    const isDown = isOut() && outage?.share === undefined;
    if ((now % 5 === 0 || now === outage?.to) && !isDown) ask({ kind: "tick" });
    if (happens((replaced * crowd.hosts) / DAY))
      resume(live(nextBetween(dice, 0, crowd.hosts - 1)));
    agenda[now]?.forEach(resume);
    const { status, statusAt = 0 } = state.rollouts.get(1) ?? {};
    if (status === "halted" || (status === "done" && now > statusAt / MINUTE + 2 * DAY)) break;
  }
  return { state, rollout: state.rollouts.get(1) as Rollout, harmed, grants, lastRequests };
}
