import type { ForecastAnswer, ForecastQuestion } from "../../../core/dashboard/index.js";
import { HOUR, type Micros } from "../../../core/kernel/index.js";
import type { NebraskaPolicy } from "../../../core/models/update/index.js";
import {
  type Change,
  DEFAULT_POLICY,
  FLATCAR_APP_ID,
  type Rollout,
} from "../../../core/operate/update-server/index.js";
import { TRACK } from "./hosts.js";

/** An update service with hosts, as an operator uses it. Refusals are exceptions. */
export interface Stage {
  change(change: Change): Promise<void>;
  forecast(question: ForecastQuestion): Promise<ForecastAnswer>;
  wait(span: Micros): Promise<void>;
  /** The latest one. */
  rollout(): Promise<Pick<Rollout, "status" | "startedAt" | "statusAt">>;
}

export const GROUP = { appId: FLATCAR_APP_ID, groupId: TRACK } as const;
export const CHANNEL = { appId: FLATCAR_APP_ID, channelId: TRACK } as const;

/** Releases have their versions as ids. */
export const [EARLIER, FLOOR, RELEASE] = ["1.1.0", "1.2.0", "2.0.0"] as const;

const { safeModeSoak: _, ...WITHOUT_SOAK } = DEFAULT_POLICY;

export const UNLIMITED: NebraskaPolicy = {
  ...WITHOUT_SOAK,
  safeMode: false,
  maxUpdatesPerPeriod: 999_999,
};

/** No rollout of these comparisons takes longer. */
const HOURS_MAX = 2_000;

export function setPolicy(stage: Stage, policy: NebraskaPolicy): Promise<void> {
  const group = { id: TRACK, name: TRACK, description: "", track: TRACK, channelId: TRACK, policy };
  return stage.change({ kind: "put-group", appId: GROUP.appId, group });
}

export function publish(stage: Stage, releaseId: string): Promise<void> {
  return stage.change({ kind: "publish", ...CHANNEL, releaseId });
}

/** Waits until the latest rollout no longer runs. */
export async function finish(stage: Stage): ReturnType<Stage["rollout"]> {
  for (let waited = 0; waited < HOURS_MAX * HOUR; waited += HOUR / 4) {
    const rollout = await stage.rollout();
    if (rollout.status !== "running") return rollout;
    await stage.wait(HOUR / 4);
  }
  throw new Error(`a rollout still runs after ${HOURS_MAX} hours`);
}

/** Adds the group and the releases, and lets the service observe one rollout under `earlier`. Then the group gets `policy`. */
export async function prepare(
  stage: Stage,
  policy: NebraskaPolicy,
  earlier: NebraskaPolicy = UNLIMITED,
): Promise<void> {
  const { appId } = GROUP;
  const channel = { id: TRACK, name: TRACK, color: "", arch: "amd64" } as const;
  await stage.change({ kind: "put-channel", appId, channel, releaseId: null });
  await setPolicy(stage, earlier);
  for (const version of [EARLIER, FLOOR, RELEASE]) {
    const release = {
      id: version,
      version,
      arch: "amd64",
      description: "",
      // Nobody fetches it.
      url: "https://updates.invalid/",
      filename: "update.gz",
      sizeBytes: 1,
      sha1: Buffer.alloc(20, version).toString("base64"),
      sha256: Buffer.alloc(32, version).toString("base64"),
      extraFiles: [],
      channelsBlacklist: [],
      type: 1,
    } as const;
    await stage.change({ kind: "put-release", appId, release, isApproved: true });
  }
  await stage.wait(HOUR);
  await publish(stage, EARLIER);
  await finish(stage);
  await setPolicy(stage, policy);
}
