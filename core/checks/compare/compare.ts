import type { LogHeader, Micros } from "../../kernel/index.js";
import {
  type FoldRecord,
  factFields,
  formatDuration,
  listNames,
  printable,
} from "../../view/index.js";
import { violationsIn } from "../cluster/index.js";
import { type Duration, type DurationKind, durationsOf } from "./durations.js";
import { type History, historyOf, type Seen, type SeenSettings, settingsIn } from "./history.js";
import { type Expected, expectedOf, type Model, type Range, rangeOf, rangeText } from "./model.js";
import { type LoggedRollout, rolloutsIn, tookText } from "./rollouts.js";

/** A place where a log leaves the model. */
export interface Difference {
  readonly kind: DurationKind | "setting" | "invariant" | "rollout";
  /** Time and `seq` of the record that shows it. */
  readonly at: Micros;
  readonly seq: number;
  readonly hosts: readonly string[];
  /** What was seen, and what the model has instead. */
  readonly text: string;
  /** The setting that would explain it, or the name of the invariant. */
  readonly setting: string;
  /** The value that the setting would need, as a sentence; "" if the text says it. */
  readonly explanation: string;
}

/** A duration of the log, with the model's range if it has one. */
export interface Measured extends Duration {
  readonly expected: Range | null;
  readonly fits: boolean | null;
}

export interface ModelComparison {
  /** `unknown`: no difference was found, but no duration or setting could be compared. */
  readonly verdict: "same" | "different" | "unknown";
  /** In the order of the log. */
  readonly differences: readonly Difference[];
  readonly durations: readonly Measured[];
  /** Number of settings that both the log and the scenario have. */
  readonly settings: number;
  /** Absent if the log has no rehearsed rollout. */
  readonly rollouts?: readonly LoggedRollout[];
}

/**
 * Checks the invariants on a log, and compares its durations and settings with a model.
 *
 * @param records - called several times
 * @param scenario - the model of a scenario; null for that of the settings in the log
 */
export function compareWithModel(
  header: LogHeader,
  records: () => Iterable<FoldRecord>,
  scenario: Model | null,
): ModelComparison {
  const history = historyOf(header, records());
  const seen = settingsIn(history);
  const model = completed(scenario, seen);
  const timed = durationsOf(history).map((duration) => {
    const expected = expectedOf(duration, model);
    const { min, max } = duration;
    const fits = expected && min <= expected.high && (max === null || max >= expected.low);
    return { duration, expected, fits };
  });
  const settings = scenario === null ? [] : settingsOf(seen, scenario);
  const rollouts = header.kind === "run" ? [] : rolloutsIn(records());
  const differences = [
    // A run knows which faults excuse a violation, and a log doesn't.
    ...(header.kind === "run" ? violationsOfRun(records()) : violationsIn(header, records())).map(
      ({ invariant, detail, hosts, at, seq }): Difference => ({
        kind: "invariant",
        at,
        seq,
        hosts,
        setting: invariant,
        explanation: "",
        text: printable(history.names.inText(`${invariant} is violated: ${detail}`)),
      }),
    ),
    ...settings.flatMap(settingDifferences),
    ...unevenMembers(history, seen),
    ...rollouts.filter(({ fits }) => fits === false).map(rolloutDifference),
    ...timed.flatMap(({ duration, expected, fits }) =>
      expected !== null && fits === false ? durationDifference(duration, expected) : [],
    ),
  ].sort((a, b) => a.seq - b.seq);
  const isCompared =
    settings.length > 0 || [...timed, ...rollouts].some(({ fits }) => fits !== null);
  return {
    verdict: differences.length > 0 ? "different" : isCompared ? "same" : "unknown",
    differences,
    durations: timed.map(({ duration, expected, fits }) => ({
      ...duration,
      fits,
      expected: expected && { low: expected.low, high: expected.high },
    })),
    settings: settings.length,
    ...(rollouts.length > 0 && { rollouts }),
  };
}

function violationsOfRun(records: Iterable<FoldRecord>): ReturnType<typeof violationsIn> {
  const found: ReturnType<typeof violationsIn> = [];
  for (const { kind, data, at, seq } of records) {
    if (kind !== "invariant.violated") continue;
    const { invariant, detail, hosts } = factFields("invariant.violated", data);
    found.push({ invariant, detail, hosts, at, seq });
  }
  return found;
}

const valuesOf = (seen: readonly Seen<number>[]): Range | null =>
  rangeOf(seen.map(({ value }) => value));

/** What the scenario doesn't say comes from the log. */
function completed(scenario: Model | null, seen: SeenSettings): Model {
  return {
    voters: null,
    lockMax: null,
    fleet: null,
    boot: () => null,
    ...scenario,
    heartbeat: scenario?.heartbeat ?? valuesOf(seen.heartbeat),
    election: scenario?.election ?? valuesOf(seen.election),
    restartDelay: (host, unit) =>
      scenario?.restartDelay(host, unit) ??
      valuesOf(seen.restartDelay.get(unit)?.filter(({ event }) => event.host === host) ?? []),
  };
}

