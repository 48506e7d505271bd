import { isIP } from "node:net";
import type { Subscription } from "rxjs";
import {
  type FleetConfig,
  type FleetEffect,
  type FleetFact,
  type FleetStimulus,
  fleetd,
} from "../../../core/models/fleet/index.js";
import { destinationText, type SshDestination } from "../../clients/ssh/index.js";
import type { LiveWorld, RunningMachine } from "../../live/index.js";
import {
  LINK_DEFAULTS,
  type LinkEffect,
  type LinkFact,
  type LinkStimulus,
  link,
} from "../../live/index.js";
import { connectHost, type HostConnection, type OpenSshHost } from "./connection.js";
import type { Custody } from "./custody.js";
import { Fence, REMOVE_FENCE } from "./fence.js";
import type { StartGate } from "./gate.js";
import { FleetPerformer } from "./perform.js";
import type { EtcdPort, SystemdPort } from "./ports.js";
import { withTakeover } from "./takeover.js";

/** Settings shared by all hosts. */
export interface DriveSetting {
  readonly world: LiveWorld;
  readonly etcd: EtcdPort;
  /** Returns the systemd that fleetd sees: the real one, or a `SystemdShadow` in a dry run. */
  readonly view: (host: string, systemd: SystemdPort) => SystemdPort;
  readonly gate: StartGate;
  readonly fleet: Omit<FleetConfig, "machineId" | "publicIp">;
  /** Called with each effect of a host's fleetd before it is carried out. */
  readonly asked: (host: string, effect: FleetEffect) => void;
  /** Called with each fact of a host. */
  readonly heard: (host: string, fact: LinkFact | FleetFact) => void;
  /** Is told which hosts are connected and fenced. `etcd` should be behind its guard. */
  readonly custody?: Custody;
  /** Raise a `Fence` with a lease of so many seconds on each host, or remove one that was left there. */
  readonly fence?: { readonly leaseS: number } | "remove";
}

interface Fleetd {
  readonly seat: RunningMachine<FleetStimulus>;
  readonly performer: FleetPerformer;
  readonly changes: Subscription;
}

/** Keeps the connection to one host and runs its fleetd, until it is stopped. */
export class HostSession {
  readonly #host: OpenSshHost;
  readonly #setting: DriveSetting;
  readonly #link: RunningMachine<LinkStimulus>;
  readonly #closed: (leavesFence: boolean) => void;
  #connection: HostConnection | null = null;
  #fence: Fence | null = null;
  /** Whether the host may have a fence from this session. */
  #isFenced = false;
  #stopping = false;
  /** Closes the current connection, or cancels the attempt to make it. */
  #attempt = new AbortController();
  #fleetd: Fleetd | null = null;

