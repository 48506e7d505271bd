import {
  belongsToNode,
  type Cluster,
  isLive,
  type Pod,
  workloadOf,
} from "../../../../core/models/kubernetes/index.js";
import type { StartRisk } from "../../../../core/operate/capacity/index.js";
import type { Field } from "../../field.js";
import { fullName, namespaceOf } from "../names.js";
import { CHANGED_KINDS } from "../snapshot/index.js";
import { blockedAtMinimum } from "./minimums.js";
import { type Needs, readNeeds } from "./needs.js";
import { ReferencedObjects } from "./referenced.js";

/** What a pod shows about the start of others. */
interface Witness {
  readonly name: string;
  readonly needs: Needs;
  readonly file: object;
  /** Names its template among those of its workload. */
  readonly revision: string;
  /** NaN if it is unknown. */
  readonly createdMs: number;
  /** Why a container of it doesn't start, such as `CrashLoopBackOff`; otherwise "". */
  readonly failure: string;
}

type Finding = Pick<StartRisk, "reason" | "isSure" | "causes">;

const PULL_FAILURE = /^(?:ImagePullBackOff|ErrImagePull)$/;
const START_FAILURE = /^(?:CrashLoopBackOff|(?:Create|Run)Container\w*Error)$/;

/** These answers of a registry are the same for each node, unlike a timeout or a limit on the rate. */
const REFUSAL = /not found|manifest unknown|unauthorized|denied|forbidden/i;

/** A DaemonSet's pods have its generation, and their hash is in no field of the DaemonSet. */
const REVISION_LABELS = [
  "pod-template-generation",
  "controller-revision-hash",
  "pod-template-hash",
];

/** Finds the workloads that run only because their pods have not restarted. It sees each object, and keeps little of it. */
export class StartRisks {
  readonly #objects = new ReferencedObjects();
  readonly #witnesses = new Map<string, Witness>();
  /** The pods of one template share these. */
  readonly #needs = new Map<string, Needs>();
  /** By image and login, a pod that cannot pull it. */
  readonly #unpullable = new Map<string, { pod: string; isRefused: boolean }>();
  /** By the title of a StatefulSet or a DaemonSet, the template of its next pod. */
  readonly #templates = new Map<string, Pick<Witness, "needs" | "revision">>();
  /** By the title of a workload that a later file changes. Its namespace may be missing. */
  readonly #changed = new Map<string, Needs>();
  readonly #minimums = new Map<string, number>();

  /** Returns whether the object is of a kind that only this reader knows. @param kind - in lower case */
  add(kind: string, object: Field, file: object, isAlone: boolean): boolean {
    if (kind === "pod") this.#addPod(object, file);
    else if (kind === "statefulset" || kind === "daemonset") {
      const revision =
        object.get("status", "updateRevision").text() ||
        object.get("metadata", "annotations", "deprecated.daemonset.template.generation").text();
      const needs = readNeeds(object.get("spec", "template", "spec"), namespaceOf(object));
      // Pods below a partition are made from the earlier template.
      const isHeld = object.get("spec", "updateStrategy", "rollingUpdate", "partition").value;
      if (revision !== "" && !isHeld)
        this.#templates.set(titleOf(kind, object), { needs, revision });
    } else if (kind === "horizontalpodautoscaler") {
      const target = (key: string): string => object.get("spec", "scaleTargetRef", key).text();
      const title = `${target("kind")} ${namespaceOf(object) || "default"}/${target("name")}`;
      this.#minimums.set(title, Number(object.get("spec", "minReplicas").text()) || 1);
      return true;
    }
    return this.#objects.add(kind, object, file, isAlone);
  }

  /** Adds a workload of a later file. */
  addChange(kind: string, object: Field): void {
    const spec = object.get("spec", "template", "spec");
    if (!spec.isMissing)
      this.#changed.set(titleOf(kind, object), readNeeds(spec, namespaceOf(object)));
  }

