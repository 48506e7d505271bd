/** The actions of a timeline that hosts without an OS can follow. */
import { REBOOT_REASONS } from "../../core/host/index.js";
import { MILLISECOND, type Micros, type NodeIndex } from "../../core/kernel/index.js";
import { describeAction } from "../actors/index.js";
import type { Action, BareStage } from "../scenario/index.js";
import type { Copy } from "./copy.js";
import type { DaemonHosts } from "./hosts.js";

/** A command to a paused host is tried again after this time. */
const RETRY: Micros = 100 * MILLISECOND;

/** Performs each action that a `Layout` allows, except `request`, which is a step of a daemon. */
export class DaemonOperator {
  readonly #cuts: Extract<Action, { readonly kind: "partition" }>[] = [];

  constructor(
    private readonly world: BareStage & { readonly hosts: readonly Copy[] },
    private readonly lives: DaemonHosts,
  ) {}

  perform(action: Action): void {
    const { world, lives } = this;
    world.record("", "operator.action", describeAction(action, world), null);
    switch (action.kind) {
      case "mark":
        return;
      case "partition":
        this.#cuts.push(action);
        world.cut(action.from, action.to, action.oneWay, 1);
        return;
      case "heal":
        for (const { from, to, oneWay } of this.#cuts.splice(0)) world.cut(from, to, oneWay, -1);
        return;
      case "power-off":
      case "terminate":
        for (const copy of this.#copies(action.hosts)) {
          const lossPpm = action.kind === "power-off" ? action.loseUnsyncedPpm : 0;
          copy.isSwitchedOff = true;
          lives.powerOff(copy, lossPpm ?? 1_000_000, action.kind === "terminate");
        }
        return;
      case "power-on":
        for (const copy of this.#copies(action.hosts)) {
          copy.isSwitchedOff = false;
          lives.powerOn(copy);
        }
        return;
      case "reboot":
        for (const copy of this.#copies(action.hosts))
          this.#command(copy, () => lives.reboot(copy, REBOOT_REASONS.operator.write({}), -1));
        return;
      case "systemctl":
        for (const copy of this.#copies(action.hosts))
          this.#command(copy, () => {
            if (action.verb !== "start") lives.stop(copy);
            if (action.verb !== "stop") lives.start(copy);
          });
        return;
      default:
        throw new RangeError(`the action ${action.kind} needs an OS`);
    }
  }

  #copies(nodes: readonly NodeIndex[]): Copy[] {
    return nodes.map((node) => this.world.hosts[node] as Copy);
  }

  /** A host that is not up, or is going down, takes no command. */
  #command(copy: Copy, run: () => void): void {
    if (copy.pauses > 0) this.world.schedule(this.world.at + RETRY, () => this.#command(copy, run));
    else if (copy.power === "up" && copy.job !== "reboot") run();
  }
}
