import type { Packet } from "../../core/host/index.js";
import { type NodeIndex, SECOND } from "../../core/kernel/index.js";
import type { ClientReply, ClientRequest, Member } from "../../core/models/etcd/index.js";
import type { FleetHttpRequest, FleetHttpResponse } from "../../core/models/fleet/index.js";
import {
  type Action,
  actionRow,
  clusterIds,
  clusterOf,
  compactSession,
  findMember,
  inCluster,
  isTransient,
  joinAs,
  lockGroups,
  lockHolders,
  locksmithSession,
  memberAdd,
  type OperatorTools,
  peerUrl,
  promote,
  removeById,
  type Session,
  type Target,
} from "../scenario/index.js";
import type { World } from "../world/index.js";
import { describeAction } from "./describe-action.js";
import { Drivers } from "./drivers.js";
import { LockExpiry } from "./lock-expiry.js";
import { type Protocol, RetryingClient } from "./retrying-client.js";

/** etcdctl and locksmithctl. */
const ETCD: Protocol<ClientRequest, ClientReply> = {
  noAnswer: "no member answered",
  timeout: 2 * SECOND,
  // Proxies refuse these requests, and a large cluster has more of them than there are attempts.
  runsOn: (host) => host.etcd !== null && host.member !== null,
  packet: (call, request) => ({ kind: "etcd-request", call, request }),
  isTransient,
};

/** fleetctl with the API of a fleetd. */
const FLEET: Protocol<FleetHttpRequest, FleetHttpResponse> = {
  noAnswer: "no fleet answered",
  timeout: 3 * SECOND,
  runsOn: (host) => host.fleet !== null,
  packet: (call, request) => ({ kind: "fleet-request", call, request }),
  isTransient: (response) => response.kind !== "answer" || response.status >= 500,
};

/**
 * A member that is being removed. `again` is set when its host is to be added as a new member, and null while
 * a fault keeps the host out of the cluster.
 */
interface Removal {
  /** ID of the member; "" until it is known. */
  id: string;
  done: boolean;
  again: { readonly learner: boolean } | null;
}

/**
 * The operators of a cluster. They perform the actions of the timeline, on the hosts or as clients of etcd
 * and fleet over the network.
 */
export class Operator {
  readonly drivers: Drivers;
  readonly #world: World;
  readonly #removals = new Map<NodeIndex, Removal>();
  readonly #etcd: RetryingClient<ClientRequest, ClientReply>;
  readonly #fleets: RetryingClient<FleetHttpRequest, FleetHttpResponse>;
  readonly #tools: OperatorTools;

