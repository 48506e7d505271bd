/** The kubelet and the proxy of one node. They know only what their own client hears, so a partition or a power loss cuts them off. */

import { type Micros, type NodeIndex, SECOND } from "../../../../core/kernel/index.js";
import type { PodVolume } from "../../../scenario/index.js";
import { Sandbox } from "../sandbox.js";
import { PodWorker, type Surroundings } from "../worker.js";
import { ApiClient, type ApiRequest, type Mirror } from "./client.js";
import { Heartbeat } from "./heartbeat.js";
import type { ApiReply, EndpointSlice, Pod } from "./kinds.js";
import { hasEnded, holds, isDeleted, pathOfPod, timeOf } from "./objects.js";
import { LOST, type Past, patchOf, type Report, reportOf } from "./pod-status.js";
import type { ReadPod } from "./reader.js";
import { endpointsIn, SLICES } from "./view.js";

/** Until the files of a pod follow a ConfigMap or a Secret. A real kubelet takes up to a minute more, unless the pod changes too. */
const REFRESH: Micros = SECOND;
const TOKEN_SECONDS = 24 * 3_600;

/** What all kubelets of a run share. */
export interface Shared extends Omit<Surroundings, "stepped"> {
  readonly server: NodeIndex;
  newId(): number;
  read(pod: Pod): ReadPod;
  giveUp(detail: string): void;
  noteUntested(text: string, node: NodeIndex): void;
}

/** A pod that the API has bound to this node. */
export interface Held {
  readonly id: number;
  /** The latest version that was heard of. */
  pod: Pod;
  worker?: PodWorker;
  past: Past;
  /** Why it has not started. */
  obstacle?: string | undefined;
  /** What lasts for one boot of the node. */
  boot: {
    /** Null while it is asked for. */
    token?: string | null | undefined;
    /** The last report, with the version of the pod if the API has contradicted it. */
    told?: string;
    isTelling?: boolean;
    isRemoved?: boolean;
    images?: string;
  };
}

const versionOf = (pod: Pod): number => Number(pod.metadata.resourceVersion);
const imagesOf = ({ spec }: Pod): string => `${spec.containers.map(({ image }) => image)}`;
const isPod = (reply: ApiReply): reply is ApiReply & Pod => reply.kind === "Pod";

export class Kubelet {
  /** By uid. A pod that the API has lost stays until its containers have stopped. */
  readonly held: Map<string, Held> = new Map();
  readonly #client: ApiClient;
  readonly #heartbeat: Heartbeat;
  readonly #pods: Mirror<Pod>;
  readonly #slices: Mirror<EndpointSlice>;
  readonly #around: Surroundings;
  /** The tasks that are scheduled. Many changes of one moment need only one of each. */
  readonly #due = new Set<string>();

