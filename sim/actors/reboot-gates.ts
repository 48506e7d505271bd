import type { HostFact, HostState } from "../../core/host/index.js";
import {
  globMatches,
  type Micros,
  type NodeIndex,
  nameMatches,
  SECOND,
} from "../../core/kernel/index.js";
import { answersOn } from "../../core/models/container/index.js";
import { viewUnit } from "../../core/models/systemd/index.js";
import type { HostSpec } from "../scenario/index.js";
import type { World } from "../world/index.js";
import type { ProgramGates } from "./program-gates.js";

type Gate = NonNullable<HostSpec["gate"]>;

/** The watch over a host since its boot. */
interface Watch {
  readonly gate: Gate;
  /** The time of the boot. */
  readonly since: Micros;
  /** Whether this boot was the first one of another OS version. */
  readonly isUpdate: boolean;
  /** Since when all conditions hold; null if one does not. */
  holdsSince: Micros | null;
}

/**
 * The checks that operators run on a host after it has rebooted. A host keeps its reboot lock until its workload is
 * healthy. If that takes too long, the host boots its other slot, or its group gets no more updates.
 */
export class RebootGates {
  readonly #world: World;
  /** The version that each host ran last. */
  readonly #versions = new Map<NodeIndex, string>();

  constructor(
    world: World,
    private readonly programs: ProgramGates,
  ) {
    this.#world = world;
  }

  observe(node: NodeIndex, fact: HostFact): void {
    if (fact.kind !== "host.up") return;
    const world = this.#world;
    const gate = world.scenario.hosts[node]?.gate;
    if (gate === undefined) return;
    const before = this.#versions.get(node) ?? fact.version;
    this.#versions.set(node, fact.version);
    const isUpdate = before !== fact.version;
    const watch = { gate, since: world.at, isUpdate, holdsSince: null };
    world.whileAlive(node, SECOND, () => this.#look(node, watch));
  }

  #look(node: NodeIndex, watch: Watch): void {
    const [{ port }, host] = [watch.gate, this.#world.hosts[node]];
    if (host === undefined) return;
    const isOpen = port === undefined || answers(host, port);
    if (isOpen || !this.programs.hasProgram(node)) this.#judge(node, watch, isOpen);
    else
      this.programs.ask(
        node,
        { kind: "port", port },
        ({ problem, isUnknown }) => isUnknown || this.#judge(node, watch, problem === ""),
      );
  }

  #judge(node: NodeIndex, watch: Watch, isPortOpen: boolean): void {
    const world = this.#world;
    const { gate, since } = watch;
    const host = world.hosts[node];
    if (host === undefined) return;
    if (!isPortOpen || !this.#isHealthy(host, gate)) watch.holdsSince = null;
    else watch.holdsSince ??= world.at;
    if (watch.holdsSince !== null && world.at - watch.holdsSince >= gate.lasting) {
      world.record(world.name(node), "gate.passed", {}, null);
      world.deliver(node, { kind: "workload-healthy" }, -1);
      return;
    }
    if (watch.isUpdate && gate.within !== undefined && world.at - since >= gate.within) {
      this.#fail(node, gate);
      return;
    }
    world.whileAlive(node, SECOND, () => this.#look(node, watch));
  }

  #fail(node: NodeIndex, { otherwise = "halt" }: Gate): void {
    const world = this.#world;
    world.record(world.name(node), "gate.failed", { otherwise }, null);
    if (otherwise === "rollback") {
      world.deliver(node, { kind: "operator", action: "rollback" }, -1);
      return;
    }
    const machine = world.hosts[node]?.config.machineId ?? "";
    world.services.haltGroupOf(machine);
  }

  #isHealthy(host: HostState, { unit, key }: Gate): boolean {
    if (unit !== undefined && !isActive(host, unit)) return false;

    return key === undefined || this.#hasKey(key);
  }

  /** Whether a key exists on the member that has applied most. */
  #hasKey(glob: string): boolean {
    const runs = this.#world.hosts.flatMap(({ member }) => member?.run ?? []);
    const [first, ...others] = runs;
    if (first === undefined) return false;
    const latest = others.reduce(
      (best, run) => (run.stores.v2.index > best.stores.v2.index ? run : best),
      first,
    );
    return someKey(latest.stores.v2.root, glob);
  }
}

type V2Node = NonNullable<NonNullable<HostState["member"]>["run"]>["stores"]["v2"]["root"];

function someKey(node: V2Node, glob: string): boolean {
  if (node.shown.dir !== true) return globMatches(glob, node.shown.key);
  return [...(node.children?.values() ?? [])].some((child) => someKey(child, glob));
}

/** Whether a container or etcd replies on a port. */
export function answers({ containers, etcd, member }: HostState, port: number): boolean {
  if (containers !== undefined && answersOn(containers.engine, port)) return true;
  const urls = member?.config.clientUrls ?? [];
  return etcd?.serving === true && urls.some((url) => url.endsWith(`:${port}`));
}

/** Whether a unit that matches is active, and none has failed. */
export function isActive(host: HostState, glob: string): boolean {
  let active = false;
  for (const name of host.systemd.units.keys()) {
    if (!nameMatches(glob, name)) continue;
    const state = viewUnit(host.systemd, name)?.activeState;
    if (state === "failed") return false;
    if (state === "active") active = true;
  }
  return active;
}
