import { type HostState, statusOf } from "../../core/host/index.js";
import { type Micros, type NodeIndex, nameMatches, SECOND } from "../../core/kernel/index.js";
import { isEligible, nextBoot, otherSlot } from "../../core/models/update/index.js";
import {
  type Change,
  gatesOf,
  type Note,
  type RolloutConfig,
  type RolloutEnded,
} from "../../core/operate/rollout/index.js";
import { isNewer } from "../../core/rules/policy/index.js";
import { formatDuration, listNames } from "../../core/text/words/index.js";
import type { DriverLaunch } from "../scenario/index.js";
import type { World } from "../world/index.js";
import type { ManagedHosts } from "./managed-hosts.js";

/** Something that is true or false of a host, and since when. */
interface Trend {
  isSo: boolean;
  since: Micros;
}

/** `answers`: SSH reaches it. `works`: it is up, its gates pass, and it has the services from before this rollout. `votes`: its member knows a leader. `keepsUp`: it also has what was committed. */
type Trends = Record<"answers" | "works" | "votes" | "keepsUp" | "hasAlarm", Trend>;

const SAMPLE: Micros = SECOND;

/** A member keeps up if it has applied what was committed so many samples ago. */
const LAG_SAMPLES = 3;

/** A driver needs a lost reply and about so many commands to see a change and to act. */
const NOTICE = { time: 10 * SECOND, commands: 12 } as const;

const runOf = ({ etcd, member, halting }: HostState) =>
  etcd?.serving === true && halting === null ? (member?.run ?? null) : null;

/**
 * Checks the promises of one driver (docs/reference/rollout.md) against the true state of the hosts, and shares no code with
 * its decisions. A driver can't know what has just happened, so only a state that has lasted counts against it.
 */
export class Promises {
  readonly #world: World;
  readonly #hosts: ManagedHosts;
  readonly #config: RolloutConfig;
  /** The release that stands for the packages of a patch. */
  readonly #packages: string | undefined;
  readonly #notice: Micros;
  readonly #nodes: ReadonlyMap<string, NodeIndex>;
  readonly #trends = new Map<NodeIndex, Trends>();
  readonly #members: readonly NodeIndex[];
  /** For the last samples, the highest commit index of each cluster. */
  readonly #commits: Map<string, number>[] = [];
  readonly #skips: { readonly at: Micros; readonly length: Micros }[] = [];
  readonly #unchangeable = new Set<NodeIndex>();
  /** The release that was first in the boot order when a plain reboot began. */
  readonly #expected = new Map<NodeIndex, string | null>();
  #isOver = false;

