import { setTimeout as sleep } from "node:timers/promises";
import { Cluster, findPreemption } from "../../../core/models/kubernetes/index.js";
import { answerOf, snapshotOf } from "../../conformance/kubernetes.js";
import { conditionOf, type Item, nameOf } from "./api.js";
import { Builder, type Generated } from "./clusters.js";
import { type KubernetesLab, PROBE } from "./lab.js";

/** Kubernetes and Orrery disagree. `objects` are an inventory; a new pod is the last of them. */
export class Difference extends Error {
  readonly objects: readonly Item[];

  constructor(question: string, real: unknown, own: unknown, objects: readonly Item[]) {
    super(
      `${question}\n  Kubernetes: ${JSON.stringify(real)}\n  Orrery:     ${JSON.stringify(own)}`,
    );
    this.objects = objects;
  }
}

/** Counts an answer on which both agree. */
export type Count = (question: string, answer: string) => void;

/** Caches of the control plane lag, so a question that changes nothing is repeated while the answers differ. */
const PAUSES_MS = [20, 100, 500, 3_000];

type Probe = Generated["probes"][0];

/** Asks the real control plane and Orrery about one generated cluster. */
export class Questions {
  readonly #lab: KubernetesLab;
  readonly #cluster: Generated;
  readonly #builder: Builder;
  readonly #count: Count;
  #objects: Item[] = [];

  constructor(lab: KubernetesLab, cluster: Generated, id: string, count: Count) {
    this.#lab = lab;
    this.#cluster = cluster;
    this.#builder = new Builder(lab, cluster, id);
    this.#count = count;
  }

  /** @throws Difference */
  askAll(): Promise<void> {
    return this.#ask().finally(() => this.#builder.remove());
  }

  async #ask(): Promise<void> {
    const { api } = this.#lab;
    const { probes, shuffle } = this.#cluster;
    await this.#builder.build();
    const current = await Promise.all(this.#builder.created.map((each) => this.#settled(each)));
    this.#objects = [...(await api.list("Namespace")), ...current];
    await Promise.all(current.filter(({ kind }) => kind === "Pod").map((pod) => this.#evict(pod)));
    const fitting = await Promise.all(probes.map((probe) => this.#fit(probe)));
    const filler = probes.find((_, i) => fitting[i]?.length) ?? probes[0];
    await this.#fill(filler);
    await this.#preempt(shuffle % 3 === 0 ? probes[3] : filler, shuffle % 2 === 0 ? 70 : 500);
  }

  /** Reads an object. The reader caps a budget by its status, which would hide a mistake, so only the size of custom owners is kept. */
  #settled(object: Item): Promise<Item> {
    return this.#lab.until(`the status of ${nameOf(object)}`, async () => {
      const read = await this.#lab.api.get(object);
      if (read.kind !== "PodDisruptionBudget") return read;
      const { conditions, expectedPods } = read.status ?? {};
      return (
        conditions !== undefined && { ...read, status: { expectedPods, disruptionsAllowed: 99 } }
      );
    });
  }

  async #agreed<Answer>(
    question: string,
    ask: () => Promise<{ real: Answer; own: Answer; more?: Item }>,
  ): Promise<Answer> {
    for (let attempt = 0; ; attempt++) {
      const { real, own, more } = await ask();
      if (JSON.stringify(real) === JSON.stringify(own)) return real;
      const pause = PAUSES_MS[attempt];
      if (pause === undefined) throw new Difference(question, real, own, this.#with(more));
      await sleep(pause);
    }
  }

  #with(pod: Item | undefined): Item[] {
    return pod === undefined ? this.#objects : [...this.#objects, pod];
  }

  async #evict(pod: Item): Promise<void> {
    const code = await this.#agreed(`May ${nameOf(pod)} be evicted?`, async () => {
      const real = await this.#lab.api.tryEviction(pod);
      const budgets = this.#objects.filter(({ kind }) => kind === "PodDisruptionBudget");
      const own = answerOf(this.#objects, { ask: "evict", pod: nameOf(pod) }).code;
      if (own !== real) {
        const read = await Promise.all(budgets.map((each) => this.#settled(each)));
        this.#objects = this.#objects.map((each) => read[budgets.indexOf(each)] ?? each);
      }
      return { real, own };
    });
    this.#count("evict", String(code));
  }

