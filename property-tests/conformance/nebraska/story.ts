import { type Micros, SECOND } from "../../../core/kernel/index.js";
import type { OmahaEvent, OmahaRequest, ZoneTable } from "../../../core/models/update/index.js";
import type { Report } from "../suite.js";
import { zoneTable } from "../time-zone.js";
import { witnessFile } from "../witness.js";

export interface StoryPolicy {
  readonly on: boolean;
  readonly max: number;
  readonly period: number;
  readonly timeout: number;
  readonly safe: boolean;
  readonly office: boolean;
  readonly zone: string;
}

export type Answer = readonly [host: number, version: string, answer: string, status: number];
type Step =
  | readonly [wait: number, "race", readonly Answer[]]
  | readonly [wait: number, "package", version: string]
  | readonly [wait: number, "url", version: string, url: string]
  | readonly [wait: number, "channel", channel: string, version: string]
  | readonly [wait: number, "floor", channel: string, version: string, on: boolean]
  | readonly [wait: number, "follow", group: string, channel: string]
  | readonly [wait: number, "policy", group: string, policy: StoryPolicy]
  | readonly [wait: number, "updates", group: string, on: boolean]
  | readonly [
      wait: number,
      host: number,
      version: string,
      what: string,
      answer: string,
      status: number,
    ];

/** A line of the data, described in its README. */
export interface Story {
  readonly id: string;
  readonly app?: "other";
  readonly start: number;
  readonly packages: readonly string[];
  readonly channels: Readonly<
    Record<string, { readonly package: string; readonly floors?: readonly string[] }>
  >;
  readonly groups: Readonly<
    Record<string, { readonly channel: string; readonly policy: StoryPolicy }>
  >;
  readonly steps: readonly Step[];
  readonly end: {
    readonly hosts: readonly unknown[];
    readonly groups: Readonly<Record<string, GroupEnd>>;
  };
}

type GroupEnd = readonly [enabled: number, isRollingOut: number, started: string, finished: string];

/** An administrator uses the server's own API. */
export type Operation = Exclude<Step, { 1: "race" } | { 1: number }>;

type Soon<T> = T | Promise<T>;

/** A server that is driven by the words of the stories, and replies in them. */
export interface StoryServer {
  wait(time: Micros): void;
  send(host: number, version: string, what: string): Soon<string>;
  /** All requests are read before the first grant is written. */
  race?(answers: readonly Answer[]): readonly string[];
  operate(step: Operation): Soon<void>;
  /** As in `Story.end`: the status is first. */
  stateOf(host: number): Soon<readonly unknown[] | null>;
  groupState(name: string): Soon<[enabled: number, isRollingOut: number]>;
  /** The versions in Nebraska's log of rollouts. `update-service` has rollouts of its own instead. */
  logged?(group: string): [started: string, finished: string];
}

const FILE = "nebraska/stories.jsonl";

export function readStories(dataDir: string, report: Report): Story[] {
  const lines = witnessFile(dataDir, FILE, report)?.split("\n") ?? [];
  return lines.filter((line) => line !== "").map((line) => JSON.parse(line));
}

/** Plays a story. Compares the answers, each with the status after it, and then the final states. */
export async function play(story: Story, server: StoryServer, report: Report): Promise<void> {
  const expected: string[] = [];
  const actual: string[] = [];
  let seconds = 0;
  const compare = (name: string, real: readonly unknown[], own: readonly unknown[]) => {
    expected.push(JSON.stringify([name, ...real]));
    actual.push(JSON.stringify([name, ...own]));
  };
  const answered = async ([host, version, ...real]: Answer, what: string, reply?: string) => {
    const [status] = (await server.stateOf(host)) ?? [-1];
    compare(`${seconds} ${host} ${version} ${what}`, real, [reply, status]);
  };
  for (const step of story.steps) {
    seconds += step[0];
    server.wait(step[0] * SECOND);
    if (step.length === 6) {
      const [, host, version, what, ...real] = step;
      await answered([host, version, ...real], what, await server.send(host, version, what));
    } else if (step[1] === "race") {
      const replies = server.race?.(step[2]);
      for (const [i, answer] of step[2].entries()) await answered(answer, "race", replies?.[i]);
    } else await server.operate(step);
  }
  const { hosts, groups } = story.end;
  compare("hosts", hosts, await Promise.all(hosts.map((_, host) => server.stateOf(host))));
  for (const [name, [enabled, isRollingOut, ...logged]] of Object.entries(groups)) {
    compare(`group ${name}`, [enabled, isRollingOut], await server.groupState(name));
    if (server.logged) compare(`log of ${name}`, sorted(logged), sorted(server.logged(name)));
  }
  report.compare(
    `${FILE} ${story.id}`,
    () => JSON.stringify(story),
    expected.join("\n"),
    actual.join("\n"),
  );
}

/** The database has no order for what it logged at the same time. */
function sorted(logged: readonly string[]): string[][] {
  return logged.map((versions) => versions.split(" ").sort());
}

/** The stories' words for the status of an application. */
export const DENIALS: Readonly<Record<string, string>> = {
  "error-updatesDisabled": "!off",
  "error-maxUpdatesPerPeriodLimitReached": "!period",
  "error-maxConcurrentUpdatesLimitReached": "!concurrent",
  "error-maxTimedOutUpdatesLimitReached": "!timedout",
  "error-updateInProgressOnInstance": "!busy",
  "error-noPackageFound": "!nopackage",
  "error-instanceRegistrationFailed": "!register",
  "error-failedToRetrieveUpdatePackageInfo": "!failed",
};

/** Seconds for which a story needs the offsets of its time zones. */
const ZONE_SECONDS = 60 * 86_400;

export function zonesOf({ groups, steps, start }: Story): { name: string; table: ZoneTable }[] {
  const policies = [
    ...Object.values(groups).map(({ policy }) => policy),
    ...steps.flatMap((step) => (step[1] === "policy" ? [step[3]] : [])),
  ];
  const names = new Set(policies.filter(({ office }) => office).map(({ zone }) => zone));
  // The service knows UTC, and nobody can set an unknown zone.
  names.delete("UTC");
  return [...names].flatMap((name) => {
    const table = zoneTable(name, start, start + ZONE_SECONDS);
    return table === null ? [] : [{ name, table }];
  });
}

/** Reads words like `3.2<1.0.0 p c @b`. */
export function requestOf(
  appId: string,
  host: number,
  version: string,
  what: string,
  group: string,
): OmahaRequest {
  const words = what.split(" ");
  const events = words.filter((word) => /^[0-9]/.test(word)).map(eventOf);
  const syncer = words.includes("syncer-multi")
    ? "all-releases"
    : words.includes("syncer")
      ? "one-release"
      : null;
  return {
    appId: words.includes("unknown-app") ? "unknown" : appId,
    version,
    track: words.find((word) => word.startsWith("@"))?.slice(1) ?? group,
    machineId: String(host),
    bootId: "",
    events,
    ping: words.includes("p"),
    updateCheck: words.includes("c"),
    ...(syncer === null ? {} : { syncer }),
  };
}

function eventOf(word: string): OmahaEvent {
  const [, type, result, previousVersion, errorCode] =
    /^(\d+)\.(\d+)(?:<([^!]*))?(?:!(\d+))?$/.exec(word) ?? [];
  return {
    type: Number(type),
    result: Number(result),
    ...(previousVersion === undefined ? {} : { previousVersion }),
    ...(errorCode === undefined ? {} : { errorCode: Number(errorCode) }),
  };
}
