import { compareNebraskaVersions } from "../../../core/models/update/index.js";
import {
  compareNames,
  FORGET_HOST,
  groupKeyOf,
  holdsGrant,
  isServiceLog,
  printable,
  type RolloutPhase,
  SERVED_HOST_FOLDS,
  type ServedHost,
  type ServedRollout,
  type ServiceOpening,
  textOf,
  unknownHost,
} from "../../../core/view/index.js";
import { facts, type LoggedFact } from "./facts.js";
import type { Timeline } from "./timeline.js";

/** Checks that change nothing leave no fact, so a silent host can't be told from one that waits. */
type ServedStanding = "done" | "updating" | "failed" | "waiting";

const KINDS = [...Object.keys(SERVED_HOST_FOLDS), "server.rollout", "server.changed"];

/** Where a host stands with a rollout of its group. */
export function servedStanding(
  host: ServedHost,
  rollout: ServedRollout | undefined,
): ServedStanding {
  const { version, failure } = host;
  if (holdsGrant(host)) return "updating";
  if (rollout === undefined) return failure === null ? "waiting" : "failed";
  if (version === rollout.version || compareNebraskaVersions(version, rollout.version) > 0)
    return "done";
  return isFailureOf(rollout, host) ? "failed" : "waiting";
}

/** Whether a host has failed with the release of a rollout, or with a floor on its way. */
export function isFailureOf(
  { version, start }: ServedRollout,
  { failure, grant }: ServedHost,
): boolean {
  return (
    failure !== null &&
    (failure.version === version || (grant?.at ?? -Infinity) > (start?.at ?? Infinity))
  );
}

export function phaseAt({ phases }: ServedRollout, index: number): RolloutPhase | undefined {
  return phases.findLast((phase) => phase.index <= index);
}

/**
 * The hosts and rollouts in the log of an update service, after each record. They are not part of the view of a cluster, whose
 * hosts have power, slots and units, and are copied for each keyframe.
 */
export class ServiceHistory {
  static readonly #known = new WeakMap<Timeline, ServiceHistory>();
  /** The oldest first. */
  readonly rollouts: ServedRollout[];
  /** The states of each host by its id, the oldest first. */
  readonly histories = new Map<string, ServedHost[]>();
  /** The state of a host after each failure. */
  readonly failures: ServedHost[];
  /** What operators did. */
  readonly changes: LoggedFact[] = [];
  /** What the log lacks, as a clause; "" if it begins with the service. */
  readonly gap: string;
  /** Whether it is unknown which hosts and rollouts were there before. */
  readonly isBlind: boolean;
  #sorted: string[] = [];
  #read = 0;

  private constructor({ header: { origin } }: Timeline) {
    const { hosts = [], rollouts = [] } = (origin.before ?? {}) as Partial<ServiceOpening>;
    for (const host of hosts) this.histories.set(host.id, [host]);
    this.failures = hosts.filter(({ failure }) => failure !== null);
    this.rollouts = rollouts.map((rollout) => ({ ...rollout, phases: [...rollout.phases] }));
    this.isBlind = origin.file !== 1 && origin.before === undefined;
    const lacks = this.isBlind ? "the hosts, aliases and rollouts from" : "what happened";
    const why = this.isBlind ? ", because its snapshot is missing" : "";
    this.gap =
      origin.file === 1 ? "" : `${lacks} before file ${Number(origin.file)} of the log${why}`;
  }

