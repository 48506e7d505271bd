import { type HostState, type HostStimulus, MemberOutput } from "../../core/host/index.js";
import {
  type Generator,
  MILLISECOND,
  type Micros,
  type NodeIndex,
  nextBelow,
  SECOND,
} from "../../core/kernel/index.js";
import {
  commitInStep,
  type EtcdState,
  enterStep,
  isAtRest,
  isIdleExpiry,
  isLevelWith,
  isQuorumRead,
  type LogData,
  leaveStep,
  nextEntry,
  proposeAgain,
  type Running,
  readInStep,
  tickInStep,
} from "../../core/models/etcd/index.js";
import type { RaftId } from "../../core/models/raft/index.js";
import { type QuietTime, whyNeverQuiet } from "../quiet/index.js";
import { drawSpan, type FaultPlan, isTimed, type Scenario } from "../scenario/index.js";
import type { Connections, Disks, World } from "../world/index.js";
import type { Hardware } from "./hardware.js";

/** The leader looks for expired keys this often. Nothing else needs a tick in lockstep. */
const TICK: Micros = 500 * MILLISECOND;

/** Followers only note their contacts, which they would give up after `SILENCE_MAX`. */
const FOLLOWER_TICK: Micros = 2 * SECOND;

/** These actions only give a healthy etcd work to do. */
const isPlainWork = ({ action }: Scenario["timeline"][number]): boolean =>
  /^(?:publish$|fleet-|attempt-update$)/.test(action.kind);

/** Raft runs in full around a fault or an action, so that these meet messages in flight and writes that are not synced. */
const AROUND = { before: 300 * MILLISECOND, after: 200 * MILLISECOND };

/** After an end of the lockstep, its cause has this long to show. */
const PAUSE: Micros = 300 * MILLISECOND;

/** What a log with stimuli shows for a commit. */
const SYNCED: HostStimulus = { kind: "disk-synced", token: 0 };

/** No follower lags in lockstep, and a bug in Raft is skipped. So neither may matter to the scenario. */
export const allowsLockstep = (scenario: Scenario): boolean =>
  scenario.quietTime === "skip" &&
  scenario.bugs.length === 0 &&
  scenario.plugins === undefined &&
  whyNeverQuiet(scenario) === null;

/** A run, as its lockstep needs it. */
export interface SteppedRun extends World {
  readonly plan: FaultPlan;
  readonly connections: Connections;
  readonly disks: Disks;
  readonly isAiming: boolean;
  isPaused(node: NodeIndex): boolean;
}

/** The parts of a run that a lockstep works with. */
export interface LockstepParts {
  readonly steps: {
    memberTime(node: NodeIndex): Micros;
    completeInStep(
      node: NodeIndex,
      stimulus: HostStimulus,
      cause: number,
      output: MemberOutput,
    ): void;
  };
  readonly hardware: Hardware;
  readonly quiet: QuietTime | null;
  readonly draws: Generator;
  /** The hosts that may have a member. */
  readonly nodes: readonly NodeIndex[];
}

interface Member {
  readonly node: NodeIndex;
  readonly host: HostState;
  readonly state: EtcdState;
  readonly run: Running;
}

interface Group {
  /** The leader is the first. */
  readonly members: readonly [Member, ...Member[]];
  readonly ids: readonly RaftId[];
  /** The proposals that are on their way, oldest first. */
  readonly waiting: { readonly from: Member; readonly data: LogData; readonly cause: number }[];
  lastDue: Micros;
  /** The count of the network's changes at its beginning. */
  readonly changes: number;
}

/**
 * While all running members are level, healthy and connected, and have a quorum, the outcome of Raft is known. They then commit each
 * proposal in one event, and send no heartbeats. Stores, watches and expiry run as always, but a proposal that changes no store gets no entry.
 */
export class Lockstep {
  readonly #run: SteppedRun;
  readonly #parts: LockstepParts;
  #group: Group | null = null;
  /** By host. */
  #members: (Member | undefined)[] = [];
  #notBefore: Micros = -Infinity;

  constructor(run: SteppedRun, parts: LockstepParts) {
    this.#run = run;
    this.#parts = parts;
    const actions = run.scenario.timeline.filter((entry) => !isPlainWork(entry));
    for (const { at } of [...run.plan.faults.filter(isTimed), ...actions]) this.endAround(at);
  }

  /** Lets Raft run in full around the time of a fault or an action. */
  endAround(at: Micros): void {
    const run = this.#run;
    run.schedule(Math.max(run.at, at - AROUND.before), () => this.end(at + AROUND.after));
  }

  get isOn(): boolean {
    return this.#group !== null;
  }

