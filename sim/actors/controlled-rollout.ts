import { MINUTE, type Micros } from "../../core/kernel/index.js";
import type { ControllerSettings, Procedure } from "../../core/models/drain-controller/index.js";
import { fieldsOf, formatDuration, textOf } from "../../core/view/index.js";
import type { RehearsalSpec } from "../scenario/index.js";
import type { World } from "../world/index.js";

/** As long as Orrery's driver lets a drain hang in a rehearsal. */
const HANGING: Micros = 6 * MINUTE;

/** The longest that one node may take, beside its boot. */
function patienceOf(procedure: Procedure): Micros {
  const { drainDelay, drainTimeout, afterTimeout, rebootDelay, returnDelay, releaseDelay } =
    procedure;
  const untilForced = afterTimeout === "reboot" ? (drainTimeout ?? 0) + MINUTE : 0;
  return Math.max(HANGING, untilForced) + drainDelay + rebootDelay + returnDelay.max + releaseDelay;
}

/**
 * Watches the cluster's own controller in a rehearsal. A controller knows no beginning and no end of a rollout, so this records both,
 * as a driver would. The first fact makes each node need a reboot.
 */
export class ControlledRollout {
  readonly #hosts: readonly string[];
  readonly #rebooted = new Set<string>();
  /** The nodes that the controller has taken, and has not put back into service. */
  readonly #taken = new Set<string>();
  /** The latest news of a drain that does not end. */
  #trouble = { host: "", detail: "" };
  #isOver = false;

  constructor(
    private readonly world: World,
    private readonly spec: RehearsalSpec,
    private readonly settings: ControllerSettings,
    private readonly version: string,
  ) {
    this.#hosts = spec.hosts.map((host) => world.name(host));
    const started = { driver: settings.name, version, hosts: this.#hosts.length };
    world.record("", "rollout.started", started, null);
    world.listen((host, kind, data) => this.follow(host, kind, data));
    this.#awaitProgress();
  }

  get #done(): number {
    return this.#hosts.filter((host) => this.#rebooted.has(host) && !this.#taken.has(host)).length;
  }

  /** Takes the facts of the controller, and the boots of the hosts. */
  follow(host: string, kind: string, data?: unknown): void {
    if (this.#isOver || !this.#hosts.includes(host)) return;
    const text = (key: string): string => textOf(fieldsOf(data), key);
    const before = this.#done;
    if (kind === "host.up") this.#rebooted.add(host);
    else if (kind === "kubernetes.lock-taken") this.#taken.add(host);
    else if (/^kubernetes\.(?:uncordoned|left-cordoned|lock-released)$/.test(kind))
      this.#taken.delete(host);
    else if (kind === "kubernetes.drain-blocked")
      this.#trouble = { host, detail: `${text("pod")} stays, because ${text("why")}` };
    if (this.#done <= before) return;
    this.#trouble = { host: "", detail: "" };
    if (this.#done < this.#hosts.length) this.#awaitProgress();
    // Other listeners have not had this fact yet.
    else
      this.world.schedule(this.world.at, () =>
        this.#end({ outcome: "done", host: "", detail: "" }),
      );
  }

  #awaitProgress(): void {
    const { world, settings, spec } = this;
    const procedures = settings.pools.map(({ procedure }) => ({ ...settings, ...procedure }));
    const patience = Math.max(...procedures.map(patienceOf)) + settings.period + spec.boot.high;
    const done = this.#done;
    world.schedule(world.at + patience, () => {
      if (this.#done > done) return;
      const { host, detail } = this.#trouble;
      const stall = `${settings.name} has finished no node for ${formatDuration(patience)}`;
      this.#end({ outcome: "halted", host, detail: detail === "" ? stall : `${stall}; ${detail}` });
    });
  }

  #end(ending: { outcome: "done" | "halted"; host: string; detail: string }): void {
    if (this.#isOver) return;
    this.#isOver = true;
    const counts = { done: this.#done, hosts: this.#hosts.length };
    const data = { ...ending, cause: null, version: this.version, ...counts };
    this.world.record("", "rollout.ended", data, null);
  }
}
