import {
  type HostState,
  type InstallFailure,
  type SlotCommand,
  type Surroundings,
  slotLabel,
  statusOf,
} from "../../core/host/index.js";
import type { Generator, Micros, NodeIndex } from "../../core/kernel/index.js";
import type {
  Change,
  ChangeResult,
  Claim,
  Gate,
  HostEffect,
  HostLook,
  Note,
} from "../../core/rollout/index.js";
import { isEligible, nextBoot, otherSlot, SLOT_ORDER } from "../../core/update/index.js";
import { defectsOf, drawFrom } from "../scenario/index.js";
import type { World } from "../world/index.js";
import { answers, isActive } from "./reboot-gates.js";

/** Replies to a change or a claim. */
export type Reply = (result: ChangeResult, error?: string) => void;

/** What drivers have stored on a host's data partition, and what the checks know of the host. */
interface Managed {
  claim: Claim | null;
  note: Note | null;
  bootedAt: Micros;
  /** Called when the installation that is under way ends: with its error or "", or null if the host went down. */
  installing: ((error: string | null) => void) | null;
  /** Releases that have been good on the host. */
  readonly proven: Set<string>;
  /** The release of the last rollout, and the releases into which it has rebooted the host. */
  rebooted: { readonly version: string; readonly into: Set<string> };
}

/**
 * Simulated hosts as the driver of a rollout finds them over SSH. This is the counterpart of its backends for real
 * hosts. It also checks each change against the invariants `driver-…`.
 */
export class ManagedHosts {
  readonly #world: World;
  readonly #operator: NodeIndex;
  readonly #draws: Generator;
  readonly #managed = new Map<NodeIndex, Managed>();

  constructor(world: World, operator: NodeIndex, draws: Generator) {
    this.#world = world;
    this.#operator = operator;
    this.#draws = draws;
    for (const { host, note } of world.scenario.start?.hosts ?? []) {
      this.#of(host).note = note ?? null;
    }
  }

  /** Called with each fact of a host. */
  observe(node: NodeIndex, kind: string): void {
    if (kind === "host.up") this.#of(node).bootedAt = this.#world.at;
    const managed = this.#managed.get(node);
    const reply = managed?.installing ?? null;
    if (managed === undefined || reply === null) return;
    const installer = this.#host(node).installer;
    if (installer?.running != null) return;
    managed.installing = null;
    reply(installer?.error ?? null);
  }

