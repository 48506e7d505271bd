import {
  chance,
  createGenerator,
  DAY,
  type Generator as Dice,
  HOUR,
  type Micros,
  stepInPlace,
} from "../../../../kernel/index.js";
import {
  type Answer,
  type Change,
  DEFAULT_POLICY,
  type Exchanges,
  firstChanges,
  type Health,
  type LoggedStep,
  type Question,
  recall,
  type ServerFact,
  type ServerStimulus,
  TICK,
  updateServer,
} from "../../index.js";
import { byAda, FCOS, FLATCAR, omaha } from "../questions.js";
import { CLIENTS, type Host, type Network, type Script, trackOf } from "./clients.js";
import { StoryCluster } from "./cluster.js";
import { type GroupStory, type Incident, NEW, PUBLISHED_AT, SLOTS, type Story } from "./story.js";

/** The first hosts of a group with Zincati are its etcd, if it has so many. */
export const MEMBERS = 3;

const create = () => updateServer.create({ profile: "fixed", epoch: 0 });

/** Sees each fact at the moment when it is decided. */
export type Observer = (fact: ServerFact, world: World) => void;

/** A service, and the hosts of a story around it. */
export class World implements Network {
  readonly dice: Dice;
  /** Also those that are gone. */
  readonly hosts = new Map<string, Host>();
  readonly cluster: StoryCluster | undefined;
  state = create();
  now: Micros = 0;
  #downUntil: Micros = 0;
  #resumeAt: Micros = Infinity;
  readonly #scripts = new Map<Host, { readonly script: Script; dueAt: Micros }>();
  readonly #log: (readonly [LoggedStep, Micros])[] = [];
  readonly #app: typeof FLATCAR;

  constructor(
    readonly story: Story,
    private readonly observe: Observer,
  ) {
    this.dice = createGenerator(story.seed, "fleet");
    this.#app = story.client === "zincati" ? FCOS : FLATCAR;
    this.#change(...firstChanges());
    for (const arch of ["amd64", "aarch64"] as const)
      this.#change(this.#app.release(NEW, { id: arch, arch }));
    this.#apply();
    for (const [index, { hosts }] of story.groups.entries())
      for (let n = 0; n < hosts; n++) this.#addHost(index);
    if (story.cluster) this.cluster = new StoryCluster(story.cluster, story.seed, this.#seats);
  }

  /** The current rollouts of the story's groups. */
  get rollouts() {
    return [...this.state.rollouts.values()].filter(({ isCurrent }) => isCurrent);
  }

  /** Runs until the rollouts have been over for some hours, and at most for `span`. */
  run(span: Micros = 3 * DAY, eachMinute?: () => void): void {
    let endAt = span;
    const calmAt = PUBLISHED_AT + Math.max(0, ...this.story.incidents.map(([at]) => at));
    for (; this.now < endAt; this.now += TICK) {
      if (this.now === PUBLISHED_AT) this.#apply();
      for (const [at, incident] of this.story.incidents)
        if (PUBLISHED_AT + at === this.now) this.#suffer(incident);
      if (this.now === this.#resumeAt) this.#resume();
      const isServed = this.now >= this.#downUntil;
      if (isServed) this.#step({ kind: "tick" });
      if (this.now % HOUR === 0) this.#replaceHosts();
      this.cluster?.advance(this.now, isServed);
      if (isServed && this.cluster) this.#step(this.cluster.listing(this.state));
      for (const [host, due] of this.#scripts) {
        while (!host.isGone && due.dueAt <= this.now)
          due.dueAt += due.script.next().value ?? Infinity;
        if (host.isGone) this.#scripts.delete(host);
      }
      if (isServed)
        this.cluster?.work(this.state, (question) => this.#step(question) as Answer<"node">);
      eachMinute?.();
      const isOver = this.rollouts.every(
        ({ status, groupId }) =>
          !["running", "paused"].includes(status) ||
          this.story.groups[Number(groupId)]?.hosts === 0,
      );
      // A new service waits for a night before it blames a release for a few silent hosts.
      const mayHalt =
        this.story.defect !== null && this.rollouts.some(({ status }) => status === "done");
      const after = mayHalt ? DAY : 12 * HOUR;
      endAt = isOver && this.now > calmAt ? Math.min(endAt, this.now + after) : span;
    }
  }

  send<Kind extends keyof Exchanges>(
    host: Host,
    question: Question<Kind> & { kind: Kind },
  ): Answer<Kind> | null {
    if (this.now < this.#downUntil) return null;
    if (this.now < host.cutOffUntil || chance(this.dice, this.story.lost / 2)) {
      host.seemedGone ||= this.now - host.heardAt > HOUR;
      host.missedItsTurn ||= host.seemedGone && host.boots === 0;
      return null;
    }
    host.hasBootedUnseen ||= host.heardAt < host.cutOffUntil && host.boots > host.bootsHeard;
    host.bootsHeard = host.boots;
    host.heardAt = this.now;
    const answer = this.#serve(host, question as Question) as Answer<Kind>;
    return chance(this.dice, this.story.lost / 2) ? null : answer;
  }

  #serve(host: Host, question: Question): Answer | undefined {
    if (this.cluster === undefined || question.kind !== "fleet-lock") return this.#step(question);
    const ask = (whole: Question) => this.#step(whole) as Answer<"fleet-lock">;
    return this.cluster.lock(this.state, host, question, ask);
  }

  /** A host that replaces a member takes its seat. */
  membersOf(group: number): Host[] {
    const seats = Array.from(
      { length: MEMBERS },
      (_, seat) => this.#seats.get(`${group}.${seat}`) ?? [],
    ).flat();
    return seats.length === MEMBERS ? seats : [];
  }

  readonly #seats = new Map<string, Host>();

  healthOf({ group }: Host): Health {
    const healthy = this.membersOf(group).filter(({ isUp }) => isUp).length;
    return { failing: [], etcd: { voters: MEMBERS, healthy } };
  }

  #addHost(
    group: number,
    seat = `${group}.${[...this.hosts.values()].filter((host) => host.group === group).length}`,
  ): void {
    const { defect, groups, client } = this.story;
    const host: Host = {
      id: `host-${this.story.seed % 1_000}-${this.hosts.size}`,
      group,
      arch: (groups[group] as GroupStory).arch,
      defect: defect !== null && chance(this.dice, defect.share) ? defect.kind : null,
      bornAt: this.now,
      version: "1.0.0",
      boots: 0,
      heardAt: this.now,
      seemedGone: false,
      missedItsTurn: false,
      cutOffUntil: 0,
      hasBootedUnseen: false,
      bootsHeard: 0,
      isUp: true,
      isGone: false,
      hasRolledBack: false,
    };
    this.hosts.set(host.id, host);
    this.#seats.set(seat, host);
    this.#scripts.set(host, { script: CLIENTS[client](host, this), dueAt: this.now });
  }

  #replaceHosts(): void {
    const holders = [...this.state.rebootGroups.values()].flatMap((group) => [
      ...group.holders.keys(),
    ]);
    for (const [seat, host] of [...this.#seats]) {
      // A slot never expires, so a tool that replaces hosts has to spare its holder.
      if (host.isGone || holders.includes(host.id) || !chance(this.dice, this.story.replaced))
        continue;
      [host.isGone, host.isUp] = [true, false];
      this.#addHost(host.group, seat);
    }
  }

  /** Writes the configuration, as Terraform does. */
  #apply(updatesEnabled = true): void {
    const { appId } = this.#app;
    const { halt, safeModeSoak, ...plain } = DEFAULT_POLICY;
    for (const [index, { arch, policy, hosts }] of this.story.groups.entries()) {
      const [id, name] = [String(index), trackOf(index)];
      const releaseId = this.now >= PUBLISHED_AT ? arch : null;
      const group = { id, name, description: "", track: name, channelId: id };
      const etcd = hosts >= MEMBERS ? ["http://etcd.test"] : [];
      this.#change(
        { kind: "put-channel", appId, channel: { id, name, color: "", arch }, releaseId },
        {
          kind: "put-group",
          appId,
          group: { ...group, policy: { ...plain, ...policy, updatesEnabled } },
        },
        { kind: "put-reboot-group", group: { name, slots: SLOTS, gates: [], etcd } },
      );
    }
  }

