/**
 * Joins the real control plane with what a cluster has beside it:
 *
 *     Applier ──▶ kube-apiserver ◀──▶ kube-scheduler, kube-controller-manager
 *     Drain ────▶       │
 *                       ├──▶ View ──▶ Provisioner, Readiness, News
 *                       └──▶ a Kubelet on each node ──▶ PodWorker
 */

import { type LogRecord, MINUTE, type Micros } from "../../../../core/kernel/index.js";
import type { ApiQuestion } from "../../../actors/index.js";
import { API_HOST, type ApiSpec, type PodsSpec } from "../../../scenario/index.js";
import type { ProgramRun } from "../../runtime/index.js";
import { userOf } from "../keys.js";
import { Pods, QUIET } from "../pods.js";
import type { Sandbox } from "../sandbox.js";
import { Volumes } from "../volumes.js";
import type { PodWorker } from "../worker.js";
import { Applier } from "./applier.js";
import { requestIn, sentenceOf } from "./audit.js";
import { ApiClient } from "./client.js";
import { Drain } from "./drain.js";
import type { ApiNode, Change, Pod } from "./kinds.js";
import { type Held, Kubelet, type Shared } from "./kubelet.js";
import { News } from "./news.js";
import { hasEnded, keyOf } from "./objects.js";
import { Operators } from "./operators.js";
import { Provisioner } from "./provisioner.js";
import { type ReadPod, readPod, readService } from "./reader.js";
import { Readiness } from "./readiness.js";
import { ApiServer } from "./server.js";
import { endpointsIn, View } from "./view.js";

/** The control plane needs about 10 s, until its nodes take pods. */
const START_MAX: Micros = 2 * MINUTE;

export class ApiPods extends Pods {
  readonly applier: Applier;
  readonly #server: ApiServer;
  /** Those on the API's own host. */
  readonly #clients: readonly ApiClient[];
  readonly #view: View;
  readonly #kubelets: readonly Kubelet[];
  readonly #provisioner: Provisioner;
  readonly #drain: Drain;
  readonly #news: News;
  readonly #operators: Operators;
  readonly #readiness: Readiness;
  /** Whether the applier has got the objects other than the nodes. */
  #hasBegun = false;
  /** Each status that a pod has reached, and when the last new one came. A pod that keeps crashing reaches none. */
  readonly #reached = new Set<string>();
  progressAt: Micros = 0;
  #isPublishDue = false;

  constructor(
    run: ProgramRun,
    spec: PodsSpec,
    private readonly api: ApiSpec,
  ) {
    super(run, spec);
    const { causes, services } = this;
    const server = new ApiServer(run, api, (line) => this.#audit(line));
    const newClient = (onConnect?: () => void): ApiClient =>
      new ApiClient(run, server.node, server.node, onConnect);
    const [watcher, applying, draining] = [
      newClient(() => server.startControllers()),
      newClient(),
      newClient(),
    ];
    const view = new View(watcher, api, (change) => this.#follow(change));
    const applier = new Applier(run, applying);
    [this.#server, this.#clients, this.#view, this.applier] = [
      server,
      [watcher, applying, draining],
      view,
      applier,
    ];
    this.#provisioner = new Provisioner(watcher, view);
    this.#drain = new Drain(draining, view);
    this.#news = new News(run, view, services);
    const processesOf = (sandbox: Sandbox) =>
      this.workers.find((each) => each.sandbox === sandbox)?.processes ?? [];
    this.#operators = new Operators({ run, view, services, causes, processesOf });
    const heldOf = (pod: Pod): Held | undefined => this.#heldOf(pod.metadata.uid);
    this.#readiness = new Readiness({ spec, view, causes, services, applier, heldOf });
    causes.whyEmpty = (service) => this.#readiness.whyEmpty(service);
    let count = 0;
    const shared: Shared = {
      run,
      causes,
      services,
      volumes: new Volumes(run),
      server: server.node,
      newId: () => ++count,
      read: (pod) => this.#read(pod),
      giveUp: (detail) => server.giveUp(detail),
      noteUntested: (text, node) =>
        this.#news.tell(text, text, "kubelet.untested", { text }, run.simulation.name(node)),
      isPresent: (sandbox) => this.#isPresent(sandbox),
      report: (worker) => this.#report(worker),
    };
    this.#kubelets = (run.simulation.scenario.kubernetes?.hosts ?? []).map(
      (node) => new Kubelet(node, shared),
    );
    applier.apply(api.objects.filter(({ body }) => body.kind === "Node"));
  }

  protected get workers(): PodWorker[] {
    return this.#kubelets.flatMap(({ held }) =>
      [...held.values()].flatMap(({ worker }) => worker ?? []),
    );
  }

  get areReady(): boolean {
    return this.#hasBegun && this.#readiness.lacks.length === 0;
  }

  /** An operator may need many steps, in which other pods crash. So only a long time without any progress counts. */
  get isHopeless(): boolean {
    const isStarting = ({ sandbox, state }: PodWorker): boolean =>
      sandbox.isOpen &&
      state.containers.some(({ phase, starts, hasStarted }, i) => {
        const mustEnd =
          sandbox.workload.kind === "Job" || sandbox.workload.containers[i]?.role === "init";
        return phase === "running" && starts === 1 && (mustEnd || !hasStarted);
      });
    return (
      this.applier.refusal !== undefined ||
      (this.run.at - this.progressAt >= QUIET && !this.workers.some(isStarting))
    );
  }

