/** Watches what the faults of a run do to a service, beside the fate of its writes. */
import { type Micros, SECOND } from "../../core/kernel/index.js";
import type { Aftermath, OutageCause } from "../../sim/runs/index.js";
import { dependenciesOf, type Fault, rolesOf } from "../../sim/scenario/index.js";
import type { Client } from "./client.js";
import type { Exchange } from "./exchange.js";
import { reportsFailure } from "./forms.js";
import { type Link, Links } from "./links.js";
import type { Lives } from "./lives.js";
import { causeIn, type LinkState } from "./outage-cause.js";
import { isRateLimit } from "./protocols.js";

/** These end no process, so all servers are up throughout. */
const OF_CONNECTIONS: readonly Fault["kind"][] = ["reset-connections", "forget-connections"];
/** A server that has started so recently may not be ready, although another one is. */
const STARTING: Micros = 2 * SECOND;
/** A server uses a dependency regularly if it has done so in so many separate seconds, up to the fault. */
const BUSY_SECONDS_MIN = 3;
const REPLY_LENGTH = 60;

interface Write {
  readonly sent: Micros;
  readonly reply: Exchange;
  readonly hasFailed: boolean;
}

export class AftermathWatch {
  readonly #writes: Write[] = [];
  readonly #links: Links;
  readonly #faults: readonly Fault[];
  readonly #firstFault: Micros;
  readonly #calmFrom: Micros;
  readonly #dependencies: readonly string[];

  constructor(
    private readonly client: Client,
    private readonly lives: Lives,
  ) {
    const { scenario, plan } = client.process.run.simulation;
    this.#faults = plan.faults;
    this.#firstFault = Math.min(...plan.faults.map(({ at }) => at));
    this.#calmFrom = Math.max(0, ...plan.faults.map(({ at, duration }) => at + duration));
    this.#dependencies = dependenciesOf(scenario);
    this.#links = new Links(client, this.#firstFault);
  }

  /** Call it with the reply to each write of the ordinary traffic. */
  readonly noteWrite = (sent: Micros, reply: Exchange): void => {
    const hasFailed = reply.outcome !== "ok" || reportsFailure(reply);
    this.#writes.push({ sent, reply, hasFailed });
  };

  /** Whether the faults leave dead connections behind, from which a service may need minutes to recover. */
  get hasFailover(): boolean {
    return this.#faults.some(({ kind }) => kind === "forget-connections");
  }

  /** When a write that was sent after the faults was first confirmed. */
  get resumedAt(): Micros | undefined {
    return this.#writes.find(({ sent, hasFailed }) => sent >= this.#calmFrom && !hasFailed)?.reply
      .at;
  }

  /** Whether a server has yet to show that it uses its dependency again. */
  get awaitsServer(): boolean {
    return this.#stopped.length > 0;
  }

