import type { Micros } from "../../core/kernel/index.js";
import type { DriverPolicy } from "../../core/operate/rollout/index.js";
import {
  type Group,
  haltCause,
  quorumOf,
  relationOf,
  type Turn,
  WaveSchedule,
} from "../../core/rules/policy/index.js";
import type { FutureDraft, HostWait } from "./course.js";
import { epochOf } from "./reboots.js";
import { hasMemberDown, type PlannedHost, PUBLISHED_AT, type RolloutPlan } from "./rollout-plan.js";

const NEVER = Number.POSITIVE_INFINITY;

/** Hosts of which some must stay in service: etcd, or a group of the policy. */
interface Minimum {
  readonly why: string;
  /** How many more may be away. */
  spare: number;
}

/** Hosts that no rule tells apart. The driver takes them in their order, so only the first is ever in question. */
interface Line {
  readonly hosts: number[];
  next: number;
  readonly minimums: readonly Minimum[];
  readonly isLeader: boolean;
}

/** A host whose update has begun. */
interface Update {
  readonly minimums: readonly Minimum[];
  /** Null until it is back with the release. */
  bootedAt: Micros | null;
}

const WAITS: Readonly<Record<Turn["reason"], HostWait>> = {
  wave: "not-its-turn",
  soak: "soak",
  period: "max-updates-per-period",
  window: "window",
};

interface Actions {
  begin(host: number, now: Micros): void;
  halt(now: Micros): void;
}

/**
 * When `orrery rollout` begins the update of each host, in one future. It has the driver's schedule and halt rule, and
 * chooses hosts as `admit` in core/operate/rollout does. No inventory names etcd's leader, so the seed picks a member.
 */
