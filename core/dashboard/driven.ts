import { HOUR, type Micros } from "../kernel/index.js";
import {
  type DriverState,
  isObserved,
  isPaused,
  queueOf,
  type RolloutConfig,
  type RolloutEnded,
  type RolloutFact,
  rolloutDriver,
  steeringOf,
  wavesStart,
} from "../operate/rollout/index.js";
import type {
  Activity,
  ForecastBand,
  Progress,
  ReleaseProgress,
  RolloutStatus,
} from "../operate/update-server/index.js";
import { byVersion } from "../rules/policy/index.js";
import { compareNames, counted, factSentence, HostNames, isMinorFact } from "../view/index.js";
import { doings, drivenStanding } from "./driven-hosts.js";
import { compareKeys, type SortKey, URGENCY } from "./host-list.js";
import { UNKNOWN_PLATFORM } from "./hosts.js";
import type {
  AppView,
  Counts,
  GroupView,
  HostFilter,
  HostPage,
  HostQuery,
  HostRow,
  HostView,
  Instant,
  Overview,
  RolloutSummary,
  RolloutView,
} from "./overview.js";

/** A driver has one rollout, and its hosts are one group. */
const ROLLOUT = 1;
const GROUP = { appId: "hosts", groupId: "hosts", group: "your hosts" } as const;

/** Most entries of a history, of the activity, and of the failures. The log has all. */
const ENTRIES_MAX = 100;
const POINTS_MAX = 1_000;

const NAMES = new HostNames();
const EVENTS = { pause: "paused", resume: "resumed", abort: "aborted" } as const;

/** What the web interface shows of `orrery rollout`. Each `now` is a time of the driver's clock. */
export class DrivenRollout {
  #state: DriverState;
  #ended: RolloutEnded | null = null;
  #status: { readonly status: RolloutStatus; readonly statusAt: Instant } | null = null;
  #activity: Activity[] = [];
  /** By wave. A later pause doesn't move one that has opened. */
  #opensAt: (Instant | null)[] = [];
  readonly #band: ForecastBand | string;
  readonly #progress: Progress[] = [];
  readonly #versions: GroupView["versions"][number][] = [];
  readonly #histories = new Map<string, HostView["history"]>();
  readonly #heard = new Map<string, Instant>();

  /** @param band - that of the rehearsal, or a sentence on why it is missing */
  constructor(config: RolloutConfig, band: ForecastBand | string) {
    this.#state = rolloutDriver.create(config);
    this.#band = band;
  }

