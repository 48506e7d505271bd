import { type LogHeader, MILLISECOND, type Micros } from "../../kernel/index.js";
import {
  type Fields,
  type FoldRecord,
  factOfRecording,
  fieldsOf,
  HostNames,
  isFields,
  type LoggedKind,
  listOf,
  numberOf,
  type TypedFact,
  textOf,
  typedFact,
} from "../../view/index.js";

/** A fact, which happened between `from` and `to`. These are infinite where the log sets no limit. */
export type Event<Kind extends LoggedKind = LoggedKind> = TypedFact<Kind, Placed>;

interface Placed {
  readonly host: string;
  readonly seq: number;
  /** The time of its record. */
  readonly at: Micros;
  readonly from: Micros;
  readonly to: Micros;
}

/** The facts of a log that durations and settings come from. */
export interface History {
  readonly events: readonly Event[];
  readonly names: HostNames;
}

const KINDS: ReadonlySet<string> = new Set([
  "host.up",
  "host.down",
  "host.rebooting",
  "status.seen",
  "systemd.unit",
  "update.status",
  "etcd.started",
  "etcd.stopped",
  "etcd.role",
  "etcd.handover",
  "cluster.quorum",
  "fleet.scheduled",
  "fleet.unscheduled",
  "fleet.registered",
  "lock.semaphore",
  "fault.begin",
  "fault.end",
  "operator.action",
]);

/** The resolution of the times in text logs, with the delay of the journal. */
const LINE_DELAY: Micros = 50 * MILLISECOND;

/** Reads a run, a recording or an imported log, and works out how exact the time of each fact is. */
export function historyOf(header: LogHeader, records: Iterable<FoldRecord>): History {
  const names = HostNames.of(header);
  const isImported = header.origin.program === "import";
  const isExact = header.kind === "run" || isImported;
  /** For each host, the ends of the last three looks that the log has as stimuli. */
  const looks = new Map<string, Micros[]>();
  const events: Event[] = [];
  for (const record of records) {
    if (record.type === "stimulus") {
      const name = textOf(fieldsOf(fieldsOf(record.data).reading), "name");
      const isComplete = name !== "" && !("within" in fieldsOf(record.data));
      if (isComplete) looks.set(name, [...(looks.get(name) ?? []).slice(-2), record.at]);
    }
    if (record.type !== "fact") continue;
    names.learnFrom(record);
    const { kind, host, data, at, seq } = factOfRecording(record, names) ?? record;
    if (!KINDS.has(kind)) continue;
    const fact = typedFact({ kind, data });
    const { within } = fieldsOf(data);
    // The look before this one began after its own predecessor had ended.
    const polled = looks.get(host)?.at(-3) ?? -Infinity;
    const isWatched = record.kind.startsWith("observed.") && kind !== "host.down";
    const unsure = isImported ? at - LINE_DELAY : isExact || isWatched ? at : polled;
    const from = typeof within === "number" ? at - within : unsure;
    // A log that breaks off only says that its host went down after the last line.
    const isCutOff = isImported && fact.kind === "host.down" && fact.fields.reason !== "reboot";
    events.push({ ...fact, host, seq, at, from, to: isCutOff ? Infinity : at });
  }
  return { events, names };
}

/** A value of a setting, and the first record that shows it for a host. */
export interface Seen<Value> {
  readonly value: Value;
  readonly event: Event;
}

/** The settings that a log shows. Each list has one entry for each host and value. */
export interface SeenSettings {
  readonly heartbeat: Seen<Micros>[];
  readonly election: Seen<Micros>[];
  readonly voters: Seen<number>[];
  readonly lockMax: Seen<number>[];
  /** By the name of the unit. */
  readonly restartDelay: Map<string, Seen<Micros>[]>;
}

export function settingsIn({ events }: History): SeenSettings {
  const seen: SeenSettings = {
    heartbeat: [],
    election: [],
    voters: [],
    lockMax: [],
    restartDelay: new Map(),
  };
  const known = new Set<string>();
  for (const event of events) {
    const note = (name: string, list: Seen<number>[], value: number): void => {
      const key = `${name} ${event.host} ${value}`;
      if (value > 0 && !known.has(key)) list.push({ value, event });
      known.add(key);
    };
    const { kind, fields } = event;
    if (kind === "lock.semaphore") note("lock", seen.lockMax, fields.max ?? 0);
    if (kind === "etcd.started") {
      note("heartbeat", seen.heartbeat, fields.heartbeatMs * MILLISECOND);
      note("election", seen.election, fields.electionTimeoutMs * MILLISECOND);
    }
    if (kind !== "status.seen") continue;
    const member = fieldsOf(fields.status.etcd);
    for (const name of ["heartbeat", "election", "voters"] as const) {
      note(name, seen[name], numberOf(member, name));
    }
    for (const unit of unitsOf(event)) {
      const name = textOf(unit, "name");
      const list = seen.restartDelay.getOrInsert(name, []);
      note(name, list, numberOf(unit, "restartDelay"));
    }
  }
  return seen;
}

/** The units in a fact `status.seen`. */
export const unitsOf = ({ kind, fields }: Event): Fields[] =>
  kind === "status.seen" ? listOf(fields.status, "units").filter(isFields) : [];
