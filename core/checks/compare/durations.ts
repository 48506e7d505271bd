import type { LogHeader, Micros } from "../../kernel/index.js";
import { type FoldRecord, isMachineGone, numberOf, textOf } from "../../view/index.js";
import { type Event, type History, historyOf, unitsOf } from "./history.js";

/**
 * - `election`: from the end of etcd's leader until another member leads.
 * - `boot`: how long a host is away in an orderly reboot.
 * - `rejoin`: from a boot until the host's etcd member knows a leader.
 * - `restart`: from the end of a service until systemd starts it again.
 * - `failover`: from the loss of a host until fleet takes its units from it.
 * - `install`: from the start of a download until the host needs its reboot.
 */
export type DurationKind = "election" | "boot" | "rejoin" | "restart" | "failover" | "install";

/** How long something took. A recording knows times only as well as it polls, so there are two limits. */
export interface Duration {
  readonly kind: DurationKind;
  readonly host: string;
  /** The unit of a restart or a failover. */
  readonly unit?: string;
  readonly min: Micros;
  /** Null if the log doesn't say when it began. */
  readonly max: Micros | null;
  /** Time and `seq` of the record that shows its end. */
  readonly at: Micros;
  readonly seq: number;
  /** For an election, the number of terms that it took. */
  readonly rounds?: number;
  /** For an election or a failover: whether it is certain that nothing was handed over, so that timeouts had to pass. */
  readonly isAbrupt?: boolean;
}

/** The durations in a run, a recording or an imported log, in order of their ends. Those that another fault prolongs are left out. */
export const durationsIn = (header: LogHeader, records: Iterable<FoldRecord>): Duration[] =>
  durationsOf(historyOf(header, records));

export function durationsOf(history: History): Duration[] {
  const hosts = Map.groupBy(history.events, ({ host }) => host);
  const isCalm = calmIn(history.events);
  const own = [...hosts.values()].flatMap((events) => [
    ...boots(events),
    ...restarts(events),
    ...installs(events),
  ]);
  return [...own, ...elections(history.events, hosts), ...failovers(history)]
    .filter((duration) => isCalm(duration))
    .sort((a, b) => a.seq - b.seq);
}

type Limits = Pick<Event, "from" | "to">;

function between(kind: DurationKind, host: string, start: Limits, end: Event): Duration {
  const max = end.to - start.from;
  const min = Math.max(0, end.from - start.to);
  return { kind, host, min, max: Number.isFinite(max) ? max : null, at: end.at, seq: end.seq };
}

function boots(events: readonly Event[]): Duration[] {
  const found: Duration[] = [];
  /** A recording first finds a host unreachable, and learns why when it is back. */
  let downs: Event<"host.down">[] = [];
  let up: Event | null = null;
  let staged = "";
  for (const event of events) {
    const { kind, host, fields } = event;
    if (event.kind === "host.down") downs.push(event);
    else if (kind === "update.status") staged = fields.version;
    else if (kind === "etcd.role" && up !== null && fields.lead !== "") {
      found.push(between("rejoin", host, up, event));
      up = null;
    } else if (kind === "host.up") {
      const [first] = downs;
      const reasons = downs
        .map((down) => down.fields.reason)
        .filter((reason) => reason !== "unreachable");
      // A host that falls back has booted several times.
      const hasFallenBack = staged !== "" && staged !== fields.version;
      // Without a journal of the boot before, the update that it waited for explains the reboot.
      const isPlanned = (reason: string) =>
        reason === "reboot" || (reason === "unexplained-reboot" && staged !== "");
      const isOrderly = reasons.length > 0 && reasons.every(isPlanned);
      if (first !== undefined && isOrderly && !hasFallenBack) {
        const kernel = event.at - fields.uptime;
        const start = { from: first.from, to: Math.max(first.from, Math.min(first.to, kernel)) };
        found.push(between("boot", host, start, event));
      }
      up = reasons.length > 0 ? event : null;
      [downs, staged] = [[], ""];
    }
  }
  return found;
}

function installs(events: readonly Event[]): Duration[] {
  let start: Event | null = null;
  return events.flatMap((event) => {
    if (event.kind !== "update.status") return [];
    const { status } = event.fields;
    const began = start;
    if (status === "DOWNLOADING") start ??= event;
    else if (status !== "VERIFYING" && status !== "FINALIZING") start = null;
    const isDone = began !== null && status === "UPDATED_NEED_REBOOT";
    return isDone ? between("install", event.host, began, event) : [];
  });
}

const restarts = (events: readonly Event[]): Duration[] =>
  events.some(({ kind }) => kind === "status.seen")
    ? timedRestarts(events)
    : loggedRestarts(events);

/** systemd's own times, which are right if the unit was active before this restart. */
function timedRestarts(events: readonly Event[]): Duration[] {
  const activeAfter = new Map<string, number>();
  return events.flatMap((event) => {
    if (event.kind === "host.down") activeAfter.clear();
    return unitsOf(event).flatMap((fields): Duration[] => {
      const unit = textOf(fields, "name");
      const [count, took] = [numberOf(fields, "restarts"), numberOf(fields, "restartTook")];
      const isNew = took > 0 && activeAfter.get(unit) === count - 1;
      if (isNew) activeAfter.delete(unit);
      if (fields.active === "active") activeAfter.set(unit, count);
      const { host, at, seq } = event;
      return isNew ? [{ kind: "restart", host, unit, min: took, max: took, at, seq }] : [];
    });
  });
}