  constructor(world: World, node: NodeIndex, seed = 0) {
    this.#world = world;
    this.drivers = new Drivers(world, node, seed);
    this.#tools = {
      seed,
      etcd: (session, target, what, then) => this.#run(session, target, what, then),
      fleet: (session, target, what) => this.#fleets.run(session, target, this.#done(what)),
      cuts: [],
      backups: new Map(),
      recoveries: [],
      drivers: this.drivers,
    };
    this.#etcd = new RetryingClient(world, node, ETCD);
    this.#fleets = new RetryingClient(world, node, FLEET);
    if (world.scenario.lockExpiry !== undefined) {
      const read = (group: string, found: (holders: readonly string[]) => void) =>
        this.#etcd.run(lockHolders(group, found), null, () => {});
      new LockExpiry(world, world.scenario.lockExpiry, read, (action) => this.perform(action));
    }
    if (world.scenario.safeguards.maxReboots === 1) return;
    for (const group of lockGroups(world.scenario)) {
      world.schedule(0, () => this.#setMaxReboots(group));
    }
    world.schedule(0, () => this.#setMaxRebootsOfOthers(new Set()));
  }

  /** An answer came. */
  receive(_from: NodeIndex, packet: Packet, _cause: number): void {
    if (packet.kind === "fleet-response") this.#fleets.receive(packet.call, packet.response);
    else if (packet.kind === "etcd-response") this.#etcd.receive(packet.call, packet.reply);
  }

  /** Performs an action immediately. */
  perform(action: Action): void {
    const world = this.#world;
    world.record("", "operator.action", describeAction(action, world), null);
    actionRow(action.kind).perform(action, world, this.#tools);
  }

  /** Compacts etcd's history up to the present revision. */
  compact(): void {
    this.#run(compactSession(), null, "compact");
  }

  /**
   * Removes a host's member, and then its data. The member may be dead: then the other members tell its ID.
   * A host that is no member stays unchanged. If an earlier removal of the host is not complete, it goes on in
   * place of a second one: a late reply to it would otherwise delete the data of the next member.
   */
  removeMember(host: NodeIndex): void {
    const world = this.#world;
    const earlier = this.#removals.get(host);
    if (earlier !== undefined) {
      earlier.again = null;
      return;
    }
    const removal: Removal = { id: "", done: false, again: null };
    this.#removals.set(host, removal);
    const id = world.hosts[host]?.member?.run?.memberId;
    if (id !== undefined) {
      this.#remove(host, removal, id);
      return;
    }
    const found = (result: string) => {
      if (/^[0-9a-f]+$/.test(result)) this.#remove(host, removal, result);
      else this.#removals.delete(host);
    };
    this.#etcd.run(findMember(peerUrl(world, host)), clusterOf(world, host), found);
  }

  #remove(host: NodeIndex, removal: Removal, id: string): void {
    const world = this.#world;
    removal.id = id;
    this.#run(removeById(id), clusterOf(world, host), "member-remove", (result) => {
      if (result !== "removed") {
        this.#removals.delete(host);
        return;
      }
      world.powerOff(host, 0, true);
      removal.done = true;
      if (removal.again !== null) this.#addAgain(host, removal, removal.again);
    });
  }

  /** Adds the host as a new member with an empty disk, once the old member is removed. */
  addMemberAgain(host: NodeIndex, learner: boolean): void {
    const removal = this.#removals.get(host);
    if (removal === undefined) return;
    const again = { learner };
    removal.again = again;
    if (removal.done) this.#addAgain(host, removal, again);
  }

  /**
   * Waits until every other member has applied the removal. A joining host asks any member for its ID, and
   * a member that is behind would return the old one.
   */
  #addAgain(host: NodeIndex, removal: Removal, again: { readonly learner: boolean }): void {
    const world = this.#world;
    // Another fault has taken the host out again.
    if (removal.again !== again) return;
    const known = world.hosts.every(({ member }, node) => {
      if (node === host || member === null) return true;
      return member.run !== null && !member.run.stores.membership.members.has(removal.id);
    });
    if (!known) {
      world.schedule(world.at + SECOND, () => this.#addAgain(host, removal, again));
      return;
    }
    const start = (members: readonly Member[]) => {
      if (removal.again !== again) return;
      this.#removals.delete(host);
      const boot = () => joinAs(world, host, members);
      boot();
      // An overlapping fault may have added the host as a learner already.
      const isLearner = members.some(
        ({ learner, peerUrls }) => learner && peerUrls.includes(peerUrl(world, host)),
      );
      this.#settle(host, removal.id, boot, again.learner || isLearner);
    };
    const add = memberAdd(peerUrl(world, host), start, again.learner);
    this.#run(add, clusterOf(world, host), "member-add", (result) => {
      // Such as when the old member was removed within a second: the new one would have the same ID.
      if (result !== "added")
        world.schedule(world.at + SECOND, () => this.#addAgain(host, removal, again));
    });
  }

  /**
   * Waits until a member that was added again runs with its new ID, and promotes a learner. A member that
   * lost the removal in a crash may have returned the old ID. The host then exits at every start, so the
   * operator deletes its data and boots it again.
   */
  #settle(host: NodeIndex, removed: string, boot: () => void, learner: boolean): void {
    const world = this.#world;
    const id = world.hosts[host]?.member?.run?.memberId;
    if (id !== undefined && id !== removed) {
      if (learner) this.#run(promote(id), clusterOf(world, host), "member-promote");
      return;
    }
    // The process of such a member runs too briefly to be seen, but its disk has the ID.
    if ((id ?? world.hosts[host]?.member?.disk.durable.identity?.memberId) === removed) {
      world.powerOff(host, 0, true);
      boot();
    }
    world.schedule(world.at + SECOND, () => this.#settle(host, removed, boot, learner));
  }

  /** Sets the size of a group's reboot lock, as soon as etcd replies. */
  #setMaxReboots(group: string): void {
    const max = this.#world.scenario.safeguards.maxReboots;
    const session = locksmithSession({ command: "set-max", max }, group);
    this.#run(session, null, "locksmithctl set-max", (result) => {
      if (result === ETCD.noAnswer) this.#setMaxReboots(group);
    });
  }

  /** Sets the size of the reboot locks in each further etcd cluster, when it appears. */
  #setMaxRebootsOfOthers(known: Set<string>): void {
    const world = this.#world;
    const { scenario } = world;
    const clusters = clusterIds(world);
    for (const id of clusters.length < 2 ? [] : clusters) {
      if (known.has(id)) continue;
      known.add(id);
      const command = { command: "set-max", max: scenario.safeguards.maxReboots } as const;
      for (const group of lockGroups(scenario)) {
        this.#run(locksmithSession(command, group), inCluster(world, id), "locksmithctl set-max");
      }
    }
    world.schedule(world.at + 10 * SECOND, () => this.#setMaxRebootsOfOthers(known));
  }

  /** Runs a session with etcd. */
  #run(session: Session, target: Target, what: string, then?: (result: string) => void): void {
    this.#etcd.run(session, target, this.#done(what, then));
  }

  /** Returns the function that records the result of a session, and then calls `then`. */
  #done(what: string, then?: (result: string) => void): (result: string) => void {
    return (result) => {
      this.#world.record("", "operator.done", { what, result }, null);
      then?.(result);
    };
  }
}