export class DrivenUpdates {
  /** When `advance` is due. */
  time: Micros = PUBLISHED_AT;
  readonly #plan: RolloutPlan;
  readonly #policy: DriverPolicy;
  readonly #future: FutureDraft;
  readonly #actions: Actions;
  readonly #schedule: WaveSchedule;
  readonly #lines: readonly Line[];
  readonly #updates = new Map<number, Update>();
  /** Hosts that are back, by the time at which they have been healthy for long enough. */
  readonly #proving: { readonly host: number; readonly at: Micros }[] = [];
  /** Hosts that are down. Each might be in an update of an earlier driver, so it has a place until it is silent. */
  #unheard: readonly PlannedHost[];
  readonly #outcomes = { failed: 0, ended: 0, silent: 0 };
  /** Why no further host begins. */
  #ending: string | null = null;
  #waiting: { readonly since: Micros; readonly wait: HostWait } = {
    since: PUBLISHED_AT,
    wait: "others",
  };

  constructor(
    plan: RolloutPlan,
    policy: DriverPolicy,
    seed: number,
    future: FutureDraft,
    actions: Actions,
  ) {
    this.#plan = plan;
    this.#policy = policy;
    this.#future = future;
    this.#actions = actions;
    const { hosts, version } = plan;
    const relations = hosts.map((host) =>
      host.isDown || host.version === null || version === ""
        ? "other"
        : relationOf(host.version, version),
    );
    const counted = hosts.filter((_, host) => relations[host] !== "newer").map(({ name }) => name);
    this.#schedule = new WaveSchedule(policy, counted, {
      start: PUBLISHED_AT,
      epoch: epochOf(plan),
    });
    for (const { name } of hosts.filter((_, host) => relations[host] === "same")) {
      this.#schedule.begin(name);
      this.#schedule.end(name, null);
      this.#outcomes.ended++;
    }
    this.#unheard = hosts.filter(({ isDown }) => isDown);
    for (const { name } of this.#unheard) this.#schedule.begin(name);
    const isTodo = (host: number): boolean =>
      relations[host] !== "newer" && relations[host] !== "same" && !hosts[host]?.isDown;
    this.#lines = linesOf(plan, policy, seed, isTodo);
    for (const host of this.#lines.flatMap((line) => line.hosts)) future.waits[host] = "others";
    const members = hosts.filter(({ isMember }) => isMember).length;
    const needsMember = hosts.some(({ isMember }, host) => isMember && isTodo(host));
    if (policy.keepsQuorum && needsMember && quorumOf(members) === members) {
      this.#ending = `orrery rollout refuses, because etcd needs all its members, unless quorum_gate is false`;
    }
  }

  /** Ends the updates that are over, and begins all that may. */
  advance(now: Micros): void {
    const { silentAfter, maxReboots } = this.#policy;
    while ((this.#proving[0]?.at ?? NEVER) <= now) {
      const proven = this.#proving.shift();
      if (proven !== undefined) this.#end(proven.host, "done", now);
      this.#admit(now);
    }
    const silentAt = PUBLISHED_AT + silentAfter;
    if (this.#unheard.length > 0 && now >= silentAt) {
      for (const { name } of this.#unheard) this.#schedule.withdraw(name);
      this.#outcomes.silent += this.#unheard.length;
      this.#unheard = [];
      this.#judge(now);
    }
    const turnAt = maxReboots === 0 ? NEVER : this.#admit(now);
    this.time = Math.min(
      turnAt,
      this.#proving[0]?.at ?? NEVER,
      this.#unheard.length > 0 ? silentAt : NEVER,
    );
  }

  /** A host runs the release. */
  booted(host: number, now: Micros): void {
    const update = this.#updates.get(host);
    if (update !== undefined) update.bootedAt = now;
    this.#proving.push({ host, at: now + this.#policy.healthyFor });
    this.advance(now);
  }

  /** A host is back with its old version, is silent, or was left out because its drain took too long. */
  lost(host: number, how: "failed" | "silent" | "skipped", now: Micros): void {
    this.#end(host, how, now);
    this.advance(now);
  }

  /** Begins no further host. */
  halt(why: string, now: Micros): void {
    if (this.#ending !== null) return;
    this.#ending = why;
    this.#future.isHalted = true;
    this.#actions.halt(now);
  }

  /** Why a host has not begun at the end; null if it has, or only its turn is missing. */
  whyNot(host: number): string | null {
    const line = this.#lines.find(({ hosts, next }) => hosts.includes(host, next));
    if (line === undefined) return null;
    if (this.#ending !== null) return this.#ending;
    if (this.#schedule.seatOf(this.#nameOf(host)) === null)
      return "the waves end before their turn";
    const [busy] = this.#updates.keys();
    if (busy !== undefined) return `they wait for ${this.#nameOf(busy)}`;
    const blocking = [line, ...this.#lines].flatMap(({ hosts, next, minimums }) =>
      next < hosts.length ? minimums : [],
    );
    return blocking.find(({ spare }) => spare <= 0)?.why ?? null;
  }

  /** Begins hosts while it can. Returns when the next turn comes, if only time is missing. */
  #admit(now: Micros): Micros {
    for (;;) {
      const busy = this.#updates.size + this.#unheard.length;
      if (this.#ending !== null || busy >= this.#policy.maxReboots)
        return this.#wait("others", now, NEVER);
      const turnOf = this.#schedule.turnsAt(now);
      const heads = this.#lines
        .flatMap((line) => {
          const host = line.hosts[line.next];
          return host === undefined ? [] : { line, host, ...turnOf(this.#nameOf(host)) };
        })
        .sort((left, right) => left.at - right.at || left.host - right.host);
      const [first] = heads;
      if (first === undefined || first.at === NEVER) return this.#wait("others", now, NEVER);
      const { failed, ended, silent } = this.#outcomes;
      if (first.wave > 0 && busy === 0 && failed === ended && failed + silent > 0) {
        this.halt("the release has worked on no host of its first wave", now);
        continue;
      }
      if (first.at > now)
        return this.#wait(WAITS[first.reason], now, first.holders ? NEVER : first.at);
      const due = heads.filter(({ at }) => at <= now);
      const followers = due.filter(({ line }) => !line.isLeader);
      const choice = followers.length > 0 || busy > 0 ? followers : due;
      const chosen = choice.find(({ line }) => line.minimums.every(({ spare }) => spare > 0));
      this.#wait("others", now, NEVER);
      if (chosen === undefined) return NEVER;
      this.#begin(chosen.line, chosen.host, now);
    }
  }

  #begin(line: Line, host: number, now: Micros): void {
    line.next++;
    for (const minimum of line.minimums) minimum.spare--;
    this.#updates.set(host, { minimums: line.minimums, bootedAt: null });
    this.#future.waves?.set(host, this.#schedule.begin(this.#nameOf(host))?.ordinal ?? 0);
    this.#schedule.countStart(now);
    this.#actions.begin(host, now);
  }

  #end(host: number, how: "done" | "failed" | "silent" | "skipped", now: Micros): void {
    const { minimums = [], bootedAt = null } = this.#updates.get(host) ?? {};
    this.#updates.delete(host);
    if (how === "skipped") this.#schedule.withdraw(this.#nameOf(host));
    else this.#schedule.end(this.#nameOf(host), bootedAt);
    if (how === "silent") this.#outcomes.silent++;
    else for (const minimum of minimums) minimum.spare++;
    if (how === "failed") this.#outcomes.failed++;
    if (how === "failed" || how === "done") this.#outcomes.ended++;
    this.#judge(now);
  }

  #judge(now: Micros): void {
    const cause = haltCause(this.#policy.halt, this.#outcomes);
    if (cause === "silent") this.halt("orrery rollout halts, because a host doesn't answer", now);
    else if (cause !== null) this.halt("a halt rule has stopped the rollout", now);
  }

  /** Counts the time since the last call for all hosts that have not begun. Returns `until`. */
  #wait(wait: HostWait, now: Micros, until: Micros): Micros {
    const { waited } = this.#future;
    const hosts = this.#lines.reduce((sum, { hosts, next }) => sum + hosts.length - next, 0);
    const span = (now - this.#waiting.since) * hosts;
    if (span > 0) waited.set(this.#waiting.wait, (waited.get(this.#waiting.wait) ?? 0) + span);
    this.#waiting = { since: now, wait };
    return until;
  }

  #nameOf(host: number): string {
    return this.#plan.hosts[host]?.name ?? "";
  }
}

function linesOf(
  { hosts }: RolloutPlan,
  { groups = [], keepsQuorum, waves }: DriverPolicy,
  seed: number,
  isTodo: (host: number) => boolean,
): Line[] {
  const members = hosts.filter(({ isMember }) => isMember);
  const running = members.filter((host) => !hasMemberDown(host));
  const leader = running[seed % running.length];
  const etcd: Group = {
    name: "etcd",
    machines: members.map(({ name }) => name),
    min: quorumOf(members.length),
  };
  const down = new Set(hosts.flatMap(({ isDown, name }) => (isDown ? name : [])));
  const minimums = [...(keepsQuorum ? [etcd] : []), ...groups].map((group) => {
    const { name, machines, min } = group;
    const up = group === etcd ? running : machines.filter((each) => !down.has(each));
    return {
      names: new Set(machines),
      why: `${name} needs ${min} of its ${machines.length} hosts, so none can be spared`,
      spare: up.length - min,
    };
  });
  const sets = [
    ...minimums.map(({ names }) => names),
    ...waves.flatMap(({ machines }) => (machines ? [new Set(machines)] : [])),
  ];
  const lines = new Map<string, Line>();
  hosts.forEach((planned, host) => {
    if (!isTodo(host)) return;
    const isLeader = planned === leader;
    const key = isLeader ? "leader" : sets.map((names) => Number(names.has(planned.name))).join("");
    const line = lines.getOrInsertComputed(key, () => ({
      hosts: [],
      next: 0,
      isLeader,
      minimums: minimums.filter(({ names }) => names.has(planned.name)),
    }));
    line.hosts.push(host);
  });
  return [...lines.values()];
}
