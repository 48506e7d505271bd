import type { ClientReply, ClientRequest, Member } from "../../core/etcd/index.js";
import {
  type FleetctlCommand,
  type FleetHttpRequest,
  type FleetHttpResponse,
  fleetctl,
  fleetctlApi,
  writeMachineMetadata,
} from "../../core/fleet/index.js";
import { type HostState, type Packet, USER_DATA } from "../../core/host/index.js";
import { type NodeIndex, SECOND, unreachable } from "../../core/kernel/index.js";
import type { LocksmithctlCommand } from "../../core/update/index.js";
import { type Action, lockGroups, mergeCloudConfig, type Scenario } from "../scenario/index.js";
import type { World } from "../world/index.js";
import { describeAction } from "./describe-action.js";
import {
  defragment,
  findMember,
  isTransient,
  joinDropIn,
  keysSession,
  lockHolders,
  locksmithSession,
  memberAdd,
  memberRemove,
  moveLeader,
  promote,
  removeById,
  type Session,
} from "./etcd-sessions.js";
import { LockExpiry } from "./lock-expiry.js";
import { type Protocol, RetryingClient, type Target } from "./retrying-client.js";

/** etcdctl and locksmithctl. */
const ETCD: Protocol<ClientRequest, ClientReply> = {
  noAnswer: "no member answered",
  timeout: 2 * SECOND,
  runsOn: (host) => host.etcd !== null,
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

/** fleet's default `etcd_key_prefix`. */
const FLEET_PREFIX = "/_coreos.com/fleet";

/** This name sorts after the drop-in that coreos-cloudinit writes for the `etcd2` section. */
const JOIN_DROP_IN = "/etc/systemd/system/etcd2.service.d/30-member-add.conf";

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
  readonly #world: World;
  readonly #removals = new Map<NodeIndex, Removal>();
  readonly #etcd: RetryingClient<ClientRequest, ClientReply>;
  readonly #fleets: RetryingClient<FleetHttpRequest, FleetHttpResponse>;
  readonly #cuts: {
    readonly from: readonly number[];
    readonly to: readonly number[];
    readonly oneWay: boolean;
  }[] = [];

  constructor(world: World, node: NodeIndex) {
    this.#world = world;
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
    switch (action.kind) {
      case "fleet-submit":
      case "fleet-load":
      case "fleet-start":
      case "fleet-stop":
      case "fleet-unload":
      case "fleet-destroy":
        this.#fleet(action);
        return;
      case "lock":
      case "unlock": {
        const holder = world.scenario.hosts[action.host]?.machineId ?? "";
        const target = action.via ?? this.#clusterOf(action.host);
        this.#locksmith({ command: action.kind, holder }, action.group, target);
        return;
      }
      case "set-max": {
        const command = { command: "set-max", max: action.max } as const;
        const clusters = this.#clusters();
        if (action.via !== null || clusters.length < 2) {
          this.#locksmith(command, action.group, action.via);
          return;
        }
        for (const id of clusters) {
          this.#locksmith(command, action.group, (host) => this.#clusterIdOf(host) === id);
        }
        return;
      }
      case "power-off":
        for (const host of action.hosts) world.powerOff(host, action.loseUnsyncedPpm, false);
        return;
      case "power-on":
      case "add-host":
        for (const host of action.hosts) world.powerOn(host);
        return;
      case "terminate":
        for (const host of action.hosts) world.terminate(host);
        return;
      case "reboot":
      case "rollback":
      case "attempt-update":
        for (const host of action.hosts) {
          world.deliver(host, { kind: "operator", action: action.kind }, -1);
        }
        return;
      case "login":
      case "logout":
        for (const host of action.hosts) {
          const count = action.kind === "login" ? (world.hosts[host]?.sessions ?? 0) + 1 : 0;
          world.deliver(host, { kind: "sessions", count }, -1);
        }
        return;
      case "systemctl":
        for (const host of action.hosts) {
          const { verb, unit } = action;
          world.deliver(host, { kind: "systemctl", verb, unit }, -1);
        }
        return;
      case "fleet-metadata": {
        const machine = world.scenario.hosts[action.host]?.machineId ?? "";
        const writes = Object.entries(action.set).map(([key, value]) =>
          writeMachineMetadata(FLEET_PREFIX, machine, key, value),
        );
        const target = action.via ?? this.#clusterOf(action.host);
        this.#run(keysSession(writes), target, "PATCH /machines");
        return;
      }
      case "etcd-set": {
        const { key, value } = action;
        this.#run(keysSession([{ op: "put", key, value }]), action.via, `etcdctl set ${key}`);
        return;
      }
      case "etcd-delete": {
        const { key } = action;
        const request = { op: "delete", key, recursive: true } as const;
        this.#run(keysSession([request]), action.via, `etcdctl rm ${key}`);
        return;
      }
      case "move-leader":
        this.#run(moveLeader(this.#peerUrl(action.to)), this.#clusterOf(action.to), "move-leader");
        return;
      case "defragment":
        this.#run(defragment(), action.host, "defragment");
        return;
      case "member-add":
        this.#run(
          memberAdd(this.#peerUrl(action.host), () => {}),
          action.via ?? this.#clusterOf(action.host),
          "member-add",
        );
        return;
      case "member-remove":
        this.#run(
          memberRemove(this.#peerUrl(action.host)),
          action.via ?? this.#clusterOf(action.host),
          "member-remove",
        );
        return;
      case "replace-host":
        this.#replace(action);
        return;
      case "publish":
        world.services.publish(action.channel, action.version);
        return;
      case "set-policy":
        world.services.setPolicy(action.policy, action.group);
        return;
      case "pin":
        world.services.pin(action.version, action.group);
        return;
      case "unpin":
        world.services.pin(null, action.group);
        return;
      case "skip":
        world.services.skip(action.channel, action.version);
        return;
      case "set-cloud-config":
        for (const host of action.hosts) this.#setCloudConfig(host, action.cloudConfig);
        return;
      case "systemctl-edit":
        for (const host of action.hosts) {
          const path = `/etc/systemd/system/${action.unit}.d/override.conf`;
          world.deliver(host, { kind: "install-file", path, text: action.content }, -1);
          world.deliver(host, { kind: "systemctl", verb: "daemon-reload", unit: "" }, -1);
        }
        return;
      case "partition":
        this.#cuts.push(action);
        for (const node of hostsOf(action, world)) world.invariants.beginExcuse(node);
        world.cut(action.from, action.to, action.oneWay, 1);
        return;
      case "heal":
        for (const cut of this.#cuts.splice(0)) {
          world.cut(cut.from, cut.to, cut.oneWay, -1);
          for (const node of hostsOf(cut, world)) world.invariants.endExcuse(node, world.at);
        }
        return;
      case "mark":
        return;
      default:
        unreachable(action);
    }
  }

  /** Adds to a host's user data, and has coreos-cloudinit apply it. */
  #setCloudConfig(host: NodeIndex, addition: string): void {
    const world = this.#world;
    const before = world.hosts[host]?.files.get(USER_DATA);
    const text = mergeCloudConfig(
      before ?? world.scenario.hosts[host]?.cloudConfig ?? "",
      addition,
    );
    world.deliver(host, { kind: "install-file", path: USER_DATA, text }, -1);
    world.deliver(host, { kind: "systemctl", verb: "restart", unit: "user-cloudinit.service" }, -1);
  }

  /** Runs a fleetctl command: through fleet's API with gRPC, where the registry is not in etcd, else through etcd. */
  #fleet(action: Extract<Action, { readonly units: readonly string[] }>): void {
    const { scenario } = this.#world;
    for (const unit of action.units) {
      const command = action.kind.slice("fleet-".length) as FleetctlCommand;
      const text = unitText(scenario, unit);
      const what = `${command} ${unit}`;
      if (scenario.fleet.enableGrpc) {
        this.#fleets.run(fleetctlApi(command, unit, text), action.via, this.#done(what));
        continue;
      }
      const { fleetProfile } = scenario.safeguards;
      const session = fleetctl(FLEET_PREFIX, command, unit, text, fleetProfile);
      this.#run(session, action.via, what);
    }
  }

  #locksmith(command: LocksmithctlCommand, group: string | undefined, target: Target): void {
    this.#run(locksmithSession(command, group), target, `locksmithctl ${command.command}`);
  }

  /** Returns the IDs of all etcd clusters with a running member. */
  #clusters(): readonly string[] {
    return [...new Set(this.#world.hosts.flatMap((host) => host.member?.run?.clusterId ?? []))];
  }

  /** Returns the ID of the cluster that a host's etcd belongs to, as a member or as a proxy. */
  #clusterIdOf(host: HostState): string | null {
    const own = host.member?.run?.clusterId;
    if (own !== undefined) return own;
    const members = host.etcd?.proxyFor ?? [];
    const runs = members.flatMap((node) => this.#world.hosts[node]?.member?.run ?? []);
    return runs[0]?.clusterId ?? null;
  }

  /**
   * Accepts the hosts of the cluster that a host belongs to. If its member does not run, that is the
   * cluster that lists its peer URL; if there is none, every host is accepted.
   */
  #clusterOf(node: NodeIndex): Target {
    const url = this.#peerUrl(node);
    return (other) => {
      if (this.#clusters().length < 2) return true;
      const { hosts } = this.#world;
      const host = hosts[node];
      const own = host === undefined ? null : this.#clusterIdOf(host);
      const listing = hosts.find(({ member }) =>
        [...(member?.run?.stores.membership.members.values() ?? [])].some(({ peerUrls }) =>
          peerUrls.includes(url),
        ),
      );
      const cluster = own ?? listing?.member?.run?.clusterId ?? null;
      return cluster === null || this.#clusterIdOf(other) === cluster;
    };
  }

  /**
   * Replaces a host: runs `member add`, writes its output to the new host's etcd unit, and boots the
   * host. The old host is terminated after the overlap even if the new member did not start, because
   * tools that replace instances do not check etcd. If the member cannot be added, the new host is not
   * started: it would create a cluster of its own.
   */
  #replace({ host, by, overlap }: Extract<Action, { readonly kind: "replace-host" }>): void {
    const world = this.#world;
    world.schedule(world.at + overlap, () => world.terminate(host));
    const start = (members: readonly Member[]) => {
      const text = joinDropIn(world.name(by), this.#peerUrl(by), members);
      world.deliver(by, { kind: "install-file", path: JOIN_DROP_IN, text }, -1);
      world.powerOn(by);
    };
    const cluster = this.#clusterOf(host);
    const add = () => this.#run(memberAdd(this.#peerUrl(by), start), cluster, "member-add");
    if (!world.scenario.safeguards.removeBeforeAdd) add();
    else this.#run(memberRemove(this.#peerUrl(host)), cluster, "member-remove", add);
  }

  /**
   * Removes a host's member, and then its data. The member may be dead: then the other members tell its ID.
   * A host that is no member stays unchanged. If an earlier removal of the host is not complete, it goes on in
   * place of a second one: a late reply to it would otherwise delete the data of the next member.
   */
  removeMember(host: NodeIndex): void {
    const earlier = this.#removals.get(host);
    if (earlier !== undefined) {
      earlier.again = null;
      return;
    }
    const removal: Removal = { id: "", done: false, again: null };
    this.#removals.set(host, removal);
    const id = this.#world.hosts[host]?.member?.run?.memberId;
    if (id !== undefined) {
      this.#remove(host, removal, id);
      return;
    }
    const found = (result: string) => {
      if (/^[0-9a-f]+$/.test(result)) this.#remove(host, removal, result);
      else this.#removals.delete(host);
    };
    this.#etcd.run(findMember(this.#peerUrl(host)), this.#clusterOf(host), found);
  }

  #remove(host: NodeIndex, removal: Removal, id: string): void {
    const world = this.#world;
    removal.id = id;
    this.#run(removeById(id), this.#clusterOf(host), "member-remove", (result) => {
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
      const text = joinDropIn(world.name(host), this.#peerUrl(host), members);
      const boot = () => {
        world.deliver(host, { kind: "install-file", path: JOIN_DROP_IN, text }, -1);
        world.powerOn(host);
      };
      boot();
      // An overlapping fault may have added the host as a learner already.
      const isLearner = members.some(
        ({ learner, peerUrls }) => learner && peerUrls.includes(this.#peerUrl(host)),
      );
      this.#settle(host, removal.id, boot, again.learner || isLearner);
    };
    const add = memberAdd(this.#peerUrl(host), start, again.learner);
    this.#run(add, this.#clusterOf(host), "member-add", (result) => {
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
      if (learner) this.#run(promote(id), this.#clusterOf(host), "member-promote");
      return;
    }
    if (id === removed) {
      world.powerOff(host, 0, true);
      boot();
    }
    world.schedule(world.at + SECOND, () => this.#settle(host, removed, boot, learner));
  }

  #peerUrl(host: NodeIndex): string {
    return `http://${this.#world.scenario.hosts[host]?.address ?? ""}:2380`;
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
    const clusters = this.#clusters();
    for (const id of clusters.length < 2 ? [] : clusters) {
      if (known.has(id)) continue;
      known.add(id);
      const command = { command: "set-max", max: scenario.safeguards.maxReboots } as const;
      for (const group of lockGroups(scenario)) {
        this.#locksmith(command, group, (host) => this.#clusterIdOf(host) === id);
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

/** The hosts on both sides of a cut. */
function hostsOf(
  cut: { readonly from: readonly number[]; readonly to: readonly number[] },
  world: World,
): number[] {
  const hosts = world.hosts.length;
  return [...new Set([...cut.from, ...cut.to])].filter((node) => node < hosts);
}

/** Returns the text of a unit or of its template. */
function unitText(scenario: Scenario, unit: string): string | null {
  const template = unit.replace(/@[^.]*\./, "@.");
  const named = (name: string) => scenario.units.find((candidate) => candidate.name === name);
  return (named(unit) ?? named(template))?.text ?? null;
}
