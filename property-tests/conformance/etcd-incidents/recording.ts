import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

/** What was done to a real cluster, and what its client saw: a `truth.json`. Times are in ISO format. */
export interface Recording {
  readonly folder: string;
  /** Several folders may show the same run. */
  readonly run: string;
  readonly version: string;
  readonly variants: readonly string[];
  readonly cause: string;
  readonly summary: string;
  readonly members: readonly {
    readonly host: string;
    readonly address: string;
    readonly clockOffsetSeconds?: number;
  }[];
  readonly preVote: boolean;
  readonly heartbeatMs: number;
  readonly electionTimeoutMs: number;
  readonly actions: readonly RecordedAction[];
  readonly end: string;
  readonly client: {
    readonly leaders: readonly { readonly leader: string }[];
    /** Periods of more than 2 s in which no member served. */
    readonly noQuorum: readonly Period[];
    /** By host: periods of more than 3 s in which its member did not serve. */
    readonly memberUnavailable?: Readonly<Record<string, readonly Period[]>>;
  };
}

export interface RecordedAction {
  readonly at: string;
  readonly what: string;
  readonly host?: string;
  readonly between?: readonly (readonly string[])[];
}

interface Period {
  /** Null if it lasted until the end. */
  readonly to: string | null;
  readonly seconds: number;
}

/** What a client saw in one run, real or simulated. */
export interface Observation {
  /** Total length of the periods in which no member served. */
  readonly outageSeconds: number;
  readonly leaderChanges: number;
  /** The hosts that did not serve at the end, joined by commas. */
  readonly down: string;
}

/** The simulated second that stands for the start of the real cluster. The first leader is chosen before it. */
export const BORN = 25;

/** Reads one recording of each run in a folder. */
export function readRecordings(directory: string): Recording[] {
  const runs = new Map<string, Recording>();
  for (const folder of readdirSync(directory).sort()) {
    const file = join(directory, folder, "truth.json");
    if (!existsSync(file)) continue;
    const recording = { ...(JSON.parse(readFileSync(file, "utf8")) as Recording), folder };
    const known = runs.get(recording.run);
    if (known === undefined || known.variants.includes("one-member"))
      runs.set(recording.run, recording);
  }
  return [...runs.values()];
}

/** Converts a time of the recording to simulated seconds. */
export function secondsOf({ actions, folder }: Recording, time: string): number {
  const born = actions.find(({ what }) => what === "started a new cluster");
  if (born === undefined) throw new Error(`${folder}: the cluster is never started`);
  return BORN + (Date.parse(time) - Date.parse(born.at)) / 1000;
}

/** The hosts of the actions that match. */
export function hostsWith({ actions }: Recording, pattern: RegExp): string[] {
  return actions.flatMap(({ what, host }) =>
    host !== undefined && pattern.test(what) ? [host] : [],
  );
}

/** What the real client saw. */
export function observationOf(recording: Recording): Observation {
  const { client, members } = recording;
  const started = hostsWith(recording, /^started etcd/);
  // A member that never served has no period in the recording.
  const never = [
    ...hostsWith(recording, /initial-cluster-token/),
    ...hostsWith(recording, /^added to/).filter((host) => !started.includes(host)),
  ];
  const isDown = (host: string): boolean =>
    never.includes(host) || client.memberUnavailable?.[host]?.at(-1)?.to === null;
  return {
    outageSeconds: client.noQuorum.reduce((sum, { seconds }) => sum + seconds, 0),
    leaderChanges: client.leaders.length - 1,
    down: members
      .map(({ host }) => host)
      .filter(isDown)
      .join(),
  };
}
