import type { LogRecord, Micros } from "../../../core/kernel/index.js";
import {
  type Cluster,
  ownerOf,
  type Pod,
  waitsForSibling,
} from "../../../core/models/kubernetes/index.js";
import type { NewPod } from "../../actors/index.js";
import { type PodsSpec, selectsPod, type WorkloadSpec } from "../../scenario/index.js";
import type { Ending, Process, ProgramRun } from "../runtime/index.js";
import { Pods, QUIET } from "./pods.js";
import { podNameOf, Sandbox } from "./sandbox.js";
import { explainUnready } from "./unready.js";
import { Volumes } from "./volumes.js";
import { PodWorker, type Surroundings } from "./worker.js";

/** A container that has failed so often while nothing else changed will not get ready by waiting. */
const FAILURES_MAX = 4;

/** The kubelets of a run. They follow the pods of the control plane's model. */
export class ModelPods extends Pods {
  readonly #around: Surroundings;
  /** By the number of the pod, while the API has it. */
  readonly #workers = new Map<number, PodWorker>();
  /** By the name of a pod in the scheduler's snapshot. For a pod that an update has made, its generation follows. */
  readonly #workloads = new Map<string, WorkloadSpec>();
  /** How often the containers of a pod have ended, since another workload got ready or a fault ended. */
  readonly #failures = new Map<Sandbox, number>();
  /** When a pod last changed its status, or a fault ended. */
  #changedAt: Micros = 0;
  /** The endpoints that the nodes were last told of. */
  #published = "";