  /** Whether a command reaches the host, and its reply gets back. */
  isReachable(node: NodeIndex): boolean {
    const { network } = this.#world;
    const isCut = network.isCut(this.#operator, node) || network.isCut(node, this.#operator);
    return this.#host(node).power === "up" && !isCut && !this.#world.isPaused(node);
  }

  look(node: NodeIndex): HostLook {
    const { claim, note, bootedAt } = this.#of(node);
    const status = this.isReachable(node)
      ? statusOf(this.#host(node), this.#world.at - bootedAt, surroundingsIn(this.#world))
      : null;
    if (status === null) return silence(this.#world.name(node));
    return { reading: { name: status.name, status }, claim, note };
  }

  /** Returns why a gate doesn't pass, or "". URLs and commands pass once systemd has started all units. */
  check(node: NodeIndex, gate: Gate): string {
    const host = this.#host(node);
    if (gate.kind === "unit") return isActive(host, gate.unit) ? "" : `${gate.unit} is not active`;
    if (gate.kind === "port") return answers(host, gate.port) ? "" : `port ${gate.port} is closed`;
    return host.systemd.jobs.size === 0 ? "" : "units are still starting";
  }

  /** Stores, renews or removes a claim. */
  claim(
    node: NodeIndex,
    effect: HostEffect & { kind: "claim" | "renew" | "release" },
  ): ChangeResult {
    const managed = this.#of(node);
    const { claim } = managed;
    if (effect.kind === "claim") {
      const { replaces } = effect;
      const isSame = claim?.driver === replaces?.driver && claim?.beat === replaces?.beat;
      if (!isSame || managed.installing !== null) return "stale";
    } else {
      const { driver } = effect.kind === "renew" ? effect.claim : effect;
      if (claim?.driver !== driver) return effect.kind === "release" ? "ok" : "fenced";
    }
    managed.claim = effect.kind === "release" ? null : effect.claim;
    return "ok";
  }

  /** Carries out a change. An installation replies when it ends. */
  change(node: NodeIndex, change: Change, version: string, reply: Reply): void {
    const managed = this.#of(node);
    const host = this.#host(node);
    if (managed.claim?.driver !== change.driver) {
      reply("fenced");
      return;
    }
    if (statusOf(host)?.bootId !== change.bootId || managed.installing !== null) {
      reply("stale");
      return;
    }
    managed.note = change.before;
    const end = (error: string | null) => {
      if (error === "") managed.note = change.after;
      if (error === null) reply("unknown");
      else reply(error === "" ? "ok" : "failed", error);
    };
    const hadGoodSlot = this.#hasGoodSlot(node);
    const { step } = change;
    if (step.kind === "install") this.#install(node, step.version, end);
    else if (step.kind === "reboot") {
      end("");
      this.#reboot(node, version);
    } else end(step.kind === "note" ? "" : this.#mark(node, step.kind, step.slot));
    // An installation replaces the slot that doesn't run, at the latest when it ends.
    if (!hadGoodSlot || this.#hasGoodSlot(node, step.kind === "install")) return;
    const detail = `the step ${step.kind} has left ${host.config.name} without a good slot`;
    this.#world.invariants.report("driver-good-slot", detail, [node], this.#world.at, -1);
  }

  /** Allows another reboot of each host, because the operator has asked for another attempt. */
  retry(): void {
    for (const { rebooted } of this.#managed.values()) rebooted.into.clear();
  }

  #install(node: NodeIndex, version: string, end: (error: string | null) => void): void {
    const { scenario, at } = this.#world;
    const release = scenario.releases.find((each) => each.version === version);
    const [failure = null] = defectsOf(release, node).flatMap(
      ({ kind, from = 0 }): InstallFailure[] =>
        (kind === "damaged-image" || kind === "install-fails") && at >= from ? [kind] : [],
    );
    const spec = scenario.hosts[node];
    const written = Math.ceil(((release?.size ?? 0) * 1_000_000) / (spec?.disk.bandwidth ?? 1));
    const takes = spec?.install === undefined ? written : drawFrom(this.#draws, spec.install);
    this.#command(node, { do: "install", version, takes, failure });
    this.#of(node).installing = end;
  }

  /** Returns an error, or "". */
  #mark(node: NodeIndex, kind: "mark-good" | "go-back", label: string): string {
    const host = this.#host(node);
    const slot = SLOT_ORDER.find((name) => slotLabel(host, name) === label);
    if (slot === undefined) return `no slot is named ${label}`;
    const other = otherSlot(slot);
    const isOtherUsed = host.running === other || nextBoot(host.slots)?.slot === other;
    this.#command(node, { do: "mark-good", slot });
    if (kind === "go-back") {
      this.#command(node, { do: "activate", slot });
      if (isOtherUsed) this.#command(node, { do: "mark-bad", slot: other });
    }
    return "";
  }

  #reboot(node: NodeIndex, version: string): void {
    const world = this.#world;
    const managed = this.#of(node);
    const { halting, slots, needsReboot, config } = this.#host(node);
    if (halting !== null) return;
    if (managed.rebooted.version !== version) managed.rebooted = { version, into: new Set() };
    const next = slots[nextBoot(slots)?.slot ?? "USR-A"].version ?? "";
    if (managed.rebooted.into.has(next) && needsReboot !== true) {
      const detail = `${config.name} is rebooted into ${next} a second time`;
      world.invariants.report("driver-one-reboot", detail, [node], world.at, -1);
    }
    managed.rebooted.into.add(next);
    const reason = next === version ? `update to ${version}` : "rollout";
    world.deliver(node, { kind: "reboot", reason }, -1);
  }

  /** Whether the host can boot or runs a release that has been good on it. */
  #hasGoodSlot(node: NodeIndex, isOtherLost = false): boolean {
    const { slots, running } = this.#host(node);
    const { proven } = this.#of(node);
    return SLOT_ORDER.filter((name) => {
      const slot = slots[name];
      if (!slot.complete || slot.version === null) return false;
      if (slot.successful) proven.add(slot.version);
      const canBoot = isEligible(slot) && (name === running || !isOtherLost);
      return canBoot && proven.has(slot.version);
    }).some(Boolean);
  }

  #command(node: NodeIndex, command: SlotCommand): void {
    this.#world.deliver(node, { kind: "slot-command", command }, -1);
  }

  #host(node: NodeIndex): HostState {
    const host = this.#world.hosts[node];
    if (host === undefined) throw new RangeError(`no host ${node}`);
    return host;
  }

  #of(node: NodeIndex): Managed {
    let managed = this.#managed.get(node);
    if (managed === undefined) {
      const rebooted = { version: "", into: new Set<string>() };
      managed = {
        claim: null,
        note: null,
        bootedAt: 0,
        installing: null,
        proven: new Set(),
        rebooted,
      };
      this.#managed.set(node, managed);
    }
    return managed;
  }
}

function surroundingsIn(world: World): Surroundings {
  return {
    hosts: world.hosts,
    linkDelay: (from, to) =>
      world.isPaused(to) ? Infinity : world.network.leastDelay(from, to, world.at),
    syncDelay: (node) => world.disks.lastSyncDelay(node),
  };
}

/** What a look at a host shows that doesn't answer. */
export function silence(name: string): HostLook {
  return { reading: { name, status: null, error: "no answer" }, claim: null, note: null };
}