  /** Returns null for any other log. */
  static of(timeline: Timeline): ServiceHistory | null {
    if (!isServiceLog(timeline.header)) return null;
    const history = ServiceHistory.#known.getOrInsertComputed(
      timeline,
      () => new ServiceHistory(timeline),
    );
    if (history.#read < timeline.length)
      for (const fact of facts(timeline, KINDS, history.#read)) history.#add(fact);
    history.#read = timeline.length;
    return history;
  }

  /** The ids of all hosts, in the order of their names. */
  get ids(): readonly string[] {
    if (this.#sorted.length !== this.histories.size) {
      const named = [...this.histories].map(([id, states]) => ({
        id,
        name: states.at(-1)?.name ?? id,
      }));
      this.#sorted = named.sort((a, b) => compareNames(a.name, b.name)).map(({ id }) => id);
    }
    return this.#sorted;
  }

  host(id: string, index = Infinity): ServedHost | undefined {
    return this.histories.get(id)?.findLast((state) => state.index <= index);
  }

  /** The hosts that the service knew after a record: all, or those of a group. */
  hosts(index = Infinity, groupKey?: string): ServedHost[] {
    const found: ServedHost[] = [];
    for (const states of this.histories.values()) {
      const host = states.findLast((state) => state.index <= index);
      if (host?.isGone === false && host.groupKey === (groupKey ?? host.groupKey)) found.push(host);
    }
    return found;
  }

  /** The rollout that a group had after a record. */
  rolloutOf(groupKey: string, index = Infinity): ServedRollout | undefined {
    const last = this.rollouts.findLast(
      (each) => each.groupKey === groupKey && phaseAt(each, index),
    );
    return last && /^(replaced|deleted)$/.test(phaseAt(last, index)?.status ?? "")
      ? undefined
      : last;
  }

  /** Counts the hosts of a rollout after a record, or at its end if that was earlier. */
  counts(rollout: ServedRollout, index = Infinity): Record<ServedStanding, number> {
    const { id, groupKey, phases } = rollout;
    const next = this.rollouts.find((each) => each.groupKey === groupKey && each.id > id);
    const end = phases.find(({ status }) => status === "deleted") ?? next?.phases[0];
    const counts = { done: 0, updating: 0, failed: 0, waiting: 0 };
    for (const host of this.hosts(Math.min(index, (end?.index ?? Infinity) - 1), groupKey))
      counts[servedStanding(host, rollout)]++;
    return counts;
  }

  #add(fact: LoggedFact): void {
    const { kind, data, index, at } = fact;
    if (textOf(data, "author") !== "") this.changes.push(fact);
    const fold = data.change === "forget-host" ? FORGET_HOST : SERVED_HOST_FOLDS[kind];
    if (fold !== undefined) {
      const before = this.host(textOf(data, "host"))?.status;
      const host = this.#change(textOf(data, "host"), fold, fact);
      if (kind === "server.update-failed") this.failures.push(host);
      // The end of a stall has no fact of its own.
      const hasMoved = host.status !== before && /^(Installed|Complete)$/.test(host.status);
      const phases = hasMoved ? this.rolloutOf(host.groupKey)?.phases : undefined;
      if (phases?.at(-1)?.status === "stalled")
        phases.push({ index, at, status: "running", author: "", reason: "" });
    } else if (kind === "server.rollout") this.#steer(fact);
    else if (data.change === "delete-group" || data.change === "delete-app") this.#delete(fact);
  }

  #change(id: string, fold: typeof FORGET_HOST, { data, index, at }: LoggedFact): ServedHost {
    const states = this.histories.get(id) ?? [];
    const old = states.at(-1) ?? unknownHost(id);
    const host = Object.assign({ ...old }, fold(data, { index, at }, old), { index, at });
    if (states.push(host) === 1) this.histories.set(id, states);
    return host;
  }

  #steer({ data, fields, index, at }: LoggedFact<"server.rollout">): void {
    const [id, event] = [fields.rollout, fields.event];
    const status = event === "started" || event === "resumed" ? "running" : event;
    const known = this.rollouts.findLast((rollout) => rollout.id === id);
    const end = fields.isDone && known?.phases.findLast((each) => each.status === "done");
    const phase = {
      index,
      at,
      status: fields.isDone ? "done" : status,
      ...(end && { doneAt: end.doneAt ?? end.at }),
      author: fields.author,
      reason: fields.reason,
      ...(fields.evidence && { evidence: printable(fields.evidence) }),
    };
    if (known !== undefined) known.phases.push(phase);
    else {
      this.rollouts.push({
        id,
        groupKey: groupKeyOf(data),
        group: fields.group,
        version: fields.version,
        start: event === "started" ? phase : null,
        phases: [phase],
      });
    }
  }

  #delete(fact: LoggedFact): void {
    const { data, index, at } = fact;
    const key = groupKeyOf(data);
    const isHit = ({ groupKey }: { readonly groupKey: string }) =>
      data.change === "delete-app" ? groupKey.startsWith(key) : groupKey === key;
    for (const { id } of this.hosts().filter(isHit)) this.#change(id, FORGET_HOST, fact);
    const phase = { index, at, status: "deleted", author: textOf(data, "author"), reason: "" };
    for (const { groupKey } of this.rollouts.filter(isHit))
      this.rolloutOf(groupKey)?.phases.push(phase);
  }
}