function loggedRestarts(events: readonly Event[]): Duration[] {
  /** The end of each unit, and whether systemd has said that it restarts it. */
  const ended = new Map<string, { readonly event: Event; isWaiting: boolean }>();
  return events.flatMap((event) => {
    if (event.kind === "host.down" || event.kind === "host.rebooting") ended.clear();
    if (event.kind !== "systemd.unit") return [];
    const { unit, active, sub } = event.fields;
    const end = ended.get(unit);
    // A restart waits for the units that it takes along.
    if (active === "deactivating") ended.clear();
    if (sub === "auto-restart") {
      // A journal has this line at the end of the wait, and a run at its start.
      ended.set(unit, { event: end?.event ?? event, isWaiting: true });
    } else if (active === "failed" || active === "inactive") {
      if (end?.isWaiting !== true) ended.set(unit, { event, isWaiting: false });
      else if (end.event.at < event.at)
        ended.set(unit, { ...end, isWaiting: active === "inactive" });
    } else {
      ended.delete(unit);
      if (end?.isWaiting === true && active !== "deactivating") {
        return { ...between("restart", event.host, end.event, event), unit };
      }
    }
    return [];
  });
}

const ABRUPT = /^(?:power-loss|panic|crash|unclean)$/;

function elections(
  all: readonly Event[],
  hosts: ReadonlyMap<string, readonly Event[]>,
): Duration[] {
  const clusters = new Map<string, string>();
  const leaders = new Map<string, Event<"etcd.role">>();
  return all.flatMap((event) => {
    if (event.kind === "etcd.started") clusters.set(event.host, event.fields.cluster);
    if (event.kind !== "etcd.role" || event.fields.role !== "leader") return [];
    const cluster = clusters.get(event.host) ?? "";
    const old = leaders.get(cluster);
    const rounds = (event.fields.term ?? 0) - (old?.fields.term ?? 0);
    if (rounds <= 0) return [];
    leaders.set(cluster, event);
    // A recording may notice the end of a leader only after its successor.
    const later = hosts.get(old?.host ?? "")?.filter(({ seq }) => seq > (old?.seq ?? 0)) ?? [];
    const end = later.find(({ kind }) => /^(?:etcd\.(?:stopped|role)|host\.down)$/.test(kind));
    if (old === undefined || end === undefined || end.kind === "etcd.role") return [];
    if (end.from > event.to) return [];
    const back = later.find(({ kind, seq }) => kind === "etcd.started" && seq > end.seq);
    const around = later.filter(({ seq, at }) => at >= end.at && seq < (back?.seq ?? Infinity));
    // A member that starts again shortens its first timeout.
    const isAbrupt =
      (back === undefined || back.from > event.to) &&
      !later.some(({ kind, seq }) => kind === "etcd.handover" && seq < end.seq) &&
      around.some(isAbruptEnd);
    return { ...between("election", old.host, end, event), rounds, isAbrupt };
  });
}

function isAbruptEnd(event: Event): boolean {
  if (event.kind === "host.down") return ABRUPT.test(event.fields.reason);
  if (event.kind === "etcd.stopped") return event.fields.reason === "crashed";
  const isOwn = event.kind === "systemd.unit" && /^etcd/.test(event.fields.unit);
  return isOwn && /^(?:signal|core-dump|oom-kill)$/.test(event.fields.result);
}

function failovers({ events, names }: History): Duration[] {
  const downs = new Map<string, Event<"host.down">>();
  return events.flatMap((event) => {
    const { kind, host, fields } = event;
    if (event.kind === "host.down" && !downs.has(host)) downs.set(host, event);
    if (kind === "host.up" || kind === "fleet.registered") downs.delete(host);
    if (kind !== "fleet.unscheduled") return [];
    const lost = names.ofMachine(fields.machine);
    const down = downs.get(lost);
    const { reason } = fields;
    if (down === undefined || (reason !== "" && !isMachineGone(reason))) return [];
    downs.delete(lost);
    const isAbrupt = ABRUPT.test(down.fields.reason);
    return { ...between("failover", lost, down, event), unit: fields.unit, isAbrupt };
  });
}

/** Faults that end a host or a process at once, and slow nothing down. */
const INSTANT = /^(?:crash|kill|reboot)/;
const DISTURBING = /partition|pause|clock|link|slow/;

/** Returns whether a duration lies outside the faults of a run and, if it needs one, the times without a quorum. */
function calmIn(events: readonly Event[]): (duration: Duration) => boolean {
  const periods: { from: Micros; to: Micros; readonly key: string }[] = [];
  const begin = (key: string, from: Micros) => periods.push({ from, to: Infinity, key });
  const end = (key: string, to: Micros) => {
    for (const period of periods) if (period.key === key) period.to = Math.min(period.to, to);
  };
  for (const { kind, fields, from, at } of events) {
    if (kind === "fault.begin" && !INSTANT.test(textOf(fields.fault, "kind")))
      begin(`fault ${fields.id}`, at);
    else if (kind === "fault.end") end(`fault ${fields.id}`, at);
    else if (kind === "cluster.quorum" && fields.is === "lost")
      begin(`quorum ${fields.cluster}`, Math.max(0, from));
    else if (kind === "cluster.quorum") end(`quorum ${fields.cluster}`, at);
    else if (kind === "operator.action" && fields.do === "systemctl") {
      periods.push({ from: at, to: at, key: `unit ${fields.unit}` });
    } else if (kind === "operator.action" && fields.do === "heal") end("operator", at);
    else if (kind === "operator.action" && DISTURBING.test(fields.do)) begin("operator", at);
  }
  return ({ kind, unit, at, min, max }) => {
    const needsQuorum = kind === "election" || kind === "failover" || kind === "rejoin";
    const matters = (key: string) =>
      key.startsWith("unit") ? key === `unit ${unit}` : needsQuorum || !key.startsWith("quorum");
    return !periods.some(
      ({ from, to, key }) => matters(key) && from <= at && to >= at - (max ?? min),
    );
  };
}
