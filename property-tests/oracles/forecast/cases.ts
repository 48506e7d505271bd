import { HOUR, MINUTE, type Micros } from "../../../core/kernel/index.js";
import type { NebraskaPolicy, ServiceProfile } from "../../../core/models/update/index.js";
import type { Range } from "../../../core/operate/plan/index.js";
import type { ServiceForecaster } from "../../../sim/plan/index.js";
import {
  CHANNEL,
  FLOOR,
  finish,
  GROUP,
  prepare,
  publish,
  RELEASE,
  type Stage,
  UNLIMITED,
} from "./stage.js";
import { VirtualStage } from "./virtual.js";

/** A forecast, and what then happened. */
export interface Comparison {
  readonly band: Range;
  readonly actual: number;
}

/** Four waves within four hours, and a twentieth of the hosts in 15 minutes. */
export function wavesPolicy(hosts: number): NebraskaPolicy {
  return {
    ...capped(hosts / 20, 15 * MINUTE),
    waves: [
      { at: 0, share: 10_000 },
      { at: HOUR, share: 100_000 },
      { at: 2 * HOUR, share: 500_000 },
      { at: 4 * HOUR, share: 1_000_000 },
    ],
  };
}

function capped(cap: number, periodInterval: Micros): NebraskaPolicy {
  return {
    ...UNLIMITED,
    maxUpdatesPerPeriod: Math.ceil(cap),
    periodInterval,
    halt: { failures: 5 },
  };
}

function compared(band: Range | null, actual: number): Comparison {
  if (band === null) throw new Error("the forecast expects no end");
  return { band, actual };
}

async function done(stage: Stage): ReturnType<typeof finish> {
  const rollout = await finish(stage);
  if (rollout.status !== "done") throw new Error(`the rollout is ${rollout.status}, and not done`);
  return rollout;
}

/** Asks for a forecast, publishes the release, and compares how long the service says that the rollout took. */
export async function wholeRollout(stage: Stage): Promise<Comparison> {
  const { present } = await stage.forecast({ ...GROUP, version: RELEASE });
  await publish(stage, RELEASE);
  const { startedAt, statusAt } = await done(stage);
  return compared(present.done, statusAt - startedAt);
}

async function overFloor(stage: Stage): Promise<Comparison> {
  await stage.change({ kind: "set-floor", ...CHANNEL, releaseId: FLOOR, reason: "migration" });
  return wholeRollout(stage);
}

/** With a soak time, the service calls a rollout done some time after its last host runs the release. */
async function untilLastHost(stage: VirtualStage): Promise<Comparison> {
  const { now } = stage;
  const { band } = await wholeRollout(stage);
  const hosts = [...(stage.state.apps.get(GROUP.appId)?.hosts.values() ?? [])];
  return { band, actual: Math.max(...hosts.map(({ updatedAt = 0 }) => updatedAt)) - now };
}

/** Asks in the middle of a rollout, at the end of a pause. */
async function restOfRollout(stage: VirtualStage, pause: Micros): Promise<Comparison> {
  await publish(stage, RELEASE);
  await stage.wait(3 * HOUR);
  const steer = { kind: "steer-rollout", rollout: stage.state.rolloutCount } as const;
  await stage.change({ ...steer, action: "pause" });
  await stage.wait(pause);
  const { now } = stage;
  const { present } = await stage.forecast(GROUP);
  await stage.change({ ...steer, action: "resume" });
  return compared(present.done, (await done(stage)).statusAt - now);
}

/** Compares the number of hosts that get a release which fails everywhere. */
async function untilHalt(stage: VirtualStage): Promise<Comparison> {
  const { present } = await stage.forecast({ ...GROUP, version: RELEASE });
  stage.hosts.rollsBack = true;
  await publish(stage, RELEASE);
  const { status } = await finish(stage);
  if (status !== "halted") throw new Error(`the rollout is ${status}, and not halted`);
  await stage.wait(HOUR);
  return compared(present.exposedUntilHalt, stage.state.service.denied.size);
}

interface Case {
  readonly policy: (hosts: number) => NebraskaPolicy;
  readonly run?: (stage: VirtualStage) => Promise<Comparison>;
  readonly profile?: ServiceProfile;
}

const { halt: _, ...WITHOUT_HALT } = UNLIMITED;

/** The rollouts that are compared on a virtual clock. */
export const CASES: Readonly<Record<string, Case>> = {
  waves: { policy: wavesPolicy },
  "no limits": { policy: () => UNLIMITED },
  throttle: { policy: () => ({ ...UNLIMITED, throttle: { from: 0, over: 8 * HOUR } }) },
  "per hour": { policy: (hosts) => capped(hosts / 10, HOUR) },
  "safe mode": { policy: (hosts) => ({ ...capped(hosts / 100, 15 * MINUTE), safeMode: true }) },
  "office hours": { policy: (hosts) => ({ ...wavesPolicy(hosts), officeHours: true }) },
  soak: { policy: () => ({ ...UNLIMITED, soak: 3 * HOUR }), run: untilLastHost },
  "soak between waves": {
    policy: (hosts) => ({ ...wavesPolicy(hosts), soak: 3 * HOUR }),
    run: untilLastHost,
  },
  floor: { policy: (hosts) => capped(hosts / 10, HOUR), run: overFloor },
  "under way": {
    policy: (hosts) => capped(hosts / 4, 2 * HOUR),
    run: (stage) => restOfRollout(stage, 0),
  },
  paused: { policy: wavesPolicy, run: (stage) => restOfRollout(stage, 3 * HOUR) },
  faithful: { policy: wavesPolicy, profile: "faithful" },
  "hosts until a halt": { policy: wavesPolicy, run: untilHalt },
  "hosts until the usual halt": { policy: () => WITHOUT_HALT, run: untilHalt },
};

export async function compareCase(
  forecaster: ServiceForecaster,
  { policy, profile, run = wholeRollout }: Case,
  hosts: number,
  seed: number,
): Promise<Comparison> {
  const stage = new VirtualStage(forecaster, hosts, seed, profile);
  await prepare(stage, policy(hosts));
  return run(stage);
}
