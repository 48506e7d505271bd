/** What the kubelets of a run do alike, whether they follow the control plane's model or the real API. */
import {
  createGenerator,
  type LogRecord,
  MINUTE,
  type Micros,
  type NodeIndex,
  pick,
} from "../../../core/kernel/index.js";
import { fieldsOf, textOf } from "../../../core/view/index.js";
import type { PodRemarks } from "../../runs/index.js";
import type { Fault, PodsSpec } from "../../scenario/index.js";
import { removeLayer } from "../native/index.js";
import { ProgramNetwork } from "../net/index.js";
import type { Ending, Extension, Process, ProgramRun } from "../runtime/index.js";
import { Causes } from "./causes.js";
import { Sandbox } from "./sandbox.js";
import { Services } from "./services.js";
import type { PodWorker } from "./worker.js";

/** Pods that have come no further for so long will not get ready by waiting. */
export const QUIET: Micros = 3 * MINUTE;

export abstract class Pods implements Extension {
  readonly causes: Causes;
  protected readonly services: Services;
  /** The nodes that are on their way down, and start nothing any more. */
  readonly #halting = new Set<NodeIndex>();

  constructor(
    protected readonly run: ProgramRun,
    protected readonly spec: PodsSpec,
  ) {
    this.causes = new Causes(run, spec);
    this.services = new Services(run, spec, this.causes);
    ProgramNetwork.of(run.daemon(0)).cluster = this.services;
  }

  /** Those of the pods that exist, also on nodes that are down. */
  protected abstract get workers(): PodWorker[];
  abstract get areReady(): boolean;
  /** Whether waiting will not help the pods that are not ready. */
  abstract get isHopeless(): boolean;
  /** Says why pods are not ready, once for each workload. */
  abstract whyUnready(): string[];

  /** What the client adds to its last fact. */
  get remarks(): PodRemarks {
    const { simulation } = this.run;
    const { scenario } = simulation;
    const { usesHeadless, lastServer } = this.services;
    const isFirstRun = scenario.workload?.purpose?.kind === "first-run";
    return {
      ...(usesHeadless && { usesHeadless }),
      ...(isFirstRun && lastServer && { lastNode: simulation.name(lastServer.node) }),
    };
  }

  /** What has gone wrong with connections since a time, and the last line of each workload. */
  evidenceSince(time: Micros): string[] {
    const sandboxes = new Map(this.workers.map(({ sandbox }) => [sandbox.workload, sandbox]));
    return [
      ...this.causes.missesSince(time),
      ...[...sandboxes.values()].flatMap((each) => this.causes.lastLinesOf(each)),
    ];
  }

  fact({ kind, host, data }: LogRecord): void {
    if (kind === "program.printed")
      this.causes.printed(textOf(fieldsOf(data), "unit"), textOf(fieldsOf(data), "text"));
    else if (kind === "fault.begin") this.#strike(fieldsOf(data).fault as Fault);
    else if (kind.startsWith("host.")) this.#followHost(kind, this.run.simulation.nodeNamed(host));
  }

  ended(process: Process, _isSilent: boolean, ending: Ending): void {
    const { pod } = process;
    if (!(pod instanceof Sandbox)) return;
    this.causes.ended(pod, process);
    for (const [folder, contents] of removeLayer(process))
      this.causes.removedFiles(
        contents,
        `${pod.workload.name} kept it in ${folder}, which is no volume, and each start of a container has new files (${pod.workload.place})`,
      );
    // systemd ends the containers that a drain has left, and the kubelet is gone by then.
    if (!this.#halting.has(process.node))
      this.workers.find(({ sandbox }) => sandbox === pod)?.ended(process, ending);
  }

  protected isUp(node: NodeIndex): boolean {
    return this.run.simulation.hosts[node]?.power === "up" && !this.#halting.has(node);
  }

  protected workersOn(node: NodeIndex): PodWorker[] {
    return this.workers.filter(({ sandbox }) => sandbox.node === node && sandbox.isOpen);
  }

  #followHost(kind: string, node: NodeIndex): void {
    if (kind === "host.up") this.#halting.delete(node);
    if (kind !== "host.rebooting" && kind !== "host.down") return;
    this.#halting.add(node);
    for (const { sandbox, processes } of this.workersOn(node)) {
      for (const process of processes) process.kill("SIGTERM");
      if (kind === "host.down") sandbox.isOpen = false;
    }
  }

  #strike(fault: Fault): void {
    if (fault.kind !== "kill-container") return;
    const running = this.workersOn(fault.host).flatMap(({ processes }) => processes);
    if (running.length === 0) return;
    const process = pick(createGenerator(fault.id, "container"), running);
    this.causes.struck(process, fault.id);
    process.kill("SIGKILL");
  }
}