  whyUnready(): string[] {
    if (!this.#hasBegun) return ["the control plane has not started"];
    const { lacks } = this.#readiness;
    // A halted rollout leaves its node cordoned, which is no fault of the pods that wait for it.
    const isHalted = this.#view.all("Node").some(({ spec }) => spec.unschedulable);
    const waiting = this.#readiness.unreadyPods.filter(({ spec }) => !spec.nodeName);
    return isHalted && waiting.length > 0 && waiting.length === this.#readiness.unreadyPods.length
      ? []
      : lacks;
  }

  /** Call it when something begins that takes its time, such as an upgrade. */
  noteProgress(): void {
    this.progressAt = this.run.at;
  }

  override fact(record: LogRecord): void {
    const { kind, host, data } = record;
    super.fact(record);
    this.#operators.fact(record);
    if (kind === "fault.end") this.noteProgress();
    if (kind === "api.asked") {
      const { id, effect, policy } = data as ApiQuestion;
      this.#drain.answer(effect, policy, (reply) =>
        this.run.record(host, "api.answered", { id, reply }),
      );
    }
    if (!kind.startsWith("host.")) return;
    const kubelet = this.#kubelets.find(({ node }) => this.run.simulation.name(node) === host);
    if (kind === "host.up") kubelet?.boot();
    if (kind === "host.rebooting" || kind === "host.down") kubelet?.halt();
    if (host === API_HOST && kind === "host.up") this.#boot();
    if (host !== API_HOST || kind !== "host.down") return;
    for (const client of this.#clients) client.disconnect();
    // The driver asks again.
    this.#clients.at(-1)?.dropRequests();
  }

  #boot(): void {
    const { run } = this;
    run.schedule(run.at, () => this.#server.start());
    for (const client of this.#clients) client.connect();
    run.schedule(run.at + START_MAX, () => {
      if (!this.#hasBegun && run.simulation.plan.faults.length === 0)
        this.#server.fail(
          this.applier.refusal ? `failed, because ${this.applier.refusal}` : "did not get ready",
        );
    });
  }

  #follow(change: Change): void {
    const { kind, object } = change;
    this.#news.follow(change);
    if (kind === "Node") this.#beginIfReady();
    if (kind === "EndpointSlice") this.#operators.noteEndpoints();
    if (kind === "PersistentVolumeClaim" && object !== undefined) this.#provisioner.serve(object);
    if (kind === "Secret" || kind === "ConfigMap" || kind === "PersistentVolumeClaim")
      for (const kubelet of this.#kubelets) if (this.isUp(kubelet.node)) kubelet.refreshSoon();
    if (kind === "Service") {
      const own = this.#view.all(kind).filter((each) => keyOf(each) !== "default/kubernetes");
      this.services.all = own.map((each) => readService(each));
      for (const kubelet of this.#kubelets) if (this.isUp(kubelet.node)) kubelet.publishSoon();
    }
    if (kind === "Service" || kind === "EndpointSlice") this.#publishSoon();
  }

  /** Before the controller has taken the taints from all nodes, each pod would go to the first of them. */
  #beginIfReady(): void {
    const isOpen = ({ spec }: ApiNode): boolean =>
      !spec.taints?.some(({ key }) => key === "node.kubernetes.io/not-ready");
    if (this.#hasBegun || this.#view.all("Node").filter(isOpen).length < this.#kubelets.length)
      return;
    this.#hasBegun = true;
    this.noteProgress();
    this.applier.apply(this.api.objects);
  }

  /** For the hosts that are no nodes: that of the client, which stands for an ingress, and that of the API. */
  #publishSoon(): void {
    const { run, services } = this;
    if (this.#isPublishDue) return;
    this.#isPublishDue = true;
    run.schedule(run.at, () => {
      this.#isPublishDue = false;
      const hosts = run.simulation.scenario.hosts.flatMap(({ index }) =>
        this.#kubelets.some(({ node }) => node === index) ? [] : index,
      );
      services.publish(hosts, (service) =>
        endpointsIn(this.#view.all("EndpointSlice"), service, services),
      );
    });
  }

  #heldOf(uid: string | undefined): Held | undefined {
    return this.#kubelets.flatMap(({ held }) => held.get(uid ?? "") ?? [])[0];
  }

  #isPresent({ namespace, name, issued }: Sandbox): boolean {
    const pod = this.#view.get("Pod", namespace, name);
    return pod !== undefined && pod.metadata.uid === issued?.uid && !hasEnded(pod);
  }

  #read(pod: Pod): ReadPod {
    const view = this.#view;
    return readPod(this.spec, pod, view.ownerOf(pod), (kind, name) =>
      view.get(kind, pod.metadata.namespace, name),
    );
  }

  #report({ sandbox: { id, name, node }, status }: PodWorker): void {
    this.run.record(this.run.simulation.name(node), "kubelet.status", { id, pod: name, status });
    if (this.#reached.size < this.#reached.add(`${id} ${status}`).size) this.noteProgress();
  }

  #audit(line: string): void {
    const request = requestIn(line);
    this.#operators.audit(request);
    const workload = this.services.at(request.address)?.workload;
    const text = workload && sentenceOf(request, workload);
    if (workload === undefined || text === undefined) return;
    if (request.status !== 403) this.#server.giveUp(text);
    else if (
      this.#news.tell(text, text, "api.forbidden", { text }) &&
      !this.causes.refusals.has(userOf(workload))
    )
      this.causes.refusals.set(userOf(workload), text);
  }
}
