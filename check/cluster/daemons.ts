/** `cluster().daemon(…)`: copies of a user's reducer, each on a host of its own, and the faults that suit them. */
import type { DaemonDefinition } from "../../core/host/index.js";
import type { Micros } from "../../core/kernel/index.js";
import { layoutOf } from "../../sim/daemons/index.js";
import {
  type DaemonUnit,
  groupOfDaemon,
  plainHost,
  type Scenario,
  troubledTime,
  writeDaemonUnit,
  writeDuration,
  writeOnlyUnit,
} from "../../sim/scenario/index.js";
import type { CheckLimits } from "../subjects/index.js";
import { checkCopies, type ProgramOptions } from "./programs.js";
import { refuseUnknownOptions } from "./unknown-options.js";
import type { TimelineAction } from "./words.js";

/** What a test asks of one copy. It arrives as the stimulus `request`, as soon as that copy runs. */
export interface DaemonRequest<Request = unknown> {
  /** Time from the start of the run, such as `10s`. */
  readonly at: string;
  /** The host of the copy, such as `lease-1`. */
  readonly to: string;
  readonly request: Request;
}

/** How a daemon runs. */
export interface DaemonOptions<Request = unknown>
  extends Pick<ProgramOptions, "args" | "environment" | "restart"> {
  /** Number of copies, 3. Each has a host of its own, named after the program: `lease-1`, `lease-2`, … */
  readonly copies?: number;
  /** `daemonRequests` of `orrery/property-tests` lets fast-check draw these. */
  readonly requests?: readonly DaemonRequest<Request>[];
}

/** A daemon of a cluster. */
export interface ClusterDaemon extends DaemonOptions {
  readonly definition: DaemonDefinition;
}

/** A run of daemons without etcd takes milliseconds, and the bugs of protocols need several faults that fit together. */
const SEEDS_MIN = 1_000;
const SEEDS_MAX = 10_000;

/** A small protocol gets more seeds, for a few seconds in all. Steps are counted, so that any machine runs the same seeds. */
const STEPS_MAX = 1_700_000;
const STEPS_OF_RUN = 200;

/** The seeds of a check; null unless the scenario has only daemons. */
export function daemonSeedsOf(scenario: Scenario): Pick<CheckLimits, "seeds" | "isEnough"> | null {
  const { withoutEtcd, plugins, programs, faults } = scenario;
  if (withoutEtcd !== true || plugins === undefined || programs !== undefined) return null;
  if (layoutOf(scenario) === null || faults.kind === "plan") return { seeds: SEEDS_MIN };
  return {
    seeds: SEEDS_MAX,
    isEnough: ({ runs, events }) => runs >= SEEDS_MIN && events + runs * STEPS_OF_RUN >= STEPS_MAX,
  };
}

export const unitOfDaemon = ({ definition }: ClusterDaemon): string =>
  `${groupOfDaemon(definition)}.service`;

const OPTIONS = {
  copies: true,
  args: true,
  environment: true,
  restart: true,
  requests: true,
} as const;

/** @throws TypeError if the definition or an option is wrong */
export function daemonOf(definition: DaemonDefinition, options: DaemonOptions): ClusterDaemon {
  const { program, create, step } = Object(definition) as Partial<DaemonDefinition>;
  const refuse = (problem: string): never => {
    throw new TypeError(`daemon(${typeof program === "string" ? program : ""}): ${problem}`);
  };
  if (typeof program !== "string" || typeof create !== "function" || typeof step !== "function")
    refuse("expected what defineDaemon returns: an object with program, create and step");
  if (!/^[a-z][\w-]*$/i.test(definition.program))
    refuse("expected a program of letters, digits, - and _, because it names the hosts");
  refuseUnknownOptions(`daemon(${program})`, options, OPTIONS);
  checkCopies(options.copies ?? 3, refuse);
  if (!Array.isArray(options.requests ?? []))
    refuse(
      "expected a list of requests; give an arbitrary to checkClusters, and its value to daemon()",
    );
  return { ...options, definition };
}

