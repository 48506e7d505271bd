/** The cluster of a story whose hosts are nodes, and the promises about its nodes. They are judged by its true state. */
import {
  chance,
  createGenerator,
  type Generator as Dice,
  HOUR,
  MINUTE,
  type Micros,
} from "../../../../kernel/index.js";
import type { NodeRequest } from "../../../rollout/index.js";
import { agentsOn } from "../../../rollout/testing/residents.js";
import {
  type Answer,
  dueLook,
  dueResidents,
  listingChanges,
  plainId,
  type Question,
  type ServerState,
} from "../../index.js";
import type { Host } from "./clients.js";
import { Nodes } from "./nodes.js";
import { type ClusterStory, NEW, PUBLISHED_AT, SLOTS } from "./story.js";

const TIMEOUT: Micros = 30 * MINUTE;

/** No drain, wait for a request and reboot together take so long while all parts can reach each other. */
const CORDONED_MAX: Micros = 2 * HOUR;

const READY_TIMEOUT: Micros = 10 * MINUTE;

const READY_AFTER = { quick: 0, slow: 8 * MINUTE, late: 15 * MINUTE, broken: Infinity } as const;

export class StoryCluster {
  readonly nodes: Nodes;
  /** Each begins with the name of its promise. */
  readonly violations = new Set<string>();
  readonly #dice: Dice;
  /** The node that an operator has cordoned. */
  readonly #reserved: string | undefined;
  /** By node: when it was last in service, or could not be brought back. */
  readonly #excusedAt = new Map<string, Micros>();
  /** Nodes whose hosts were told that they may reboot, and are not back yet. */
  readonly #rebooting = new Set<string>();
  readonly #drained = new Set<Host>();
  /** When each host was first up with the release. */
  readonly #updatedAt = new Map<Host, Micros>();
  /** Hosts whose nodes were not ready for other reasons when they went down for the release, or could not be seen then. */
  readonly #obscured = new Set<Host>();
  /** When the service last could not tell a broken node from an outage. */
  #blindAt: Micros = 0;
  #now: Micros = 0;