  /** Call it with each tick of a member. Returns whether it has carried the tick out. */
  tick(node: NodeIndex, stimulus: HostStimulus, cause: number): boolean {
    if (this.#group === null) this.#begin(node);
    else if (this.#group.members[0].node === node && !this.#isUndisturbed(this.#group.members))
      this.end();
    const [group, member] = [this.#group, this.#members[node]];
    if (group === null || member === undefined) return false;
    const output = new MemberOutput();
    this.#arm(member, member === group.members[0] ? TICK : FOLLOWER_TICK);
    tickInStep(member.state, member.run, group.ids, this.#parts.steps.memberTime(node), output);
    this.#parts.steps.completeInStep(node, stimulus, cause, output);
    return true;
  }

  /** Call it after each step of a host that may have changed its member. */
  afterStep(node: NodeIndex, seq: number): void {
    const group = this.#group;
    if (group === null) return;
    const member = this.#members[node];
    if (member === undefined) {
      if (this.#run.hosts[node]?.member?.run != null) this.end();
      return;
    }
    const { inStep = [] } = member.run;
    if (inStep.length > 0)
      for (const data of inStep.splice(0)) this.#propose(group, member, data, seq);
    if (!isHealthy(member) || !isAtRest(member.run) || this.#run.network.changes !== group.changes)
      this.end();
  }

  /** Lets Raft take over, at least until a time. */
  end(until: Micros = this.#run.at + PAUSE): void {
    const [run, group, { draws }] = [this.#run, this.#group, this.#parts];
    this.#notBefore = Math.max(this.#notBefore, until);
    if (group === null) return;
    this.#group = null;
    this.#members = [];
    for (const member of group.members) {
      const { tick, electionTicks } = member.state.config;
      for (const data of member.run.inStep ?? [])
        group.waiting.push({ from: member, data, cause: -1 });
      const now = this.#parts.steps.memberTime(member.node);
      leaveStep(member.run, group.ids, now, nextBelow(draws, electionTicks));
      if (isRunning(member)) this.#arm(member, 1 + nextBelow(draws, tick));
    }
    // A step of a host may be under way, so these get an event of their own.
    for (const { from, data, cause } of group.waiting)
      run.whileAlive(from.node, 0, () => {
        if (!isRunning(from) || run.isPaused(from.node)) return;
        const output = new MemberOutput();
        proposeAgain(from.state, from.run, data, this.#parts.steps.memberTime(from.node), output);
        this.#parts.steps.completeInStep(from.node, SYNCED, cause, output);
      });
  }

  #begin(node: NodeIndex): void {
    const { hosts, at, network } = this.#run;
    const leader = hosts[node]?.member?.run;
    if (leader?.node.role !== "leader" || at < this.#notBefore) return;
    const members: Member[] = [];
    for (const each of this.#parts.nodes) {
      const host = hosts[each] as HostState;
      const state = host.member;
      if (state?.run == null) continue;
      if (!isLevelWith(state.run, leader)) return;
      members[each === node ? "unshift" : "push"]({ node: each, host, state, run: state.run });
    }
    const [first, ...others] = members;
    if (first === undefined || members.length < quorumOf(leader) || !this.#isUndisturbed(members))
      return;
    const ids = members.map(({ run }) => run.id);
    this.#group = {
      members: [first, ...others],
      ids,
      waiting: [],
      lastDue: at,
      changes: network.changes,
    };
    for (const member of members) {
      this.#members[member.node] = member;
      enterStep(member.run);
    }
  }

  #isUndisturbed(members: readonly Member[]): boolean {
    const run = this.#run;
    if (run.isAiming || run.connections.certificates.isAnyBad || run.connections.hasSeveralClusters)
      return false;
    return members.every(
      (member) =>
        isHealthy(member) &&
        !run.disks.isSlow(member.node) &&
        !run.isPaused(member.node) &&
        members.every(({ node }) => node === member.node || run.network.isPlain(member.node, node)),
    );
  }

  #arm({ node, run }: Member, delay: Micros): void {
    this.#parts.hardware.perform(node, { ...run.tickTimer, owner: "etcd", delay }, -1);
  }

  #propose(group: Group, from: Member, data: LogData, cause: number): void {
    if (isIdleExpiry(from.run, data)) return;
    group.waiting.push({ from, data, cause });
    group.lastDue = Math.max(group.lastDue, this.#run.at + this.#drawDelay(group, from));
    this.#run.schedule(group.lastDue, () => {
      if (this.#run.network.changes !== group.changes && group === this.#group) this.end();
      if (group === this.#group) this.#commit(group);
    });
  }

  /** The way to the leader and back, and the round trip and the sync of the member that completes the quorum. */
  #drawDelay({ members }: Group, from: Member): Micros {
    const [{ network, scenario }, { draws }, [leader]] = [this.#run, this.#parts, members];
    const roundTrip = ({ node }: Member): Micros =>
      node === leader.node
        ? 0
        : network.drawLatency(leader.node, node, draws) +
          network.drawLatency(node, leader.node, draws);
    const [own = 0, ...acknowledged] = members.map(
      (member) =>
        roundTrip(member) +
        drawSpan(draws, scenario.hosts[member.node]?.disk.fsync ?? { low: 0, high: 0 }),
    );
    const quorum = acknowledged.sort((a, b) => a - b)[quorumOf(leader.run) - 2] ?? 0;
    return roundTrip(from) + Math.max(own, quorum);
  }

  #commit({ members, ids, waiting }: Group): void {
    const { from, data, cause } = waiting.shift() as Group["waiting"][number];
    this.#parts.quiet?.ownEvent();
    if (isQuorumRead(data)) {
      const output = new MemberOutput();
      readInStep(from.state, from.run, data, this.#parts.steps.memberTime(from.node), output);
      this.#parts.steps.completeInStep(from.node, SYNCED, cause, output);
      return;
    }
    const entry = nextEntry(members[0].run, data);
    // All members take the entry before any host reacts, because a reaction may end the lockstep.
    const outputs = members.map(({ node, state, run }) => {
      const output = new MemberOutput();
      commitInStep(state, run, entry, ids, this.#parts.steps.memberTime(node), output);
      return output;
    });
    for (const [i, { node }] of members.entries())
      this.#parts.steps.completeInStep(node, SYNCED, cause, outputs[i] as MemberOutput);
  }
}

const quorumOf = ({ node }: Running): number => Math.floor(node.tracker.progress.length / 2) + 1;

const isRunning = ({ host, run }: Member): boolean => host.member?.run === run;

const isHealthy = (member: Member): boolean =>
  isRunning(member) &&
  member.host.etcd?.serving === true &&
  member.host.troubles === undefined &&
  member.host.halting === null;
