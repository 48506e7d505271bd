/** Records the changes of objects that explain a failure: who leads, where a Service goes, and which nodes are ready. */

import type { FactData, LoggedKind } from "../../../../core/view/index.js";
import { API_HOST, secretsOf } from "../../../scenario/index.js";
import type { ProgramRun } from "../../runtime/index.js";
import type { Services } from "../services.js";
import type { ApiNode, Change, EndpointSlice, Lease, Pod } from "./kinds.js";
import { conditionOf, keyOf } from "./objects.js";
import { endpointsIn, type View } from "./view.js";

export class News {
  /** By subject, what was told last. Silence is the first news of each. */
  readonly #told = new Map<string, string>();

  constructor(
    private readonly run: ProgramRun,
    private readonly view: View,
    private readonly services: Services,
  ) {}

  /** Records a fact, unless that was the last news of its subject. Returns whether it has. */
  tell<Kind extends LoggedKind>(
    subject: string,
    news: string,
    kind: Kind,
    data: FactData<Kind>,
    host: string = API_HOST,
  ): boolean {
    if ((this.#told.get(subject) ?? "") === news) return false;
    this.#told.set(subject, news);
    this.run.record(host, kind, data);
    return true;
  }

  follow({ kind, object, former }: Change): void {
    const slice = kind === "EndpointSlice" ? (object ?? former) : undefined;
    if (slice !== undefined) this.#ofSlice(slice);
    if (object === undefined) return;
    if (kind === "Pod" && former?.metadata.uid === object.metadata.uid)
      this.#ofLabels(object, former);
    if (kind === "Lease") this.#ofLease(object);
    if (kind === "Node") this.#ofNode(object);
  }

  #ofLabels({ metadata: { name: pod, labels = {} } }: Pod, former: Pod): void {
    const before = former.metadata.labels ?? {};
    for (const label of Object.keys({ ...before, ...labels }))
      if (before[label] !== labels[label])
        this.run.record(API_HOST, "api.label", { pod, label, value: labels[label] ?? "" });
  }

  #ofLease(lease: Lease): void {
    const { metadata, spec = {} } = lease;
    // The server has one of its own.
    if (metadata.labels?.["apiserver.kubernetes.io/identity"] !== undefined) return;
    const holder = secretsOf(this.run.simulation.scenario).mask(spec.holderIdentity ?? "");
    this.tell(`Lease ${keyOf(lease)}`, holder, "api.lease", { lease: metadata.name, holder });
  }

  #ofNode(node: ApiNode): void {
    const { name } = node.metadata;
    const isSilent = conditionOf(node, "Ready")?.status === "Unknown";
    const kind = isSilent ? "kubernetes.node-not-ready" : "kubernetes.node-ready";
    // A program may have made a node that is no host.
    if (this.run.simulation.scenario.hosts.some((host) => host.name === name))
      this.tell(`Node ${name}`, isSilent ? kind : "", kind, {}, name);
  }

  /** The pods behind a selector have facts of their own. */
  #ofSlice({ metadata: { namespace, labels = {} } }: EndpointSlice): void {
    const name = labels["kubernetes.io/service-name"] ?? "";
    const service = this.view.get("Service", namespace, name);
    if (service === undefined || service.spec.selector !== undefined) return;
    const endpoints = endpointsIn(
      this.view.all("EndpointSlice"),
      { name, namespace },
      this.services,
    );
    const pods = endpoints.map(({ sandbox }) => sandbox.name).join(", ");
    this.tell(`Service ${keyOf(service)}`, pods, "api.endpoints", { service: name, pods });
  }
}
