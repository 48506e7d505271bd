import type { Micros } from "../../core/kernel/index.js";
import { type Fields, type FoldRecord, factOfRecording, fieldsOf } from "../../core/view/index.js";
import type { Timeline } from "../timeline/index.js";

/** A fact of a log, with its data as fields. */
export interface LoggedFact {
  /** Index of its record. */
  readonly index: number;
  readonly seq: number;
  readonly kind: string;
  readonly host: string;
  readonly at: Micros;
  readonly data: Fields;
}

/** Kinds of facts that say what was done with hosts, units, leases and locks. */
export const NOTABLE: readonly string[] = [
  ...["host.down", "host.up", "container.started", "container.exited", "flannel.leased"],
  ...["flannel.renew-failed", "flannel.renewed", "fleet.scheduled", "fleet.unscheduled"],
  ...["fleet.engine-leader", "fleet.engine-lost", "lock.acquired", "lock.released"],
  ...["service.granted", "service.denied", "service.channel", "operator.action", "fault.begin"],
];

/** Records of real hosts. Some say the same as a fact of a run. */
const OBSERVED = ["observed.put", "observed.delete", "link.up", "link.down"];

/** Returns the facts of some kinds, in order. */
export function* facts(timeline: Timeline, kinds: readonly string[]): Generator<LoggedFact> {
  const { store } = timeline;
  const ids = idsOf(timeline, kinds);
  for (let i = store.ofKinds(ids, -1, 1); i >= 0; i = store.ofKinds(ids, i, 1)) {
    const fact = factAt(timeline, i);
    if (kinds.includes(fact.kind)) yield fact;
  }
}

/** Returns the facts of some kinds up to a record, the last one first. */
export function* factsBack(
  timeline: Timeline,
  kinds: readonly string[],
  from: number,
): Generator<LoggedFact> {
  const { store } = timeline;
  const ids = idsOf(timeline, kinds);
  for (let i = store.ofKinds(ids, from + 1, -1); i >= 0; i = store.ofKinds(ids, i, -1)) {
    const fact = factAt(timeline, i);
    if (kinds.includes(fact.kind)) yield fact;
  }
}

function idsOf({ store }: Timeline, kinds: readonly string[]): ReadonlySet<number> {
  const ids = [...kinds, ...OBSERVED].map((kind) => store.kindId(kind));
  return new Set(ids.filter((id) => id >= 0));
}

/** Returns the last fact of some kinds up to a record for which a condition holds; null if there is none. */
export function lastFact(
  timeline: Timeline,
  kinds: readonly string[],
  from: number,
  isIt: (fact: LoggedFact) => boolean,
): LoggedFact | null {
  for (const fact of factsBack(timeline, kinds, from)) if (isIt(fact)) return fact;
  return null;
}

export function factAt({ store, names }: Timeline, index: number): LoggedFact {
  const record: FoldRecord = {
    seq: store.seq(index),
    at: store.at(index),
    host: store.host(index),
    type: store.type(index),
    kind: store.kind(index),
    data: store.data(index),
  };
  const { seq, at, host, kind, data } = factOfRecording(record, names) ?? record;
  return { index, seq, at, host, kind, data: fieldsOf(data) };
}