  /** @param closed - called once, when the session has ended. A fence that is left will stop the units. */
  constructor(host: OpenSshHost, setting: DriveSetting, closed: (leavesFence: boolean) => void) {
    this.#host = host;
    this.#setting = setting;
    this.#closed = closed;
    const address = destinationText(host.target);
    const { world, heard } = setting;
    this.#link = world.run(
      host.name,
      link,
      { address, ...LINK_DEFAULTS },
      (effect, cause) => this.#perform(effect, cause),
      (fact) => heard(host.name, fact),
    );
    this.#link.deliver({ kind: "start" }, null);
  }

  /**
   * Ends the session. @param unload - first stop and remove the units on the host, as fleetd does on
   * SIGTERM
   */
  stop(unload: boolean): void {
    this.#stopping = true;
    this.#link.deliver({ kind: "stop", unload }, null);
  }

  /** Closes everything at once, without records, because the world has stopped. */
  drop(): void {
    this.#leaveFleetd();
    this.#link.leave();
    void this.#close();
  }

  #perform(effect: LinkEffect, cause: number): void {
    switch (effect.kind) {
      case "connect":
        void this.#connect(cause);
        return;
      case "disconnect":
        if (!this.#stopping) this.#disconnect();
        return;
      case "run-fleetd":
        this.#run(effect.machine, cause);
        return;
      case "stop-fleetd":
        // With the profile `fixed`, a fleetd that is sent SIGKILL would take its units down with it.
        if (effect.signal === "SIGKILL") this.#exited(KILLED);
        else this.#fleetd?.seat.deliver({ kind: "stop", signal: effect.signal }, cause);
        return;
      case "closed":
        this.#leaveFleetd();
        this.#link.leave();
        void this.#close().then(() => this.#closed(this.#isFenced));
        return;
    }
  }

  async #connect(cause: number): Promise<void> {
    const { signal } = this.#attempt;
    const { gate, custody } = this.#setting;
    const { name } = this.#host;
    try {
      const connection = await connectHost(this.#host, signal);
      signal.throwIfAborted();
      const { machine } = connection;
      custody?.note(name, machine, "joining");
      signal.addEventListener("abort", () => custody?.note(name, machine, "lost"));
      await this.#setFence(connection);
      await gate.arrive(name);
      if (!signal.aborted && !this.#stopping) this.#reached(connection, cause);
    } catch (error) {
      void gate.arrive(name);
      if (!signal.aborted)
        this.#lost(error instanceof Error ? error.message : String(error), cause);
    }
  }

  async #setFence({ shell, machine }: HostConnection): Promise<void> {
    const { fence, fleet, custody } = this.#setting;
    if (fence === undefined) return;
    if (fence === "remove") {
      await shell.run(REMOVE_FENCE, { timeoutMs: 120_000, root: true });
      return;
    }
    this.#fence = await Fence.raise(shell, {
      units: fleet.unitsDirectory,
      leaseS: fence.leaseS,
      renewing: (stoppedInMs) => {
        this.#isFenced = true;
        custody?.fenced(machine, stoppedInMs);
      },
    });
  }

  #reached(connection: HostConnection, cause: number): void {
    const { systemd, machine, boot } = connection;
    this.#connection = connection;
    this.#link.deliver({ kind: "reached", machine, boot }, cause);
    const lost = (reason: string): void => {
      if (this.#connection === connection) this.#lost(reason, null);
    };
    systemd.failures.subscribe((failure) =>
      this.#link.deliver({ kind: "unit-failed", ...failure }, null),
    );
    systemd.onGone(lost);
    void this.#fence?.ended.then(lost);
  }

  #lost(reason: string, cause: number | null): void {
    this.#disconnect();
    this.#link.deliver({ kind: "lost", reason }, cause);
  }

  /** A fence stays on the host. */
  #disconnect(): void {
    const connection = this.#connection;
    this.#connection = null;
    this.#fence = null;
    connection?.systemd.close();
    this.#attempt.abort();
    this.#attempt = new AbortController();
  }

  async #close(): Promise<void> {
    this.#connection = null;
    if ((await this.#fence?.release()) === true) this.#isFenced = false;
    this.#disconnect();
  }

  #run(machineId: string, cause: number): void {
    const { world, etcd, view, fleet, asked, heard, custody } = this.#setting;
    if (this.#connection === null) return;
    const systemd = view(this.#host.name, this.#connection.systemd);
    const presence = `${fleet.keyPrefix}/machines/${machineId}/object`;
    const performer = new FleetPerformer(withTakeover(etcd, presence), systemd, (code) =>
      this.#exited(code),
    );
    const seat: RunningMachine<FleetStimulus> = world.run(
      this.#host.name,
      fleetd,
      { ...fleet, machineId, publicIp: addressOf(this.#host.target, this.#connection) },
      (effect, seq) => {
        asked(this.#host.name, effect);
        performer.perform(effect, (stimulus) => seat.deliver(stimulus, seq));
      },
      (fact) => {
        if (fact.kind === "fleet.registered")
          custody?.note(this.#host.name, machineId, "registered");
        heard(this.#host.name, fact);
      },
    );
    const changes = systemd.changes.subscribe((status) =>
      seat.deliver({ kind: "unit-changed", status }, null),
    );
    this.#fleetd = { seat, performer, changes };
    seat.deliver({ kind: "start" }, cause);
  }

  #leaveFleetd(): boolean {
    const running = this.#fleetd;
    this.#fleetd = null;
    running?.changes.unsubscribe();
    running?.performer.close();
    running?.seat.leave();
    return running !== null;
  }

  #exited(code: number): void {
    if (!this.#leaveFleetd()) return;
    this.#link.deliver({ kind: "fleetd-exited", code }, null);
  }
}

/** The exit code of a process that SIGKILL has ended. */
const KILLED = 137;

/** The address that fleetd publishes: the one we connect to, or for a name the one at which we arrived. */
function addressOf({ host }: SshDestination, { address }: HostConnection): string {
  return [host, address].find((text) => isIP(text) !== 0) ?? "";
}
