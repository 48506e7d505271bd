import {
  availableUpdates,
  isReady,
  removeUpdate,
  setMaxVersion,
} from "../../core/models/update/bottlerocket/testing/commands.js";
import {
  formatInstant,
  parseInstant,
} from "../../core/models/update/bottlerocket/testing/instant-text.js";
import {
  formatManifest,
  parseManifest,
} from "../../core/models/update/bottlerocket/testing/manifest-text.js";
import { bottlerocket } from "../../core/models/update/index.js";
import type { Suite } from "./suite.js";
import { forEachRow } from "./witness.js";

type Manifest = bottlerocket.Manifest;
type Times = Readonly<Record<string, string>>;

/** Update waves, choices, migrations and manifests, compared with Bottlerocket's updater. */
export const bottlerocketUpdates: Suite = {
  name: "bottlerocket",
  about: "update waves, choice of an update, migrations and manifests, against updog a10182f",
  run(dataDir, report) {
    const rows = <Row extends { readonly id: string }>(
      file: string,
      run: (row: Row) => { expected: unknown; actual: unknown },
    ) => forEachRow<Row>(dataDir, `rollouts/bottlerocket/${file}.jsonl`, report, run, sorted);
    rows("ready", readyCase);
    rows("published", publishedCase);
    rows("set-waves", setWavesCase);
    rows("choose", chooseCase);
    rows("migrations", migrationsCase);
    rows("parse", parseCase);
    rows("max-version", maxVersionCase);
  },
};

/** Writes JSON with the keys of objects in order. */
function sorted(value: unknown): string {
  return JSON.stringify(value, (_key, item: unknown) =>
    item !== null && typeof item === "object" && !Array.isArray(item)
      ? Object.fromEntries(Object.entries(item).sort(([a], [b]) => (a < b ? -1 : 1)))
      : item,
  );
}

const IMAGES = { boot: "b", root: "r", hash: "h" };
const IMAGE = { variant: "v", arch: "x86_64", version: "1.0.0" };
const FAILED = { error: true };

function at(text: string): number {
  const instant = parseInstant(text);
  if (instant === null) throw new Error(`not a time: ${text}`);
  return bottlerocket.microsOf(instant);
}

/** The recorded times are those of a clock that counts milliseconds. */
function wholeMs(micros: number): number {
  return Math.ceil(micros / 1_000);
}

function timeOfMs(ms: number): string {
  return formatInstant(bottlerocket.instantOf(ms * 1_000));
}

function manifestOf(value: unknown): Manifest {
  const read = parseManifest(JSON.stringify(value));
  if (!read.ok) throw new Error(read.error);
  return read.manifest;
}

function wavesOf(waves: Times): readonly bottlerocket.WaveStart[] {
  const update = { ...IMAGE, max_version: "1.0.0", waves, images: IMAGES };
  return manifestOf({ updates: [update], migrations: {} }).updates[0]?.waves ?? [];
}

function written(manifest: Manifest): { readonly updates: readonly { readonly waves: Times }[] } {
  return JSON.parse(formatManifest(manifest));
}

interface ReadyCase {
  readonly id: string;
  readonly waves: Times;
  readonly seed: number;
  readonly wave: unknown;
  readonly readyFrom: string | null;
  readonly checks: readonly (readonly [string, boolean])[];
}

function readyCase(row: ReadyCase) {
  const waves = wavesOf(row.waves);
  const from = bottlerocket.readyFrom(waves, row.seed);
  const wave = Object.entries(bottlerocket.waveOf(waves, row.seed) ?? {}).map(([key, value]) => [
    key,
    typeof value === "object" ? formatInstant(value) : value,
  ]);
  return {
    expected: [row.wave, row.readyFrom, row.checks],
    actual: [
      wave.length === 0 ? null : Object.fromEntries(wave),
      from === null ? null : timeOfMs(wholeMs(from)),
      row.checks.map(([time]) => [time, isReady(waves, row.seed, at(time))]),
    ],
  };
}

interface WaveFileCase {
  readonly id: string;
  readonly startAt: string;
  readonly table: readonly (readonly [string, number])[];
  readonly waves?: Times;
  readonly error?: string;
}

