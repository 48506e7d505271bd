import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import { createGzip, gunzipSync } from "node:zlib";
import { interned, type Micros } from "../../../core/kernel/index.js";
import type { Instance } from "../../../core/models/update/index.js";
import {
  type HostRecord,
  type ServerState,
  upgradeState,
} from "../../../core/operate/update-server/index.js";
import { stateFromJson, stateToJson } from "../../live/index.js";
import { type Archive, DataProblem } from "./storage.js";

// A snapshot is JSON lines in gzip, which has a checksum. The first line is the state without its hosts. Each other line has
// some hosts of one application, so that neither side needs one huge text.

const FORMAT = 2;
const HOSTS_PER_LINE = 200;

/** A state, and the place in the log where it holds. */
export interface Snapshot {
  readonly state: ServerState;
  /** Of the next record. */
  readonly seq: number;
  readonly at: Micros;
}

function rowOf(instance: Instance, record: HostRecord) {
  const { host, groupId, status, version, lastCheck, lastUpdateVersion, lastGranted } = instance;
  const { createdAt, alias, isRenamed, address, heardAt, denial, refusal, boots, offers } = record;
  return [
    [host, groupId, status, version, lastCheck, lastUpdateVersion, lastGranted],
    [instance.updateInProgress, instance.grantBootId],
    [createdAt, alias, isRenamed, address, heardAt, denial, refusal, boots, offers, record.history],
    [instance.isLost ?? false, record.isShared ?? false, record.updatedAt ?? null],
    [record.platform ?? "", record.firstVersion ?? "", record.bootMarks ?? ""],
    [record.absence ?? null, instance.awaitsReboot ?? false, record.unexpectedBoots ?? null],
  ] as const;
}

type Row = ReturnType<typeof rowOf>;

function hostOf(row: Row): readonly [Instance, HostRecord] {
  const [host, group, status, version, lastCheck, lastUpdateVersion, lastGranted] = row[0];
  const [updateInProgress, grantBootId] = row[1];
  const [createdAt, alias, isRenamed, address, heardAt, denial, refusal, boots, offers, history] =
    row[2];
  // Format 1 lacks the last three parts, and the first release with format 2 lacks the last one.
  const [isLost, isShared, updatedAt] = row[3] ?? [false, false, null];
  const [platform, firstVersion, bootMarks] = row[4] ?? ["", "", ""];
  const [absence, awaitsReboot, unexpectedBoots] = row[5] ?? [null, false, null];
  return [
    {
      host,
      groupId: interned(group),
      status,
      version,
      lastCheck,
      lastUpdateVersion,
      lastGranted,
      updateInProgress,
      grantBootId,
      ...(isLost && { isLost }),
      ...(awaitsReboot && { awaitsReboot }),
    },
    {
      createdAt,
      alias,
      isRenamed,
      address,
      heardAt,
      denial,
      refusal,
      boots,
      offers,
      history,
      ...(bootMarks && { bootMarks }),
      ...(platform && { platform: interned(platform) }),
      ...(firstVersion && { firstVersion: interned(firstVersion) }),
      ...(updatedAt !== null && { updatedAt }),
      ...(isShared && { isShared }),
      ...(absence && { absence }),
      ...(unexpectedBoots && { unexpectedBoots }),
    },
  ];
}

function mapValues<Value>(
  map: ReadonlyMap<string, Value>,
  fieldsOf: (value: Value) => Partial<Value>,
): Map<string, Value> {
  return new Map([...map].map(([key, value]) => [key, { ...value, ...fieldsOf(value) }]));
}

/** Copies a state into the lines of a snapshot. The counts of groups are left out, because they follow from the hosts. */
export function encodeSnapshot({ state, seq, at }: Snapshot): Buffer[] {
  const line = (value: unknown): Buffer => Buffer.from(`${JSON.stringify(value)}\n`);
  const applications = mapValues(state.service.applications, ({ groups }) => ({
    instances: new Map(),
    groups: mapValues(groups, () => ({ counts: null })),
  }));
  const apps = mapValues(state.apps, () => ({ hosts: new Map() }));
  const rest = stateToJson({ ...state, apps, service: { ...state.service, applications } });
  const lines = [line({ format: FORMAT, seq, at, state: rest })];
  for (const { id, instances } of state.service.applications.values()) {
    const records = state.apps.get(id)?.hosts;
    const rows: Row[] = [];
    for (const instance of instances.values()) {
      rows.push(rowOf(instance, records?.get(instance.host) as HostRecord));
      if (rows.length === HOSTS_PER_LINE) lines.push(line([id, rows.splice(0)]));
    }
    lines.push(line([id, rows]));
  }
  return lines;
}

/** Compresses the lines of a snapshot, in another thread. */
export function packSnapshot(lines: readonly Buffer[]): Promise<Buffer> {
  return buffer(Readable.from(lines).pipe(createGzip({ level: 1, chunkSize: 1 << 18 })));
}

/** Returns null if the snapshot is missing or damaged. @throws DataProblem if a newer version wrote it */
export function readSnapshot(archive: Archive, number: number): Snapshot | null {
  const path = archive.file("snapshots", number);
  try {
    const bytes = gunzipSync(archive.snapshot(number));
    let offset = 0;
    const nextLine = () => {
      const start = offset;
      offset = bytes.indexOf(0x0a, start) + 1;
      return JSON.parse(bytes.toString("utf8", start, offset));
    };
    const { format, seq, at, state: rest } = nextLine();
    if (format > FORMAT) {
      const advice = "Use the version of Orrery that wrote it, or a newer one.";
      throw DataProblem.at(path, "E_LOG_VERSION", `format ${format}`, `format ${FORMAT}`, advice);
    }
    if (format !== FORMAT && format !== 1) return null;
    const state = stateFromJson(rest) as ServerState;
    while (offset < bytes.length) {
      const [appId, rows]: [string, Row[]] = nextLine();
      for (const [instance, record] of rows.map(hostOf)) {
        state.service.applications.get(appId)?.instances.set(instance.host, instance);
        state.apps.get(appId)?.hosts.set(instance.host, record);
      }
    }
    if (format === 1) upgradeState(state, at);
    return { state, seq, at };
  } catch (error) {
    if (error instanceof DataProblem) throw error;
    return null;
  }
}