  constructor(run: ProgramRun, spec: PodsSpec) {
    super(run, spec);
    for (const workload of spec.workloads)
      for (const pod of workload.pods)
        this.#workloads.set(`${workload.namespace}/${pod}`, workload);
    this.#around = {
      run,
      volumes: new Volumes(run),
      causes: this.causes,
      services: this.services,
      stepped: () => {},
      isPresent: ({ id }) => !["Gone", "Ended"].includes(this.cluster.pod(id).phase),
      report: (worker) => this.#report(worker),
    };
  }

  #report({ sandbox: { id, name, node, workload }, status }: PodWorker): void {
    const { run } = this;
    run.record(run.simulation.name(node), "kubelet.status", { id, pod: name, status });
    this.#changedAt = run.at;
    for (const other of this.#failures.keys())
      if (status !== "unready" && other.workload !== workload) this.#failures.delete(other);
  }

  protected get workers(): PodWorker[] {
    return [...this.#workers.values()];
  }

  get cluster(): Cluster {
    const kubernetes = this.run.simulation.operator.drivers.kubernetes;
    if (kubernetes === null) throw new Error("the scenario has pods, but no Kubernetes");
    return kubernetes.cluster;
  }

  /** The cluster of a dump also has pods that only take their room. */
  get #ownPods(): [id: number, pod: Pod][] {
    return [...this.cluster.pods.entries()].filter(([, pod]) => this.#findWorkload(pod));
  }

  /** Takes a step of a rolling update. */
  update(workload: WorkloadSpec, created: readonly NewPod[], retired: readonly number[]): void {
    if (created.length + retired.length === 0) return;
    for (const { name, generation } of created)
      this.#workloads.set(`${name} ${generation}`, workload);
    this.#failures.clear();
    this.run.operate({ kind: "pods", created, retired });
  }

  /** The pods that should be ready, or have succeeded, and are not. */
  get #unready(): [id: number, pod: Pod][] {
    return this.#ownPods.filter(([id, { phase, isReady, isTerminating }]) => {
      if (phase === "Gone" || isTerminating) return false;
      const worker = this.#workers.get(id);
      if (phase === "Ended") return worker?.state.containers.some(hasFailed(worker)) === true;
      // The API may not have noticed that a node is down.
      return !isReady || !worker?.sandbox.isOpen || worker.sandbox.workload.kind === "Job";
    });
  }

  get areReady(): boolean {
    return this.#unready.length === 0;
  }

  /** Whether each pod that is not ready keeps failing, or waits for another one. */
  get isHopeless(): boolean {
    const workers = this.#unready.flatMap(([id]) => this.#workers.get(id) ?? []);
    const isQuiet = this.run.at - this.#changedAt >= QUIET;
    const isStuck = ({ sandbox, status, unreadyFor }: PodWorker): boolean =>
      status === "ended" ||
      (this.#failures.get(sandbox) ?? 0) >= FAILURES_MAX ||
      (isQuiet && unreadyFor >= QUIET);
    return (
      workers.some(isStuck) && workers.every((each) => isStuck(each) || each.obstacle !== null)
    );
  }

  whyUnready(): string[] {
    const unready = this.#unready.map(([id, pod]) => ({
      id,
      pod,
      name: this.#nameOf(pod),
      workload: this.#workloadOf(pod),
      worker: this.#workers.get(id),
    }));
    return explainUnready(unready, this.cluster, this.causes);
  }

  override fact(record: LogRecord): void {
    const { kind, host, at } = record;
    super.fact(record);
    if (kind === "fault.end") {
      this.#failures.clear();
      this.#changedAt = at;
    }
    // The control plane has marked the pods of a silent node, so their kubelet corrects that.
    if (kind === "kubernetes.node-ready")
      for (const worker of this.workersOn(this.run.simulation.nodeNamed(host)))
        if (worker.status !== "unready") this.#report(worker);
    if (/^(?:kubernetes\.|kubelet\.status|host\.up)/.test(kind)) this.#sync();
  }

  override ended(process: Process, isSilent: boolean, ending: Ending): void {
    const { pod } = process;
    if (!(pod instanceof Sandbox)) return;
    const isInit = pod.workload.containers.some(
      ({ name, role }) => role === "init" && process.unit.endsWith(`/${name}`),
    );
    if (!(isInit && "code" in ending && ending.code === 0))
      this.#failures.set(pod, (this.#failures.get(pod) ?? 0) + 1);
    super.ended(process, isSilent, ending);
  }

  #findWorkload({ name, generation }: Pod): WorkloadSpec | undefined {
    for (let earlier = generation; earlier >= 0 && this.spec.next; earlier--) {
      const workload = this.#workloads.get(`${name} ${earlier}`);
      if (workload !== undefined) return workload;
    }
    return this.#workloads.get(name);
  }

  #workloadOf(pod: Pod): WorkloadSpec {
    const workload = this.#findWorkload(pod);
    if (workload === undefined) throw new Error(`the pod ${pod.name} has no workload`);
    return workload;
  }

  #nameOf(pod: Pod): string {
    return podNameOf(this.#workloadOf(pod), pod.name.replace(/.*\//, ""), pod.generation);
  }

  /** A first pod of a StatefulSet that has its node from the start. It would not exist yet, because the volumes are empty. */
  #awaitsItsTurn(pod: Pod): boolean {
    const cluster = this.cluster;
    return (
      this.spec.arePlaced === true &&
      pod.generation === 0 &&
      !pod.isTerminating &&
      ownerOf(cluster, pod)?.isOrdered === true &&
      waitsForSibling(cluster, pod, cluster.pods.keys())
    );
  }

  /** Starts the pods that are new on a node, stops those that were deleted, and updates the endpoints. */
  #sync(): void {
    const { pods } = this.cluster;
    const { scenario } = this.run.simulation;
    for (const [id, pod] of this.#ownPods) {
      if (pod.phase === "Gone") this.#workers.delete(id);
      const node = scenario.kubernetes?.hosts[pod.node ?? -1];
      if (pod.phase === "Gone" || pod.phase === "Ended" || node === undefined) continue;
      const known = this.#workers.get(id);
      if (known === undefined && this.#awaitsItsTurn(pod)) continue;
      if (this.isUp(node) && !known?.sandbox.isOpen && known?.status !== "gone") {
        const sandbox = new Sandbox(
          id,
          this.#nameOf(pod),
          this.#workloadOf(pod),
          node,
          this.services.newAddress(),
        );
        this.services.add(sandbox);
        this.#workers.set(id, new PodWorker(sandbox, this.#around));
      }
      const worker = this.#workers.get(id);
      if (!pod.isTerminating || worker?.sandbox.isTerminating !== false) continue;
      this.run.record(this.run.simulation.name(node), "kubelet.stopping", {
        pod: worker.sandbox.name,
      });
      worker.terminate();
    }
    const endpoints = [...this.#workers].flatMap(([id, { sandbox }]) => {
      const { phase, isReady, isTerminating } = pods[id] as Pod;
      return phase === "Ended" ? [] : { sandbox, isServing: isReady, isTerminating };
    });
    const key = `${endpoints.map((each) => [each.sandbox.address, each.isServing, each.isTerminating])}`;
    if (key === this.#published) return;
    this.#published = key;
    this.services.publish(
      scenario.hosts.map(({ index }) => index),
      (service) => endpoints.filter(({ sandbox }) => selectsPod(service, sandbox)),
    );
  }
}

/** The exit of a sidecar says nothing about the work of its pod. */
const hasFailed =
  ({ sandbox }: PodWorker) =>
  ({ exitCode }: { readonly exitCode: number }, i: number): boolean =>
    exitCode !== 0 && sandbox.workload.containers[i]?.role !== "sidecar";