  #suffer(incident: Incident): void {
    const { appId } = this.#app;
    const steer = (action: "pause" | "abort") =>
      this.#step(byAda({ kind: "steer-release", appId, version: NEW, action }));
    if (incident === "toggle") this.#apply(false);
    if (incident === "recreate")
      this.#change({ kind: "delete-group", appId, groupId: String(this.story.groups.length - 1) });
    if (incident === "reapply" || incident === "toggle" || incident === "recreate") this.#apply();
    else if (incident === "pause" || incident === "abort") steer(incident);
    else if (incident === "outage") this.#downUntil = this.now + 2 * HOUR;
    else if (incident === "site-outage" || incident === "network-outage") {
      for (const [index, host] of [...this.hosts.values()].entries())
        if (incident === "network-outage" || index % 2 === 0)
          host.cutOffUntil = this.now + 4 * HOUR;
    } else if (incident === "probe") {
      const probe = omaha("{00000000-0000-0000-0000-000000000000}", "1.0.0");
      this.#step({ ...probe, request: { ...probe.request, track: trackOf(0) } });
    } else {
      this.state = create();
      for (const [step, at] of this.#log) recall(this.state, step, at);
    }
    if (incident === "pause") this.#resumeAt = this.now + HOUR;
  }

  /** The operator ends the pauses, but no halt. */
  #resume(): void {
    for (const { id, status } of this.rollouts)
      if (status === "paused")
        this.#change({ kind: "steer-rollout", rollout: id, action: "resume" });
  }

  #change(...changes: Change[]): void {
    for (const change of changes) {
      const answer = this.#step(byAda(change));
      if (answer !== undefined && "problem" in answer) throw new Error(answer.message);
    }
  }

  #step(stimulus: ServerStimulus): Answer | undefined {
    const { facts, effects } = stepInPlace(updateServer, this.state, stimulus, this.now);
    const answer = effects[0]?.answer;
    if (this.story.incidents.some(([, incident]) => incident === "upgrade"))
      this.#log.push([{ stimulus, facts, ...(answer && { answer }) }, this.now]);
    for (const fact of facts) this.observe(fact, this);
    return answer;
  }
}