  /** Creates a pod, and returns it as created and after the scheduler's first attempt. */
  async #schedule(pod: Item): Promise<readonly [created: Item, tried: Item]> {
    const created = await this.#builder.create(pod);
    const tried = await this.#lab.until(
      `the scheduler's look at ${nameOf(pod)}`,
      () => {
        const seen = this.#lab.pods.get(nameOf(created));
        return conditionOf(seen, "PodScheduled") !== undefined && seen;
      },
      5,
    );
    return [created, tried];
  }

  async #fit(probe: Probe): Promise<readonly string[]> {
    const annotations = { [PROBE]: "" };
    const nodes = await this.#agreed("On which nodes does the last pod fit?", async () => {
      const pod = this.#builder.pod(probe, { preemptionPolicy: "Never" }, { annotations });
      const [created] = await this.#schedule(pod);
      const real = (this.#lab.fitting.get(created.metadata.uid ?? "") ?? []).toSorted();
      await this.#lab.api.remove(created);
      return { real, own: this.#nodesFor(created), more: created };
    });
    const isAll = nodes.length === this.#cluster.nodes.length;
    this.#count("fit", nodes.length === 0 ? "nowhere" : isAll ? "everywhere" : "on some nodes");
    return nodes;
  }

  #nodesFor(pod: Item): readonly string[] {
    return answerOf(this.#objects, { ask: "fits-on", pod }).nodes ?? [];
  }

  /** How many copies fit may depend on where the first ones go. So Orrery follows the scheduler, and must allow each step. */
  async #fill(probe: Probe): Promise<void> {
    let expected: number | undefined;
    for (let copies = 0; ; copies++) {
      const spec = { preemptionPolicy: "Never", priority: 101 + copies };
      const [created, tried] = await this.#schedule(this.#builder.pod(probe, spec));
      expected ??= answerOf(this.#objects, { ask: "how-many", pod: created }).pods;
      const [node, own] = [tried.spec?.nodeName, this.#nodesFor(created)];
      if (node === undefined ? own.length > 0 : !own.includes(node)) {
        const question = `Where does the last pod go, after ${copies} copies?`;
        throw new Difference(question, node ?? "nowhere", own, this.#with(created));
      }
      if (node === undefined) {
        await this.#lab.api.remove(created);
        this.#count("count", copies === expected ? "the same" : "another, by other choices");
        return;
      }
      this.#objects.push(tried);
    }
  }

  async #preempt(probe: Probe, priority: number): Promise<void> {
    const lab = this.#lab;
    const victims = new Set<string>();
    lab.listener = (pod) => {
      const isVictim = conditionOf(pod, "DisruptionTarget")?.reason === "PreemptionByScheduler";
      if (!isVictim || pod.metadata.deletionTimestamp === undefined) return;
      if (!victims.has(nameOf(pod))) lab.api.remove(pod).catch(() => undefined);
      victims.add(nameOf(pod));
    };
    const [created, tried] = await this.#schedule(this.#builder.pod(probe, { priority }));
    const node = tried.status?.nominatedNodeName ?? null;
    const cluster = new Cluster(snapshotOf(this.#with(created)));
    const { spec } = cluster.pod(cluster.pods.length - 1);
    const fits = this.#nodesFor(created).length > 0;
    const found = fits ? null : findPreemption(cluster, spec);
    if (node !== null)
      await this.#endOfPreemption(created, () => victims.size >= (found?.victims.length ?? 0));
    lab.listener = null;
    const real = { fits: tried.spec?.nodeName !== undefined, node, victims: [...victims].sort() };
    const own = {
      fits,
      node: found && cluster.node(found.node).name,
      victims: (found?.victims ?? []).map((id) => cluster.pod(id).name).sort(),
    };
    if (JSON.stringify(real) !== JSON.stringify(own)) {
      throw new Difference("Which pods does the last pod preempt?", real, own, this.#with(created));
    }
    this.#count("preemption", fits ? "not needed" : found ? "the same victims" : "no help");
  }

  /** A pod is bound when all its victims are gone. Sometimes, as with the seed 1073, the scheduler leaves it waiting for minutes instead. */
  async #endOfPreemption(pod: Item, hasEnoughVictims: () => boolean): Promise<void> {
    for (let waited = 0; waited < (hasEnoughVictims() ? 5_000 : 30_000); waited += 10) {
      // The first victims can make room on another node, before the last one is deleted.
      const isBound = this.#lab.pods.get(nameOf(pod))?.spec?.nodeName !== undefined;
      if (isBound && hasEnoughVictims()) return;
      await sleep(10);
    }
    console.error(`${nameOf(pod)} is still not bound, or lacks victims, after its preemption`);
  }
}