  get result(): Aftermath {
    const needless = this.#needless;
    const [first] = needless;
    const stopped = this.#stopped.map(({ host, peer }) => ({ host, dependency: peer }));
    const workers = this.#regular
      .filter(({ host, repliedAt }) => repliedAt >= this.#calmFrom && !this.#servesRequests(host))
      .map(({ host }) => host);
    const unmet = this.#unmet;
    const leftDown = this.lives.leftDown;
    return {
      ...(first && {
        needless: {
          count: needless.length,
          reply: this.client.quote(first.reply, REPLY_LENGTH),
          kind: first.reply.outcome !== "silent" ? "error" : this.hasFailover ? "hang" : "delay",
        },
      }),
      ...(unmet.length > 0 && { unmet }),
      ...(stopped.length > 0 && { stopped }),
      ...(workers.length > 0 && { workers: [...new Set(workers)] }),
      ...(leftDown && { leftDown: `${leftDown.text}; ${leftDown.remedy}` }),
    };
  }

  /** Of a service that takes no more writes. */
  get cause(): OutageCause | undefined {
    const links = this.#links.all.filter((link) => this.#links.isOnPath(link));
    const needed = [...this.client.servers, ...links].map(({ host }) => host);
    const down = this.lives.whyDown([...links.map(({ peer }) => peer).reverse(), ...needed]);
    if (down !== undefined) return down;
    const isOfStore = ({ peer }: Link): number => Number(this.#dependencies.includes(peer));
    const states = links
      .filter(({ host }) => !this.#dependencies.includes(host))
      .sort((a, b) => isOfStore(b) - isOfStore(a))
      .map((link) => this.#stateOf(link));
    const times = { firstFault: this.#firstFault, calmFrom: this.#calmFrom, now: this.client.now };
    return causeIn(states, times);
  }

  #stateOf(link: Link): LinkState {
    const waits = [...link.unanswered].filter(([end]) => this.client.network.open.has(end));
    const startedAt = this.lives.startOf(link.host) ?? 0;
    return { ...link, startedAt, waits: waits.map(([, wait]) => wait) };
  }

  /** A server that has refused writes in the calm before the faults, as a follower does, may do so again. */
  get #needless(): Write[] {
    const all = this.#writes;
    const readyAt = all.find(({ hasFailed }) => !hasFailed)?.reply.at ?? Infinity;
    const failed = all.filter(({ hasFailed, reply }) => hasFailed && !isRateLimit(reply));
    const refusing = failed
      .filter(({ sent, reply }) => sent > readyAt && reply.at < this.#firstFault)
      .map(({ reply }) => reply.server);
    const staysUp = this.#faults.every(({ kind }) => OF_CONNECTIONS.includes(kind));
    const upFrom = staysUp
      ? this.#calmFrom
      : Math.max(this.resumedAt ?? Infinity, this.lives.latestStart + STARTING);
    return failed.filter(({ sent, reply }) => sent > upFrom && !refusing.includes(reply.server));
  }

  get #unmet(): string[] {
    const hasMissedOne = this.#writes.some(
      ({ reply, hasFailed }) => hasFailed && reply.at >= this.#firstFault,
    );
    if (hasMissedOne) return [];
    const used = this.#links.all.filter((link) => link.hasValue || this.#links.isOnPath(link));
    const needed = [
      ...this.client.servers.map(({ host }) => host),
      ...used.flatMap(({ host, peer }) => [host, peer]),
    ];
    const { scenario } = this.client.process.run.simulation;
    return [...new Set(rolesOf(scenario).map(({ host }) => host))].filter(
      (host) => !needed.includes(host),
    );
  }

  #servesRequests(host: string): boolean {
    return (
      this.client.servers.some((server) => server.host === host) ||
      this.#links.all.some((link) => link.peer === host && this.#links.isOnPath(link))
    );
  }

  /** The links of the user's servers to dependencies that were in regular use when the first fault began. */
  get #regular(): Link[] {
    const lastSecond = this.#firstFault / SECOND - BUSY_SECONDS_MIN;
    return this.#links.all.filter(
      ({ host, peer, busySeconds }) =>
        !this.#dependencies.includes(host) &&
        this.#dependencies.includes(peer) &&
        busySeconds.size >= BUSY_SECONDS_MIN &&
        Math.max(...busySeconds) >= lastSecond,
    );
  }

  get #stopped(): Link[] {
    const regular = this.#regular;
    const working = this.#links.all.filter(({ repliedAt }) => repliedAt >= this.#calmFrom);
    // A server may have moved to a replica, and a proxy may prefer another copy of the server.
    const isReplaced = (link: Link): boolean =>
      working.some((other) =>
        other.host === link.host
          ? other.busySeconds.size === 0
          : other.peer === link.peer && [other, link].every((each) => this.#links.isOnPath(each)),
      );
    return regular.filter(
      (link) => !working.includes(link) && !isReplaced(link) && !this.lives.isDone(link.host),
    );
  }
}