  /** @param seats - the host of each node */
  constructor(
    private readonly story: ClusterStory,
    seed: number,
    private readonly seats: ReadonlyMap<string, Host>,
  ) {
    this.nodes = new Nodes([...seats.keys()]);
    this.#dice = createGenerator(seed, "cluster");
    this.#reserved = story.hasCordon ? this.nodes.names[0] : undefined;
    if (this.#reserved !== undefined) this.nodes.plane.setCordoned(0, true);
  }

  /** Begins a minute. Kubernetes learns only now what the hosts did in the last one. */
  advance(now: Micros, isServed: boolean): void {
    const { nodes } = this;
    this.#now = now;
    this.#reportAgents("extra", false);
    nodes.plane.advance(now);
    nodes.error = this.#suffers("api-outage", now) ? "connection refused" : "";
    nodes.setBlocking(this.#suffers("budget", now));
    const cordoned = nodes.cordoned.filter((node) => node !== this.#reserved);
    const isOutage = this.#suffers("cluster-outage", now);
    if (isOutage || !isServed || nodes.error !== "") this.#blindAt = now;
    for (const [node, host] of this.seats) {
      const { id, isUp, boots, cutOffUntil, version } = host;
      const isLast = node === nodes.names.at(-1);
      const isIll = this.story.hasUnready === true && isLast && now < PUBLISHED_AT + 6 * HOUR;
      if (version !== NEW) this.#updatedAt.delete(host);
      if (version === NEW && !this.#updatedAt.has(host)) {
        this.#updatedAt.set(host, now);
        if ((this.story.hasUnready && isLast) || now - this.#blindAt < HOUR)
          this.#obscured.add(host);
      }
      const isBroken = this.#brokenFor(host) !== null;
      const isReady = isUp && !isOutage && !isIll && (!isBroken || this.story.hitsAgent === true);
      // In the first minute of a release, the API still shows the pods of the last boot.
      this.#reportAgents(node, isBroken && this.#brokenFor(host) !== 0);
      nodes.report(node, isReady, `${id}-${boots}`);
      if (isUp) this.#rebooting.delete(node);
      const canReturn = isServed && isReady && nodes.error === "" && now >= cutOffUntil;
      if (!canReturn || !cordoned.includes(node)) this.#excusedAt.set(node, now);
      else if (now - (this.#excusedAt.get(node) ?? 0) > CORDONED_MAX)
        this.violations.add(`uncordon: ${node} stays cordoned`);
    }
  }

  #reportAgents(node: string, lacksNetwork: boolean): void {
    const broken = lacksNetwork ? ["network"] : [];
    const wasBroken = this.story.hasBrokenPod && node === this.nodes.names[0];
    if (wasBroken || this.#suffers("logs-outage", this.#now)) broken.push("logs");
    this.nodes.residents.set(node, agentsOn(node, broken));
  }

  /** For how long the release has kept the node of a host, or its network agent, from being ready; null if it doesn't. */
  #brokenFor(host: Host): Micros | null {
    const lasted = this.#now - (this.#updatedAt.get(host) ?? this.#now);
    return host.version === NEW && lasted < READY_AFTER[this.story.kubelet ?? "quick"]
      ? lasted
      : null;
  }

  /** The hosts whose nodes the release has broken, in plain sight, for longer than the service may take to notice. */
  get overdue(): Host[] {
    const limit = READY_TIMEOUT + 2 * MINUTE;
    return [...this.seats.values()].filter((host) => {
      // An agent is first missed a minute later, and after a drain it has a second try without the cordon.
      const forAgent = MINUTE + (this.#drained.has(host) ? READY_TIMEOUT : 0);
      const seenFor = Math.min(this.#brokenFor(host) ?? 0, this.#now - this.#blindAt);
      return !this.#obscured.has(host) && seenFor > limit + (this.story.hitsAgent ? forAgent : 0);
    });
  }

  /** Whether the release keeps the node of a host from being ready now. */
  isHarmed(host: Host): boolean {
    return this.#brokenFor(host) !== null || (host.defect !== null && !host.isUp);
  }

  /** What the service learns each minute. The node that is no host shows an outage even in a cluster of one host. */
  listing(state: ServerState): Question<"nodes"> {
    const { plane, error } = this.nodes;
    const hosts = [...this.seats].map(([name, { id, boots }], index) => ({
      name,
      ids: [plainId(id)],
      isReady: plane.cluster.node(index).isReady,
      bootId: `${id}-${boots}`,
    }));
    const isReady = !this.#suffers("cluster-outage", this.#now);
    const all = [...hosts, { name: "extra", ids: [], isReady, bootId: "" }];
    const listing = error === "" ? listingChanges(state, all) : null;
    const due = error === "" ? dueResidents(state) : [];
    const looks = due.map(({ node }) => ({
      node,
      residents: this.nodes.residents.get(node) ?? [],
    }));
    return { kind: "nodes", listing, looks, timeout: READY_TIMEOUT };
  }

  /** Sends a host's FleetLock request through `ask`. */
  lock(
    state: ServerState,
    host: Host,
    question: Question<"fleet-lock">,
    ask: (question: Question<"fleet-lock">) => Answer<"fleet-lock">,
  ): Answer<"fleet-lock"> {
    const { nodes } = this;
    const node = nodes.names.find((name) => this.seats.get(name) === host) ?? "";
    const answer = ask(nodes.withLook(state, node, question));
    if (answer.status !== 200 || !question.request.path.endsWith("pre-reboot")) return answer;
    this.#rebooting.add(node);
    this.#drained.add(host);
    if (nodes.error !== "") this.violations.add(`api: ${node} may reboot without an answer`);
    if (nodes.hasPods(node) || !nodes.cordoned.includes(node))
      this.violations.add(`drain: ${node} may reboot, but is not drained`);
    return answer;
  }

  /** One round of each drain. A kill ends it before a request, or before its reply is stored. */
  work(state: ServerState, ask: (question: Question<"node">) => Answer<"node">): void {
    const isKilled = (): boolean => chance(this.#dice, this.story.killed);
    for (const drain of [...(state.drains?.values() ?? [])]) {
      for (let next: NodeRequest | null = dueLook(drain); next !== null && !isKilled();) {
        const reply = this.nodes.perform(drain.node, next);
        if (next.kind === "cordon") this.#judgeCordon(drain.node);
        if (next.kind === "uncordon") this.#judgeUncordon(drain.node);
        if (isKilled()) break;
        next = ask({
          kind: "node",
          host: drain.host,
          reply,
          timeout: TIMEOUT,
          readyTimeout: READY_TIMEOUT,
        }).next;
        if (drain.phase === "returning" && !state.drains?.has(drain.host))
          this.#judgeReturn(drain.node);
      }
    }
  }

  #judgeCordon(node: string): void {
    const groupOf = (name: string) => this.seats.get(name)?.group;
    const cordoned = this.nodes.cordoned.filter((name) => name !== this.#reserved);
    const away = [...new Set([...cordoned, ...this.#rebooting])].filter(
      (name) => groupOf(name) === groupOf(node),
    );
    if (away.length > SLOTS) this.violations.add(`limit: ${away.join(", ")} are away`);
    const wasKnown = [0, MINUTE].every((ago) => this.#suffers("budget", this.#now - ago));
    // A budget lets a pod go that is not ready.
    const { cluster } = this.nodes.plane;
    const pods = cluster.podsOn(this.nodes.names.indexOf(node)).map((id) => cluster.pod(id));
    if (wasKnown && pods.some(({ isReady, isTerminating }) => isReady && !isTerminating))
      this.violations.add(`forecast: ${node} was cordoned for a drain that hangs`);
  }

  #judgeReturn(node: string): void {
    const host = this.seats.get(node);
    if (host !== undefined && this.#brokenFor(host) !== null)
      this.violations.add(`return: ${node} gave up its slot, but the release has broken it`);
  }

  #judgeUncordon(node: string): void {
    if (node === this.#reserved) this.violations.add(`uncordon: ${node} had an operator's cordon`);
    if (this.#rebooting.has(node)) this.violations.add(`uncordon: ${node} is not back yet`);
  }

  #suffers(kind: ClusterStory["troubles"][number][1], now: Micros): boolean {
    return this.story.troubles.some(([at, trouble]) => {
      const lasted = now - PUBLISHED_AT - at;
      return trouble === kind && lasted >= 0 && lasted < 3 * HOUR;
    });
  }
}