function published({ startAt, table }: WaveFileCase): bottlerocket.ManifestResult {
  const empty: Manifest = { updates: [], migrations: [] };
  const added = { ...IMAGE, maxVersion: null, images: IMAGES };
  const rows = table.map(([startAfter, fleetPercentage]) => ({ startAfter, fleetPercentage }));
  const start = bottlerocket.instantOf(at(startAt));
  return bottlerocket.setWaves(bottlerocket.addUpdate(empty, added), IMAGE, start, rows);
}

function setWavesCase(row: WaveFileCase) {
  const result = published(row);
  return {
    expected: row.error === undefined ? row.waves : FAILED,
    actual: result.ok ? written(result.manifest).updates[0]?.waves : FAILED,
  };
}

function publishedCase(row: WaveFileCase & { readonly readyAfterMs?: readonly (number | null)[] }) {
  const result = published(row);
  if (!result.ok) return { expected: row.error === undefined ? row.waves : FAILED, actual: FAILED };
  const waves = result.manifest.updates[0]?.waves ?? [];
  const start = at(row.startAt);
  const after = Array.from({ length: 2048 }, (_, seed) => {
    const from = bottlerocket.readyFrom(waves, seed);
    return from === null ? null : wholeMs(from - start);
  });
  return {
    expected: [row.waves, row.readyAfterMs],
    actual: [written(result.manifest).updates[0]?.waves, after],
  };
}

interface ChooseCase {
  readonly id: string;
  readonly updates: readonly object[];
  readonly host: bottlerocket.HostSettings & { readonly forceVersion: string | null };
  readonly now: string;
  readonly ready: readonly boolean[];
  readonly available: readonly string[];
  readonly chosen?: string | null;
  readonly error?: string;
}

function chooseCase(row: ChooseCase) {
  const { host } = row;
  const updates = row.updates.map((update) => ({ ...update, images: IMAGES }));
  const manifest = manifestOf({ updates, migrations: {} });
  const now = at(row.now);
  const decision = bottlerocket.chooseUpdate(manifest, host, now, host.forceVersion);
  const refused = !decision.allowed && decision.rule === "invalid-version";
  const chosen = decision.allowed ? decision.update.version : null;
  return {
    expected: [row.ready, row.available, row.error === undefined ? row.chosen : FAILED],
    actual: [
      manifest.updates.map(({ waves }) => isReady(waves, host.seed, now)),
      availableUpdates(manifest, host, now).map(({ version }) => version),
      refused ? FAILED : chosen,
    ],
  };
}

interface MigrationsCase {
  readonly id: string;
  readonly migrations: Readonly<Record<string, readonly string[]>>;
  readonly from: string;
  readonly to: string;
  readonly run?: readonly string[];
  readonly error?: string;
}

function migrationsCase(row: MigrationsCase) {
  const manifest = manifestOf({ updates: [], migrations: row.migrations });
  const plan = bottlerocket.findMigrations(manifest, row.from, row.to);
  return { expected: row.run ?? FAILED, actual: plan.ok ? plan.run : FAILED };
}

interface ParseCase {
  readonly id: string;
  readonly text: string;
  readonly manifest?: unknown;
  readonly error?: string;
}

function parseCase(row: ParseCase) {
  const result = parseManifest(row.text);
  return {
    expected: row.manifest ?? FAILED,
    actual: result.ok ? written(result.manifest) : FAILED,
  };
}

/** A command of `updata`. */
type Command =
  | ({ readonly op: "add-update"; readonly maxVersion: string | null } & bottlerocket.ImageName)
  | ({ readonly op: "remove-update" } & bottlerocket.ImageName)
  | { readonly op: "set-max-version"; readonly maxVersion: string };

interface MaxVersionCase {
  readonly id: string;
  readonly steps: readonly { readonly do: Command; readonly updates: unknown }[];
}

function maxVersionCase(row: MaxVersionCase) {
  let manifest: Manifest = { updates: [], migrations: [] };
  const actual = row.steps.map((step) => {
    manifest = perform(manifest, step.do);
    return manifest.updates.map((u) => [u.variant, u.arch, u.version, u.maxVersion]);
  });
  return { expected: row.steps.map(({ updates }) => updates), actual };
}

function perform(manifest: Manifest, command: Command): Manifest {
  switch (command.op) {
    case "add-update":
      return bottlerocket.addUpdate(manifest, { ...command, images: IMAGES });
    case "remove-update":
      return removeUpdate(manifest, command);
    case "set-max-version":
      return setMaxVersion(manifest, command.maxVersion);
    default:
      return command satisfies never;
  }
}