  /** Run this in place of `rolloutDriver`. It only watches, so the log is the same. */
  readonly machine: typeof rolloutDriver = {
    ...rolloutDriver,
    step: (state, stimulus, now, out) => {
      const facts: RolloutFact[] = [];
      const push = (fact: RolloutFact): void => {
        facts.push(fact);
        out.facts.push(fact);
      };
      rolloutDriver.step(state, stimulus, now, { ...out, facts: { push } });
      this.#state = state;
      const at = state.config.epoch + now;
      if (stimulus.kind === "looked" && stimulus.reading.status !== null)
        this.#heard.set(stimulus.reading.name, at);
      for (const fact of facts) this.#remember(fact, at);
      const status = statusOf(state, this.#ended);
      if (status !== this.#status?.status) this.#status = { status, statusAt: at };
      if (state.stage === "looking") return;
      const start = state.config.epoch + wavesStart(state, now);
      this.#opensAt = state.config.policy.waves.map((wave, index) => {
        const known = this.#opensAt[index] ?? Infinity;
        if (known <= at) return known;
        return status === "running" ? start + wave.at : null;
      });
      extend(this.#progress, { at, ...this.#counts(now) });
      extend(this.#versions, { at, versions: versionsOf(state) });
    },
  };

  overview(now: Micros): Overview {
    const { version, epoch, back } = this.#state.config;
    return {
      mode: "driver",
      title: back
        ? `Way back from ${version}`
        : version === ""
          ? "Rolling reboot"
          : `Rollout of ${version}`,
      now: epoch + now,
      changes: ["steer-rollout"],
      hasForecasts: false,
      problems: typeof this.#band === "string" ? [this.#band] : [],
      apps: [this.#app(now)],
      rollouts: [this.summary(now)],
      rebootGroups: [],
      strays: [],
      activity: this.#activity,
    };
  }

  summary(now: Micros): RolloutSummary {
    const state = this.#state;
    const { startedAt, config } = state;
    const counts = this.#counts(now);
    const progress = `${counts.done} of ${counted(ownHosts(state).length, "host")} done.`;
    return {
      id: ROLLOUT,
      ...GROUP,
      version: config.version || "a reboot",
      author: config.driver,
      ...(this.#status ?? { status: "running", statusAt: startedAt }),
      startedAt,
      counts,
      isStalled: false,
      actions: steeringOf(state),
      sentence: [progress, ...this.#remarks(counts)].join(" "),
    };
  }

  rollout(id: number, now: Micros): RolloutView | null {
    if (id !== ROLLOUT) return null;
    const state = this.#state;
    const { policy } = state.config;
    const summary = this.summary(now);
    const queue = queueOf(state, now);
    return {
      ...summary,
      policy: null,
      waves: policy.waves.map(({ share }, index) => ({
        share,
        opensAt: this.#opensAt[index] ?? null,
        counts: this.#counts(
          now,
          queue.filter(({ wave }) => wave === index).map(({ host }) => host),
        ),
      })),
      progress: this.#progress,
      doneBefore: this.#progress[0]?.done ?? 0,
      band: typeof this.#band === "string" ? null : this.#band,
      failures: this.hosts({ standing: "failed", offset: 0, limit: ENTRIES_MAX }, now).hosts,
      causes: null,
      activity: this.#activity,
    };
  }

  hosts({ offset, limit, ...filter }: HostQuery, now: Micros): HostPage {
    const found = this.everyHost(filter, now);
    return { total: found.length, hosts: found.slice(offset, offset + limit), platforms: [] };
  }

  /** No host of a driver has a mark, or a cause of a failure. */
  everyHost(filter: HostFilter, now: Micros): HostRow[] {
    const { sort = "name", order, silentHours, failedOn, cause, mark } = filter;
    if ((failedOn ?? cause ?? mark) !== undefined) return [];
    const search = filter.search?.trim().toLowerCase() ?? "";
    const keys = (["appId", "groupId", "standing", "platform", "version"] as const).filter(
      (key) => filter[key],
    );
    const heardBy = this.#state.config.epoch + now - (silentHours ?? 0) * HOUR;
    const keyOf = (row: HostRow): SortKey =>
      sort === "standing" ? URGENCY[row.standing] : (row[sort] ?? 0);
    const sign = order === "descending" ? -1 : 1;
    return this.#rows(now)
      .filter((row) => keys.every((key) => row[key] === filter[key]))
      .filter(({ heardAt }) => silentHours === undefined || (heardAt ?? 0) <= heardBy)
      .filter(({ name, version }) => `${name}\n${version}`.toLowerCase().includes(search))
      .sort((a, b) => sign * compareKeys(keyOf(a), keyOf(b)) || compareNames(a.name, b.name));
  }

  host(appId: string, id: string, now: Micros): HostView | null {
    const row = this.#rows(now).find((each) => each.appId === appId && each.id === id);
    if (row === undefined) return null;
    return { ...row, history: this.#histories.get(id) ?? [], actions: [] };
  }

  #rows(now: Micros): HostRow[] {
    const state = this.#state;
    const queue = queueOf(state, now);
    const doingOf = doings(state, queue, now);
    const own = queue.filter(({ host }) => !isObserved(state, host));
    return own.map((place) => {
      const { name, status } = place.host;
      const [sentence, until = null] = doingOf(place);
      return {
        ...GROUP,
        id: name,
        name,
        address: "",
        platform: UNKNOWN_PLATFORM,
        firstVersion: "",
        isShared: false,
        refusal: null,
        version: status?.version ?? "",
        sentence,
        standing: drivenStanding(state, place.host, now),
        heardAt: this.#heard.get(name) ?? null,
        until: until === null ? null : state.config.epoch + until,
      };
    });
  }

  #counts(now: Micros, hosts = ownHosts(this.#state)): Counts {
    const counts: Record<ReleaseProgress, number> = {
      done: 0,
      updating: 0,
      failed: 0,
      waiting: 0,
      silent: 0,
    };
    for (const host of hosts) counts[drivenStanding(this.#state, host, now)]++;
    return counts;
  }

  /** Why the rollout doesn't go on, in sentences. */
  #remarks({ updating }: Counts): string[] {
    const state = this.#state;
    const ending = this.#ended ?? state.ending;
    const busy =
      updating > 0 ? [`Still to finish or to disarm: ${counted(updating, "host")}.`] : [];
    if (ending !== null) {
      const { outcome, host, detail } = ending;
      const verb = outcome === "refused" ? "was refused" : `has ${outcome}`;
      const why = outcome === "done" ? [] : [`It ${verb}${host && ` at ${host}`}: ${detail}.`];
      return [...why, ...(this.#ended === null ? busy : ["The driver has ended."])];
    }
    if (isPaused(state)) return ["No host begins until it is resumed.", ...busy];
    const held = state.blockedSince === null ? undefined : state.hosts.find((host) => host.waiting);
    return held?.waiting?.detail ? [`It is held up at ${held.name}: ${held.waiting.detail}.`] : [];
  }

  #app(now: Micros): AppView {
    const { policy, version, epoch } = this.#state.config;
    const group: GroupView = {
      id: GROUP.groupId,
      name: GROUP.group,
      label: GROUP.group,
      description: "",
      track: "",
      channelId: null,
      version: version || null,
      rollout: ROLLOUT,
      counts: this.#counts(now),
      versions: [...this.#versions, { at: epoch + now, versions: versionsOf(this.#state) }],
      policy: {
        updatesEnabled: true,
        safeMode: false,
        officeHours: false,
        timezone: "",
        periodInterval: policy.period,
        updateTimeout: policy.silentAfter,
        halt: policy.halt,
        maxUpdatesPerPeriod: policy.maxPerPeriod ?? this.#state.hosts.length,
        ...(policy.waves.length > 0 && { waves: policy.waves }),
        ...(policy.throttle !== null && { throttle: policy.throttle }),
      },
    };
    return {
      id: GROUP.appId,
      name: "Hosts",
      description: "",
      productId: null,
      dialect: "flatcar",
      releases: [],
      channels: [],
      groups: [group],
      stops: [],
    };
  }

  #remember(fact: RolloutFact, at: Instant): void {
    const { kind, ...data } = fact;
    const told = { kind, host: "", data };
    if (isMinorFact(told, NAMES)) return;
    const text = factSentence(told, NAMES);
    const host = "host" in fact ? fact.host : "";
    if (host !== "") {
      const history = [{ at, text }, ...(this.#histories.get(host) ?? [])];
      this.#histories.set(host, history.slice(0, ENTRIES_MAX));
    }
    const tell = (kind: Activity["kind"], author: string | null = null, clause = text): void => {
      const id = (this.#activity[0]?.id ?? 0) + 1;
      const about = { appId: GROUP.appId, rollout: ROLLOUT, ...(host !== "" && { host }) };
      const entry = { id, at, kind, author, text: clause, ...about };
      this.#activity = [entry, ...this.#activity].slice(0, ENTRIES_MAX);
    };
    if (fact.kind === "rollout.started")
      tell("rollout-started", fact.driver, "started the rollout");
    else if (fact.kind === "rollout.failed") tell("update-failed");
    else if (fact.kind === "rollout.steered") {
      const event = EVENTS[fact.action];
      tell(`rollout-${event}`, fact.author, `${event} the rollout`);
    } else if (fact.kind === "rollout.ended") {
      this.#ended = fact;
      tell(`rollout-${endOf(fact)}`);
    }
  }
}

/** The page shows the hosts that the rollout may change. */
const ownHosts = (state: DriverState) => state.hosts.filter((host) => !isObserved(state, host));

function endOf({ cause }: Pick<RolloutEnded, "cause">): "done" | "aborted" | "halted" {
  if (cause === null) return "done";
  return cause === "aborted" || cause === "interrupted" ? "aborted" : "halted";
}

function statusOf(state: DriverState, ended: RolloutEnded | null): RolloutStatus {
  const ending = ended ?? state.ending;
  if (ending !== null) return endOf(ending);
  return isPaused(state) ? "paused" : "running";
}

function versionsOf({ hosts }: DriverState): [version: string, hosts: number][] {
  const counts = new Map<string, number>();
  for (const { status } of hosts) {
    if (status !== null) counts.set(status.version, (counts.get(status.version) ?? 0) + 1);
  }
  return [...counts].sort(([left], [right]) => byVersion(right, left));
}

/** Adds a point that differs from the last one. A full series loses every second point. */
function extend<Point extends { readonly at: Instant }>(series: Point[], point: Point): void {
  if (JSON.stringify({ ...series.at(-1), at: point.at }) === JSON.stringify(point)) return;
  if (series.length >= POINTS_MAX)
    series.splice(0, Infinity, ...series.filter((_, index) => index % 2 === 0));
  series.push(point);
}