interface Setting {
  readonly name: string;
  readonly seen: readonly Seen<number>[];
  readonly format: (value: number) => string;
  readonly modelOf: (host: string) => Range | null;
}

/** The settings that both the log and the scenario have. */
function settingsOf(seen: SeenSettings, model: Model): Setting[] {
  const time = (name: string, values: Setting["seen"], modelOf: Setting["modelOf"]): Setting => ({
    name,
    seen: values,
    modelOf,
    format: formatDuration,
  });
  return [
    time("etcd.election", seen.election, () => model.election),
    time("etcd.heartbeat", seen.heartbeat, () => model.heartbeat),
    { ...time("the number of etcd's members", seen.voters, () => model.voters), format: String },
    { ...time("safeguards.max_reboots", seen.lockMax, () => model.lockMax), format: String },
    ...[...seen.restartDelay].map(([unit, values]) =>
      time(`RestartSec= of ${unit}`, values, (host) => model.restartDelay(host, unit)),
    ),
  ].filter((setting) => setting.seen.some(({ event }) => setting.modelOf(event.host) !== null));
}

function settingDifferences({ name, seen, format, modelOf }: Setting): Difference[] {
  const others = seen.filter(({ value, event }) => {
    const range = modelOf(event.host);
    return range !== null && (value < range.low || value > range.high);
  });
  return byValue(others).map(({ value, event, hosts }) => {
    const where = hosts.length === 0 ? "" : ` on ${listNames(hosts)}`;
    const modelled = rangeText(modelOf(event.host) ?? { low: 0, high: 0 }, format);
    return {
      kind: "setting",
      at: event.at,
      seq: event.seq,
      hosts,
      setting: printable(name),
      text: printable(`${name} is ${format(value)}${where}; the scenario has ${modelled}`),
      explanation: "",
    };
  });
}

function byValue(seen: readonly Seen<number>[]): (Seen<number> & { readonly hosts: string[] })[] {
  const groups = new Map<number, Seen<number> & { readonly hosts: string[] }>();
  for (const one of seen) {
    const group = groups.getOrInsert(one.value, { ...one, hosts: [] });
    if (one.event.host !== "") group.hosts.push(one.event.host);
  }
  return [...groups.values()].map((group) => ({ ...group, hosts: group.hosts.sort() }));
}

/** etcd's manual demands the same timeouts on all members of a cluster. The last values count. */
function unevenMembers({ events }: History, seen: SeenSettings): Difference[] {
  const clusters = new Map(
    events.flatMap(({ kind, host, fields }) =>
      kind === "etcd.started" ? [[host, fields.cluster] as const] : [],
    ),
  );
  return (["election", "heartbeat"] as const).flatMap((name) =>
    [...new Set(clusters.values())].flatMap((cluster): Difference[] => {
      const members = seen[name].filter(({ event }) => clusters.get(event.host) === cluster);
      const last = new Map(members.map((one) => [one.event.host, one]));
      const [usual, odd] = byValue([...last.values()]).sort(
        (a, b) => b.hosts.length - a.hosts.length,
      );
      if (usual === undefined || odd === undefined) return [];
      const [setting, { at, seq }] = [`etcd.${name}`, odd.event];
      const [one, other] = [odd, usual].map(
        (g) => `${formatDuration(g.value)} on ${listNames(g.hosts)}`,
      );
      const text = `${setting} is ${one}, but ${other}`;
      const explanation = "all members of a cluster should have the same value";
      return [{ kind: "setting", at, seq, hosts: odd.hosts, setting, text, explanation }];
    }),
  );
}

const SUBJECTS: Readonly<Record<DurationKind, (host: string, unit: string) => string>> = {
  election: (host) => `the election after ${host} stopped leading`,
  boot: (host) => `the reboot of ${host}`,
  rejoin: (host) => `the return of ${host} to etcd`,
  restart: (host, unit) => `the restart of ${unit} on ${host}`,
  failover: (host, unit) => `the failover of ${unit} from ${host}`,
  install: (host) => `the installation on ${host}`,
};

function durationDifference(duration: Duration, expected: Expected): Difference {
  const { kind, host, unit = "", min, max, at, seq } = duration;
  const { setting, value, explains } = expected;
  const took = rangeText({ low: min, high: max ?? Infinity });
  return {
    kind,
    at,
    seq,
    hosts: [host],
    setting: printable(setting),
    text: printable(
      `${SUBJECTS[kind](host, unit)} took ${took}; the model takes ${rangeText(expected)}`,
    ),
    explanation: printable(
      `${setting} is ${rangeText(value)}, and would have to be ${rangeText(explains)}`,
    ),
  };
}

function rolloutDifference(rollout: LoggedRollout): Difference {
  return {
    kind: "rollout",
    at: rollout.at,
    seq: rollout.seq,
    hosts: [],
    setting: "--durations",
    text: `the rollout ${tookText(rollout)}`,
    explanation: "if that is usual, rehearse the next one with this log as --durations",
  };
}