/** The entries of the timeline for a daemon's requests, with the call to blame if one is wrong. */
export function requestEntries({ definition: { program }, requests = [] }: ClusterDaemon): {
  readonly at: string;
  readonly action: TimelineAction;
  readonly call: string;
}[] {
  return requests.map(({ at, to, request }, i) => ({
    at,
    action: { do: "request", host: to, program, request },
    call: `daemon(${program}), requests[${i}]`,
  }));
}

function unitOf({
  definition: { program },
  args = [],
  environment = {},
  restart = "always",
}: ClusterDaemon): DaemonUnit {
  return { program, args: args.map(String), environment, restart };
}

/**
 * Returns the groups of hosts that run daemons, as a scenario file has them.
 *
 * @param members - etcd's `initial-cluster`, for a proxy on each host. Empty without etcd
 * @param needsOs - whether the hosts take updates or user data. Otherwise they get a minimal image, because booting a whole OS takes
 * longer than most protocols
 */
export function daemonGroups(
  daemons: readonly ClusterDaemon[],
  members: readonly string[],
  needsOs: boolean,
): Readonly<Record<string, unknown>>[] {
  const proxy = {
    proxy: "on",
    "initial-cluster": members.join(","),
    "listen-client-urls": "http://0.0.0.0:2379",
  };
  return daemons.map((daemon, i) => {
    const own = {
      name: unitOfDaemon(daemon),
      command: "start",
      content: writeDaemonUnit(unitOf(daemon)),
    };
    const host =
      members.length === 0
        ? plainHost(i, [own])
        : plainHost(i, [{ name: "etcd2.service", command: "start" }, own], { etcd2: proxy });
    const content = writeOnlyUnit(unitOf(daemon));
    const image =
      needsOs || members.length > 0
        ? {}
        : { cloud_config: undefined, only_unit: { name: own.name, content } };
    // Without faults the copies start together, so that a message at the start has a receiver.
    return {
      group: groupOfDaemon(daemon.definition),
      count: daemon.copies ?? 3,
      ...host,
      ...image,
      boot: "1s",
    };
  });
}

/**
 * Returns the default faults of a cluster with daemons, as the value of a scenario's `faults`. They begin with the run, because many
 * protocols decide in their first round. Most outages are short, because a copy that is back soon meets peers that still rely on it.
 *
 * @param isAlone - whether the daemons need no whole hosts, so that a nemesis can aim at their steps
 */
export function daemonFaults(
  duration: Micros,
  daemons: readonly ClusterDaemon[],
  isAlone: boolean,
): Readonly<Record<string, unknown>> {
  const until = writeDuration(troubledTime(duration).until);
  if (isAlone) return { budget: { until, optional: true, nemesis: { count: 1, for: until } } };
  const hosts = daemons.map(({ definition }) => groupOfDaemon(definition));
  const units = daemons.map((daemon) => `${unitOfDaemon(daemon)}*`);
  return {
    budget: {
      from: "0s",
      until,
      keep: "nothing",
      swarm: true,
      early: "50%",
      optional: true,
      partition: { count: "1..3", for: "500ms..15s", one_way: "20%" },
      link: {
        count: "1..3",
        for: "1s..20s",
        loss: "0%..50%",
        duplicate: "0%..50%",
        delay: "0..2s",
      },
      crash: { count: "1..3", for: "1ms..5s" },
      "kill-process": { count: "1..3", for: "1ms..2s", units },
      pause: { count: "1..2", for: "100ms..15s", hosts },
      "clock-step": { count: "1..2", for: "5s..20s", by: "-30s..30s", hosts },
      "slow-disk": { count: "1..2", for: "1s..15s", delay: "10ms..2s", hosts },
      "crash-at-sync": { count: "1..3", for: "5s..20s", sync: "1..3", hosts },
      nemesis: { count: 1, for: until },
    },
  };
}