  constructor(
    readonly node: NodeIndex,
    private readonly shared: Shared,
  ) {
    const { run, server } = shared;
    const client = new ApiClient(run, node, server, () => this.#heartbeat.renew());
    this.#client = client;
    this.#heartbeat = new Heartbeat(run, node, client);
    this.#pods = client.mirror(
      `/api/v1/pods?fieldSelector=spec.nodeName%3D${run.simulation.name(node)}`,
      () => this.#syncSoon(),
    );
    this.#slices = client.mirror(SLICES, () => this.publishSoon());
    this.#around = {
      ...shared,
      stepped: () => this.#syncSoon(),
      report: (worker) => {
        shared.report(worker);
        this.#syncSoon();
      },
    };
  }

  boot(): void {
    this.#due.clear();
    for (const each of this.held.values()) each.boot = {};
    this.#client.dropRequests();
    this.#client.connect();
    this.#heartbeat.start();
  }

  halt(): void {
    this.#client.disconnect();
  }

  /** Call it after a change of a Service. */
  publishSoon(): void {
    const { services } = this.shared;
    this.#soon("publish", 0, () =>
      services.publish([this.node], (service) => endpointsIn(this.#slices.all, service, services)),
    );
  }

  /** Call it after a change of a ConfigMap, a Secret or a claim. */
  refreshSoon(): void {
    this.#soon("refresh", REFRESH, () => {
      if (!this.#pods.isSynced) return;
      for (const each of this.held.values()) this.#refresh(each);
      this.#sync();
    });
  }

  #syncSoon(): void {
    this.#soon("sync", 0, () => this.#sync());
  }

  #soon(name: string, delay: Micros, task: () => void): void {
    const { run } = this.shared;
    if (this.#due.has(name)) return;
    this.#due.add(name);
    run.daemon(this.node).enter(() => this.#due.delete(name) && task(), run.at + delay);
  }

  #sync(): void {
    if (!this.#pods.isSynced) return;
    const present = new Map(this.#pods.all.map((pod) => [pod.metadata.uid, pod]));
    for (const [uid, held] of this.held) {
      if (present.has(uid)) continue;
      if (held.worker?.sandbox.isOpen) this.#stop(held.worker, 2);
      else this.held.delete(uid);
    }
    for (const [uid, pod] of present) {
      const held = this.held.getOrInsertComputed(uid, (): Held => {
        const past = { startTime: timeOf(this.shared.run), starts: [] };
        return { id: this.shared.newId(), pod, past, boot: {} };
      });
      if (versionOf(pod) > versionOf(held.pod)) held.pod = pod;
      this.#syncPod(held);
    }
  }

  #syncPod(held: Held): void {
    const { pod, boot, worker: former } = held;
    const isLost =
      former !== undefined && boot.images === undefined && pod.spec.restartPolicy === "Never";
    if (boot.images === undefined && !isDeleted(pod) && !hasEnded(pod) && !isLost)
      this.#start(held);
    const worker = boot.images === undefined ? undefined : held.worker;
    if (worker !== undefined && boot.images !== imagesOf(pod))
      this.shared.giveUp(
        `the image of the running pod ${pod.metadata.name} was changed, which is not simulated`,
      );
    if (worker !== undefined && isDeleted(pod))
      this.#stop(worker, pod.metadata.deletionGracePeriodSeconds ?? 0);
    if (worker !== undefined) this.#tell(held, reportOf(this.shared.run, pod, worker, held.past));
    else if ((isLost || isDeleted(pod)) && !hasEnded(pod)) this.#tell(held, LOST);
    if (!isDeleted(pod) || worker?.sandbox.isOpen || boot.isTelling || boot.isRemoved) return;
    boot.isRemoved = true;
    const body = { gracePeriodSeconds: 0, preconditions: { uid: pod.metadata.uid } };
    this.#client.send({ method: "DELETE", path: pathOfPod(pod), body });
  }

  #stop(worker: PodWorker, graceSeconds: number): void {
    const { run } = this.shared;
    const { sandbox } = worker;
    if (sandbox.isTerminating) return;
    sandbox.workload.terminationGracePeriodSeconds = graceSeconds;
    run.record(run.simulation.name(this.node), "kubelet.stopping", { pod: sandbox.name });
    worker.terminate();
  }

  #start(held: Held): void {
    const { pod, boot, past } = held;
    const { services } = this.shared;
    if (boot.token === undefined) this.#askForToken(held);
    if (!boot.token) return;
    const { workload, obstacle, limit, untested } = this.shared.read(pod);
    if (limit !== undefined) this.shared.giveUp(limit);
    held.obstacle = limit ?? obstacle;
    if (held.obstacle !== undefined) return;
    for (const text of untested) this.shared.noteUntested(text, this.node);
    const starts = held.worker?.state.containers.map(
      (each, i) => each.starts + (past.starts[i] ?? 0),
    );
    held.past = { ...past, starts: starts ?? [] };
    const { name, uid } = pod.metadata;
    const issued = { uid, token: boot.token };
    const sandbox = new Sandbox(held.id, name, workload, this.node, services.newAddress(), issued);
    services.add(sandbox);
    boot.images = imagesOf(pod);
    held.worker = new PodWorker(sandbox, this.#around);
  }

  #askForToken(held: Held): void {
    const { pod, boot } = held;
    const { name, namespace, uid } = pod.metadata;
    const boundObjectRef = { kind: "Pod", apiVersion: "v1", name, uid };
    boot.token = null;
    this.#send(
      {
        method: "POST",
        path: `/api/v1/namespaces/${namespace}/serviceaccounts/${pod.spec.serviceAccountName}/token`,
        body: { spec: { expirationSeconds: TOKEN_SECONDS, boundObjectRef } },
      },
      (reply) => {
        boot.token = typeof reply.status === "object" ? reply.status.token : undefined;
        if (boot.token !== undefined) return this.#syncSoon();
        held.obstacle = `it gets no token: ${reply.message}`;
        this.refreshSoon();
      },
    );
  }

  #tell(held: Held, report: Report): void {
    const { pod, boot } = held;
    // The controller of nodes marks the pods of a silent node as not ready, and their kubelet corrects that.
    const isContradicted = holds(pod, "Ready") !== report.conditions.Ready;
    const text = JSON.stringify(report);
    const correction = `${text} ${versionOf(pod)}`;
    const isKnown = isContradicted ? boot.told === correction : boot.told?.startsWith(text);
    if (boot.isTelling || isKnown) return;
    Object.assign(boot, { told: correction, isTelling: true });
    const body = patchOf(this.shared.run, pod, report);
    this.#send(
      { method: "PATCH", path: `${pathOfPod(pod)}/status`, body, isStrategic: true },
      (reply) => {
        boot.isTelling = false;
        if (reply.code === 422 && !reply.message?.includes("metadata.uid"))
          this.shared.giveUp(
            `the real API refused the status of ${pod.metadata.name}: ${reply.message}`,
          );
        if (isPod(reply) && versionOf(reply) > versionOf(held.pod)) held.pod = reply;
        this.#syncSoon();
      },
    );
  }

  /** Tries again after an error of the server. */
  #send(request: ApiRequest, done: (reply: ApiReply) => void): void {
    this.#client.send({
      ...request,
      onReply: (status, reply) => status >= 500 || void done(reply),
    });
  }

  #refresh({ pod, worker }: Held): void {
    if (!worker?.sandbox.isOpen || hasEnded(pod)) return;
    const { sandbox, state } = worker;
    const { workload, obstacle } = this.shared.read(pod);
    // The files stay as they are while their Secret is missing.
    if (obstacle !== undefined) return;
    // A container gets the present values of its variables at its next start.
    for (const [i, container] of sandbox.workload.containers.entries())
      container.env = workload.containers[i]?.env ?? container.env;
    for (const [i, volume] of workload.volumes.entries()) {
      const former = sandbox.workload.volumes[i] as PodVolume;
      if (volume.kind !== "files" || former.kind !== "files") continue;
      if (JSON.stringify(volume.files) === JSON.stringify(former.files)) continue;
      sandbox.workload.volumes[i] = volume;
      if (state.hasSandbox) this.shared.volumes.refresh(sandbox, former, volume);
    }
  }
}