  constructor(world: World, hosts: ManagedHosts, config: RolloutConfig, launch: DriverLaunch) {
    this.#world = world;
    this.#hosts = hosts;
    this.#config = config;
    this.#packages = launch.patch?.release;
    this.#notice = NOTICE.time + NOTICE.commands * launch.delay.high;
    this.#nodes = new Map(launch.hosts.map((node) => [world.name(node), node]));
    this.#members = world.hosts.flatMap(({ member }, node) => (member === null ? [] : node));
    // The driver has seen nothing yet, so it has no excuse for what is so already.
    for (const node of new Set([...launch.hosts, ...this.#members])) {
      const trend = (): Trend => ({ isSo: false, since: -Infinity });
      this.#trends.set(node, {
        answers: trend(),
        works: trend(),
        votes: trend(),
        keepsUp: trend(),
        hasAlarm: trend(),
      });
      this.hostChanged(node, -Infinity);
    }
    if (this.#members.length > 0) this.#sample(-Infinity);
  }

  end(): void {
    this.#isOver = true;
  }

  /** A rehearsal skips a wait, in which the hosts would have soaked. */
  skips(length: Micros): void {
    this.#skips.push({ at: this.#world.at, length });
  }

  /** Called when the power or a unit of a host may have changed. */
  hostChanged(node: NodeIndex, at = this.#world.at): void {
    const { power, halting } = this.#host(node);
    const gates = gatesOf(this.#config.policy, this.#world.name(node));
    const passes = () => gates.every((gate) => this.#hosts.check(node, gate).problem === "");
    this.#set(node, "answers", this.#hosts.isReachable(node), at);
    const works = power === "up" && halting === null && passes() && !this.#lacksService(node);
    this.#set(node, "works", works, at);
  }

  #lacksService(node: NodeIndex): boolean {
    const { version, driver, back, policy } = this.#config;
    const note = this.#hosts.noteOf(node);
    if (back || note?.version !== version || (version === "" && note.driver !== driver))
      return false;
    return this.#hosts
      .lostServices(node)
      .some((unit) => !policy.ignored?.some((pattern) => nameMatches(pattern, unit)));
  }

  /** Any driver has rebooted a host, which all drivers must know at once. */
  rebooted(node: NodeIndex): void {
    const trends = this.#trends.get(node);
    if (trends === undefined) return;
    for (const key of ["works", "votes", "keepsUp"] as const) {
      trends[key] = { isSo: false, since: -Infinity };
    }
  }

  /** Called before a host carries out a change of this driver. */
  changes(node: NodeIndex, { step, before, after }: Change): void {
    this.#measureMembers();
    if (step.kind === "reboot") {
      this.#checkQuorum(node, before?.failure == null);
      this.takesOut(node, before?.failure != null);
      if (before?.version === "" && before.failure === null) this.#expectRelease(node);
    } else if (step.kind === "install" && step.command !== undefined) {
      // A patch restarts services. One that was cut short has to be finished in any case.
      if (this.#hosts.noteOf(node)?.phase !== "prepared") return;
      this.#checkQuorum(node, true);
      this.takesOut(node);
    } else if (step.kind === "install") this.#checkSlot(node);
    else if (after?.phase === "prepared" && after.hostAt !== this.#hosts.noteOf(node)?.hostAt) {
      this.#checkSoak(node, after);
      this.#checkOnePatch(node);
    }
  }

  #checkOnePatch(node: NodeIndex): void {
    const note = this.#hosts.noteOf(node);
    const { retry, observed = [] } = this.#config;
    if (this.#packages === undefined || retry) return;
    if (note?.patch === undefined || note.phase !== "confirmed" || note.version !== "") return;
    const [waiting] = [...this.#nodes].filter(
      ([name, other]) =>
        !observed.includes(name) && !this.#hosts.hasPackages(other, this.#packages ?? ""),
    );
    if (waiting === undefined || !this.#hosts.hasPackages(node, this.#packages)) return;
    const detail = `${this.#world.name(node)} is patched again, while ${waiting[0]} still waits`;
    this.#report("driver-one-patch", detail, node);
  }

  /** Promise 1, for groups. Called before a reboot, a cordon, or a command of `before`. A host that returns to its old slot costs nothing if it is out of service already. */
  takesOut(node: NodeIndex, isReturning = false): void {
    const name = this.#world.name(node);
    if (!this.#hasLasted(node, "works", true) || (this.#hosts.isOut(node) && isReturning)) return;
    for (const group of this.#config.policy.groups ?? []) {
      if (!group.machines.includes(name)) continue;
      const left = group.machines
        .flatMap((other) => (other === name ? [] : (this.#nodes.get(other) ?? [])))
        .filter((other) => !this.#hosts.isOut(other) && !this.#hasLasted(other, "works", false));
      if (left.length >= group.min) continue;
      const detail = `without ${name}, ${group.name} has ${left.length} of the ${group.min} hosts that it needs`;
      this.#report("driver-minimum", detail, node);
    }
  }

  /** A claim or a step has failed or hangs on a host. That excuses this host from promise 5, but no other. */
  cannotChange(node: NodeIndex): void {
    this.#unchangeable.add(node);
  }

  /** Promise 2 binds the next drivers to this failure, unless the operator was told that it may be lost. */
  haltsLate({ host }: RolloutEnded, isStored: boolean): void {
    const { version, back, observed = [] } = this.#config;
    const node = this.#nodes.get(host);
    if (node === undefined || back || observed.includes(host)) return;
    if (isStored) this.#hosts.haltedFor(node, version);
  }

  /** Promise 4. */
  endsDone(): void {
    this.#measureMembers();
    const { version, back, observed = [] } = this.#config;
    for (const [name, node] of this.#nodes) {
      if (observed.includes(name)) continue;
      const runs = this.#versionOf(node);
      const isWrong = version !== "" && runs !== null && (runs === version) === (back === true);
      let flaw = this.#isIll(node) ? "is not healthy" : "";
      const expected = this.#packages ?? this.#expected.get(node) ?? runs;
      if (isWrong) flaw = `runs ${runs}`;
      else if (runs !== null && runs !== expected) flaw = `runs ${runs}, not ${expected}`;
      else if (this.#hosts.isOut(node)) flaw = "is out of service";
      else if (this.#wouldLoseRelease(node)) flaw = `would not boot ${runs} after a power cut`;
      if (flaw !== "")
        this.#report("driver-done", `the rollout is called done, but ${name} ${flaw}`, node);
    }
  }

  /** Promise 5. Drains are not checked, because a budget may hold any host. */
  haltsWayBack(): void {
    this.#measureMembers();
    const { version, drain, observed = [] } = this.#config;
    for (const [name, node] of drain === undefined ? this.#nodes : []) {
      const { running, slots } = this.#host(node);
      if (observed.includes(name) || running === null || slots[running].version !== version)
        continue;
      const kept = slots[otherSlot(running)];
      const isGood = kept.complete && kept.successful && isEligible(kept);
      if (!isGood || !isNewer(version, kept.version ?? version)) continue;
      if (!this.#answers(node) || this.#unchangeable.has(node) || this.#mayBeNeeded(node)) continue;
      const detail = `the way back leaves ${name} on ${version}, although it answers and has kept ${kept.version}`;
      this.#report("driver-back", detail, node);
    }
  }

  /** Asks the boot loader. Its choice holds until the next boot, so this covers a power cut at any later moment. */
  #wouldLoseRelease(node: NodeIndex): boolean {
    const { version, back, driver } = this.#config;
    const [runs, note] = [this.#versionOf(node), this.#hosts.noteOf(node)];
    if (runs === null) return false;
    if ((version === "" || back) && (note?.driver !== driver || note.version !== version))
      return false;
    // Somebody else's reboot may have used up the mark since the last look.
    const isConfirmedBoot = note?.bootId === statusOf(this.#host(node))?.bootId;
    if (!isConfirmedBoot && !this.#answers(node)) return false;
    const { slots } = this.#host(node);
    const next = nextBoot(slots);
    return next === null || isNewer(runs, slots[next.slot].version ?? runs);
  }

  #expectRelease(node: NodeIndex): void {
    const { running, slots } = this.#host(node);
    if (running === null) return;
    const [own, other] = [slots[running], slots[otherSlot(running)]];
    const isChosen = isEligible(other) && other.priority > own.priority;
    this.#expected.set(node, (isChosen ? other : own).version);
  }

  #answers(node: NodeIndex): boolean {
    return this.#hasLasted(node, "answers", true) && this.#hosts.isReachable(node);
  }

  /** A driver can count only on hosts that it reaches, on which nothing hangs, and that owe no reboot. */
  #isDependable(node: NodeIndex): boolean {
    const note = this.#hosts.noteOf(node);
    const mayReboot =
      note?.phase === "rebooting" ||
      (note?.phase === "rebooting-back" && this.#versionOf(node) === note.version);
    const hasHung = this.#hosts.wasLockedSince(node, this.#world.at - this.#notice);
    return this.#answers(node) && !hasHung && !(mayReboot && this.#unchangeable.has(node));
  }

  /** Whether promise 1 may forbid a reboot. */
  #mayBeNeeded(node: NodeIndex): boolean {
    const { keepsQuorum, groups = [] } = this.#config.policy;
    const others = (key: keyof Trends) =>
      [...this.#nodes].filter(
        ([, other]) =>
          other !== node && this.#isDependable(other) && this.#hasLasted(other, key, true),
      );
    const run = runOf(this.#host(node));
    if (keepsQuorum && run !== null) {
      const peers = others("keepsUp").filter(
        ([, other]) => runOf(this.#host(other))?.clusterId === run.clusterId,
      );
      if (2 * peers.length <= run.node.tracker.config.incoming.length) return true;
    }
    if (this.#hasLasted(node, "works", false)) return false;
    // If the reply to `after` is lost and its repeat fails, the host serves, but no driver can know that.
    const seemsOut = (other: NodeIndex): boolean =>
      this.#hosts.isOut(other) || this.#hosts.noteOf(other)?.isOut === true;
    const serving = others("works").filter(([, other]) => !seemsOut(other));
    return groups.some(
      ({ machines, min }) =>
        machines.includes(this.#world.name(node)) &&
        serving.filter(([name]) => machines.includes(name)).length < min,
    );
  }

  /** Promise 1, for etcd. */
  #checkQuorum(node: NodeIndex, isForward: boolean): void {
    const run = runOf(this.#host(node));
    if (!this.#config.policy.keepsQuorum || run === null) return;
    const voters = run.node.tracker.config.incoming;
    if (!voters.includes(run.id) || !this.#hasLasted(node, "votes", true)) return;
    const name = this.#world.name(node);
    // A member that is down doesn't say which cluster it is in.
    const isPeer = (other: NodeIndex): boolean =>
      other !== node && (runOf(this.#host(other))?.clusterId ?? run.clusterId) === run.clusterId;
    const left = this.#members.filter(
      (other) => isPeer(other) && !this.#hasLasted(other, "keepsUp", false),
    );
    if (2 * left.length <= voters.length) {
      const detail = `without ${name}, ${left.length} of ${voters.length} members of etcd keep up`;
      this.#report("driver-quorum", detail, node);
    } else if (isForward && this.#hasLasted(node, "hasAlarm", true)) {
      this.#report("driver-quorum", `${name} is rebooted while etcd has an alarm`, node);
    }
  }

  /** Promise 3, for a release that was good and is so no longer. `ManagedHosts` checks the slots' own marks. */
  #checkSlot(node: NodeIndex): void {
    const { running, slots } = this.#host(node);
    if (running === null) return;
    const other = slots[otherSlot(running)];
    if (!other.complete || !other.successful || !isEligible(other)) return;
    if (!this.#hasLasted(node, "works", false)) return;
    const name = this.#world.name(node);
    const detail = `${name} is not healthy, and loses its good slot with ${other.version}`;
    this.#report("driver-good-slot", detail, node);
  }

  /** Promise 2. Waves that name hosts are not checked, nor are the canaries of groups that overlap. */
  #checkSoak(node: NodeIndex, next: Note): void {
    const { version, policy, retry, driver, observed = [] } = this.#config;
    if (policy.waves.some(({ machines }) => machines !== undefined)) return;
    const own = [...this.#nodes].flatMap(([name, each]) => (observed.includes(name) ? [] : each));
    const groups = (policy.canaries ?? []).map((names) =>
      names.flatMap((name) => this.#nodes.get(name) ?? []),
    );
    if (new Set(groups.flat()).size < groups.flat().length) return;
    const beganAt = (other: NodeIndex): Micros | null => {
      const note = this.#hosts.noteOf(other);
      const hasFallenBack =
        note?.phase === "confirmed" && (this.#versionOf(other) ?? version) !== version;
      const isOver = note?.phase === "failed" || hasFallenBack;
      const isRetried = retry && isOver && note?.driver !== driver;
      const isOfThis =
        next.patch === undefined ? note?.driver === driver : note?.rolloutAt === next.rolloutAt;
      if (isRetried || (version === "" && !isOfThis)) return null;
      if (note?.version === version) return note.hostAt;
      return this.#versionOf(other) === version ? 0 : null;
    };
    const begun = own
      .filter((other) => other !== node && beganAt(other) !== null)
      .sort((left, right) => (beganAt(left) ?? 0) - (beganAt(right) ?? 0));
    const waves = policy.waves
      .toSorted((left, right) => left.at - right.at)
      .map(({ at, share }) => ({ at, places: Math.ceil((share * own.length) / 1_000_000) }));
    if (waves.length === 0 && policy.soak !== undefined) {
      waves.push({ at: 0, places: 1 }, { at: 0, places: own.length });
    }
    const index = waves.findIndex(({ places }) => places > begun.length);
    const [last, wave] = [waves[index - 1], waves[index]];
    if (last === undefined || wave === undefined) return;
    const canaries = groups.map((group) => begun.find((other) => group.includes(other)));
    if (groups.some((group, i) => group.includes(node) && canaries[i] === undefined)) return;
    const firsts = canaries.filter((other) => other !== undefined);
    const earlier = firsts.length > 0 ? firsts : begun.slice(0, last.places);
    const hasFailed = (other: NodeIndex): boolean =>
      this.#hosts.noteOf(other)?.failure != null ||
      this.#hosts.needsRetry(other, version) ||
      this.#isIll(other);
    const failed = earlier.filter(hasFailed);
    const { failures = Infinity, silent = Infinity } = policy.halt;
    const names = (nodes: readonly NodeIndex[]) =>
      listNames(nodes.map((each) => this.#world.name(each)));
    const begins = `${names([node])} gets ${version || "its turn"} in wave ${index + 1}`;
    const tolerated = failures - 1 + (silent - 1);
    if (begun.every(hasFailed) || failed.length > tolerated) {
      this.#report("driver-soak", `${begins}, although that has failed on ${names(failed)}`, node);
      return;
    }
    const soak = policy.soak ?? wave.at - last.at;
    const steadiness = (other: NodeIndex) =>
      this.#hosts.steadinessOf(other, gatesOf(policy, this.#world.name(other)), this.#notice);
    const young = earlier.filter(
      (other) =>
        !failed.includes(other) && this.#withSkips(steadiness(other).lasted) < soak - this.#notice,
    );
    // A host that keeps crashing may count as failed, if the halt rule tolerates that.
    const mayHaveFailed = young.every((other) => steadiness(other).hasFlapped);
    if (mayHaveFailed && failed.length + young.length <= tolerated) return;
    const detail = `${begins} before it has run on ${names(young)} for ${formatDuration(soak)}`;
    this.#report("driver-soak", detail, node);
  }

  /** Adds the waits that were skipped within a time that ends now. */
  #withSkips(lasted: Micros): Micros {
    const within = this.#skips.filter(({ at }) => at >= this.#world.at - lasted);
    return within.reduce((sum, { length }) => sum + length, lasted);
  }

  #isIll(node: NodeIndex): boolean {
    return (
      this.#hasLasted(node, "works", false) ||
      (this.#members.includes(node) && this.#hasLasted(node, "votes", false)) ||
      this.#hosts.withoutSshFor(node) >= this.#notice
    );
  }

  /** Members fall behind without a fact. */
  #sample(at: Micros): void {
    if (this.#isOver) return;
    const commits = new Map<string, number>();
    for (const { clusterId, node } of this.#members.flatMap(
      (each) => runOf(this.#host(each)) ?? [],
    )) {
      commits.set(clusterId, Math.max(commits.get(clusterId) ?? 0, node.log.committed));
    }
    if (this.#commits.push(commits) > LAG_SAMPLES + 1) this.#commits.shift();
    this.#measureMembers(at);
    const next = this.#world.at + SAMPLE;
    this.#world.schedule(next, () => this.#sample(next));
  }

  /** Also called before a verdict, because a member may have recovered since the last sample. */
  #measureMembers(at = this.#world.at): void {
    const due = this.#commits.length > LAG_SAMPLES ? this.#commits[0] : undefined;
    for (const node of this.#members) {
      const run = runOf(this.#host(node));
      const votes = run !== null && run.node.lead !== 0;
      const keepsUp = votes && run.stores.applied.index >= (due?.get(run.clusterId) ?? 0);
      this.#set(node, "votes", votes, at);
      this.#set(node, "keepsUp", keepsUp, at);
      this.#set(node, "hasAlarm", (run?.stores.alarms.size ?? 0) > 0, at);
    }
  }

  #set(node: NodeIndex, key: keyof Trends, isSo: boolean, at: Micros): void {
    const trends = this.#trends.get(node);
    if (trends !== undefined && trends[key].isSo !== isSo) trends[key] = { isSo, since: at };
  }

  #hasLasted(node: NodeIndex, key: keyof Trends, isSo: boolean): boolean {
    const trend = this.#trends.get(node)?.[key];
    return trend?.isSo === isSo && this.#world.at - trend.since >= this.#notice;
  }

  #versionOf(node: NodeIndex): string | null {
    const { running, slots } = this.#host(node);
    return running === null ? null : slots[running].version;
  }

  #host(node: NodeIndex): HostState {
    return this.#hosts.stateOf(node);
  }

  #report(
    invariant: `driver-${"quorum" | "minimum" | "soak" | "good-slot" | "one-patch" | "done" | "back"}`,
    detail: string,
    node: NodeIndex,
  ): void {
    // These compare the driver with the true health of each moment, which only a model knows.
    if (this.#hosts.programs.asked > 0 && /minimum|soak|done/.test(invariant)) return;
    this.#world.invariants.report(invariant, detail, [node], this.#world.at, -1);
  }
}