  /** @returns also whether some pod needs a ConfigMap, and the input doesn't list them */
  finish(cluster: Cluster): { readonly risks: StartRisk[]; readonly lacksConfigMaps: boolean } {
    const pods = cluster.pods.filter(
      (pod) => isLive(pod) && !pod.isTerminating && pod.owner !== null,
    );
    const workloads = Map.groupBy(pods, (pod) => workloadOf(cluster, pod));
    const blocked = blockedAtMinimum(cluster, workloads, this.#minimums);
    const risks: StartRisk[] = [];
    let lacksConfigMaps = false;
    for (const [workload, own] of workloads) {
      const { ready = [], unready = [] } = Object.groupBy(own, ({ isReady }) =>
        isReady ? "ready" : "unready",
      );
      const running = ready.flatMap(({ name }) => this.#witnesses.get(name) ?? []);
      const [first] = ready;
      const newest = running.toSorted((a, b) => b.createdMs - a.createdMs)[0];
      // A workload that is down already loses nothing by a restart.
      if (first === undefined || newest === undefined) continue;
      const { namespace } = first.spec;
      lacksConfigMaps ||=
        newest.needs.references.some(({ kind }) => kind === "ConfigMap") &&
        !this.#objects.hasAll("ConfigMap", namespace, newest.file);
      const findings = this.#findings(workload, namespace, newest, running, unready);
      const atMinimum = blocked.get(workload);
      if (atMinimum !== undefined)
        findings.push({ reason: atMinimum, isSure: false, causes: ["later"] });
      const nodes = [...new Set(ready.map(({ node }) => cluster.node(node as number).name))];
      const staysOnNode = belongsToNode(cluster, first);
      for (const { causes, ...finding } of findings) {
        const ofBound = causes.map((cause) => (cause === "move" ? "new-node" : cause));
        risks.push({ workload, nodes, ...finding, causes: staysOnNode ? ofBound : causes });
      }
    }
    return { risks, lacksConfigMaps };
  }

  /** @param newest - of the pods that are `running` */
  #findings(
    workload: string,
    namespace: string,
    newest: Witness,
    running: readonly Witness[],
    unready: readonly Pod[],
  ): Finding[] {
    const changed =
      this.#changed.get(workload) ?? this.#changed.get(workload.replace(/ .*\//, " /"));
    const template = this.#templates.get(workload);
    const isUntried =
      template !== undefined && running.every(({ revision }) => revision !== template.revision);
    const needs = changed ?? (isUntried ? template.needs : newest.needs);
    const lacks = needs.references.flatMap(
      (each) => this.#objects.lackOf(each, namespace, newest.file) ?? [],
    );
    const findings: Finding[] = [
      // Beside a chart, an operator may still create what it needs.
      ...[...new Set(lacks)].map(
        (reason): Finding => ({
          reason,
          isSure: changed === undefined,
          causes: ["move", "reboot"],
        }),
      ),
      ...needs.images.flatMap((each) => this.#imageFinding(each, needs.login) ?? []),
    ];
    if (findings.length > 0 || changed !== undefined) return findings;
    const failed = unready
      .flatMap(({ name }) => this.#witnesses.get(name) ?? [])
      .filter(({ failure }) => failure !== "");
    if (isUntried && newest.revision !== "") {
      const tried = failed.find(({ revision }) => revision === template.revision);
      const reason = tried
        ? `its template has changed, and the new pod ${tried.name} is in ${tried.failure}`
        : "its template has changed, and no pod has run with the new one";
      return [{ reason, isSure: tried !== undefined, causes: ["move"] }];
    }
    const last = failed.find((pod) => pod.revision === newest.revision && failsLast(pod, newest));
    if (last === undefined) return [];
    const reason = `its newest pod, ${last.name}, is in ${last.failure}`;
    return [{ reason, isSure: false, causes: ["move", "reboot"] }];
  }

  #imageFinding({ image, policy }: Needs["images"][number], login: string): Finding | null {
    if (policy === "Never") {
      const reason = `its image ${image} is never pulled, so a new node may lack it`;
      return { reason, isSure: false, causes: ["new-node"] };
    }
    const failure = this.#unpullable.get(`${image} ${login}`);
    if (failure === undefined) return null;
    return {
      reason: `it runs ${image} from the cache of its nodes, and ${failure.pod} cannot pull that image`,
      isSure: failure.isRefused,
      causes: policy === "Always" ? ["move", "reboot"] : ["move"],
    };
  }

  #addPod(pod: Field, file: object): void {
    const [name, namespace, metadata] = [fullName(pod), namespaceOf(pod), pod.get("metadata")];
    const revision =
      REVISION_LABELS.map((key) => metadata.get("labels", key).text()).find(Boolean) ?? "";
    const [owner] = metadata.get("ownerReferences").items();
    const template =
      revision && owner ? `${namespace} ${owner.get("name").text()} ${revision}` : name;
    const needs = this.#needs.getOrInsertComputed(template, () =>
      readNeeds(pod.get("spec"), namespace),
    );
    let failure = "";
    for (const key of ["initContainerStatuses", "containerStatuses"])
      for (const status of pod.get("status", key).items()) {
        const waiting = status.get("state", "waiting");
        const reason = waiting.get("reason").text();
        if (START_FAILURE.test(reason) || PULL_FAILURE.test(reason)) failure ||= reason;
        if (!PULL_FAILURE.test(reason)) continue;
        const image = imageOf(pod.get("spec"), status);
        const isRefused = REFUSAL.test(waiting.get("message").text());
        this.#unpullable.set(`${image} ${needs.login}`, { pod: name, isRefused });
      }
    const createdMs = Date.parse(metadata.get("creationTimestamp").text());
    this.#witnesses.set(name, { name, needs, file, revision, createdMs, failure });
  }
}

const titleOf = (kind: string, object: Field): string =>
  `${CHANGED_KINDS.get(kind)} ${namespaceOf(object)}/${object.get("metadata", "name").text()}`;

/** The status may spell an image in another way than the spec does. */
function imageOf(spec: Field, status: Field): string {
  const containers = ["initContainers", "containers"].flatMap((key) => spec.get(key).items());
  const own = containers.find((each) => each.get("name").text() === status.get("name").text());
  return (own ?? status).get("image").text();
}

/** A crash may be that of one replica, so it counts only if the pod is known to be younger than all that run. */
const failsLast = ({ createdMs, failure }: Witness, newest: Witness): boolean =>
  failure === "CrashLoopBackOff" ? createdMs > newest.createdMs : !(createdMs < newest.createdMs);
