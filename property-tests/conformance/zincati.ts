import { fcosGraph, zincati } from "../../core/models/update/index.js";
import { describeNextWindow } from "../../core/models/update/zincati/testing/next-window.js";
import type { Suite } from "./suite.js";
import { zoneTable } from "./time-zone.js";
import { forEachRow, type RowRun } from "./witness.js";
import { agentCase } from "./zincati-agent.js";

/** Zincati's decisions: what it sends, which release it takes, and when it reboots. */
export const zincatiSuite: Suite = {
  name: "zincati",
  about: "identities, choices, weekly windows and ticks of the agent, against Zincati be76c4aa",
  run(dataDir, report) {
    const compare = <Row extends { readonly id: string }>(file: string, run: RowRun<Row>) =>
      forEachRow(dataDir, `rollouts/zincati/${file}.jsonl`, report, run, JSON.stringify);
    compare("identity", identityCase);
    compare("choose", chooseCase);
    compare("windows", windowsCase);
    compare("agent", agentCase);
  },
};

interface IdentityCase {
  readonly id: string;
  readonly identity: zincati.IdentitySettings;
  readonly sent?: { readonly group: string; readonly rollout_wariness: string | null };
  readonly error?: string;
}

function identityCase(row: IdentityCase): { expected: unknown; actual: unknown } {
  const host = { basearch: "x86_64", stream: "stable", platform: "qemu", nodeUuid: "0".repeat(32) };
  const read = zincati.readIdentity(row.identity, host);
  const expected = row.sent && [row.sent.group, row.sent.rollout_wariness];
  if (!read.ok) return { expected: expected ?? "error", actual: "error" };
  const query = zincati.graphQuery(read.identity, zincati.releaseOf("1"));
  return { expected: expected ?? "error", actual: [query.group, query.rollout_wariness ?? null] };
}

const KEYS: Readonly<Record<string, string>> = {
  age_index: fcosGraph.METADATA.ageIndex,
  scheme: fcosGraph.METADATA.scheme,
  deadend: fcosGraph.METADATA.deadend,
  deadend_reason: fcosGraph.METADATA.deadendReason,
};

interface ChooseCase {
  readonly id: string;
  readonly nodes: readonly fcosGraph.GraphNode[];
  readonly edges: fcosGraph.Graph["edges"];
  readonly booted: string;
  readonly denylist: readonly string[];
  readonly allow_downgrade: boolean;
  readonly update?: string | null;
  readonly error?: string;
  readonly bootedDeadend: string | null;
}

function chooseCase(row: ChooseCase): { expected: unknown; actual: unknown } {
  const nodes = row.nodes.map((node) => ({
    ...node,
    metadata: Object.fromEntries(
      Object.entries(node.metadata).map(([key, value]) => [KEYS[key] ?? key, value]),
    ),
  }));
  const graph = { nodes, edges: row.edges };
  const choice = zincati.chooseRelease(graph, row.booted, row.denylist, row.allow_downgrade);
  return {
    expected: [row.error ?? row.update, row.bootedDeadend],
    actual: [
      choice.ok ? (choice.update?.payload ?? null) : choice.error,
      zincati.deadEndReason(graph, row.booted),
    ],
  };
}

interface WindowsCase {
  readonly id: string;
  readonly periodic: zincati.PeriodicSettings;
  readonly error?: string;
  readonly week?: string;
  readonly minutes?: number;
  readonly open?: readonly (readonly [string, string])[];
  readonly probe?: { readonly at: string; readonly allowed: boolean; readonly next: string };
}

const WEEK_SECONDS = 7 * 24 * 60 * 60;

/** The windows were recorded before Morocco had decided to leave UTC+1 in September 2026. */
const recordedZone = (name: string, seconds: number): string =>
  name === "Africa/Casablanca" && seconds >= Date.parse("2026-09-14") / 1_000 ? "Etc/GMT-1" : name;

function windowsCase(row: WindowsCase): { expected: unknown; actual: unknown } {
  const { error, minutes, open, periodic, probe } = row;
  const from = row.week === undefined ? 0 : Date.parse(row.week) / 1_000;
  const name = periodic.time_zone ?? "UTC";
  const table = zoneTable(recordedZone(name, from), from - WEEK_SECONDS, from + 2 * WEEK_SECONDS);
  const read = zincati.readSchedule(periodic, table ? [{ name, table }] : [], "faithful");
  // The operating system's reason is not part of the model.
  const expected = error?.replace(/: [^:]+ \(os error [0-9]+\)$/, "") ?? [minutes, open, probe];
  if (!read.ok) return { expected, actual: read.error };
  const { schedule } = read;
  const at = Date.parse(probe?.at ?? "") / 1_000;
  const actual = [
    schedule.lengthMinutes,
    openTimes(schedule, from, from + WEEK_SECONDS),
    probe && {
      allowed: zincati.isOpen(schedule, at),
      at: probe.at,
      next: describeNextWindow(schedule, at),
    },
  ];
  return { expected, actual };
}

function openTimes(schedule: zincati.WeeklySchedule, from: number, to: number): unknown[] {
  const times: [string, string][] = [];
  const next = (open: boolean, at: number) =>
    Math.min(zincati.nextTime(schedule, open, at) ?? to, to);
  for (let opens = next(true, from); opens < to;) {
    const closes = next(false, opens);
    times.push([format(opens), format(closes)]);
    opens = next(true, closes);
  }
  return times;
}

function format(epochSeconds: number): string {
  return new Date(epochSeconds * 1_000).toISOString().replace(".000", "");
}
